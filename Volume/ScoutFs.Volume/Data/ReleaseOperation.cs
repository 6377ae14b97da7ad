using System;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Data;

/// <summary>What happens to the blocks of a range.</summary>
public enum OfflineChange
{
    /// <summary>Blocks are freed and become offline; blocks past EOF become holes.</summary>
    Release,

    /// <summary>Offline blocks become holes.</summary>
    Punch,

    /// <summary>Blocks past EOF are freed if the file has no online blocks.</summary>
    DropPastEnd,
}

/// <summary>
/// Releases a batch of a file's archived blocks, or punches out offline blocks, in one transaction.
/// </summary>
/// <remarks>Neither changes data_version, so that an archived copy stays valid.</remarks>
/// <param name="change">The change to make.</param>
/// <param name="ino">Inode number.</param>
/// <param name="dataVersion">The data_version that the caller archived; a mismatch fails with Stale.</param>
/// <param name="fromBlock">First block.</param>
/// <param name="endBlock">Block after the range.</param>
/// <param name="data">The mount's file I/O context.</param>
public struct ReleaseOperation(
    OfflineChange change,
    ulong ino,
    ulong dataVersion,
    ulong fromBlock,
    ulong endBlock,
    FileIoContext data) : IOperation
{
    private const int BatchExtents = 32;

    /// <summary>
    /// None; NotFound, Invalid, Stale if the data_version differs, NotPermitted under retention, Corrupt.
    /// </summary>
    public FsError Error { get; private set; }

    /// <summary>First block of the next batch.</summary>
    public ulong NextBlock { get; private set; }

    /// <summary>True after the last batch.</summary>
    public bool IsDone { get; private set; }

    /// <summary>True if the file is not empty and has no online blocks left, so blocks past EOF may be freed.</summary>
    public bool IsFullyOffline { get; private set; }

    /// <inheritdoc/>
    public bool Attempt(OperationContext context)
    {
        if (!InodeAccess.Load(context, ino, LockMode.Write, out var inode, out var error))
            return false;
        Error = error != FsError.None ? error : Check(inode.Item);
        IsDone = change == OfflineChange.DropPastEnd && !MayDrop(inode.Item);
        if (Error != FsError.None || IsDone)
            return true;
        ulong at = fromBlock;
        int count = 0;
        bool hasMore = true;
        while (hasMore && count < BatchExtents && at < endBlock)
        {
            if (!FileExtents.Next(context, inode, at, out hasMore, out var extent))
                return false;
            if (!hasMore || extent.Start >= endBlock)
            {
                hasMore = false;
                at = endBlock;
                break;
            }

            if (change == OfflineChange.Punch && !(extent.IsOffline && extent.Blkno == 0))
            {
                // Finish the preceding extents first; the next batch then fails.
                if (count > 0)
                    break;
                Error = FsError.Invalid;
                return true;
            }

            at = Math.Min(endBlock, extent.End);
            count++;
        }

        if (!FileExtents.Touch(context, inode, fromBlock, at)
            || !data.MayFree(context, ino)
            || !InodeAccess.Prepare(context, inode, changesData: false))
        {
            return false;
        }

        if (!context.Hold(isAllocating: false))
            return false;

        Apply(context, ref inode, at);
        NextBlock = at;
        IsDone = at >= endBlock;
        IsFullyOffline = inode.Item.OnlineBlocks == 0UL && inode.Item.Size != 0UL;
        return true;
    }

    private readonly FsError Check(in InodeItem item)
    {
        if (!InodeAccess.IsRegular(item))
            return FsError.Invalid;
        if (item.DataVersion != dataVersion)
            return FsError.Stale;
        return change == OfflineChange.Punch && InodeAccess.IsRetained(item) ? FsError.NotPermitted : FsError.None;
    }

    // The file may have been written or extended since the caller checked.
    private readonly bool MayDrop(in InodeItem item) => item.OnlineBlocks == 0UL
        && fromBlock >= FileIoContext.BlocksOf(item.Size);

    private readonly void Apply(OperationContext context, ref InodeHandle inode, ulong end)
    {
        var before = inode.Item;
        bool isChanged = false;
        ulong pastEnd = FileIoContext.BlocksOf(before.Size);
        for (ulong at = fromBlock; at < end;)
        {
            bool isKnown = FileExtents.Next(context, inode, at, out bool isFound, out var extent);
            Invariant.Require(isKnown);
            if (!isFound || extent.Start >= end)
                break;
            ulong start = Math.Max(at, extent.Start);
            ulong stop = Math.Min(end, extent.End);

            // No archive has data for blocks past EOF, so they could never be staged.
            bool staysOffline = change == OfflineChange.Release && start < pastEnd;
            var part = extent.Slice(start, staysOffline ? Math.Min(stop, pastEnd) : stop);
            at = part.End;
            if (staysOffline && part.Blkno == 0)
                continue;
            isChanged = true;
            FileExtents.Free(context, ref inode, part, data.Buffers);
            if (staysOffline)
                FileExtents.Set(context, ref inode, part with { Blkno = 0, Flags = DataExtentItem.FlagOffline });
        }

        if (isChanged)
            data.Versions.Changed(ino, before);

        // The caller named this version, so it counts as claimed.
        data.Versions.Claim(ino);
        if (!isChanged)
            return;
        InodeAccess.Store(context, ref inode, changesData: false);

        // Any waiter for a block past EOF began to wait before a truncate that is still in progress.
        data.Waiters.Wake(ino, change == OfflineChange.Punch ? fromBlock : Math.Max(fromBlock, pastEnd), end);
    }
}
