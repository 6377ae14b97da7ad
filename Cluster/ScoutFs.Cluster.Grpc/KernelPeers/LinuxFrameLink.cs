using System;
using System.Buffers;
using System.IO.Pipelines;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Grpc.Transport;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Grpc.KernelPeers;

/// <summary>A connection with a node that runs the Linux module: frames one behind the other.</summary>
internal sealed class LinuxFrameLink : FrameLink
{
    private readonly IDuplexPipe _pipe;

    /// <summary>Creates a link that carries nothing yet.</summary>
    /// <param name="peer">Address of the other end, for people.</param>
    /// <param name="pipe">The connection; stays the caller's.</param>
    /// <param name="journal">Told what goes wrong.</param>
    public LinuxFrameLink(string peer, IDuplexPipe pipe, NetworkErrorLog journal)
        : base(peer, journal, Timeout.InfiniteTimeSpan) => _pipe = pipe;

    /// <summary>Waits for the first frame, and leaves it where it is.</summary>
    /// <param name="timeout">How long it may take.</param>
    /// <returns>Its bytes; null: it did not come, and why not has been told.</returns>
    public async ValueTask<byte[]?> PeekAsync(TimeSpan timeout)
    {
        Stop.CancelAfter(timeout);
        byte[] frame = new byte[ReliableSession.MaxFrameBytes];
        try
        {
            while (true)
            {
                var result = await _pipe.Input.ReadAsync(Stop.Token);
                var rest = result.Buffer;
                int lengthBytes = CutFrame(ref rest, frame);
                bool isEnd = lengthBytes != 0 || result.IsCompleted;
                _pipe.Input.AdvanceTo(result.Buffer.Start, isEnd ? result.Buffer.Start : result.Buffer.End);
                if (lengthBytes > 0)
                {
                    Stop.CancelAfter(Timeout.InfiniteTimeSpan);
                    return frame[..lengthBytes];
                }

                if (isEnd)
                    break;
            }

            Refuse("It began like a node with the Linux module, and sent no whole frame.");
        }
        catch (OperationCanceledException)
        {
            Refuse("It connected like a node with the Linux module, and then said nothing more.");
        }
        catch (Exception exception)
        {
            End(GrpcErrorMap.TextOf(exception));
        }

        return null;
    }

    /// <summary>Sends one frame, where there is no session.</summary>
    public async ValueTask SendAsync(ReadOnlyMemory<byte> frame)
    {
        try
        {
            _ = await _pipe.Output.WriteAsync(frame, Stop.Token);
        }
        catch (Exception exception)
        {
            End(GrpcErrorMap.TextOf(exception));
        }
    }

    /// <summary>Carries frames until either end closes, and tells the endpoint then.</summary>
    /// <param name="endpoint">The end of the session on this node.</param>
    /// <returns>Why it has ended, as a sentence.</returns>
    public Task<string> RunAsync(IFrameEndpoint endpoint) =>
        RunAsync(endpoint, () => SendAsync(endpoint), () => ReceiveAsync(endpoint));

    /// <summary>Takes the first frame out of what has come.</summary>
    /// <param name="bytes">What has come; the frame is cut off.</param>
    /// <param name="into">At least <see cref="ReliableSession.MaxFrameBytes"/>.</param>
    /// <returns>Its length in bytes; 0: it is not there as a whole yet; -1: it will never be one.</returns>
    internal static int CutFrame(ref ReadOnlySequence<byte> bytes, Span<byte> into)
    {
        if (bytes.Length < ReliableSession.HeaderBytes)
            return 0;
        bytes.Slice(0, ReliableSession.HeaderBytes).CopyTo(into);
        ref readonly var header = ref Disk.Ref<FrameHeader>(into);
        if (!ReliableSession.IsValid(header))
            return -1;
        int lengthBytes = ReliableSession.HeaderBytes + header.DataLen;
        if (bytes.Length < lengthBytes)
            return 0;
        bytes.Slice(0, lengthBytes).CopyTo(into);
        bytes = bytes.Slice(lengthBytes);
        return lengthBytes;
    }

    private async Task SendAsync(IFrameEndpoint endpoint)
    {
        var grace = new GrantGrace(TimeProvider.System);
        byte[] batch = new byte[FrameBatch.MaxBytes];
        var unsent = ReadOnlyMemory<byte>.Empty;
        while (!IsClosed)
        {
            if (unsent.IsEmpty)
                unsent = batch.AsMemory(0, FrameBatch.Fill(endpoint, this, batch));
            if (unsent.IsEmpty)
            {
                _ = await WaitForFramesAsync();
                continue;
            }

            int lengthBytes = grace.Admit(unsent.Span);
            if (lengthBytes == 0)
            {
                await Task.Delay(GrantGrace.Interval, CancellationToken.None);
                continue;
            }

            _pipe.Output.Write(unsent.Span[..lengthBytes]);
            unsent = unsent[lengthBytes..];
            if (!await TryFlushAsync())
                return;
        }
    }

    private async Task ReceiveAsync(IFrameEndpoint endpoint)
    {
        byte[] frame = new byte[ReliableSession.MaxFrameBytes];
        bool isHalf = false;
        while (await TryReadAsync(isHalf) is { } result)
        {
            var rest = result.Buffer;
            bool isGood = TryDeliver(endpoint, ref rest, frame);
            bool wasHalf = isHalf;
            isHalf = !rest.IsEmpty;
            _pipe.Input.AdvanceTo(rest.Start, rest.End);
            if (!isGood)
                return;
            if (result.IsCompleted)
            {
                if (isHalf)
                    Refuse("It ended in the middle of a frame.");
                End(GrpcErrorMap.ClosedThere);
                return;
            }

            // What has begun must end; between frames it may be silent for ever.
            if (isHalf != wasHalf)
                Stop.CancelAfter(isHalf ? NetworkTiming.LinuxSilence : Timeout.InfiniteTimeSpan);
        }
    }

    /// <returns>Null: the connection has ended.</returns>
    private async ValueTask<ReadResult?> TryReadAsync(bool isHalf)
    {
        if (IsClosed)
            return null;
        try
        {
            return await _pipe.Input.ReadAsync(Stop.Token);
        }
        catch (OperationCanceledException) when (isHalf)
        {
            Refuse("It sent half a frame, and then nothing.");
        }
        catch (Exception exception)
        {
            End(GrpcErrorMap.TextOf(exception));
        }

        return null;
    }

    private async ValueTask<bool> TryFlushAsync()
    {
        try
        {
            return !(await _pipe.Output.FlushAsync(Stop.Token)).IsCompleted;
        }
        catch (Exception exception)
        {
            End(GrpcErrorMap.TextOf(exception));
            return false;
        }
    }

    private bool TryDeliver(IFrameEndpoint endpoint, ref ReadOnlySequence<byte> bytes, Span<byte> frame)
    {
        while (true)
        {
            int lengthBytes = CutFrame(ref bytes, frame);
            if (lengthBytes == 0)
                return !IsClosed;
            if (lengthBytes < 0)
            {
                Refuse("It sent something that is no frame.");
                return false;
            }

            if (!TryDeliver(endpoint, frame[..lengthBytes]))
                return false;
        }
    }
}
