using System;
using System.Collections.Generic;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Testing.Simulation;

/// <summary>One node's access to a <see cref="SimDisk"/>; the fault model is there.</summary>
public sealed class SimDiskView : IBlockDevice, IAllocatedRanges
{
    private readonly SimDisk _disk;
    private readonly int _epoch;
    private bool _isKilled;

    internal SimDiskView(SimDisk disk, string node)
    {
        _disk = disk;
        _epoch = disk.Epoch;
        Name = $"{node}:{disk.Name}";
    }

    /// <inheritdoc/>
    public string Name { get; }

    /// <inheritdoc/>
    public long SizeBytes => OpenedBytes ?? _disk.SizeBytes;

    /// <summary>The size that the node uses, if the disk has grown since.</summary>
    public long? OpenedBytes { get; set; }

    /// <summary>The host has rescanned the disk, and sees all of it.</summary>
    public bool IsRescanned { get; set; }

    /// <inheritdoc/>
    public bool IsWritable => !_disk.IsReadOnly;

    /// <inheritdoc/>
    public bool IsDiscarding => true;

    /// <inheritdoc/>
    public bool IsWriteThrough => _disk.Cache == SimCache.WrittenThrough;

    /// <summary>Operations never complete: the power went, or the node died.</summary>
    public bool IsDead => _isKilled || _epoch != _disk.Epoch;

    /// <summary>What begins before this time ends no sooner, on a disk with a latency: the way to it hangs.</summary>
    public long StalledUntilTicks { get; set; }

    /// <summary>New operations fail with <see cref="FsError.Io"/>, as on a multipath map that does not queue.</summary>
    public bool HasNoPaths { get; set; }

    /// <summary>New writes fail with <see cref="FsError.Io"/>; reads and flushes work.</summary>
    public bool IsWriteProtected { get; set; }

    /// <summary>Sees every write before it begins: offset in bytes, and what is written first.</summary>
    public Action<long, ReadOnlyMemory<byte>>? Writing { get; set; }

    /// <summary>A flush has failed: what was written since the last good one may be gone.</summary>
    public Action? FlushFailed { get; set; }

    /// <summary>What everything completes with after a fence.</summary>
    internal FsError Error { get; private set; }

    /// <summary>A fence stops only writes, as a reservation of the type "write exclusive" does.</summary>
    public bool ReadsWhenFenced { get; set; }

    /// <summary>Cuts the node off from the disk: from now on every operation gives an error and does nothing.</summary>
    /// <param name="error">What the node sees, <see cref="FsError.Io"/> where a disk refuses.</param>
    public void Fence(FsError error = FsError.Isolated)
    {
        Invariant.Require(error != FsError.None);
        _disk.OnViewLost(this);
        Error = error;
    }

    /// <summary>The node dies: from now on no operation completes or does anything.</summary>
    public void Kill()
    {
        _disk.OnViewLost(this);
        _isKilled = true;
    }

    /// <inheritdoc/>
    public ValueTask<FsError> ReadAsync(long offsetBytes, Memory<byte> buffer, CancellationToken cancellationToken) =>
        ReadAsync(offsetBytes, [buffer], cancellationToken);

    /// <inheritdoc/>
    public ValueTask<FsError> ReadAsync(
        long offsetBytes, IReadOnlyList<Memory<byte>> buffers, CancellationToken cancellationToken)
    {
        long total = 0;
        long bits = offsetBytes;
        for (int i = 0; i < buffers.Count; i++)
        {
            total += buffers[i].Length;
            bits |= AlignmentBitsOf(buffers[i].Span);
        }

        if (IsDead)
            return NeverAsync();
        var error = Check(offsetBytes, total, bits, cancellationToken);
        if (error != FsError.None && !(ReadsWhenFenced && error == Error))
            return new(error);
        return _disk.ReadAsync(this, offsetBytes, buffers);
    }

    /// <inheritdoc/>
    public ValueTask<FsError> WriteAsync(
        long offsetBytes, ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken) =>
        WriteAsync(offsetBytes, [buffer], cancellationToken);

    /// <inheritdoc/>
    public ValueTask<FsError> WriteAsync(
        long offsetBytes, IReadOnlyList<ReadOnlyMemory<byte>> buffers, CancellationToken cancellationToken)
    {
        long total = 0;
        long bits = offsetBytes;
        for (int i = 0; i < buffers.Count; i++)
        {
            total += buffers[i].Length;
            bits |= AlignmentBitsOf(buffers[i].Span);
        }

        if (IsDead)
            return NeverAsync();
        if (Check(offsetBytes, total, bits, cancellationToken) is var error and not FsError.None)
            return new(error);
        if (IsWriteProtected)
            return new(FsError.Io);
        if (buffers.Count > 0)
            Writing?.Invoke(offsetBytes, buffers[0]);
        return _disk.IsReadOnly ? new(FsError.ReadOnly) : _disk.WriteAsync(this, offsetBytes, buffers);
    }

    /// <inheritdoc/>
    public ValueTask<FsError> FlushAsync(CancellationToken cancellationToken)
    {
        if (IsDead)
            return NeverAsync();
        if (Error != FsError.None)
            return new(Error);
        if (HasNoPaths)
        {
            FlushFailed?.Invoke();
            return new(FsError.Io);
        }

        return _disk.IsReadOnly ? new(FsError.ReadOnly) : _disk.FlushAsync(this);
    }

    /// <inheritdoc/>
    public ValueTask<FsError> DiscardAsync(long offsetBytes, long byteCount, CancellationToken cancellationToken)
    {
        if (IsDead)
            return NeverAsync();
        if (Check(offsetBytes, byteCount, offsetBytes | byteCount, cancellationToken) is var error
            and not FsError.None)
        {
            return new(error);
        }

        return _disk.IsReadOnly ? new(FsError.ReadOnly) : _disk.DiscardAsync(this, offsetBytes, byteCount);
    }

    /// <inheritdoc/>
    public bool TryFindAllocated(long fromBytes, out long startBytes, out long endBytes) =>
        _disk.TryFindAllocated(fromBytes, out startBytes, out endBytes);

    /// <inheritdoc/>
    public ValueTask<long> MeasureAsync() => new(IsRescanned ? _disk.SizeBytes : SizeBytes);

    /// <inheritdoc/>
    public void Extend(long sizeBytes) => OpenedBytes = Math.Max(SizeBytes, sizeBytes);

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    /// <summary>Waits for ever, as a program does that is no more.</summary>
    internal static ValueTask<FsError> NeverAsync() => new(new TaskCompletionSource<FsError>().Task);

    // Real devices transfer to and from aligned memory only.
    private static unsafe long AlignmentBitsOf(ReadOnlySpan<byte> buffer) =>
        (uint)buffer.Length | (long)Unsafe.AsPointer(ref MemoryMarshal.GetReference(buffer));

    private FsError Check(long offsetBytes, long totalBytes, long bits, CancellationToken cancellationToken)
    {
        if (cancellationToken.IsCancellationRequested)
            return FsError.Cancelled;
        if (bits % SimPage.SizeBytes != 0)
            return FsError.Misaligned;
        if (offsetBytes < 0 || totalBytes > SizeBytes - offsetBytes)
            return FsError.OutOfRange;
        return Error == FsError.None && HasNoPaths ? FsError.Io : Error;
    }
}
