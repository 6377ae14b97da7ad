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
    /// <summary>Reads from a file; waits for staging where contents are offline.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="offset">First byte.</param>
    /// <param name="target">Receives the bytes, straight from the device when address and offset are multiples of 4096.
    /// What is behind the bytes read is undefined.</param>
    /// <param name="cancellationToken">Ends a wait.</param>
    /// <returns>Bytes read with None, less than asked for at the end of the file; else the error.</returns>
    /// <remarks>May take the calling thread until the device has answered: for several reads at a time call from
    /// several threads.</remarks>
    public ValueTask<(FsError Error, int Read)> ReadAsync(
        ulong ino, ulong offset, Memory<byte> target, CancellationToken cancellationToken) =>
        ReadAsync(ino, offset, target, waitsForStaging: true, cancellationToken);

    /// <summary>Reads from a file, perhaps ahead of its reader, who must not wait for more than he asked for
    /// (engine §8.4).</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="offset">First byte.</param>
    /// <param name="target">Receives the bytes, as with the other overload.</param>
    /// <param name="waitsForStaging">Wait where contents are offline; else fail at once.</param>
    /// <param name="cancellationToken">Ends a wait.</param>
    /// <param name="isAccess">A program reads: moves the time of access where that is due (engine §6.1).</param>
    /// <returns>Bytes read with None, less than asked for at the end of the file; else the error, Offline among them.
    /// </returns>
    public ValueTask<(FsError Error, int Read)> ReadAsync(
        ulong ino,
        ulong offset,
        Memory<byte> target,
        bool waitsForStaging,
        CancellationToken cancellationToken,
        bool isAccess = false) => _mount.Files is { } cache
        ? ReadCachedAsync(cache, ino, offset, target, waitsForStaging, isAccess, cancellationToken)
        : ReadOnceAsync(ino, offset, target, waitsForStaging, isAccess, null, cancellationToken);

    /// <summary>Reads what the volume itself has, and waits for staging even where memory has the contents.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="offset">First byte.</param>
    /// <param name="target">Receives the bytes.</param>
    /// <param name="cancellationToken">Ends a wait.</param>
    /// <returns>Bytes read with None, 0 behind the end of the file; else the error.</returns>
    public ValueTask<(FsError Error, int Read)> ReadStagedAsync(
        ulong ino, ulong offset, Memory<byte> target, CancellationToken cancellationToken) =>
        ReadOnceAsync(ino, offset, target, waitsForStaging: true, isAccess: false, null, cancellationToken);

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
        if (error == FsError.None && reads.Count > 0)
        {
            error = await _dataReader.ReadAsync(reads, target, cancellationToken);
            lock (_mount.Gate)
                _mount.Data.EndRead(ino);
        }

        if (state is not null)
            state.Value = done.State;
        lock (_readLists)
            _readLists.Push(reads);
        return (error, error == FsError.None ? done.Bytes : 0);
    }

    // Each state of a file has one contents: what was read of the present one, from a piece here and there, belongs
    // together.
    private async ValueTask<(FsError Error, int Read)> ReadCachedAsync(
        FileCache cache,
        ulong ino,
        ulong offset,
        Memory<byte> target,
        bool waitsForStaging,
        bool isAccess,
        CancellationToken cancellationToken)
    {
        var (error, seen) = await _runner.RunAsync(
            new RevalidateFileOperation(ino, isAccess ? Now : null), cancellationToken);
        var state = seen.State;
        if (error != FsError.None || offset >= state.Size)
            return (error, 0);
        int bytes = (int)Math.Min((ulong)target.Length, state.Size - offset);
        if (cache.TryRead(state, offset, target.Span[..bytes]))
            return (FsError.None, bytes);

        // A Linux node that held the lock in between may have overwritten blocks and crashed before its commit.
        if (cache.NeedsRevalidation(state, offset, bytes) && !await _mount.CheckForLinuxAsync(cancellationToken))
        {
            cache.Revalidate(state, offset, bytes);
            if (cache.TryRead(state, offset, target.Span[..bytes]))
                return (FsError.None, bytes);
        }

        if (!seen.IsOffline && bytes < FileCache.PieceBytes && cache.IsWorthWhole(ino, offset, bytes)
            && await FillAsync(cache, state, offset, bytes, cancellationToken)
            && cache.TryRead(state, offset, target.Span[..bytes]))
        {
            return (FsError.None, bytes);
        }

        // Perhaps it has changed meanwhile: this read knows by itself.
        var slot = new StrongBox<ContentState>();
        (error, int read) = await ReadOnceAsync(
            ino, offset, target, waitsForStaging, isAccess: false, slot, cancellationToken);
        if (error == FsError.None && read >= FileCache.PieceBytes && cache.Fits(slot.Value.Size))
            cache.Keep(slot.Value, offset, target.Span[..read]);
        return (error, read);
    }

    // Reads the pieces that a short range lies in, two at the most.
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
                cache.GiveBack(block);
                return false;
            }

            cache.Add(state, nr, block);
        }

        return true;
    }
}
