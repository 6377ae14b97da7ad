using System;
using System.Runtime.InteropServices;
using ScoutFs.Volume.Blocks;

namespace ScoutFs.Driver.Fuse;

/// <summary>A request that came through /dev/fuse, with memory for a reply.</summary>
/// <remarks>Small requests and replies, nearly all, have room in it; others borrow a buffer of a whole transfer for as
/// long as they last. So what waits long (for archived contents, say) costs little.</remarks>
internal sealed class FuseDeviceRequest(FuseTransferBuffers buffers) : FuseRequest
{
    private const int SmallBytes = 8192;

    private readonly byte[] _small = new byte[SmallBytes];
    private readonly Memory<byte> _smallReply = AlignedBuffer.Create(FuseTransferBuffers.HeadBytes + SmallBytes);
    private Memory<byte> _received;
    private Memory<byte> _largeReply;

    /// <summary>The channel that the request came through and the reply must go to.</summary>
    public int Channel { get; set; }

    /// <summary>Takes a request over.</summary>
    /// <param name="header">Its header.</param>
    /// <param name="arguments">Its fixed arguments.</param>
    /// <param name="payload">What follows.</param>
    /// <param name="buffer">The buffer that it was received in; replaced when the request keeps it.</param>
    public void Take(
        in FuseInHeader header, ReadOnlySpan<byte> arguments, Memory<byte> payload, ref Memory<byte> buffer)
    {
        if (payload.Length <= SmallBytes)
        {
            payload.CopyTo(_small);
            payload = _small.AsMemory(0, payload.Length);
        }
        else
        {
            _received = buffer;
            buffer = buffers.Rent();
        }

        Begin(header, arguments, payload);
    }

    /// <inheritdoc/>
    public override Memory<byte> RoomFor(int bytes)
    {
        if (bytes <= SmallBytes && _largeReply.IsEmpty)
            return _smallReply[FuseTransferBuffers.HeadBytes..];
        if (_largeReply.IsEmpty)
            _largeReply = buffers.Rent();
        return _largeReply[FuseTransferBuffers.HeadBytes..];
    }

    /// <summary>The whole reply, header and payload, in one piece.</summary>
    public Span<byte> FinishReply()
    {
        int payloadBytes = Errno == 0 ? ReplyBytes : 0;
        var header = new FuseOutHeader { Error = -Errno, Unique = Header.Unique };
        int headerBytes = Marshal.SizeOf<FuseOutHeader>();
        header.Length = (uint)(headerBytes + payloadBytes);
        var buffer = _largeReply.IsEmpty ? _smallReply : _largeReply;
        var reply = buffer.Span.Slice(FuseTransferBuffers.HeadBytes - headerBytes, (int)header.Length);
        MemoryMarshal.Write(reply, header);
        return reply;
    }

    /// <summary>Ends the request and gives back what it borrowed.</summary>
    public void Release()
    {
        End();
        buffers.Return(ref _received);
        buffers.Return(ref _largeReply);
    }
}
