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

/// <summary>The result of <see cref="Transaction.TryHold"/>.</summary>
public enum HoldResult
{
    /// <summary>The caller may make changes until it releases the mount lock.</summary>
    Held,

    /// <summary>The caller must retry after a commit.</summary>
    Again,

    /// <summary>The volume has too little free space for the change.</summary>
    NoSpace,
}

/// <summary>The single open transaction of a mount.</summary>
/// <remarks>
/// <para>It collects the item cache's dirty items, srch entries, allocated and freed data extents, and file data.
/// Attempts make their changes under the mount lock (<see cref="TryHold"/>), so a commit never sees a partial change.
/// The only thing that a commit waits for before it starts is an in-flight refill of free data extents.</para>
/// <para>The changes between two commits form a <i>generation</i>. A closing commit ends the transaction, and nothing
/// changes until the leader has opened the next. A <i>checkpoint</i> makes a generation durable and leaves the
/// transaction open, so the next generation accepts changes meanwhile.</para>
/// <para><b>Threading.</b> Unless documented otherwise, members are called with the mount lock held.</para>
/// </remarks>
public sealed partial class Transaction : IDisposable
{
    // The fixed block overhead of a commit: the bloom block, the srch tail and its parents, the two data extent trees,
    // the allocator heads and btree paths.
    private const int BaseBlocks = 96;

    // Thresholds that force a commit before the interval expires, to bound memory use and commit latency.
    private const int MaxDirtyItems = 256 * 1024;
    private const long MaxDirtyBytes = 48 << 20;

    // Each scattered item dirties a 64 KiB leaf, and the process keeps the memory that the writer has touched.
    private const int LikelyMaxBlocks = 1536;

    // A split leaves each leaf at least a quarter full, counting the per-item overhead.
    private const int MinLeafBytes = FormatConstants.LargeBlockBytes / 4;
    private const int ItemOverheadBytes = 64;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(2);

    private readonly Lock _gate;
    private readonly ItemCache _items;
    private readonly Counters _counters;
    private readonly ILeader _leader;
    private readonly IDataWriteback _dataWriteback;
    private readonly TimeProvider _time;
    private readonly LogTreeWriter _writer;
    private List<SrchEntry> _srchEntries = [];
    private ExtentSet _freedData = new();

    // During a checkpoint: the blocks that it is certain to leave, and the size that the log tree may reach.
    private int _spareBlocks;
    private long _maxLogBlocks;
    private bool _mustNotifyIsolated;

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
        _counters = cache.Counters;
        _leader = leader;
        _dataWriteback = dataWriteback;
        _time = time;
        CommitTimes = new LatencyHistogram(time);
        _writer = new LogTreeWriter(cache, metaDevice, prng);
        DataSpace = new DataSpace(this, _counters, time);
    }

    /// <summary>The flush pair shared with a leader in the same process, or null.</summary>
    public SharedFlushPair? WithLeader { get; init; }

    /// <summary>Seq of the open transaction; 0 before the first.</summary>
    public ulong TransSeq { get; private set; }

    /// <summary>The mount ID (rid); 0 before the first transaction.</summary>
    public ulong Rid => _writer.Log.Rid;

    /// <summary>The number of the generation that receives changes, or that a closing commit is writing.</summary>
    public ulong Generation { get; private set; }

    /// <summary>The last durable generation. Forest reads that started before it increased may be stale.</summary>
    public ulong CommitStamp { get; private set; }

    /// <summary>Increases with every change.</summary>
    public long ChangeCount { get; private set; }

    /// <summary>The number of commits that have finished.</summary>
    public long CommitCount { get; private set; }

    /// <summary>The memory used by the dirty blocks of the commit in progress.</summary>
    public long MemoryBytes => (long)_writer.DirtyBlocks * BlockPool.BlockBytes;

    /// <summary>The largest number of blocks by which a commit exceeded its reservation. A value above 0 is a bug that
    /// would isolate the mount when blocks are scarce.</summary>
    public int OverrunBlocks { get; private set; }

    /// <summary>Whether the mount was fenced or has isolated itself after a fault. Nothing is changed or committed
    /// afterward.</summary>
    public bool IsIsolated { get; private set; }

    /// <summary>Whether free metadata blocks are scarce, so that space-consuming operations are rejected. May be read
    /// without the mount lock.</summary>
    public bool IsMetaLow => (_writer.Log.MetaAvail.Flags.Value & AllocRoot.FlagLow) != 0;

    /// <summary>Free data blocks that the leader has granted to this mount; approximate during a commit.</summary>
    public ulong GrantedDataBlocks => _writer.UntakenDataBlocks + DataSpace.FreeBlocks + DataSpace.Windows.Blocks;

    /// <summary>The reason that the mount was isolated, for use in messages.</summary>
    public string IsolationReason { get; private set; } = "";

    /// <summary>The latest error of a commit that is being retried, or None. May be read without the mount
    /// lock.</summary>
    public FsError RetryError { get; private set; }

    /// <summary>Free data blocks to allocate from.</summary>
    public DataSpace DataSpace { get; }

    /// <summary>Whether nothing has changed in the transaction, so that a commit would not free any capacity.</summary>
    internal bool IsClean => !HasChanges && !HasCheckpoint && !_hasFrozenBlocks;

    // Whether the open generation needs blocks.
    private bool HasChanges =>
        _items.DirtyCount > 0 || _writer.DirtyBlocks > 0 || _freedData.Count > 0 || _srchEntries.Count > 0;

    private bool IsCheckpointing => _phase == CommitPhase.Checkpoint;

    /// <summary>Called once, without the mount lock, when the mount is isolated.</summary>
    public Action? OnIsolated { get; set; }

    /// <summary>Called with the mount lock held when the leader has finalized the mount's log tree and granted a new
    /// one. Must not block.</summary>
    public Action? OnLogFinalized { get; set; }

    /// <summary>Called with the error each time a commit fails and will be retried, and with None when a retry
    /// succeeds. Called without the mount lock; must not block.</summary>
    public Action<FsError>? OnRetry { get; set; }

    /// <summary>Opens a transaction. Called without the mount lock.</summary>
    public async ValueTask<FsError> OpenAsync(CancellationToken cancellationToken)
    {
        var (error, log) = await _leader.GetLogTreesAsync(cancellationToken);
        if (error != FsError.None)
            return error;
        lock (_gate)
            Begin(log);
        return FsError.None;
    }

    /// <summary>Checks whether an attempt may make changes now.</summary>
    public HoldResult TryHold(bool isAllocating)
    {
        _hasConcurrentWriters |= IsCommitting && !_durable.Task.IsCompleted;
        if (_phase == CommitPhase.Closing || TransSeq == 0 || IsIsolated)
            return HoldResult.Again;
        if (isAllocating && IsMetaLow)
            return HoldResult.NoSpace;
        int needed = NeededBlocks();
        bool isFull = _items.DirtyCount > MaxDirtyItems || _items.DirtyBytes > MaxDirtyBytes
            || LikelyBlocks() > LikelyMaxBlocks || needed > AvailableBlocks()
            || needed > FreedListSlots() || needed > DirtyCapacity();
        if (!isFull)
        {
            ChangeCount++;
            return HoldResult.Held;
        }

        CountDeferral(needed);
        return IsClean ? HoldResult.NoSpace : HoldResult.Again;
    }

    /// <summary>Waits for the commit that <see cref="TryHold"/> required. May be called with the mount lock held, but
    /// must be awaited without it.</summary>
    /// <param name="commitCount">The value of <see cref="CommitCount"/> at that time. If a commit has finished since
    /// then, the call returns immediately.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>None; Isolated; or Cancelled, which cancels only the wait and not the commit.</returns>
    public ValueTask<FsError> CommitSinceAsync(long commitCount, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            if (CommitCount != commitCount)
                return new(FsError.None);
            return _running?.OrCancelledAsync(cancellationToken) ?? CommitAsync(cancellationToken);
        }
    }

    /// <summary>Queues an entry for the srch log. Entries toggle, so a removal is recorded the same way.</summary>
    public void AddSrchEntry(in SrchEntry entry)
    {
        _counters.AddGated(Counter.SrchAddEntry);
        _srchEntries.Add(entry);
    }

    /// <summary>Frees data blocks that are no longer referenced by any extent.</summary>
    public void FreeData(in FreeExtent extent)
    {
        _counters.AddGated(Counter.AllocFreeData);

        // Coalesce the extents: files deleted together are often adjacent, and the commit updates two indexes per
        // extent.
        _freedData.Add(extent);
        _freedDataBlocks += (long)extent.Count;
    }

    /// <summary>Counts a created or deleted inode.</summary>
    public void AddInodes(long delta) => _addedInodes += delta;

    /// <summary>Isolates the mount: every operation and commit fails with Isolated. May be called with or without the
    /// mount lock.</summary>
    public void Isolate(string reason)
    {
        Poison(reason);
        NotifyIsolated();
    }

    /// <summary>Forbids any further change or commit. Call it before releasing the mount lock, so that no commit can
    /// see a partial change. Then call <see cref="NotifyIsolated"/> without the mount lock.</summary>
    internal void Poison(string reason)
    {
        lock (_gate)
        {
            if (IsIsolated)
                return;
            IsIsolated = true;
            IsolationReason = reason;
            _mustNotifyIsolated = true;
        }
    }

    /// <summary>Invokes <c>OnIsolated</c> once after <see cref="Poison"/>, which wakes all waiters.</summary>
    internal void NotifyIsolated()
    {
        lock (_gate)
        {
            if (!_mustNotifyIsolated)
                return;
            _mustNotifyIsolated = false;
        }

        OnIsolated?.Invoke();
    }

    /// <summary>Stops the transaction and waits for any commit or refill in progress. Called without the mount
    /// lock.</summary>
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

    private void CountDeferral(int neededBlocks)
    {
        bool isAvailLow = neededBlocks > AvailableBlocks();
        bool isFreedHigh = neededBlocks > FreedListSlots();
        if (isAvailLow)
            _counters.AddGated(Counter.AllocListAvailLo);
        if (isFreedHigh)
            _counters.AddGated(Counter.AllocListFreedHi);
        _counters.AddGated(
            isAvailLow || isFreedHigh ? Counter.TransCommitMetaAllocLow : Counter.TransCommitDirtyMetaFull);
    }

    private int AvailableBlocks() => IsCheckpointing ? _spareBlocks : _writer.AvailableBlocks;

    private int FreedListSlots() => IsCheckpointing ? _spareBlocks : _writer.FreedListSlots;

    private int DirtyCapacity() => LogTreeWriter.CapacityBlocks - (IsCheckpointing ? 0 : _writer.DirtyBlocks);

    private long LogBlocks() => IsCheckpointing ? _maxLogBlocks : _writer.LogBlocks;

    // An upper bound on the blocks that a commit needs, regardless of the shape of the trees.
    private int NeededBlocks() => IsClean
        ? BaseBlocks / 4
        : BaseBlocks + NeededItemBlocks() + (2 * (_freedData.Count + DataSpace.ExtentCount + LentExtents()))
            + (_srchEntries.Count / 2048);

    private int LentExtents() => IsCheckpointing ? _frozen.UnusedData.Count : _writer.LentExtents;

    // Returns the smaller of two bounds. By pages: a page's items span two leaves and modify one parent, and each blind
    // write may land in a different leaf. By log size: each log block is copied and split once, and new items fill new
    // leaves. The second is tighter when many files are created in sequence, which dirties many pages but few blocks.
    private int NeededItemBlocks()
    {
        long byPages = (3L * _items.DirtyPages) + (2L * _items.ScatteredCount);
        long byLog = (2 * LogBlocks()) + (DirtyTreeBytes / MinLeafBytes);
        return (int)Math.Min(byPages, byLog + (byLog / 64) + 8);
    }

    private long LikelyBlocks() => Math.Min(
        _items.DirtyPages, LogBlocks() + (DirtyTreeBytes / (FormatConstants.LargeBlockBytes / 2)));

    private long DirtyTreeBytes => _items.DirtyBytes + ((long)_items.DirtyCount * ItemOverheadBytes);

    private void Begin(in LogTrees log)
    {
        if (_writer.Log.Nr != 0UL && _writer.Log.Nr != log.Nr)
            OnLogFinalized?.Invoke();
        CountRefill(log);
        _writer.Begin(log);
        TransSeq = log.GetTransSeq;
        Generation = CommitStamp + 1;
        HasCheckpoint = false;
        _freedBeforeTransaction = _freedDataBlocks;
        DataSpace.Begin(log.DataAvail.TotalLen);
    }
}
