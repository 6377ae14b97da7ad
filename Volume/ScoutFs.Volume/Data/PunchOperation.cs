using System;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Data;

/// <summary>Punches a hole in a file, one batch of extents per transaction.</summary>
/// <remarks>
/// Whole blocks are freed and partial blocks are zeroed. A block counts as whole if the range covers it up to EOF.
/// Every batch changes file data and so increments data_version. Like a write, the operation waits until all offline
/// blocks are staged.
/// </remarks>
/// <param name="ino">Inode number.</param>
/// <param name="offset">First byte of the whole range.</param>
/// <param name="end">Exclusive end of the whole range, in bytes.</param>
/// <param name="fromBlock">Block at which to resume; 0 for the first batch.</param>
/// <param name="keepsUnwritten">Unwritten extents, which read as zeros already, stay allocated.</param>
/// <param name="now">Time of the call.</param>
/// <param name="data">The mount's file I/O context.</param>
public struct PunchOperation(
    ulong ino,
    ulong offset,
    ulong end,
    ulong fromBlock,
    bool keepsUnwritten,
    Timespec now,
    FileIoContext data) : IOperation
{
    private const int BatchExtents = 32;
    private const int BlockBytes = FormatConstants.SmallBlockBytes;

    /// <summary>None; NotFound, IsDirectory, Invalid, NotPermitted under retention, Io, Corrupt.</summary>
    public FsError Error { get; private set; }

    /// <summary>First block of the next batch.</summary>
    public ulong NextBlock { get; private set; }

    /// <summary>True after the last batch.</summary>
    public bool IsDone { get; private set; }

    /// <inheritdoc/>
    public bool Attempt(OperationContext context)
    {
        if (!InodeAccess.Load(context, ino, LockMode.Write, out var inode, out var error))
            return false;
        Error = error != FsError.None ? error : InodeAccess.CheckChangeable(inode.Item);
        if (Error != FsError.None)
            return true;
        ulong size = inode.Item.Size;
        if (!data.EndTruncation(context, inode)
            || !data.HasAllOnline(context, inode, size, DataWaitOp.Write)
            || !data.DropOfflinePastEnd(context, inode))
        {
            return false;
        }

        ulong first = Math.Max(fromBlock, FileIoContext.BlocksOf(offset));
        ulong last = end >= size ? FileIoContext.BlocksOf(end) : end / BlockBytes;
        ulong stop = first;
        bool hasMore = false;
        if (first < last && !FileExtents.FindEnd(context, inode, first, BatchExtents, out stop, out hasMore))
            return false;
        stop = Math.Min(stop, last);
        var (head, tail) = fromBlock == 0 ? Edges(size) : default;
        if (!data.TouchPart(context, inode, head.From, head.End)
            || !data.TouchPart(context, inode, tail.From, tail.End)
            || !FileExtents.Touch(context, inode, first, Math.Max(first, stop))
            || !data.MayFree(context, ino)
            || !InodeAccess.Prepare(context, inode, changesData: true))
        {
            return false;
        }

        if (!context.Hold(isAllocating: false))
            return false;
        if (!data.MayOverwrite(context, inode, head.From, head.End)
            || !data.MayOverwrite(context, inode, tail.From, tail.End))
        {
            return false;
        }

        var before = inode.Item;
        data.ClearPart(context, inode, head.From, head.End);
        data.ClearPart(context, inode, tail.From, tail.End);
        FileExtents.FreeRange(context, ref inode, first, stop, data.Buffers, keepsUnwritten);
        inode.Item.DataVersion = inode.Item.DataVersion + 1;
        inode.Item.Mtime = inode.Item.Ctime = now;
        InodeAccess.Store(context, ref inode, changesData: true);
        data.Versions.Raised(ino, before, inode.Item.DataSeq);
        NextBlock = stop;
        IsDone = !hasMore || stop >= last;
        return true;
    }

    // Returns the partial blocks at the start and end of the range. Either may be empty.
    private readonly ((ulong From, ulong End) Head, (ulong From, ulong End) Tail) Edges(ulong size)
    {
        ulong dataEnd = Math.Min(end, size);
        ulong headEnd = Math.Min(dataEnd, FileIoContext.BlocksOf(offset) * BlockBytes);
        var head = offset < headEnd ? (offset, headEnd) : default;
        ulong tailFrom = Math.Max(offset, end - (end % BlockBytes));
        var tail = end < size && headEnd < end && tailFrom < end ? (tailFrom, end) : default;
        return (head, tail);
    }
}
