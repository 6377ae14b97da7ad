using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Grpc.Core;
using ScoutFs.Platform.Linux;

namespace ScoutFs.AdminApi;

/// <summary>Finds nodes on this host without waiting for those that cannot matter. Thread-safe.</summary>
/// <remarks>All nodes are asked concurrently. The results are ordered by socket, and a node that does not respond has a
/// null status and an error message.</remarks>
public static class NodeSearch
{
    // An overloaded host can keep a healthy node from answering within one timeout.
    private const int FileSearchAttempts = 6;

    /// <summary>Searches for the node of a resolved mount point.</summary>
    /// <returns>Only that node; or all, if it is not among those that respond.</returns>
    public static Task<IReadOnlyList<FoundNode>> OfMountAsync(string mountPoint, CancellationToken cancellationToken) =>
        SearchAsync(
            node => node.Status?.MountPoint == mountPoint,
            socket => FindMount(mountPoint) is { } mount && mount.Path == mountPoint && MayServe(socket, mount),
            cancellationToken);

    /// <summary>Finds the mount point of the volume that contains a path, without accessing any volume.</summary>
    /// <param name="path">As typed.</param>
    /// <param name="cancellationToken">Cancels the search.</param>
    /// <returns>The resolved path itself if no volume contains it.</returns>
    public static async Task<string> FindMountPointAsync(string path, CancellationToken cancellationToken)
    {
        path = MountPointPath.ResolveOutsideVolumes(path);
        var mount = FindMount(path);
        if (OperatingSystem.IsWindows()
            ? MountPointPath.IsDrive(path)
            : mount?.FsType != MountPointPath.FsType || mount.Path == path)
        {
            return path;
        }

        // A node that is still starting is not in the mount table, and may be about to mount inside another volume.
        var found = await OfMountAsync(path, cancellationToken);
        return found.Any(node => node.Status?.MountPoint == path)
            ? path
            : mount?.Path ?? FoundNode.FindNearest(found, path)?.Node.Status!.MountPoint ?? path;
    }

    /// <summary>Searches for the node whose mount contains a resolved path. A running node that may serve the path has
    /// a minute to respond.</summary>
    /// <returns>The candidates for <see cref="FoundNode.FindNearest"/>.</returns>
    public static async Task<IReadOnlyList<FoundNode>> OfFileAsync(string path, CancellationToken cancellationToken)
    {
        for (int attempt = 1; ; attempt++)
        {
            var found = await SearchAsync(node => IsInnermost(node, path), MayServePath, cancellationToken);
            if (attempt == FileSearchAttempts || !found.Any(IsLate))
                return found;
        }

        bool MayServePath(string socket) => FindMount(path) is { } mount && MayServe(socket, mount);

        // Windows has no mount table that tells whose path it is.
        bool IsLate(FoundNode node) => node is { IsUnresponsive: true, IsStopped: false }
            && (OperatingSystem.IsWindows() || MayServePath(node.SocketPath));
    }

    /// <summary>Asks all nodes, but does not wait for those whose process is stopped.</summary>
    public static Task<IReadOnlyList<FoundNode>> OfRunningAsync(CancellationToken cancellationToken) =>
        SearchAsync(_ => false, _ => false, cancellationToken);

    /// <summary>Finds the node whose stopped process would block any access to a path. It is given the usual time to
    /// continue.</summary>
    /// <param name="path">As typed.</param>
    /// <param name="cancellationToken">Cancels the search.</param>
    /// <returns>Null if there is none, or if the path is invalid.</returns>
    public static async Task<FoundNode?> FindStoppedAsync(string path, CancellationToken cancellationToken)
    {
        try
        {
            if (!OperatingSystem.IsLinux()
                || NodeSockets.List().All(one => NodeSockets.FindStoppedProcess(one) is null))
                return null;

            // Resolving a path below the mount point would block.
            return await FindAsync(Path.GetFullPath(path)) ?? await FindAsync(MountPointPath.Resolve(path));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return null;
        }

        async Task<FoundNode?> FindAsync(string full)
        {
            var found = await OfFileAsync(full, cancellationToken);
            return FindMount(full) is { } mount && !found.Any(node => IsInnermost(node, full))
                ? found.FirstOrDefault(node => node.IsStopped && MayServe(node.SocketPath, mount))
                : null;
        }
    }

    /// <summary>Whether a node's mount contains a resolved path, with no other mount in between.</summary>
    public static bool IsInnermost(FoundNode node, string path)
    {
        if (node.Status is not { } status || MountPointPath.Below(status.MountPoint, path) is not { } inside)
            return false;
        if (!OperatingSystem.IsWindows())
            return !(FindMount(path)?.Path.Length > status.MountPoint.Length);

        // Below another mount, a mount point is a junction.
        for (int depth = inside.Length == 0 ? 0 : inside.Split('/').Length; depth > 0; depth--)
        {
            if (MountPointPath.LinkTarget(path) is not null)
                return false;
            path = Path.GetDirectoryName(path)!;
        }

        return true;
    }

    /// <summary>Asks all nodes until one is the answer.</summary>
    /// <param name="isAnswer">Ends the search.</param>
    /// <param name="isAwaited">Whether to wait for a stopped process at a socket, which may continue.</param>
    /// <param name="cancellationToken">Cancels the search.</param>
    internal static async Task<IReadOnlyList<FoundNode>> SearchAsync(
        Func<FoundNode, bool> isAnswer, Func<string, bool> isAwaited, CancellationToken cancellationToken)
    {
        using var searching = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var all = NodeSockets.List().Select(socket => AskAsync(socket, isAwaited, searching.Token)).ToList();
        try
        {
            for (var left = all.ToList(); left.Count > 0;)
            {
                var asked = await Task.WhenAny(left);
                _ = left.Remove(asked);
                if (await asked is var node && isAnswer(node))
                    return [node];
            }

            return await Task.WhenAll(all);
        }
        finally
        {
            await searching.CancelAsync();
            await ((Task)Task.WhenAll(all)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static bool MayServe(string socket, MountLine mount) =>
        mount.FsType.StartsWith("fuse", StringComparison.Ordinal) && NodeSockets.MayBeOf(socket, mount.Path);

    // The innermost mount that contains a path; null if that is unknown.
    private static MountLine? FindMount(string path) => MountPointPath.ListMounts()
        .Where(mount => MountPointPath.Below(mount.Path, path) is not null)
        .OrderBy(mount => mount.Path.Length)
        .LastOrDefault();

    private static async Task<FoundNode> AskAsync(
        string path, Func<string, bool> isAwaited, CancellationToken cancellationToken)
    {
        if (NodeSockets.FindStoppedProcess(path) is not null && !isAwaited(path))
            return Unresponsive(path, $"The node at {path} does not respond.");
        using var client = NodeAdminClient.Connect(path);
        try
        {
            var status = await client.GetStatusAsync(cancellationToken);
            return NodeSockets.MayServe(path, status.MountPoint)
                ? new FoundNode(path, status, "")
                : new FoundNode(
                    path, null, $"Ignoring the node at {path}: its user has no mount at the reported mount point.");
        }
        catch (NodeAdminException exception)
        {
            return exception.Code == StatusCode.DeadlineExceeded
                ? Unresponsive(path, exception.Message)
                : new FoundNode(path, null, exception.Message);
        }
    }

    private static FoundNode Unresponsive(string path, string otherwise)
    {
        int? stopped = NodeSockets.FindStoppedProcess(path);
        string failure = stopped is null
            ? otherwise
            : $"The node at {path} does not respond, because its process is stopped. Run \"kill -CONT {stopped}\".";
        return new FoundNode(path, null, failure) { IsUnresponsive = true, IsStopped = stopped is not null };
    }
}
