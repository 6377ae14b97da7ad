using System.CommandLine;
using System.CommandLine.Parsing;
using System.Linq;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Format;

namespace ScoutFs.Cli.Shared;

/// <summary>Operands that several commands have, named and explained the same everywhere.</summary>
internal static class CliArguments
{
    /// <summary>The metadata device.</summary>
    public static Argument<string> Meta() => new("META")
    {
        Description = "Metadata device: a block device or an image file (on Windows a disk's unique id, which "
            + "\"scoutfs disks\" shows, or \\\\.\\PhysicalDriveN).",
    };

    /// <summary>The data device.</summary>
    public static Argument<string> Data() => new("DATA")
    {
        Description = "Data device of the same volume: a block device or an image file.",
    };

    /// <summary>
    /// Refuses empty operands, which is what a shell makes of a variable that is not set: no path is empty, and to take
    /// it for the working directory or the root would be a guess.
    /// </summary>
    public static void RefuseEmpty(CommandResult result)
    {
        foreach (var operand in result.Children.OfType<ArgumentResult>())
        {
            // Which operand it is among several in one, only the command knows.
            bool isOne = operand.Argument.Arity.MaximumNumberOfValues == 1;
            if (isOne && operand.Tokens.Any(token => token.Value.Length == 0))
                result.AddError(EmptyMessage(operand.Argument.Name));
        }
    }

    /// <summary>Refuses names that are no UTF-8.</summary>
    public static void RefuseOtherBytes(CommandResult result)
    {
        var tokens = result.Children.SelectMany(child => child switch
        {
            ArgumentResult operand => operand.Tokens,
            OptionResult option => option.Tokens,
            _ => [],
        });
        foreach (var token in tokens.Where(token => NameText.HasOtherBytes(token.Value)))
        {
            result.AddError(
                $"'{token.Value}' is no UTF-8, which this command needs; rename it, or name a symbolic link to it");
        }
    }

    /// <summary>Any number of IPv4 addresses.</summary>
    public static Argument<string[]> Addresses(string description)
    {
        const string name = "ADDRESS";
        var addresses = new Argument<string[]>(name)
        {
            Description = description,
            Arity = ArgumentArity.ZeroOrMore,
        };
        addresses.Validators.Add(result =>
        {
            foreach (var token in result.Tokens.Where(token => !QuorumSlot.TryParseAddress(token.Value, out _)))
                result.AddError(token.Value.Length == 0 ? EmptyMessage(name) : $"'{token.Value}' is no IPv4 address");
        });
        return addresses;
    }

    /// <summary>What to say of an empty operand.</summary>
    public static string EmptyMessage(string name) => $"{name} is empty; a word is missing there";

    /// <summary>The flag by which the user says that nobody has the volume mounted.</summary>
    public static Option<bool> Offline() => new("--offline", "-F")
    {
        Description = "Says that the volume is not mounted anywhere; required.",
        Required = true,
    };

    /// <summary>Refuses command lines without that flag: the library takes an absent one for false.</summary>
    public static void RequireOffline(Command command, Option<bool> offline) =>
        command.Validators.Add(result =>
        {
            if (!result.GetValue(offline))
                result.AddError("--offline (-F) is required; it says that the volume is not mounted anywhere");
        });
}
