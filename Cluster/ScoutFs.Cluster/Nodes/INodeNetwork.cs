using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Nodes;

/// <summary>How one node reaches the others, and they it. Port: gRPC, or a simulated network.</summary>
/// <remarks>
/// Any thread may call; no call is made with a latch held that <see cref="INodeReceiver"/> needs. Messages may be lost,
/// late, repeated and in any order; frames of one connection come once and in order, or the connection ends.
/// </remarks>
public interface INodeNetwork : IAsyncDisposable
{
    /// <summary>A thread from which heartbeats leave and at which they arrive, however busy the node is; null: there is
    /// none.</summary>
    IVoterThread? VoterThread => null;

    /// <summary>Hands everything that comes in to a node from now on; once.</summary>
    void Open(INodeReceiver receiver);

    /// <summary>Sends a message to the voter of a slot, once and without waiting. A message that has not left yet is
    /// replaced: only the newest one counts.</summary>
    void Send(QuorumSlot to, in QuorumMessage message);

    /// <summary>Sends a message to a voter that runs the Linux module, once and without waiting.</summary>
    /// <remarks>Nothing else goes there: such a leader takes a connection without a greeting for a lost node (DEV-5).
    /// </remarks>
    void SendToLinux(QuorumSlot to, in QuorumMessage message);

    /// <summary>Connects a mount with the leader at a slot's address.</summary>
    /// <param name="mount">Gets the link, unless the connection fails.</param>
    /// <param name="leader">Where the leader is.</param>
    /// <param name="cancellationToken">Gives up the attempt, not the connection.</param>
    /// <returns>None; Cancelled; Io: nobody there listens.</returns>
    /// <remarks>A connection whose other end stays silent for some seconds ends by itself, on both sides.</remarks>
    ValueTask<FsError> ConnectAsync(LeaderChannel mount, QuorumSlot leader, CancellationToken cancellationToken);

    /// <summary>Voters that run the Linux module can be heard here, or nobody here need hear them.</summary>
    bool HearsLinux { get; }

    /// <summary>Connects a mount with a leader that runs the Linux module; likewise.</summary>
    /// <remarks>Once there is a connection the mount greets over it, whatever happens meanwhile (DEV-5). It ends after
    /// the silence that such a leader allows itself.</remarks>
    ValueTask<FsError> ConnectToLinuxAsync(
        LeaderChannel mount, QuorumSlot leader, CancellationToken cancellationToken);

    /// <summary>Waits a moment for messages to voters that are under way: without a leader's last one the others would
    /// wait for its heartbeats.</summary>
    Task DrainAsync() => Task.CompletedTask;

    /// <summary>From now on nothing leaves and nothing comes in; all connections end.</summary>
    void Close();
}

/// <summary>What a node takes from its network. Only what returns a task waits.</summary>
public interface INodeReceiver
{
    /// <summary>Counters of the node, for what only its network sees.</summary>
    Counters Counters { get; }

    /// <summary>Bit n: the volume has quorum slot n.</summary>
    ushort Slots { get; }

    /// <summary>A valid message from the voter of another slot.</summary>
    void OnMessage(in QuorumMessage message);

    /// <summary>A valid message that came unprotected, as voters that run the Linux module send them.</summary>
    void OnUnprotectedMessage(in QuorumMessage message);

    /// <summary>Whether a node that runs the Linux module may have a session with this leader.</summary>
    /// <param name="address">IPv4 address of the node.</param>
    /// <param name="cancellationToken">The node has gone.</param>
    /// <returns>Empty; or why not, with what lets it in, as sentences.</returns>
    ValueTask<string> FindLinuxObstacleAsync(uint address, CancellationToken cancellationToken);

    /// <summary>Somebody has connected.</summary>
    /// <param name="peer">Where it comes from.</param>
    /// <returns>The leader's end; null: this node does not lead, and the connection must be refused.</returns>
    IFrameEndpoint? Accept(InetAddress peer);
}
