using System;
using System.Threading;
using System.Threading.Tasks;
using Google.Protobuf;
using Grpc.Core;
using ScoutFs.Cluster.Runtime.Wire;
using ScoutFs.Cluster.Sessions;

namespace ScoutFs.Cluster.Runtime.Transport;

/// <summary>A session's connection over a bidirectional gRPC stream.</summary>
/// <remarks>The owner must abort the stream when <see cref="Stopping"/> is canceled; only that wakes a loop that is
/// waiting for the peer.</remarks>
internal sealed class GrpcFrameLink : FrameLink
{
    private IFrameEndpoint? _endpoint;
    private IAsyncStreamReader<SessionMessage>? _reader;
    private IAsyncStreamWriter<SessionMessage>? _writer;

    /// <summary>Creates an idle link.</summary>
    /// <param name="peer">The peer's address, for messages.</param>
    /// <param name="errorLog">Receives errors.</param>
    /// <param name="timeout">Timeout for the first frame; may be infinite.</param>
    public GrpcFrameLink(string peer, NetworkErrorLog errorLog, TimeSpan timeout)
        : base(peer, errorLog, timeout)
    {
    }

    /// <summary>Canceled, on a thread pool thread, when the link is closed.</summary>
    public CancellationToken Stopping => Stop.Token;

    /// <summary>Transfers frames until either end closes, then notifies the endpoint.</summary>
    /// <param name="endpoint">This node's end of the session.</param>
    /// <param name="reader">The incoming stream.</param>
    /// <param name="writer">The outgoing stream.</param>
    /// <param name="first">A message to send before any frame; null: none.</param>
    /// <returns>A message that says why the connection closed.</returns>
    public Task<string> RunAsync(
        IFrameEndpoint endpoint,
        IAsyncStreamReader<SessionMessage> reader,
        IAsyncStreamWriter<SessionMessage> writer,
        SessionMessage? first)
    {
        (_endpoint, _reader, _writer) = (endpoint, reader, writer);
        return RunAsync(endpoint, () => SendAsync(first), ReceiveAsync);
    }

    private async Task SendAsync(SessionMessage? first)
    {
        if (first is not null && !await TryWriteAsync(first))
            return;

        // Both are reused as soon as a message has been written.
        byte[] batch = new byte[FrameBatch.MaxBytes];
        var message = new SessionMessage();
        while (!IsClosed)
        {
            int lengthBytes = FrameBatch.Fill(_endpoint!, this, batch);
            if (lengthBytes == 0)
            {
                _ = await WaitForFramesAsync();
                continue;
            }

            message.Frames = UnsafeByteOperations.UnsafeWrap(batch.AsMemory(0, lengthBytes));
            if (IsClosed || !await TryWriteAsync(message))
                return;
        }
    }

    private async Task ReceiveAsync()
    {
        bool isGreeted = false;
        while (await TryReadAsync() is { } message)
        {
            if (!isGreeted && message.Frames.Length > 0)
            {
                isGreeted = true;
                Stop.CancelAfter(Timeout.InfiniteTimeSpan);
            }

            if (!TryDeliver(message.Frames.Span))
                return;
        }
    }

    private bool TryDeliver(ReadOnlySpan<byte> frames)
    {
        while (frames.Length > 0)
        {
            int lengthBytes = FrameBatch.LengthOfFirst(frames);
            if (lengthBytes == 0)
            {
                Refuse("It sent an invalid frame.");
                return false;
            }

            if (!TryDeliver(_endpoint!, frames[..lengthBytes]))
                return false;
            frames = frames[lengthBytes..];
        }

        return true;
    }

    /// <returns>Null: the stream has ended.</returns>
    private async ValueTask<SessionMessage?> TryReadAsync()
    {
        if (IsClosed)
            return null;
        try
        {
            if (await _reader!.MoveNext(CancellationToken.None))
                return IsClosed ? null : _reader.Current;
            End(GrpcErrorMap.ClosedThere);
        }
        catch (Exception exception) when (GrpcErrorMap.IsMalformed(exception))
        {
            Refuse("It sent an oversized or malformed message.");
        }
        catch (Exception) when (Stop.IsCancellationRequested && !IsClosed)
        {
            Refuse("It connected but timed out before its first frame.");
        }
        catch (Exception exception)
        {
            End(GrpcErrorMap.TextOf(exception));
        }

        return null;
    }

    private async ValueTask<bool> TryWriteAsync(SessionMessage message)
    {
        try
        {
            await _writer!.WriteAsync(message);
            return true;
        }
        catch (Exception exception)
        {
            End(GrpcErrorMap.TextOf(exception));
            return false;
        }
    }
}
