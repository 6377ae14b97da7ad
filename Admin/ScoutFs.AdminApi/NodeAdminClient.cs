using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Grpc.Core;
using ScoutFs.AdminApi.Admin;

namespace ScoutFs.AdminApi;

/// <summary>Talks to one node of this machine over its socket; any thread.</summary>
/// <remarks>Failures are <see cref="NodeAdminException"/> with a sentence for the user; a cancelled call throws
/// <see cref="OperationCanceledException"/>.</remarks>
public sealed class NodeAdminClient : IDisposable
{
    private readonly AdminChannel _channel;
    private readonly NodeAdmin.NodeAdminClient _calls;

    private NodeAdminClient(string socketPath, ulong? fsid = null, ulong? rid = null)
    {
        _channel = new AdminChannel(socketPath, fsid, rid);
        _calls = new NodeAdmin.NodeAdminClient(_channel.Calls);
        Archive = new ArchiveClient(_channel);
    }

    /// <summary>Socket or pipe of the node.</summary>
    public string SocketPath => _channel.SocketPath;

    /// <summary>What archive agents do with the node's volume; over the same connection.</summary>
    public ArchiveClient Archive { get; }

    /// <summary>All calls by their names, over the same connection.</summary>
    public JsonAdminClient Calls => new(_channel);

    /// <summary>A client of the node at a socket; connects with the first call.</summary>
    /// <param name="socketPath">Its socket or pipe.</param>
    /// <param name="fsid">Calls of <see cref="Archive"/> fail unless the node has this volume; null: any.</param>
    /// <param name="rid">They fail unless it is this mount; null: any.</param>
    public static NodeAdminClient Connect(string socketPath, ulong? fsid = null, ulong? rid = null) =>
        new(socketPath, fsid, rid);

    /// <summary>Asks all nodes of this machine that this user may ask for their status.</summary>
    /// <returns>Sockets and statuses, by socket; the status is null, and the failure says why, where a node does not
    /// answer.</returns>
    public static async Task<IReadOnlyList<FoundNode>> FindAllAsync(CancellationToken cancellationToken) =>
        await Task.WhenAll(NodeSockets.List().Select(path => AskAsync(path, cancellationToken)));

    /// <summary>Finds the node that serves a mount point.</summary>
    /// <param name="mountPoint">As typed: relative paths and symbolic links are resolved.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>A client of it, the caller's; null when no node that answers serves it.</returns>
    public static async Task<NodeAdminClient?> FindAsync(string mountPoint, CancellationToken cancellationToken)
    {
        string resolved = MountPointPath.Resolve(mountPoint);
        var found = await FindAllAsync(cancellationToken);
        var node = found.FirstOrDefault(node => node.Status?.MountPoint == resolved);
        return node is null ? null : new NodeAdminClient(node.SocketPath);
    }

    /// <summary>Finds the node in whose mount a file or directory lies.</summary>
    /// <param name="path">As typed.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>A client of it, the caller's, and the path from the root of its volume, with "/" between names; null
    /// when it lies in no mount of a node that answers.</returns>
    public static async Task<(NodeAdminClient Node, string Path)?> FindOfFileAsync(
        string path, CancellationToken cancellationToken)
    {
        string resolved = MountPointPath.Resolve(path);
        return FoundNode.FindNearest(await FindAllAsync(cancellationToken), resolved) is var (node, inside)
            ? (new NodeAdminClient(node.SocketPath), inside)
            : null;
    }

    /// <summary>The node as it is now.</summary>
    public Task<NodeStatus> GetStatusAsync(CancellationToken cancellationToken) => _channel.CallAsync(
        options => _calls.GetStatusAsync(new StatusRequest(), options), AdminChannel.WaitTimeout, cancellationToken);

    /// <summary>The node now, and again each interval; ends when the node has ended.</summary>
    /// <param name="interval">100 ms..60 s.</param>
    /// <param name="cancellationToken">Stops watching.</param>
    public IAsyncEnumerable<NodeStatus> WatchStatusAsync(TimeSpan interval, CancellationToken cancellationToken)
    {
        var request = new WatchRequest { IntervalMs = (uint)interval.TotalMilliseconds };
        return _channel.ListAsync(options => _calls.WatchStatus(request, options), cancellationToken);
    }

    /// <summary>Takes the volume off its mount point and leaves it cleanly; returns when everything is
    /// durable.</summary>
    /// <param name="isForced">Also while files are open: their users get errors.</param>
    /// <param name="cancellationToken">Stops waiting, not unmounting.</param>
    /// <exception cref="NodeAdminException">FailedPrecondition when the mount point is busy, with who uses
    /// it.</exception>
    public Task UnmountAsync(bool isForced, CancellationToken cancellationToken) => _channel.CallAsync(
        options => _calls.UnmountAsync(new UnmountRequest { IsForced = isForced }, options),
        timeout: null,
        cancellationToken);

    /// <summary>Counters by their names.</summary>
    public async Task<IReadOnlyDictionary<string, ulong>> ListCountersAsync(CancellationToken cancellationToken)
    {
        var reply = await _channel.CallAsync(
            options => _calls.ListCountersAsync(new CountersRequest(), options),
            AdminChannel.WaitTimeout,
            cancellationToken);
        return reply.Counters.ToDictionary(StringComparer.Ordinal);
    }

    /// <summary>Changes a mount option while mounted.</summary>
    /// <exception cref="NodeAdminException">InvalidArgument, with what is possible.</exception>
    public Task SetOptionAsync(string name, string value, CancellationToken cancellationToken) => _channel.CallAsync(
        options => _calls.SetOptionAsync(new OptionRequest { Name = name, Value = value }, options),
        AdminChannel.WaitTimeout,
        cancellationToken);

    /// <summary>Confirms that a mount of another node can never write again.</summary>
    /// <exception cref="NodeAdminException">FailedPrecondition, with the reason.</exception>
    public Task ConfirmFenceAsync(ulong rid, CancellationToken cancellationToken) => _channel.CallAsync(
        options => _calls.ConfirmFenceAsync(new FenceConfirmation { Rid = rid }, options),
        AdminChannel.WaitTimeout,
        cancellationToken);

    /// <summary>Changes which nodes with the Linux module may take part.</summary>
    /// <returns>IPv4 addresses that may then.</returns>
    /// <exception cref="NodeAdminException">That is not possible, with the reason.</exception>
    public async Task<IReadOnlyList<string>> SetLinuxNodesAsync(
        LinuxNodesChange change, CancellationToken cancellationToken)
    {
        var reply = await _channel.CallAsync(
            options => _calls.SetLinuxNodesAsync(change, options), AdminChannel.WaitTimeout, cancellationToken);
        return reply.Allowed;
    }

    /// <summary>All mounts of the volume, on whatever machine.</summary>
    /// <exception cref="NodeAdminException">FailedPrecondition, with the reason.</exception>
    public async Task<IReadOnlyList<Session>> ListSessionsAsync(CancellationToken cancellationToken) =>
        (await _channel.CallAsync(
            options => _calls.ListSessionsAsync(new SessionsRequest(), options),
            AdminChannel.WaitTimeout,
            cancellationToken)).Sessions;

    /// <summary>Has another node lead in place of this one, and returns when it does.</summary>
    /// <param name="slot">Its quorum slot; null: any other.</param>
    /// <param name="cancellationToken">Stops waiting; what has begun goes on.</param>
    /// <exception cref="NodeAdminException">FailedPrecondition, with the reason.</exception>
    public Task<LeaderReply> MoveLeaderAsync(uint? slot, CancellationToken cancellationToken)
    {
        var request = new LeaderRequest();
        if (slot is { } wanted)
            request.Slot = wanted;
        return _channel.CallAsync(
            options => _calls.MoveLeaderAsync(request, options), timeout: null, cancellationToken);
    }

    /// <inheritdoc/>
    public void Dispose() => _channel.Dispose();

    private static async Task<FoundNode> AskAsync(string path, CancellationToken cancellationToken)
    {
        using var client = new NodeAdminClient(path);
        try
        {
            var status = await client.GetStatusAsync(cancellationToken);
            return NodeSockets.MayServe(path, status.MountPoint)
                ? new FoundNode(path, status, "")
                : new FoundNode(path, null, $"Ignoring the node at {path}: its user has no mount where it claims one.");
        }
        catch (NodeAdminException exception)
        {
            return new FoundNode(path, null, exception.Message)
            {
                IsUnresponsive = exception.Code == StatusCode.DeadlineExceeded,
            };
        }
    }
}
