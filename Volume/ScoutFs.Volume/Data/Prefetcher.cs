using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Data;

/// <summary>Reads file data into the <see cref="FileCache"/> in the background.</summary>
/// <remarks>
/// <para>It never waits, requests a lock or causes a recall, and nothing waits for it but a reader of the same bytes.
/// Blocks may therefore be freed and reused while they are being read. A chunk becomes visible only if, after the I/O,
/// the mount still has its lease and the file still has the same state and blocks under the same grant of its lock.
/// Otherwise, and after an error, the chunk is dropped and the reader reads what it needs itself.</para>
/// <para>Thread-safe; call without the mount-wide lock.</para>
/// </remarks>
/// <param name="runner">Runs operations.</param>
/// <param name="data">The mount's file I/O context.</param>
/// <param name="cache">Receives the data.</param>
/// <param name="device">The data device.</param>
internal sealed class Prefetcher(OperationRunner runner, FileIoContext data, FileCache cache, IBlockDevice device)
    : IDisposable
{
    /// <summary>The bytes that complete together, and the size of the largest request.</summary>
    public const int BatchBytes = BatchChunks * FileCache.PieceBytes;

    private const int BatchChunks = 16;

    // Keeps fragmented files from filling the device's queue.
    private const int MaxRequests = 256;

    private readonly CancellationTokenSource _stop = new();

    // Guarded by _mutex.
    private readonly Lock _mutex = new();
    private readonly Stack<Batch> _free = new();
    private int _batchCount;
    private int _chunkCount;
    private int _requestCount;
    private bool _isLoadingItems;
    private TaskCompletionSource? _idle;

    /// <summary>The memory that data may occupy before it is read, in bytes.</summary>
    public long BudgetBytes { get; } = cache.CapacityBytes / 2;

    /// <summary>Adds the uncached chunks of a range to a batch, and submits it whenever it is full.</summary>
    /// <param name="batch">Null at first. The caller must pass it to <see cref="Submit"/> in the end.</param>
    /// <param name="state">The file's state.</param>
    /// <param name="from">First byte, at the start of a chunk.</param>
    /// <param name="end">Exclusive end.</param>
    /// <returns>The start of the first chunk that cannot be read now, or an offset at or past the end.</returns>
    public ulong Add(ref Batch? batch, in ContentState state, ulong from, ulong end)
    {
        while (from < end)
        {
            if (cache.Has(state, from / FileCache.PieceBytes))
            {
                from += FileCache.PieceBytes;
                continue;
            }

            batch ??= TryBegin();
            ulong reached = batch is null ? from : AddRun(batch, state, from, end);
            if (reached == from)
                break;
            from = reached;
            if (!batch!.IsFull)
                continue;
            Submit(batch);
            batch = null;
        }

        return from;
    }

    /// <summary>Starts the device reads of a batch, if there is one.</summary>
    public void Submit(Batch? batch)
    {
        if (batch is not null)
            _ = RunAsync(batch);
    }

    /// <summary>Runs a read-only operation if its lock is held and its items are cached. Items that are missing are
    /// read in the background, for a later call.</summary>
    /// <returns>The operation's result, or WouldBlock.</returns>
    public FsError TryRun<T>(ulong ino, ref T operation)
        where T : struct, IOperation
    {
        var held = new HeldLockOperation<T>(runner.Locks, ino, operation);
        if (!runner.TryRead(ref held))
        {
            LoadItems(ino, operation);
            return FsError.WouldBlock;
        }

        operation = held.Inner;
        return held.Error;
    }

    /// <summary>Starts nothing more, and waits for what is in flight.</summary>
    public Task StopAsync()
    {
        lock (_mutex)
        {
            if (_idle is not null)
                return _idle.Task;
            _idle = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            SignalIfIdle();
        }

#pragma warning disable VSTHRD103, CA1849 // CancelAsync would run the callbacks on a thread pool thread.
        _stop.Cancel();
#pragma warning restore VSTHRD103, CA1849
        return _idle.Task;
    }

    /// <inheritdoc/>
    public void Dispose() => _stop.Dispose();

    private Batch? TryBegin()
    {
        lock (_mutex)
        {
            if (_idle is not null || _requestCount >= MaxRequests
                || (long)_chunkCount * FileCache.PieceBytes >= BudgetBytes)
            {
                return null;
            }

            _batchCount++;
            return _free.TryPop(out var batch) ? batch : new Batch();
        }
    }

    // Adds consecutive uncached chunks, and takes the mount-wide lock once for all of them. Returns their end.
    private ulong AddRun(Batch batch, in ContentState state, ulong from, ulong end)
    {
        int bytes = (int)Math.Min(
            (end - from + FileCache.PieceBytes - 1) / FileCache.PieceBytes, (ulong)(BatchChunks - batch.Chunks.Count))
            * FileCache.PieceBytes;
        var held = new HeldLockOperation<ReadOperation>(
            runner.Locks,
            state.Ino,
            new ReadOperation(state.Ino, from, default, batch.Parts, waits: false, data) { MappedBytes = bytes });
        if (!runner.TryRead(ref held))
        {
            LoadItems(state.Ino, new TouchExtentsOperation(state.Ino, from, from + (ulong)bytes));
            return from;
        }

        if (held.Error != FsError.None || held.Inner.State != state)
            return from;
        ulong mapped = from + (ulong)held.Inner.Bytes;
        ulong at = from;
        for (; at < mapped && Math.Min(state.Size, at + FileCache.PieceBytes) <= mapped; at += FileCache.PieceBytes)
        {
            ulong nr = at / FileCache.PieceBytes;
            if (batch.IsFull || cache.Has(state, nr) || cache.Rent() is not { } block)
                break;
            batch.AddParts((int)(at - from), block.Memory);
            batch.Chunks.Add((cache.BeginLoad(state, nr, block), held.RelocationCount));
        }

        return at;
    }

    private async Task RunAsync(Batch batch)
    {
        lock (_mutex)
        {
            _chunkCount += batch.Chunks.Count;
            _requestCount += batch.RequestCount;
        }

        for (int i = 0; i < batch.RequestCount; i++)
            batch.Reads.Enqueue(ReadAsync(batch.Requests[i]));
        bool isRead = true;
        while (batch.Reads.TryDequeue(out var read))
            isRead &= await read;
        (ContentState, int)? verified = null;
        foreach (var (chunk, relocationCount) in batch.Chunks)
        {
            if (isRead && verified != (chunk.State, relocationCount))
                verified = IsCurrent(chunk.State, relocationCount) ? (chunk.State, relocationCount) : null;
            cache.EndLoad(chunk, isValid: verified is not null);
        }

        lock (_mutex)
        {
            _chunkCount -= batch.Chunks.Count;
            _requestCount -= batch.RequestCount;
            batch.Clear();
            _free.Push(batch);
            _batchCount--;
            SignalIfIdle();
        }
    }

    private async Task<bool> ReadAsync(Request request)
    {
        try
        {
            return await device.ReadAsync(request.Offset, request.Buffers, CancellationToken.None) == FsError.None;
        }
        catch (Exception exception)
        {
            runner.Transaction.Isolate("Internal error in readahead: " + exception);
            return false;
        }
    }

    // No operation runs while the lease is expired or after isolation.
    private bool IsCurrent(in ContentState state, int relocationCount)
    {
        var held = new HeldLockOperation<RevalidateFileOperation>(runner.Locks, state.Ino, new(state.Ino, null));
        return runner.TryRead(ref held) && held.Error == FsError.None && held.Inner.State == state
            && held.RelocationCount == relocationCount;
    }

    private void LoadItems<T>(ulong ino, T operation)
        where T : struct, IOperation
    {
        lock (_mutex)
        {
            if (_idle is not null || _isLoadingItems)
                return;
            _isLoadingItems = true;
        }

        _ = LoadItemsAsync(new HeldLockOperation<T>(runner.Locks, ino, operation));
    }

    private async Task LoadItemsAsync<T>(HeldLockOperation<T> operation)
        where T : struct, IOperation
    {
        _ = await runner.RunAsync(operation, _stop.Token);
        lock (_mutex)
        {
            _isLoadingItems = false;
            SignalIfIdle();
        }
    }

    private void SignalIfIdle()
    {
        if (_batchCount == 0 && !_isLoadingItems)
            _ = _idle?.TrySetResult();
    }

    /// <summary>Chunks that are read together, and the device requests for them. Pooled.</summary>
    internal sealed class Batch
    {
        /// <summary>The chunks being loaded.</summary>
        public List<(FileCache.Piece Chunk, int RelocationCount)> Chunks { get; } = [];

        /// <summary>Scratch space for the parts of one run of chunks.</summary>
        public List<DeviceRead> Parts { get; } = [];

        /// <summary>The first <see cref="RequestCount"/> are in use.</summary>
        public List<Request> Requests { get; } = [];

        /// <summary>The number of requests.</summary>
        public int RequestCount { get; private set; }

        /// <summary>The requests in flight.</summary>
        public Queue<Task<bool>> Reads { get; } = new();

        /// <summary>Whether it must be submitted before another chunk is added.</summary>
        public bool IsFull => Chunks.Count == BatchChunks || RequestCount >= MaxRequests / 4;

        /// <summary>Zeroes the holes of one chunk, and adds the reads of its other parts.</summary>
        /// <param name="start">The chunk's offset in the range that <see cref="Parts"/> describes.</param>
        /// <param name="chunk">Its memory.</param>
        public void AddParts(int start, Memory<byte> chunk)
        {
            foreach (var part in Parts)
            {
                int from = Math.Max(start, part.TargetOffset);
                int bytes = Math.Min(start + chunk.Length, part.TargetOffset + part.Bytes) - from;
                if (bytes <= 0)
                    continue;
                var blocks = chunk.Slice(
                    from - start, (int)FileIoContext.BlocksOf((ulong)bytes) * FormatConstants.SmallBlockBytes);
                if (part.DeviceOffset == DeviceRead.Hole)
                    blocks.Span.Clear();
                else
                    AddRead(part.DeviceOffset + from - part.TargetOffset, blocks);
            }
        }

        /// <summary>Empties the batch.</summary>
        public void Clear()
        {
            Chunks.Clear();
            RequestCount = 0;
        }

        // Extends the last request if the read continues it on the device.
        private void AddRead(long offset, Memory<byte> buffer)
        {
            if (RequestCount == 0 || Requests[RequestCount - 1].End != offset)
            {
                if (RequestCount == Requests.Count)
                    Requests.Add(new Request());
                Requests[RequestCount].Buffers.Clear();
                Requests[RequestCount++].Offset = offset;
            }

            Requests[RequestCount - 1].Buffers.Add(buffer);
            Requests[RequestCount - 1].End = offset + buffer.Length;
        }
    }

    /// <summary>One vectored read.</summary>
    internal sealed class Request
    {
        /// <summary>First byte on the device.</summary>
        public long Offset { get; set; }

        /// <summary>Exclusive end on the device.</summary>
        public long End { get; set; }

        /// <summary>Receive the bytes.</summary>
        public List<Memory<byte>> Buffers { get; } = [];
    }

    // Reads the inode and the extents of a range into the item cache.
    private readonly struct TouchExtentsOperation(ulong ino, ulong offset, ulong end) : IOperation
    {
        public FsError Error => FsError.None;

        public bool Attempt(OperationContext context) =>
            InodeAccess.Load(context, ino, LockMode.Read, out var inode, out var error)
            && (error != FsError.None
                || FileExtents.Touch(context, inode, FileIoContext.BlocksOf(offset), FileIoContext.BlocksOf(end)));
    }
}
