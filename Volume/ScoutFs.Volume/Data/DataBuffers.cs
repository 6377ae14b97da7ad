using System;
using System.Collections.Generic;
using System.Linq;
using System.Numerics;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Data;

/// <summary>Write-back buffers for file data, indexed by block number on the data device.</summary>
/// <remarks>
/// <para>A chunk covers 64 KiB (16 blocks) of the device. It holds dirty blocks, and clean ones that were loaded for a
/// partial write. Background writeback starts once enough is dirty and then keeps up with the writers. A commit writes
/// the rest and flushes.</para>
/// <para>Every block and every load belongs to an inode, and exists only while the mount has that inode's write lock
/// (<see cref="DropInodes"/>).</para>
/// <para>A block may change while it is being written: it stays dirty and is written again.</para>
/// <para>A device that fails a flush may have lost every write since the last successful flush, and reports that only
/// once. Data written from the start of a sync is therefore retained until it is flushed, so that it can be rewritten.
/// Data written earlier in the background cannot be rewritten. If there is any, a failed flush isolates the mount
/// anyway, so nothing is retained and writers need not wait for the flush.</para>
/// <para>One sync runs at a time, for a commit or for an fsync, and covers everything that was dirty when it began.
/// Later callers wait and share the next sync.</para>
/// <para>Guarded by the mount-wide lock unless noted otherwise. As a prerequisite, it waits for free buffers.</para>
/// </remarks>
public sealed class DataBuffers : IDataWriteback, IPrerequisite, IDisposable
{
    /// <summary>Blocks of 4 KiB in a chunk.</summary>
    public const int ChunkBlocks = FormatConstants.LargeBlockBytes / FormatConstants.SmallBlockBytes;

    // Limits on in-flight writes, which otherwise take 3/4 of the buffers: 8 MiB, or about as many single blocks as a
    // database fsync often has; and 128 MiB.
    private const int MinWritingChunks = 8 * WritebackRun.MaxChunks;
    private const int MaxWritingChunks = 2048;

    // Dirty chunks needed to start background writeback: 16 MiB, so that data that is soon changed again or deleted is
    // never written, or 2 MiB if a sync will soon wait for it.
    private const int BeginChunks = 256;
    private const int EagerChunks = 32;

    private readonly Lock _gate;
    private readonly IBlockDevice _device;
    private readonly BlockPool _pool;
    private readonly WritebackWindow _window;
    private readonly Dictionary<ulong, BufferChunk> _chunks = [];
    private readonly Stack<BufferChunk> _spare = [];

    // Every chunk with dirty blocks, and some that had them.
    private readonly List<BufferChunk> _dirty = [];
    private readonly List<PendingLoad> _loads = [];
    private readonly List<BufferFill> _fills = [];
    private Task<FsError>? _writing;
    private TaskCompletionSource<FsError>? _syncing;
    private TaskCompletionSource<FsError>? _buffersFreed;

    // Background writeback is waiting for a write, and could start further ones.
    private TaskCompletionSource? _dirtied;
    private int _wakeAtChunks;

    // Writes have completed that no flush covers yet.
    private bool _mustFlush;

    // Set from the start of a sync until a flush succeeds.
    private bool _isSyncing;

    // A sync has paused background writeback until its own writes have completed.
    private bool _isWaiting;

    // Data was written and evicted since the last successful flush, so it cannot be rewritten.
    private bool _hasDropped;
    private bool _hasDroppedSinceFlushBegan;
    // A commit writes everything, including the blocks that only a commit should write (_hasLate).
    private bool _isCommitting;
    private bool _hasLate;
    private volatile bool _isStopped;

    /// <summary>Creates empty buffers.</summary>
    /// <param name="gate">The mount-wide lock.</param>
    /// <param name="device">Data device.</param>
    /// <param name="capacityBytes">Memory, at least 1 MiB.</param>
    /// <param name="time">Clock.</param>
    /// <param name="advise">Receives the address and size of that memory before its first use.</param>
    public DataBuffers(
        Lock gate, IBlockDevice device, long capacityBytes, TimeProvider time, Action<nint, long>? advise = null)
    {
        Invariant.Require(capacityBytes >= 1 << 20);
        _gate = gate;
        _device = device;
        _window = new WritebackWindow(time);
        _pool = new BlockPool((int)(capacityBytes / BlockPool.BlockBytes), advise);
    }

    /// <summary>The data device.</summary>
    public IBlockDevice Device => _device;

    /// <summary>Called with the reason when the device may have lost data that is no longer buffered. The mount-wide
    /// lock is not held.</summary>
    public Action<string>? OnLost { get; set; }

    /// <summary>Number of chunks that can be dirtied without waiting.</summary>
    public int FreeChunks => _pool.CapacityBlocks - _chunks.Count;

    /// <summary>Memory used by buffered data, in bytes.</summary>
    public long MemoryBytes => (long)_chunks.Count * BlockPool.BlockBytes;

    /// <summary>Incremented by every change of file data.</summary>
    public long WriteStamp { get; private set; }

    /// <summary>Changes up to this stamp are durable.</summary>
    public long FlushedStamp { get; private set; }

    /// <summary>Largest write, in bytes, that fits in the buffers however scattered its blocks are.</summary>
    public int MaxWriteBytes => _pool.CapacityBlocks / 2 * FormatConstants.SmallBlockBytes;

    private int ChunksToBegin => Math.Min(_pool.CapacityBlocks / 4, _window.IsEager ? EagerChunks : BeginChunks);

    private int ChunksToContinue => ChunksToBegin / 4;

    // Whether written data is retained, so that it can be rewritten if the flush fails.
    private bool IsKeeping => _isSyncing && !_hasDropped && !_device.IsWriteThrough;

    /// <summary>Gets the data of a block if it is buffered.</summary>
    public bool TryGet(ulong blkno, out ReadOnlySpan<byte> block)
    {
        if (_chunks.TryGetValue(blkno / ChunkBlocks, out var chunk) && ((chunk.Held >> IndexOf(blkno)) & 1) != 0)
        {
            chunk.WaitForFill(1 << IndexOf(blkno));
            block = chunk.Blocks(blkno, 1);
            return true;
        }

        block = default;
        return false;
    }

    /// <summary>Counts the consecutive blocks that are not buffered and must be read from the device.</summary>
    /// <param name="blkno">First block.</param>
    /// <param name="maxBlocks">Maximum number of blocks to count.</param>
    public ulong CountAbsent(ulong blkno, ulong maxBlocks)
    {
        if (_chunks.Count == 0)
            return maxBlocks;
        for (ulong at = blkno; at < blkno + maxBlocks; at = ((at / ChunkBlocks) + 1) * ChunkBlocks)
        {
            if (!_chunks.TryGetValue(at / ChunkBlocks, out var chunk))
                continue;
            int held = chunk.Held >> IndexOf(at);
            if (held != 0)
                return Math.Min(maxBlocks, at - blkno + (ulong)BitOperations.TrailingZeroCount(held));
        }

        return maxBlocks;
    }

    /// <summary>Marks a block dirty and returns its buffer for the caller to fill or modify.</summary>
    /// <remarks>The caller must have checked <see cref="FreeChunks"/>. The data is undefined unless the block was
    /// already buffered.</remarks>
    public Span<byte> Dirty(ulong ino, ulong blkno) => Dirty(ino, blkno, 1, fill: null);

    /// <summary>Like the other overload, for as many consecutive blocks as are in the same chunk.</summary>
    /// <param name="ino">The inode that maps the blocks.</param>
    /// <param name="blkno">First block.</param>
    /// <param name="maxBlocks">Maximum number of blocks.</param>
    /// <param name="fill">The copies that the caller has deferred, or null.</param>
    /// <returns>The buffer of at least one block.</returns>
    internal Span<byte> Dirty(ulong ino, ulong blkno, ulong maxBlocks, BufferFill? fill)
    {
        WriteStamp++;
        var blocks = Hold(ino, blkno, maxBlocks, fill, out var chunk, out ushort bits);
        MarkDirty(chunk, bits, WriteStamp);
        return blocks;
    }

    /// <summary>Gets an empty list of copies, which the attempt must defer.</summary>
    internal BufferFill BeginFill()
    {
        foreach (var idle in _fills)
        {
            if (idle.TryBegin())
                return idle;
        }

        _fills.Add(new BufferFill());
        return BeginFill();
    }

    /// <summary>Adds a copy into blocks that <c>Dirty</c> has just returned.</summary>
    /// <param name="fill">From <see cref="BeginFill"/>.</param>
    /// <param name="blkno">First block.</param>
    /// <param name="skipBytes">Offset in that block.</param>
    /// <param name="source">The bytes.</param>
    internal void AddToFill(BufferFill fill, ulong blkno, int skipBytes, ReadOnlyMemory<byte> source) => fill.Add(
        _chunks[blkno / ChunkBlocks], (IndexOf(blkno) * FormatConstants.SmallBlockBytes) + skipBytes, source);

    /// <summary>Registers a device read of a block, in the attempt that has found it mapped by the inode. Pass the
    /// result to <see cref="EndLoad"/>.</summary>
    internal PendingLoad BeginLoad(ulong ino, ulong blkno)
    {
        var load = new PendingLoad(ino, blkno);
        _loads.Add(load);
        return load;
    }

    /// <summary>Buffers a block that was read, unless it changed during the read and must be read again.</summary>
    /// <param name="load">From <see cref="BeginLoad"/>.</param>
    /// <param name="contents">The block's data; empty if the read failed.</param>
    internal void EndLoad(PendingLoad load, ReadOnlySpan<byte> contents)
    {
        _ = _loads.Remove(load);
        if (!load.IsOutdated && !contents.IsEmpty && !TryGet(load.Blkno, out _) && FreeChunks > 0)
            contents.CopyTo(Hold(load.Ino, load.Blkno, 1, fill: null, out _, out _));
    }

    /// <summary>Prevents the loads of an inclusive range of inodes from buffering their blocks.</summary>
    internal void OutdateLoads(ulong firstIno, ulong lastIno)
    {
        foreach (var load in _loads)
            load.IsOutdated |= load.Ino >= firstIno && load.Ino <= lastIno;
    }

    /// <summary>Drops the blocks and loads of an inclusive range of inodes, whose changes must be committed.</summary>
    internal void DropInodes(ulong firstIno, ulong lastIno)
    {
        OutdateLoads(firstIno, lastIno);
        foreach (var chunk in _chunks.Values)
        {
            int blocks = chunk.HeldFor(firstIno, lastIno);
            Invariant.Require((blocks & (chunk.Dirty | chunk.Writing | chunk.Unflushed)) == 0);
            chunk.Held &= (ushort)~blocks;
            if (chunk.Held == 0)
                RemoveIfIdle(chunk);
        }
    }

    /// <summary>Whether an inclusive range of inodes has a block or a load, for tests of lock releases.</summary>
    internal bool HasInodes(ulong firstIno, ulong lastIno) =>
        _chunks.Values.Any(chunk => chunk.HeldFor(firstIno, lastIno) != 0)
        || _loads.Exists(load => !load.IsOutdated && load.Ino >= firstIno && load.Ino <= lastIno);

    /// <summary>Drops buffered blocks that were freed and are not visible in the last commit.</summary>
    public void Discard(ulong blkno, ulong count)
    {
        ulong end = blkno + count;
        if (_chunks.Count == 0)
            return;
        if (count / ChunkBlocks > (ulong)_chunks.Count)
        {
            foreach (var chunk in _chunks.Values)
                Discard(chunk, Math.Max(blkno, chunk.First), Math.Min(end, chunk.First + ChunkBlocks));
            RemoveIdle();
            return;
        }

        for (ulong at = blkno; at < end;)
        {
            ulong next = Math.Min(end, ((at / ChunkBlocks) + 1) * ChunkBlocks);
            if (_chunks.TryGetValue(at / ChunkBlocks, out var chunk))
            {
                Discard(chunk, at, next);
                RemoveIfIdle(chunk);
            }

            at = next;
        }
    }

    /// <summary>Calls <see cref="WritebackWindow.Admit"/>.</summary>
    internal PendingEvent? AdmitStream(int bytes, ref long ticket, bool isShared) => _window.Admit(
        _chunks.Count, bytes, !_isStopped && (_writing is not null || _syncing is not null), ref ticket, isShared);

    /// <summary>Starts background writeback if enough is dirty.</summary>
    public void Kick()
    {
        if (_writing is null && !_isWaiting && _chunks.Count >= ChunksToBegin)
            _writing = WriteOutAsync();
        else if (_dirtied is not null && _dirty.Count >= _wakeAtChunks)
            _ = _dirtied.TrySetResult();
    }

    /// <summary>Prevents further writes from starting, because the mount is isolated.</summary>
    public void Stop()
    {
        _isStopped = true;
        NotifyFreed(FsError.Isolated);
    }

    /// <summary>Waits for in-flight writes after <see cref="Stop"/>. Call without the mount-wide lock.</summary>
    public async ValueTask DrainAsync()
    {
        while (true)
        {
            Task<FsError>? running;
            lock (_gate)
                running = _syncing?.Task ?? _writing;
            if (running is null)
                return;
            _ = await running;
        }
    }

    /// <inheritdoc/>
    public async ValueTask<FsError> FlushAsync(CancellationToken cancellationToken)
    {
        long stamp;
        bool hasLate;
        lock (_gate)
        {
            // Evict clean blocks too: once this commit is durable, other mounts can allocate those that were freed.
            RemoveIdle();
            _isCommitting = true;
            (hasLate, _hasLate) = (_hasLate, false);
            stamp = hasLate ? ++WriteStamp : WriteStamp;
        }

        var error = await SyncAsync(stamp, takesThread: false, cancellationToken);
        lock (_gate)
        {
            _isCommitting = false;
            _hasLate |= hasLate && error != FsError.None;
        }

        return error;
    }

    /// <summary>Defers a dirty block to the next commit, so that an unrelated sync does not write it. The block lacks
    /// data that is still visible in the last commit.</summary>
    public void WriteWithCommit(ulong blkno)
    {
        _chunks[blkno / ChunkBlocks].Late |= (ushort)(1 << IndexOf(blkno));
        _hasLate = true;
    }

    /// <summary>Makes changes of file data durable. Call without the mount-wide lock.</summary>
    /// <param name="stamp">Write stamp of the last change to cover.</param>
    /// <param name="takesThread">True if the sync may block the calling thread.</param>
    /// <param name="cancellationToken">Cancels the wait, but not the sync.</param>
    /// <returns>None on success; Isolated if data was lost; otherwise the first error, and the call may be
    /// retried.</returns>
    public async ValueTask<FsError> SyncAsync(long stamp, bool takesThread, CancellationToken cancellationToken)
    {
        while (true)
        {
            TaskCompletionSource<FsError> syncing;
            bool isOurs;
            lock (_gate)
            {
                if (stamp <= FlushedStamp)
                    return FsError.None;
                isOurs = _syncing is null;
                syncing = _syncing ??= new TaskCompletionSource<FsError>(
                    TaskCreationOptions.RunContinuationsAsynchronously);
            }

            // Other callers share this sync, so it continues even if this caller is canceled.
            if (isOurs)
                _ = SyncOnceAsync(syncing, takesThread);
            var error = await syncing.Task.OrCancelledAsync(cancellationToken);
            if (error != FsError.None)
                return error;
        }
    }

    /// <inheritdoc/>
    public async ValueTask<FsError> ResolveAsync(CancellationToken cancellationToken)
    {
        Task<FsError> freed;
        lock (_gate)
        {
            // Only the operation knows how many buffers it needs. Wake it when any are freed, or now if all are free.
            if (_chunks.Count == 0)
                return FsError.None;
            if ((!IsKeeping && !_isWaiting) || _isStopped)
                _writing ??= WriteOutAsync();
            _buffersFreed ??= new TaskCompletionSource<FsError>(TaskCreationOptions.RunContinuationsAsynchronously);
            freed = _buffersFreed.Task;
        }

        return await freed.OrCancelledAsync(cancellationToken);
    }

    /// <summary>Frees the memory. Call after <see cref="DrainAsync"/>.</summary>
    public void Dispose()
    {
        foreach (var chunk in _chunks.Values.Concat(_spare))
        {
            chunk.WaitForFill();
            _pool.Return(chunk.Memory);
        }

        _chunks.Clear();
        _spare.Clear();
        _pool.Dispose();
    }

    private Span<byte> Hold(
        ulong ino, ulong blkno, ulong maxBlocks, BufferFill? fill, out BufferChunk chunk, out ushort bits)
    {
        ulong number = blkno / ChunkBlocks;
        if (!_chunks.TryGetValue(number, out chunk!))
        {
            Invariant.Require(FreeChunks > 0);
            chunk = _spare.TryPop(out var spare) ? spare : new BufferChunk(_pool.TryRent()!);
            (chunk.Number, chunk.Held, chunk.Late, chunk.Flushing) = (number, 0, 0, 0);
            _chunks.Add(number, chunk);
        }

        int count = (int)Math.Min(maxBlocks, (ulong)(ChunkBlocks - IndexOf(blkno)));
        bits = (ushort)(((1 << count) - 1) << IndexOf(blkno));

        // The extents of a corrupt file can map one block twice, and the caller must not wait for its own copy.
        if (chunk.IsFilling(bits))
            fill?.CopyAll();
        chunk.WaitForFill(bits);
        chunk.Held |= bits;
        chunk.SetInode(blkno, count, ino);
        return chunk.Blocks(blkno, count);
    }

    // Blocks that must be written again have no stamp, so every sync covers them.
    private void MarkDirty(BufferChunk chunk, int blocks, long stamp = 0)
    {
        chunk.DirtySince = chunk.Dirty == 0 ? stamp : Math.Min(chunk.DirtySince, stamp);
        chunk.Dirty |= (ushort)blocks;
        if (!chunk.IsListed)
            _dirty.Add(chunk);
        chunk.IsListed = true;
    }

    private static int IndexOf(ulong blkno) => (int)(blkno % ChunkBlocks);

    private static void Discard(BufferChunk chunk, ulong from, ulong end)
    {
        if (from < end)
            chunk.WaitForFill();
        for (ulong blkno = from; blkno < end; blkno++)
        {
            ushort mask = (ushort)~(1 << IndexOf(blkno));
            chunk.Dirty &= mask;
            chunk.Late &= mask;
            chunk.Held &= mask;
            chunk.Unflushed &= mask;
            chunk.Flushing &= mask;
        }
    }

    private void RemoveIfIdle(BufferChunk chunk)
    {
        if (chunk.Dirty != 0 || chunk.Unflushed != 0 || chunk.WritesInFlight > 0)
            return;
        bool wasInUse = _chunks.Remove(chunk.Number);
        Invariant.Require(wasInUse);
        _spare.Push(chunk);
    }

    // Also evicts clean blocks.
    private void RemoveIdle()
    {
        foreach (var chunk in _chunks.Values)
            RemoveIfIdle(chunk);
    }

    private async Task SyncOnceAsync(TaskCompletionSource<FsError> syncing, bool takesThread)
    {
        if (!takesThread)
            await Task.Yield();
        try
        {
            var error = await WriteAndFlushAsync();
            lock (_gate)
            {
                _syncing = null;
                NotifyFreed(FsError.None);
            }

            _ = syncing.TrySetResult(error);
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            lock (_gate)
                _syncing = null;

            // Its chunks would stay in flight, and later syncs would skip them.
            OnLost?.Invoke("Internal error while syncing file data: " + exception);
            _ = syncing.TrySetException(exception);
        }
    }

    private async ValueTask<FsError> WriteAndFlushAsync()
    {
        var (error, stamp) = await WriteAllDirtyAsync();
        bool mustFlush;
        lock (_gate)
        {
            if (error != FsError.None || _isStopped)
                return error.Or(FsError.Isolated);

            // This flush need not cover writes that complete from now on.
            mustFlush = _mustFlush;
            _mustFlush = _hasDroppedSinceFlushBegan = false;
            foreach (var chunk in _chunks.Values)
                chunk.Flushing = chunk.Unflushed;
        }

        error = mustFlush ? await _device.Blocking.FlushOwnWritesAsync(CancellationToken.None) : FsError.None;
        bool isLost;
        lock (_gate)
        {
            isLost = error != FsError.None && _hasDropped;
            if (error == FsError.None)
                EndFlush(stamp);
            else
                EndFailedFlush();
        }

        if (!isLost)
            return error;
        OnLost?.Invoke(
            $"The data device {_device.Name} failed to flush file data that it had accepted: "
            + $"{FsErrorTable.TextOf(error)}. Writes since the last commit are lost; "
            + "the last committed state is intact. Check the device, then mount again.");
        return FsError.Isolated;
    }

    // Writes the blocks that were dirty at the call, so that the sync does not wait for writes that arrive later.
    private async ValueTask<(FsError Error, long Stamp)> WriteAllDirtyAsync()
    {
        var chunks = new List<BufferChunk>();
        var writes = new Queue<(Task<FsError> Task, int Chunks)>();
        long stamp;
        Task<FsError>? background;
        lock (_gate)
        {
            _window.OnSync();
            (stamp, background) = (WriteStamp, _writing);
            (_isSyncing, _isWaiting) = (true, background is not null);
            TakeDirty(chunks, 1, stamp);
        }

        var error = await WriteRunsAsync(chunks, writes, mayBlock: background is null);
        if (background is not null)
        {
            // Then take the chunks that background writeback had in flight, or failed to write.
            _ = await background;
            lock (_gate)
                TakeDirty(chunks, 1, stamp);
            error = error.Or(await WriteRunsAsync(chunks, writes, mayBlock: true));
        }

        while (writes.TryDequeue(out var write))
            error = error.Or(await write.Task);
        lock (_gate)
        {
            _isWaiting = false;
            if (error == FsError.None && stamp != WriteStamp)
                Kick();
        }

        return (error, stamp);
    }

    // Evicts the flushed blocks, and also those that were written during the flush.
    private void EndFlush(long stamp)
    {
        FlushedStamp = stamp;
        _hasDropped = _hasDroppedSinceFlushBegan;
        _isSyncing = false;
        foreach (var chunk in _chunks.Values)
        {
            _hasDropped |= (chunk.Unflushed & ~chunk.Flushing) != 0;

            // Also in a chunk that stays: a block that was moved to another file would outlast that file's lock.
            chunk.Held &= (ushort)(chunk.Dirty | chunk.Writing);
            chunk.Unflushed = 0;
            chunk.Flushing = 0;
        }

        RemoveIdle();
        NotifyFreed(FsError.None);
    }

    // Redirties every block that may have been lost, including those in flight.
    private void EndFailedFlush()
    {
        _mustFlush = true;
        foreach (var chunk in _chunks.Values)
        {
            MarkDirty(chunk, chunk.Unflushed | (chunk.Writing & chunk.Held));
            chunk.Unflushed = 0;
            chunk.Flushing = 0;
        }
    }

    // Call with the mount-wide lock held. No buffers become free while written data is retained.
    private void NotifyFreed(FsError error)
    {
        _window.WakeStreams();
        if (IsKeeping && error == FsError.None)
            return;
        _ = _buffersFreed?.TrySetResult(error);
        _buffersFreed = null;
    }

    // Writes the dirty chunks and continues while enough new ones appear. Started with the mount-wide lock held.
    private async Task<FsError> WriteOutAsync()
    {
        await Task.Yield();
        try
        {
            return await WriteWhileDirtyAsync();
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            OnLost?.Invoke("Internal error while writing file data: " + exception);
            throw;
        }
    }

    private async Task<FsError> WriteWhileDirtyAsync()
    {
        var writes = new Queue<(Task<FsError> Task, int Chunks)>();
        var chunks = new List<BufferChunk>();
        var result = FsError.None;
        for (bool isFirst = true; result == FsError.None; isFirst = false)
        {
            TaskCompletionSource? dirtied;
            lock (_gate)
            {
                // A sync that waits for this writeback takes the remaining chunks itself.
                if (_isWaiting)
                    chunks.Clear();
                else
                    TakeDirty(chunks, isFirst ? 1 : ChunksToContinue, syncStamp: null);
                _wakeAtChunks = Math.Max(_dirty.Count, ChunksToContinue) + WritebackRun.MaxChunks;
                bool takesMore = chunks.Count == 0 && writes.Count > 0 && !_isWaiting;
                dirtied = _dirtied = takesMore ? new(TaskCreationOptions.RunContinuationsAsynchronously) : null;
            }

            if (chunks.Count > 0)
                result = await WriteRunsAsync(chunks, writes, mayBlock: false);
            else if (!writes.TryPeek(out var oldest))
                break;
            else if (dirtied is null || await Task.WhenAny(oldest.Task, InContextAsync(dirtied)) == oldest.Task)
                result = await writes.Dequeue().Task;
        }

        while (writes.TryDequeue(out var write))
            result = result.Or(await write.Task);
        lock (_gate)
        {
            result = _isStopped ? result.Or(FsError.Isolated) : result;
            RemoveIdle();
            _writing = null;

            // A running sync may have all the buffers in flight. It wakes the waiters itself.
            if (_syncing is null || result != FsError.None)
                NotifyFreed(result);
        }

        return result;
    }

    // WhenAny would resume on the thread pool, outside a simulation, if given a task with asynchronous continuations.
    private static async Task InContextAsync(TaskCompletionSource source) => await source.Task;

    // Skips chunks in flight: the device could reorder two writes of one block.
    private void TakeDirty(List<BufferChunk> chunks, int minChunks, long? syncStamp)
    {
        // Under buffer pressure, deferred blocks are written without waiting for a commit.
        bool takesLate = _isCommitting || _buffersFreed is not null || _chunks.Count > _pool.CapacityBlocks / 2;
        chunks.Clear();
        _ = _dirty.RemoveAll(static chunk => !(chunk.IsListed = chunk.Dirty != 0));
        foreach (var chunk in _dirty)
        {
            int taken = takesLate ? chunk.Dirty : chunk.Dirty & ~chunk.Late;
            bool isDue = syncStamp is { } stamp ? chunk.DirtySince <= stamp : !chunk.IsFilling();
            if (taken != 0 && chunk.WritesInFlight == 0 && isDue)
                chunks.Add(chunk);
        }

        if (chunks.Count < minChunks || _isStopped)
        {
            chunks.Clear();
            return;
        }

        foreach (var chunk in chunks)
        {
            // Hold one reference until all writes of the chunk have been started.
            chunk.WritesInFlight = 1;
            chunk.Writing = (ushort)(takesLate ? chunk.Dirty : chunk.Dirty & ~chunk.Late);
            chunk.Dirty &= (ushort)~chunk.Writing;
            chunk.Late &= (ushort)~chunk.Writing;
        }
    }

    // Starts no more writes after the first error or after Stop.
    private async ValueTask<FsError> WriteRunsAsync(
        List<BufferChunk> chunks, Queue<(Task<FsError> Task, int Chunks)> writes, bool mayBlock)
    {
        var result = FsError.None;
        int writing = writes.Sum(static write => write.Chunks);
        int maxWriting = Math.Clamp(_pool.CapacityBlocks * 3 / 4, MinWritingChunks, MaxWritingChunks);
        var run = new WritebackRun();
        chunks.Sort(static (left, right) => left.Number.CompareTo(right.Number));
        foreach (var chunk in chunks)
        {
            chunk.WaitForFill(chunk.Writing);
            for (int i = 0; i < ChunkBlocks && result == FsError.None;)
            {
                int length = WritebackRun.NextLength(chunk.Writing, ref i);
                if (length == 0)
                    break;
                if (!run.IsFollowedBy(chunk.First + (ulong)i))
                {
                    writes.Enqueue((WriteAsync(_device, run), run.Chunks.Count));
                    writing += run.Chunks.Count;
                    run = new WritebackRun();
                    while (writing >= maxWriting)
                    {
                        var (write, count) = writes.Dequeue();
                        result = result.Or(await write);
                        writing -= count;
                    }

                    if (_isStopped)
                        result = FsError.Isolated;
                }

                run.Add(chunk, i, length);
                i += length;
            }
        }

        // A single write, as in the fsync of a small file, runs on this thread.
        var device = mayBlock && writes.Count == 0 ? _device.Blocking : _device;
        if (result == FsError.None && run.Chunks.Count > 0)
            writes.Enqueue((WriteAsync(device, run), run.Chunks.Count));
        lock (_gate)
        {
            foreach (var chunk in chunks)
                EndWrite(chunk, result);
        }

        return result;
    }

    private async Task<FsError> WriteAsync(IBlockDevice device, WritebackRun run)
    {
        long startedAt;
        lock (_gate)
        {
            startedAt = _window.BeginWrite(run.Bytes);
            foreach (var chunk in run.Chunks)
                chunk.WritesInFlight++;
        }

        var error = await device.WriteAsync(
            (long)run.Start * FormatConstants.SmallBlockBytes, run.Vector, CancellationToken.None);
        TaskCompletionSource<FsError>? freed = null;
        lock (_gate)
        {
            foreach (var chunk in run.Chunks)
                EndWrite(chunk, error);
            _window.EndWrite(run.Bytes, startedAt);
            if (error == FsError.None && !IsKeeping)
                (freed, _buffersFreed) = (_buffersFreed, null);
        }

        // Without the lock, because the woken thread may preempt this one.
        _ = freed?.TrySetResult(FsError.None);
        return error;
    }

    // After a chunk's last write, evicts the blocks that need not be retained. A failed write redirties its blocks.
    private void EndWrite(BufferChunk chunk, FsError error)
    {
        chunk.HasFailed |= error != FsError.None;
        if (--chunk.WritesInFlight > 0)
            return;
        if (chunk.HasFailed)
            MarkDirty(chunk, chunk.Writing & chunk.Held);
        else if (IsKeeping)
            chunk.Unflushed |= (ushort)(chunk.Writing & chunk.Held);
        else if ((chunk.Writing & chunk.Held & ~chunk.Dirty) != 0)
            _hasDropped = _hasDroppedSinceFlushBegan = true;
        _mustFlush = true;
        chunk.Flushing &= (ushort)~chunk.Writing;
        chunk.HasFailed = false;
        chunk.Writing = 0;
        chunk.Held = (ushort)(chunk.Dirty | chunk.Unflushed);
        foreach (var load in _loads)
            load.IsOutdated |= load.Blkno / ChunkBlocks == chunk.Number;
        RemoveIfIdle(chunk);
    }
}
