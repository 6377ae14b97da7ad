using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Liveness;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Testing.Linux;
using ScoutFs.Testing.Model;
using ScoutFs.Testing.Simulation;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Testing.Nodes;

/// <summary>Nodes that have one volume mounted, with the disks and the network between them.</summary>
/// <remarks>
/// Watches what must never happen: two leaders that write, locks that exclude each other held at the same time, and
/// state that outlives its lock. A fence takes a node's disks away, and with them its place among the
/// <see cref="Living"/>.
/// </remarks>
public sealed partial class ClusterWorld
{
    private const int MostEvents = 40;
    private const long MetaBlocks = 600_000;
    private const long DataBlocks = 40_000_000;

    private static readonly CancellationToken None = CancellationToken.None;

    private readonly Prng _prng;
    private readonly SimDisk _meta;
    private readonly SimDisk _data;
    private readonly QuorumSlot[] _slots;
    private readonly List<ClusterMember> _members = [];
    private readonly List<string> _events = [];
    private readonly VolumeSubject _subject = new();
    private readonly ClusterNodeOptions _options;

    // When the last fence of one mount by another ends.
    private readonly Dictionary<(ulong By, ulong Of), long> _powerOffs = [];

    // The last super block that was written, and whether it may be gone again.
    private (ClusterMember? Writer, ulong Seq, bool IsUnsure) _lastSuper;
    private string? _violation;
    private (int Writes, Action<ClusterMember>? Strike) _ambush;

    /// <summary>Creates a world without nodes.</summary>
    /// <param name="seed">Decides everything in it.</param>
    /// <param name="slots">Quorum slots of the volume.</param>
    /// <param name="latency">Speed of the disks.</param>
    /// <param name="options">How nodes take part; the slot does not count.</param>
    /// <param name="cache">What the disks hold until it is flushed.</param>
    /// <param name="dataBlocks">Size of the data device; null: large enough for any number of mounts.</param>
    public ClusterWorld(
        ulong seed,
        int slots,
        SimLatency latency,
        ClusterNodeOptions options,
        SimCache cache = SimCache.OfEachView,
        long? dataBlocks = null)
    {
        _prng = new Prng(seed);
        _options = options;
        Scheduler = new SimScheduler(_prng.Fork("order"))
        {
            MaxSteps = 20_000_000,
            MaxTime = TimeSpan.FromHours(24),
        };
        Time = new SimTime(Scheduler);
        Faults = new SimFaults(seed);
        _meta = new SimDisk(
            "meta", MetaBlocks * FormatConstants.LargeBlockBytes, Faults, Scheduler, latency, seed)
        {
            Cache = cache,
        };
        _data = new SimDisk(
            "data", (dataBlocks ?? DataBlocks) * FormatConstants.SmallBlockBytes, Faults, Scheduler, latency, seed)
        {
            Cache = cache,
        };
        Network = new SimNetwork(Scheduler, _prng.Fork("network"));
        _slots = [.. Enumerable.Range(0, slots).Select(nr => new QuorumSlot(nr, 0x0a000001 + (uint)nr, 5000))];
    }

    /// <summary>Thread of the world.</summary>
    public SimScheduler Scheduler { get; }

    /// <summary>Its clock.</summary>
    public SimTime Time { get; }

    /// <summary>Faults of its disks.</summary>
    public SimFaults Faults { get; }

    /// <summary>Its network.</summary>
    public SimNetwork Network { get; }

    /// <summary>Nodes that can be used, in order of their mounts.</summary>
    public IEnumerable<ClusterMember> Living => _members.Where(static member => member.IsUsable);

    /// <summary>Nodes that ended without being unmounted.</summary>
    public int CountLost => _members.Count(static member => member.IsGone);

    /// <summary>Fences so far.</summary>
    public int CountFences { get; private set; }

    /// <summary>Fences that fail, in thousandths: a leader that needs one stops, and another tries.</summary>
    public int FailFencePerMille { get; set; }

    /// <summary>A node whose fences all fail; null: none.</summary>
    public ClusterMember? CannotFence { get; set; }

    /// <summary>For how long a fence agent retries before it reaches the power controller.</summary>
    public TimeSpan FenceDelay { get; set; }

    /// <summary>Quorum slots of the volume.</summary>
    public int SlotCount => _slots.Length;

    /// <summary>A fenced node can still read the disks.</summary>
    public bool FencesOnlyWrites { get; set; }

    /// <summary>How much faster or slower the clock of a node may go, in thousandths.</summary>
    public int SkewPerMille { get; init; }

    /// <summary>User-mode nodes take confirmations and vouches, and exchange fence reports.</summary>
    public bool HasFenceReports { get; init; }

    /// <summary>Mounts whose hosts are rebooting and will vouch for them: to fence one is a violation.</summary>
    public HashSet<ClusterMember> Rebooting { get; } = [];

    /// <summary>What happened that must never happen; null: nothing.</summary>
    public string? Violation => _violation ?? Network.Violation;

    /// <summary>All nodes that ever began to mount.</summary>
    internal IReadOnlyList<ClusterMember> Members => _members;

    /// <summary>Makes the volume.</summary>
    public Task FormatAsync() =>
        TestNode.FormatAsync(_meta.Open("mkfs"), _data.Open("mkfs"), _slots, _prng.Fork("format"));

    /// <summary>Lets nodes with the Linux module take part; before all mounts.</summary>
    public async Task AllowLinuxAsync()
    {
        var addresses = _slots.Select(static slot => slot.AddressText).Append("10.0.0.255");
        int votes = QuorumMember.VotesNeeded((ushort)((1 << _slots.Length) - 1));
        var members = await Task.WhenAll(Enumerable.Range(0, votes).Select(slot => MountAsync(slot)));
        var error = await members[0].Node!.Fs.Settings.SetAsync(
            LinuxNodes.XattrName, ModelText.ToBytes("allow " + string.Join(' ', addresses)), None);
        Invariant.Require(error == FsError.None);
        await Task.WhenAll(members.Select(static member => member.UnmountAsync()));
    }

    /// <summary>Mounts on one more node; waits until there is a leader.</summary>
    /// <param name="slot">Its quorum slot; null: none.</param>
    /// <param name="isLinux">To all others it is a node with the Linux module.</param>
    /// <param name="claims">Mounts that it declares dead before it joins, with <see cref="HasFenceReports"/>.</param>
    /// <exception cref="VolumeException">It cannot mount.</exception>
    public async Task<ClusterMember> MountAsync(
        int? slot, bool isLinux = false, IEnumerable<(ClusterMember Mount, DeathClaimKind Kind)>? claims = null)
    {
        string name = string.Create(CultureInfo.InvariantCulture, $"node {_members.Count}");
        var prng = _prng.Fork(name);
        var member = new ClusterMember(
            name,
            slot,
            _meta.Open(name),
            _data.Open(name),
            Network.Join(slot is { } nr ? _slots[nr] : null, isLinux))
        {
            // As the node will draw it: it may be fenced before it has mounted.
            Rid = prng.Fork("rid").NextUInt64(),
            Time = new SimTime(Scheduler, 1000 - SkewPerMille + prng.Fork("clock").NextInt32((2 * SkewPerMille) + 1)),
        };
        member.Meta.Writing = (offsetBytes, bytes) => OnWrite(member, offsetBytes, bytes);
        member.Meta.FlushFailed = () => _lastSuper.IsUnsure |= _lastSuper.Writer == member;
        _members.Add(member);
        if (HasFenceReports && !isLinux)
        {
            member.Fencing = new SimFencing(this, member);
            foreach (var (mount, kind) in claims ?? [])
                DeclareDead(member, mount, kind);
            _ = member.Fencing.ReportAsync();
        }

        var options = _options with { Slot = slot, Waiting = text => member.Waiting = text };
        var (error, node, message) = await ClusterNode.StartAsync(
            isLinux ? new LinuxDress(member.Meta) : member.Meta,
            member.Data,
            options,
            member.Network,
            member.Fencing ?? (IFencing)new Fencing(this, member),
            member.Time,
            prng,
            None);
        if (node is null)
            member.EndGone("could not mount: " + message);
        member.Node = node ?? throw new VolumeException(error, $"{name} cannot mount: {message}");
        Invariant.Require(node.Rid == member.Rid);
        node.Mount.Locks.Downgraded = clusterLock => CheckDowngrade(member, clusterLock);
        Note($"{name} is mounted, {(slot is null ? "no slot" : $"slot {slot}")}{(isLinux ? ", Linux" : "")}");
        return member;
    }

    /// <summary>Keeps an event for <see cref="Describe"/>.</summary>
    public void Note(string what)
    {
        Scheduler.Trace(what);
        _events.Add(string.Create(
            CultureInfo.InvariantCulture, $"  {TimeSpan.FromTicks(Scheduler.NowTicks).TotalSeconds:f3} {what}"));
    }

    /// <summary>Notes who leads, where that has changed.</summary>
    public void NoteLeaders()
    {
        foreach (var member in _members.Where(static member => member is { Node: not null, IsGone: false }))
        {
            if (member.Leads == member.Node!.IsLeading)
                continue;
            member.Leads = !member.Leads;
            Note(member.Leads
                ? $"{member.Name} leads"
                : $"{member.Name} leads no more. {member.Node.LeaderFault}");
        }
    }

    /// <summary>Kills a node: its machine falls silent at once.</summary>
    public void Kill(ClusterMember member) => Kill(member, isHostUp: false);

    /// <summary>Kills a node.</summary>
    /// <param name="member">The node.</param>
    /// <param name="isHostUp">Only its process dies, so its connections close and its port refuses new ones.</param>
    public void Kill(ClusterMember member, bool isHostUp)
    {
        Note($"{member.Name} is killed{(isHostUp ? ", its host stays up" : "")}");
        member.Meta.Kill();
        member.Data.Kill();
        if (isHostUp)
            member.Network.Close();
        else
            Network.Kill(member.Network);
        member.IsKilled = true;
        member.EndGone("killed");
    }

    /// <summary>Declares a mount dead on a user-mode node, without any check.</summary>
    public void DeclareDead(ClusterMember node, ClusterMember mount, DeathClaimKind kind)
    {
        if (node != mount && node.Fencing?.Ledger.Claim(mount.Rid, kind) == true)
            Note($"{node.Name} declares {mount.Name} dead: {kind}");
    }

    /// <summary>Counts nodes as lost that have cut themselves off.</summary>
    public void NoteIsolated()
    {
        foreach (var member in Living.Where(static member => member.Node!.IsolationReason.Length > 0).ToArray())
        {
            Note($"{member.Name} is isolated: {member.Node!.IsolationReason}");
            member.EndIsolated();
        }
    }

    /// <summary>Nodes that were lost since it was asked last, except for those that never mounted.</summary>
    public IReadOnlyList<ClusterMember> TakeLost()
    {
        NoteIsolated();
        var lost = _members.Where(static member => member is { IsGone: true, IsReplaced: false, Node: not null })
            .ToArray();
        foreach (var member in lost)
            member.IsReplaced = true;
        return lost;
    }

    /// <summary>Lets a node's disks hang for a while.</summary>
    public void Stall(ClusterMember member, TimeSpan length)
    {
        Note($"disks of {member.Name} hang for {length}");

        // What began in a longer one hangs on, and the next node in its slot waits for that.
        member.Meta.StalledUntilTicks = member.Data.StalledUntilTicks =
            Math.Max(member.Meta.StalledUntilTicks, Scheduler.NowTicks + length.Ticks);
    }

    /// <summary>Lets a whole machine stand still for a while: disks, timers and network.</summary>
    public async Task PauseAsync(ClusterMember member, TimeSpan length)
    {
        Stall(member, length);
        Note($"{member.Name} stands still");
        member.Time.PausedUntilTicks = Scheduler.NowTicks + length.Ticks;
        Network.CutOff(member.Network);
        await Task.Delay(length, Time);
        Network.Heal();
    }

    /// <summary>Does something to the node that begins a later write of metadata, whichever that is: faults by the
    /// clock seldom meet a node in the middle of its work.</summary>
    /// <param name="writes">So many pass before.</param>
    /// <param name="strike">What is done; null: nothing any more.</param>
    public void Ambush(int writes, Action<ClusterMember>? strike) => _ambush = (writes, strike);

    /// <summary>Kills the next user-mode leader that has committed another node's transaction, before it responds.
    /// </summary>
    /// <param name="isArmed">False cancels it.</param>
    public void LoseCommitResponse(bool isArmed = true) => Network.DropsCommitResponse = isArmed ? KillLeader : null;

    /// <summary>Plants a bug: the current user-mode leader behaves as if the volume allowed no Linux nodes.</summary>
    public void MakeLeaderIgnoreLinux()
    {
        foreach (var member in Living.Where(static member => !member.Network.IsLinux))
        {
            if (member.Node!.Leader is { } leader)
                leader.MayHaveLinux = static () => false;
        }
    }

    /// <summary>Looks at the disks as they are now, whoever has them mounted.</summary>
    /// <returns>What the checker found wrong, or null; and what is on them.</returns>
    public (string? Damage, ModelState? State) Inspect()
    {
        var frozen = CrashWorld.Of(_meta, _data, seed: 1);
        return frozen.Scheduler.Run(async () => await _subject.CheckAsync(frozen) is { } damage
            ? (damage, null)
            : ((string?)null, (ModelState?)await _subject.ReadAsync(frozen)));
    }

    /// <summary>Opens both disks for a reader that is not a node.</summary>
    internal (SimDiskView Meta, SimDiskView Data) OpenDisks(string name) => (_meta.Open(name), _data.Open(name));

    /// <summary>Copies the metadata disk as it is now.</summary>
    internal SimDisk ForkMeta() => _meta.Fork();

    /// <summary>Lets the next transaction that the leader opens begin a log merge.</summary>
    public void ForceMerge()
    {
        foreach (var member in Living)
        {
            if (member.Node!.Leader is { } leader)
                leader.MergeStart.ForceFinalize = true;
        }
    }

    /// <summary>Looks for locks that exclude each other.</summary>
    public void CheckLocks()
    {
        var held = new Dictionary<ItemKey, (LockMode Mode, ClusterMember Member)>();
        foreach (var member in Living)
        {
            foreach (var (key, mode) in member.Node!.Mount.Locks.ListHeld())
            {
                if (mode == LockMode.Null)
                    continue;
                if (held.TryGetValue(key, out var other) && (other.Mode != mode || mode == LockMode.Write))
                    _violation ??= $"{other.Member.Name} holds {key} as {other.Mode}, {member.Name} as {mode}";
                held[key] = (mode, member);
            }
        }
    }

    /// <summary>All nodes, a line each, and what happened last.</summary>
    public string Describe() =>
        $"{string.Join("\n", _members)}\nLast events:\n{string.Join("\n", _events.TakeLast(MostEvents))}";

    private void CheckDowngrade(ClusterMember member, ClusterLock clusterLock)
    {
        var mount = member.Node!.Mount;
        var (start, end) = (clusterLock.Range.Start, clusterLock.Range.End);
        bool coversInodes = start.Zone == KeyZone.Fs;
        bool isReadable = clusterLock.Mode == LockMode.Read;
        string? held = null;
        if (coversInodes && mount.Data.Buffers.HasInodes(start.First, end.First))
            held = "a buffered block or a load";
        else if (coversInodes && !isReadable && mount.Data.HasReads(start.First, end.First))
            held = "a read in flight";
        else if (!isReadable && mount.Runner.Items.HasAny(start, end))
            held = "a cached item";
        if (held is not null && !mount.Transaction.IsIsolated)
            _violation ??= $"{member.Name} downgrades {start} to {clusterLock.Mode}, but still has {held}";
    }

    private bool KillLeader(SimPeer leader, SimPeer mount)
    {
        if (leader.IsLinux || leader == mount || Living.FirstOrDefault(one => one.Network == leader) is not { } member)
            return false;
        Network.DropsCommitResponse = null;
        Note("the response to a commit is lost");
        Kill(member);
        return true;
    }

    /// <summary>A leader goes on without a fence, so the mount must be unable to write.</summary>
    internal void RequireDead(ClusterMember leader, ulong rid)
    {
        if (!leader.IsGone && _members.Find(one => one.Rid == rid) is { IsGone: false, Network.IsThere: true } alive)
            _violation ??= $"{leader.Name} treats {alive.Name} as fenced, which is alive";
    }

    /// <summary>The fence agent.</summary>
    internal async ValueTask<bool> FenceAsync(
        ClusterMember leader, FenceRequest request, CancellationToken cancellationToken)
    {
        await Task.Delay(FenceDelay, Time, cancellationToken);

        // A power controller finishes what it has begun, even if its caller is off by then.
        var length = TimeSpan.FromMilliseconds(50 + _prng.NextInt32(1000));
        if (SlotCount == 2 && leader != CannotFence && leader is { IsGone: false, Network.IsLinux: false })
        {
            if (_powerOffs.GetValueOrDefault((request.Rid, leader.Rid)) > Scheduler.NowTicks)
                _violation ??= $"{leader.Name} and mount {request.Rid:x16} power each other off";
            _powerOffs[(leader.Rid, request.Rid)] = Scheduler.NowTicks + length.Ticks;
        }

        await Task.Delay(length, Time, cancellationToken);

        // Whoever is dead or fenced has no say.
        if (leader.IsGone || leader == CannotFence || _prng.NextInt32(1000) < FailFencePerMille)
            return false;
        CountFences++;
        if (Rebooting.FirstOrDefault(one => one.Rid == request.Rid) is { } rebooted)
            _violation ??= $"{leader.Name} powers off the host of {rebooted.Name}, which has rebooted";
        if (_members.Find(member => member.Rid == request.Rid) is { IsKilled: false } member)
        {
            // Also one that has cut itself off: its last writes may still be on their way.
            Note($"{leader.Name} fences {member.Name}: {request.Reason}");
            member.Meta.ReadsWhenFenced = member.Data.ReadsWhenFenced = FencesOnlyWrites;
            member.Meta.Fence();
            member.Data.Fence();
            if (!member.IsGone)
                member.EndGone($"fenced: {request.Reason}");
        }

        return true;
    }

    // Each leader goes on from the super block that the last one wrote: whoever writes an older one leads no more.
    private void OnWrite(ClusterMember member, long offsetBytes, ReadOnlyMemory<byte> bytes)
    {
        if (member.IsUsable && _ambush.Strike is { } strike && _ambush.Writes-- == 0)
            strike(member);
        if (offsetBytes != (long)FormatConstants.SuperBlkno * FormatConstants.SmallBlockBytes)
            return;
        ulong seq = Disk.Ref<SuperBlock>(bytes.Span).Header.Seq;
        var (writer, last, isUnsure) = _lastSuper;
        bool isNext = seq > last
            || (seq == last && (isUnsure || writer == member || writer is { IsUsable: false }));
        if (!isNext)
            _violation ??= $"{member.Name} writes super block {seq} after {writer?.Name} wrote {last}";
        _lastSuper = (member, seq, false);
    }

    private sealed class Fencing(ClusterWorld world, ClusterMember leader) : IFencing
    {
        public ValueTask<bool> FenceAsync(FenceRequest request, CancellationToken cancellationToken) =>
            world.FenceAsync(leader, request, cancellationToken);
    }
}

/// <summary>A node of a <see cref="ClusterWorld"/>.</summary>
public sealed class ClusterMember
{
    // Not asynchronously: whoever awaits it among others would be woken on a thread of the pool.
    private readonly TaskCompletionSource _gone = new();
    private string _end = "";

    internal ClusterMember(string name, int? slot, SimDiskView meta, SimDiskView data, SimPeer network)
    {
        Name = name;
        Slot = slot;
        Meta = meta;
        Data = data;
        Network = network;
    }

    /// <summary>Name, for messages.</summary>
    public string Name { get; }

    /// <summary>Its quorum slot; null: none.</summary>
    public int? Slot { get; }

    /// <summary>The node; null until it has mounted.</summary>
    public ClusterNode? Node { get; internal set; }

    /// <summary>Completes when the node ended without being unmounted.</summary>
    public Task Gone => _gone.Task;

    /// <summary>True after that.</summary>
    public bool IsGone => _gone.Task.IsCompleted;

    /// <summary>True once it leaves the volume, or has left it.</summary>
    public bool IsExiting { get; private set; }

    /// <summary>True while programs can use it.</summary>
    public bool IsUsable => Node is not null && !IsExiting && !IsGone;

    /// <summary>What was done on it up to this moment is durable; unit: the caller's.</summary>
    public long SyncedTo { get; set; }

    /// <summary>What it waits for while it has no leader.</summary>
    internal string Waiting { get; set; } = "";

    /// <summary>Nothing that runs on it ends any more.</summary>
    internal bool IsKilled { get; set; }

    /// <summary>A bystander's call, which must end before the node unmounts.</summary>
    internal Task Visit { get; set; } = Task.CompletedTask;

    internal bool IsReplaced { get; set; }

    /// <summary>It led when it was looked at last.</summary>
    internal bool Leads { get; set; }

    internal ulong Rid { get; init; }

    internal SimTime Time { get; init; } = null!;

    /// <summary>Null: it sends no fence reports.</summary>
    internal SimFencing? Fencing { get; set; }

    internal SimDiskView Meta { get; }

    internal SimDiskView Data { get; }

    /// <summary>Its connection to the network.</summary>
    public SimPeer Network { get; }

    /// <summary>Unmounts.</summary>
    public async Task UnmountAsync()
    {
        IsExiting = true;
        await Visit;
        var error = await Node!.UnmountAsync();
        if (error != FsError.None)
            throw new VolumeException(error, $"{Name} cannot unmount: {error}. {Node.IsolationReason}");
        await Node.DisposeAsync();
        _end = "unmounted";
    }

    /// <inheritdoc/>
    public override string ToString()
    {
        string slot = Slot is { } nr ? string.Create(CultureInfo.InvariantCulture, $"slot {nr}") : "no slot";
        return _end.Length > 0 || Node is null
            ? $"{Name}, {slot}: {(_end.Length > 0 ? _end : $"mounting. {Waiting}")}"
            : $"{Name}, {slot}: mount {Node.Rid:x16}, {Node.Role}, leads: {Node.IsLeading}. {Node.UnmountStep} "
                + $"{Node.LeaderFault} {Node.IsolationReason}";
    }

    internal void EndIsolated() => EndGone("isolated: " + Node!.IsolationReason);

    internal void EndGone(string how)
    {
        _end = how;
        _ = _gone.TrySetResult();
    }
}
