using System;
using System.Buffers;

namespace ScoutFs.Driver.WinFsp.Hosting;

/// <summary>Exposes a request's buffer as memory. Windows keeps the buffer mapped until the request
/// completes.</summary>
/// <remarks>Instances are pooled, so that requests do not allocate.</remarks>
internal sealed unsafe class RequestMemory : MemoryManager<byte>
{
    private byte* _address;
    private int _length;

    private RequestMemory()
    {
    }

    /// <summary>Rents an instance that wraps a buffer.</summary>
    public static RequestMemory Take(IntPtr address, uint length)
    {
        var memory = RequestObjectPool<RequestMemory>.TryTake() ?? new RequestMemory();
        memory._address = (byte*)address;
        memory._length = checked((int)length);
        return memory;
    }

    /// <summary>Returns the instance to the pool. The memory must not be used afterwards.</summary>
    public void Relinquish()
    {
        _address = null;
        _length = 0;
        RequestObjectPool<RequestMemory>.Add(this);
    }

    /// <inheritdoc/>
    public override Span<byte> GetSpan() => new(_address, _length);

    /// <inheritdoc/>
    public override MemoryHandle Pin(int elementIndex = 0) => new(_address + elementIndex);

    /// <inheritdoc/>
    public override void Unpin()
    {
    }

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
    }
}
