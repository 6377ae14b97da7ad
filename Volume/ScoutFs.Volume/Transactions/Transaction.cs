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
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(2);

    private readonly Lock _gate;
    private readonly ItemCache _items;
    private readonly Counters _counters;
    private readonly ILeader _leader;
    private readonly IDataWriteback _dataWriteback;
    private readonly TimeProvider _time;
    private readonly LogTreeWriter _writer;
    private readonly CommitBudget _budget;
    private List<SrchEntry> _srchEntries = [];
    private ExtentSet _freedData = new();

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
        Isolation = new MountIsolation(gate);
        _items = items;
        _counters = cache.Counters;
        _leader = leader;
        _dataWriteback = dataWriteback;
        _time = time;
        CommitTimes = new LatencyHistogram(time);
        _writer = new LogTreeWriter(cache, metaDevice, prng);
        _budget = new CommitBudget(items, _writer, _counters);
        DataSpace = new DataSpace(this, _counters, time);
        _counts = new UncommittedCounts(DataSpace);
    }

    /// <summary>The flush pair shared with a leader in the same process, or null.</summary>
    public SharedFlushPair? WithLeader { get; init; }

    /// <summary>Seq of the open transaction; 0 before the first.</summary>
    public ulong TransSeq => Seqs.Trans;

    /// <inheritdoc cref="TransactionSeqs.Change"/>
    public ulong ChangeSeq => Seqs.Change;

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
    public bool IsIsolated => Isolation.Reason is not null;

    /// <summary>Whether free metadata blocks are scarce, so that space-consuming operations are rejected. May be read
    /// without the mount lock.</summary>
    public bool IsMetaLow => _writer.IsMetaLow;

    /// <summary>Free data blocks that the leader has granted to this mount; approximate during a commit.</summary>
    public ulong GrantedDataBlocks => _writer.UntakenDataBlocks + DataSpace.FreeBlocks + DataSpace.Windows.Blocks;

    /// <summary>The reason that the mount was isolated, for use in messages.</summary>
    public string IsolationReason => Isolation.Reason ?? "";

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

    /// <summary>The seqs of the open transaction.</summary>
    internal TransactionSeqs Seqs { get; } = new();

    /// <summary>Whether and why the mount is isolated.</summary>
    internal MountIsolation Isolation { get; }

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
        if (IsClosing || TransSeq == 0 || IsIsolated)
            return HoldResult.Again;
        if (isAllocating && IsMetaLow)
            return HoldResult.NoSpace;
        if (_budget.IsFull(NeededBlocks()))
            return IsClean ? HoldResult.NoSpace : HoldResult.Again;
        if (_running is null && !_mustClose && _budget.IsNearlyFull && _leader.HasCheckpoints)
        {
            _counters.AddGated(Counter.TransCommitDirtyMetaFull);
            _ = CommitBesideWritersAsync(isInAttempt: true);
        }

        ChangeCount++;
        return HoldResult.Held;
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
        _counts.AddFreedBlocks((long)extent.Count);
        FreedDataBlocks += (long)extent.Count;
    }

    /// <summary>Counts a created or deleted inode.</summary>
    public void AddInodes(long delta) => _counts.AddInodes(delta);

    /// <summary>Isolates the mount: every operation and commit fails with Isolated. May be called with or without the
    /// mount lock.</summary>
    public void Isolate(string reason)
    {
        Isolation.Poison(reason);
        Isolation.Notify();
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

    private int NeededBlocks() => IsClean
        ? CommitBudget.BaseBlocks / 4
        : _budget.NeededBlocks(_freedData.Count + DataSpace.ExtentCount, _srchEntries.Count);

    private void Begin(in LogTrees log)
    {
        if (_writer.Log.Nr != 0UL && _writer.Log.Nr != log.Nr)
            OnLogFinalized?.Invoke();
        _writer.Begin(log);
        Seqs.Begin(log.GetTransSeq);
        Generation = CommitStamp + 1;
        HasCheckpoint = false;
        FreedDataBlocks = 0;
        DataSpace.Begin(log.DataAvail.TotalLen, _writer.IsDataLow, _writer.AvailableBlocks);
    }
}
