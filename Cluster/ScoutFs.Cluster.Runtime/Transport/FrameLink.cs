using System;
using System.Diagnostics.CodeAnalysis;
using System.Threading;
using System.Threading.Channels;
using System.Threading.Tasks;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Runtime.Transport;

/// <summary>Base class of a session's network connection, for both transports.</summary>
/// <remarks>One loop sends and one receives. <see cref="NotifyFrames"/> only wakes the send loop; frames that are
/// queued while it is sending go out in one batch.</remarks>
[SuppressMessage(
    "Design",
    "CA1001:Types that own disposable fields should be disposable",
    Justification = "Sessions may close a link long after it has ended, and it holds no OS resources.")]
internal abstract class FrameLink : IFrameLink
{
    // Capacity 1: repeated wakeups coalesce.
    private readonly Channel<bool> _ready = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite, SingleReader = true });

    private string _end = "";
    private volatile bool _isClosed;

    /// <summary>Creates an idle link.</summary>
    /// <param name="peer">The peer's address, for messages.</param>
    /// <param name="errorLog">Receives errors.</param>
    /// <param name="timeout">Time until <see cref="Stop"/> is canceled automatically; may be infinite.</param>
    protected FrameLink(string peer, NetworkErrorLog errorLog, TimeSpan timeout)
    {
        Peer = peer;
        ErrorLog = errorLog;
        Stop = new CancellationTokenSource(timeout);
    }

    /// <summary>The peer's address, for messages.</summary>
    public string Peer { get; }

    /// <summary>Features common to both hellos, set before the first frame; none with the kernel module.</summary>
    public LinkFeatures Features { get; set; }

    /// <summary>Canceled, on a thread pool thread, when the link is closed.</summary>
    protected CancellationTokenSource Stop { get; }

    /// <summary>Receives errors.</summary>
    protected NetworkErrorLog ErrorLog { get; }

    /// <summary>Whether the link has stopped sending and receiving.</summary>
    protected bool IsClosed => _isClosed;

    /// <inheritdoc/>
    public void NotifyFrames() => _ = _ready.Writer.TryWrite(true);

    /// <inheritdoc/>
    public void Close()
    {
        _isClosed = true;
        NotifyFrames();

        // CancelAsync resumes the waiters on the thread pool, not on the caller's stack.
        _ = Stop.CancelAsync();
    }

    /// <summary>Runs both loops until either exits, then notifies the endpoint.</summary>
    /// <returns>A message that says why the connection closed.</returns>
    protected async Task<string> RunAsync(IFrameEndpoint endpoint, Func<Task> send, Func<Task> receive)
    {
        try
        {
            await Task.WhenAll(RunAsync(send), RunAsync(receive));
        }
        catch (Exception exception)
        {
            ErrorLog.Log.ConnectionFault(exception, Peer);
            End("An internal error occurred.");
        }

        endpoint.OnDisconnected(this);
        return _end.Length > 0 ? _end : "This node closed it.";
    }

    /// <summary>Waits until there are frames to send, or the link is closed.</summary>
    protected ValueTask<bool> WaitForFramesAsync() => _ready.Reader.ReadAsync();

    /// <summary>Delivers a frame to the session.</summary>
    /// <returns>False if the connection must close.</returns>
    protected bool TryDeliver(IFrameEndpoint endpoint, ReadOnlySpan<byte> frame)
    {
        if (_isClosed)
            return false;
        if (endpoint.OnFrame(this, frame))
            return true;

        // This also happens when another connection has taken over the session.
        ErrorLog.Counters.Add(Counter.NetRecvError);
        End("Its last frame was rejected.");
        return false;
    }

    /// <summary>Records a protocol violation by the peer.</summary>
    protected void Refuse(string reason)
    {
        if (_isClosed)
            return;
        ErrorLog.Refuse(Peer, reason + " The connection was closed.", Counter.NetRecvInvalidMessage);
        End(reason);
    }

    /// <summary>Records why the connection is closing. Only the first reason, the root cause, is kept.</summary>
    protected void End(string reason)
    {
        if (!_isClosed)
            _ = Interlocked.CompareExchange(ref _end, reason, "");
    }

    private async Task RunAsync(Func<Task> loop)
    {
        try
        {
            await loop();
        }
        finally
        {
            // Wake the other loop, even if the endpoint threw.
            Close();
        }
    }
}
