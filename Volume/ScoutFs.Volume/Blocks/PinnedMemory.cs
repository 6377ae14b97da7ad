using System;
using System.Buffers;

namespace ScoutFs.Volume.Blocks;

/// <summary>Pins a caller's buffer for the duration of an I/O request and reports its alignment.</summary>
public readonly struct PinnedMemory : IDisposable
{
    private const int AlignmentBytes = 4096;

    private readonly MemoryHandle _handle;

    /// <summary>Pins the memory until this instance is disposed.</summary>
    public PinnedMemory(ReadOnlyMemory<byte> memory) => _handle = memory.Pin();

    /// <summary>The address modulo 4096. Zero means that the buffer is aligned for device I/O.</summary>
    public unsafe int SkewBytes => (int)((nuint)_handle.Pointer % AlignmentBytes);

    /// <inheritdoc/>
    public void Dispose() => _handle.Dispose();
}
