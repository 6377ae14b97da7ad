using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Allocation;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Leader;

/// <summary>Commits changes to the leader's trees, one superblock write at a time.</summary>
/// <remarks>
/// <para><b>Serialization.</b> A request must hold this object to read or change the leader's trees. Holders are
/// admitted one at a time, in FIFO order. A holder that made changes releases its hold and then waits for the commit.
/// The commit runs when no request is waiting or there is no capacity for another holder, so concurrent holders share
/// one commit.</para>
/// <para><b>Abort.</b> An error after a change rolls back everything since the last commit: dirty blocks are dropped
/// and the tables are restored. All holders that shared the commit receive an error, which is safe because requests
/// are repeatable. No change needs its own undo logic.</para>
/// <para><b>Failed writes.</b> After a failed write, the superblock may or may not be on the device, so the blocks that
/// it references must not change. The commit is frozen, and the next holder first rewrites all of it.</para>
/// <para>Write order: blocks, flush, superblock, flush. Only then is the state published.</para>
/// </remarks>
internal sealed class LeaderCommit : IDisposable
{
    /// <summary>Blocks that a holder may allocate or free before it must commit.</summary>
    public const int HoldBlocks = 500;

    // Covers the tree changes that refill and drain the idle lists; they stop early if it runs out.
    private const int CommitReserve = 200;

    // Freed blocks move to the trees, and from there to the lists, in batches of this size. Smaller batches cost more
    // tree changes; larger ones let the volume spread further before blocks are reused.
    private const int PortionBlocks = 64;
    private const int DrainBlocks = 250;

    // On a small volume the capacity is an eighth of its blocks. A holder that runs out fails and is rolled back.
    private const int MinCapacity = 300;

    // Freed blocks pass through the idle list and the freed tree, which then swaps roles with the avail tree.
    private const int RefillCommits = 4;

    // Constant after construction.
    private readonly IBlockDevice _meta;
    private readonly BlockPool _superPool = new(1);
    private readonly PooledBlock _superBlock;
    private readonly ulong? _reservedBlocks;

    // Guarded by _mutex.
    private readonly Lock _mutex = new();
    private readonly Queue<TaskCompletionSource<FsError>> _waiting = [];
    private readonly List<TaskCompletionSource<FsError>> _applied = [];
    private bool _isHeld;
    private bool _isStopped;

    // Completed once, when an assertion fails.
    private readonly TaskCompletionSource _broken = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // Owned by the holder.
    private SuperBlock _super;
    private ListAllocator? _allocator;
    private ReservingAllocator? _reserving;
    private ExtentAllocator? _extents;
    private ListTransfer? _lists;
    private BtreeWriter? _trees;
    private int _active;
    private int _metaAvail;
    private int _availAtOpen;
    private int _roomAtOpen;
    private bool _isFrozen;

    // Blocks in the latest batches moved to the freed tree: as of the last commit, and after the next one.
    private ulong _resting;
    private ulong _nextResting;

    // Interlocked.
    private ulong _seq;

    // Written by the holder, read by any thread.
    private volatile LeaderState _stable;

    /// <summary>Creates the committer for a state that was read from the device.</summary>
    /// <param name="meta">Metadata device.</param>
    /// <param name="cache">Its cache.</param>
    /// <param name="writer">Its block writer.</param>
    /// <param name="state">The state that was read.</param>
    /// <param name="seq">Highest seq issued so far.</param>
    /// <param name="reservedBlocks">Blocks to keep free; null: derived from the volume.</param>
    public LeaderCommit(
        IBlockDevice meta,
        BlockCache cache,
        BlockWriter writer,
        LeaderState state,
        ulong seq,
        ulong? reservedBlocks = null)
    {
        _meta = meta;
        _reservedBlocks = reservedBlocks;
        Cache = cache;
        Writer = writer;
        _superBlock = _superPool.TryRent()!;
        _stable = state;
        _super = state.Super;
        Logs = state.Logs;
        Clients = state.Clients;
        _seq = seq;
        _active = state.Super.ServerMetaAvail[1].TotalNr > state.Super.ServerMetaAvail[0].TotalNr ? 1 : 0;
        _metaAvail = state.Super.MetaAlloc[1].TotalLen > state.Super.MetaAlloc[0].TotalLen ? 1 : 0;
    }

    /// <summary>Cache of the metadata device.</summary>
    public BlockCache Cache { get; }

    /// <summary>Dirty blocks of the uncommitted state.</summary>
    public BlockWriter Writer { get; }

    /// <summary>Completes on an internal error. The leader already returns Isolated and must be stopped.</summary>
    public Task Broken => _broken.Task;

    /// <summary>The last committed state. Thread-safe.</summary>
    public LeaderState Stable => _stable;

    /// <summary>Details of the last corruption error.</summary>
    public Corruption Fault { get; set; }

    /// <summary>The last seq issued. Thread-safe.</summary>
    public ulong Seq => Volatile.Read(ref _seq);

    /// <summary>Log trees items of the uncommitted state. Holder only.</summary>
    public ImmutableSortedDictionary<LogTreesKey, LogTrees> Logs { get; set; }

    /// <summary>Mounted clients of the uncommitted state. Holder only.</summary>
    public ImmutableSortedDictionary<ulong, MountedClient> Clients { get; set; }

    /// <summary>Returns whether a kernel-module node may have a session with this leader or succeed it.</summary>
    public Func<bool> MayHaveLinux { get; set; } = static () => false;

    /// <summary>Only read-only holders are admitted until this completes. Holder only.</summary>
    public Task Pause { get; set; } = Task.CompletedTask;

    /// <summary>Held for writes beside commits that a freeze must also stop.</summary>
    public AsyncMutex OtherWrites { get; } = new();

    /// <summary>Records freed metadata blocks for discard; null: not tracked.</summary>
    public FreedRegions? FreedMeta { get; set; }

    /// <summary>Records freed data blocks for discard; null: not tracked.</summary>
    public FreedRegions? FreedData { get; set; }

    /// <summary>Superblock of the uncommitted state. Holder only.</summary>
    public ref SuperBlock Super => ref _super;

    /// <summary>Index of the server's idle lists, which this transaction does not use. Holder only.</summary>
    public int OtherLists => 1 - _active;

    /// <summary>Index of the tree that metadata blocks are allocated from. Holder only.</summary>
    public int MetaAvail => _metaAvail;

    /// <summary>Index of the tree that receives freed metadata blocks. Holder only.</summary>
    public int MetaFreed => 1 - _metaAvail;

    /// <summary>Large blocks that must stay free so that all transactions in progress can finish.</summary>
    public ulong ReservedBlocks => _reservedBlocks ?? MetaReserve.Of(_super.TotalMetaBlocks, Clients.Count);

    /// <summary>Number of entries to which free block lists are filled.</summary>
    public int ListBlocks => MetaReserve.ListBlocksOf(_super.TotalMetaBlocks);

    /// <summary>Whether anything changed since the last commit. Holder only.</summary>
    public bool IsDirty => _allocator is not null;

    /// <summary>Whether a list is a full batch below its target. Its owner allocates the lowest blknos first, so
    /// recycled blocks are used before those that have been in the list all along.</summary>
    public static bool IsShort(in AllocListHead list, int target) => list.FirstNr + PortionBlocks <= target;

    /// <summary>Issues the next seq. Thread-safe.</summary>
    public ulong NextSeq() => Interlocked.Increment(ref _seq);

    /// <summary>Ensures that later seqs are greater than one that a mount holds. Thread-safe.</summary>
    public void RaiseSeq(ulong seq)
    {
        for (ulong old = Seq; old < seq;)
        {
            ulong seen = Interlocked.CompareExchange(ref _seq, seq, old);
            if (seen == old)
                return;
            old = seen;
        }
    }

    /// <summary>Runs a holder and waits for its changes to be committed.</summary>
    /// <param name="body">The holder; if it returns an error, its changes are rolled back.</param>
    /// <param name="cancellationToken">Cancels the wait for admission.</param>
    /// <returns>The body's result once it is durable; or the error.</returns>
    public async ValueTask<(FsError Error, T Result)> RunAsync<T>(
        Func<LeaderTransaction, ValueTask<(FsError Error, T Result)>> body, CancellationToken cancellationToken)
        where T : unmanaged
    {
        var transaction = new LeaderTransaction(this);
        try
        {
            var error = await EnterAsync(transaction, cancellationToken);
            if (error != FsError.None)
                return (error, default);
            (error, var result) = await body(transaction);

            // Holders call the extent allocator directly.
            if (error is FsError.Corrupt or FsError.Stale && !Fault.IsFound && _extents is not null)
                Fault = _extents.Fault;
            error = await LeaveAsync(transaction, error);
            return (error, error == FsError.None ? result : default);
        }
        catch
        {
            Break();
            throw;
        }
    }

    /// <summary>Runs a holder that has no result.</summary>
    public async ValueTask<FsError> RunAsync(
        Func<LeaderTransaction, ValueTask<FsError>> body, CancellationToken cancellationToken)
    {
        var (error, _) = await RunAsync<byte>(
            async transaction => (await body(transaction), 0), cancellationToken);
        return error;
    }

    /// <summary>Runs a read-only holder, which does not wait for a commit.</summary>
    public async ValueTask<(FsError Error, T Result)> InspectAsync<T>(
        Func<ValueTask<(FsError Error, T Result)>> body, CancellationToken cancellationToken)
        where T : unmanaged
    {
        var error = await AcquireAsync(cancellationToken);
        if (error != FsError.None)
            return (error, default);
        try
        {
            var result = await body();
            await ReleaseAsync();
            return result;
        }
        catch
        {
            Break();
            throw;
        }
    }

    /// <summary>Runs a read-only holder while <see cref="Stable"/> is known to match the on-disk superblock. Until the
    /// body returns, no block that is free in that state is written.</summary>
    /// <remarks>Earlier holders may have allocated some of those blocks, but neither they nor mounts write to them
    /// before the next commit.</remarks>
    public ValueTask<(FsError Error, T Result)> InspectStableAsync<T>(
        Func<ValueTask<(FsError Error, T Result)>> body, CancellationToken cancellationToken)
        where T : unmanaged
    {
        return InspectAsync(
            async () =>
            {
                var error = _isFrozen ? await CommitAsync(isStarved: false) : FsError.None;
                return error == FsError.None ? await body() : (error, default);
            },
            cancellationToken);
    }

    /// <summary>Overload for a body that has no result.</summary>
    public async ValueTask<FsError> InspectStableAsync(
        Func<ValueTask<FsError>> body, CancellationToken cancellationToken) =>
        (await InspectStableAsync<byte>(async () => (await body(), 0), cancellationToken)).Error;

    /// <summary>Admits a transaction, with capacity for <see cref="HoldBlocks"/>.</summary>
    public async ValueTask<FsError> EnterAsync(LeaderTransaction transaction, CancellationToken cancellationToken)
    {
        var error = await AcquireAsync(cancellationToken);
        while (error == FsError.None && Pause is { IsCompleted: false } pause)
        {
            await ReleaseAsync();
            error = await pause.OrCancelledAsync(cancellationToken);
            if (error == FsError.None)
                error = await AcquireAsync(cancellationToken);
        }

        if (error != FsError.None)
            return error;
        if (_isFrozen)
            error = await CommitAsync(isStarved: false);
        if (error == FsError.None)
            error = await MakeSpaceAsync();
        if (error != FsError.None)
        {
            await ReleaseAsync();
            return error;
        }

        Cache.Counters.Add(Counter.ServerCommitHold);
        transaction.OnEntered(UsedBlocks());
        return FsError.None;
    }

    /// <summary>Releases a transaction's hold and waits for its changes to be committed.</summary>
    public async ValueTask<FsError> LeaveAsync(LeaderTransaction transaction, FsError error)
    {
        if (!transaction.IsInside)
            return error;
        bool hasChanged = transaction.HasChanged;
        transaction.OnReleased();
        if (error != FsError.None || !IsDirty)
        {
            // The corruption may be in a tree that the other holders do not need. If they do, their retry finds it.
            if (error != FsError.None && hasChanged)
                Abort(error is FsError.Corrupt or FsError.Stale ? FsError.Io : error);
            await ReleaseAsync();
            return error;
        }

        Cache.Counters.Add(Counter.ServerCommitQueue);
        var applied = NewTicket();
        lock (_mutex)
            _applied.Add(applied);
        await ReleaseAsync();
        return await applied.Task;
    }

    /// <summary>Opens this transaction's allocator lists, so that the trees can be changed.</summary>
    /// <returns>None; NoSpace; or a read error.</returns>
    public async ValueTask<FsError> OpenAsync()
    {
        if (_allocator is not null)
            return FsError.None;
        var (error, allocator, fault) = await ListAllocator.OpenAsync(
            Cache,
            Writer,
            _super.ServerMetaAvail[_active],
            _super.ServerMetaFreed[_active],
            CancellationToken.None);
        if (allocator is null)
        {
            Fault = fault;
            return error;
        }

        _allocator = allocator;
        _reserving = new ReservingAllocator(allocator) { ReserveBlocks = CommitReserve };
        _extents = new ExtentAllocator(Cache, Writer, _reserving);
        _lists = new ListTransfer(Cache, Writer, _reserving, _extents) { Freed = FreedMeta };
        _trees = new BtreeWriter(Cache, Writer, _reserving);
        _availAtOpen = allocator.AvailableBlocks;
        _roomAtOpen = allocator.FreedListSlots;
        return FsError.None;
    }

    /// <summary>Blocks allocated or freed since the lists were opened, whichever is more. Holder only.</summary>
    public int UsedBlocks() => _allocator is null
        ? 0
        : Math.Max(_availAtOpen - _allocator.AvailableBlocks, _roomAtOpen - _allocator.FreedListSlots);

    /// <summary>The open transaction's allocators and tree writer. Holder only, after
    /// <see cref="OpenAsync"/>.</summary>
    public (IBlockAllocator Blocks, ExtentAllocator Extents, ListTransfer Lists, BtreeWriter Trees) Tools()
    {
        Invariant.Require(_allocator is not null);
        return (_reserving!, _extents!, _lists!, _trees!);
    }

    /// <summary>Stops: waiting requests fail with Isolated, and uncommitted changes are dropped.</summary>
    /// <remarks>Call once. No holder is admitted afterward.</remarks>
    public async ValueTask StopAsync()
    {
        TaskCompletionSource<FsError>? ticket = null;
        lock (_mutex)
        {
            _isStopped = true;
            DismissWaiting();
            if (_isHeld)
            {
                ticket = NewTicket();
                _waiting.Enqueue(ticket);
            }

            _isHeld = true;
        }

        if (ticket is not null)
            _ = await ticket.Task;
        lock (_mutex)
            DismissApplied(FsError.Isolated);
        if (_broken.Task.IsCompleted)
            return;
        CloseTransaction();
        Writer.Forget();
    }

    /// <summary>Frees memory after <see cref="StopAsync"/>. After an internal error, leaves that to the GC.</summary>
    public void Dispose()
    {
        if (_broken.Task.IsCompleted)
            return;
        Writer.Dispose();
        Cache.Dispose();
        _superPool.Return(_superBlock);
        _superPool.Dispose();
    }

    // Continuations run asynchronously, because tickets are completed in the middle of releasing the hold.
    private static TaskCompletionSource<FsError> NewTicket() =>
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    private ValueTask<FsError> AcquireAsync(CancellationToken cancellationToken)
    {
        TaskCompletionSource<FsError> ticket;
        lock (_mutex)
        {
            if (_isStopped)
                return new(FsError.Isolated);
            if (!_isHeld)
            {
                _isHeld = true;
                return new(FsError.None);
            }

            ticket = NewTicket();
            _waiting.Enqueue(ticket);
        }

        return WaitAsync(ticket, cancellationToken);
    }

    private static async ValueTask<FsError> WaitAsync(
        TaskCompletionSource<FsError> ticket, CancellationToken cancellationToken)
    {
        await using var registration = cancellationToken.UnsafeRegister(
            static state => ((TaskCompletionSource<FsError>)state!).TrySetResult(FsError.Cancelled), ticket);
        return await ticket.Task;
    }

    // Commits if a commit is due, then admits the next holder.
    private async ValueTask ReleaseAsync()
    {
        while (true)
        {
            lock (_mutex)
            {
                bool mayEnter = _applied.Count == 0 || HasSpace();
                while (mayEnter && _waiting.TryDequeue(out var next))
                {
                    if (next.TrySetResult(FsError.None))
                        return;
                }

                if (_isStopped)
                    DismissApplied(FsError.Isolated);
                if (_applied.Count == 0)
                {
                    if (_waiting.Count > 0)
                        continue;
                    _isHeld = false;
                    return;
                }
            }

            _ = await CommitAsync(isStarved: false);
        }
    }

    // An assertion failed: the in-memory state cannot be trusted, and nothing more may be written.
    private void Break()
    {
        lock (_mutex)
        {
            _isStopped = true;
            DismissWaiting();
            DismissApplied(FsError.Isolated);
            _isHeld = false;
        }

        _ = _broken.TrySetResult();
    }

    private void DismissWaiting()
    {
        while (_waiting.TryDequeue(out var ticket))
            _ = ticket.TrySetResult(FsError.Isolated);
    }

    private void DismissApplied(FsError error)
    {
        foreach (var ticket in _applied)
            _ = ticket.TrySetResult(error);
        _applied.Clear();
    }

    // Whether there is capacity for one more holder and the commit after it.
    private bool HasSpace()
    {
        int blocks = (int)Math.Clamp(_super.TotalMetaBlocks / 8, MinCapacity, 2 * HoldBlocks);
        int avail = _allocator?.AvailableBlocks ?? (int)_super.ServerMetaAvail[_active].FirstNr.Value - 2;
        int capacity = _allocator?.FreedListSlots ?? CapacityOf(_super.ServerMetaFreed[_active]);
        return avail >= blocks && capacity >= blocks && Writer.DirtyCapacity >= blocks;
    }

    // A nearly full head block of the freed list is rotated: an empty block is linked in front of it.
    private static int CapacityOf(in AllocListHead freed)
    {
        int capacity = FormatConstants.ListBlockEntries - (int)freed.FirstNr.Value;
        bool isRotated = freed.Ref.IsNone || capacity < ListAllocator.RotateBelowSlots;
        return (isRotated ? FormatConstants.ListBlockEntries : capacity) - 2;
    }

    // Commits until a holder fits. Each commit refills one list with blocks that an earlier one freed.
    private async ValueTask<FsError> MakeSpaceAsync()
    {
        for (int round = 0; round < RefillCommits; round++)
        {
            if (HasSpace())
                return FsError.None;
            if (!IsDirty)
            {
                UseFullerLists();
                if (HasSpace())
                    return FsError.None;
                var opened = await OpenAsync();
                if (opened != FsError.None)
                    return opened;
            }

            var error = await CommitAsync(isStarved: true);
            if (error != FsError.None)
                return error;
        }

        return HasSpace() ? FsError.None : FsError.NoSpace;
    }

    // The active pair of lists is not recorded on disk, and startup would also choose the fuller one.
    private void UseFullerLists()
    {
        if (_super.ServerMetaAvail[1 - _active].FirstNr > _super.ServerMetaAvail[_active].FirstNr)
            _active = 1 - _active;
    }

    // Holder only. Every ticket in _applied receives the result.
    private async ValueTask<FsError> CommitAsync(bool isStarved)
    {
        var error = FsError.None;
        if (!_isFrozen && IsDirty)
        {
            error = await PrepareAsync(isStarved);
            if (error != FsError.None)
            {
                Abort(error);
                return error;
            }

            _isFrozen = true;
        }

        if (_isFrozen)
        {
            Cache.Counters.Add(Counter.ServerCommitWorker);
            error = await WriteOutAsync();
            if (error == FsError.None)
                Publish();
        }

        lock (_mutex)
            DismissApplied(error);
        return error;
    }

    // Final changes of a commit: prepares the idle lists for the next transaction, using this one's blocks.
    private async ValueTask<FsError> PrepareAsync(bool isStarved)
    {
        int other = OtherLists;
        _reserving!.ReserveBlocks = 0;
        bool isScarce = isStarved || _super.MetaAlloc[MetaAvail].TotalLen <= ReservedBlocks;
        bool isFreedDue = _super.ServerMetaFreed[other].TotalNr >= PortionBlocks;
        _nextResting = _resting;
        if (isFreedDue)
        {
            // Freed blocks are not reused until as many more have been freed, so that readers of older roots rarely
            // find them overwritten. After that they are preferred to blocks that were never used.
            var (error, freed, avail) = await _lists!.MoveFirstAsync(
                _super.MetaAlloc[MetaFreed], _super.MetaAlloc[MetaAvail], _resting, CancellationToken.None);
            if (error != FsError.None)
                return FailLists(error);
            _nextResting -= _super.MetaAlloc[MetaFreed].TotalLen - freed.TotalLen;
            _super.MetaAlloc[MetaFreed] = freed;
            _super.MetaAlloc[MetaAvail] = avail;
        }

        if (IsShort(_super.ServerMetaAvail[other], ListBlocks))
        {
            var (error, list, from) = await _lists!.FillAsync(
                _super.ServerMetaAvail[other],
                _super.MetaAlloc[MetaAvail],
                ListBlocks,
                CancellationToken.None);
            if (error != FsError.None)
                return FailLists(error);
            _super.ServerMetaAvail[other] = list;
            _super.MetaAlloc[MetaAvail] = from;
        }

        if (isScarce)
        {
            // Otherwise a list that only shrinks would run out before the blocks that it freed are drained.
            int surplus = (_allocator!.AvailableBlocks - (int)_super.ServerMetaAvail[other].FirstNr.Value) / 2;
            var (error, list) = await _lists!.ShareAsync(
                _super.ServerMetaAvail[other], surplus, CancellationToken.None);
            if (error != FsError.None)
                return FailLists(error);
            _super.ServerMetaAvail[other] = list;
        }

        if (isScarce || isFreedDue)
        {
            ulong before = _super.MetaAlloc[MetaFreed].TotalLen;
            var (error, list, into) = await _lists!.DrainAsync(
                _super.ServerMetaFreed[other], _super.MetaAlloc[MetaFreed], DrainBlocks, CancellationToken.None);
            if (error != FsError.None)
                return FailLists(error);
            _super.ServerMetaFreed[other] = list;
            _super.MetaAlloc[MetaFreed] = into;
            _nextResting += into.TotalLen - before;
        }

        _super.ServerMetaAvail[_active] = _allocator!.Avail;
        _super.ServerMetaFreed[_active] = _allocator.Freed;
        _super.Seq = Seq;
        _super.Header.Seq = _super.Header.Seq + 1;
        return FsError.None;
    }

    private FsError FailLists(FsError error)
    {
        Fault = _lists!.Fault;
        return error;
    }

    private async ValueTask<FsError> WriteOutAsync()
    {
        // The releasing thread may be delivering messages, which must not wait for disk I/O.
        await Task.Yield();
        var meta = _meta.Blocking;
        var error = await Writer.WriteAllAsync(CancellationToken.None);

        // Kernel-module mounts neither flush their blocks nor write them through the cache.
        if (error == FsError.None)
        {
            error = MayHaveLinux()
                ? await meta.FlushAsync(CancellationToken.None)
                : await meta.FlushOwnWritesAsync(CancellationToken.None);
        }

        if (error != FsError.None)
            return error;
        var block = _superBlock.Memory[..FormatConstants.SmallBlockBytes];
        block.Span.Clear();
        Disk.Ref<SuperBlock>(block.Span) = _super;
        error = await SmallBlocks.WriteAsync(meta, FormatConstants.SuperBlkno, block, CancellationToken.None);
        return error == FsError.None ? await meta.FlushOwnWritesAsync(CancellationToken.None) : error;
    }

    private void Publish()
    {
        CloseTransaction();
        Writer.MoveTo(Cache);
        _isFrozen = false;
        _stable = new LeaderState(_super, Logs, Clients);
        _active = 1 - _active;
        _resting = _nextResting;
        ulong avail = _super.MetaAlloc[MetaAvail].TotalLen;
        if (avail < 2 * ReservedBlocks && _super.MetaAlloc[MetaFreed].TotalLen > avail)
        {
            _metaAvail = MetaFreed;
            _resting = 0;
        }
    }

    private void Abort(FsError error)
    {
        CloseTransaction();
        Writer.Forget();
        _super = _stable.Super;
        Logs = _stable.Logs;
        Clients = _stable.Clients;
        lock (_mutex)
            DismissApplied(error);
    }

    private void CloseTransaction()
    {
        _trees?.Dispose();
        _extents?.Dispose();
        _trees = null;
        _extents = null;
        _lists = null;
        _reserving = null;
        _allocator = null;
    }
}
