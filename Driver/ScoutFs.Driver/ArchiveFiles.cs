using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver;

/// <summary>Archive operations on files that applications may be using: engine calls, wrapped in the coherence rule of
/// <see cref="IPageCacheControl"/>. The caller checks permissions.</summary>
/// <remarks>The caller keeps the inodes open during a call. Thread-safe; calls may run concurrently.</remarks>
/// <param name="fs">The mounted volume.</param>
/// <param name="caches">Controls the OS page cache.</param>
public sealed class ArchiveFiles(FileSystem fs, IPageCacheControl caches)
{
    /// <summary>Releases blocks whose data is in the archive.</summary>
    /// <returns>As <see cref="FileSystem.ReleaseAsync"/>; also Stale while deferred writes are about to create a new
    /// version, or a Windows node may hold modified pages.</returns>
    public async ValueTask<FsError> ReleaseAsync(
        ulong ino, ulong offset, ulong length, ulong dataVersion, CancellationToken cancellationToken)
    {
        if (length == 0)
            return FsError.None;

        // Dirty pages are written back first, which changes data_version and makes this release stale. Clean pages are
        // still valid, but are dropped so that all readers wait for a recall and the memory is freed too.
        var error = FsError.Stale;
        await caches.InvalidateAsync(ino, offset, length, async () =>
        {
            if (!caches.HasWaitingChanges(ino))
                error = await ReleaseUnlessMappedAsync();
            return error == FsError.None;
        });
        return error;

        // Windows cannot write its pages back when another node takes the file's lock.
        async ValueTask<FsError> ReleaseUnlessMappedAsync()
        {
            var claim = new ShareClaim(new ShareKey(ino, ShareKey.DirtyPages), ShareBits.DeniesWriting);
            var refusal = fs.Shares is { } shares ? await shares.AcquireAsync(claim, cancellationToken) : FsError.None;
            if (refusal != FsError.None)
                return refusal == FsError.WouldBlock ? FsError.Stale : refusal;
            try
            {
                return await fs.ReleaseAsync(ino, offset, length, dataVersion, cancellationToken);
            }
            finally
            {
                fs.Shares?.Release(claim);
            }
        }
    }

    /// <summary>Stages data into offline blocks.</summary>
    /// <returns>As <see cref="FileSystem.StageAsync"/>.</returns>
    public async ValueTask<(FsError Error, int Staged)> StageAsync(
        ulong ino,
        ulong offset,
        ReadOnlyMemory<byte> bytes,
        ulong dataVersion,
        CancellationToken cancellationToken)
    {
        var (error, staged) = await fs.StageAsync(ino, offset, bytes, dataVersion, cancellationToken);

        // Cached pages belong to the same version. Invalidating them could block on a reader of other offline blocks.
        if (staged > 0)
            caches.DropAttributes(ino);
        return (error, staged);
    }

    /// <summary>Moves blocks between files.</summary>
    /// <returns>As <see cref="FileSystem.MoveBlocksAsync"/>; WouldBlock if a file has a cached writer.</returns>
    public async ValueTask<FsError> MoveBlocksAsync(BlockMove move, CancellationToken cancellationToken)
    {
        if (!move.IsPermitted || move.FromIno == move.ToIno)
            return await fs.MoveBlocksAsync(move, cancellationToken);

        // Staging does not change the target's version, so its cached pages stay valid. Otherwise the data of both
        // files changes. Lock them in inode order, because another call may be moving blocks the other way.
        var error = FsError.WouldBlock;
        if (move.IsStaging)
            await ReplaceAsync(isSource: true, MoveAsync);
        else
            await ReplaceAsync(move.FromIno < move.ToIno, () => ReplaceAsync(move.FromIno > move.ToIno, MoveAsync));

        // Also after an error, because earlier chunks stay moved.
        caches.DropAttributes(move.ToIno);
        if (!move.IsStaging && await fs.GetAttributesAsync(move.ToIno, cancellationToken) is (FsError.None, var target))
            await fs.ReportAsync(NoticeKind.Extended, move.ToIno, target.Size);
        return error;

        async ValueTask MoveAsync() => error = await fs.MoveBlocksAsync(move, cancellationToken);

        ValueTask ReplaceAsync(bool isSource, Func<ValueTask> step) => isSource
            ? caches.ReplaceAsync(move.FromIno, move.FromOffset, move.Length, step)
            : caches.ReplaceAsync(move.ToIno, move.ToOffset, move.Length, step);
    }

    /// <summary>Converts offline blocks to holes.</summary>
    /// <returns>As <see cref="FileSystem.PunchOfflineAsync"/>; WouldBlock if it has a cached writer.</returns>
    public async ValueTask<FsError> PunchOfflineAsync(
        ulong ino, ulong offset, ulong length, ulong dataVersion, CancellationToken cancellationToken)
    {
        if (length == 0)
            return FsError.None;
        var error = FsError.WouldBlock;
        await caches.ReplaceAsync(
            ino,
            offset,
            length,
            async () => error = await fs.PunchOfflineAsync(ino, offset, length, dataVersion, cancellationToken));
        return error;
    }

    /// <summary>Reads an inode for an agent. The result includes all application writes and survives a crash.</summary>
    /// <returns>None and the inode; NotFound, Corrupt, Io.</returns>
    public ValueTask<(FsError Error, InodeItem Item)> PinVersionAsync(ulong ino, CancellationToken cancellationToken) =>
        PinVersionAsync(ino, skipsHold: false, cancellationToken);

    /// <summary>The same, optionally without <see cref="IPageCacheControl.HoldAsync"/>. The version may then lack mmap
    /// changes or the remainder of a write(2), which will create another version.</summary>
    /// <returns>None and the inode; NotFound, Corrupt, Io.</returns>
    public async ValueTask<(FsError Error, InodeItem Item)> PinVersionAsync(
        ulong ino, bool skipsHold, CancellationToken cancellationToken)
    {
        var (error, inode) = await fs.GetAttributesAsync(ino, cancellationToken);
        if (error != FsError.None || !InodeAccess.IsRegular(inode))
            return (error, inode);
        bool isTruncating = (inode.Flags & InodeItem.FlagTruncate) != 0;
        var claim = default(VersionClaim);
        if (skipsHold)
            (error, inode, claim) = await fs.PinVersionAsync(ino, cancellationToken);
        for (bool isDone = skipsHold; !isDone && error == FsError.None;)
        {
            isDone = await caches.HoldAsync(
                ino, async () => (error, inode, claim) = await fs.PinVersionAsync(ino, cancellationToken));
        }

        // The claim finishes a truncate that a crash has interrupted, which changes st_blocks.
        if (isTruncating)
            caches.DropAttributes(ino);
        if (error == FsError.None)
            error = await fs.WaitUntilDurableAsync(claim, cancellationToken);

        // A reader may have seen rejected writes in the page cache since the last call. To keep such a copy from
        // passing for this version, return a data_version that never occurs and put the file into the change feed
        // again. Agents do not copy files that are partly offline.
        const ulong never = 1UL << 63;
        if (error == FsError.None && caches.TakeWriteError(ino) && inode.OfflineBlocks == 0UL)
        {
            inode.DataVersion = inode.DataVersion ^ never;
            error = await fs.ShowAgainAsync(ino, cancellationToken);
        }

        return (error, inode);
    }

    /// <summary>Sets archive attributes.</summary>
    /// <returns>As <see cref="FileSystem.RestoreAsync"/>; WouldBlock if retention is set on a file with deferred
    /// writes, or a size on a file with a cached writer.</returns>
    public async ValueTask<FsError> RestoreAsync(
        ulong ino, ArchiveAttributes changes, CancellationToken cancellationToken)
    {
        // Earlier mmap changes belong to the retained data, so they are written back first.
        var error = FsError.WouldBlock;
        if (changes.IsRetained == true || changes.Size > 0)
            await caches.ExtendAsync(ino, SetAsync);
        else
            await SetAsync();
        if (error == FsError.None)
            caches.DropAttributes(ino);
        if (error == FsError.None && changes.Size is > 0 and { } sizeBytes)
            await fs.ReportAsync(NoticeKind.Extended, ino, sizeBytes);
        return error;

        // Deferred writes could not be applied once retention is set.
        async ValueTask SetAsync() => (error, _) = changes.IsRetained == true && caches.HasWaitingChanges(ino)
            ? (FsError.WouldBlock, default)
            : await fs.RestoreAsync(ino, changes, cancellationToken);
    }
}
