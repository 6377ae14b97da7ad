using System;
using System.Collections.Generic;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Mounting;

/// <content>Reading files.</content>
public sealed partial class FileSystem
{
    /// <summary>Whether the OS reads far enough ahead into its page cache that the engine need not.</summary>
    public bool OsReadsAhead { get; set; }

    /// <summary>Reads from a file, waiting for offline data to be staged.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="offset">First byte.</param>
    /// <param name="target">Receives the bytes, directly from the device if its address and the offset are multiples of
    /// 4096. The buffer past the bytes read is undefined.</param>
    /// <param name="cancellationToken">Cancels a wait.</param>
    /// <returns>None and the bytes read, which are fewer than requested at EOF; otherwise the error.</returns>
    /// <remarks>May block the calling thread during device I/O. For concurrent reads, call from several
    /// threads.</remarks>
    public ValueTask<(FsError Error, int Read)> ReadAsync(
        ulong ino, ulong offset, Memory<byte> target, CancellationToken cancellationToken) =>
        ReadAsync(ino, offset, target, waitsForStaging: true, cancellationToken);

    /// <summary>Reads from a file, optionally without waiting for staging. Readahead must not make an application wait
    /// for data that it did not request.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="offset">First byte.</param>
    /// <param name="target">Receives the bytes, as with the other overload.</param>
    /// <param name="waitsForStaging">True to wait for offline data; false to fail immediately with Offline.</param>
    /// <param name="cancellationToken">Cancels a wait.</param>
    /// <param name="isAccess">True for an application's read, which updates atime if that is due.</param>
    /// <param name="isPaging">True if the read fills the page cache; see <see cref="OsReadsAhead"/>.</param>
    /// <returns>None and the bytes read, which are fewer than requested at EOF; otherwise the error.</returns>
    public ValueTask<(FsError Error, int Read)> ReadAsync(
        ulong ino,
        ulong offset,
        Memory<byte> target,
        bool waitsForStaging,
        CancellationToken cancellationToken,
        bool isAccess = false,
        bool isPaging = false) =>
        _mount.Files is { } cache && (_mount.Options.KeepsReadData || _readLatency.IsSlow || cache.MemoryBytes > 0)
            ? ReadCachedAsync(cache, ino, offset, target, waitsForStaging, isAccess, isPaging, cancellationToken)
            : ReadOnceAsync(ino, offset, target, waitsForStaging, isAccess, null, cancellationToken);

    /// <summary>Reads from the volume, bypassing the file cache. Waits for staging even if the data is
    /// cached.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="offset">First byte.</param>
    /// <param name="target">Receives the bytes.</param>
    /// <param name="cancellationToken">Cancels a wait.</param>
    /// <returns>None and the bytes read, 0 at or past EOF; otherwise the error.</returns>
    public ValueTask<(FsError Error, int Read)> ReadStagedAsync(
        ulong ino, ulong offset, Memory<byte> target, CancellationToken cancellationToken) =>
        ReadOnceAsync(ino, offset, target, waitsForStaging: true, isAccess: false, null, cancellationToken);

    /// <summary>Ends readahead, and waits for the reads that it has in flight.</summary>
    internal Task StopReadaheadAsync() => _readahead?.StopAsync() ?? Task.CompletedTask;

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<(FsError Error, int Read)> ReadOnceAsync(
        ulong ino,
        ulong offset,
        Memory<byte> target,
        bool waitsForStaging,
        bool isAccess,
        StrongBox<ContentState>? state,
        CancellationToken cancellationToken)
    {
        List<DeviceRead>? reads;
        lock (_readLists)
        {
            if (!_readLists.TryPop(out reads))
                reads = [];
        }

        var (error, done) = await _runner.RunAsync(
            new ReadOperation(
                ino, offset, target, reads, waitsForStaging, _mount.Data, isAccess ? Now : null),
            cancellationToken);
        if (error == FsError.None)
            DeviceReader.ClearHoles(reads, target);
        if (error == FsError.None && reads.Count > 0)
        {
            error = await _dataReader.ReadAsync(reads, target, cancellationToken);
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
        FileCache cache,
        ulong ino,
        ulong offset,
        Memory<byte> target,
        bool waitsForStaging,
        bool isAccess,
        bool isPaging,
        CancellationToken cancellationToken)
    {
        var (error, seen) = await _runner.RunAsync(
            new RevalidateFileOperation(ino, isAccess ? Now : null), cancellationToken);
        var state = seen.State;
        if (error != FsError.None || offset >= state.Size)
            return (error, 0);
        int bytes = (int)Math.Min((ulong)target.Length, state.Size - offset);
        bool keeps = _mount.Options.KeepsReadData && cache.Fits(state.Size);
        bool isHit = cache.TryRead(state, offset, target.Span[..bytes]);

        // A Linux node that held the lock in between may have overwritten blocks and crashed before its commit.
        if (!isHit && cache.NeedsRevalidation(state, offset, bytes)
            && !await _mount.CheckForLinuxAsync(cancellationToken))
        {
            cache.Revalidate(state, offset, bytes);
            isHit = cache.TryRead(state, offset, target.Span[..bytes]);
        }

        // A load may have ended since the miss.
        bool isLoading = !isHit && cache.FindLoad(state, offset, bytes) is not null;
        isHit = isHit || (!isLoading && cache.TryRead(state, offset, target.Span[..bytes]));
        var source = !isHit ? isLoading ? ReadSource.Loading : ReadSource.Device
            : cache.Consume(state, offset, bytes, keeps) ? ReadSource.Prefetched
            : ReadSource.Cached;
        _readahead!.OnRead(state, offset, bytes, source, isPaging && OsReadsAhead);
        if (isHit)
            return (FsError.None, bytes);
        while (cache.FindLoad(state, offset, bytes) is { } load)
        {
            if (await load.Task.OrCancelledAsync(cancellationToken) != FsError.None)
                return (FsError.Cancelled, 0);
        }

        if (cache.TryRead(state, offset, target.Span[..bytes]))
        {
            _ = cache.Consume(state, offset, bytes, keeps);
            return (FsError.None, bytes);
        }

        if (!_mount.Options.KeepsReadData)
            return await ReadOnceAsync(ino, offset, target, waitsForStaging, isAccess: false, null, cancellationToken);
        if (!seen.IsOffline && bytes < FileCache.PieceBytes && cache.IsWorthWhole(ino, offset, bytes)
            && await FillAsync(cache, state, offset, bytes, cancellationToken)
            && cache.TryRead(state, offset, target.Span[..bytes]))
        {
            return (FsError.None, bytes);
        }

        // The file may have changed since it was revalidated, so use the state that this read returns.
        var slot = new StrongBox<ContentState>();
        (error, int read) = await ReadOnceAsync(
            ino, offset, target, waitsForStaging, isAccess: false, slot, cancellationToken);
        if (error == FsError.None && read >= FileCache.PieceBytes && cache.Fits(slot.Value.Size))
            cache.Keep(slot.Value, offset, target.Span[..read]);
        return (error, read);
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
                state.Ino, nr * FileCache.PieceBytes, block.Memory, waitsForStaging: false, isAccess: false, slot,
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
