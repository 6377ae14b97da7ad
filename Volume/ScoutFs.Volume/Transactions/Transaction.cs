using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Allocation;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Items;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Transactions;

/// <summary>What <see cref="Transaction.TryHold"/> answers.</summary>
public enum HoldResult
{
    /// <summary>Changes may be made until the gate is left.</summary>
    Held,

    /// <summary>After a commit.</summary>
    Again,

    /// <summary>The volume has no room for changes that take space.</summary>
    NoSpace,
}

/// <summary>The one open transaction of a mount (engine §5).</summary>
/// <remarks>
/// <para>It collects the dirty items of the item cache, srch entries, data extents taken and freed, and file data.
/// Changes are made by attempts under the gate (<see cref="TryHold"/>), so a commit never meets a half done one. All
/// that it waits for is a fetch of free data extents under way.</para>
/// <para>Until the commit nothing but the free data extents touches metadata blocks: the commit itself sorts the dirty
/// items into the mount's log tree. So all copy-on-write happens in one place, one after the other.</para>
/// <para><b>Thread rule.</b> Members are called with the gate held unless they say otherwise. The commit runs alone:
/// while it does, no attempt changes anything.</para>
/// </remarks>
public sealed partial class Transaction : IDisposable
{
    // Blocks that a commit needs besides those that grow with what is dirty: bloom, srch tail and parents, the two
    // trees of data extents, allocator heads, paths.
    private const int BaseBlocks = 96;

    // Reasons for a commit before the interval: keeps memory and the commit's length bounded.
    private const int MaxDirtyItems = 256 * 1024;
    private const long MaxDirtyBytes = 48 << 20;

    // Scattered items dirty a leaf of 64 KiB each: memory of the writer that stays with the process.
    private const int LikelyMaxBlocks = 1536;

    // Leaves that a split makes are filled to a quarter at the least, counting what an item costs besides its value.
    private const int MinLeafBytes = FormatConstants.LargeBlockBytes / 4;
    private const int ItemOverheadBytes = 64;
    private const int WriterBlocks = 8192;

    // Contents that the leader of this node may wait for: others wait for its commits.
    private const long MaxLeftBytes = 16 << 20;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(2);

    private readonly Lock _gate;
    private readonly ItemCache _items;
    private readonly BlockCache _cache;
    private readonly Counters _counters;
    private readonly IBlockDevice _metaDevice;
    private readonly ILeader _leader;
    private readonly IDataWriteback _dataWriteback;
    private readonly TimeProvider _time;
    private readonly BlockWriter _writer;
    private readonly List<SrchEntry> _srchEntries = [];
    private readonly ExtentSet _freedData = new();
    private readonly DataSpace _dataSpace;

    // What the leader handed out, and what the commit will hand back.
    private LogTrees _log;
    private ListAllocator? _allocator;

    // Metadata blocks that the log's item tree has, or more.
    private long _logBlocks;
    private Task<FsError>? _running;
    private Task<FsError>? _taking;
    private bool _mustTellIsolated;

    /// <summary>Creates a transaction that is not open yet.</summary>
    public Transaction(
        Lock gate,
        ItemCache items,
        BlockCache cache,
        IBlockDevice metaDevice,
        ILeader leader,
        IDataWriteback dataWriteback,
        TimeProvider time,
        Prng prng)
    {
        _gate = gate;
        _items = items;
        _cache = cache;
        _counters = cache.Counters;
        _metaDevice = metaDevice;
        _leader = leader;
        _dataWriteback = dataWriteback;
        _time = time;
        _writer = new BlockWriter(metaDevice, WriterBlocks, cache.Fsid, prng);
        _dataSpace = new DataSpace(this, _counters);
    }

    /// <summary>What the mount shares with a leader in its process; else null.</summary>
    public SharedFlushPair? WithLeader { get; init; }

    /// <summary>Seq of the open transaction; 0 before the first.</summary>
    public ulong TransSeq { get; private set; }

    /// <summary>The mount's id; 0 before the first transaction.</summary>
    public ulong Rid => _log.Rid;

    /// <summary>Grows with every commit whose items have become clean; reads from before may be outdated.</summary>
    public ulong CommitStamp { get; private set; }

    /// <summary>Grows with every change.</summary>
    public long ChangeCount { get; private set; }

    /// <summary>Commits that have ended, for statistics.</summary>
    public long CommitCount { get; private set; }

    /// <summary>Memory of the blocks that the commit under way writes.</summary>
    public long MemoryBytes => _writer.MemoryBytes;

    /// <summary>Blocks by which a commit needed more than was kept for it, at the most: above 0 is a bug that cuts a
    /// mount off once blocks are scarce.</summary>
    public int OverrunBlocks { get; private set; }

    /// <summary>A commit runs: nothing may be changed.</summary>
    public bool IsCommitting { get; private set; }

    /// <summary>The mount was cut off, or found itself broken: nothing is changed or committed any more.</summary>
    public bool IsIsolated { get; private set; }

    /// <summary>Free metadata blocks are scarce: what takes space is refused. With or without the gate.</summary>
    public bool IsMetaLow => (_log.MetaAvail.Flags.Value & AllocRoot.FlagLow) != 0;

    /// <summary>Free data blocks that the leader has granted to this mount; approximate during a commit.</summary>
    public ulong GrantedDataBlocks => _log.DataAvail.TotalLen.Value + _dataSpace.FreeBlocks;

    /// <summary>Why it was isolated, for messages.</summary>
    public string IsolationReason { get; private set; } = "";

    /// <summary>Why the running commit has failed so far; it is tried again. None: it has not. With or without the
    /// gate.</summary>
    public FsError RetryError { get; private set; }

    /// <summary>Free data blocks to allocate from.</summary>
    public DataSpace DataSpace => _dataSpace;

    /// <summary>Nothing has changed: a commit would not make more room.</summary>
    internal bool IsClean => _items.DirtyCount == 0 && _allocator is null && _freedData.Count == 0
        && _srchEntries.Count == 0;

    /// <summary>Called once, without the gate, when the mount is isolated.</summary>
    public Action? OnIsolated { get; set; }

    /// <summary>Called when the leader has closed the mount's log tree and given it another, with the gate held; must
    /// not block.</summary>
    public Action? OnLogFinalized { get; set; }

    /// <summary>Called each time that a commit failed and will be tried again, with the error; and with None when one
    /// that had failed has succeeded. Without the gate; must not block.</summary>
    public Action<FsError>? OnRetry { get; set; }

    /// <summary>Opens the first transaction; without the gate.</summary>
    public async ValueTask<FsError> OpenAsync(CancellationToken cancellationToken)
    {
        var (error, log) = await _leader.GetLogTreesAsync(cancellationToken);
        if (error != FsError.None)
            return error;
        lock (_gate)
            Begin(log);
        return FsError.None;
    }

    /// <summary>Whether an attempt may change something now (engine §5.2).</summary>
    public HoldResult TryHold(bool isAllocating)
    {
        if (IsCommitting || TransSeq == 0 || IsIsolated)
            return HoldResult.Again;
        if (isAllocating && IsMetaLow)
            return HoldResult.NoSpace;
        int needed = NeededBlocks();
        bool isFull = _items.DirtyCount > MaxDirtyItems || _items.DirtyBytes > MaxDirtyBytes
            || LikelyBlocks() > LikelyMaxBlocks || needed > AvailableBlocks()
            || needed > FreeRoomBlocks() || needed > _writer.RoomBlocks;
        if (!isFull)
        {
            ChangeCount++;
            return HoldResult.Held;
        }

        CountPutOff(needed);
        return IsClean ? HoldResult.NoSpace : HoldResult.Again;
    }

    /// <summary>Waits for a commit that <see cref="TryHold"/> has asked for, or that has to include a change of then;
    /// with or without the gate, await without it.</summary>
    /// <param name="commitCount">What <see cref="CommitCount"/> was: if a commit has ended since, it was that.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>None; Isolated; Cancelled when only the wait was given up.</returns>
    public ValueTask<FsError> CommitSinceAsync(long commitCount, CancellationToken cancellationToken)
    {
        lock (_gate)
            return CommitCount != commitCount ? new(FsError.None) : CommitAsync(cancellationToken);
    }

    /// <summary>Notes an entry for the srch log; entries toggle, so a removal is noted the same way.</summary>
    public void AddSrchEntry(in SrchEntry entry)
    {
        _counters.AddGated(Counter.SrchAddEntry);
        _srchEntries.Add(entry);
    }

    /// <summary>Notes data blocks that no extent refers to any more.</summary>
    public void FreeData(in FreeExtent extent)
    {
        _counters.AddGated(Counter.AllocFreeData);

        // Files that are deleted together mostly lie together, and each extent costs the commit a change of two trees.
        _freedData.Add(extent);
        _freedDataBlocks += (long)extent.Count;
    }

    /// <summary>Counts a created or deleted inode.</summary>
    public void AddInodes(long delta)
    {
        _log.InodeCountDelta = _log.InodeCountDelta.Value + delta;
        _addedInodes += delta;
    }

    /// <summary>Cuts the mount off: every operation and commit ends with Isolated. With or without the gate.</summary>
    public void Isolate(string reason)
    {
        Poison(reason);
        TellIsolated();
    }

    /// <summary>Lets nothing be changed or committed from now on; with the gate held, so that no commit can find what
    /// was left half done. <see cref="TellIsolated"/> follows, without the gate.</summary>
    internal void Poison(string reason)
    {
        lock (_gate)
        {
            if (IsIsolated)
                return;
            IsIsolated = true;
            IsolationReason = reason;
            _mustTellIsolated = true;
        }
    }

    /// <summary>Ends whatever waits, after <see cref="Poison"/>.</summary>
    internal void TellIsolated()
    {
        lock (_gate)
        {
            if (!_mustTellIsolated)
                return;
            _mustTellIsolated = false;
        }

        OnIsolated?.Invoke();
    }

    /// <summary>Waits for a commit or allocation under way, which are the last; without the gate.</summary>
    public async ValueTask StopAsync()
    {
        while (true)
        {
            Task? running;
            lock (_gate)
                (running, _isStopped) = (_running ?? _taking, true);
            if (running is null)
                return;
            await running;
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _writer.Dispose();

    private void CountPutOff(int neededBlocks)
    {
        bool isAvailLow = neededBlocks > AvailableBlocks();
        bool isFreedHigh = neededBlocks > FreeRoomBlocks();
        if (isAvailLow)
            _counters.AddGated(Counter.AllocListAvailLo);
        if (isFreedHigh)
            _counters.AddGated(Counter.AllocListFreedHi);
        _counters.AddGated(
            isAvailLow || isFreedHigh ? Counter.TransCommitMetaAllocLow : Counter.TransCommitDirtyMetaFull);
    }

    private int AvailableBlocks() => _allocator?.AvailableBlocks ?? (int)_log.MetaAvail.FirstNr.Value;

    // A freed head that is nearly full is rotated when the allocator opens (engine §3.2).
    private int FreeRoomBlocks()
    {
        if (_allocator is not null)
            return _allocator.FreeRoomBlocks;
        int room = FormatConstants.ListBlockEntries - (int)_log.MetaFreed.FirstNr.Value;
        return room < ListAllocator.RotateBelowRoom ? FormatConstants.ListBlockEntries - 2 : room;
    }

    // More than these a commit cannot need, whatever the trees look like.
    private int NeededBlocks() => IsClean
        ? BaseBlocks / 4
        : BaseBlocks + NeededItemBlocks() + (2 * (_freedData.Count + _dataSpace.ExtentCount))
            + (_srchEntries.Count / 2048);

    // A page's items lie in two leaves and change a parent, but of those written blindly each may lie in another leaf;
    // or each block of the log is copied and split once, and new items fill new leaves. Many files made in a row change
    // many pages and few blocks.
    private int NeededItemBlocks()
    {
        long byPages = (3L * _items.DirtyPages) + (2L * _items.ScatteredCount);
        long byLog = (2 * _logBlocks) + (DirtyTreeBytes / MinLeafBytes);
        return (int)Math.Min(byPages, byLog + (byLog / 64) + 8);
    }

    private long LikelyBlocks() => Math.Min(
        _items.DirtyPages, _logBlocks + (DirtyTreeBytes / (FormatConstants.LargeBlockBytes / 2)));

    private long DirtyTreeBytes => _items.DirtyBytes + ((long)_items.DirtyCount * ItemOverheadBytes);

    private void Begin(in LogTrees log)
    {
        if (log.ItemRoot.Ref.IsNone)
            _logBlocks = 0;
        else if (TransSeq == 0)
            _logBlocks = int.MaxValue;
        if (_log.Nr != 0UL && _log.Nr != log.Nr)
            OnLogFinalized?.Invoke();
        CountRefill(log);
        _log = log;
        TransSeq = log.GetTransSeq;
        _allocator = null;
        _dataSpace.Begin();
    }
}
