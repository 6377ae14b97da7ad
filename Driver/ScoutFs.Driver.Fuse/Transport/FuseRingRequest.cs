using System;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using ScoutFs.Driver.Fuse.Protocol;
using ScoutFs.Volume.Blocks;

namespace ScoutFs.Driver.Fuse.Transport;

/// <summary>A request that comes through a ring, in memory that the kernel fills and empties itself.</summary>
/// <remarks>Contents and reply share one buffer: what a request brings is used up before its reply is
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

    /// <summary>Creates a request with memory of its own.</summary>
    /// <param name="index">Its place in its queue.</param>
    public FuseRingRequest(int index)
    {
        // Both buffers are pinned for as long as they live. Two vectors behind the head tell the kernel of them.
        Index = index;
        _headAddress = (byte*)Unsafe.AsPointer(ref MemoryMarshal.GetReference(_head.Span));
        var vectors = (nuint*)(_headAddress + 512);
        vectors[0] = (nuint)_headAddress;
        vectors[1] = HeadBytes;
        vectors[2] = (nuint)Unsafe.AsPointer(ref MemoryMarshal.GetReference(_payload.Span));
        vectors[3] = FuseWire.MaxTransferBytes;
    }

    /// <summary>Place in its queue.</summary>
    public int Index { get; }

    /// <summary>Where the two vectors lie that describe the buffers to the kernel.</summary>
    public nuint Vectors => (nuint)_headAddress + 512;

    /// <summary>Number that the kernel wants to see with the reply.</summary>
    public ulong CommitId => *(ulong*)(_headAddress + CommitOffset);

    /// <summary>Begins with what the kernel has put into the buffers.</summary>
    public void Receive()
    {
        int payloadBytes = *(int*)(_headAddress + PayloadBytesOffset);
        var arguments = new ReadOnlySpan<byte>(_headAddress + ArgumentsOffset, MaxArgumentBytes);
        Begin(*(FuseInHeader*)_headAddress, arguments, _payload[..payloadBytes]);
    }

    /// <inheritdoc/>
    public override Memory<byte> RoomFor(int bytes) => _payload;

    /// <summary>Writes the reply's head; its payload is in place.</summary>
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
