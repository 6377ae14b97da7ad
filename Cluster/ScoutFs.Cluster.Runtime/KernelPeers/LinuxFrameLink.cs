using System;
using System.Buffers;
using System.IO.Pipelines;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Runtime.Transport;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Runtime.KernelPeers;

/// <summary>A connection to a kernel-module node: consecutive frames on a TCP stream.</summary>
internal sealed class LinuxFrameLink : FrameLink
{
    private readonly IDuplexPipe _pipe;

    /// <summary>Creates an idle link.</summary>
    /// <param name="peer">The peer's address, for messages.</param>
    /// <param name="pipe">The connection; the caller keeps ownership.</param>
    /// <param name="errorLog">Receives errors.</param>
    public LinuxFrameLink(string peer, IDuplexPipe pipe, NetworkErrorLog errorLog)
        : base(peer, errorLog, Timeout.InfiniteTimeSpan) => _pipe = pipe;

    /// <summary>Waits for the first frame without consuming it.</summary>
    /// <param name="timeout">Maximum wait.</param>
    /// <returns>The frame; null if none arrived, in which case the reason has been recorded.</returns>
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

            Refuse("It used the kernel module's protocol but sent no complete frame.");
        }
        catch (OperationCanceledException)
        {
            Refuse("It used the kernel module's protocol but timed out before its first frame was complete.");
        }
        catch (Exception exception)
        {
            End(GrpcErrorMap.TextOf(exception));
        }

        return null;
    }

    /// <summary>Sends one frame outside a session.</summary>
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

    /// <summary>Transfers frames until either end closes, then notifies the endpoint.</summary>
    /// <param name="endpoint">This node's end of the session.</param>
    /// <returns>A message that says why the connection closed.</returns>
    public Task<string> RunAsync(IFrameEndpoint endpoint) =>
        RunAsync(endpoint, () => SendAsync(endpoint), () => ReceiveAsync(endpoint));

    /// <summary>Extracts the first frame from the received bytes.</summary>
    /// <param name="bytes">The received bytes; advanced past the frame.</param>
    /// <param name="into">At least <see cref="ReliableSession.MaxFrameBytes"/>.</param>
    /// <returns>The frame's length in bytes; 0 if it is incomplete; -1 if it is invalid.</returns>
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
            bool isValid = TryDeliver(endpoint, ref rest, frame);
            bool wasHalf = isHalf;
            isHalf = !rest.IsEmpty;
            _pipe.Input.AdvanceTo(rest.Start, rest.End);
            if (!isValid)
                return;
            if (result.IsCompleted)
            {
                if (isHalf)
                    Refuse("It disconnected in the middle of a frame.");
                End(GrpcErrorMap.ClosedThere);
                return;
            }

            // A partial frame has a timeout; between frames the peer may be idle indefinitely.
            if (isHalf != wasHalf)
                Stop.CancelAfter(isHalf ? NetworkTiming.LinuxTimeout : Timeout.InfiniteTimeSpan);
        }
    }

    /// <returns>Null if the connection has closed.</returns>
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
            Refuse("It timed out in the middle of a frame.");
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
                Refuse("It sent an invalid frame.");
                return false;
            }

            if (!TryDeliver(endpoint, frame[..lengthBytes]))
                return false;
        }
    }
}
