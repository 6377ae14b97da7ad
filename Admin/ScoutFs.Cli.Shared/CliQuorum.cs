using System.Collections.Generic;
using System.CommandLine;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Format;

namespace ScoutFs.Cli.Shared;

/// <summary>Parses quorum slots (<c>-Q NR,ADDR,PORT</c>) and prints the fields of a volume summary.</summary>
internal static class CliQuorum
{
    /// <summary>The option that takes slots; may be repeated.</summary>
    public static Option<QuorumSlot[]> Option() => new("--quorum-slot", "-Q")
    {
        HelpName = "NR,ADDR,PORT",
        Description = "Quorum slot: its number (0 to 14) and its node's IPv4 address and port. Repeat for each slot.",
        Required = true,
        AllowMultipleArgumentsPerToken = false,
        Arity = ArgumentArity.OneOrMore,
        CustomParser = result =>
        {
            var slots = new List<QuorumSlot>();
            foreach (var token in result.Tokens)
            {
                if (TryParse(token.Value, out var slot) is { } fault)
                    result.AddError(fault);
                slots.Add(slot);
            }

            return [.. slots];
        },
    };

    /// <summary>Parses one slot.</summary>
    /// <returns>Null, or an error message.</returns>
    public static string? TryParse(string text, out QuorumSlot slot)
    {
        slot = default;
        string[] parts = text.Split(',');
        if (parts.Length != 3)
            return $"'{text}' is not a quorum slot: use NR,ADDR,PORT, for example 0,10.0.0.1,5000";
        if (NumberParser.TryParse(parts[0], out ulong nr) is not null || nr > 14)
            return $"'{parts[0]}' is not a quorum slot number: use 0 to 14";
        if (!QuorumSlot.TryParseAddress(parts[1], out uint address))
            return $"'{parts[1]}' is not an IPv4 address";
        if (NumberParser.TryParse(parts[2], out ulong port) is not null || port is 0 or > ushort.MaxValue)
            return $"'{parts[2]}' is not a port: use 1 to 65535";
        slot = new QuorumSlot((int)nr, address, (ushort)port);
        return null;
    }

    /// <summary>Prints the slots at the end of a volume summary.</summary>
    public static void PrintSlots(CliConsole console, IReadOnlyList<QuorumSlot> slots)
    {
        for (int i = 0; i < slots.Count; i++)
            PrintField(console, i == 0 ? "quorum slots:" : string.Empty, slots[i].ToString());
    }

    /// <summary>Prints one labeled line, aligned as in the mkfs output of Linux scoutfs.</summary>
    public static void PrintField(CliConsole console, string label, string value) =>
        console.Print($"  {label,-24}{value}");
}
