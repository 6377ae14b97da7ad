using System;
using System.Collections.Generic;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Mounting;

/// <summary>Serves a mount's reads of file data from the file cache or the volume, and drives readahead.</summary>
/// <remarks>Thread-safe; call without the mount-wide lock. <see cref="FileSystem"/> documents the reads.</remarks>
internal sealed class FileReader : IDisposable
{
    private readonly Mount _mount;
    private readonly ReadLatency _latency;
    private readonly DeviceReader _dataReader;
    private readonly RecentInodes _inodes;
    private readonly Readahead? _readahead;
    private readonly Stack<List<DeviceRead>> _readLists = new();

    /// <summary>Creates the reader of a mount.</summary>
    public FileReader(Mount mount, RecentInodes inodes, IBlockDevice dataDevice, IShareModes? shares)
    {
        _mount = mount;
        _latency = new ReadLatency(mount.Time, mount.Options.ReadaheadLatency);
        _dataReader = new DeviceReader(dataDevice, _latency);
        _inodes = inodes;
        if (mount.Files is { } cache)
            _readahead = new(new Prefetcher(mount.Runner, mount.Data, cache, dataDevice), _latency, shares, mount.Time);
    }

    /// <summary>Reads through the file cache, unless that has no use.</summary>
    public ValueTask<(FsError Error, int Read)> ReadAsync(
        ulong ino,
        ulong offset,
        Memory<byte> target,
        bool waitsForStaging,
        Timespec? accessed,
        bool osReadsAhead,
        PinnedChunks? pinned,
        CancellationToken cancellationToken)
    {
        pinned?.Release();
        bool mayReadAhead = offset == 0 ? _latency.IsSlowFor(fileBytes: 0) : _latency.IsSlow;
        return _mount.Files is { } cache && (_mount.Options.KeepsReadData || mayReadAhead || cache.MemoryBytes > 0)
            ? ReadCachedAsync(ino, offset, target, waitsForStaging, accessed, osReadsAhead, pinned, cancellationToken)
            : ReadOnceAsync(ino, offset, target, waitsForStaging, accessed, null, cancellationToken);
    }

    /// <summary>Reads past the file cache, and waits for staging.</summary>
    public ValueTask<(FsError Error, int Read)> ReadStagedAsync(
        ulong ino, ulong offset, Memory<byte> target, CancellationToken cancellationToken) =>
        ReadOnceAsync(ino, offset, target, waitsForStaging: true, accessed: null, null, cancellationToken);

    /// <summary>Ends readahead, and waits for the reads that it has in flight.</summary>
    public Task StopReadaheadAsync() => _readahead?.StopAsync() ?? Task.CompletedTask;

    /// <inheritdoc/>
    public void Dispose()
    {
        _dataReader.Dispose();
        _readahead?.Dispose();
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<(FsError Error, int Read)> ReadOnceAsync(
        ulong ino,
        ulong offset,
        Memory<byte> target,
        bool waitsForStaging,
        Timespec? accessed,
        StrongBox<ContentState>? state,
        CancellationToken cancellationToken)
    {
        List<DeviceRead>? reads;
        lock (_readLists)
        {
            if (!_readLists.TryPop(out reads))
                reads = [];
        }

        var (error, done) = await _mount.Runner.RunAsync(
            new ReadOperation(
                ino, offset, target, reads, waitsForStaging, _mount.Data, accessed),
            cancellationToken);
        if (error == FsError.None)
            DeviceReader.ClearHoles(reads, target);
        if (error == FsError.None && reads.Count > 0)
        {
            done.Contention?.BeginTransfer();
            error = await _dataReader.ReadAsync(reads, target, cancellationToken);
            done.Contention?.EndTransfer(
                continues: done.Bytes >= FileCache.PieceBytes && offset + (ulong)done.Bytes < done.State.Size);
            lock (_mount.Gate)
                _mount.Data.EndRead(ino);

            // If the mount was reclaimed during the I/O, the blocks may belong to another file.
            if (error == FsError.None)
                error = await _mount.Lease.ResolveAsync(cancellationToken);
        }

        if (state is not null)
            state.Value = done.State;
        lock (_readLists)
            _readLists.Push(reads);
        return (error, error == FsError.None ? done.Bytes : 0);
    }

    // A state identifies the file's data, so all chunks cached for the current state are consistent with each other.
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<(FsError Error, int Read)> ReadCachedAsync(
        ulong ino,
        ulong offset,
        Memory<byte> target,
        bool waitsForStaging,
        Timespec? accessed,
        bool osReadsAhead,
        PinnedChunks? pinned,
        CancellationToken cancellationToken)
    {
        var cache = _mount.Files!;
        var error = FsError.None;
        if (!TryGetState(ino, accessed, out var state, out var contention))
        {
            var operation = new RevalidateFileOperation(ino, accessed);
            (error, operation) = await _mount.Runner.RunAsync(operation, cancellationToken);
            (state, contention) = (operation.State, operation.Contention);
        }

        if (error != FsError.None || offset >= state.Size)
            return (error, 0);
        int bytes = (int)Math.Min((ulong)target.Length, state.Size - offset);
        if (cache.TryReadAgain(state, offset, target.Span[..bytes], pinned))
        {
            _readahead!.OnRead(state, offset, bytes, ReadSource.Cached, osReadsAhead);
            return (FsError.None, bytes);
        }

        bool isHit = cache.TryRead(state, offset, target.Span[..bytes], pinned);

        // A Linux node that held the lock in between may have overwritten blocks and crashed before its commit.
        if (!isHit && cache.NeedsRevalidation(state, offset, bytes)
            && !await _mount.CheckForLinuxAsync(cancellationToken))
        {
            cache.Revalidate(state, offset, bytes);
            isHit = cache.TryRead(state, offset, target.Span[..bytes], pinned);
        }

        // A load may have ended since the miss.
        bool isLoading = !isHit && cache.FindLoad(state, offset, bytes) is not null;
        isHit = isHit || (!isLoading && cache.TryRead(state, offset, target.Span[..bytes], pinned));
        if (!isHit && !isLoading && bytes > Prefetcher.BatchBytes
            && cache.CountLeading(state, offset, bytes) is > 0 and var head)
        {
            return await TryReadSplitAsync(state, offset, target[..bytes], head, cancellationToken)
                ? (FsError.None, bytes)
                : await ReadOnceAsync(ino, offset, target, waitsForStaging, accessed: null, null, cancellationToken);
        }

        var source = isLoading ? ReadSource.Loading : ReadSource.Device;
        if (isHit)
            source = cache.Consume(state, offset, bytes, Keeps(state)) ? ReadSource.Prefetched : ReadSource.Cached;
        _readahead!.OnRead(state, offset, bytes, source, osReadsAhead);
        var transferring = source is ReadSource.Prefetched or ReadSource.Loading ? contention : null;
        transferring?.BeginTransfer();
        isHit = isHit || await TryReadLoadedAsync(state, offset, target[..bytes], pinned, cancellationToken);
        transferring?.EndTransfer(continues: offset + (ulong)bytes < state.Size);
        if (isHit)
            return (FsError.None, bytes);
        if (cancellationToken.IsCancellationRequested)
            return (FsError.Cancelled, 0);
        if (_mount.Options.KeepsReadData && state.OfflineBlocks == 0 && bytes < FileCache.PieceBytes
            && cache.IsWorthWhole(ino, offset, bytes) && await FillAsync(cache, state, offset, bytes, cancellationToken)
            && cache.TryRead(state, offset, target.Span[..bytes], pinned))
        {
            return (FsError.None, bytes);
        }

        if (!Keeps(state))
            return await ReadOnceAsync(ino, offset, target, waitsForStaging, accessed: null, null, cancellationToken);

        // The file may have changed since it was revalidated, so use the state that this read returns.
        var slot = new StrongBox<ContentState>();
        (error, int read) = await ReadOnceAsync(
            ino, offset, target, waitsForStaging, accessed: null, slot, cancellationToken);
        if (error == FsError.None && read >= FileCache.PieceBytes && cache.Fits(slot.Value.Size))
            cache.Keep(slot.Value, offset, target.Span[..read]);
        return (error, read);
    }

    // False if the read needs an operation: to wait, to fail or to update the atime.
    private bool TryGetState(ulong ino, Timespec? accessed, out ContentState state, out LockContention? contention)
    {
        bool isFile = _inodes.TryGet(ino, out var inode, out ulong generation) && InodeAccess.IsRegular(inode.Item);
        state = ContentState.Of(ino, inode.Item, generation);
        contention = isFile ? inode.Lock.Contention : null;
        return isFile && !(accessed is { } now && _mount.Runner.AccessTimes.MustUpdate(inode.Item, now));
    }

    private bool Keeps(in ContentState state) => _mount.Options.KeepsReadData && _mount.Files!.Fits(state.Size);

    // Waits for the readahead of a range. False if any of it is missing, or the wait is canceled.
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<bool> TryReadLoadedAsync(
        ContentState state,
        ulong offset,
        Memory<byte> target,
        PinnedChunks? pinned,
        CancellationToken cancellationToken)
    {
        var cache = _mount.Files!;
        while (cache.FindLoad(state, offset, target.Length) is { } load)
        {
            if (await load.ResolveAsync(cancellationToken) != FsError.None)
                return false;
        }

        if (!cache.TryRead(state, offset, target.Span, pinned))
            return false;
        _ = cache.Consume(state, offset, target.Length, Keeps(state));
        return true;
    }

    // Copies the head of a large read from the cache while the device reads the rest, which is queued before further
    // readahead. False if either fails, or the file has changed in between.
    private async ValueTask<bool> TryReadSplitAsync(
        ContentState state, ulong offset, Memory<byte> target, int headBytes, CancellationToken cancellationToken)
    {
        ulong split = offset + (ulong)headBytes;
        var slot = new StrongBox<ContentState>();
        var rest = ReadOnceAsync(
            state.Ino, split, target[headBytes..], waitsForStaging: false, accessed: null, slot, cancellationToken);
        _readahead!.OnRead(state, offset, target.Length, ReadSource.Loading, osReadsAhead: false);
        bool hasHead = await TryReadLoadedAsync(state, offset, target[..headBytes], null, cancellationToken);
        if ((await rest).Error != FsError.None || slot.Value != state)
            return false;
        if (Keeps(state))
            _mount.Files!.Keep(state, split, target.Span[headBytes..]);
        return hasHead;
    }

    // Caches the chunks, at most two, that contain a short range.
    private async ValueTask<bool> FillAsync(
        FileCache cache, ContentState state, ulong offset, int bytes, CancellationToken cancellationToken)
    {
        ulong last = (offset + (ulong)bytes - 1) / FileCache.PieceBytes;
        for (ulong nr = offset / FileCache.PieceBytes; nr <= last; nr++)
        {
            if (cache.Has(state, nr))
                continue;
            if (cache.Rent() is not { } block)
                return false;
            var slot = new StrongBox<ContentState>();
            var (error, _) = await ReadOnceAsync(
                state.Ino, nr * FileCache.PieceBytes, block.Memory, waitsForStaging: false, accessed: null, slot,
                cancellationToken);
            if (error != FsError.None || slot.Value != state)
            {
                cache.Relinquish(block);
                return false;
            }

            cache.Add(state, nr, block);
        }

        return true;
    }
}
