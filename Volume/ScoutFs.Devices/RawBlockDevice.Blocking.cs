using System;
using System.Collections.Generic;
using System.IO;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Devices;

/// <content>Transfers on the calling thread.</content>
public sealed partial class RawBlockDevice
{
    private FsError RunHere(TransferRequest request) => request switch
    {
        { Target: { } target } => ReadHere(request.OffsetBytes, target.Span),
        { Targets: { } targets } => ReadHere(request.OffsetBytes, targets),
        { Source: { } source } => WriteHere(request.OffsetBytes, source.Span),
        { Sources: { } sources } => WriteHere(request.OffsetBytes, sources),
        { DiscardBytes: > 0 and var count } => DiscardHere(request.OffsetBytes, count),
        _ => Flush(),
    };

    private FsError ReadHere(long offsetBytes, Span<byte> buffer)
    {
        try
        {
            while (!buffer.IsEmpty)
            {
                int got = RandomAccess.Read(_handle, buffer, offsetBytes);
                if (got == 0)
                    return FailAtEnd(offsetBytes);
                offsetBytes += got;
                buffer = buffer[got..];
            }

            return FsError.None;
        }
        catch (Exception e) when (IsDeviceFailure(e))
        {
            return FailRead(offsetBytes, e);
        }
    }

    private FsError ReadHere(long offsetBytes, IReadOnlyList<Memory<byte>> buffers)
    {
        long got = 0;
        try
        {
            if (buffers.Count <= MaxBuffersPerCall)
                got = RandomAccess.Read(_handle, buffers, offsetBytes);
        }
        catch (Exception e) when (IsDeviceFailure(e))
        {
            return FailRead(offsetBytes, e);
        }

        // The rest of a short transfer, buffer by buffer.
        for (int i = 0; i < buffers.Count; i++)
        {
            int done = (int)Math.Min(got, buffers[i].Length);
            var error = ReadHere(offsetBytes + done, buffers[i].Span[done..]);
            if (error != FsError.None)
                return error;
            offsetBytes += buffers[i].Length;
            got -= done;
        }

        return FsError.None;
    }

    private FsError WriteHere(long offsetBytes, ReadOnlySpan<byte> buffer)
    {
        try
        {
            // RandomAccess continues short writes itself.
            RandomAccess.Write(_handle, buffer, offsetBytes);
            return FsError.None;
        }
        catch (Exception e) when (IsDeviceFailure(e))
        {
            return Fail("write", offsetBytes, e);
        }
    }

    private FsError WriteHere(long offsetBytes, IReadOnlyList<ReadOnlyMemory<byte>> buffers)
    {
        try
        {
            if (buffers.Count <= MaxBuffersPerCall)
            {
                RandomAccess.Write(_handle, buffers, offsetBytes);
                return FsError.None;
            }
        }
        catch (Exception e) when (IsDeviceFailure(e))
        {
            return Fail("write", offsetBytes, e);
        }

        for (int i = 0; i < buffers.Count; i++)
        {
            var error = WriteHere(offsetBytes, buffers[i].Span);
            if (error != FsError.None)
                return error;
            offsetBytes += buffers[i].Length;
        }

        return FsError.None;
    }

    /// <summary>The device as <see cref="IBlockDevice.Blocking"/> describes it.</summary>
    /// <remarks>Where a <see cref="BlockingAllowance"/> refuses, the request is asynchronous. So is each
    /// write-through write; see <see cref="TransferThreads"/>.</remarks>
    private sealed class BlockingView(RawBlockDevice device) : IBlockDevice
    {
        // Separate, because a disk with a cache is quick for some kinds of request and slow for others.
        private readonly BlockingAllowance _reads = new(TimeProvider.System);
        private readonly BlockingAllowance _writes = new(TimeProvider.System);
        private readonly BlockingAllowance _flushes = new(TimeProvider.System);

        public string Name => device.Name;

        public long SizeBytes => device.SizeBytes;

        public bool IsWritable => device.IsWritable;

        public bool IsWriteThrough => device.IsWriteThrough;

        public ValueTask<FsError> ReadAsync(
            long offsetBytes, Memory<byte> buffer, CancellationToken cancellationToken)
        {
            if (!_reads.TryBegin(out long start))
                return device.ReadAsync(offsetBytes, buffer, cancellationToken);
            var error = device.Check(offsetBytes, buffer.Span, isWrite: false, cancellationToken);
            error = error == FsError.None ? device.ReadHere(offsetBytes, buffer.Span) : error;
            _reads.End(start, buffer.Length);
            return new(error);
        }

        public ValueTask<FsError> ReadAsync(
            long offsetBytes, IReadOnlyList<Memory<byte>> buffers, CancellationToken cancellationToken)
        {
            if (!_reads.TryBegin(out long start))
                return device.ReadAsync(offsetBytes, buffers, cancellationToken);
            var error = device.Check(offsetBytes, buffers, cancellationToken);
            error = error == FsError.None ? device.ReadHere(offsetBytes, buffers) : error;
            _reads.End(start, buffers.Count * BlockPool.BlockBytes);
            return new(error);
        }

        public ValueTask<FsError> WriteAsync(
            long offsetBytes, ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken)
        {
            if (IsWriteThrough || !_writes.TryBegin(out long start))
                return device.WriteAsync(offsetBytes, buffer, cancellationToken);
            var error = device.Check(offsetBytes, buffer.Span, isWrite: true, cancellationToken);
            error = error == FsError.None ? device.ChangeHere(new(offsetBytes, Source: buffer)) : error;
            _writes.End(start, buffer.Length);
            return new(error);
        }

        public ValueTask<FsError> WriteAsync(
            long offsetBytes, IReadOnlyList<ReadOnlyMemory<byte>> buffers, CancellationToken cancellationToken)
        {
            if (IsWriteThrough || !_writes.TryBegin(out long start))
                return device.WriteAsync(offsetBytes, buffers, cancellationToken);
            var error = device.Check(offsetBytes, buffers, cancellationToken);
            error = error == FsError.None ? device.ChangeHere(new(offsetBytes, Sources: buffers)) : error;
            _writes.End(start, buffers.Count * BlockPool.BlockBytes);
            return new(error);
        }

        public ValueTask<FsError> FlushAsync(CancellationToken cancellationToken)
        {
            if (!_flushes.TryBegin(out long start))
                return device.FlushAsync(cancellationToken);
            var error = device.IsWritable ? device.ChangeHere(default) : FsError.ReadOnly;
            _flushes.End(start, 0);
            return new(error);
        }

        public ValueTask DisposeAsync() => device.DisposeAsync();
    }
}
