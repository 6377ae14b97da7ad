using System;
using System.Collections.Generic;
using System.IO;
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

    /// <summary>Reads on the calling thread.</summary>
    internal FsError ReadHere(long offsetBytes, Span<byte> buffer)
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

    /// <summary>Reads on the calling thread.</summary>
    internal FsError ReadHere(long offsetBytes, IReadOnlyList<Memory<byte>> buffers)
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
}
