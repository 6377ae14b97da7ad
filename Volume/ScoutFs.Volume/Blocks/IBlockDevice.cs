using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Blocks;

/// <summary>A block device: a range of bytes that is read and written in units of 4096 bytes.</summary>
/// <remarks>
/// <para>Threading: all methods are thread-safe, and any number of calls may be in flight. The caller must not have
/// overlapping writes in flight. Requests complete in any order.</para>
/// <para>Alignment: offset, every buffer's length and every buffer's address are multiples of
/// <see cref="AlignmentBytes"/>, else <see cref="FsError.Misaligned"/> and nothing is transferred.</para>
/// <para>Bounds: a request past <see cref="SizeBytes"/> returns <see cref="FsError.OutOfRange"/> and transfers nothing.
/// There are no short reads or writes.</para>
/// <para>Durability: a completed write is durable only after a later <see cref="FlushAsync"/> has completed.</para>
/// <para>Fencing: a shared disk may reject a host that has been fenced. From then on every call returns
/// <see cref="FsError.Isolated"/>, and the node must stop.</para>
/// <para>Cancellation is checked before the I/O starts, never during it.</para>
/// <para>Asynchrony: a call returns promptly and the I/O runs on another thread, so one caller can have many requests
/// in flight. This costs two context switches, which take as long as a small I/O on a fast disk. Callers that would
/// only wait should use <see cref="Blocking"/>.</para>
/// </remarks>
public interface IBlockDevice : IAsyncDisposable
{
    /// <summary>The name that the user specified, for use in messages.</summary>
    string Name { get; }

    /// <summary>Usable size in bytes, a multiple of <see cref="AlignmentBytes"/>. Only <see cref="Extend"/> changes
    /// it.</summary>
    long SizeBytes { get; }

    /// <summary>The I/O unit in bytes, always 4096. Devices with larger sectors are rejected at open.</summary>
    int AlignmentBytes => 4096;

    /// <summary>If false, writes and flushes return <see cref="FsError.ReadOnly"/>.</summary>
    bool IsWritable { get; }

    /// <summary>Whether freed blocks should be discarded with <see cref="DiscardAsync"/>. Constant while
    /// open.</summary>
    bool IsDiscarding => false;

    /// <summary>Whether every write is durable when it completes. Constant while open.</summary>
    bool IsWriteThrough => false;

    /// <summary>A synchronous view of the device, for callers that have nothing to do until the I/O
    /// completes.</summary>
    /// <remarks>Calls may block the calling thread for the whole I/O and return a completed task. Never use this view
    /// while holding a lock or on a thread that others wait for, and use it only for the last request of a batch. A
    /// device without a cheaper synchronous path returns itself.</remarks>
    IBlockDevice Blocking => this;

    /// <summary>Asks the OS how large the device is now, in bytes; 0 if that fails.</summary>
    ValueTask<long> MeasureAsync() => new(SizeBytes);

    /// <summary>Raises <see cref="SizeBytes"/> to a size that <see cref="MeasureAsync"/> has confirmed.</summary>
    void Extend(long sizeBytes)
    {
    }

    /// <summary>Reads buffer.Length bytes at an offset.</summary>
    /// <returns>None, Io, OutOfRange, Misaligned or Cancelled.</returns>
    ValueTask<FsError> ReadAsync(long offsetBytes, Memory<byte> buffer, CancellationToken cancellationToken);

    /// <summary>Reads one contiguous range into several buffers, in order.</summary>
    /// <returns>None, Io, OutOfRange, Misaligned or Cancelled.</returns>
    ValueTask<FsError> ReadAsync(
        long offsetBytes, IReadOnlyList<Memory<byte>> buffers, CancellationToken cancellationToken);

    /// <summary>Writes buffer.Length bytes at an offset.</summary>
    /// <returns>None, Io, OutOfRange, Misaligned, ReadOnly or Cancelled.</returns>
    ValueTask<FsError> WriteAsync(long offsetBytes, ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken);

    /// <summary>Writes several buffers, in order, as one contiguous range.</summary>
    /// <returns>None, Io, OutOfRange, Misaligned, ReadOnly or Cancelled.</returns>
    ValueTask<FsError> WriteAsync(
        long offsetBytes, IReadOnlyList<ReadOnlyMemory<byte>> buffers, CancellationToken cancellationToken);

    /// <summary>Makes every write that completed before the call durable.</summary>
    /// <returns>None, Io or ReadOnly.</returns>
    ValueTask<FsError> FlushAsync(CancellationToken cancellationToken);

    /// <summary>Discards a range (TRIM, UNMAP or hole punching). Its contents are undefined until it is written again,
    /// and the device may release its backing storage.</summary>
    /// <param name="offsetBytes">Start of the range.</param>
    /// <param name="byteCount">Its length, a multiple of <see cref="AlignmentBytes"/>.</param>
    /// <param name="cancellationToken">Checked before the discard starts.</param>
    /// <returns>None; Unsupported if the device cannot discard; Io, OutOfRange, Misaligned, ReadOnly or
    /// Cancelled.</returns>
    ValueTask<FsError> DiscardAsync(long offsetBytes, long byteCount, CancellationToken cancellationToken) =>
        new(FsError.Unsupported);
}
