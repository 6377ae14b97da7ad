using System;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Data;

/// <summary>A request to move blocks from one file to another.</summary>
/// <param name="FromIno">Source inode.</param>
/// <param name="FromOffset">Byte offset in the source, a multiple of 4096.</param>
/// <param name="Length">Length in bytes; a multiple of 4096 unless the range ends at the source's EOF.</param>
/// <param name="ToIno">Target inode.</param>
/// <param name="ToOffset">Byte offset in the target, a multiple of 4096.</param>
/// <param name="IsStaging">True if the blocks hold archived data and replace offline blocks of the target.</param>
/// <param name="DataVersion">The data_version being staged.</param>
/// <param name="IsPermitted">True if the caller has write permission for both files.</param>
public readonly record struct BlockMove(
    ulong FromIno,
    ulong FromOffset,
    ulong Length,
    ulong ToIno,
    ulong ToOffset,
    bool IsStaging,
    ulong DataVersion,
    bool IsPermitted = true);

/// <summary>Moves a batch of extents from one file to another in one transaction, without copying data.</summary>
/// <remarks>
/// The moved ranges become holes in the source. Existing holes are skipped, so a batch is bounded however sparse or
/// long the range is. Buffered data needs no handling, because buffers are indexed by device block.
/// </remarks>
/// <param name="move">The whole request. The ranges must not overflow, and the files must differ.</param>
/// <param name="doneBlocks">Blocks of the range that earlier batches covered.</param>
/// <param name="now">Time of the call.</param>
/// <param name="data">The mount's file I/O context.</param>
public struct MoveBlocksOperation(BlockMove move, ulong doneBlocks, Timespec now, FileIoContext data) : IOperation
{
    private const int BatchExtents = 16;
    private const int BlockBytes = FormatConstants.SmallBlockBytes;

    /// <summary>
    /// None; NotFound, NotPermitted if either file is under retention, Invalid, Stale if the target's data_version is
    /// not the one being staged, IsDirectory, AccessDenied, FileTooLarge, Offline, Corrupt.
    /// </summary>
    public FsError Error { get; private set; }

    /// <summary>Blocks of the range that are done.</summary>
    public ulong DoneBlocks { get; private set; }

    /// <summary>True after the last batch.</summary>
    public bool IsDone { get; private set; }

    /// <inheritdoc/>
    public bool Attempt(OperationContext context)
    {
        if (!InodeAccess.Load(context, move.FromIno, LockMode.Write, out var source, out var sourceError)
            || !InodeAccess.Load(context, move.ToIno, LockMode.Write, out var target, out var targetError))
        {
            return false;
        }

        Error = sourceError != FsError.None ? sourceError : targetError;
        if (Error == FsError.None)
            Error = CheckRange(source.Item, target.Item);
        IsDone = Error == FsError.None && move.FromOffset >= source.Item.Size;
        if (Error == FsError.None && !IsDone)
            Error = CheckFiles(source.Item, target.Item);
        if (Error != FsError.None || IsDone)
            return true;
        if (!CheckOffline(context, source, target))
            return false;
        if (Error != FsError.None)
            return true;
        if (!data.EndTruncation(context, source) || !data.EndTruncation(context, target))
            return false;
        if (!data.DropOfflinePastEnd(context, target))
            return false;
        ulong length = Math.Min(move.Length, source.Item.Size - move.FromOffset);
        ulong end = (move.FromOffset / BlockBytes) + ((length - 1) / BlockBytes) + 1;
        if (!Plan(context, source, target, end, out ulong at, out bool isMoving))
            return false;
        if (Error != FsError.None)
            return true;
        ulong doneBytes = Math.Min(length, (at - (move.FromOffset / BlockBytes)) * BlockBytes);

        // Staging only restores data and never extends the file, which may be under retention.
        ulong size = move.IsStaging
            ? target.Item.Size
            : Math.Max(target.Item.Size, move.ToOffset + doneBytes);
        if (!Prepare(context, source, target, at, size))
            return false;
        if (!context.Hold(isAllocating: true))
            return false;
        if ((MovesTail(source.Item, at) && !data.MayClearTail(context, source, source.Item.Size))
            || (size != target.Item.Size && !data.MayClearTail(context, target, target.Item.Size)))
        {
            return false;
        }

        Apply(context, ref source, ref target, at, size, isMoving);
        DoneBlocks = at - (move.FromOffset / BlockBytes);
        IsDone = at >= end;
        return true;
    }

    private readonly ulong From => (move.FromOffset / BlockBytes) + doneBlocks;

    private readonly FsError CheckRange(in InodeItem source, in InodeItem target)
    {
        if (InodeAccess.IsRetained(source) || (InodeAccess.IsRetained(target) && !move.IsStaging))
            return FsError.NotPermitted;
        bool isAligned = move.FromOffset % BlockBytes == 0 && move.ToOffset % BlockBytes == 0
            && (move.Length % BlockBytes == 0 || move.FromOffset + move.Length == source.Size);
        if (!isAligned)
            return FsError.Invalid;
        return move.IsStaging && target.DataVersion != move.DataVersion ? FsError.Stale : FsError.None;
    }

    private readonly FsError CheckFiles(in InodeItem source, in InodeItem target)
    {
        if (InodeAccess.IsDirectory(source) || InodeAccess.IsDirectory(target))
            return FsError.IsDirectory;
        if (!InodeAccess.IsRegular(source) || !InodeAccess.IsRegular(target))
            return FsError.Invalid;
        if (!move.IsPermitted)
            return FsError.AccessDenied;
        ulong length = Math.Min(move.Length, source.Size - move.FromOffset);
        return move.ToOffset > long.MaxValue - length ? FsError.FileTooLarge : FsError.None;
    }

    // Check extents, not counts: offline blocks past EOF are in no archive and would block the move forever.
    private bool CheckOffline(OperationContext context, in InodeHandle source, in InodeHandle target)
    {
        if (!IsOffline(context, source, out bool isSource) || !IsOffline(context, target, out bool isTarget))
            return false;
        if (isSource || (isTarget && !move.IsStaging))
            Error = FsError.Offline;
        return true;
    }

    private static bool IsOffline(OperationContext context, in InodeHandle inode, out bool isOffline)
    {
        ulong block = ulong.MaxValue;
        bool isKnown = inode.Item.OfflineBlocks == 0UL
            || OfflineExtents.FindFirst(context, inode, 0, FileIoContext.BlocksOf(inode.Item.Size), out block);
        isOffline = block != ulong.MaxValue;
        return isKnown;
    }

    // Finds the end of this batch. An extent that the target cannot accept ends the batch, or fails the move if it is
    // the first.
    private bool Plan(
        OperationContext context,
        in InodeHandle source,
        in InodeHandle target,
        ulong end,
        out ulong at,
        out bool isMoving)
    {
        at = From;
        isMoving = false;
        for (int count = 0; count < BatchExtents && at < end; count++)
        {
            if (!FileExtents.Next(context, source, at, out bool isFound, out var extent))
                return false;
            if (!isFound || extent.Start >= end)
            {
                at = end;
                return true;
            }

            var piece = extent.Slice(Math.Max(at, extent.Start), Math.Min(end, extent.End));
            if (!FileExtents.Next(context, target, InTarget(piece.Start), out bool isThere, out var present))
                return false;
            bool isAdmitted = move.IsStaging
                ? isThere && present.IsOffline && present.Start <= InTarget(piece.Start)
                    && present.End >= InTarget(piece.End)
                : !isThere || present.Start >= InTarget(piece.End);
            if (!isAdmitted)
            {
                Error = isMoving ? FsError.None : FsError.Invalid;
                return true;
            }

            isMoving = true;
            at = piece.End;
        }

        return true;
    }

    private readonly bool Prepare(
        OperationContext context, in InodeHandle source, in InodeHandle target, ulong at, ulong size)
    {
        return (!MovesTail(source.Item, at) || data.TouchTail(context, source, source.Item.Size))
            && (size == target.Item.Size || data.TouchTail(context, target, target.Item.Size))
            && FileExtents.Touch(context, source, From, at)
            && FileExtents.Touch(context, target, InTarget(From), InTarget(at))
            && data.MayFree(context, move.FromIno)
            && data.MayFree(context, move.ToIno)
            && InodeAccess.Prepare(context, source, changesData: true)
            && InodeAccess.Prepare(context, target, changesData: !move.IsStaging);
    }

    private readonly void Apply(
        OperationContext context,
        ref InodeHandle source,
        ref InodeHandle target,
        ulong end,
        ulong size,
        bool isMoving)
    {
        var sourceBefore = source.Item;
        var targetBefore = target.Item;

        // The target may be longer than the source, which would expose the bytes past the source's EOF.
        if (MovesTail(source.Item, end))
            data.ClearTail(context, source, source.Item.Size);
        if (size != target.Item.Size)
            data.ClearTail(context, target, target.Item.Size);
        for (ulong at = From; at < end;)
        {
            bool isKnown = FileExtents.Next(context, source, at, out bool isFound, out var extent);
            Invariant.Require(isKnown);
            if (!isFound || extent.Start >= end)
                break;
            var piece = extent.Slice(Math.Max(at, extent.Start), Math.Min(end, extent.End));
            at = piece.End;
            FileExtents.Set(context, ref source, new DataExtent(piece.Start, piece.Count, 0, 0));
            if (move.IsStaging)
                FreeReserved(context, ref target, InTarget(piece.Start), InTarget(piece.End));
            FileExtents.Set(context, ref target, piece with { Start = InTarget(piece.Start) });
        }

        if (isMoving)
        {
            source.Item.DataVersion = source.Item.DataVersion + 1;
            source.Item.Mtime = source.Item.Ctime = now;
            InodeAccess.Store(context, ref source, changesData: true);
            data.Versions.Raised(move.FromIno, sourceBefore, source.Item.DataSeq);
        }

        if (!isMoving && size == target.Item.Size)
            return;
        target.Item.Size = size;
        if (move.IsStaging)
        {
            InodeAccess.Store(context, ref target, changesData: false, isCounted: false);
            data.Versions.Changed(move.ToIno, targetBefore);
            data.Versions.MovedIn(move.ToIno);
            data.Versions.Claim(move.ToIno);
            data.Waiters.Wake(move.ToIno, InTarget(From), InTarget(end));
            return;
        }

        target.Item.DataVersion = target.Item.DataVersion + 1;
        target.Item.Mtime = target.Item.Ctime = now;
        InodeAccess.Store(context, ref target, changesData: true);
        data.Versions.Raised(move.ToIno, targetBefore, target.Item.DataSeq);
        data.Versions.MovedIn(move.ToIno);
    }

    // Frees space that was preallocated for staging; the moved blocks replace it.
    private readonly void FreeReserved(OperationContext context, ref InodeHandle target, ulong start, ulong end)
    {
        bool isKnown = FileExtents.Next(context, target, start, out bool isFound, out var reserved);
        Invariant.Require(isKnown && isFound && reserved.Start <= start && reserved.End >= end);
        if (reserved.Blkno != 0)
            FileExtents.Free(context, ref target, reserved.Slice(start, end), data.Buffers);
    }

    private static bool MovesTail(in InodeItem source, ulong end) =>
        source.Size % BlockBytes != 0 && end > source.Size / BlockBytes;

    private readonly ulong InTarget(ulong block) =>
        block - (move.FromOffset / BlockBytes) + (move.ToOffset / BlockBytes);
}
