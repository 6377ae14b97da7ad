using System;
using System.Runtime.InteropServices;

namespace ScoutFs.Posix.Tests.Kernel;

/// <summary>Memory that begins with a page, as O_DIRECT demands it.</summary>
public sealed unsafe class PageBuffer : IDisposable
{
    private const int PageBytes = 4096;

    private readonly int _sizeBytes;
    private void* _start;

    /// <summary>Takes memory, all zero.</summary>
    public PageBuffer(int sizeBytes)
    {
        _sizeBytes = sizeBytes;
        _start = NativeMemory.AlignedAlloc((nuint)sizeBytes, PageBytes);
        Bytes.Clear();
    }

    public Span<byte> Bytes => new(_start, _sizeBytes);

    public void Dispose()
    {
        NativeMemory.AlignedFree(_start);
        _start = null;
    }
}
