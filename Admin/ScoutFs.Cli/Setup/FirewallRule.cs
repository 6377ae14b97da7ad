using System.Collections.Immutable;

namespace ScoutFs.Cli.Setup;

/// <summary>A Windows Firewall rule and the netsh commands that manage it.</summary>
/// <param name="Protocol">"TCP" or "UDP".</param>
internal sealed record FirewallRule(string Protocol)
{
    /// <summary>Nodes use UDP for elections and TCP for everything else, on the same port.</summary>
    public static ImmutableArray<FirewallRule> All { get; } = [new("TCP"), new("UDP")];

    /// <summary>The command that shows the rule. It fails if the rule does not exist.</summary>
    public ImmutableArray<string> Show => [.. Command("show"), Name];

    private string Name => $"name=ScoutFS cluster ({Protocol})";

    /// <summary>Builds a single command for a change, so that a failure leaves the rule unchanged.</summary>
    /// <param name="change">"add", "remove", or "repair": add the rule if it is missing, and otherwise keep the ports,
    /// addresses and profiles that an administrator has set.</param>
    /// <param name="exists">Whether <see cref="Show"/> succeeded.</param>
    /// <param name="program">The executable that the rule applies to.</param>
    /// <param name="ports">In netsh syntax: "5000,5002-5004". Null allows any port, since the daemon listens only on
    /// the ports in its volumes' quorum slots.</param>
    /// <returns>Empty if there is nothing to do.</returns>
    public ImmutableArray<string> Change(string change, bool exists, string program, string? ports)
    {
        // All profiles: Windows classifies a network without a domain controller or a gateway as public, and cluster
        // interconnects are such networks. Nodes authenticate each other with certificates.
        string[] settings =
        [
            "description=Allows other cluster nodes to connect to the ScoutFS node on this host.",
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
