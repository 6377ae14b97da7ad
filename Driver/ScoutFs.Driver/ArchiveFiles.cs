using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver;

/// <summary>What archive agents do to files while programs use them: calls of the engine, with the rule of
/// <see cref="IPageCacheControl"/> around them. Rights are the caller's matter.</summary>
/// <remarks>Inodes are in use while a call lasts. Any thread, any number of calls at a time.</remarks>
/// <param name="fs">The mounted volume.</param>
/// <param name="caches">What the system holds of its files.</param>
public sealed class ArchiveFiles(FileSystem fs, IPageCacheControl caches)
{
    /// <summary>Frees blocks whose contents the archive has (archive §9.5).</summary>
    /// <returns>As <see cref="FileSystem.ReleaseAsync"/>; also Stale while changes wait to become a new
    /// version.</returns>
    public async ValueTask<FsError> ReleaseAsync(
        ulong ino, ulong offset, ulong length, ulong dataVersion, CancellationToken cancellationToken)
    {
        if (length == 0)
            return FsError.None;

        // Changes that only the system knows of make the version a new one, and this one stale. What was cached is
        // still right. But who reads it from now on is to wait for the archive as everybody else, and who releases
        // wants the memory, too.
        var error = FsError.Stale;
        await caches.InvalidateAsync(ino, offset, length, async () =>
        {
            if (!caches.HasWaitingChanges(ino))
                error = await fs.ReleaseAsync(ino, offset, length, dataVersion, cancellationToken);
            return error == FsError.None;
        });
        return error;
    }

    /// <summary>Brings contents back (archive §9.6).</summary>
    /// <returns>As <see cref="FileSystem.StageAsync"/>.</returns>
    public async ValueTask<(FsError Error, int Staged)> StageAsync(
        ulong ino,
        ulong offset,
        ReadOnlyMemory<byte> bytes,
        ulong dataVersion,
        CancellationToken cancellationToken)
    {
        var (error, staged) = await fs.StageAsync(ino, offset, bytes, dataVersion, cancellationToken);

        // Contents that are cached are of the same version. Whoever waits for others must not be waited for here.
        if (staged > 0)
            caches.DropAttributes(ino);
        return (error, staged);
    }

    /// <summary>Moves blocks between files (archive §9.13).</summary>
    /// <returns>As <see cref="FileSystem.MoveBlocksAsync"/>.</returns>
    public async ValueTask<FsError> MoveBlocksAsync(BlockMove move, CancellationToken cancellationToken)
    {
        if (!move.IsPermitted || move.FromIno == move.ToIno)
            return await fs.MoveBlocksAsync(move, cancellationToken);

        // Staging gives the target what its version means: what is cached of it stays right. Else both files get other
        // contents, in the order of their numbers, as somebody may be moving blocks the other way.
        var error = FsError.None;
        if (move.IsStaging)
            await ReplaceAsync(isSource: true, MoveAsync);
        else
            await ReplaceAsync(move.FromIno < move.ToIno, () => ReplaceAsync(move.FromIno > move.ToIno, MoveAsync));

        // Also after an error: earlier pieces stay moved.
        caches.DropAttributes(move.ToIno);
        return error;

        async ValueTask MoveAsync() => error = await fs.MoveBlocksAsync(move, cancellationToken);

        ValueTask ReplaceAsync(bool isSource, Func<ValueTask> step) => isSource
            ? caches.ReplaceAsync(move.FromIno, move.FromOffset, move.Length, step)
            : caches.ReplaceAsync(move.ToIno, move.ToOffset, move.Length, step);
    }

    /// <summary>Makes offline blocks holes (archive §9.15).</summary>
    /// <returns>As <see cref="FileSystem.PunchOfflineAsync"/>.</returns>
    public async ValueTask<FsError> PunchOfflineAsync(
        ulong ino, ulong offset, ulong length, ulong dataVersion, CancellationToken cancellationToken)
    {
        if (length == 0)
            return FsError.None;
        var error = FsError.None;
        await caches.ReplaceAsync(
            ino,
            offset,
            length,
            async () => error = await fs.PunchOfflineAsync(ino, offset, length, dataVersion, cancellationToken));
        return error;
    }

    /// <summary>Reads an inode for an agent: what programs have made of the file, and stays true over a crash
    /// (archive §9.16).</summary>
    /// <returns>None and the inode; NotFound, Corrupt, Io.</returns>
    public ValueTask<(FsError Error, InodeItem Item)> PinVersionAsync(ulong ino, CancellationToken cancellationToken) =>
        PinVersionAsync(ino, skipsHold: false, cancellationToken);

    /// <summary>The same, optionally without <see cref="IPageCacheControl.HoldAsync"/>. The version may then lack changes in
    /// mappings or the remainder of a write(2), which will make another one.</summary>
    /// <returns>None and the inode; NotFound, Corrupt, Io.</returns>
    public async ValueTask<(FsError Error, InodeItem Item)> PinVersionAsync(
        ulong ino, bool skipsHold, CancellationToken cancellationToken)
    {
        var (error, inode) = await fs.GetAttributesAsync(ino, cancellationToken);
        if (error != FsError.None || !InodeAccess.IsRegular(inode))
            return (error, inode);
        var claim = default(VersionClaim);
        if (skipsHold)
            (error, inode, claim) = await fs.PinVersionAsync(ino, cancellationToken);
        for (bool isDone = skipsHold; !isDone && error == FsError.None;)
        {
            isDone = await caches.HoldAsync(
                ino, async () => (error, inode, claim) = await fs.PinVersionAsync(ino, cancellationToken));
        }

        if (error == FsError.None)
            error = await fs.WaitUntilDurableAsync(claim, cancellationToken);

        // Whoever has read the file since the last call may have seen changes that were refused. So that no copy is
        // taken for this version, the answer is a number that no version has, and agents hear of the file again. Of a
        // file that is partly archived no copies are taken.
        const ulong never = 1UL << 63;
        if (error == FsError.None && caches.TakeWriteError(ino) && inode.OfflineBlocks == 0UL)
        {
            inode.DataVersion = inode.DataVersion ^ never;
            error = await fs.ShowAgainAsync(ino, cancellationToken);
        }

        return (error, inode);
    }

    /// <summary>Sets archive attributes (archive §9.7).</summary>
    /// <returns>As <see cref="FileSystem.RestoreAsync"/>; WouldBlock when a file is to be retained whose changes wait
    /// for the archive.</returns>
    public async ValueTask<FsError> RestoreAsync(
        ulong ino, ArchiveAttributes changes, CancellationToken cancellationToken)
    {
        // What programs have changed in mapped files before belongs to what is retained.
        var error = FsError.None;
        if (changes.IsRetained == true)
            _ = await caches.HoldAsync(ino, SetAsync);
        else
            await SetAsync();
        if (error == FsError.None)
            caches.DropAttributes(ino);
        return error;

        // Those that wait for the archive could not be kept after it.
        async ValueTask SetAsync() => (error, _) = changes.IsRetained == true && caches.HasWaitingChanges(ino)
            ? (FsError.WouldBlock, default)
            : await fs.RestoreAsync(ino, changes, cancellationToken);
    }
}
