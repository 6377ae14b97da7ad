using System;
using System.Collections.Generic;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Sessions;

/// <summary>How to handle a received frame.</summary>
public enum FrameVerdict
{
    /// <summary>It is new; deliver it to the owner.</summary>
    Deliver,

    /// <summary>It is a duplicate or an unsolicited response; ignore it.</summary>
    Drop,

    /// <summary>It violates the protocol; close the connection.</summary>
    Broken,
}

/// <summary>A frame for the owner of a session; valid only as long as the receive buffer.</summary>
public readonly ref struct ReceivedFrame
{
    internal ReceivedFrame(scoped in FrameHeader header, ReadOnlySpan<byte> payload, object? state)
    {
        Command = (WireCommand)header.Command;
        IsResponse = (header.Flags & FrameHeader.FlagResponse) != 0;
        Id = header.Id;
        Error = header.Error;
        Payload = payload;
        State = state;
    }

    /// <summary>The command.</summary>
    public WireCommand Command { get; }

    /// <summary>True for a response to a request of this end.</summary>
    public bool IsResponse { get; }

    /// <summary>The request ID, assigned by the end that sent the request.</summary>
    public ulong Id { get; }

    /// <summary>Error byte of a response (<see cref="WireErrors"/>).</summary>
    public byte Error { get; }

    /// <summary>Payload, 0..1100 bytes.</summary>
    public ReadOnlySpan<byte> Payload { get; }

    /// <summary>For a response, the state that the owner passed with the request.</summary>
    public object? State { get; }
}

/// <summary>One end of a session: ordering, acknowledgment and retransmission of frames.</summary>
/// <remarks>
/// <para>Deterministic state machine, without I/O or timers. The owner queues frames; a transport takes them when it
/// can send and passes in those it receives. Unacknowledged frames are resent on the next connection, and duplicates
/// are dropped, so a lost connection loses nothing.</para>
/// <para>Invariants:
/// 1. A connection carries the greeting first, then all frames in seq order, including resent ones.
/// 2. A request stays queued until its response arrives, and a response until the peer acknowledges it.
/// 3. When the leader's term changes, requests are resent, but responses to the old leader are dropped.
/// 4. Nothing but a greeting is sent or accepted until the greeting is complete.</para>
/// <para>Not thread-safe. Allocates only when the queue grows beyond its previous length.</para>
/// </remarks>
public sealed class ReliableSession
{
    /// <summary>Header size in bytes.</summary>
    public const int HeaderBytes = 32;

    /// <summary>Maximum frame size in bytes.</summary>
    public const int MaxFrameBytes = HeaderBytes + FrameHeader.MaxPayloadBytes;

    private readonly FramePool _pool = new();
    private readonly Dictionary<ulong, QueuedFrame> _requests = [];
    private readonly bool _isMount;
    private readonly Counters _counters;
    private readonly FrameQueue _asked = new();
    private readonly FrameQueue _answered = new();
    private QueuedFrame? _greeting;
    private ulong _lastSeq;
    private ulong _lastId;
    private ulong _receivedSeq;
    private bool _isGreeting;
    private bool _isOpen;

    private ReliableSession(bool isMount, ulong term, Counters? counters)
    {
        _counters = counters ?? new Counters();
        _isMount = isMount;
        Term = term;
    }

    /// <summary>The leader's term; 0 for a mount that has not greeted one yet.</summary>
    public ulong Term { get; private set; }

    /// <summary>True once the connection's greeting is complete, so that other frames may flow.</summary>
    public bool IsOpen => _isOpen;

    /// <summary>Requests of this end that await a response.</summary>
    public int RequestCount => _requests.Count;

    /// <summary>Frames that the peer has not acknowledged.</summary>
    public int QueuedCount => _asked.Count + _answered.Count;

    /// <summary>Creates the mount's end; the counters are optional.</summary>
    public static ReliableSession ForMount(Counters? counters = null) => new(isMount: true, term: 0, counters);

    /// <summary>Creates the leader's end; the counters are optional.</summary>
    public static ReliableSession ForLeader(ulong term, Counters? counters = null) =>
        new(isMount: false, term, counters);

    /// <summary>Parses and validates a frame.</summary>
    /// <returns>False if it is malformed; the connection must be closed.</returns>
    public static bool TryParse(ReadOnlySpan<byte> frame, out FrameHeader header, out ReadOnlySpan<byte> payload)
    {
        header = default;
        payload = default;
        if (frame.Length is < HeaderBytes or > MaxFrameBytes)
            return false;
        header = Disk.Ref<FrameHeader>(frame);
        if (!IsValid(header) || header.DataLen != frame.Length - HeaderBytes)
            return false;
        payload = frame[HeaderBytes..];
        return true;
    }

    /// <summary>Validates a header alone, so that a transport does not wait for the payload of a bad frame.</summary>
    public static bool IsValid(in FrameHeader header)
    {
        bool isResponse = (header.Flags & FrameHeader.FlagResponse) != 0;
        if (header.Seq == 0 || header.Id == 0 || header.DataLen > FrameHeader.MaxPayloadBytes)
            return false;
        bool isKnown = (WireCommand)header.Command
            is <= WireCommand.Farewell or WireCommand.Share or WireCommand.ShareReport or WireCommand.Notice
            or WireCommand.FileLock or WireCommand.CheckpointLogTrees or WireCommand.Admin;
        if (!isKnown || (header.Flags & ~FrameHeader.FlagResponse) != 0)
            return false;
        if (header.Error > WireErrors.Greatest || (header.Error != 0 && (!isResponse || header.DataLen != 0)))
            return false;
        return header.Pad[0] == 0 && header.Pad[1] == 0 && header.Pad[2] == 0;
    }

    /// <summary>Mount only: queues the greeting as the first frame of a new connection.</summary>
    /// <param name="fsid">Volume.</param>
    /// <param name="formatVersion">Format version of the volume.</param>
    /// <param name="rid">Mount.</param>
    /// <param name="flags">Flags of <see cref="WireGreeting"/>.</param>
    public void Greet(ulong fsid, ulong formatVersion, ulong rid, ulong flags)
    {
        Invariant.Require(_isMount);
        var greeting = new WireGreeting
        {
            Fsid = fsid,
            FormatVersion = formatVersion,
            ServerTerm = Term,
            Rid = rid,
            Flags = flags,
        };
        SetGreeting(Disk.Bytes(in greeting), ++_lastId, response: false);
        _isGreeting = true;
        _isOpen = false;
    }

    /// <summary>Mount only: accepts the leader's greeting response and resends all unacknowledged frames.</summary>
    public void Accept(ulong term)
    {
        Invariant.Require(_isMount && _isGreeting);
        if (term != Term)
        {
            _receivedSeq = 0;
            DropResponses(ulong.MaxValue);
        }

        Term = term;
        Open();
    }

    /// <summary>Leader only: queues the greeting response as the first frame of a new connection.</summary>
    public void ReplyToGreeting(ulong greetingId, in WireGreeting answer)
    {
        Invariant.Require(!_isMount);
        SetGreeting(Disk.Bytes(in answer), greetingId, response: true);
        Open();
    }

    /// <summary>Handles a closed connection. Unacknowledged frames wait for the next one.</summary>
    public void Disconnect()
    {
        _isOpen = false;
        _isGreeting = false;
        ReturnGreeting();
    }

    /// <summary>Queues a request.</summary>
    /// <param name="command">The command.</param>
    /// <param name="payload">0..1100 bytes.</param>
    /// <param name="state">Returned with the response.</param>
    /// <returns>The request ID.</returns>
    public ulong Request(WireCommand command, ReadOnlySpan<byte> payload, object? state)
    {
        var frame = NewFrame(command, ++_lastId, payload, response: false, error: 0);
        frame.State = state;
        _requests.Add(_lastId, frame);
        _asked.Append(frame);
        return _lastId;
    }

    /// <summary>Mount only: drops the requests of a command, before <see cref="Accept"/> of a new leader.</summary>
    /// <param name="command">The command.</param>
    /// <param name="withdrawn">Receives the states of the requests; null: they are not needed.</param>
    public void Withdraw(WireCommand command, ICollection<object>? withdrawn = null)
    {
        Invariant.Require(_isGreeting);
        foreach (var (id, frame) in _requests)
        {
            if (frame.Header.Command != (byte)command)
                continue;
            if (withdrawn is not null && frame.State is { } state)
                withdrawn.Add(state);
            _requests.Remove(id);
            Retire(_asked, frame);
        }
    }

    /// <summary>Queues a response.</summary>
    /// <param name="term">The leader's term when the request was received.</param>
    /// <param name="command">The request's command.</param>
    /// <param name="id">The request ID.</param>
    /// <param name="error">Error byte; an error carries no payload.</param>
    /// <param name="payload">0..1100 bytes.</param>
    /// <remarks>A response to a superseded leader is dropped.</remarks>
    public void Respond(ulong term, WireCommand command, ulong id, byte error, ReadOnlySpan<byte> payload)
    {
        if (term == Term)
            _answered.Append(NewFrame(command, id, error == 0 ? payload : default, response: true, error));
    }

    /// <summary>Copies the next frame to be sent on the current connection.</summary>
    /// <param name="into">At least <see cref="MaxFrameBytes"/>.</param>
    /// <returns>Its length, or 0 when there is none.</returns>
    public int TakeFrame(Span<byte> into)
    {
        var frame = _greeting ?? (_isOpen ? NextUnsent() : null);
        if (frame is null)
            return 0;
        frame.Bytes.AsSpan(0, frame.LengthBytes).CopyTo(into);
        Disk.Ref<FrameHeader>(into).ReceivedSeq = _receivedSeq;
        int lengthBytes = frame.LengthBytes;
        _counters.Add(Counter.NetSendMessages);
        _counters.Add(Counter.NetSendBytes, lengthBytes);
        if (frame == _greeting)
            ReturnGreeting();
        return lengthBytes;
    }

    /// <summary>Processes a frame received on the current connection.</summary>
    public FrameVerdict Receive(ReadOnlySpan<byte> frame, out ReceivedFrame received)
    {
        _counters.Add(Counter.NetRecvMessages);
        _counters.Add(Counter.NetRecvBytes, frame.Length);
        var verdict = Check(frame, out received);
        if (verdict == FrameVerdict.Broken)
            _counters.Add(Counter.NetRecvInvalidMessage);
        return verdict;
    }

    /// <summary>Ends the session; nothing more is sent.</summary>
    /// <param name="abandoned">Receives the states of unanswered requests, in order.</param>
    public void Abandon(ICollection<object> abandoned)
    {
        Disconnect();
        while (_asked.First is { } frame)
        {
            if (frame.State is { } state)
                abandoned.Add(state);
            Retire(_asked, frame);
        }

        DropResponses(ulong.MaxValue);
        _requests.Clear();
    }

    private FrameVerdict Check(ReadOnlySpan<byte> frame, out ReceivedFrame received)
    {
        received = default;
        if (!TryParse(frame, out var header, out var payload))
            return FrameVerdict.Broken;
        bool isResponse = (header.Flags & FrameHeader.FlagResponse) != 0;
        if (header.Command == (byte)WireCommand.Greeting)
        {
            // LeaderConnection consumes the first greeting, so one that reaches the leader's session is a repeat.
            if (!_isMount || !isResponse || !_isGreeting)
                return FrameVerdict.Broken;
            received = new ReceivedFrame(header, payload, state: null);
            return FrameVerdict.Deliver;
        }

        if (!_isOpen)
            return FrameVerdict.Broken;
        if (header.Seq <= _receivedSeq)
        {
            _counters.Add(Counter.NetRecvDroppedDuplicate);
            return FrameVerdict.Drop;
        }

        _receivedSeq = header.Seq;
        DropResponses(header.ReceivedSeq);
        object? state = null;
        if (isResponse)
        {
            if (!_requests.TryGetValue(header.Id, out var request))
            {
                _counters.Add(Counter.NetDroppedResponse);
                return FrameVerdict.Drop;
            }

            if (request.Header.Command != header.Command)
                return FrameVerdict.Broken;
            _requests.Remove(header.Id);
            state = request.State;
            Retire(_asked, request);
        }

        received = new ReceivedFrame(header, payload, state);
        return FrameVerdict.Deliver;
    }

    private void Open()
    {
        _isGreeting = false;
        _isOpen = true;
        _asked.Rewind();
        _answered.Rewind();
    }

    /// <summary>Merges the request and response queues, which share one seq space but retire separately.</summary>
    private QueuedFrame? NextUnsent()
    {
        bool isAnswer = _answered.Unsent is { } answer
            && (_asked.Unsent is not { } request || answer.Header.Seq < request.Header.Seq.Value);
        return (isAnswer ? _answered : _asked).TakeUnsent();
    }

    private QueuedFrame NewFrame(
        WireCommand command, ulong id, ReadOnlySpan<byte> payload, bool response, byte error)
    {
        Invariant.Require(payload.Length <= FrameHeader.MaxPayloadBytes);
        var frame = _pool.Take(HeaderBytes + payload.Length);
        frame.Header = new FrameHeader
        {
            Seq = ++_lastSeq,
            Id = id,
            DataLen = (ushort)payload.Length,
            Command = (byte)command,
            Flags = response ? FrameHeader.FlagResponse : (byte)0,
            Error = error,
        };
        payload.CopyTo(frame.Bytes.AsSpan(HeaderBytes));
        return frame;
    }

    private void SetGreeting(ReadOnlySpan<byte> payload, ulong id, bool response)
    {
        ReturnGreeting();
        ulong lastSeq = _lastSeq;
        _greeting = NewFrame(WireCommand.Greeting, id, payload, response, error: 0);
        if (!response || lastSeq == 0)
            return;

        // A greeting response has seq 1 on every connection; only the first one consumes a seq.
        _greeting.Header.Seq = 1;
        _lastSeq = lastSeq;
    }

    private void ReturnGreeting()
    {
        if (_greeting is not null)
            _pool.Return(_greeting);
        _greeting = null;
    }

    private void Retire(FrameQueue queue, QueuedFrame frame)
    {
        queue.Remove(frame);
        _pool.Return(frame);
    }

    /// <summary>Retires responses up to an acknowledged seq.</summary>
    private void DropResponses(ulong seq)
    {
        while (_answered.First is { } answer && answer.Header.Seq <= seq)
            Retire(_answered, answer);
    }
}
