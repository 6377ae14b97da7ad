using System;
using System.Collections.Generic;
using System.Threading;
using ScoutFs.Volume.Blocks;

namespace ScoutFs.Driver.Fuse.Protocol;

/// <summary>Buffers of a whole transfer, each with room for a header before its first page.</summary>
/// <remarks>Any thread. Never refuses: requests that wait hold them, and others must go on. What is not needed for long
/// goes back to the system.</remarks>
internal sealed class FuseTransferBuffers
{
    /// <summary>Bytes before the contents, which begin at a page.</summary>
    public const int HeadBytes = 4096;

    private const int BufferBytes = HeadBytes + FuseWire.MaxTransferBytes + 4096;
    private const int MaxIdle = 64;

    private readonly Lock _latch = new();
    private readonly Stack<Memory<byte>> _idle = new();

    /// <summary>Takes a buffer; its contents are what the last user left.</summary>
    public Memory<byte> Rent()
    {
        lock (_latch)
        {
            if (_idle.TryPop(out var buffer))
                return buffer;
        }

        return AlignedBuffer.Create(BufferBytes);
    }

    /// <summary>Gives a buffer back, if there is one, and forgets it.</summary>
    public void Return(ref Memory<byte> buffer)
    {
        if (buffer.IsEmpty)
            return;
        lock (_latch)
        {
            if (_idle.Count < MaxIdle)
                _idle.Push(buffer);
        }

        buffer = default;
    }
}
