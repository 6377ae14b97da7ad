using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Mounting;

/// <content>Preallocation (docs/internals/storage.md).</content>
public sealed partial class FileSystem
{
    private const ulong EndOfBlocks = DataExtent.MaxBlock + 1;

    // Direct-mapped cache: a hash of number and version for each inode that is known to have no preallocation.
    private readonly ulong[] _withoutPreallocation = new ulong[1 << 14];

    /// <summary>Lets an application's call wait until an archive agent has made room.</summary>
    public SpaceWaits SpaceWaits => _mount.SpaceWaits;

    /// <summary>The free data blocks that this mount can allocate without the leader.</summary>
    public ulong GrantedDataBlocks
    {
        get
        {
            lock (_mount.Gate)
                return _mount.Transaction.GrantedDataBlocks;
        }
    }

    /// <summary>Allocates all unallocated blocks of a range, or none. File data does not change.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="offset">First byte.</param>
    /// <param name="length">Bytes; 0 does nothing.</param>
    /// <param name="keepsSize">True to leave the file size unchanged.</param>
    /// <param name="cancellationToken">Cancels a wait; the call then frees what it has allocated.</param>
    /// <param name="isMapped">For a page fault: quotas do not apply, and the caller has checked the free space.</param>
    /// <returns>None; Invalid for a range that wraps, FileTooLarge; NotPermitted, QuotaExceeded, NoSpace…</returns>
    public async ValueTask<FsError> FallocateAsync(
        ulong ino, ulong offset, ulong length, bool keepsSize, CancellationToken cancellationToken,
        bool isMapped = false)
    {
        if (length == 0)
            return FsError.None;
        var error = isMapped || FileIoContext.BlocksOf(length) < GrantedDataBlocks
            ? FsError.None
            : await CheckAllocationAsync(ino, offset, length, cancellationToken);
        List<DataExtent>? allocated = null;
        var now = Now;
        for (ulong next = BlockOf(offset); error == FsError.None;)
        {
            var operation = new FallocateOperation(ino, offset, length, next, keepsSize, now, _mount.Data);
            (error, var batch) = await _runner.RunAsync(operation with { SkipsQuota = isMapped }, cancellationToken);
            if (error != FsError.None)
                break;
            if (batch.IsDone)
                return FsError.None;
            (allocated ??= []).AddRange(batch.Allocated);
            next = batch.NextBlock;
        }

        if (allocated is not null)
            await RollBackAsync(ino, allocated);
        return error;
    }

    /// <summary>Makes a range of a file read as zeros, and keeps blocks allocated for it.</summary>
    /// <remarks>Secures the space first, so a refusal keeps the data. Once the data is gone the call succeeds, even
    /// if other writers have taken the space that was to replace its blocks.</remarks>
    /// <param name="ino">Inode number.</param>
    /// <param name="offset">First byte.</param>
    /// <param name="length">Bytes; 0 does nothing.</param>
    /// <param name="keepsSize">True to keep the size; otherwise the file grows to the end of the range.</param>
    /// <param name="cancellationToken">Cancels a wait.</param>
    /// <returns>As <see cref="PunchAsync"/> and <see cref="FallocateAsync"/>.</returns>
    public async ValueTask<FsError> ZeroAsync(
        ulong ino, ulong offset, ulong length, bool keepsSize, CancellationToken cancellationToken)
    {
        // A range that fits in this mount's granted blocks is allocated afterwards, as one extent.
        var error = FileIoContext.BlocksOf(length) < GrantedDataBlocks / 2
            ? await CheckAllocationAsync(ino, offset, length, cancellationToken)
            : await FallocateAsync(ino, offset, length, keepsSize: true, cancellationToken);
        if (error == FsError.None)
            error = await ClearAsync(ino, offset, length, keepsUnwritten: true, cancellationToken);
        if (error != FsError.None)
            return error;
        error = await FallocateAsync(ino, offset, length, keepsSize, CancellationToken.None);
        if (error is not (FsError.NoSpace or FsError.QuotaExceeded))
            return error;
        (error, var item) = await GetAttributesAsync(ino, CancellationToken.None);
        return error != FsError.None || keepsSize || item.Size >= offset + length
            ? error
            : (await TruncateAsync(ino, offset + length, CancellationToken.None)).Error;
    }

    /// <summary>Punches a hole: makes a range of a file read as zeros and frees its blocks.</summary>
    /// <remarks>Runs in transactions of bounded size: after a device error, the finished ones stay.</remarks>
    /// <param name="ino">Inode number.</param>
    /// <param name="offset">First byte.</param>
    /// <param name="length">Bytes; 0 does nothing. The size stays.</param>
    /// <param name="cancellationToken">Cancels a wait, but only until the first batch has been punched.</param>
    /// <returns>None; Invalid for a range that wraps, FileTooLarge; IsDirectory, NotPermitted, NotFound, Corrupt,
    /// Io.</returns>
    public ValueTask<FsError> PunchAsync(ulong ino, ulong offset, ulong length, CancellationToken cancellationToken) =>
        ClearAsync(ino, offset, length, keepsUnwritten: false, cancellationToken);

    /// <summary>Checks whether <see cref="FallocateAsync"/> could succeed now; changes and reserves nothing.</summary>
    /// <returns>As <see cref="FallocateAsync"/>.</returns>
    public async ValueTask<FsError> CheckAllocationAsync(
        ulong ino, ulong offset, ulong length, CancellationToken cancellationToken)
    {
        if (length == 0)
            return FsError.None;
        if (Wraps(offset, length))
            return FsError.Invalid;
        if (offset + length > long.MaxValue)
            return FsError.FileTooLarge;
        var (first, end) = (BlockOf(offset), FileIoContext.BlocksOf(offset + length));
        var (error, mapped, _) = await CountBlocksAsync(ino, first, end, isForAllocation: true, cancellationToken);
        return error != FsError.None ? error : await CheckFreeSpaceAsync(end - first - mapped, cancellationToken);
    }

    /// <summary>Counts the blocks in a range of bytes of a file that are not allocated; 0 after an error.</summary>
    public async ValueTask<ulong> CountHolesAsync(ulong ino, ulong from, ulong to, CancellationToken cancellationToken)
    {
        var (first, end) = (BlockOf(from), FileIoContext.BlocksOf(to));
        var (error, mapped, _) = await CountBlocksAsync(ino, first, end, isForAllocation: false, cancellationToken);
        return error == FsError.None ? end - first - mapped : 0;
    }

    /// <summary>Checks whether the volume has enough free data blocks; reserves nothing.</summary>
    /// <param name="blockCount">Blocks of 4 KiB.</param>
    /// <param name="cancellationToken">Cancels a wait.</param>
    /// <returns>None, NoSpace, Corrupt, Io.</returns>
    public async ValueTask<FsError> CheckFreeSpaceAsync(ulong blockCount, CancellationToken cancellationToken)
    {
        if (blockCount <= GrantedDataBlocks)
            return FsError.None;
        var (error, counts) = await _mount.Leader.StatFsAsync(cancellationToken);
        if (error != FsError.None || blockCount <= counts.FreeDataBlocks / 2)
            return error;
        if (blockCount > counts.TotalDataBlocks)
            return FsError.NoSpace;

        // The leader counts committed state. When space is tight, include this mount's changes and pending deletions.
        // Count once more after the last wait, because another mount may have finished a deletion during it.
        for (bool mayWait = true; ;)
        {
            long returned = _runner.Returns!.Count;
            error = mayWait ? await SyncAsync(cancellationToken) : FsError.None;
            if (error == FsError.None)
                (error, counts) = await _mount.Leader.StatFsAsync(cancellationToken);
            if (error != FsError.None || blockCount <= counts.FreeDataBlocks)
                return error;
            if (!mayWait)
                return FsError.NoSpace;
            mayWait = await _runner.Returns.WaitAsync(returned, cancellationToken);
        }
    }

    /// <summary>Frees a file's unwritten blocks from an offset on. Size, times and file data stay.</summary>
    /// <returns>None, NotFound, Corrupt, Io.</returns>
    public ValueTask<FsError> FreePreallocatedAsync(ulong ino, ulong offset, CancellationToken cancellationToken) =>
        FreeUnwrittenAsync(ino, FileIoContext.BlocksOf(offset), EndOfBlocks, cancellationToken);

    /// <summary>Frees, or only counts, what writes have preallocated past EOF. data_version and times stay.</summary>
    /// <returns>None and the blocks of 4 KiB; NotFound, IsDirectory, Invalid, Corrupt, Io.</returns>
    public async ValueTask<(FsError Error, ulong Blocks)> TrimAsync(
        ulong ino, bool isDryRun, CancellationToken cancellationToken)
    {
        var (error, step) = await _runner.RunAsync(new TrimOperation(ino, false, _mount.Data), cancellationToken);
        ulong found = step.LeftBlocks;
        ulong freed = 0;
        for (; !isDryRun && error == FsError.None && step.LeftBlocks > 0 && freed < found; freed += step.FreedBlocks)
            (error, step) = await _runner.RunAsync(new TrimOperation(ino, true, _mount.Data), cancellationToken);
        return (error, isDryRun ? found : freed);
    }

    /// <summary>Counts the blocks that an application has preallocated past EOF, which the inode does not
    /// count.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="item">The inode, just read.</param>
    /// <param name="cancellationToken">Cancels a wait.</param>
    /// <returns>Blocks of 4 KiB. 0 if writes alone can have preallocated them, and if the extents cannot be read.
    /// </returns>
    public ValueTask<ulong> CountPreallocatedAsync(ulong ino, in InodeItem item, CancellationToken cancellationToken) =>
        IsKnownToLackPreallocation(ino, item) ? default : CountPreallocatedSlowAsync(ino, item, cancellationToken);

    /// <summary>Whether <see cref="CountPreallocatedAsync"/> would return 0 without a wait.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="item">The inode, just read.</param>
    public bool IsKnownToLackPreallocation(ulong ino, in InodeItem item)
    {
        if (!InodeAccess.IsRegular(item) || Volatile.Read(ref PreallocationSlot(ino)) == HashOf(ino, item))
            return true;
        var batch = new CountBlocksOperation(
            ino, FileIoContext.BlocksOf(item.Size), EndOfBlocks, isForAllocation: false);
        return _runner.TryRead(ref batch) && batch.NextBlock == EndOfBlocks
            && Preallocated(ino, item, batch.UnwrittenBlocks) == 0;
    }

    private async ValueTask<FsError> ClearAsync(
        ulong ino, ulong offset, ulong length, bool keepsUnwritten, CancellationToken cancellationToken)
    {
        if (length == 0)
            return FsError.None;
        if (Wraps(offset, length))
            return FsError.Invalid;
        ulong end = offset + length;
        if (end > long.MaxValue)
            return FsError.FileTooLarge;
        var now = Now;
        for (ulong fromBlock = 0; ; cancellationToken = CancellationToken.None)
        {
            var (error, done) = await _runner.RunAsync(
                new PunchOperation(ino, offset, end, fromBlock, keepsUnwritten, now, _mount.Data), cancellationToken);
            if (error != FsError.None || done.IsDone)
                return error;
            fromBlock = done.NextBlock;
        }
    }

    private static ulong HashOf(ulong ino, in InodeItem item) => unchecked(ino * 0x9e3779b97f4a7c15) ^ item.Version;

    private ref ulong PreallocationSlot(ulong ino) =>
        ref _withoutPreallocation[(int)ino & (_withoutPreallocation.Length - 1)];

    private async ValueTask<ulong> CountPreallocatedSlowAsync(
        ulong ino, InodeItem item, CancellationToken cancellationToken)
    {
        var (error, _, unwritten) = await CountBlocksAsync(
            ino, FileIoContext.BlocksOf(item.Size), EndOfBlocks, isForAllocation: false, cancellationToken);
        return error != FsError.None ? 0 : Preallocated(ino, item, unwritten);
    }

    // Remembers a result of 0.
    private ulong Preallocated(ulong ino, in InodeItem item, ulong unwritten)
    {
        if (unwritten > FileIoContext.MaxBlocksAhead(item, _mount.Data.Policy.PreallocBlocks))
            return unwritten;
        Volatile.Write(ref PreallocationSlot(ino), HashOf(ino, item));
        return 0;
    }

    private async ValueTask<(FsError Error, ulong Mapped, ulong Unwritten)> CountBlocksAsync(
        ulong ino, ulong first, ulong end, bool isForAllocation, CancellationToken cancellationToken)
    {
        var error = FsError.None;
        ulong mapped = 0;
        ulong unwritten = 0;
        while (error == FsError.None && first < end)
        {
            (error, var batch) = await _runner.RunAsync(
                new CountBlocksOperation(ino, first, end, isForAllocation), cancellationToken);
            mapped += batch.MappedBlocks;
            unwritten += batch.UnwrittenBlocks;
            first = batch.NextBlock;
        }

        return (error, mapped, unwritten);
    }

    // Not cancelable: the caller may already have been canceled. The blocks are reusable only after a commit.
    private async ValueTask RollBackAsync(ulong ino, List<DataExtent> allocated)
    {
        foreach (var extent in allocated)
        {
            if (await FreeUnwrittenAsync(ino, extent.Start, extent.End, CancellationToken.None) != FsError.None)
                return;
        }

        _ = await SyncAsync(CancellationToken.None);
    }

    private async ValueTask<FsError> FreeUnwrittenAsync(
        ulong ino, ulong first, ulong end, CancellationToken cancellationToken)
    {
        var error = FsError.None;
        while (error == FsError.None && first < end)
        {
            (error, var done) = await _runner.RunAsync(
                new FreeUnwrittenOperation(ino, first, end, _mount.Data), cancellationToken);
            first = done.NextBlock;
        }

        return error;
    }
}
