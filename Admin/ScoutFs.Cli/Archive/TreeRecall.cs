using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.AdminApi;
using ScoutFs.Cli.Mounts;
using ScoutFs.Cli.Shared;
using ScoutFs.Cluster.Grpc.Archive;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Archive;

/// <summary><c>recalls --ask</c>: recalls files and trees through the node, or for an ordinary user through the
/// archiver, which keeps to the store's order. Under another agent, a user's files are read.</summary>
internal sealed class TreeRecall(CliConsole console, bool waits)
{
    private int _failedCount;

    /// <summary>Returns the exit code. A file that fails does not stop the others.</summary>
    public async Task<int> RunAsync(string[] paths, CancellationToken cancellationToken)
    {
        foreach (string path in paths)
            await StatusCommand.RequireNotStoppedAsync(path, cancellationToken);

        // .NET cannot pass bytes that are not UTF-8 to a process.
        var isServed = paths.ToLookup(path => !NameText.HasOtherBytes(path)
            && MountPointPath.FindOfOtherUser(path) is { } mount && ArchiverSockets.Find(mount) is not null);
        var waiting = new List<Func<Task>>();
        var nodes = new Dictionary<string, NodeAdminClient>();
        try
        {
            foreach (string path in isServed[false])
                await TryAsync(paths.Length == 1, () => AskAsync(path, nodes, waiting, cancellationToken));
            foreach (var wait in waiting)
                await TryAsync(waiting.Count == 1, wait);
        }
        finally
        {
            foreach (var node in nodes.Values)
                node.Dispose();
        }

        int exitCode = isServed.Contains(true) ? await AskArchiverAsync(isServed[true], cancellationToken) : 0;
        return _failedCount > 0 ? 1 : exitCode;
    }

    private async Task AskAsync(
        string path, Dictionary<string, NodeAdminClient> nodes, List<Func<Task>> waiting, CancellationToken end)
    {
        bool isTree = Directory.Exists(path);
        var files = isTree
            ? UserTree.Walk(path, (below, reason) => Fail($"Cannot recall {NameText.Escape(below)}: {reason}"))
                .Where(entry => !entry.IsDirectory).Select(entry => entry.Path)
            : [path];
        if (await NodeAdminClient.FindOfFileAsync(path, end) is not var (node, inside))
        {
            bool mayBeOfOtherUser = OperatingSystem.IsLinux()
                ? MountPointPath.FindOfOtherUser(path) is not null
                : NodeSockets.FindPrivilegeHint() is not null;
            foreach (string file in mayBeOfOtherUser ? files : throw StatusCommand.NotMounted(path))
                await TryAsync(!isTree, () => ReadingRecall.RunAsync(file, console, end));
            return;
        }

        if (!nodes.TryAdd(node.SocketPath, node))
            node.Dispose();
        var archive = nodes[node.SocketPath].Archive;
        foreach (string file in files)
        {
            // All are requested before the first wait, so that the agent can order them.
            await TryAsync(!isTree, async () =>
            {
                string below = file[path.Length..].Replace(Path.DirectorySeparatorChar, '/').TrimStart('/');
                ulong ino = await archive.FindFileAsync($"{inside}/{below}".Trim('/'), end);
                await RecallAsync(ino, isWaiting: false);
                if (waits)
                    waiting.Add(() => RecallAsync(ino, isWaiting: true));
            });
        }

        Task RecallAsync(ulong ino, bool isWaiting) =>
            archive.CallAsync(archive.RecallAsync, new RecallRequest { Ino = ino, Waits = isWaiting }, end);
    }

    private async Task<int> AskArchiverAsync(IEnumerable<string> paths, CancellationToken cancellationToken)
    {
        var operands = paths.Select(path => path.StartsWith('-') ? $"./{path}" : path);
        string[] options = waits ? [] : ["--no-wait"];
        var start = new ProcessStartInfo(DaemonPath.FindArchiver(), ["recall", .. options, .. operands])
        {
            // Its progress and failures go to standard error. This command prints no summary.
            RedirectStandardOutput = true,
        };
        using var process = Process.Start(start)!;
        await using var killer = cancellationToken.Register(process.Kill);
        _ = await process.StandardOutput.ReadToEndAsync(cancellationToken);
        await process.WaitForExitAsync(cancellationToken);
        return process.ExitCode;
    }

    // The failure of a single file is that of the command.
    private async Task TryAsync(bool isAlone, Func<Task> step)
    {
        try
        {
            await step();
        }
        catch (Exception exception) when (!isAlone
            && exception is VolumeException or NodeAdminException or IOException or UnauthorizedAccessException)
        {
            Fail(CliErrors.MessageOf(exception));
        }
    }

    private void Fail(string message)
    {
        _failedCount++;
        console.Note(message);
    }
}
