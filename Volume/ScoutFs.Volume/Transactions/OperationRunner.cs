using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Items;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Transactions;

/// <summary>Runs operations: makes attempts under the mount lock and releases it to wait between them.</summary>
/// <remarks>
/// <para>Thread-safe; any number of operations may run concurrently. An operation whose first attempt succeeds
/// allocates nothing and completes synchronously.</para>
/// <para>An attempt that throws may have applied only part of its changes. The runner isolates the mount before
/// releasing the mount lock, so that no commit can persist them, and the operation fails with Isolated.</para>
/// </remarks>
public sealed class OperationRunner
{
    // Item cache pages examined for eviction after each operation: more than one operation can add.
    private const int ShrinkSteps = 16;

    // The maximum number of times that a read waits for a block cache slot. Without contention, it needs only a few
    // slots.
    private const int MaxWaits = 1000;

    // What an operation may have read into the item cache before it waits for its next read.
    private const long ItemBytesPerFill = 4 * BlockPool.BlockBytes;

    private readonly BlockCache _cache;
    private readonly ILeader _leader;
    private readonly Stack<OperationContext> _contexts = new();
    private readonly Stack<(LeafReader Reader, ItemBatch Batch)> _readers = new();
    private readonly ScanDetector _scans = new();

    // Guarded by Gate: the cached roots, and the grants and commits that they are known to include.
    private WireRoots _roots;
    private ulong _rootsGrantStamp;
    private ulong _rootsCommitStamp;
    private bool _hasRoots;

    // Guarded by Gate: the reads into the item cache, and those of them that wait for their turn.
    private readonly LinkedList<PendingEvent> _queuedFills = [];
    private int _fillCount;

    /// <summary>Creates a runner; <see cref="Transaction"/> and <see cref="Locks"/> are set before the first
    /// operation.</summary>
    /// <param name="volume">The mounted volume.</param>
    /// <param name="gate">The mount lock.</param>
    /// <param name="items">The item cache.</param>
    /// <param name="cache">Cache of the metadata device.</param>
    /// <param name="leader">The leader.</param>
    /// <param name="itemBytes">Memory for clean items, in bytes.</param>
    public OperationRunner(
        VolumeConstants volume, Lock gate, ItemCache items, BlockCache cache, ILeader leader, long itemBytes)
    {
        Volume = volume;
        Gate = gate;
        Items = items;
        AccessTimes = new AccessTimes(items.InodeStamps);
        _cache = cache;
        _leader = leader;
        ItemBytes = itemBytes;
    }

    /// <summary>The mounted volume.</summary>
    public VolumeConstants Volume { get; }

    /// <summary>The mount lock, which guards all engine state. It is never held across a wait.</summary>
    public Lock Gate { get; }

    /// <summary>The item cache.</summary>
    public ItemCache Items { get; }

    /// <summary>The pending atime updates.</summary>
    public AccessTimes AccessTimes { get; }

    /// <summary>Stays the same as long as every lookup would give the same result as before.</summary>
    public long ChangeStamp => Items.ChangeStamp + AccessTimes.ChangeStamp;

    /// <summary>Counters of the node.</summary>
    public Counters Counters => _cache.Counters;

    /// <summary>The mount's locks.</summary>
    public LockClient Locks { get; set; } = null!;

    /// <summary>The mount's lease. Operations wait while it is expired; null: they never do.</summary>
    public MountLease? Lease { get; init; }

    /// <summary>The mount's transaction.</summary>
    public Transaction Transaction { get; set; } = null!;

    /// <summary>The size of the data device in 4 KiB blocks. The volume may grow to this size while it is
    /// mounted.</summary>
    public ulong DataBlocks { get; set; } = ulong.MaxValue;

    /// <summary>The pending frees that operations wait for when there is no space; null to fail without
    /// waiting.</summary>
    public IPendingFrees? Returns { get; set; }

    /// <summary>Quota rules of the volume; null where none are enforced.</summary>
    public IQuotaCheck? Quota { get; set; }

    /// <summary>Receives each inode that gets a directory entry in the held transaction.</summary>
    internal Action<ulong>? OnLinked { get; set; }

    /// <summary>Memory for clean items, in bytes.</summary>
    public long ItemBytes { get; }

    /// <summary>Receives the key of each item that corruption has made unreadable. Must not block.</summary>
    internal Action<ItemKey>? CorruptItem { get; set; }

    /// <summary>Whether the mount is neither isolated nor suspended. May be read without the mount lock.</summary>
    internal bool IsServing => !Transaction.IsIsolated && Lease is not { IsExpired: true };

    /// <summary>What changes wait for while the volume is frozen; otherwise null. Guarded by the mount lock.</summary>
    internal PendingEvent? Thaw { get; set; }

    /// <summary>Runs an operation.</summary>
    /// <param name="operation">The operation.</param>
    /// <param name="cancellationToken">Cancels a wait.</param>
    /// <param name="borrowed">A lock that the caller holds for writing throughout the operation, or null.</param>
    /// <returns>The operation's result or the error of a failed wait, and the operation's final state.</returns>
    public ValueTask<(FsError Error, T Operation)> RunAsync<T>(
        T operation, CancellationToken cancellationToken, ClusterLock? borrowed = null)
        where T : struct, IOperation
    {
        OperationContext context;
        var error = FsError.None;
        bool hasEnded;
        IDeferredWork? deferred;
        lock (Gate)
        {
            context = Begin(borrowed);
            hasEnded = Attempt(ref operation, context, ref error);
            deferred = context.TakeDeferred();
        }

        deferred?.Run();
        if (!hasEnded)
            return RunSlowAsync(operation, context, borrowed, cancellationToken);
        if (error == FsError.Isolated)
            Transaction.Isolation.Notify();
        return new((error != FsError.None ? error : operation.Error, operation));
    }

    /// <summary>Runs a read-only operation in place if it needs no wait. This avoids the struct copies that
    /// <see cref="RunAsync"/> makes.</summary>
    /// <returns>True if the operation finished and set its own result. If false, call <see cref="RunAsync"/> with a new
    /// operation.</returns>
    public bool TryRead<T>(ref T operation)
        where T : struct, IOperation
    {
        var error = FsError.None;
        lock (Gate)
        {
            var context = Begin(null);
            if (!Attempt(ref operation, context, ref error))
            {
                context.Finish();
                _contexts.Push(context);
                return false;
            }
        }

        return error == FsError.None;
    }

    private async ValueTask<(FsError Error, T Operation)> RunSlowAsync<T>(
        T operation, OperationContext context, ClusterLock? borrowed, CancellationToken cancellationToken)
        where T : struct, IOperation
    {
        var timer = default(LatencyTimer);
        for (bool lacksSomething = true; ;)
        {
            if (!timer.IsStarted)
                timer = context.StartTimer();
            long returned = Returns?.Count ?? 0;
            var error = lacksSomething ? await ResolveAsync(context, cancellationToken) : FsError.None;
            lacksSomething = true;
            bool hasEnded;
            IDeferredWork? deferred;
            lock (Gate)
            {
                hasEnded = Attempt(ref operation, context, ref error);
                deferred = context.TakeDeferred();
            }

            deferred?.Run();
            if (!hasEnded)
                continue;
            if (error == FsError.Isolated)
                Transaction.Isolation.Notify();

            // A caller with a borrowed lock is itself freeing space, so it must not wait for pending frees.
            if (error != FsError.NoSpace || borrowed is not null || Returns is null
                || !await Returns.WaitAsync(returned, cancellationToken))
            {
                _ = timer.Stop();
                return (error != FsError.None ? error : operation.Error, operation);
            }

            lock (Gate)
                context = Begin(borrowed);
            lacksSomething = false;
        }
    }

    private async ValueTask<FsError> ResolveAsync(OperationContext context, CancellationToken cancellationToken)
    {
        try
        {
            return Transaction.IsIsolated ? FsError.Isolated : await context.ResolveAsync(cancellationToken);
        }
        catch (Exception exception)
        {
            return Poison(exception);
        }
    }

    // The caller holds the mount lock.
    private OperationContext Begin(ClusterLock? borrowed)
    {
        if (!_contexts.TryPop(out var context))
            context = new OperationContext(this);
        context.Begin(borrowed);
        return context;
    }

    // The caller holds the mount lock. Returns false if a prerequisite is missing, and true if the operation has ended,
    // with error or its own result.
    private bool Attempt<T>(ref T operation, OperationContext context, ref FsError error)
        where T : struct, IOperation
    {
        try
        {
            context.Resume();
            if (error == FsError.None && Transaction.IsIsolated)
                error = FsError.Isolated;
            if (error == FsError.None && Lease is { IsExpired: true } lease && !operation.IsWriteBack)
            {
                context.Need(lease, releasesLocks: false);
                context.Pause();
                return false;
            }

            if (error == FsError.None && !operation.Attempt(context))
            {
                context.Pause();
                return false;
            }

            context.Finish();
            _contexts.Push(context);
            ShrinkItems();
        }
        catch (Exception exception)
        {
            error = Poison(exception);
        }

        return true;
    }

    // In a small cache, many concurrent operations would evict each other's items, and none would ever have all.
    private void ShrinkItems() => Items.Shrink(Math.Max(ItemBytes, _fillCount * ItemBytesPerFill), ShrinkSteps);

    private FsError Poison(Exception exception)
    {
        Transaction.Isolation.Poison("Internal error in a filesystem operation: " + exception);
        return FsError.Isolated;
    }

    /// <summary>Reads the forest items around a key into the item cache. Called without the mount lock.</summary>
    /// <param name="clusterLock">A readable lock that the caller holds and that covers the key.</param>
    /// <param name="key">Key.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    internal async ValueTask<FsError> FillAsync(
        ClusterLock clusterLock, ItemKey key, CancellationToken cancellationToken)
    {
        // The block cache must have slots for several blocks of each reader, or later ones starve.
        PendingEvent? turn = null;
        lock (Gate)
        {
            if (++_fillCount > Math.Max(_cache.CapacityBlocks / 8, 1))
                _ = _queuedFills.AddLast(turn = new PendingEvent());
        }

        if (turn is not null && await turn.ResolveAsync(cancellationToken) != FsError.None)
        {
            lock (Gate)
            {
                // Unless its turn has come meanwhile, which it must pass on.
                if (_queuedFills.Remove(turn))
                {
                    _fillCount--;
                    return FsError.Cancelled;
                }
            }
        }

        (LeafReader Reader, ItemBatch Batch) tools;
        lock (Gate)
        {
            if (!_readers.TryPop(out tools))
                tools = (new LeafReader(_cache, _scans), new ItemBatch());
        }

        try
        {
            var error = await FillWithAsync(tools.Reader, tools.Batch, clusterLock, key, cancellationToken);
            if (error == FsError.Corrupt)
                CorruptItem?.Invoke(key);
            return error;
        }
        finally
        {
            lock (Gate)
            {
                _readers.Push(tools);
                _fillCount--;
                if (_queuedFills.First is { } next)
                {
                    _queuedFills.Remove(next);
                    next.Value.Complete();
                }
            }
        }
    }

    private async ValueTask<FsError> FillWithAsync(
        LeafReader reader, ItemBatch batch, ClusterLock clusterLock, ItemKey key, CancellationToken cancellationToken)
    {
        int? expectedLookups = null;
        bool expectsNewEntries = false;
        if (key.Zone == KeyZone.Fs && key.Type is KeyType.Dirent or KeyType.Readdir
            && clusterLock.Contention is { } contention)
        {
            lock (Gate)
            {
                expectedLookups = key.Type == KeyType.Dirent && contention.IsAlternating ? contention.OnLookup() : null;
                expectsNewEntries = key.Type == KeyType.Readdir && contention.IsAlternating;
            }
        }

        var stale = default(StaleCheck);
        int waits = 0;
        while (true)
        {
            ulong commitStamp;
            lock (Gate)
                commitStamp = Transaction.CommitStamp;
            var (error, roots) = await RootsAsync(clusterLock.GrantStamp, cancellationToken);
            if (error != FsError.None)
                return error;
            (error, var start, var end) = await reader.ReadAsync(
                roots, clusterLock.Range, key, expectedLookups, expectsNewEntries, batch, cancellationToken);
            if (error == FsError.Stale)
            {
                if (stale.IsDamage(roots.FsRoot.Ref, roots.LogsRoot.Ref))
                    return FsError.Corrupt;
                Counters.Add(Counter.ItemReadPagesRetry);
                lock (Gate)
                    _hasRoots = false;
                continue;
            }

            // The reader has released all its leases, so waiting cannot deadlock.
            if (error == FsError.NoBuffers && ++waits < MaxWaits)
            {
                error = await _cache.WaitForSlotAsync(cancellationToken);
                if (error == FsError.None)
                    continue;
            }

            if (error != FsError.None)
                return error;
            lock (Gate)
            {
                if (Transaction.IsIsolated)
                    return FsError.Isolated;

                // A commit finished during the read. Its items are now clean and may have been evicted, so the batch
                // could bring back older versions.
                if (Transaction.CommitStamp != commitStamp)
                {
                    Counters.AddGated(Counter.ItemReadPagesBarrier);
                    continue;
                }

                ShrinkItems();
                Items.Fill(start, end, batch);
                return FsError.None;
            }
        }
    }

    /// <summary>Gets committed roots that include this mount's commits and are no older than the given grant.</summary>
    internal async ValueTask<(FsError Error, WireRoots Roots)> RootsAsync(
        ulong grantStamp, CancellationToken cancellationToken)
    {
        ulong grants;
        ulong commits;
        lock (Gate)
        {
            if (_hasRoots && _rootsGrantStamp >= grantStamp && _rootsCommitStamp == Transaction.CommitStamp)
                return (FsError.None, _roots);
            grants = Locks.GrantStamp;
            commits = Transaction.CommitStamp;
        }

        var (error, roots) = await _leader.GetRootsAsync(cancellationToken);
        if (error != FsError.None)
            return (error, default);
        lock (Gate)
        {
            _roots = roots;
            _rootsGrantStamp = grants;
            _rootsCommitStamp = commits;
            _hasRoots = true;
        }

        return (FsError.None, roots);
    }
}
