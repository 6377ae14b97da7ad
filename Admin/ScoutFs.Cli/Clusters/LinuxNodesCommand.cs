using System.CommandLine;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.AdminApi;
using ScoutFs.Cli.Mounts;
using ScoutFs.Cli.Shared;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Clusters;

/// <summary><c>linux-nodes</c>: manages the allowlist of kernel-module nodes.</summary>
internal static class LinuxNodesCommand
{
    private const string Allow = "allow";
    private const string Refuse = "refuse";

    /// <summary>The command.</summary>
    public static Command Create()
    {
        var directory = new Argument<string>("DIR") { Description = "Mount point of the volume on this host." };
        var verb = new Argument<string?>("WORD")
        {
            Description = "\"allow\" or \"refuse\". If omitted, the allowed addresses are listed.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        _ = verb.AcceptOnlyFromAmong(Allow, Refuse);
        var addresses = CliArguments.Addresses(
            "IPv4 addresses of the hosts. \"refuse\" without addresses refuses all.");
        var command = new CliCommand(
            "linux-nodes", "Shows or sets which Linux kernel-module nodes may join the cluster.")
        {
            IsTextOnly = true,
            Examples =
            {
                new("linux-nodes /mnt/archive", "List the allowed addresses"),
                new("linux-nodes /mnt/archive allow 10.0.0.4 10.0.0.5", "Add two hosts to the list"),
                new("linux-nodes /mnt/archive refuse 10.0.0.4", "Remove one host from the list"),
            },
            Notes =
            {
                "The Linux module neither encrypts nor authenticates its traffic. Anyone who can send from an allowed "
                + "address can modify the volume, and anyone who sees the traffic can read names and attributes. "
                + "Allow only addresses on an isolated, trusted network.",
                "All user-mode nodes enforce the list; a kernel-module leader does not. An allowed host needs "
                + "\"scoutfs forward-recalls\" to read released files. Unmount on a host before you refuse it.",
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
                "\"allow\" requires at least one address, for example: "
                + $"\"linux-nodes {mountPoint} allow 10.0.0.4\".");
        }

        var change = new LinuxNodesChange { IsRefusingAll = verb == Refuse && addresses.Length == 0 };
        (verb == Allow ? change.Allow : change.Refuse).AddRange(addresses);
        using var node = await StatusCommand.ConnectAsync(mountPoint, cancellationToken);
        var reply = await node.SetLinuxNodesAsync(change, cancellationToken);
        console.Print(reply.Allowed.Count == 0
            ? "Linux kernel-module nodes are refused."
            : "Linux kernel-module nodes are allowed from " + string.Join(", ", reply.Allowed) + ".");
        if (reply.Warning.Length > 0)
            console.Note("warning: " + reply.Warning);
        return 0;
    }
}
