using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.AdminApi;
using ScoutFs.Cli.Mounts;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Bridge;

/// <summary>Finds the node that a request is for, and keeps connections. One caller at a time.</summary>
/// <param name="time">Tells how old an answer is.</param>
internal sealed class BridgeNodes(TimeProvider time) : IDisposable
{
    // Cmdlets ask for many files in a row; a volume is not unmounted and another mounted by the same node meanwhile.
    private static readonly TimeSpan Fresh = TimeSpan.FromSeconds(1);

    private readonly Dictionary<string, NodeAdminClient> _clients = new(StringComparer.Ordinal);
    private IReadOnlyList<FoundNode> _found = [];
    private long? _foundAt;

    /// <summary>All nodes of this machine, asked now.</summary>
    public async Task<IReadOnlyList<FoundNode>> FindAllAsync(CancellationToken cancellationToken)
    {
        _found = await NodeAdminClient.FindAllAsync(cancellationToken);
        _foundAt = time.GetTimestamp();
        return _found;
    }

    /// <summary>The node of a mount.</summary>
    /// <param name="mountPoint">As typed; null: there is only one, or it is that of the location.</param>
    /// <param name="location">Where the user is.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>A client of it, which stays this object's, and the mount point.</returns>
    /// <exception cref="VolumeException">There is none, or more than one.</exception>
    public async Task<(NodeAdminClient Node, string MountPoint)> FindAsync(
        string? mountPoint, string? location, CancellationToken cancellationToken)
    {
        string? resolved = mountPoint is null ? null : MountPointPath.Resolve(mountPoint);
        bool IsWanted(FoundNode node) =>
            node.Status is { } status && (resolved is null || status.MountPoint == resolved);
        var nodes = (await FindRecentAsync(IsWanted, cancellationToken)).Where(IsWanted).ToList();
        if (resolved is not null && nodes.Count == 0)
            throw StatusCommand.NotMounted(resolved);
        if (resolved is null && nodes.Count > 1 && location is not null
            && FoundNode.FindNearest(nodes, MountPointPath.Resolve(location)) is var (nearest, _))
        {
            nodes = [nearest];
        }

        return nodes switch
        {
            [] => throw new VolumeException(FsError.NotFound, "No volume is mounted on this machine."),
            [var node] => (ClientOf(node), node.Status!.MountPoint),
            _ => throw new VolumeException(
                FsError.Invalid,
                "Several volumes are mounted on this machine. -Volume says which one is meant: "
                + $"{string.Join(", ", nodes.Select(node => node.Status!.MountPoint))}."),
        };
    }

    /// <summary>The node in whose mount a file lies.</summary>
    /// <param name="path">As typed.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>A client of it, which stays this object's, the mount point, and the path below it.</returns>
    /// <exception cref="VolumeException">It lies in no mount of a node that answers.</exception>
    public async Task<(NodeAdminClient Node, string MountPoint, string Path)> FindOfFileAsync(
        string path, CancellationToken cancellationToken)
    {
        string resolved = MountPointPath.Resolve(path);
        var nodes = await FindRecentAsync(
            node => FoundNode.FindNearest([node], resolved) is not null, cancellationToken);
        var (node, inside) = FoundNode.FindNearest(nodes, resolved) ?? throw new VolumeException(
            FsError.NotFound, $"{path} lies in no volume that is mounted on this machine.");
        return (ClientOf(node), node.Status!.MountPoint, inside);
    }

    /// <summary>Has all nodes asked anew before the next call.</summary>
    public void Forget()
    {
        foreach (var client in _clients.Values)
            client.Dispose();
        _clients.Clear();
        _foundAt = null;
    }

    /// <inheritdoc/>
    public void Dispose() => Forget();

    // What was not there a moment ago may have been mounted since.
    private async Task<IReadOnlyList<FoundNode>> FindRecentAsync(
        Func<FoundNode, bool> isWanted, CancellationToken cancellationToken) =>
        _foundAt is { } at && time.GetElapsedTime(at) < Fresh && _found.Any(isWanted)
            ? _found
            : await FindAllAsync(cancellationToken);

    private NodeAdminClient ClientOf(FoundNode node)
    {
        if (!_clients.TryGetValue(node.SocketPath, out var client))
            _clients.Add(node.SocketPath, client = NodeAdminClient.Connect(node.SocketPath));
        return client;
    }
}
