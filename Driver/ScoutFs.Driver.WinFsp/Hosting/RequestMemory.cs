using System;
using System.Buffers;

namespace ScoutFs.Driver.WinFsp.Hosting;

/// <summary>The buffer of a request as memory; the system keeps it in place until the request is answered.</summary>
/// <remarks>Taken and given back, so that requests cost no objects.</remarks>
internal sealed unsafe class RequestMemory : MemoryManager<byte>
{
    private byte* _address;
    private int _length;

    private RequestMemory()
    {
    }

    /// <summary>Takes one for a buffer.</summary>
    public static RequestMemory Take(IntPtr address, uint length)
    {
        var memory = RequestObjectPool<RequestMemory>.TryTake() ?? new RequestMemory();
        memory._address = (byte*)address;
        memory._length = checked((int)length);
        return memory;
    }

    /// <summary>Gives it back; nobody may use the memory any more.</summary>
    public void GiveBack()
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
