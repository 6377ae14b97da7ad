using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Leader;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Nodes;

/// <summary>One of several nodes that have a volume mounted at the same time.</summary>
/// <remarks>
/// <para>It has a mount and, where it runs a quorum slot, a voter and now and then the leader. The mount finds the
/// leader by the quorum blocks and talks to it over the network, also when that is the node itself.</para>
/// <para>Whatever breaks isolates the node: from that instant nothing reaches the devices or the other nodes, which
/// fence it and go on (cluster §1.3).</para>
/// <para>Any thread may use <see cref="Fs"/>; starting, unmounting and disposing are one caller's.</para>
/// </remarks>
public sealed class ClusterNode : INodeReceiver, IMountedNode
{
    // Commits of a leader at work are some milliseconds apart.
    private const int MaxReads = 20;

    // Many heartbeats, and shorter than it takes to switch a machine off and confirm that.
    private static readonly TimeSpan RecentMessage = TimeSpan.FromSeconds(2);

    private readonly CancellationTokenSource _stop = new();
    private readonly NodeContext _parts;
    private readonly IsolationSwitch _cut;
    private readonly IsolatableDevice _meta;
    private readonly IBlockDevice _uncutMeta;
    private readonly Leadership _leadership;
    private readonly QuorumSlot? _slot;
    private readonly Voter? _voter;
    private readonly LeaderChannel _channel;
    private readonly Mount _mount;
    private readonly LeaderConnector _seeker;
    private Task _voting = Task.CompletedTask;
    private Task _seeking = Task.CompletedTask;
    private volatile Task _recording = Task.CompletedTask;
    private volatile string _step = "";
    private volatile string _damage = "";
    private bool _isDown;

    private ClusterNode(NodeContext parts, IsolationSwitch cut, IBlockDevice meta, QuorumSlot? slot, MountOptions options)
    {
        _parts = parts;
        _cut = cut;
        _meta = new IsolatableDevice(meta, cut);
        _uncutMeta = meta;
        _leadership = new Leadership(parts) { Failed = reason => LeaderFault = reason, Damaged = OnDamaged };
        _leadership.SetLogMergeWait(options.LogMergeWaitTimeout);
        _slot = slot;
        if (slot is { } own)
            _voter = new Voter(parts, _leadership, own) { MayStand = MayStandAsync };
        _channel = new LeaderChannel(
            parts.Super.Header.Fsid, parts.Super.FormatVersion, parts.Rid, slot is not null, parts.Counters);
        _seeker = new LeaderConnector(parts, _channel) { Fenced = Isolate, Connected = OnConnected };
        _mount = new Mount(
            new MountDependencies(
                parts.Meta, parts.Data, _channel, _channel, parts.Time, parts.Prng.Fork("mount"), parts.Counters)
            {
                Shares = _channel.Shares,
                Notices = _channel,
                CheckForLinux = parts.Admission.CheckForLinuxAsync,
            },
            parts.Super,
            options)
        {
            Isolated = _ => CutOff(),
            OptionsChanged = changed => _leadership.SetLogMergeWait(changed.LogMergeWaitTimeout),
        };
        cut.Refused = Isolate;
        var messages = new MountMessageDispatcher(_mount);
        _channel.Attach(messages, messages);
    }

    /// <summary>The mount.</summary>
    public Mount Mount => _mount;

    /// <summary>The filesystem.</summary>
    public FileSystem Fs => _mount.FileSystem;

    /// <inheritdoc/>
    public ulong Term => _channel.Term;

    /// <summary>Share modes count between nodes: the leader that was greeted last keeps them.</summary>
    public bool HasShareModes => _channel.HasShareModes;

    /// <summary>The leader that was called last runs the Linux module.</summary>
    public bool IsLedByLinux => _seeker.IsLinux;

    /// <summary>Number of the mount.</summary>
    public ulong Rid => _parts.Rid;

    /// <summary>What the node is among the voters; null: it has no quorum slot.</summary>
    public QuorumRole? Role => _voter?.Role;

    /// <summary>True while the node leads and serves the others.</summary>
    public bool IsLeading => _leadership.Status == LeaderServerStatus.Up;

    /// <summary>Slot of the leader that the mount is connected with; null: with none.</summary>
    public QuorumSlot? LeaderSlot => _seeker.Leader;

    /// <summary>Slot of the leader that the mount is connected to, if that is another node.</summary>
    public QuorumSlot? FollowedSlot => LeaderSlot is { } leader && leader.Nr != _slot?.Nr ? leader : null;

    /// <summary>All mounts of the volume, from memory; null: the node does not lead.</summary>
    public IReadOnlyList<ClusterMember>? LedMembers => IsLeading && _leadership.Term is { Leader: { } leader } term
        ? MembersOf(leader.Commit.Stable.Clients.Select(static client => (client.Key, client.Value)), Rid, term)
        : null;

    /// <summary>Why the node stopped leading the last time that nobody had asked it to; empty: it never did.</summary>
    public string LeaderFault { get; private set; } = "";

    /// <summary>Why the node was cut off from the volume; empty while it works.</summary>
    public string IsolationReason => _mount.Transaction.IsolationReason;

    /// <summary>Nodes with the Linux module that wanted a session with this one lately, and were refused.</summary>
    public IReadOnlyList<RefusedLinuxNode> RefusedLinuxNodes => _parts.Admission.Refused;

    /// <summary>What <see cref="UnmountAsync"/> waits for at present, as a sentence; empty: for nothing.</summary>
    public string UnmountStep => _mount.UnmountStep is { Length: > 0 } step ? step : _step;

    /// <summary>The leader that the node runs; null: it does not lead.</summary>
    internal LeaderServer? Leader => _leadership.Term?.Leader;

    /// <summary>Mounts a volume beside others, and takes part in its elections.</summary>
    /// <param name="meta">Metadata device, writable; stays the caller's.</param>
    /// <param name="data">Data device, writable; stays the caller's.</param>
    /// <param name="options">Valid options.</param>
    /// <param name="network">Way to the others, not open yet; ended by the node, also when this fails.</param>
    /// <param name="fencing">Cuts off nodes that are gone.</param>
    /// <param name="time">Clock.</param>
    /// <param name="prng">Randomness, never used for a node of this volume before.</param>
    /// <param name="cancellationToken">Gives up; it may wait for a leader for as long as there is none.</param>
    /// <returns>None and the node; else the error and a sentence that says what is in the way.</returns>
    public static async ValueTask<(FsError Error, ClusterNode? Node, string Message)> StartAsync(
        IBlockDevice meta,
        IBlockDevice data,
        ClusterNodeOptions options,
        INodeNetwork network,
        IFencing fencing,
        TimeProvider time,
        Prng prng,
        CancellationToken cancellationToken)
    {
        var started = await TryStartAsync(meta, data, options, network, fencing, time, prng, cancellationToken);
        if (started.Node is null)
            await network.DisposeAsync();
        return started;
    }

    /// <summary>Finds who leads the volume now; null: nobody, or it cannot be read.</summary>
    public async ValueTask<QuorumLeader?> FindLeaderAsync(CancellationToken cancellationToken)
    {
        using var records = _parts.OpenRecords();
        var (error, snapshot) = await records.ReadAllAsync(skipUnreadable: true, cancellationToken);
        return error == FsError.None && snapshot.TryFindLeader(out var leader) ? leader : null;
    }

    /// <summary>Lists all mounts of the volume, by their numbers.</summary>
    /// <returns>Null: they cannot be read at the moment.</returns>
    public async ValueTask<IReadOnlyList<ClusterMember>?> ListMembersAsync(CancellationToken cancellationToken)
    {
        if (LedMembers is { } members)
            return members;
        List<(ulong Rid, MountedClient Client)>? clients = null;

        // Others may have to try again: a leader at work replaces what they read.
        for (int attempt = 0; clients is null && attempt < MaxReads; attempt++)
        {
            clients = await RecordedClients.ReadAsync(_meta, cancellationToken);
            if (clients is null && !await _parts.Time.DelayAsync(_parts.Timing.Connect, cancellationToken))
                return null;
        }

        ulong leading = (await FindLeaderAsync(cancellationToken))?.Rid ?? 0;
        return clients is null ? null : MembersOf(clients, leading, term: null);
    }

    /// <summary>Looks for evidence that a mount of another node is running.</summary>
    /// <returns>A clause that states the evidence; empty if this node has none.</returns>
    public async ValueTask<string> FindSignOfLifeAsync(ulong rid, CancellationToken cancellationToken)
    {
        if (_leadership.Term?.Sessions?.IsConnected(rid) == true)
            return "it is connected";
        using var records = _parts.OpenRecords();
        var (error, snapshot, ages) = await _parts.Heard.ReadAsync(records, cancellationToken);
        if (error == FsError.None && snapshot.TryFindLeader(out var leader) && leader.Rid == rid
            && FollowedSlot?.Nr == leader.Slot.Nr)
        {
            return "it is the leader, and this node is connected to it";
        }

        return ages.TryGetValue(rid, out var age) && age < RecentMessage ? "it is sending election messages" : "";
    }

    /// <summary>Has another node lead, if this one does, and waits until one does.</summary>
    /// <param name="slot">Quorum slot of that node; null: any other.</param>
    /// <param name="cancellationToken">Stops waiting; what has begun goes on.</param>
    /// <returns>Who leads now; or null, and a sentence that says why.</returns>
    public ValueTask<(QuorumLeader? Leader, string Obstacle)> HandOverAsync(
        int? slot, CancellationToken cancellationToken) => _voter is { } voter && IsLeading
        ? LeaderHandover.RunAsync(_parts, voter, _slot!.Value.Nr, slot, cancellationToken)
        : new((null, "This node does not lead."));

    /// <summary>Leaves the volume cleanly: everything committed, nothing left behind.</summary>
    /// <returns>None; Isolated when the node was cut off.</returns>
    public async ValueTask<FsError> UnmountAsync()
    {
        if (_isDown)
            return FsError.None;
        var error = await _mount.UnmountAsync();
        if (error != FsError.None)
            return error;
        _step = "The leader takes back what the mount had, or waits for other nodes that leave.";
        error = await _channel.FarewellAsync(CancellationToken.None);
        if (error != FsError.None)
        {
            _leadership.Term?.Host.DiagnoseFailedRequest();
            return error;
        }

        _step = "The node ends its part in elections.";
        StopSeeking();
        await _seeking;
        await StayForOthersAsync();
        _voter?.Leave();
        await _voting;
        await _parts.Network.DrainAsync();
        _step = "";
        _isDown = true;
        _parts.Network.Close();
        return FsError.None;
    }

    /// <summary>Cuts the node off at once: nothing more reaches the devices or the other nodes.</summary>
    public void Isolate(string reason) => _mount.Isolate(reason);

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (!_isDown)
        {
            _isDown = true;
            _mount.Isolate("The node was stopped without being unmounted.");
            StopSeeking();
            await _seeking;
            await _voting;
        }

        // Others take a node that has ended for dead, and do not fence it.
        _leadership.Stop("the node is shutting down");
        await _leadership.Ended;
        await _recording;
        await _mount.DisposeAsync();
        _voter?.Dispose();
        await _parts.Network.DisposeAsync();
        _seeker.Dispose();
        _stop.Dispose();
    }

    Counters INodeReceiver.Counters => _parts.Counters;

    ushort INodeReceiver.Slots => _parts.Slots;

    void INodeReceiver.OnMessage(in QuorumMessage message) => _voter?.Receive(message);

    void INodeReceiver.OnUnprotectedMessage(in QuorumMessage message) => _voter?.ReceiveUnauthenticated(message);

    ValueTask<string> INodeReceiver.FindLinuxObstacleAsync(uint address, CancellationToken cancellationToken) =>
        _parts.Admission.FindObstacleAsync(address, cancellationToken);

    IFrameEndpoint? INodeReceiver.Accept(InetAddress peer) => _leadership.Accept(peer);

    private static ClusterMember[] MembersOf(
        IEnumerable<(ulong Rid, MountedClient Client)> clients, ulong leading, LeaderTerm? term) =>
        [.. clients.OrderBy(static client => client.Rid).Select(client => new ClusterMember(
            client.Rid,
            client.Client.Address,
            (client.Client.Flags & MountedClient.FlagQuorum) != 0,
            client.Rid == leading,
            term?.Sessions?.IsConnected(client.Rid),
            term?.AgeOf(client.Rid)))];

    // The last majority leaves together. If its leader ended half way, the rest needs this node's vote for another one.
    private async ValueTask StayForOthersAsync()
    {
        int votes = QuorumMember.VotesNeeded(_parts.Slots);
        while (_voter is { Fault: FsError.None } && !_mount.Transaction.IsIsolated)
        {
            if (await RecordedClients.CountAsync(_meta, CancellationToken.None) is var (all, members)
                && (all == 0 || members >= votes))
            {
                return;
            }

            _step = "Other nodes have not left yet, and need this one's vote.";
            await Task.Delay(_parts.Timing.Connect, _parts.Time, CancellationToken.None);
        }
    }

    private static async ValueTask<(FsError Error, ClusterNode? Node, string Message)> TryStartAsync(
        IBlockDevice meta,
        IBlockDevice data,
        ClusterNodeOptions options,
        INodeNetwork network,
        IFencing fencing,
        TimeProvider time,
        Prng prng,
        CancellationToken cancellationToken)
    {
        var (error, super, message) = await MountPreflight.ReadAsync(meta, data, options.Mount, cancellationToken);
        if (error != FsError.None)
            return (error, null, message);
        var slots = QuorumSlot.Of(super.QuorumConfig);
        if (options.Slot is { } wanted && slots.All(slot => slot.Nr != wanted))
        {
            string configured = string.Join(", ", slots.Select(slot => slot.Nr));
            return (FsError.Invalid, null, string.Create(
                CultureInfo.InvariantCulture,
                $"Quorum slot {wanted} is not configured in the volume on {meta.Name}; it has {configured}."));
        }

        ulong rid = options.Rid ?? prng.Fork("rid").NextUInt64();
        var cut = new IsolationSwitch();
        var shared = new SharedDevice(new IsolatableDevice(meta, cut));
        var parts = new NodeContext
        {
            Rid = rid is 0 or ulong.MaxValue ? 1 : rid,
            Meta = shared,
            Data = new IsolatableDevice(data, cut),
            Super = super,
            Network = network,
            Fencing = fencing,
            Heard = new HeardVoters(fencing, time),
            Admission = new LinuxAdmission(shared.Open(), time, options.MountPoint),
            Leader = options.Leader,
            Timing = options.Timing,
            Waiting = options.Waiting,
            Report = options.Report,
            Time = time,
            Prng = prng,
            Counters = new Counters(),
        };
        QuorumSlot? own = options.Slot is { } nr ? slots.First(slot => slot.Nr == nr) : null;
        if (await FindForeignLeaderAsync(parts, options.Slot, cancellationToken) is { Length: > 0 } foreign)
            return (FsError.VolumeInUse, null, foreign);

        var node = new ClusterNode(parts, cut, meta, own, options.Mount);
        options.Joining(node);
        error = await node.StartPartsAsync(cancellationToken);
        if (error == FsError.None)
            return (FsError.None, node, "");
        var host = node._leadership.Term?.Host;
        if (error == FsError.Io)
            host?.DiagnoseFailedRequest();
        string damage = host is { Damage.Length: > 0 } ? host.Damage : node._damage;
        string reason = node.IsolationReason;
        if (reason.Length == 0 && error == FsError.Io && node.Role != QuorumRole.Leader)
            reason = "If the leader reported this error, its status and log name the cause.";
        (error, message) = MountPreflight.DescribeFailure(meta.Name, error, damage, reason);
        await node.DisposeAsync();
        return (error, null, message);
    }

    // An election would take the volume from it, or ask it to stop.
    private static async ValueTask<string> FindForeignLeaderAsync(
        NodeContext parts, int? slot, CancellationToken cancellationToken)
    {
        using var records = parts.OpenRecords();
        var (error, snapshot) = await records.ReadAllAsync(skipUnreadable: false, cancellationToken);
        if (error != FsError.None)
            return $"The quorum blocks cannot be read: {FsErrorTable.TextOf(error)}.";
        return await IncompatibleLeader.FindMountObstacleAsync(snapshot, parts, slot, cancellationToken);
    }

    private async ValueTask<FsError> StartPartsAsync(CancellationToken cancellationToken)
    {
        _parts.Network.Open(this);
        if (_voter is not null)
            _voting = GuardAsync(VoteAsync(_voter), "The voter");
        _seeking = GuardAsync(_seeker.RunAsync(_stop.Token), "The way to the leader");
        var error = await _channel.GreetAsync(cancellationToken);
        return error == FsError.None ? await _mount.StartAsync(cancellationToken) : error;
    }

    // Others count on the vote of a member for as long as it is mounted, and would wait for it without a word (DEV-1).
    private async Task VoteAsync(Voter voter)
    {
        await voter.RunAsync();
        if (voter.Fault is not (FsError.None or FsError.Isolated) && !_stop.IsCancellationRequested)
        {
            Isolate($"The block of quorum slot {_slot!.Value.Nr} cannot be written: {FsErrorTable.TextOf(voter.Fault)}."
                + " See to the metadata device and that no other node uses this slot, then mount again.");
        }
    }

    // A paused node that was confirmed dead would depose the leader when it resumes, and need a second confirmation.
    private async ValueTask<bool> MayStandAsync()
    {
        // The volume records a mount from its first greeting until its farewell.
        if (_channel.Term == 0 || _channel.IsLeaving
            || await RecordedClients.HasAsync(_meta, _parts.Rid, CancellationToken.None) != false || _channel.IsLeaving)
        {
            return true;
        }

        Isolate("The volume does not know this mount any more: it was fenced.");
        return false;
    }

    private void OnDamaged(string damage)
    {
        LeaderFault = _damage = damage;
        Isolate(damage);
        _recording = IsolationRecord.WriteAsync(_parts, _cut, _uncutMeta, _slot!.Value.Nr);
    }

    private void OnConnected(QuorumLeader leader)
    {
        if (leader.Slot.Nr == _slot?.Nr)
            return;
        _parts.Fencing.OnFollowing();
        _parts.Report(new(ClusterEventKind.Following, leader.Term, $"mount {leader.Rid:x16} in slot {leader.Slot}"));
    }

    // CancelAsync would wake whoever waits on threads of the pool.
    private void StopSeeking() => _stop.Cancel();

    // In this order: what is on its way to the devices must not be answered any more.
    private void CutOff()
    {
        _cut.Make();
        _parts.Network.Close();
        _voter?.Isolate();
        _channel.Isolate();
        _leadership.Stop($"the node is isolated. {IsolationReason}");
    }

    private async Task GuardAsync(Task work, string part)
    {
        try
        {
            await work;
        }
        catch (Exception exception)
        {
            Isolate($"{part} met a broken invariant: {exception}");
        }
    }
}
