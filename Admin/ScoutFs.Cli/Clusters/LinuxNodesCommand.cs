using System.CommandLine;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.AdminApi;
using ScoutFs.AdminApi.Admin;
using ScoutFs.Cli.Mounts;
using ScoutFs.Cli.Shared;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Clusters;

/// <summary><c>linux-nodes</c>: which nodes with the Linux module may take part in a cluster.</summary>
internal static class LinuxNodesCommand
{
    private const string Allow = "allow";
    private const string Refuse = "refuse";

    /// <summary>The command.</summary>
    public static Command Create()
    {
        var directory = new Argument<string>("DIR") { Description = "Where the volume is mounted on this machine." };
        var verb = new Argument<string?>("WORD")
        {
            Description = "\"allow\" or \"refuse\"; without it the command shows who may.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        _ = verb.AcceptOnlyFromAmong(Allow, Refuse);
        var addresses = CliArguments.Addresses(
            "IPv4 addresses of their machines; \"refuse\" without any means all.");
        var command = new CliCommand(
            "linux-nodes", "Shows and sets which nodes with the Linux kernel module may take part in the cluster.")
        {
            IsTextOnly = true,
            Examples =
            {
                new("linux-nodes /mnt/archive", "Who may"),
                new("linux-nodes /mnt/archive allow 10.0.0.4 10.0.0.5", "Let two machines in, beside those that may"),
                new("linux-nodes /mnt/archive refuse 10.0.0.4", "Not that one any more"),
            },
            Notes =
            {
                "The Linux module neither encrypts nor authenticates what it says. Whoever can send from an allowed "
                + "address can change the volume, and whoever sees the traffic can read names and attributes. Allow "
                + "addresses of a network only that nobody else reaches.",
                "All nodes of the volume share the setting. Unmount on a machine before you refuse it: one that is "
                + "mounted goes on until its connection ends, and is cut off then.",
            },
        };
        command.Add(directory);
        command.Add(verb);
        command.Add(addresses);
        command.OnRun((parse, console, cancellationToken) => RunAsync(
            console,
            MountPointPath.Resolve(parse.GetRequiredValue(directory)),
            parse.GetValue(verb),
            parse.GetValue(addresses) ?? [],
            cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(
        CliConsole console, string mountPoint, string? verb, string[] addresses, CancellationToken cancellationToken)
    {
        if (verb == Allow && addresses.Length == 0)
        {
            throw new VolumeException(
                FsError.Invalid,
                "\"allow\" needs the addresses of the machines that may: "
                + $"\"linux-nodes {mountPoint} allow 10.0.0.4\".");
        }

        var change = new LinuxNodesChange { IsRefusingAll = verb == Refuse && addresses.Length == 0 };
        (verb == Allow ? change.Allow : change.Refuse).AddRange(addresses);
        using var node = await StatusCommand.ConnectAsync(mountPoint, cancellationToken);
        var allowed = await node.SetLinuxNodesAsync(change, cancellationToken);
        console.Print(allowed.Count == 0
            ? "Nodes with the Linux module are refused."
            : "Nodes with the Linux module may take part from " + string.Join(", ", allowed) + ".");
        return 0;
    }
}
