using System.CommandLine;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.AdminApi;
using ScoutFs.Cli.Mounts;
using ScoutFs.Cli.Shared;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Clusters;

/// <summary><c>fence</c>: which mounts of other nodes are gone, and an administrator's word that they are dead.
/// </summary>
internal static class FenceCommand
{
    /// <summary>The command.</summary>
    public static Command Create()
    {
        var directory = new Argument<string>("DIR") { Description = "Where the volume is mounted on this machine." };
        var mount = new Argument<string[]>("MOUNT")
        {
            Description = "IDs of mounts whose hosts are certainly off or have rebooted, as \"status\" shows them.",
            Arity = ArgumentArity.ZeroOrMore,
        };
        mount.Validators.Add(static result =>
        {
            if (result.Tokens.Any(static token => token.Value.Length == 0))
                result.AddError(CliArguments.EmptyMessage("MOUNT"));
        });
        var command = new CliCommand(
            "fence", "Shows mounts that other nodes wait for, and confirms that one can never write again.")
        {
            IsTextOnly = true,
            Examples =
            {
                new("fence /mnt/archive", "Who is gone, and must be confirmed dead before the others go on"),
                new("fence /mnt/archive 0123456789abcdef", "Its machine is off, or its disks were taken from it"),
            },
            Notes =
            {
                "A mount that is confirmed but lives destroys the volume together with the others. Switch its machine "
                + "off first. Mounts of this machine need no confirmation, nor do others that the mount option "
                + "\"fence\" has cut off.",
                "Confirm once, on any node. A mount that shows signs of life is refused.",
            },
        };
        command.Add(directory);
        command.Add(mount);
        command.OnRun((parse, console, cancellationToken) => RunAsync(
            console,
            MountPointPath.Resolve(parse.GetRequiredValue(directory)),
            parse.GetValue(mount) ?? [],
            cancellationToken));
        return command;
    }

    /// <summary>Reads the number of a mount.</summary>
    /// <exception cref="VolumeException">It is none; the message ends with the advice.</exception>
    public static ulong ParseMount(string text, string advice) =>
        ulong.TryParse(text, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out ulong rid)
            ? rid
            : throw new VolumeException(FsError.Invalid, $"\"{text}\" is no number of a mount: {advice}.");

    private static async Task<int> RunAsync(
        CliConsole console, string mountPoint, string[] mounts, CancellationToken cancellationToken)
    {
        using var node = await StatusCommand.ConnectAsync(mountPoint, cancellationToken);
        if (mounts.Length == 0)
            return Print(console, await node.GetStatusAsync(cancellationToken));
        string advice = $"\"fence {mountPoint}\" shows those that are waited for";
        foreach (ulong rid in mounts.Select(mount => ParseMount(mount, advice)).Distinct().ToArray())
        {
            await node.ConfirmFenceAsync(rid, cancellationToken);
            console.Print($"Mount {rid:x16} counts as dead. What it had is taken back now.");
        }

        return 0;
    }

    private static int Print(CliConsole console, AdminApi.Admin.NodeStatus status)
    {
        if (status.Cluster is not { Fences.Count: > 0 } cluster)
        {
            console.Print("No mount has to be confirmed dead.");
            return 0;
        }

        foreach (var fence in cluster.Fences)
        {
            console.Print(NodeStatusText.TextOf(fence));
            console.Print("  " + NodeStatusText.ProgressOf(fence, console.Time.GetUtcNow()));
            if (NodeStatusText.IsLastWithItsAdvice(fence, cluster))
                console.Print("  " + fence.Advice);
        }

        return 0;
    }
}
