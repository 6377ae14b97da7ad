using System;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using ScoutFs.Driver.Fuse.Protocol;
using ScoutFs.Volume.Blocks;

namespace ScoutFs.Driver.Fuse.Transport;

/// <summary>A request that arrives through io_uring, in buffers that the kernel reads and writes directly.</summary>
/// <remarks>Request and reply share one payload buffer, so the request's payload must be consumed before the reply is
/// written.</remarks>
internal sealed unsafe class FuseRingRequest : FuseRequest
{
    private const int ArgumentsOffset = 128;
    private const int EntryOffset = 256;
    private const int CommitOffset = EntryOffset + 8;
    private const int PayloadBytesOffset = EntryOffset + 16;
    private const int HeadBytes = 288;

    private readonly Memory<byte> _head = AlignedBuffer.Create(4096);
    private readonly Memory<byte> _payload = AlignedBuffer.Create(FuseWire.MaxTransferBytes);
    private readonly byte* _headAddress;

    /// <summary>Creates a request object with its own buffers.</summary>
    /// <param name="index">Its index in its queue.</param>
    public FuseRingRequest(int index)
    {
        // Both buffers are pinned for their lifetime. Two iovecs after the header describe them to the kernel.
        Index = index;
        _headAddress = (byte*)Unsafe.AsPointer(ref MemoryMarshal.GetReference(_head.Span));
        var vectors = (nuint*)(_headAddress + 512);
        vectors[0] = (nuint)_headAddress;
        vectors[1] = HeadBytes;
        vectors[2] = (nuint)Unsafe.AsPointer(ref MemoryMarshal.GetReference(_payload.Span));
        vectors[3] = FuseWire.MaxTransferBytes;
    }

    /// <summary>Index in its queue.</summary>
    public int Index { get; }

    /// <summary>Address of the two iovecs that describe the buffers.</summary>
    public nuint Vectors => (nuint)_headAddress + 512;

    /// <summary>The commit ID that must accompany the reply.</summary>
    public ulong CommitId => *(ulong*)(_headAddress + CommitOffset);

    /// <summary>Starts the request that the kernel has written to the buffers.</summary>
    public void Receive()
    {
        int payloadBytes = *(int*)(_headAddress + PayloadBytesOffset);
        var arguments = new ReadOnlySpan<byte>(_headAddress + ArgumentsOffset, MaxArgumentBytes);
        Begin(*(FuseInHeader*)_headAddress, arguments, _payload[..payloadBytes]);
    }

    /// <inheritdoc/>
    public override Memory<byte> GetBuffer(int bytes) => _payload;

    /// <summary>Writes the reply's header; the payload is already in place.</summary>
    public void FinishReply()
    {
        uint payloadBytes = Errno == 0 && !HasNoReply ? (uint)ReplyBytes : 0;
        *(FuseOutHeader*)_headAddress = new FuseOutHeader
        {
            Length = (uint)sizeof(FuseOutHeader) + payloadBytes,
            Error = -Errno,
            Unique = Header.Unique,
        };
        *(uint*)(_headAddress + PayloadBytesOffset) = payloadBytes;
        End();
    }
}
