using System;
using System.Runtime.InteropServices;

namespace ScoutFs.WinFsp.Host.Wrapper;

/// <summary>A buffer that the driver lends to a callback until the request is answered.</summary>
internal sealed class PinnedBuffer(uint length)
{
    public byte[] Bytes { get; } = GC.AllocateArray<byte>(checked((int)Math.Max(length, 1)), pinned: true);

    public IntPtr Address => Marshal.UnsafeAddrOfPinnedArrayElement(Bytes, 0);
}
