using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Leader;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Testing.Linux;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Testing.Simulation;

/// <summary>A network between simulated nodes: late, lossy, and cut where a test says so.</summary>
/// <remarks>
/// <para>Fault model. 1. Messages between voters are lost, repeated and overtake each other. 2. Frames of a connection
/// arrive once and in order, however late, or the connection ends. 3. A cut, which may be one way, lets nothing pass; a
/// connection over it ends on both sides after <see cref="WaitTimeout"/>. 4. A node that dies tells nobody: its
/// connections end as over a cut, or at once when its machine lives on. 5. A node with the Linux module understands
/// datagrams and its own sessions only, and nobody may call it in another language while it leads. Its sessions
/// must pass <see cref="LinuxSessionRules"/>.</para>
/// <para>One thread: that of the scheduler.</para>
/// </remarks>
public sealed class SimNetwork
{
    /// <summary>Silence after which a connection ends.</summary>
    public static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan KeepaliveTimeout = TimeSpan.FromSeconds(4);

    private readonly SimScheduler _scheduler;
    private readonly Prng _prng;
    private readonly List<SimPeer> _peers = [];
    private readonly HashSet<(SimPeer From, SimPeer To)> _cuts = [];
    private readonly HashSet<SimPeer> _rejected = [];
    private readonly HashSet<SimPeer> _rejectedInbound = [];
    private readonly HashSet<SimPeer> _openForDatagrams = [];

    /// <summary>Creates a network without nodes.</summary>
    public SimNetwork(SimScheduler scheduler, Prng prng)
    {
        _scheduler = scheduler;
        _prng = prng;
    }

    /// <summary>Messages between voters that are lost, in thousandths.</summary>
    public int LossPerMille { get; set; }

    /// <summary>The first event that a real Linux node would not survive; null: none.</summary>
    public string? Violation { get; internal set; }

    /// <summary>Called with leader and mount before the response to a commit is delivered; true drops it.</summary>
    internal Func<SimPeer, SimPeer, bool>? DropsCommitResponse { get; set; }

    /// <summary>Adds a node.</summary>
    /// <param name="slot">Where others reach it; null: nowhere.</param>
    /// <param name="isLinux">It speaks as nodes with the Linux module do.</param>
    public SimPeer Join(QuorumSlot? slot, bool isLinux = false)
    {
        // Whoever had the address before is gone.
        var peer = new SimPeer(this, slot) { IsLinux = isLinux };
        _peers.Add(peer);
        return peer;
    }

    /// <summary>Messages between voters that are up to a second late, and overtaken by others, in thousandths.
    /// </summary>
    public int LatePerMille { get; set; }

    /// <summary>How long the handshake of a connection takes; a caller that gives up earlier gets none.</summary>
    public TimeSpan Handshake { get; set; }

    /// <summary>User-mode nodes offer ports for probes; otherwise they behave like an earlier release.</summary>
    public bool HasProbes { get; set; }

    /// <summary>A firewall resets a node's connections and refuses new ones in both directions, until
    /// <see cref="Heal"/>.</summary>
    public void Reject(SimPeer node)
    {
        _ = _rejected.Add(node);
        CutOff(node);
        foreach (var link in node.Links.Where(link => !link.Connects(node, node)).ToArray())
            link.Close();
    }

    /// <summary>A firewall on a node's host answers incoming TCP packets with resets, until <see cref="Heal"/>. Other
    /// nodes see their connections close and new ones refused. The node itself sees only silence.</summary>
    /// <param name="node">The node.</param>
    /// <param name="passesDatagrams">Heartbeats to and from the node still arrive as datagrams.</param>
    public void RejectInbound(SimPeer node, bool passesDatagrams)
    {
        _ = _rejectedInbound.Add(node);
        if (passesDatagrams)
            _ = _openForDatagrams.Add(node);
        foreach (var link in node.Links.Where(link => !link.Connects(node, node)).ToArray())
            link.Close(node, KeepaliveTimeout);
        CutOff(node);
    }

    /// <summary>Ends all connections of a node; new ones can be made.</summary>
    public void Break(SimPeer node)
    {
        _scheduler.Trace("break", _peers.IndexOf(node));
        foreach (var link in node.Links.ToArray())
            link.Close();
    }

    /// <summary>Lets nothing pass from one node to another.</summary>
    public void Cut(SimPeer from, SimPeer to)
    {
        _scheduler.Trace("cut", _peers.IndexOf(from));
        _ = _cuts.Add((from, to));
        foreach (var link in from.Links.Where(link => link.Connects(from, to)).ToArray())
            _ = _scheduler.Schedule(WaitTimeout.Ticks, () => EndIfCut(link));
    }

    /// <summary>Cuts a node off from everybody, in both directions.</summary>
    public void CutOff(SimPeer node)
    {
        foreach (var other in _peers.Where(other => other != node))
        {
            Cut(node, other);
            Cut(other, node);
        }
    }

    /// <summary>Everything passes again.</summary>
    public void Heal()
    {
        _cuts.Clear();
        _rejected.Clear();
        _rejectedInbound.Clear();
        _openForDatagrams.Clear();
        foreach (var link in _peers.SelectMany(peer => peer.Links).Distinct().ToArray())
            link.Resume();
    }

    /// <summary>A node's machine dies: it is silent, and its connections end when the others lose patience.</summary>
    public void Kill(SimPeer node)
    {
        node.IsDead = true;
        _ = _scheduler.Schedule(WaitTimeout.Ticks, node.Close);
    }

    internal bool Passes(SimPeer from, SimPeer to) => !_cuts.Contains((from, to)) && from.IsThere && to.IsThere;

    internal bool IsRejected(SimPeer from, SimPeer to) =>
        from != to && (_rejected.Contains(from) || _rejected.Contains(to) || _rejectedInbound.Contains(to));

    internal SimPeer? FindProbed(ulong rid) =>
        _peers.Find(peer => peer.IsProbed && peer.Receiver is ClusterNode node && node.Rid == rid);

    internal ProbeResult Probe(SimPeer from, SimPeer to)
    {
        if (IsRejected(from, to))
            return ProbeResult.Refused;
        var listener = to.Slot is { } slot ? Find(slot) : to.IsThere ? to : null;
        var host = listener ?? to;
        if (host.IsDead || _cuts.Contains((from, host)) || _cuts.Contains((host, from)))
            return ProbeResult.NoAnswer;
        if (listener is { IsLinux: true, IsLeading: true })
            Violation ??= $"slot {from.Slot?.Nr} probes a leader with the Linux module";
        return listener is null ? ProbeResult.Refused : ProbeResult.Accepted;
    }

    internal long DrawDelay() => 200 + (long)_prng.NextUInt64(2000);

    internal void Schedule(long delayTicks, Action action) => _ = _scheduler.Schedule(delayTicks, action);

    internal SimPeer? Find(QuorumSlot slot) =>
        _peers.FindLast(peer => peer.Slot is { } own && own.Address == slot.Address && own.Port == slot.Port)
            is { IsThere: true } found ? found : null;

    internal void Send(SimPeer from, QuorumSlot to, QuorumMessage message, bool isProtected = true)
    {
        // It knocks now, whatever becomes of the message, at a port that the Linux module opens only while it leads.
        if (isProtected && Find(to) is { IsLinux: true, IsLeading: true } called && Passes(from, called))
            Violation ??= $"slot {message.From} calls a leader with the Linux module as if it were none";
        int copies = _prng.NextInt32(1000) < LossPerMille ? 0 : _prng.NextInt32(1000) < LossPerMille ? 2 : 1;
        for (int i = 0; i < copies; i++)
        {
            bool isLate = LatePerMille > 0 && _prng.NextInt32(1000) < LatePerMille;
            Schedule(isLate ? (long)_prng.NextUInt64(TimeSpan.TicksPerSecond) : DrawDelay(), () =>
            {
                if (Find(to) is not { } peer)
                    return;
                if (!Passes(from, peer))
                {
                    if (message.Kind == QuorumMessageKind.Heartbeat && isProtected && from.IsThere
                        && (_openForDatagrams.Contains(from) || _openForDatagrams.Contains(peer)))
                    {
                        peer.Receiver?.OnMessage(message);
                    }

                    return;
                }

                if (isProtected && !peer.IsLinux)
                {
                    peer.Receiver?.OnContact(message.From);
                    if (Passes(peer, from))
                        from.Receiver?.OnContact(to.Nr);
                }

                if (peer.IsLinux)
                    HearLinux(peer, message, isProtected);
                else if (isProtected)
                    peer.Receiver?.OnMessage(message);
                else
                    peer.Receiver?.OnUnprotectedMessage(message);
            });
        }
    }

    // Heartbeats go as datagrams, too.
    private static void HearLinux(SimPeer peer, QuorumMessage message, bool isProtected)
    {
        if (!isProtected || message.Kind == QuorumMessageKind.Heartbeat)
            peer.Receiver?.OnMessage(message);
    }

    private void EndIfCut(SimLink link)
    {
        if (_cuts.Any(cut => link.Connects(cut.From, cut.To)))
            link.Close();
    }
}

/// <summary>A node's way to the others.</summary>
public sealed partial class SimPeer : INodeNetwork
{
    private readonly SimNetwork _network;
    private LinuxSessionRules? _rules;

    internal SimPeer(SimNetwork network, QuorumSlot? slot)
    {
        _network = network;
        Slot = slot;
    }

    /// <summary>Where others reach it.</summary>
    public QuorumSlot? Slot { get; }

    /// <summary>It speaks as nodes with the Linux module do.</summary>
    public bool IsLinux { get; init; }

    /// <inheritdoc/>
    public QuorumSlot? OwnSlot => Slot;

    /// <inheritdoc/>
    public bool HearsLinux => true;

    /// <inheritdoc/>
    public bool IsProbed => _network.HasProbes && !IsLinux;

    internal bool IsLeading => Receiver?.Accept(default) is not null;

    internal INodeReceiver? Receiver { get; private set; }

    internal bool IsClosed { get; private set; }

    internal bool IsDead { get; set; }

    internal bool IsThere => !IsClosed && !IsDead;

    internal List<SimLink> Links { get; } = [];

    /// <summary>Checks the sessions of this node's mount in which either side is a Linux node.</summary>
    internal LinuxSessionRules Rules => _rules ??= new(IsLinux, text => _network.Violation ??= text);

    /// <inheritdoc/>
    public void Open(INodeReceiver receiver) => Receiver = receiver;

    /// <inheritdoc/>
    public void Send(QuorumSlot to, in QuorumMessage message)
    {
        if (!IsClosed)
            _network.Send(this, to, message, isProtected: !IsLinux);
    }

    /// <inheritdoc/>
    public void SendToLinux(QuorumSlot to, in QuorumMessage message)
    {
        if (!IsClosed)
            _network.Send(this, to, message, isProtected: false);
    }

    /// <inheritdoc/>
    public ValueTask<FsError> ConnectAsync(
        LeaderChannel mount, QuorumSlot leader, CancellationToken cancellationToken) =>
        ConnectAsync(mount, leader, IsLinux, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<FsError> ConnectToLinuxAsync(
        LeaderChannel mount, QuorumSlot leader, CancellationToken cancellationToken) =>
        ConnectAsync(mount, leader, isLinux: true, cancellationToken);

    private async ValueTask<FsError> ConnectAsync(
        LeaderChannel mount, QuorumSlot leader, bool isLinux, CancellationToken cancellationToken)
    {
        var answered = new TaskCompletionSource<FsError>(TaskCreationOptions.RunContinuationsAsynchronously);
        _network.Schedule(_network.DrawDelay() + _network.Handshake.Ticks, () =>
        {
            if (_network.Handshake != TimeSpan.Zero && cancellationToken.IsCancellationRequested)
                return;

            // A node that is not there refuses; over a cut nobody answers.
            if (_network.Find(leader) is not { } peer || _network.IsRejected(this, peer))
                answered.TrySetResult(FsError.Io);
            else if (_network.Passes(this, peer) && _network.Passes(peer, this))
                _ = AcceptAsync(peer);
        });
        return await answered.Task.OrCancelledAsync(cancellationToken);

        async Task AcceptAsync(SimPeer peer)
        {
            if (!isLinux && peer.IsLinux && peer.IsLeading)
                _network.Violation ??= $"slot {Slot?.Nr} speaks HTTP/2 to a leader with the Linux module";
            bool mayTalk = isLinux == peer.IsLinux || (isLinux && peer.Receiver is { } receiver
                && await receiver.FindLinuxObstacleAsync(Receiver?.Rid ?? 0, Address.Addr, default) == "");
            mayTalk &= !peer.ComparesDisks || peer.Receiver is not { } other
                || Receiver?.TrustsLeader(leader.Nr, other.Rid) != false;
            answered.TrySetResult(mayTalk && TryAccept(mount, peer) ? FsError.None : FsError.Io);
        }
    }

    /// <inheritdoc/>
    public async Task<StorageReport?> ExchangeStorageReportsAsync(QuorumSlot to, StorageReport report)
    {
        var peer = IsLinux ? null : _network.Find(to);
        if (peer is { IsLinux: true, IsLeading: true } && _network.Passes(this, peer))
            _network.Violation ??= $"slot {Slot?.Nr} sends a storage report to a leader with the Linux module";
        var reply = peer is { IsLinux: false } && _network.Passes(this, peer) && _network.Passes(peer, this)
            ? peer.Receiver?.OnStorageReport(report, QuorumSlot.TextOf(Address.Addr))
            : null;
        var answered = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _network.Schedule(reply is null ? TimeSpan.FromSeconds(2).Ticks : _network.DrawDelay(), answered.SetResult);
        await answered.Task;
        return reply;
    }

    /// <inheritdoc/>
    public async Task<AdminMessage?> AdministerAsync(
        QuorumSlot to, AdminMessage request, CancellationToken cancellationToken)
    {
        var peer = _network.Find(to);
        if (peer is { IsLinux: true })
            _network.Violation ??= $"slot {Slot?.Nr} sends an administrator's request to a node with the Linux module";
        return peer?.Receiver is { } receiver && _network.Passes(this, peer) && _network.Passes(peer, this)
            ? await receiver.AdministerAsync(request)
            : null;
    }

    /// <inheritdoc/>
    public bool CanProbe(ulong rid) => IsProbed && IsThere && _network.FindProbed(rid) is not null;

    /// <inheritdoc/>
    public Task<ProbeResult> ProbeAsync(ulong rid)
    {
        var result = _network.Probe(this, _network.FindProbed(rid)!);
        var answered = new TaskCompletionSource<ProbeResult>(TaskCreationOptions.RunContinuationsAsynchronously);
        _network.Schedule(
            result == ProbeResult.NoAnswer ? TimeSpan.FromSeconds(1.5).Ticks : _network.DrawDelay(),
            () => answered.SetResult(result));
        return answered.Task;
    }

    /// <inheritdoc/>
    public void Close()
    {
        IsClosed = true;
        foreach (var link in Links.ToArray())
            link.Close();
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private InetAddress Address =>
        new() { Family = InetAddress.FamilyIPv4, Addr = Slot?.Address ?? 0x0a0000ff, Port = 1 };

    private bool TryAccept(LeaderChannel mount, SimPeer peer)
    {
        if (IsClosed || peer.Receiver?.Accept(Address) is not { } leader)
            return false;
        var link = new SimLink(_network, (this, mount), (peer, leader));
        return mount.Connect(link.MountEnd);
    }
}

/// <summary>A connection of two nodes.</summary>
internal sealed class SimLink
{
    private readonly SimNetwork _network;
    private readonly End _mount;
    private readonly End _leader;
    private bool _isClosed;

    public SimLink(
        SimNetwork network,
        (SimPeer Peer, IFrameEndpoint Endpoint) mount,
        (SimPeer Peer, IFrameEndpoint Endpoint) leader)
    {
        _network = network;
        _mount = new End(this, mount.Peer, mount.Endpoint);
        _leader = new End(this, leader.Peer, leader.Endpoint);
        _mount.Other = _leader;
        _leader.Other = _mount;
        mount.Peer.Links.Add(this);
        if (leader.Peer != mount.Peer)
            leader.Peer.Links.Add(this);
    }

    public IFrameLink MountEnd => _mount;

    public bool Connects(SimPeer from, SimPeer to) =>
        (_mount.Peer == from && _leader.Peer == to) || (_mount.Peer == to && _leader.Peer == from);

    public void Resume()
    {
        _mount.NotifyFrames();
        _leader.NotifyFrames();
    }

    public void Close() => Close(unaware: null, TimeSpan.Zero);

    /// <summary>Closes the connection, which one of its nodes notices only after a delay.</summary>
    public void Close(SimPeer? unaware, TimeSpan delay)
    {
        if (_isClosed)
            return;
        _isClosed = true;
        _ = _mount.Peer.Links.Remove(this);
        _ = _leader.Peer.Links.Remove(this);
        foreach (var end in new[] { _mount, _leader })
        {
            _network.Schedule(
                _network.DrawDelay() + (end.Peer == unaware ? delay.Ticks : 0), () => end.Endpoint.OnDisconnected(end));
        }
    }

    private bool HasLinux => _mount.Peer.IsLinux || _leader.Peer.IsLinux;

    // False: the frame is lost.
    private bool Inspect(End from, Span<byte> frame)
    {
        if (from == _mount)
        {
            if (HasLinux)
                _mount.Peer.Rules.CheckToLeader(frame, FindLog);
            return true;
        }

        if (_network.DropsCommitResponse is { } drops
            && LinuxFrame.Read(frame).Command is LinuxFrame.CommitLogTrees or (byte)WireCommand.CheckpointLogTrees
            && drops(_leader.Peer, _mount.Peer))
        {
            return false;
        }

        if (HasLinux)
            _mount.Peer.Rules.CheckToMount(frame, _leader.Peer.IsLinux);

        // A refused greeting does not end a mount of the module: it connects again.
        if (_mount.Peer.IsLinux && LinuxFrame.Read(frame) is { Command: LinuxFrame.Greeting, Error: not 0 })
        {
            Close();
            return false;
        }

        return true;
    }

    private byte[]? FindLog(ulong rid, ulong nr) => _leader.Peer.Receiver is ClusterNode { Leader: { } server }
        && server.Commit.Stable.Logs.TryGetValue(new LogTreesKey(rid, nr), out var log)
        ? Disk.Bytes(in log).ToArray()
        : null;

    private sealed class End(SimLink link, SimPeer peer, IFrameEndpoint endpoint) : IFrameLink
    {
        private readonly byte[] _frame = new byte[ReliableSession.MaxFrameBytes];
        private bool _isPumping;

        public SimPeer Peer { get; } = peer;

        public IFrameEndpoint Endpoint { get; } = endpoint;

        public End Other { get; set; } = null!;

        public LinkFeatures Features => link.HasLinux ? LinkFeatures.None : LinkFeatures.All;

        public void NotifyFrames()
        {
            if (_isPumping)
                return;
            _isPumping = true;
            link._network.Schedule(link._network.DrawDelay(), Pump);
        }

        public void Close() => link.Close();

        // What has been notified meanwhile is taken along.
        private void Pump()
        {
            _isPumping = false;
            if (!link._network.Passes(Peer, Other.Peer))
                return;
            while (!link._isClosed)
            {
                int lengthBytes = Endpoint.TakeFrame(this, _frame);
                if (lengthBytes == 0 || !link.Inspect(this, _frame.AsSpan(0, lengthBytes)))
                    return;
                if (!Other.Endpoint.OnFrame(Other, _frame.AsSpan(0, lengthBytes)))
                    link.Close();
            }
        }
    }
}
