using System;
using System.Collections.Generic;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Data;

/// <summary>How files get blocks (engine §8.3).</summary>
/// <param name="PreallocBlocks">Most blocks allocated ahead, 1..2^52-1.</param>
/// <param name="IsContiguousOnly">Only streams get blocks ahead; else aligned regions do.</param>
public readonly record struct AllocationPolicy(ulong PreallocBlocks, bool IsContiguousOnly);

/// <summary>What is special about a write.</summary>
[Flags]
public enum WriteFlags
{
    /// <summary>Nothing: a program's own write, which keeps others from writing to the file while it waits.</summary>
    None = 0,

    /// <summary>The system writes out what programs have changed in its cache, and nobody's write waits for
    /// that.</summary>
    IsWriteBack = 1 << 0,

    /// <summary>Ends with Offline where it would have to wait for the archive.</summary>
    NeverWaits = 1 << 1,

    /// <summary>The change was made before the file got the time that it has.</summary>
    KeepsTime = 1 << 2,

    /// <summary>Waits for the archive as the write would, and writes nothing.</summary>
    OnlyWaits = 1 << 3,

    /// <summary>Fails with Stale unless the offset equals the size of the file.</summary>
    OnlyAtEnd = 1 << 4,
}

/// <summary>Writes a piece of a file into buffers (engine §8.5).</summary>
public struct WriteOperation : IOperation
{
    /// <summary>Most bytes in one operation: a piece of a larger write.</summary>
    public const int MaxBytes = 1 << 20;

    private const int BlockBytes = FormatConstants.SmallBlockBytes;

    // Tail of the file before, and blocks that begin or end in the middle of a chunk.
    private const int EdgeChunks = 3;

    private readonly ulong _ino;
    private readonly ulong _offset;
    private readonly ReadOnlyMemory<byte> _bytes;
    private readonly bool _isAppend;
    private readonly bool _clearsSetId;
    private readonly ulong? _stagedVersion;
    private readonly Timespec _now;
    private readonly FileIoContext _data;
    private readonly WriteFlags _traits;

    /// <summary>Describes a write.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="offset">First byte; ignored for an append.</param>
    /// <param name="bytes">1..<see cref="MaxBytes"/> bytes.</param>
    /// <param name="isAppend">Write at the end of the file, wherever that is then.</param>
    /// <param name="clearsSetId">Whether set-id bits go, as for unprivileged callers.</param>
    /// <param name="now">Time of the call.</param>
    /// <param name="data">The mount's data side.</param>
    /// <param name="stagedVersion">
    /// Not null: the bytes come back from the archive, where this data_version was kept (archive §9.6).
    /// </param>
    /// <param name="traits">What else is special.</param>
    public WriteOperation(
        ulong ino,
        ulong offset,
        ReadOnlyMemory<byte> bytes,
        bool isAppend,
        bool clearsSetId,
        Timespec now,
        FileIoContext data,
        ulong? stagedVersion = null,
        WriteFlags traits = WriteFlags.None)
    {
        Invariant.Require(bytes.Length is > 0 and <= MaxBytes);
        _ino = ino;
        _offset = offset;
        _bytes = bytes;
        _isAppend = isAppend;
        _clearsSetId = clearsSetId;
        _now = now;
        _data = data;
        _stagedVersion = stagedVersion;
        _traits = traits;
    }

    /// <summary>None; NotFound, Invalid, IsDirectory, NotPermitted, Stale for another data_version than the staged one,
    /// FileTooLarge, Offline where it must not wait, Io, Corrupt.</summary>
    public FsError Error { get; private set; }

    /// <summary>Where it was written.</summary>
    public ulong Offset { get; private set; }

    /// <summary>The inode, changed.</summary>
    public InodeItem Item { get; private set; }

    /// <summary>Checks whether a range can be staged (archive §9.6).</summary>
    /// <returns>None; Invalid; Stale for another version.</returns>
    public static FsError CheckStage(in InodeItem item, ulong offset, ulong end, ulong version)
    {
        bool isWhole = offset % BlockBytes == 0 && (end % BlockBytes == 0 || end == item.Size);
        if (!InodeAccess.IsRegular(item) || end > item.Size || !isWhole)
            return FsError.Invalid;
        return item.DataVersion == version ? FsError.None : FsError.Stale;
    }

    /// <inheritdoc/>
    public bool Attempt(OperationContext context)
    {
        if (!InodeAccess.Load(context, _ino, LockMode.Write, out var inode, out var error))
            return false;
        Offset = _isAppend ? inode.Item.Size.Value : _offset;
        Error = error != FsError.None ? error : Check(inode.Item);
        if (Error != FsError.None)
            return true;
        if (!_data.EndTruncation(context, inode))
            return false;

        // The version is of the whole file: nothing of it may be in the archive alone (engine §8.5).
        if (inode.Item.OfflineBlocks != 0UL && _stagedVersion is null)
        {
            if (!OfflineExtents.FindFirst(context, inode, 0, FileIoContext.BlocksOf(inode.Item.Size), out ulong block))
                return false;
            if (block != ulong.MaxValue && Has(WriteFlags.NeverWaits))
            {
                Error = FsError.Offline;
                return true;
            }

            if (block != ulong.MaxValue)
            {
                bool isAlone = !Has(WriteFlags.IsWriteBack);
                context.Need(_data.Waiters.Add(_ino, block, DataWaitOp.Write, isAlone), releasesLocks: true);
                return false;
            }
        }

        if (Has(WriteFlags.OnlyWaits))
            return true;
        if (!_data.DropOfflinePastEnd(context, inode))
            return false;

        // Changes through mappings are made already: quota has no say in them (archive §10.8).
        if (_stagedVersion is null && !Has(WriteFlags.IsWriteBack))
        {
            if (!FileIoContext.CheckQuota(context, inode, out error))
                return false;
            Error = error;
            if (error != FsError.None)
                return true;
        }

        ulong first = Offset / BlockBytes;
        ulong end = ((Offset + (ulong)_bytes.Length - 1) / BlockBytes) + 1;

        // For blocks that lie together; how much more it takes shows when all have their places.
        if (_data.Buffers.RoomChunks < (int)((end - first) / DataBuffers.ChunkBlocks) + EdgeChunks)
        {
            context.Need(_data.Buffers, releasesLocks: false);
            return false;
        }

        bool leavesGap = Offset > inode.Item.Size;
        if (!FileExtents.Touch(context, inode, first, end) || !TouchEdges(context, inode, first, end)
            || (leavesGap && !_data.TouchTail(context, inode, inode.Item.Size)))
        {
            return false;
        }

        // Blocks are taken with the transaction held only: a commit counts what is left of them.
        if (!context.Hold(isAllocating: true))
            return false;

        // What is staged are the contents of the version that is known.
        ulong size = inode.Item.Size;
        ulong endOffset = Offset + (ulong)_bytes.Length;
        if (_stagedVersion is null && !_data.MayOverwrite(context, inode, Math.Min(Offset, size), endOffset))
            return false;

        if (!_data.Plan(context, inode, first, end, out var plan))
        {
            context.Need(context.Transaction.DataSpace, releasesLocks: false);
            return false;
        }

        if (CountChunks(context, inode, first, end, plan) > _data.Buffers.RoomChunks)
        {
            FileIoContext.GiveBack(context, plan);
            context.Need(_data.Buffers, releasesLocks: false);
            return false;
        }

        bool keepsVersion = _stagedVersion is not null
            || (plan.Count == 0 && endOffset <= size && _data.Versions.IsOpenAsItIs(_ino)
                && IsWritten(context, inode, first, end));
        if (!InodeAccess.Prepare(context, inode, changesData: !keepsVersion))
        {
            FileIoContext.GiveBack(context, plan);
            return false;
        }

        Apply(context, inode, first, end, plan, keepsVersion);
        return true;
    }

    private readonly bool Has(WriteFlags trait) => (_traits & trait) != 0;

    private readonly FsError Check(in InodeItem item)
    {
        if (_stagedVersion is { } version)
            return CheckStage(item, Offset, Offset + (ulong)_bytes.Length, version);
        if (Has(WriteFlags.OnlyWaits))
            return InodeAccess.CheckRegular(item);
        if (InodeAccess.CheckChangeable(item) is var error and not FsError.None)
            return error;
        if (Has(WriteFlags.OnlyAtEnd) && Offset != item.Size)
            return FsError.Stale;
        return Offset > long.MaxValue - (ulong)_bytes.Length ? FsError.FileTooLarge : FsError.None;
    }

    // A block that is written in part needs the rest of its contents.
    private readonly bool TouchEdges(OperationContext context, in InodeHandle inode, ulong first, ulong end)
    {
        ulong endOffset = Offset + (ulong)_bytes.Length;
        bool isHeadPartial = Offset % BlockBytes != 0;
        bool isTailPartial = endOffset % BlockBytes != 0 && _stagedVersion is null;
        return (!isHeadPartial || _data.TouchBlock(context, inode, first))
            && (!isTailPartial || _data.TouchBlock(context, inode, end - 1));
    }

    // At most, when every part lies elsewhere: places it has, and places it is to get.
    private static int CountChunks(
        OperationContext context, in InodeHandle inode, ulong first, ulong end, List<DataExtent> plan)
    {
        int count = EdgeChunks;
        foreach (var extent in plan)
        {
            if (extent.Start < end && extent.End > first)
                count += ChunksOf(extent.Slice(Math.Max(first, extent.Start), Math.Min(end, extent.End)));
        }

        for (ulong block = first; block < end;)
        {
            bool isKnown = FileExtents.Next(context, inode, block, out bool isFound, out var extent);
            Invariant.Require(isKnown);
            if (!isFound || extent.Start >= end)
                break;
            ulong to = Math.Min(end, extent.End);
            if (extent.Blkno != 0)
                count += ChunksOf(extent.Slice(Math.Max(block, extent.Start), to));
            block = to;
        }

        return count;
    }

    private static int ChunksOf(in DataExtent extent) =>
        (int)(((extent.Blkno + extent.Count - 1) / DataBuffers.ChunkBlocks) - (extent.Blkno / DataBuffers.ChunkBlocks))
        + 1;

    // Whether a range without holes has contents already.
    private static bool IsWritten(OperationContext context, in InodeHandle inode, ulong first, ulong end)
    {
        for (ulong block = first; block < end;)
        {
            bool isKnown = FileExtents.Next(context, inode, block, out bool isFound, out var extent);
            Invariant.Require(isKnown && isFound);
            if (extent.IsUnwritten)
                return false;
            block = extent.End;
        }

        return true;
    }

    private void Apply(
        OperationContext context,
        InodeHandle inode,
        ulong first,
        ulong end,
        List<DataExtent> plan,
        bool keepsVersion)
    {
        var before = inode.Item;
        if (Offset > inode.Item.Size)
            _data.ClearTail(context, inode, inode.Item.Size);
        FileIoContext.Allocate(context, ref inode, plan);
        ulong block = first;
        int done = 0;
        while (block < end)
        {
            bool isKnown = FileExtents.Next(context, inode, block, out bool isFound, out var extent);
            Invariant.Require(isKnown && isFound && extent.Start <= block && extent.Blkno != 0);
            ulong to = Math.Min(end, extent.End);
            var part = extent.Slice(block, to);
            bool wasUnwritten = part.IsUnwritten;
            if (wasUnwritten)
                FileExtents.Set(context, ref inode, part with { Flags = 0 });
            while (block < to)
                done += CopyBlocks(part.Blkno + (block - part.Start), to - block, done, wasUnwritten, ref block);
        }

        Invariant.Require(done == _bytes.Length);
        _data.Buffers.Kick();
        if (_stagedVersion is not null)
        {
            InodeAccess.Store(context, ref inode, changesData: false);
            _data.Versions.Changed(_ino, before);
            _data.Versions.Claim(_ino);
            _data.Waiters.Wake(_ino, first, end);
            Item = inode.Item;
            return;
        }

        ref var item = ref inode.Item;
        item.Size = Math.Max(item.Size.Value, Offset + (ulong)_bytes.Length);

        // As many as Linux counts (engine §8.5).
        item.DataVersion = item.DataVersion + (keepsVersion ? 0UL : end - first);
        if (!Has(WriteFlags.KeepsTime))
            item.Mtime = item.Ctime = _now;
        if (_clearsSetId)
            item.Mode = InodeAccess.WithoutSetId(item.Mode);
        InodeAccess.Store(context, ref inode, changesData: !keepsVersion);
        if (keepsVersion)
            _data.Versions.Overwritten(_ino);
        else
            _data.Versions.Raised(_ino, before, item.DataSeq);
        Item = item;
    }

    // As many blocks as lie together in a buffer.
    private readonly int CopyBlocks(ulong blkno, ulong most, int done, bool isNew, ref ulong block)
    {
        int start = done == 0 ? (int)(Offset % BlockBytes) : 0;
        var target = _data.Buffers.Dirty(blkno, most);
        int length = Math.Min(target.Length - start, _bytes.Length - done);

        // What was not written before reads as zeros; what was, and is replaced in part, is held. Staging replaces
        // whole blocks.
        if (isNew || _stagedVersion is not null)
        {
            target[..start].Clear();
            target[(start + length)..].Clear();
        }

        _bytes.Span.Slice(done, length).CopyTo(target[start..]);
        block += (ulong)(target.Length / BlockBytes);
        return length;
    }
}
