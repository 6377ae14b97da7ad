using System;
using System.Runtime.InteropServices;
using ScoutFs.Driver.Fuse.Protocol;
using ScoutFs.Platform.Linux;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Data;

namespace ScoutFs.Driver.Fuse.Transport;

/// <summary>A request read from /dev/fuse, with memory for its reply.</summary>
/// <remarks>Nearly all requests and replies fit in its small buffers. The others rent a full transfer buffer while they
/// last, so a request that waits long, such as for a recall, uses little memory.</remarks>
internal sealed class FuseDeviceRequest(FuseTransferBuffers buffers) : FuseRequest
{
    private const int SmallBytes = 8192;

    private readonly byte[] _small = new byte[SmallBytes];
    private readonly Memory<byte> _smallReply = AlignedBuffer.Create(FuseTransferBuffers.HeadBytes + SmallBytes);
    private Memory<byte> _received;
    private Memory<byte> _largeReply;

    /// <summary>The channel that the request came through and the reply must go to.</summary>
    public int Channel { get; set; }

    /// <inheritdoc/>
    public override PinnedChunks Pinned { get; } = new();

    /// <summary>Initializes the object from a received request.</summary>
    /// <param name="header">Its header.</param>
    /// <param name="arguments">Its fixed arguments.</param>
    /// <param name="payload">The bytes after the arguments.</param>
    /// <param name="buffer">The receive buffer; replaced with a new one if the request keeps it.</param>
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
    public override Memory<byte> GetBuffer(int bytes)
    {
        if (bytes <= SmallBytes && _largeReply.IsEmpty)
            return _smallReply[FuseTransferBuffers.HeadBytes..];
        if (_largeReply.IsEmpty)
            _largeReply = buffers.Rent();
        return _largeReply[FuseTransferBuffers.HeadBytes..];
    }

    /// <summary>Writes the reply to the channel, and returns 0 or the errno.</summary>
    public unsafe int WriteReply()
    {
        int payloadBytes = Errno == 0 ? ReplyBytes : 0;
        var header = new FuseOutHeader { Error = -Errno, Unique = Header.Unique };
        int headerBytes = sizeof(FuseOutHeader);
        header.Length = (uint)(headerBytes + payloadBytes);
        var buffer = _largeReply.IsEmpty ? _smallReply : _largeReply;
        var reply = buffer.Span.Slice(FuseTransferBuffers.HeadBytes - headerBytes, (int)header.Length);
        MemoryMarshal.Write(reply, header);
        fixed (byte* source = reply)
        {
            nint written = payloadBytes == 0 || Pinned.Count == 0
                ? Libc.Write(Channel, source, reply.Length)
                : WritePinned(source, headerBytes);
            return written >= 0 ? 0 : Marshal.GetLastPInvokeError();
        }
    }

    /// <summary>Ends the request and returns its rented buffers.</summary>
    public void Release()
    {
        End();
        Pinned.Release();
        buffers.Return(ref _received);
        buffers.Return(ref _largeReply);
    }

    private unsafe nint WritePinned(byte* header, int headerBytes)
    {
        nint* vectors = stackalloc nint[2 * (Pinned.Count + 1)];
        (vectors[0], vectors[1]) = ((nint)header, headerBytes);
        for (int i = 0; i < Pinned.Count; i++)
        {
            fixed (byte* part = Pinned[i])
                (vectors[(2 * i) + 2], vectors[(2 * i) + 3]) = ((nint)part, Pinned[i].Length);
        }

        return Libc.WriteParts(Channel, vectors, Pinned.Count + 1);
    }
}
