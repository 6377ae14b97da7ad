using System;

namespace ScoutFs.WinFsp.Host.Wrapper;

/// <summary>Memory that callbacks know by its address.</summary>
internal static unsafe class NativeMemory
{
    public static Span<byte> At(IntPtr address, uint length) => new((void*)address, checked((int)length));

    /// <summary>A size that both sides know by its address.</summary>
    public static ref nint SizeAt(IntPtr address) => ref *(nint*)address;
}
