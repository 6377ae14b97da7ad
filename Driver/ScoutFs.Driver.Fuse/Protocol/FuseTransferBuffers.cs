using System;
using System.Collections.Generic;
using System.Threading;
using ScoutFs.Volume.Blocks;

namespace ScoutFs.Driver.Fuse.Protocol;

/// <summary>Pools buffers of the maximum transfer size, each with header space before its first data page.</summary>
/// <remarks>Thread-safe. Renting never fails, because pending requests hold buffers and others must still run. Surplus
/// buffers are left to the garbage collector.</remarks>
internal sealed class FuseTransferBuffers
{
    /// <summary>Bytes before the page-aligned data.</summary>
    public const int HeadBytes = 4096;

    private const int BufferBytes = HeadBytes + FuseWire.MaxTransferBytes + 4096;
    private const int MaxIdle = 64;

    private readonly Lock _mutex = new();
    private readonly Stack<Memory<byte>> _idle = new();

    /// <summary>Rents a buffer, which is not cleared.</summary>
    public Memory<byte> Rent()
    {
        lock (_mutex)
        {
            if (_idle.TryPop(out var buffer))
                return buffer;
        }

        return AlignedBuffer.Create(BufferBytes);
    }

    /// <summary>Returns a buffer, unless it is empty, and resets the variable.</summary>
    public void Return(ref Memory<byte> buffer)
    {
        if (buffer.IsEmpty)
            return;
        lock (_mutex)
        {
            if (_idle.Count < MaxIdle)
                _idle.Push(buffer);
        }

        buffer = default;
    }
}
