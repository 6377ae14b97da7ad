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

/// <summary>File data on its way to the data device, by the blocks it goes to (engine §5.6).</summary>
/// <remarks>
/// <para>A chunk is 64 KiB of the device, 16 blocks. It exists while one of its blocks is dirty or being written, so
/// nothing here outlives a commit and nothing can become outdated. Writing begins in the background once enough is
/// dirty, and then keeps up with whoever writes; a commit writes the rest and flushes.</para>
/// <para>A block may change while it is written: it stays dirty and is written again.</para>
/// <para>A device that fails to flush may have lost all that it took since the last good flush, and says so only once.
/// So what is written from the beginning of a sync on stays here until it is flushed, to be written again; what was
/// written in the background before is gone, and then the mount must not go on.</para>
/// <para>One sync runs at a time, for a commit or for the contents of files, and covers whatever was dirty when it
/// began to write. Whoever comes later waits for the next, together with all others.</para>
/// <para>Guarded by the mount's gate, except for what says otherwise. As a need it waits for room.</para>
/// </remarks>
public sealed class DataBuffers : IDataWriteback, IPrerequisite, IDisposable
{
    /// <summary>Blocks of 4 KiB in a chunk.</summary>
    public const int ChunkBlocks = FormatConstants.LargeBlockBytes / FormatConstants.SmallBlockBytes;

    private const int MaxVector = 16;

    // Under way at a time: 8 MiB, or as many single blocks as an fsync of a database often has.
    private const int MaxWritingChunks = 8 * MaxVector;

    // Dirty chunks that begin writing in the background, and that keep it going: 16 MiB, so that what is soon changed
    // again or deleted is not written at all, and 4 MiB.
    private const int BeginChunks = 256;
    private const int GoOnChunks = 64;

    private readonly Lock _gate;
    private readonly IBlockDevice _device;
    private readonly BlockPool _pool;
    private readonly Dictionary<ulong, Chunk> _chunks = [];
    private readonly List<Chunk> _work = [];
    private readonly List<PendingLoad> _loads = [];
    private Task<FsError>? _writing;
    private TaskCompletionSource<FsError>? _syncing;
    private TaskCompletionSource<FsError>? _room;

    // Writes have completed that no flush covers.
    private bool _mustFlush;

    // From the start of a sync until a flush is good: what is written stays.
    private bool _isKeeping;

    // A sync waits for what is written in the background to end.
    private bool _isWaiting;

    // Since the last good flush contents were written that are not here any more.
    private bool _hasDropped;
    // A commit writes everything; whether there is something that only it should write.
    private bool _isCommitting;
    private bool _hasLate;
    private volatile bool _isStopped;

    /// <summary>Creates empty buffers.</summary>
    /// <param name="gate">The mount's gate.</param>
    /// <param name="device">Data device.</param>
    /// <param name="capacityBytes">Memory, at least 1 MiB.</param>
    public DataBuffers(Lock gate, IBlockDevice device, long capacityBytes)
    {
        Invariant.Require(capacityBytes >= 1 << 20);
        _gate = gate;
        _device = device;
        _pool = new BlockPool((int)(capacityBytes / BlockPool.BlockBytes));
    }

    /// <summary>The data device.</summary>
    public IBlockDevice Device => _device;

    /// <summary>Called without the gate when the device has lost contents that nobody has any more, with the
    /// reason.</summary>
    public Action<string>? OnLost { get; set; }

    /// <summary>Chunks that can be made dirty without waiting.</summary>
    public int RoomChunks => _pool.CapacityBlocks - _chunks.Count;

    /// <summary>Memory of the contents that are not on the device yet, in bytes.</summary>
    public long MemoryBytes => (long)_chunks.Count * BlockPool.BlockBytes;

    /// <summary>Grows with every change of contents.</summary>
    public long WriteStamp { get; private set; }

    /// <summary>Changes up to this stamp are durable.</summary>
    public long FlushedStamp { get; private set; }

    /// <summary>Most bytes of one write for which there can be room, wherever its blocks lie.</summary>
    public int MaxWriteBytes => _pool.CapacityBlocks / 2 * FormatConstants.SmallBlockBytes;

    /// <summary>The contents of a block that is not on the device yet.</summary>
    public bool TryGet(ulong blkno, out ReadOnlySpan<byte> block)
    {
        if (_chunks.TryGetValue(blkno / ChunkBlocks, out var chunk) && ((chunk.Held >> IndexOf(blkno)) & 1) != 0)
        {
            block = chunk.Block(blkno);
            return true;
        }

        block = default;
        return false;
    }

    /// <summary>Blocks from one on that are not held here: they must be read from the device.</summary>
    /// <param name="blkno">First block.</param>
    /// <param name="most">Blocks of interest.</param>
    public ulong CountAbsent(ulong blkno, ulong most)
    {
        if (_chunks.Count == 0)
            return most;
        for (ulong at = blkno; at < blkno + most; at = ((at / ChunkBlocks) + 1) * ChunkBlocks)
        {
            if (!_chunks.TryGetValue(at / ChunkBlocks, out var chunk))
                continue;
            int held = chunk.Held >> IndexOf(at);
            if (held != 0)
                return Math.Min(most, at - blkno + (ulong)BitOperations.TrailingZeroCount(held));
        }

        return most;
    }

    /// <summary>Makes a block dirty; the caller fills it, or changes it when it was held.</summary>
    /// <remarks>The caller has checked <see cref="RoomChunks"/>. A block that was not held is undefined.</remarks>
    public Span<byte> Dirty(ulong blkno) => Dirty(blkno, 1);

    /// <summary>Makes blocks dirty as <see cref="Dirty(ulong)"/> does, as many of them as lie together here.</summary>
    /// <returns>Contents of at least one block.</returns>
    public Span<byte> Dirty(ulong blkno, ulong most)
    {
        WriteStamp++;
        var blocks = Hold(blkno, most, out var chunk, out ushort bits);
        chunk.Dirty |= bits;
        return blocks;
    }

    /// <summary>Notes that a block is read from the device, to be given to <see cref="EndLoad"/>.</summary>
    internal PendingLoad BeginLoad(ulong blkno)
    {
        var load = new PendingLoad(blkno);
        _loads.Add(load);
        return load;
    }

    /// <summary>Keeps what was read, unless the block has changed meanwhile: then it must be read again.</summary>
    /// <param name="load">From <see cref="BeginLoad"/>.</param>
    /// <param name="contents">The block; empty when it could not be read.</param>
    internal void EndLoad(PendingLoad load, ReadOnlySpan<byte> contents)
    {
        _ = _loads.Remove(load);
        if (!load.IsOutdated && !contents.IsEmpty)
            PutClean(load.Blkno, contents);
    }

    /// <summary>Forgets blocks that were freed and that the last commit does not show.</summary>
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

    /// <summary>Starts writing in the background when enough is dirty.</summary>
    public void Kick()
    {
        if (_writing is null && !_isWaiting && _chunks.Count >= Math.Min(_pool.CapacityBlocks / 4, BeginChunks))
            _writing = WriteOutAsync();
    }

    /// <summary>Lets no more writes begin: the mount is cut off.</summary>
    public void Stop()
    {
        _isStopped = true;
        NotifyRoom(FsError.Isolated);
    }

    /// <summary>Waits for writes under way after <see cref="Stop"/>; without the gate.</summary>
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
        lock (_gate)
        {
            // Clean contents, too, go with every commit.
            RemoveIdle();
            _isCommitting = true;
            stamp = _hasLate ? ++WriteStamp : WriteStamp;
        }

        var error = await SyncAsync(stamp, takesThread: false, cancellationToken);
        lock (_gate)
        {
            _isCommitting = false;
            _hasLate &= error != FsError.None;
        }

        return error;
    }

    /// <summary>Has a dirty block written by the next commit, not by a sync of something else: it lacks what the last
    /// commit still shows.</summary>
    public void WriteWithCommit(ulong blkno)
    {
        _chunks[blkno / ChunkBlocks].Late |= (ushort)(1 << IndexOf(blkno));
        _hasLate = true;
    }

    /// <summary>Makes changes of contents durable; without the gate.</summary>
    /// <param name="stamp">The last of them.</param>
    /// <param name="takesThread">The caller has nothing to do until then: may take its thread.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>None; Isolated when contents are lost; else the first error, and the call may be repeated.</returns>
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

            // Others wait for it, whatever becomes of this caller.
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
        Task<FsError> room;
        lock (_gate)
        {
            // How much room is enough only the operation knows: whoever asks hears of any, or has all there is.
            if (_chunks.Count == 0)
                return FsError.None;
            if (!_isKeeping || _isStopped)
                _writing ??= WriteOutAsync();
            _room ??= new TaskCompletionSource<FsError>(TaskCreationOptions.RunContinuationsAsynchronously);
            room = _room.Task;
        }

        return await room.OrCancelledAsync(cancellationToken);
    }

    /// <summary>Frees the memory; after <see cref="DrainAsync"/>.</summary>
    public void Dispose()
    {
        foreach (var chunk in _chunks.Values)
            _pool.Return(chunk.Memory);
        _chunks.Clear();
        _pool.Dispose();
    }

    private Span<byte> Hold(ulong blkno, ulong most, out Chunk chunk, out ushort bits)
    {
        ulong number = blkno / ChunkBlocks;
        if (!_chunks.TryGetValue(number, out chunk!))
        {
            var memory = _pool.TryRent();
            Invariant.Require(memory is not null);
            chunk = new Chunk(number, memory);
            _chunks.Add(number, chunk);
        }

        int count = (int)Math.Min(most, (ulong)(ChunkBlocks - IndexOf(blkno)));
        bits = (ushort)(((1 << count) - 1) << IndexOf(blkno));
        chunk.Held |= bits;
        return chunk.Blocks(blkno, count);
    }

    private static int IndexOf(ulong blkno) => (int)(blkno % ChunkBlocks);

    private static void Discard(Chunk chunk, ulong from, ulong end)
    {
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

    // Clean contents go with the next writing; until then every change goes through here.
    private void PutClean(ulong blkno, ReadOnlySpan<byte> contents)
    {
        if (TryGet(blkno, out _) || RoomChunks == 0)
            return;
        contents.CopyTo(Hold(blkno, 1, out _, out _));
    }

    private void RemoveIfIdle(Chunk chunk)
    {
        if (chunk.Dirty != 0 || chunk.Unflushed != 0 || chunk.WritesUnderWay > 0)
            return;
        _ = _chunks.Remove(chunk.Number);
        _pool.Return(chunk.Memory);
    }

    // Clean contents go too.
    private void RemoveIdle()
    {
        _work.Clear();
        _work.AddRange(_chunks.Values);
        foreach (var chunk in _work)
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
                _syncing = null;
            _ = syncing.TrySetResult(error);
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            lock (_gate)
                _syncing = null;
            _ = syncing.TrySetException(exception);
        }
    }

    private async ValueTask<FsError> WriteAndFlushAsync()
    {
        var chunks = new List<Chunk>();
        long stamp = await TakeAllDirtyAsync(chunks);
        var writes = new Queue<(Task<FsError> Task, int Chunks)>();
        var error = chunks.Count > 0 ? await WriteRunsAsync(chunks, writes) : FsError.None;
        while (writes.TryDequeue(out var write))
            error = error.Or(await write.Task);
        bool mustFlush;
        lock (_gate)
        {
            if (error != FsError.None || _isStopped)
                return error.Or(FsError.Isolated);

            // What completes from now on this flush need not cover.
            mustFlush = _mustFlush;
            _mustFlush = false;
            foreach (var chunk in _chunks.Values)
                chunk.Flushing = chunk.Unflushed;
        }

        error = mustFlush ? await _device.Blocking.FlushAsync(CancellationToken.None) : FsError.None;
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
            $"The data device {_device.Name} could not keep contents that it had taken: "
            + $"{FsErrorTable.TextOf(error)}. What was written since the last commit is lost; "
            + "the last committed state stands. Check the device, then mount again.");
        return FsError.Isolated;
    }

    // Everything at one moment, so that whoever goes on writing is not waited for.
    private async ValueTask<long> TakeAllDirtyAsync(List<Chunk> chunks)
    {
        while (true)
        {
            Task<FsError> writing;
            lock (_gate)
            {
                _isKeeping = true;
                _isWaiting = _writing is not null;
                if (_writing is null)
                {
                    TakeDirty(chunks, 1);
                    return WriteStamp;
                }

                writing = _writing;
            }

            // What it could not write is dirty again.
            _ = await writing;
        }
    }

    // What is safe goes, and with it what was written meanwhile.
    private void EndFlush(long stamp)
    {
        FlushedStamp = stamp;
        _hasDropped = false;
        _isKeeping = false;
        foreach (var chunk in _chunks.Values)
        {
            _hasDropped |= (chunk.Unflushed & ~chunk.Flushing) != 0;
            chunk.Unflushed = 0;
            chunk.Flushing = 0;
        }

        RemoveIdle();
        NotifyRoom(FsError.None);
    }

    // What may be lost is dirty again, also what was under way.
    private void EndFailedFlush()
    {
        _mustFlush = true;
        foreach (var chunk in _chunks.Values)
        {
            chunk.Dirty |= (ushort)(chunk.Unflushed | (chunk.Writing & chunk.Held));
            chunk.Unflushed = 0;
            chunk.Flushing = 0;
        }
    }

    // With the gate held. While what is written stays there is no room.
    private void NotifyRoom(FsError error)
    {
        if (_isKeeping && error == FsError.None)
            return;
        _ = _room?.TrySetResult(error);
        _room = null;
    }

    // Writes what is dirty, and goes on as long as more than a little has become so. Started with the gate held.
    private async Task<FsError> WriteOutAsync()
    {
        await Task.Yield();
        var writes = new Queue<(Task<FsError> Task, int Chunks)>();
        var chunks = new List<Chunk>();
        var result = FsError.None;
        for (int least = 1; result == FsError.None; least = Math.Min(_pool.CapacityBlocks / 16, GoOnChunks))
        {
            lock (_gate)
                TakeDirty(chunks, _isWaiting ? int.MaxValue : least);
            if (chunks.Count == 0)
                break;
            result = await WriteRunsAsync(chunks, writes);
        }

        while (writes.TryDequeue(out var write))
            result = result.Or(await write.Task);
        lock (_gate)
        {
            result = _isStopped ? result.Or(FsError.Isolated) : result;
            RemoveIdle();
            _writing = null;
            NotifyRoom(result);
        }

        return result;
    }

    // In order of blocks. A chunk that is being written must wait: two writes of a block could change places.
    private void TakeDirty(List<Chunk> chunks, int least)
    {
        // Want of room does not wait for a commit.
        bool takesLate = _isCommitting || _room is not null || _chunks.Count > _pool.CapacityBlocks / 2;
        chunks.Clear();
        foreach (var chunk in _chunks.Values)
        {
            int taken = takesLate ? chunk.Dirty : chunk.Dirty & ~chunk.Late;
            if (taken != 0 && chunk.WritesUnderWay == 0)
                chunks.Add(chunk);
        }

        if (chunks.Count < least || _isStopped)
        {
            chunks.Clear();
            return;
        }

        chunks.Sort(static (left, right) => left.Number.CompareTo(right.Number));
        foreach (var chunk in chunks)
        {
            // One for us, until all of its writes have been started.
            chunk.WritesUnderWay = 1;
            chunk.Writing = (ushort)(takesLate ? chunk.Dirty : chunk.Dirty & ~chunk.Late);
            chunk.Dirty &= (ushort)~chunk.Writing;
            chunk.Late &= (ushort)~chunk.Writing;
        }
    }

    // After the first error, or once stopped, nothing more is started.
    private async ValueTask<FsError> WriteRunsAsync(List<Chunk> chunks, Queue<(Task<FsError> Task, int Chunks)> writes)
    {
        var result = FsError.None;
        int writing = writes.Sum(static write => write.Chunks);
        var run = new Run();
        foreach (var chunk in chunks)
        {
            for (int i = 0; i < ChunkBlocks && result == FsError.None;)
            {
                int length = RunLength(chunk.Writing, ref i);
                if (length == 0)
                    break;
                if (!run.IsFollowedBy(chunk.First + (ulong)i))
                {
                    writes.Enqueue((WriteAsync(_device, run), run.Chunks.Count));
                    writing += run.Chunks.Count;
                    run = new Run();
                    while (writing >= MaxWritingChunks)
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

        // The only one, as for a small file that is synced, takes this thread.
        if (result == FsError.None && run.Chunks.Count > 0)
            writes.Enqueue((WriteAsync(writes.Count == 0 ? _device.Blocking : _device, run), run.Chunks.Count));
        lock (_gate)
        {
            foreach (var chunk in chunks)
                EndWrite(chunk, result);
        }

        return result;
    }

    private async Task<FsError> WriteAsync(IBlockDevice device, Run run)
    {
        lock (_gate)
        {
            foreach (var chunk in run.Chunks)
                chunk.WritesUnderWay++;
        }

        var error = await device.WriteAsync(
            (long)run.Start * FormatConstants.SmallBlockBytes, run.Vector, CancellationToken.None);
        lock (_gate)
        {
            foreach (var chunk in run.Chunks)
                EndWrite(chunk, error);
            if (error == FsError.None)
                NotifyRoom(FsError.None);
        }

        return error;
    }

    // After the last one what is not dirty again goes; what an error left unwritten is dirty again.
    private void EndWrite(Chunk chunk, FsError error)
    {
        chunk.HasFailed |= error != FsError.None;
        if (--chunk.WritesUnderWay > 0)
            return;
        if (chunk.HasFailed)
            chunk.Dirty |= (ushort)(chunk.Writing & chunk.Held);
        else if (_isKeeping)
            chunk.Unflushed |= (ushort)(chunk.Writing & chunk.Held);
        else
            _hasDropped |= (chunk.Writing & chunk.Held & ~chunk.Dirty) != 0;
        _mustFlush = true;
        chunk.Flushing &= (ushort)~chunk.Writing;
        chunk.HasFailed = false;
        chunk.Writing = 0;
        chunk.Held = (ushort)(chunk.Dirty | chunk.Unflushed);
        foreach (var load in _loads)
            load.IsOutdated |= load.Blkno / ChunkBlocks == chunk.Number;
        RemoveIfIdle(chunk);
    }

    // Length of the next run of set bits from i on; i is moved to its start.
    private static int RunLength(ushort bits, ref int i)
    {
        while (i < ChunkBlocks && ((bits >> i) & 1) == 0)
            i++;
        int length = 0;
        while (i + length < ChunkBlocks && ((bits >> (i + length)) & 1) != 0)
            length++;
        return length;
    }

    /// <summary>A block on its way from the device; it is outdated once a newer one has left the buffers.</summary>
    internal sealed class PendingLoad(ulong blkno)
    {
        /// <summary>The block.</summary>
        public readonly ulong Blkno = blkno;

        /// <summary>Its contents on the device have changed since.</summary>
        public bool IsOutdated;
    }

    private sealed class Chunk(ulong number, PooledBlock memory)
    {
        public readonly ulong Number = number;
        public readonly PooledBlock Memory = memory;

        // One bit a block: to be written; being written; written, but not flushed; of these, covered by the flush under
        // way; contents valid here.
        public ushort Dirty;

        // Of the dirty ones: those that only a commit should write.
        public ushort Late;
        public ushort Writing;
        public ushort Unflushed;
        public ushort Flushing;
        public ushort Held;
        public int WritesUnderWay;
        public bool HasFailed;

        public ulong First => Number * ChunkBlocks;

        public Span<byte> Block(ulong blkno) => Blocks(blkno, 1);

        public Span<byte> Blocks(ulong blkno, int count) => Memory.GetSpan().Slice(
            IndexOf(blkno) * FormatConstants.SmallBlockBytes, count * FormatConstants.SmallBlockBytes);
    }

    /// <summary>Blocks that lie together on the device, for one transfer.</summary>
    private sealed class Run
    {
        public readonly List<ReadOnlyMemory<byte>> Vector = new(MaxVector);
        public readonly List<Chunk> Chunks = new(MaxVector);
        public ulong Start;
        private ulong _end;

        public bool IsFollowedBy(ulong blkno) => Chunks.Count == 0 || (blkno == _end && Chunks.Count < MaxVector);

        public void Add(Chunk chunk, int index, int count)
        {
            ulong blkno = chunk.First + (ulong)index;
            if (Chunks.Count == 0)
                Start = blkno;
            _end = blkno + (ulong)count;
            Chunks.Add(chunk);
            Vector.Add(chunk.Memory.Memory.Slice(
                index * FormatConstants.SmallBlockBytes, count * FormatConstants.SmallBlockBytes));
        }
    }
}
