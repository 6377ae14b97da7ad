using System;
using System.Threading;
using System.Threading.Tasks;
using System.Threading.Tasks.Sources;

namespace ScoutFs.Cluster.Sessions;

/// <summary>A connection within one process, which copies whole frames from one end to the other.</summary>
/// <remarks>
/// <para>Each direction is a loop that sleeps until its sender has a frame. It runs in the synchronization context of
/// the <see cref="Connect"/> call, or on the thread pool if there is none. The receiver therefore never runs on the
/// sender's stack, and the sender may hold any lock.</para>
/// <para>A frame is delivered exactly once, unless the link closes first. Both ends are notified of the disconnect
/// after both loops have exited.</para>
/// </remarks>
public sealed class InProcessLink
{
    // Frames that a loop delivers before it yields to other work in its context.
    private const int FramesPerYield = 64;

    private readonly End _mount;
    private readonly End _leader;
    private volatile bool _isClosed;

    private InProcessLink(IFrameEndpoint mount, IFrameEndpoint leader, LinkFeatures features)
    {
        _mount = new End(this, mount, features);
        _leader = new End(this, leader, features);
    }

    /// <summary>
    /// Completes when the link is closed and both ends are notified. Faults if an end threw, which closes the link.
    /// </summary>
    public Task Completion { get; private set; } = Task.CompletedTask;

    /// <summary>False if the mount has refused the link, and closed it.</summary>
    public bool IsAccepted { get; private set; }

    /// <summary>The link as the mount sees it.</summary>
    public IFrameLink MountEnd => _mount;

    /// <summary>Connects a mount to a leader and starts its greeting.</summary>
    /// <param name="mount">The mount's end.</param>
    /// <param name="leader">The result of <see cref="SessionTable.Accept"/> for this connection.</param>
    /// <param name="features">The features that the node offers.</param>
    public static InProcessLink Connect(
        LeaderChannel mount, IFrameEndpoint leader, LinkFeatures features = LinkFeatures.All)
    {
        var link = new InProcessLink(mount, leader, features);
        link.Completion = link.RunAsync();
        link.IsAccepted = mount.Connect(link._mount);
        return link;
    }

    /// <summary>Closes the link without blocking; frames in flight may be lost.</summary>
    public void Close()
    {
        _isClosed = true;
        _mount.Ready.Set();
        _leader.Ready.Set();
    }

    private async Task RunAsync()
    {
        try
        {
            await Task.WhenAll(PumpAsync(_mount, _leader), PumpAsync(_leader, _mount));
        }
        finally
        {
            _mount.Endpoint.OnDisconnected(_mount);
            _leader.Endpoint.OnDisconnected(_leader);
        }
    }

    private async Task PumpAsync(End from, End to)
    {
        byte[] frame = new byte[ReliableSession.MaxFrameBytes];
        try
        {
            while (!_isClosed)
            {
                await from.Ready.WaitAsync();
                for (int count = 1; !_isClosed; count++)
                {
                    int lengthBytes = from.Endpoint.TakeFrame(from, frame);
                    if (lengthBytes == 0)
                        break;
                    if (!to.Endpoint.OnFrame(to, frame.AsSpan(0, lengthBytes)))
                        Close();
                    if (count % FramesPerYield == 0)
                        await Task.Yield();
                }
            }
        }
        finally
        {
            // Wake the other loop, even if an end threw.
            Close();
        }
    }

    /// <summary>The link as one end sees it.</summary>
    private sealed class End(InProcessLink link, IFrameEndpoint endpoint, LinkFeatures features) : IFrameLink
    {
        public LinkFeatures Features => features;

        public IFrameEndpoint Endpoint { get; } = endpoint;

        public Signal Ready { get; } = new();

        public void NotifyFrames() => Ready.Set();

        public void Close() => link.Close();
    }

    /// <summary>An allocation-free auto-reset event for one waiter.</summary>
    private sealed class Signal : IValueTaskSource
    {
        private readonly Lock _mutex = new();
        private ManualResetValueTaskSourceCore<bool> _source = new() { RunContinuationsAsynchronously = true };
        private bool _isSet;
        private bool _isAwaited;

        public ValueTask WaitAsync()
        {
            lock (_mutex)
            {
                if (_isSet)
                {
                    _isSet = false;
                    return ValueTask.CompletedTask;
                }

                _source.Reset();
                _isAwaited = true;
                return new ValueTask(this, _source.Version);
            }
        }

        public void Set()
        {
            lock (_mutex)
            {
                if (!_isAwaited)
                {
                    _isSet = true;
                    return;
                }

                _isAwaited = false;
            }

            _source.SetResult(true);
        }

        void IValueTaskSource.GetResult(short token) => _source.GetResult(token);

        ValueTaskSourceStatus IValueTaskSource.GetStatus(short token) => _source.GetStatus(token);

        void IValueTaskSource.OnCompleted(
            Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
            _source.OnCompleted(continuation, state, token, flags);
    }
}
