using System;
using System.Threading;
using System.Threading.Tasks;
using Google.Protobuf;
using Grpc.Core;
using ScoutFs.Cluster.Grpc.Wire;
using ScoutFs.Cluster.Sessions;

namespace ScoutFs.Cluster.Grpc.Transport;

/// <summary>A stream of the network.</summary>
/// <remarks>Whoever cancels <see cref="Stopping"/> must end the stream with it: that is what wakes a loop which waits
/// for the other end.</remarks>
internal sealed class GrpcFrameLink : FrameLink
{
    private IFrameEndpoint? _endpoint;
    private IAsyncStreamReader<SessionMessage>? _reader;
    private IAsyncStreamWriter<SessionMessage>? _writer;

    /// <summary>Creates a link that carries nothing yet.</summary>
    /// <param name="peer">Address of the other end, for people.</param>
    /// <param name="journal">Told what goes wrong.</param>
    /// <param name="timeout">How long the first frame may take to come; infinite: for ever.</param>
    public GrpcFrameLink(string peer, NetworkErrorLog journal, TimeSpan timeout)
        : base(peer, journal, timeout)
    {
    }

    /// <summary>Cancelled when the link is closed, from a thread of the pool.</summary>
    public CancellationToken Stopping => Stop.Token;

    /// <summary>Carries frames until either end closes, and tells the endpoint then.</summary>
    /// <param name="endpoint">The end of the session on this node.</param>
    /// <param name="reader">What comes in.</param>
    /// <param name="writer">What goes out.</param>
    /// <param name="first">Goes out before all frames; null: nothing.</param>
    /// <returns>Why it has ended, as a sentence.</returns>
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

        // Both are used again as soon as a message has been written.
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
                Refuse("It sent something that is no frame.");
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
            Refuse("It sent a message that is too long or cannot be read.");
        }
        catch (Exception) when (Stop.IsCancellationRequested && !IsClosed)
        {
            Refuse("It connected and then said nothing.");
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
