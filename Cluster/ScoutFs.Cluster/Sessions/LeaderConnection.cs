using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Sessions;

/// <summary>A connection that the leader has accepted. It belongs to no session until its greeting.</summary>
/// <remarks>
/// A connection that never greets or violates the protocol is simply closed; that causes no fencing.
/// </remarks>
internal sealed class LeaderConnection : IFrameEndpoint
{
    private readonly SessionTable _table;
    private readonly InetAddress _peer;

    // Guarded by _mutex.
    private readonly Lock _mutex = new();
    private IFrameLink? _link;
    private LeaderSession? _session;
    private FrameHeader _refusal;
    private bool _hasGreeted;
    private bool _isRefused;
    private bool _isClosed;

    /// <summary>Creates the leader's side of a connection.</summary>
    public LeaderConnection(SessionTable table, InetAddress peer)
    {
        _table = table;
        _peer = peer;
    }

    /// <summary>IPv4 source address; 0: unknown.</summary>
    public uint Address => _peer.Family == InetAddress.FamilyIPv4 ? _peer.Addr.Value : 0;

    /// <summary>The features that both ends support; known after the first frame.</summary>
    public LinkFeatures Features => _link?.Features ?? LinkFeatures.None;

    /// <summary>The session has frames to send.</summary>
    public void NotifyFrames() => _link?.NotifyFrames();

    /// <summary>Closes the connection.</summary>
    public void Close() => _link?.Close();

    /// <inheritdoc/>
    public int TakeFrame(IFrameLink link, Span<byte> into)
    {
        LeaderSession? session;
        lock (_mutex)
        {
            session = _session;
            if (session is null && !_isRefused)
                return 0;
            if (_isRefused)
            {
                // Send the refusal, then close.
                _isRefused = false;
                _isClosed = true;
                Disk.Ref<FrameHeader>(into) = _refusal;
                _table.Counters.Add(Counter.NetSendMessages);
                _table.Counters.Add(Counter.NetSendBytes, ReliableSession.HeaderBytes);
                return ReliableSession.HeaderBytes;
            }
        }

        return session!.TakeFrame(this, into);
    }

    /// <inheritdoc/>
    public bool OnFrame(IFrameLink link, ReadOnlySpan<byte> frame)
    {
        LeaderSession? session;
        WireGreeting greeting;
        FrameHeader header;
        lock (_mutex)
        {
            _link = link;
            if (_isClosed)
                return false;
            session = _session;
            if (session is not null)
            {
                greeting = default;
                header = default;
            }
            else
            {
                if (_hasGreeted || !ReliableSession.TryParse(frame, out header, out var payload))
                    return false;
                bool isGreeting = header.Command == (byte)WireCommand.Greeting && header.Flags == 0;
                if (!isGreeting || payload.Length != Disk.SizeOf<WireGreeting>())
                    return false;
                _table.Counters.Add(Counter.NetRecvMessages);
                _table.Counters.Add(Counter.NetRecvBytes, frame.Length);
                greeting = Disk.Ref<WireGreeting>(payload);
                _hasGreeted = true;
            }
        }

        if (session is not null)
            return session.OnFrame(this, frame);
        _ = GreetAsync(greeting, header.Id);
        return true;
    }

    /// <inheritdoc/>
    public void OnDisconnected(IFrameLink link)
    {
        LeaderSession? session;
        lock (_mutex)
        {
            _isClosed = true;
            session = _session;
        }

        if (session is not null)
            _table.OnDisconnected(this, session);
    }

    private async Task GreetAsync(WireGreeting greeting, ulong greetingId)
    {
        try
        {
            var error = await _table.CheckGreetingAsync(greeting, _peer);
            if (error == FsError.None)
                error = Join(greeting, greetingId);
            if (error == FsError.Cancelled)
                Close();
            else if (error != FsError.None)
                Refuse(greetingId, error);
        }
        catch (Exception exception)
        {
            _table.Handlers.OnFault(exception);
            Close();
        }
    }

    private FsError Join(in WireGreeting greeting, ulong greetingId)
    {
        var error = _table.Join(this, greeting, greetingId, out var session);
        if (error != FsError.None)
            return error;
        bool isClosed;
        lock (_mutex)
        {
            _session = session;
            isClosed = _isClosed;
        }

        // If the connection closed during the greeting, the session has not been notified yet.
        if (isClosed)
            _table.OnDisconnected(this, session!);
        else
            NotifyFrames();
        return FsError.None;
    }

    private void Refuse(ulong greetingId, FsError error)
    {
        lock (_mutex)
        {
            _isRefused = true;
            _refusal = new FrameHeader
            {
                Seq = 1,
                Id = greetingId,
                Command = (byte)WireCommand.Greeting,
                Flags = FrameHeader.FlagResponse,
                Error = WireErrors.ToWire(error),
            };
        }

        NotifyFrames();
    }
}
