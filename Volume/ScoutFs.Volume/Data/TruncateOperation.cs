using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Data;

/// <summary>Sets a file's size.</summary>
/// <remarks>
/// The first transaction sets the size and, if blocks past it must be freed, the persistent truncate flag.
/// <see cref="FinishAsync"/> frees them in transactions of bounded size and clears the flag. After a crash, the next
/// operation that finds the flag finishes the truncate.
/// </remarks>
/// <param name="ino">Inode number.</param>
/// <param name="size">New size in bytes, at most 2^63-1.</param>
/// <param name="now">Time of the call.</param>
/// <param name="data">The mount's file I/O context.</param>
/// <param name="changes">Timestamps and xattrs to change atomically with the size, and preconditions.</param>
public struct TruncateOperation(
    ulong ino, ulong size, Timespec now, FileIoContext data, AttributeChanges changes = default) : IOperation
{
    private const int BlockBytes = FormatConstants.SmallBlockBytes;

    /// <summary>None; NotFound, IsDirectory, Invalid, NotPermitted, FileTooLarge, Stale, any error of setting an xattr,
    /// Io, Corrupt.</summary>
    public FsError Error { get; private set; }

    /// <summary>The updated inode.</summary>
    public InodeItem Item { get; private set; }

    /// <summary>Blocks remain to be removed: call <see cref="FinishAsync"/>.</summary>
    public bool MustFinish { get; private set; }

    /// <summary>Sets the size and frees the blocks past it.</summary>
    public static async ValueTask<(FsError Error, InodeItem Item)> RunAsync(
        OperationRunner runner,
        FileIoContext data,
        ulong ino,
        ulong size,
        Timespec now,
        CancellationToken cancellationToken,
        AttributeChanges changes = default)
    {
        var (error, done) = await runner.RunAsync(
            new TruncateOperation(ino, size, now, data, changes), cancellationToken);
        if (error != FsError.None || !done.MustFinish)
            return (error, done.Item);

        // The size has changed, so the call can no longer be canceled.
        error = await FinishAsync(runner, data, ino, CancellationToken.None);
        if (error != FsError.None)
            return (error, done.Item);

        // Read the inode again for its final block counts.
        (error, var left) = await runner.RunAsync(new GetInodeOperation(ino), CancellationToken.None);
        return (error, left.Item);
    }

    /// <summary>Frees the blocks past EOF of a file whose truncate has begun.</summary>
    public static ValueTask<FsError> FinishAsync(
        OperationRunner runner, FileIoContext data, ulong ino, CancellationToken cancellationToken) =>
        RemoveExtentsOperation.RunAsync(runner, data, ino, isDeleting: false, cancellationToken);

    /// <inheritdoc/>
    public bool Attempt(OperationContext context)
    {
        Error = XattrChanges.Check(changes.Xattrs, context.Volume.FormatVersion);
        if (Error != FsError.None)
            return true;
        if (!InodeAccess.Load(context, ino, LockMode.Write, out var inode, out var error))
            return false;
        Error = error != FsError.None ? error : Check(inode.Item);
        if (Error != FsError.None)
            return true;
        if (!data.EndTruncation(context, inode))
            return false;
        ulong old = inode.Item.Size;
        if (size > 0 && size != old
            && !data.HasAllOnline(context, inode, Math.Min(size, old), DataWaitOp.ChangeSize))
        {
            return false;
        }

        // Only needed when growing. Otherwise the truncate itself removes everything past EOF.
        if (size > old && !data.DropOfflinePastEnd(context, inode))
            return false;

        // Archive agents take an unchanged data_seq as proof that their copy has the offline blocks.
        bool changesData = size != old || inode.Item.OfflineBlocks == 0UL;
        ulong tail = Math.Min(size, old);
        ulong endBlock = FileIoContext.BlocksOf(size);
        if ((size != old && !data.TouchTail(context, inode, tail))
            || !FileExtents.Next(context, inode, endBlock, out bool hasMore, out _)
            || !InodeAccess.Prepare(context, inode, changesData))
        {
            return false;
        }

        if (!XattrChanges.Prepare(context, inode, changes.Xattrs, out var present, out error))
            return false;
        Error = error;
        if (error != FsError.None)
            return true;
        if (!context.Hold(isAllocating: XattrChanges.TakeSpace(changes.Xattrs)))
            return false;

        // A partly offline file cannot get a new data_version first. The truncated bytes then stay past EOF and are
        // zeroed when the file grows.
        bool mayLeave = size < old && inode.Item.OfflineBlocks != 0UL;
        if (size != old && !mayLeave && !data.MayClearTail(context, inode, tail))
            return false;
        var before = inode.Item;
        if (size != old)
        {
            if (!mayLeave || (data.Versions.IsOpen(ino) && context.Transaction.FrozenData is null))
                data.ClearTail(context, inode, tail);
            inode.Item.DataVersion = inode.Item.DataVersion + 1;
        }

        XattrChanges.Apply(context, ref inode, changes.Xattrs, present);
        inode.Item.Size = size;
        inode.Item.Mtime = now;
        changes.SetTimes(ref inode.Item, now);
        MustFinish = size <= old && hasMore;
        if (MustFinish)
            inode.Item.Flags = inode.Item.Flags | InodeItem.FlagTruncate;
        InodeAccess.Store(context, ref inode, changesData);
        if (size != old)
            data.Versions.Raised(ino, before, inode.Item.DataSeq);
        Item = inode.Item;
        return true;
    }

    private readonly FsError Check(in InodeItem item)
    {
        if (InodeAccess.CheckChangeable(item) is var error and not FsError.None)
            return error;
        if ((changes.Version ?? item.Version) != item.Version)
            return FsError.Stale;
        return size > long.MaxValue ? FsError.FileTooLarge : FsError.None;
    }
}

/// <summary>
/// Removes a batch of a file's extents, in one transaction: those past the size, or all of a deleted file.
/// </summary>
/// <param name="ino">Inode number.</param>
/// <param name="isDeleting">True if the file has no links left and is being deleted.</param>
/// <param name="data">The mount's file I/O context.</param>
public struct RemoveExtentsOperation(ulong ino, bool isDeleting, FileIoContext data) : IOperation
{
    /// <summary>The most extents that one transaction removes.</summary>
    internal const int BatchExtents = 32;

    /// <summary>None; NotFound, Corrupt.</summary>
    public FsError Error { get; private set; }

    /// <summary>No extent is left to remove.</summary>
    public bool IsDone { get; private set; }

    /// <summary>Removes all such extents, one batch at a time.</summary>
    public static async ValueTask<FsError> RunAsync(
        OperationRunner runner,
        FileIoContext data,
        ulong ino,
        bool isDeleting,
        CancellationToken cancellationToken,
        ClusterLock? borrowed = null)
    {
        while (true)
        {
            var (error, removed) = await runner.RunAsync(
                new RemoveExtentsOperation(ino, isDeleting, data), cancellationToken, borrowed);
            if (error != FsError.None || removed.IsDone)
                return error;
        }
    }

    /// <inheritdoc/>
    public bool Attempt(OperationContext context)
    {
        if (!InodeAccess.Load(context, ino, LockMode.Write, out var inode, out var error))
            return false;
        Error = error;
        IsDone = error != FsError.None
            || (!isDeleting && (inode.Item.Flags & InodeItem.FlagTruncate) == 0)
            || (isDeleting && inode.Item.Nlink != 0U);
        if (IsDone)
            return true;
        ulong from = isDeleting
            ? 0
            : FileIoContext.BlocksOf(inode.Item.Size);
        if (!FileExtents.FindEnd(context, inode, from, BatchExtents, out ulong end, out bool hasMore))
            return false;

        if (!FileExtents.Touch(context, inode, from, end)
            || !data.MayFree(context, ino)
            || !InodeAccess.Prepare(context, inode, changesData: false))
        {
            return false;
        }

        if (end == from && isDeleting)
        {
            IsDone = true;
            return true;
        }

        if (!context.Hold(isAllocating: false))
            return false;

        data.Free(context, ref inode, from, end);
        IsDone = !hasMore;
        if (IsDone && !isDeleting)
            inode.Item.Flags = inode.Item.Flags & ~InodeItem.FlagTruncate;
        InodeAccess.Store(context, ref inode, changesData: false);
        return true;
    }
}
