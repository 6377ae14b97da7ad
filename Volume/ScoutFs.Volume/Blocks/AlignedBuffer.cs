using System;
using System.Runtime.InteropServices;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Blocks;

/// <summary>Allocates aligned buffers for file data I/O that is larger than a pooled block.</summary>
public static class AlignedBuffer
{
    /// <summary>Allocates a pinned, zeroed buffer whose address is a multiple of 4096.</summary>
    /// <param name="lengthBytes">A multiple of 4096.</param>
    public static Memory<byte> Create(int lengthBytes)
    {
        const int Alignment = FormatConstants.SmallBlockBytes;
        Invariant.Require(lengthBytes > 0 && lengthBytes % Alignment == 0);
        byte[] array = GC.AllocateArray<byte>(lengthBytes + Alignment, pinned: true);
        long address = Marshal.UnsafeAddrOfPinnedArrayElement(array, 0);
        int skip = (int)((Alignment - (address % Alignment)) % Alignment);
        return array.AsMemory(skip, lengthBytes);
    }
}
