using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Changes;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.FileLocks;
using ScoutFs.Cluster.Identity;
using ScoutFs.Cluster.Leader;
using ScoutFs.Cluster.Leases;
using ScoutFs.Cluster.Liveness;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Cluster.Storage;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Nodes;

/// <summary>A node in cluster mode, which mounts a volume concurrently with other nodes.</summary>
/// <remarks>
/// <para>Every node has a mount. A node with a quorum slot also runs a voter and, when elected, the leader. The mount
/// finds the leader through the quorum blocks and connects over the network, even to its own node.</para>
/// <para>Any fault isolates the node: from then on it sends nothing to the devices or to other nodes, which fence it
/// and continue.</para>
/// <para><see cref="Fs"/> is thread-safe. Starting, unmounting and disposing are not.</para>
/// </remarks>
public sealed class ClusterNode : INodeReceiver, IMountedNode
{
    // A busy leader commits every few milliseconds.
    private const int MaxReads = 20;

    // Many heartbeats, but less than it takes to power off a host and confirm that.
    private static readonly TimeSpan RecentMessage = TimeSpan.FromSeconds(2);

    // A leader withholds its response while it needs the node's vote.
    private static readonly TimeSpan WithdrawalTimeout = TimeSpan.FromSeconds(5);

    private readonly CancellationTokenSource _stop = new();
    private readonly CancellationTokenSource _stopMonitor = new();
    private readonly NodeContext _context;
    private readonly IsolationSwitch _isolation;
    private readonly IsolatableDevice _meta;
    private readonly IBlockDevice _rawMeta;
    private readonly DiskProof _disks;
    private readonly Leadership _leadership;
    private readonly QuorumSlot? _slot;
    private readonly Voter? _voter;
    private readonly LeaderChannel _channel;
    private readonly Mount _mount;
    private readonly LeaderConnector _connector;
    private readonly LeaseRenewer _renewer;
    private Task _renewing = Task.CompletedTask;
    private Task _voting = Task.CompletedTask;
    private Task _seeking = Task.CompletedTask;
    private Task _monitoring = Task.CompletedTask;
    private volatile Task _recording = Task.CompletedTask;
    private volatile string _step = "";
    private volatile string _damage = "";
    private bool _isDown;

    private ClusterNode(
        NodeContext context,
        IsolationSwitch cut,
        IBlockDevice meta,
        QuorumSlot? slot,
        ClusterNodeOptions node)
    {
        var options = node.Mount;
        _context = context;
        _isolation = cut;
        _meta = new IsolatableDevice(meta, cut, context.MetaHealth);
        _rawMeta = meta;
        _leadership = new Leadership(context) { Failed = reason => LeaderFault = reason, Damaged = OnDamaged };
        _leadership.SetLogMergeWait(options.LogMergeWaitTimeout);
        _slot = slot;
        _channel = new LeaderChannel(
            context.Super.Header.Fsid, context.Super.FormatVersion, context.Rid, slot is not null, context.Counters);
        _disks = new DiskProof(context, slot?.Nr, node.DisksCompared);
        _connector = new LeaderConnector(context, _channel, _disks)
        {
            Fenced = Isolate,
            Connected = OnConnected,
            Disconnected = OnDisconnected,
        };
        if (slot is { } own)
        {
            _voter = new Voter(context, _leadership, _connector, own)
            {
                MayCampaign = MayStandAsync,
                Trusts = _disks.Trusts,
            };
        }

        _mount = new Mount(
            new MountDependencies(
                context.Meta, context.Data, _channel, _channel, context.Time, context.Prng.Fork("mount"),
                context.Counters)
            {
                Shares = _channel.Shares,
                Notices = _channel,
                FileLocks = _channel.FileLocks,
                CheckForLinux = context.Admission.CheckForLinuxAsync,
            },
            context.Super,
            options)
        {
            Isolated = _ => OnIsolated(),
            OptionsChanged = changed => _leadership.SetLogMergeWait(changed.LogMergeWaitTimeout),
        };
        _mount.Locks.MayHaveLinux = () => context.Admission.MayHaveLinux;

        // With two slots, the writes of a leader that cannot work would keep the other node from replacing it.
        bool hasSlot = slot is not null;
        var termCheck = new TermCheck(
            context,
            () => hasSlot && (context.Witness is null || !context.Storage.HasBeenUnfitFor(context.Timing.Heartbeat)),
            rid => _leadership.Term?.Sessions?.IsConnected(rid) == true);
        _renewer = new LeaseRenewer(context, _mount, _channel, termCheck);
        cut.Refused = Isolate;
        var messages = new MountMessageDispatcher(_mount);
        _channel.Attach(messages, messages);
        Changes = new NodeChanges(_mount, _channel, context.Sizes, context.Time)
        {
            Context = context,
            FindLeader = () => LeaderSlot,
        };
        context.Quorum.Changing = OnSlotsChanging;
        OnSlotsChanging(context.Quorum.Current);
    }

    /// <inheritdoc/>
    public NodeChanges Changes { get; }

    /// <summary>The quorum slots of the volume.</summary>
    public IReadOnlyList<QuorumSlot> QuorumSlots => _context.Quorum.Current.Slots;

    /// <summary>The mount.</summary>
    public Mount Mount => _mount;

    /// <summary>The filesystem.</summary>
    public FileSystem Fs => _mount.FileSystem;

    /// <inheritdoc/>
    public ulong Term => _channel.Term;

    /// <summary>The term of the mount's leader or, while it has none, of the current election.</summary>
    public ulong CurrentTerm => _connector.Leader is null ? Math.Max(Term, _voter?.Term ?? 0) : Term;

    /// <summary>Whether the most recently greeted leader enforces share modes across nodes.</summary>
    public bool HasShareModes => _channel.HasShareModes;

    /// <summary>File locks between this node and others.</summary>
    public FileLockClient FileLocks => _channel.FileLocks;

    /// <summary>Whether the most recently contacted leader is a kernel-module node.</summary>
    public bool IsLedByLinux => _connector.IsLinux;

    /// <summary>Mount ID.</summary>
    public ulong Rid => _context.Rid;

    /// <summary>The node's election role; null if it has no quorum slot, or has not yet taken it.</summary>
    public QuorumRole? Role => _voter?.Role;

    /// <summary>True while the node is the leader and serves requests.</summary>
    public bool IsLeading => _leadership.Status == LeaderServerStatus.Up;

    /// <summary>Slot of the leader that the mount is connected to; null while disconnected.</summary>
    public QuorumSlot? LeaderSlot => _connector.Leader;

    /// <summary>Slot of the leader that the mount is connected to, if that is another node.</summary>
    public QuorumSlot? FollowedSlot => LeaderSlot is { } leader && leader.Nr != _slot?.Nr ? leader : null;

    /// <summary>All mounts of the volume, from memory; null unless this node is the leader.</summary>
    public IReadOnlyList<ClusterMember>? LedMembers => IsLeading && _leadership.Term is { Leader: { } leader } term
        ? MembersOf(leader.Commit.Stable.Clients.Select(static client => (client.Key, client.Value)), Rid, term)
        : null;

    /// <summary>The fault that last made the node step down as leader; empty if there was none.</summary>
    public string LeaderFault { get; private set; } = "";

    /// <summary>Why the node was isolated; empty if it is not.</summary>
    public string IsolationReason => _mount.Transaction.IsolationReason;

    /// <summary>A message that names the host or the array whose storage fails; empty if none is known to.</summary>
    public string StorageNotice => _context.Storage.Notice;

    /// <summary>A message that says why calls wait for the mount's lease; empty if they do not.</summary>
    public string Suspension => _renewer.Suspension;

    /// <summary>Kernel-module nodes whose connections this node has recently refused.</summary>
    public IReadOnlyList<RefusedLinuxNode> RefusedLinuxNodes => _context.Admission.Refused;

    /// <summary>A message that says what <see cref="UnmountAsync"/> is waiting for; empty if it is not
    /// waiting.</summary>
    public string UnmountStep => _mount.UnmountStep is { Length: > 0 } step ? $"{step} {Suspension}".TrimEnd() : _step;

    /// <summary>The leader that this node runs; null if it is not the leader.</summary>
    internal LeaderServer? Leader => _leadership.Term?.Leader;

    /// <summary>The node's voter; null if it has no quorum slot.</summary>
    internal Voter? Voter => _voter;

    /// <summary>Mounts a volume in cluster mode and takes part in its elections.</summary>
    /// <param name="meta">Writable metadata device; the caller keeps ownership.</param>
    /// <param name="data">Writable data device; the caller keeps ownership.</param>
    /// <param name="options">Validated options.</param>
    /// <param name="network">The network, not yet open. The node disposes of it, even if this call fails.</param>
    /// <param name="fencing">Fences unresponsive nodes.</param>
    /// <param name="time">Clock.</param>
    /// <param name="prng">Random source with a seed that no node of this volume has used.</param>
    /// <param name="cancellationToken">Cancels the mount, which otherwise waits indefinitely for a leader.</param>
    /// <returns>None and the node; or the error and an error message.</returns>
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

    /// <summary>Applies the list of kernel-module nodes, from settings that the caller has just read.</summary>
    public void Observe(SecuritySettings settings) => _context.Admission.Observe(settings);

    /// <summary>Changes <see cref="NodeTiming.Heartbeat"/>, from the next heartbeat on.</summary>
    public void SetHeartbeatTimeout(TimeSpan timeout) => _context.Timing = _context.Timing with { Heartbeat = timeout };

    /// <summary>Finds the current leader; null if there is none or the quorum blocks are unreadable.</summary>
    public async ValueTask<QuorumLeader?> FindLeaderAsync(CancellationToken cancellationToken)
    {
        using var records = _context.OpenRecords();
        var (error, snapshot) = await records.ReadAllAsync(skipUnreadable: true, cancellationToken);
        return error == FsError.None && snapshot.TryFindLeader(out var leader) ? leader : null;
    }

    /// <summary>Lists all mounts of the volume in rid order.</summary>
    /// <returns>Null if they cannot be read at the moment.</returns>
    public async ValueTask<IReadOnlyList<ClusterMember>?> ListMembersAsync(CancellationToken cancellationToken)
    {
        if (LedMembers is { } members)
            return members;
        List<(ulong Rid, MountedClient Client)>? clients = null;

        // Nodes other than the leader may have to retry, because a busy leader overwrites the blocks they read.
        for (int attempt = 0; clients is null && attempt < MaxReads; attempt++)
        {
            clients = await RecordedClients.ReadAsync(_meta, cancellationToken);
            if (clients is null && !await _context.Time.DelayAsync(_context.Timing.Connect, cancellationToken))
                return null;
        }

        ulong leading = (await FindLeaderAsync(cancellationToken))?.Rid ?? 0;
        return clients is null ? null : MembersOf(clients, leading, term: null);
    }

    /// <summary>Returns those of some IPv4 addresses at which a kernel-module node may be mounted now.</summary>
    public async Task<ImmutableSortedSet<uint>> FindLinuxMountsAsync(
        ImmutableSortedSet<uint> addresses, CancellationToken cancellationToken) => addresses.IsEmpty
        ? addresses
        : await LinuxMounts.FindAsync(
            _context, _channel, await ListMembersAsync(cancellationToken), addresses, cancellationToken);

    /// <summary>Looks for evidence that a mount of another node is running.</summary>
    /// <returns>A clause that states the evidence; empty if this node has none.</returns>
    public async ValueTask<string> FindSignOfLifeAsync(ulong rid, CancellationToken cancellationToken)
    {
        if (_leadership.Term?.Sessions?.IsConnected(rid) == true)
            return "it is connected";
        using var records = _context.OpenRecords();
        var (error, snapshot, ages) = await _context.Heard.ReadAsync(records, cancellationToken);
        if (error == FsError.None && snapshot.TryFindLeader(out var leader) && leader.Rid == rid
            && FollowedSlot?.Nr == leader.Slot.Nr)
        {
            return "it is the leader, and this node is connected to it";
        }

        return ages.TryGetValue(rid, out var age) && age < RecentMessage ? "it is sending election messages" : "";
    }

    /// <summary>Transfers leadership from this node to another and waits for the new leader.</summary>
    /// <param name="slot">Quorum slot of the successor; null: any other node.</param>
    /// <param name="cancellationToken">Cancels the wait, but not a transfer that has begun.</param>
    /// <returns>The new leader, or null; and an error message unless that is the requested one.</returns>
    public ValueTask<(QuorumLeader? Leader, string Obstacle)> HandOverAsync(
        int? slot, CancellationToken cancellationToken) => _voter is { } voter && IsLeading
        ? LeaderTransfer.RunAsync(_context, voter, _leadership, slot, cancellationToken)
        : new((null, "This node is not the leader."));

    /// <summary>Unmounts cleanly: commits everything and has the leader reclaim the mount.</summary>
    /// <returns>None; Isolated if the node was isolated.</returns>
    public async ValueTask<FsError> UnmountAsync()
    {
        if (_isDown)
            return FsError.None;
        var error = await _mount.UnmountAsync();
        if (error != FsError.None)
            return error;
        _renewer.Stop();
        _step = "Waiting for the leader to reclaim this mount, or for other nodes to unmount.";
        error = await _channel.FarewellAsync(CancellationToken.None);
        if (error != FsError.None)
        {
            _leadership.Term?.Host.DiagnoseFailedRequest();
            return error;
        }

        _step = "Leaving the quorum.";
        StopSeeking();
        await _seeking;
        await StayForOthersAsync();
        _voter?.Leave();
        await _voting;
        await _disks.StopAsync();
        await _context.Network.DrainAsync();
        _step = "";
        _isDown = true;
        _context.Network.Close();
        return FsError.None;
    }

    /// <summary>Isolates the node immediately: it sends nothing more to the devices or to other nodes.</summary>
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

        // Stop all writes first: other nodes treat an exited node as dead and do not fence it.
        _leadership.Stop("the node is shutting down");
        await _leadership.Ended;
        await _recording;
        StopMonitoring();
        await _monitoring;
        await _disks.StopAsync();
        await _renewing;
        await _context.Exits.StopAsync();
        await _mount.DisposeAsync();
        _voter?.Dispose();
        await _context.Network.DisposeAsync();
        _connector.Dispose();
        _disks.Dispose();
        _renewer.Dispose();
        _stop.Dispose();
        _stopMonitor.Dispose();
    }

    Counters INodeReceiver.Counters => _context.Counters;

    ushort INodeReceiver.Slots => _context.Slots;

    void INodeReceiver.OnMessage(in QuorumMessage message)
    {
        if (_disks.Accepts(message))
            _voter?.Receive(message);
    }

    Task<DiskResponse> INodeReceiver.CompareDisksAsync(DiskChallenge challenge) => _disks.RespondAsync(challenge);

    Task<AdminMessage> INodeReceiver.AdministerAsync(AdminMessage request) => Changes.RespondToPeerAsync(request);

    bool INodeReceiver.TrustsLeader(int slot, ulong rid) => _disks.TrustsLeader(slot, rid);

    void INodeReceiver.OnContact(int slot) => _voter?.OnContact(slot);

    StorageReport? INodeReceiver.OnStorageReport(StorageReport report, string address) =>
        _context.Storage.Respond(report, address, IsLeading);

    void INodeReceiver.OnUnprotectedMessage(in QuorumMessage message)
    {
        _disks.Observe(message, isAuthentic: false);
        _voter?.ReceiveUnauthenticated(message);
    }

    ValueTask<string> INodeReceiver.FindLinuxObstacleAsync(
        ulong rid, uint address, CancellationToken cancellationToken) =>
        _context.Admission.FindObstacleAsync(rid, address, cancellationToken);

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

    // The last majority unmounts together. If its leader failed midway, the rest needs this vote to elect another.
    private async ValueTask StayForOthersAsync()
    {
        while (_voter is { Fault: FsError.None } && !_mount.Transaction.IsIsolated)
        {
            _ = await _context.RefreshSlotsAsync(CancellationToken.None);
            if (await RecordedClients.CountAsync(_meta, CancellationToken.None) is var (all, members)
                && (all == 0 || members >= QuorumMember.VotesNeeded(_context.Slots)))
            {
                return;
            }

            _step = "Waiting for other nodes to unmount: they need this node's vote.";
            await Task.Delay(_context.Timing.Connect, _context.Time, CancellationToken.None);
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
        var cut = new IsolationSwitch();
        var metaHealth = options.MetaHealth ?? new DeviceHealth("meta", time);
        var dataHealth = options.DataHealth ?? new DeviceHealth("data", time);
        var (error, super, message) = await MountPreflight.ReadAsync(
            new IsolatableDevice(meta, cut, metaHealth), new IsolatableDevice(data, cut, dataHealth), options.Mount,
            options.AcceptsOlderDisk, cancellationToken);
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
        var shared = new SharedDevice(new IsolatableDevice(meta, cut, metaHealth, isQueuing: true));
        var sharedData = new SharedDevice(new IsolatableDevice(data, cut, dataHealth, isQueuing: true));
        var context = new NodeContext
        {
            Rid = rid is 0 or ulong.MaxValue ? 1 : rid,
            Meta = shared,
            Data = sharedData.Open(),
            SharedData = sharedData,
            MetaHealth = metaHealth,
            DataHealth = dataHealth,
            Super = super,
            Quorum = new KnownSlots(super),
            Sizes = new KnownSizes(meta, data),
            Network = network,
            Fencing = fencing,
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
        if (await FindForeignLeaderAsync(context, options.Slot, cancellationToken) is { Length: > 0 } foreign)
            return (FsError.VolumeInUse, null, foreign);

        var node = new ClusterNode(context, cut, meta, own, options);
        node.FileLocks.IsStrict = options.RequiresClusterFileLocks;
        node.FileLocks.LimitationChanged = options.FileLocksLimited;
        options.Joining(node);
        error = await node.StartUnlessRefusedAsync(cancellationToken);
        if (error == FsError.None && node._disks.TryFinishMounting())
            return (FsError.None, node, "");
        if (node._disks.Refusal.IsCompleted)
        {
            error = await node.WithdrawAsync(hasMount: error == FsError.None);
            await node.DisposeAsync();
            return (error, null, await node._disks.Refusal);
        }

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

    // An election would depose an incompatible leader, or take the volume from a standalone mount.
    private static async ValueTask<string> FindForeignLeaderAsync(
        NodeContext context, int? slot, CancellationToken cancellationToken)
    {
        using var records = context.OpenRecords();
        var (error, snapshot) = await records.ReadAllAsync(skipUnreadable: false, cancellationToken);
        if (error != FsError.None)
            return $"The quorum blocks cannot be read: {FsErrorTable.TextOf(error)}.";
        return await IncompatibleLeader.FindMountObstacleAsync(snapshot, context, slot, cancellationToken);
    }

    private async ValueTask<FsError> StartUnlessRefusedAsync(CancellationToken cancellationToken)
    {
        using var abort = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var watching = AbortOnRefusalAsync();
        var error = await StartPartsAsync(abort.Token);
        Cancel(abort);
        await watching;
        return error;

        async Task AbortOnRefusalAsync()
        {
            if (await _disks.Refusal.OrCancelledAsync(abort.Token) == FsError.None)
                Cancel(abort);
        }
    }

    // Removes the records of a refused node, so that no leader fences it. Returns Invalid if none remain, or else Io.
    private async ValueTask<FsError> WithdrawAsync(bool hasMount)
    {
        using var timeout = new CancellationTokenSource(WithdrawalTimeout, _context.Time);
        bool hasLeft = !hasMount || await _mount.UnmountAsync() == FsError.None;
        if (hasLeft && (_channel.Term != 0 || _connector.Leader is not null))
            hasLeft = await _channel.FarewellAsync(timeout.Token) == FsError.None;
        StopSeeking();
        _voter?.Leave();
        await _voting;
        return hasLeft && IsolationReason.Length == 0 ? FsError.Invalid : FsError.Io;
    }

    private async ValueTask<FsError> StartPartsAsync(CancellationToken cancellationToken)
    {
        _context.Network.Open(this);
        await _disks.StartAsync(work => GuardAsync(work, "The comparison of disks"), cancellationToken);
        if (_disks.Refusal.IsCompleted)
            return FsError.Invalid;
        if (_voter is not null)
            _voting = GuardAsync(VoteAsync(_voter), "The voter");
        _seeking = GuardAsync(_connector.RunAsync(_stop.Token), "The leader connector");
        _monitoring = GuardAsync(
            _context.Storage.RunAsync(
                FindPeers, () => Role == QuorumRole.Leader, _disks.TestWritesAsync, Isolate, _stopMonitor.Token),
            "The storage monitor");
        var error = await _connector.GreetAsync(cancellationToken);
        if (error != FsError.None)
            return error;
        await _disks.CheckGreetingAsync(LeaderSlot, cancellationToken);
        if (_disks.Refusal.IsCompleted)
            return FsError.Invalid;

        _renewing = _renewer.RunAsync(loop => GuardAsync(loop, "The renewal of the lease"));

        // Until the setting has been read, the mount assumes that there are kernel-module nodes.
        await _context.Admission.PrefetchAsync(cancellationToken);
        return await _mount.StartAsync(cancellationToken);
    }

    // The quorum blocks may be unreadable, and a kernel-module leader must not be called.
    private IEnumerable<QuorumSlot> FindPeers()
    {
        // A node without a slot or a session has no contacts, and needs its disks to find the leader.
        var peers = _voter?.Contacts ?? (FollowedSlot is null ? _renewer.UserModeSlots : []);
        return FollowedSlot is { } leader && !IsLedByLinux ? peers.Append(leader).Distinct() : peers;
    }

    // If the voter fails, isolate the mount: peers count every mounted member toward quorum and would wait silently for
    // its vote.
    private async Task VoteAsync(Voter voter)
    {
        await voter.RunAsync();
        if (voter.Fault is not (FsError.None or FsError.Isolated) && !_stop.IsCancellationRequested)
        {
            Isolate($"The block of quorum slot {_slot!.Value.Nr} cannot be written: {FsErrorTable.TextOf(voter.Fault)}."
                + " Check the metadata device and that no other node uses this slot, then mount again.");
        }
    }

    // A paused node that was confirmed dead would depose the leader when it resumes, and need a second confirmation.
    private async ValueTask<bool> MayStandAsync()
    {
        if (!_disks.MayCampaign() || _context.Sizes.Obstacle.Length > 0)
            return false;

        // The volume records a mount from its first greeting until its farewell.
        if (_channel.Term == 0 || _channel.IsExiting
            || await RecordedClients.HasAsync(_meta, _context.Rid, CancellationToken.None) != false
            || _channel.IsExiting)
        {
            return true;
        }

        Isolate("This mount was fenced and is no longer recorded in the volume.");
        return false;
    }

    private void OnSlotsChanging(SlotConfiguration next)
    {
        _disks.OnSlotsChanging(next);
        if (_slot is not { } own)
            return;
        int? other = next.Slots is [var first, var second] ? (first == own ? second : first).Nr : null;
        if (other != _context.Witness?.Other)
            _context.Witness = other is { } nr ? new DiskWitness(_context, nr) : null;
        string gone = $"The volume no longer has this node's quorum slot ({own}). Mount again.";
        if (!next.Slots.Contains(_context.Network.OwnSlot ?? own) && !_disks.TryRefuse(gone) && !_channel.IsExiting)
            Isolate(gone);
    }

    private void OnDamaged(string damage)
    {
        LeaderFault = _damage = damage;
        Isolate(damage);
        _recording = IsolationRecord.WriteAsync(_context, _isolation, _rawMeta, _slot!.Value.Nr);
    }

    private void OnConnected(QuorumLeader leader)
    {
        _renewer.OnConnectionChanged(isConnected: true);
        Changes.OnLeader(leader.Term);
        if (leader.Slot.Nr == _slot?.Nr)
            return;
        _context.Fencing.OnFollowing();
        _context.Report(new(ClusterEventKind.Following, leader.Term, $"mount {leader.Rid:x16} in slot {leader.Slot}"));
    }

    private void OnDisconnected() => _renewer.OnConnectionChanged(isConnected: false);

    // Not CancelAsync, which would resume the waiters on thread pool threads.
    private static void Cancel(CancellationTokenSource source) => source.Cancel();

    private void StopSeeking() => Cancel(_stop);

    private void StopMonitoring() => _stopMonitor.Cancel();

    // Stop device I/O first, so that requests in flight to the devices are never acknowledged.
    private void OnIsolated()
    {
        _isolation.Trip();
        _context.Network.Close();
        _ = _disks.StopAsync();
        _voter?.Isolate();
        _channel.Isolate();
        _renewer.Stop();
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
            Isolate($"{part} failed with an internal error: {exception}");
        }
    }
}
