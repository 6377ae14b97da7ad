using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Context;

/// <summary>The transport between nodes: gRPC or a simulated network.</summary>
/// <remarks>
/// Thread-safe. Callers must not hold a lock that <see cref="INodeReceiver"/> needs. Quorum messages may be lost,
/// delayed, duplicated or reordered. The frames of a connection arrive exactly once and in order, or it closes.
/// </remarks>
public interface INodeNetwork : IAsyncDisposable
{
    /// <summary>A dedicated thread that sends and receives heartbeats regardless of load; null if there is
    /// none.</summary>
    IVoterThread? VoterThread => null;

    /// <summary>The slot at which this node listens; null if it has none, or the network has no addresses.</summary>
    QuorumSlot? OwnSlot => null;

    /// <summary>Returns why this node could not exchange votes with an IPv4 address; null if it knows no reason. Sends
    /// nothing.</summary>
    string? FindAddressFault(uint address) => null;

    /// <summary>Sends a request directly to the user-mode node of a slot; null if it does not answer.</summary>
    Task<AdminMessage?> AdministerAsync(QuorumSlot to, AdminMessage request, CancellationToken cancellationToken) =>
        Task.FromResult<AdminMessage?>(null);

    /// <summary>Starts delivering incoming traffic to a node. Call once.</summary>
    void Open(INodeReceiver receiver);

    /// <summary>Sends a message to the voter of a slot, without blocking or retrying. It replaces any unsent message,
    /// because only the newest one matters.</summary>
    void Send(QuorumSlot to, in QuorumMessage message);

    /// <summary>Sends a message to a kernel-module voter, without blocking or retrying.</summary>
    /// <remarks>Opens no connection: a kernel-module leader treats a connection without a greeting as a failed
    /// node.</remarks>
    void SendToLinux(QuorumSlot to, in QuorumMessage message);

    /// <summary>Connects a mount to the leader at a slot's address.</summary>
    /// <param name="mount">Receives the link if the connection succeeds.</param>
    /// <param name="leader">The leader's slot.</param>
    /// <param name="cancellationToken">Cancels the attempt, but not an established connection.</param>
    /// <returns>None; Cancelled; Io if no leader is listening.</returns>
    /// <remarks>Both ends close a connection whose peer is unresponsive for several seconds.</remarks>
    ValueTask<FsError> ConnectAsync(LeaderChannel mount, QuorumSlot leader, CancellationToken cancellationToken);

    /// <summary>Whether this node can receive the messages of kernel-module voters, or does not need to.</summary>
    bool HearsLinux { get; }

    /// <summary>Like <c>ConnectAsync</c>, for a kernel-module leader.</summary>
    /// <remarks>Once connected, the mount always sends its greeting, or the leader would treat it as a failed node. The
    /// connection has the same idle timeout as that leader uses.</remarks>
    ValueTask<FsError> ConnectToLinuxAsync(
        LeaderChannel mount, QuorumSlot leader, CancellationToken cancellationToken);

    /// <summary>Whether this node offers other nodes a port for <see cref="ProbeAsync"/>.</summary>
    bool IsProbed => false;

    /// <summary>Whether a mount offers a port for probes that has accepted a connection from this node. Kernel-module
    /// nodes and earlier releases offer none.</summary>
    bool CanProbe(ulong rid) => false;

    /// <summary>Finds out within two seconds whether a mount's host still accepts connections for it.</summary>
    Task<ProbeResult> ProbeAsync(ulong rid) => Task.FromResult(ProbeResult.NoAnswer);

    /// <summary>Reports this node's storage fault to the user-mode node of a slot.</summary>
    /// <returns>That node's report; null if none arrives within two seconds, or it runs an earlier release.</returns>
    Task<StorageReport?> ExchangeStorageReportsAsync(QuorumSlot to, StorageReport report) =>
        Task.FromResult<StorageReport?>(null);

    /// <summary>Whether this node takes part in the proof that all nodes have the same disks.</summary>
    bool ComparesDisks => false;

    /// <summary>Sends a challenge to the node of a slot, which must not be a kernel-module node.</summary>
    /// <returns>Null if there is no response within a few seconds, or the call is canceled.</returns>
    ValueTask<DiskResponse?> CompareDisksAsync(
        QuorumSlot to, DiskChallenge challenge, CancellationToken cancellationToken) => default;

    /// <summary>Waits briefly for quorum messages in flight. Without a leader's resignation, the other voters would
    /// wait for the heartbeat timeout.</summary>
    Task DrainAsync() => Task.CompletedTask;

    /// <summary>Closes all connections and stops sending and receiving.</summary>
    void Close();
}

/// <summary>How a mount's host responds to a connection attempt.</summary>
public enum ProbeResult
{
    /// <summary>It is down or unreachable, or it drops connections to closed ports.</summary>
    NoAnswer,

    /// <summary>A process listens, though it may be paused or overloaded.</summary>
    Accepted,

    /// <summary>No process listens, or a firewall rejects the connection.</summary>
    Refused,
}

/// <summary>Receives a node's incoming traffic. Only methods that return a task may wait.</summary>
public interface INodeReceiver
{
    /// <summary>Counters of the node, for events that only the network sees.</summary>
    Counters Counters { get; }

    /// <summary>Bit n: the volume has quorum slot n.</summary>
    ushort Slots { get; }

    /// <summary>A valid message from the voter of another slot.</summary>
    void OnMessage(in QuorumMessage message);

    /// <summary>The voter of another slot has sent or acknowledged a message over a connection. A datagram does not
    /// count, because it may pass a firewall that rejects connections.</summary>
    void OnContact(int slot);

    /// <summary>Another node reports a storage fault.</summary>
    /// <param name="report">Its report.</param>
    /// <param name="address">Its address, for messages.</param>
    /// <returns>This node's report; null if it sends none.</returns>
    StorageReport? OnStorageReport(StorageReport report, string address) => null;

    /// <summary>A valid but unauthenticated message, as sent by kernel-module voters.</summary>
    void OnUnprotectedMessage(in QuorumMessage message);

    /// <summary>Checks whether a kernel-module node may have a session with this leader.</summary>
    /// <param name="rid">The mount ID in its greeting.</param>
    /// <param name="address">IPv4 address of the node.</param>
    /// <param name="cancellationToken">Signaled when the node disconnects.</param>
    /// <returns>Empty if it may; otherwise a message with the reason and how to allow it.</returns>
    ValueTask<string> FindLinuxObstacleAsync(ulong rid, uint address, CancellationToken cancellationToken);

    /// <summary>Mount ID of the node; 0: it cannot compare disks.</summary>
    ulong Rid => 0;

    /// <summary>Responds to a challenge of another node.</summary>
    Task<DiskResponse> CompareDisksAsync(DiskChallenge challenge) => Task.FromResult(default(DiskResponse));

    /// <summary>Responds to a request that a kernel-module leader cannot forward.</summary>
    Task<AdminMessage> AdministerAsync(AdminMessage request) => Task.FromResult(AdminMessage.Unknown);

    /// <summary>Whether the mount may use a connection to a leader that has named its mount ID.</summary>
    bool TrustsLeader(int slot, ulong rid) => true;

    /// <summary>Accepts an incoming connection.</summary>
    /// <param name="peer">Its source address.</param>
    /// <returns>The leader's endpoint; null if this node is not the leader and must refuse the connection.</returns>
    IFrameEndpoint? Accept(InetAddress peer);
}
