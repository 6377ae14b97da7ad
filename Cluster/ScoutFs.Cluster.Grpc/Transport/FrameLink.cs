using System;
using System.Diagnostics.CodeAnalysis;
using System.Threading;
using System.Threading.Channels;
using System.Threading.Tasks;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Grpc.Transport;

/// <summary>A connection as the end of a session on this node sees it, in either language.</summary>
/// <remarks>One loop sends, one receives. <see cref="NotifyFrames"/> only wakes the first; what has been notified while
/// it sends goes out together.</remarks>
[SuppressMessage(
    "Design",
    "CA1001:Types that own disposable fields should be disposable",
    Justification = "Sessions may close a link long after its end, and it holds nothing of the system.")]
internal abstract class FrameLink : IFrameLink
{
    // One wish is as good as many.
    private readonly Channel<bool> _ready = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite, SingleReader = true });

    private string _end = "";
    private volatile bool _isClosed;

    /// <summary>Creates a link that carries nothing yet.</summary>
    /// <param name="peer">Address of the other end, for people.</param>
    /// <param name="journal">Told what goes wrong.</param>
    /// <param name="timeout">Time until <see cref="Stop"/> ends by itself; infinite: never.</param>
    protected FrameLink(string peer, NetworkErrorLog journal, TimeSpan timeout)
    {
        Peer = peer;
        Journal = journal;
        Stop = new CancellationTokenSource(timeout);
    }

    /// <summary>Address of the other end, for people.</summary>
    public string Peer { get; }

    /// <summary>What both hellos have, set before the first frame; none with the Linux module.</summary>
    public LinkFeatures Features { get; set; }

    /// <summary>Cancelled when the link is closed, from a thread of the pool.</summary>
    protected CancellationTokenSource Stop { get; }

    /// <summary>Told what goes wrong.</summary>
    protected NetworkErrorLog Journal { get; }

    /// <summary>Nothing more goes out or comes in.</summary>
    protected bool IsClosed => _isClosed;

    /// <inheritdoc/>
    public void NotifyFrames() => _ = _ready.Writer.TryWrite(true);

    /// <inheritdoc/>
    public void Close()
    {
        _isClosed = true;
        NotifyFrames();

        // Whoever waits for the connection wakes on a thread of the pool, not here.
        _ = Stop.CancelAsync();
    }

    /// <summary>Runs both loops until either has ended, and tells the endpoint then.</summary>
    /// <returns>Why the connection has ended, as a sentence.</returns>
    protected async Task<string> RunAsync(IFrameEndpoint endpoint, Func<Task> send, Func<Task> receive)
    {
        try
        {
            await Task.WhenAll(RunAsync(send), RunAsync(receive));
        }
        catch (Exception exception)
        {
            Journal.Log.ConnectionFault(exception, Peer);
            End("An end met a fault of this program.");
        }

        endpoint.OnDisconnected(this);
        return _end.Length > 0 ? _end : "This node closed it.";
    }

    /// <summary>Waits until there are frames to send, or the link is closed.</summary>
    protected ValueTask<bool> WaitForFramesAsync() => _ready.Reader.ReadAsync();

    /// <summary>Hands a frame to the session.</summary>
    /// <returns>False: the connection is over.</returns>
    protected bool TryDeliver(IFrameEndpoint endpoint, ReadOnlySpan<byte> frame)
    {
        if (_isClosed)
            return false;
        if (endpoint.OnFrame(this, frame))
            return true;

        // A session that another connection has taken over ends here as well.
        Journal.Counters.Add(Counter.NetRecvError);
        End("What it sent last was not accepted.");
        return false;
    }

    /// <summary>The other end breaks the rules.</summary>
    protected void Refuse(string reason)
    {
        if (_isClosed)
            return;
        Journal.Refuse(Peer, reason + " The connection was closed.", Counter.NetRecvInvalidMessage);
        End(reason);
    }

    /// <summary>Notes why the connection ends. The first reason is the one that explains the others.</summary>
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
            // Also when the endpoint threw: the other loop must not wait on.
            Close();
        }
    }
}
