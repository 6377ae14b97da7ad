using System;
using System.Collections.Generic;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Data;

/// <summary>A part of a read that must come from the device, or be zeroed.</summary>
/// <param name="TargetOffset">Byte offset in the caller's buffer.</param>
/// <param name="DeviceOffset">First byte on the data device, or <see cref="Hole"/>.</param>
/// <param name="Bytes">Length.</param>
public readonly record struct DeviceRead(int TargetOffset, long DeviceOffset, int Bytes)
{
    /// <summary>The device offset of a part that reads as zeros.</summary>
    public const long Hole = long.MinValue;
}

/// <summary>Copies the buffered parts of a range and lists the holes and device reads of the rest.</summary>
/// <remarks>
/// The caller calls <see cref="DeviceReader.ClearHoles"/>. If device reads remain,
/// <see cref="FileIoContext.BeginRead"/> has been called for the inode. The caller performs the reads and then calls
/// <c>EndRead</c>.
/// </remarks>
/// <param name="ino">Inode number.</param>
/// <param name="offset">First byte.</param>
/// <param name="target">Receives the bytes.</param>
/// <param name="reads">Receives the remaining parts.</param>
/// <param name="waits">True to wait for offline data to be staged; false to fail with Offline.</param>
/// <param name="data">The mount's file I/O context.</param>
/// <param name="accessed">The time to record as atime, or null to leave atime unchanged.</param>
public struct ReadOperation(
    ulong ino,
    ulong offset,
    Memory<byte> target,
    List<DeviceRead> reads,
    bool waits,
    FileIoContext data,
    Timespec? accessed = null) : IOperation
{
    private const int BlockBytes = FormatConstants.SmallBlockBytes;

    /// <summary>If not 0, the operation only lists the parts of this many bytes, and ignores the target. It stops at
    /// the first block that is buffered or offline, and omits <c>BeginRead</c>: the caller must discard the data unless
    /// the file still has the same state after the reads.</summary>
    public int MappedBytes { get; init; }

    /// <summary>None; NotFound, IsDirectory, Invalid, Offline, Corrupt.</summary>
    public FsError Error { get; private set; }

    /// <summary>Bytes available; fewer than requested at EOF.</summary>
    public int Bytes { get; private set; }

    /// <summary>The state of the file that the bytes belong to.</summary>
    public ContentState State { get; private set; }

    /// <summary>The history of the file's lock, or null.</summary>
    internal LockContention? Contention { get; private set; }

    /// <inheritdoc/>
    public bool Attempt(OperationContext context)
    {
        reads.Clear();
        if (!InodeAccess.Load(context, ino, LockMode.Read, out var inode, out var error))
            return false;
        Error = error != FsError.None ? error : InodeAccess.CheckRegular(inode.Item);
        State = ContentState.Of(ino, inode.Item, inode.Lock.RefreshGeneration);
        Contention = inode.Lock.Contention;
        ulong size = inode.Item.Size;
        bool isMapping = MappedBytes > 0;
        ulong length = (ulong)(isMapping ? MappedBytes : target.Length);
        if (Error != FsError.None || offset >= size || length == 0)
            return true;
        ulong end = Math.Min(size, offset + Math.Min(length, ulong.MaxValue - offset));
        ulong endBlock = ((end - 1) / BlockBytes) + 1;
        if (inode.Item.OfflineBlocks != 0UL)
        {
            if (!OfflineExtents.FindFirst(context, inode, offset / BlockBytes, endBlock, out ulong offline))
                return false;
            if (offline != ulong.MaxValue && isMapping)
            {
                end = Math.Max(offset, offline * BlockBytes);
            }
            else if (offline != ulong.MaxValue && !waits)
            {
                Error = FsError.Offline;
                return true;
            }
            else if (offline != ulong.MaxValue)
            {
                context.Need(data.Waiters.Add(ino, offline, DataWaitOp.Read), releasesLocks: true);
                return false;
            }
        }

        ulong at = offset;
        while (at < end)
        {
            if (!FileExtents.Next(context, inode, at / BlockBytes, out bool isFound, out var extent))
                return false;
            ulong from = isFound ? Math.Max(at, extent.Start * BlockBytes) : end;
            ulong holeEnd = Math.Min(from, end);
            AddHole(at, holeEnd);
            at = holeEnd;
            if (at >= end)
                break;
            ulong to = Math.Min(end, extent.End * BlockBytes);
            if (!extent.IsOnline)
                AddHole(at, to);
            else if (Map(extent, at, to) is var reached && reached < to)
                end = reached;
            at = to;
        }

        Bytes = (int)(end - offset);
        if (!isMapping && reads.Exists(static read => read.DeviceOffset != DeviceRead.Hole))
            data.BeginRead(ino);
        if (accessed is { } now)
            context.AccessTimes.Note(ino, inode.Item, now);
        return true;
    }

    // Copies buffered blocks and turns runs of other blocks into device reads. Returns where it stopped.
    private readonly ulong Map(in DataExtent extent, ulong at, ulong to)
    {
        while (at < to)
        {
            ulong blkno = extent.Blkno + ((at / BlockBytes) - extent.Start);
            int skip = (int)(at % BlockBytes);
            ulong absent = data.Buffers.CountAbsent(blkno, FileIoContext.BlocksOf(to) - (at / BlockBytes));
            int length = (int)Math.Min(to - at, (Math.Max(absent, 1) * BlockBytes) - (ulong)skip);
            int targetOffset = (int)(at - offset);
            if (absent > 0)
                AddRead(new DeviceRead(targetOffset, ((long)blkno * BlockBytes) + skip, length));
            else if (MappedBytes > 0)
                break;
            else if (data.Buffers.TryGet(blkno, out var block))
                block.Slice(skip, length).CopyTo(target.Span[targetOffset..]);
            at += (ulong)length;
        }

        return at;
    }

    private readonly void AddHole(ulong from, ulong end)
    {
        if (from < end)
            reads.Add(new DeviceRead((int)(from - offset), DeviceRead.Hole, (int)(end - from)));
    }

    // Merges reads, because consecutive extents can be contiguous on the device.
    private readonly void AddRead(in DeviceRead read)
    {
        if (reads.Count > 0 && reads[^1] is var last
            && last.DeviceOffset + last.Bytes == read.DeviceOffset
            && last.TargetOffset + last.Bytes == read.TargetOffset)
        {
            reads[^1] = last with { Bytes = last.Bytes + read.Bytes };
            return;
        }

        reads.Add(read);
    }
}
