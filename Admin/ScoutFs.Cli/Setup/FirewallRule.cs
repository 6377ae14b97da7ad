using System.Collections.Immutable;

namespace ScoutFs.Cli.Setup;

/// <summary>One rule of the Windows firewall, and the commands of netsh for it.</summary>
/// <param name="Protocol">"TCP" or "UDP".</param>
internal sealed record FirewallRule(string Protocol)
{
    /// <summary>Nodes vote by UDP and do everything else by TCP, on the same port.</summary>
    public static ImmutableArray<FirewallRule> All { get; } = [new("TCP"), new("UDP")];

    /// <summary>Fails when there is no such rule.</summary>
    public ImmutableArray<string> Show => [.. Command("show"), Name];

    private string Name => $"name=ScoutFS cluster ({Protocol})";

    /// <summary>The one command that makes a change, so that a refused change leaves the rule as it was.</summary>
    /// <param name="change">"add", "remove", or "repair": add the rule if it is missing, and otherwise keep the ports,
    /// addresses and profiles that an administrator has set.</param>
    /// <param name="exists">Whether <see cref="Show"/> succeeded.</param>
    /// <param name="program">The only program that the rule is for.</param>
    /// <param name="ports">As netsh takes them: "5000,5002-5004"; null: any, since a volume says what its ports
    /// are, and the program listens on no others.</param>
    /// <returns>Empty if there is nothing to do.</returns>
    public ImmutableArray<string> Change(string change, bool exists, string program, string? ports)
    {
        // All profiles: Windows classifies a network without a domain controller or a gateway as public, and cluster
        // interconnects are such networks. Nodes authenticate each other with certificates.
        string[] settings =
        [
            "description=Lets other nodes of a cluster reach the volumes that this one has mounted.",
            "dir=in",
            "action=allow",
            "enable=yes",
            "profile=any",
            $"program={program}",
            $"protocol={Protocol}",
            $"localport={ports ?? "any"}",
        ];
        return (change, exists) switch
        {
            ("remove", true) => [.. Command("delete"), Name],
            ("remove", false) => [],
            ("repair", true) => [.. Command("set"), Name, "new", $"program={program}"],
            (_, true) => [.. Command("set"), Name, "new", .. settings],
            _ => [.. Command("add"), Name, .. settings],
        };
    }

    private static ImmutableArray<string> Command(string verb) =>
        ["netsh.exe", "advfirewall", "firewall", verb, "rule"];
}
