using System;
using System.Collections.Generic;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Data;

/// <summary>The preallocation policy for file data.</summary>
/// <param name="PreallocBlocks">Maximum blocks of a small file's window, or of a region, 1..2^52-1.</param>
/// <param name="IsContiguousOnly">False to preallocate aligned regions within a file's size.</param>
public readonly record struct AllocationPolicy(ulong PreallocBlocks, bool IsContiguousOnly);

/// <summary>Options of a write.</summary>
[Flags]
public enum WriteFlags
{
    /// <summary>An application's own write. The OS blocks other writers of the file while it waits.</summary>
    None = 0,

    /// <summary>Writeback from the OS page cache. It blocks no application's write while it waits.</summary>
    IsWriteBack = 1 << 0,

    /// <summary>Fails with Offline instead of waiting for offline data to be staged.</summary>
    NeverWaits = 1 << 1,

    /// <summary>Keeps mtime and ctime, because the data was changed before the current mtime was set.</summary>
    KeepsTime = 1 << 2,

    /// <summary>Waits for offline data as the write would, but writes nothing.</summary>
    OnlyWaits = 1 << 3,

    /// <summary>Fails with Stale unless the offset equals the size of the file.</summary>
    OnlyAtEnd = 1 << 4,
}

/// <summary>Writes a range of a file into the write-back buffers.</summary>
public struct WriteOperation : IOperation
{
    /// <summary>Maximum bytes per operation. Larger writes are split.</summary>
    public const int MaxBytes = 1 << 20;

    private const int BlockBytes = FormatConstants.SmallBlockBytes;

    // Extra chunks for the file's old last block and for a range that starts or ends mid-chunk.
    private const int EdgeChunks = 3;

    // Writes of at least this size are copied after the mount-wide lock is released.
    private const int MinDeferredBytes = 32 << 10;

    private readonly ulong _ino;
    private readonly ulong _offset;
    private readonly ReadOnlyMemory<byte> _bytes;
    private readonly bool _isAppend;
    private readonly bool _clearsSetId;
    private readonly ulong? _stagedVersion;
    private readonly ulong? _expectedVersion;
    private readonly Timespec _now;
    private readonly FileIoContext _data;
    private readonly WriteFlags _flags;
    private long _ticket;
    private int _searchCount;

    /// <summary>Describes a write.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="offset">First byte; ignored for an append.</param>
    /// <param name="bytes">1..<see cref="MaxBytes"/> bytes.</param>
    /// <param name="isAppend">True to write at the EOF that is current when the operation runs.</param>
    /// <param name="clearsSetId">True to clear the setuid and setgid bits, as for an unprivileged caller.</param>
    /// <param name="now">Time of the call.</param>
    /// <param name="data">The mount's file I/O context.</param>
    /// <param name="stagedVersion">
    /// If not null, the write stages data that was archived at this data_version.
    /// </param>
    /// <param name="flags">Options of the write.</param>
    /// <param name="expectedVersion">If not null, the write fails with Stale at another data_version.</param>
    public WriteOperation(
        ulong ino,
        ulong offset,
        ReadOnlyMemory<byte> bytes,
        bool isAppend,
        bool clearsSetId,
        Timespec now,
        FileIoContext data,
        ulong? stagedVersion = null,
        WriteFlags flags = WriteFlags.None,
        ulong? expectedVersion = null)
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
        _flags = flags;
        _expectedVersion = expectedVersion;
    }

    /// <summary>None; NotFound, Invalid, IsDirectory, NotPermitted, Stale if the data_version is not the one being
    /// staged or <c>OnlyAtEnd</c> is violated, FileTooLarge, Offline with <c>NeverWaits</c>, Io, Corrupt.</summary>
    public FsError Error { get; private set; }

    /// <summary>The offset at which the data was written.</summary>
    public ulong Offset { get; private set; }

    /// <summary>The updated inode.</summary>
    public InodeItem Item { get; private set; }

    /// <summary>Checks whether a range can be staged.</summary>
    /// <returns>None; Invalid; Stale if the data_version differs.</returns>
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

        // The data_version covers the whole file, so no block may be offline when it changes.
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
                bool blocksWriters = !Has(WriteFlags.IsWriteBack);
                context.Need(_data.Waiters.Add(_ino, block, DataWaitOp.Write, blocksWriters), releasesLocks: true);
                return false;
            }
        }

        if (Has(WriteFlags.OnlyWaits))
            return true;
        if (!_data.DropOfflinePastEnd(context, inode))
            return false;

        // Changes made through mmap have already happened, so quotas do not apply to writeback.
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

        // Assumes contiguous blocks. The exact need is checked once all blocks are allocated.
        if (_data.Buffers.FreeChunks < (int)((end - first) / DataBuffers.ChunkBlocks) + EdgeChunks)
        {
            context.Need(_data.Buffers, releasesLocks: false);
            return false;
        }

        // Small files and small writes never queue behind streams.
        if (Offset >= MaxBytes && _bytes.Length >= MinDeferredBytes
            && _data.Buffers.AdmitStream(_bytes.Length, ref _ticket, inode.Lock.Contention is { IsAlternating: true })
                is { } written)
        {
            context.Need(written, releasesLocks: false);
            return false;
        }

        bool leavesGap = Offset > inode.Item.Size;
        if (!FileExtents.Touch(context, inode, first, end) || !TouchEdges(context, inode, first, end)
            || (leavesGap && !_data.TouchTail(context, inode, inode.Item.Size)))
        {
            return false;
        }

        // Allocate only while holding the transaction, because a commit records the remaining free blocks.
        if (!context.Hold(isAllocating: true))
            return false;

        // Staging restores the data of the claimed version, so it needs no new version.
        ulong size = inode.Item.Size;
        ulong endOffset = Offset + (ulong)_bytes.Length;
        if (_stagedVersion is null && !_data.MayOverwrite(context, inode, Math.Min(Offset, size), endOffset))
            return false;

        var plan = _data.EmptyPlan();
        if (!WritePlanner.TryPlan(context, inode, (first, end), _data.Policy, ref _searchCount, plan))
            return false;
        if (CountChunks(context, inode, first, end, plan) > _data.Buffers.FreeChunks)
        {
            FileIoContext.Return(context, inode, plan);
            context.Need(_data.Buffers, releasesLocks: false);
            return false;
        }

        bool keepsVersion = _stagedVersion is not null
            || (plan.Count == 0 && endOffset <= size && _data.Versions.IsOpenAsItIs(_ino)
                && IsWritten(context, inode, first, end));
        if (!InodeAccess.Prepare(context, inode, changesData: !keepsVersion))
        {
            FileIoContext.Return(context, inode, plan);
            return false;
        }

        Apply(context, inode, first, end, plan, keepsVersion);
        WritePlanner.OnWritten(context, _ino, Offset, endOffset, size);
        return true;
    }

    readonly bool IOperation.IsWriteBack => Has(WriteFlags.IsWriteBack);

    private readonly bool Has(WriteFlags flag) => (_flags & flag) != 0;

    private readonly FsError Check(in InodeItem item)
    {
        if (_stagedVersion is { } version)
            return CheckStage(item, Offset, Offset + (ulong)_bytes.Length, version);
        if (Has(WriteFlags.OnlyWaits))
            return InodeAccess.CheckRegular(item);
        if (InodeAccess.CheckChangeable(item) is var error and not FsError.None)
            return error;
        if ((Has(WriteFlags.OnlyAtEnd) && Offset != item.Size)
            || (_expectedVersion is { } expected && item.DataVersion != expected))
        {
            return FsError.Stale;
        }

        return Offset > long.MaxValue - (ulong)_bytes.Length ? FsError.FileTooLarge : FsError.None;
    }

    // A partial block write needs the rest of the block's data.
    private readonly bool TouchEdges(OperationContext context, in InodeHandle inode, ulong first, ulong end)
    {
        ulong endOffset = Offset + (ulong)_bytes.Length;
        bool isHeadPartial = Offset % BlockBytes != 0;
        bool isTailPartial = endOffset % BlockBytes != 0 && _stagedVersion is null;
        return (!isHeadPartial || _data.TouchBlock(context, inode, first))
            && (!isTailPartial || _data.TouchBlock(context, inode, end - 1));
    }

    // Upper bound on the chunks needed, counting the existing and the planned extents as if none shared a chunk.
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

    // Whether every block of a range without holes has been written.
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
        var fill = _bytes.Length >= MinDeferredBytes ? _data.Buffers.BeginFill() : null;
        if (fill is not null)
            context.Defer(fill);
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
                done += CopyBlocks(part.Blkno + (block - part.Start), to - block, done, wasUnwritten, fill, ref block);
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

        // Add one per block written, as Linux scoutfs does.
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

    // Copies as many blocks as are in the same chunk.
    private readonly int CopyBlocks(
        ulong blkno, ulong maxBlocks, int done, bool isNew, BufferFill? fill, ref ulong block)
    {
        int start = done == 0 ? (int)(Offset % BlockBytes) : 0;
        var target = _data.Buffers.Dirty(_ino, blkno, maxBlocks, fill);
        int length = Math.Min(target.Length - start, _bytes.Length - done);

        // The rest of a previously unwritten block must read as zeros. A partly overwritten block is already buffered.
        // Staging replaces whole blocks.
        if (isNew || _stagedVersion is not null)
        {
            target[..start].Clear();
            target[(start + length)..].Clear();
        }

        if (fill is null)
            _bytes.Span.Slice(done, length).CopyTo(target[start..]);
        else
            _data.Buffers.AddToFill(fill, blkno, start, _bytes.Slice(done, length));
        block += (ulong)(target.Length / BlockBytes);
        return length;
    }
}
