using System;
using System.Collections.Generic;
using System.Runtime.InteropServices;
using System.Threading;
using ScoutFs.Platform.Linux;
using ScoutFs.Volume.Blocks;

namespace ScoutFs.Driver.Fuse.Protocol;

/// <summary>Pools buffers of the maximum transfer size, each with header space before its first data page.</summary>
/// <remarks>
/// <para>Thread-safe. Renting never fails, because pending requests hold buffers and others must still run. Surplus
/// buffers are left to the garbage collector.</para>
/// <para>The preferred buffers are on huge pages. The kernel pins those faster, and a transfer is then one segment for
/// the device instead of 256, which many devices would split into several requests.</para>
/// </remarks>
internal sealed class FuseTransferBuffers
{
    /// <summary>Bytes before the page-aligned data.</summary>
    public const int HeadBytes = 4096;

    private const int BufferBytes = HeadBytes + FuseWire.MaxTransferBytes + 4096;
    private const int MaxIdle = 64;
    private const int SlabBytes = 6 * HugePages.PageBytes;

    private readonly Lock _mutex = new();
    private readonly Stack<Memory<byte>> _idleInSlab = new();
    private readonly Stack<Memory<byte>> _idle = new();
    private byte[]? _slab;

    /// <summary>Creates a buffer outside the huge pages, for a thread that may never see a large request. It can be
    /// returned like a rented one.</summary>
    public static Memory<byte> Create() => AlignedBuffer.Create(BufferBytes);

    /// <summary>Rents a buffer, which is not cleared.</summary>
    public Memory<byte> Rent()
    {
        lock (_mutex)
        {
            _slab ??= CreateSlab();
            if (_idleInSlab.TryPop(out var buffer) || _idle.TryPop(out buffer))
                return buffer;
        }

        return Create();
    }

    /// <summary>Returns a buffer, unless it is empty, and resets the variable.</summary>
    public void Return(ref Memory<byte> buffer)
    {
        if (buffer.IsEmpty)
            return;
        lock (_mutex)
        {
            if (buffer.Span.Overlaps(_slab))
                _idleInSlab.Push(buffer);
            else if (_idle.Count < MaxIdle)
                _idle.Push(buffer);
        }

        buffer = default;
    }

    // Not cleared, because pages that are touched before the advice would be small ones.
    private byte[] CreateSlab()
    {
        byte[] slab = GC.AllocateUninitializedArray<byte>(SlabBytes + HugePages.PageBytes, pinned: true);
        nint address = Marshal.UnsafeAddrOfPinnedArrayElement(slab, 0);
        int skip = (int)(-address & (HugePages.PageBytes - 1));
        HugePages.Advise(address + skip, SlabBytes);
        for (int i = (SlabBytes / BufferBytes) - 1; i >= 0; i--)
            _idleInSlab.Push(slab.AsMemory(skip + (i * BufferBytes), BufferBytes));
        return slab;
    }
}
