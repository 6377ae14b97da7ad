using System;
using System.Numerics;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Quorum;

/// <summary>The role of a quorum member in its term.</summary>
public enum QuorumRole
{
    /// <summary>Follows the current leader.</summary>
    Follower,

    /// <summary>Is requesting votes.</summary>
    Candidate,

    /// <summary>Has won the election.</summary>
    Leader,
}

/// <summary>The election state machine of one quorum member. Elects at most one leader per term.</summary>
/// <remarks>
/// <para>Deterministic state machine. The driver waits for a message until <see cref="Deadline"/>, calls
/// <see cref="Step"/> with or without one, and executes the effects sequentially before the next step. A record
/// precedes whatever depends on it: TERM precedes the votes and vote requests of that term, ELECT the start of the
/// server, and STOP the resignation message.</para>
/// <para>If a record cannot be written, the driver calls <see cref="Fail"/>. The member then stops its server and never
/// sends again.</para>
/// <para>Invariants: 1. The term never decreases. 2. The member casts at most one vote per term, including for itself,
/// and none up to the highest term at startup, in which a previous mount may have voted. 3. A server runs only in the
/// term it was elected for. 4. FENCE is recorded only once the server is up.</para>
/// </remarks>
public sealed class QuorumMember
{
    /// <summary>Interval of the leader's heartbeats.</summary>
    public static readonly TimeSpan HeartbeatInterval = TimeSpan.FromMilliseconds(100);

    // The election timeout is 250 ms plus up to 100 ms of jitter, so that candidates rarely collide twice. If writing
    // records takes longer than that, they would collide forever, so the jitter doubles with each failed election.
    private const int ElectionMinMs = 250;
    private const int ElectionRandomMs = 100;
    private const int MaxDoublings = 6;

    // A successor has no rivals, so it and the former leader repeat their messages only once these must be lost.
    private static readonly TimeSpan HandoverRetry = TimeSpan.FromSeconds(1);

    // All followers time out at the same instant. They start elections in slot order, this far apart.
    private static readonly TimeSpan ElectionStagger = TimeSpan.FromMilliseconds(50);

    // A leader that resigns after fewer heartbeats failed to start, and so may the next: use the full election timeout.
    private const int SettledHeartbeats = 10;

    private readonly Prng _prng;
    private readonly Counters _counters;
    private readonly int _slot;
    private ushort _slots;
    private ushort _votes;
    private int _lostElections;
    private long _heartbeats;
    private int _votedFor = -1;
    private ulong _startTerm;
    private ulong _serverTerm;
    private bool _isServerStopping;
    private bool _isFenceRecorded;
    private bool _isExiting;
    private int _successor = -1;
    private (ulong Term, TimeSpan At) _resigned;

    /// <summary>Creates a member that has not started.</summary>
    /// <param name="slot">Its slot.</param>
    /// <param name="slots">Bit n: slot n is configured.</param>
    /// <param name="heartbeatTimeout">Heartbeat timeout, 2..60 s.</param>
    /// <param name="prng">Source of its election timeouts.</param>
    /// <param name="counters">Counters of the node; null: not reported.</param>
    public QuorumMember(
        int slot, ushort slots, TimeSpan heartbeatTimeout, Prng prng, Counters? counters = null)
    {
        _counters = counters ?? new Counters();
        Invariant.Require(slot is >= 0 and < FormatConstants.QuorumSlots && (slots & (1 << slot)) != 0);
        _slot = slot;
        _slots = slots;
        _prng = prng;
        HeartbeatTimeout = heartbeatTimeout;
    }

    /// <summary>Heartbeat timeout; a change takes effect with the next heartbeat.</summary>
    public TimeSpan HeartbeatTimeout { get; set; }

    /// <summary>Role in the current term.</summary>
    public QuorumRole Role { get; private set; }

    /// <summary>Current term.</summary>
    public ulong Term { get; private set; }

    /// <summary>When to call <see cref="Step"/> if no message arrives.</summary>
    public TimeSpan Deadline { get; private set; }

    /// <summary>Highest term in the quorum blocks, including those of unreachable members. A candidate must exceed it,
    /// or those members would ignore it later.</summary>
    public ulong RecordedTerm { get; set; }

    /// <summary>Bit n: the candidate in slot n gets no vote, because this node could not connect to it, or
    /// because leadership is being transferred to another slot.</summary>
    public ushort IneligibleSlots { get; set; }

    /// <summary>True once the member has stopped permanently.</summary>
    public bool IsEnded { get; private set; }

    /// <summary>Duplicate votes, caused by two mounts in one slot or by duplicated packets.</summary>
    public long CountDuplicateVotes { get; private set; }

    /// <summary>Number of votes that elect a leader.</summary>
    /// <param name="slots">Bit n: slot n is configured.</param>
    public static int VotesNeeded(ushort slots)
    {
        int count = BitOperations.PopCount(slots);
        return count < 3 ? 1 : (count / 2) + 1;
    }

    /// <summary>Starts the member as a follower.</summary>
    /// <param name="snapshot">The quorum blocks that could be read.</param>
    /// <param name="now">Monotonic time.</param>
    /// <param name="effects">Receives the effects.</param>
    public void Start(QuorumSnapshot snapshot, TimeSpan now, QuorumEffects effects)
    {
        // A node that was partitioned has recorded the terms of its lost elections. A member that adopted one of them
        // would ignore the leader's heartbeats, and then depose it.
        bool hasLeader = snapshot.TryFindLeader(out var leader);
        _startTerm = snapshot.MaxTerm;
        Term = hasLeader ? leader.Term : _startTerm;
        _votedFor = _slot;
        Deadline = now + (hasLeader ? HeartbeatTimeout : NextElectionTimeout());
        effects.Persist(QuorumEventKind.Begin, _startTerm);
    }

    /// <summary>Runs one iteration: handles the message or timeout, counts votes, reconciles the server, then sends
    /// heartbeats or a vote.</summary>
    /// <param name="message">The message; null after a timeout or a change of the server's status.</param>
    /// <param name="server">Status of this member's server.</param>
    /// <param name="now">Time on the same clock as in <see cref="Start"/>.</param>
    /// <param name="effects">Receives the effects.</param>
    public void Step(QuorumMessage? message, LeaderServerStatus server, TimeSpan now, QuorumEffects effects)
    {
        if (IsEnded)
            return;
        if (_isExiting)
        {
            FinishLeaving(server, effects);
            return;
        }

        // A stale message is not a timeout: a current heartbeat may be queued behind it.
        bool isSilent = message is null;
        if (message is { } arrived && (arrived.Term < Term || (_slots & ~(1 << _slot) & (1 << arrived.From)) == 0))
            message = null;
        if (message is { } heard)
            Receive(heard, now, effects);
        else if (isSilent && Role != QuorumRole.Leader && now > Deadline)
            server = StandForElection(server, now, effects);
        if (Role == QuorumRole.Candidate && BitOperations.PopCount(_votes) >= VotesNeeded(_slots))
        {
            Lead(now, effects);
            server = LeaderServerStatus.Starting;
        }

        ReconcileServer(server, now, effects);
        if (Role == QuorumRole.Leader && now > Deadline)
        {
            SendToAll(QuorumMessageKind.Heartbeat, Term, effects);
            Deadline = now + HeartbeatInterval;
        }

        if (Role == QuorumRole.Follower && _votedFor < 0 && message is { Kind: QuorumMessageKind.RequestVote } request
            && (IneligibleSlots & (1 << request.From)) == 0)
        {
            _votedFor = request.From;
            _counters.Add(Counter.QuorumSendVote);
            effects.Send(QuorumMessageKind.Vote, Term, request.From);
        }
    }

    /// <summary>Becomes a follower and postpones the next election, because there may be a leader whose messages do not
    /// reach this member.</summary>
    public void Yield(TimeSpan now)
    {
        Invariant.Require(Role != QuorumRole.Leader);
        _lostElections = 0;
        Follow();
        Deadline = now + NextElectionTimeout();
    }

    /// <summary>Applies a change of the slots. Votes that were cast before it no longer count.</summary>
    public void Reconfigure(ushort slots)
    {
        _slots = slots;
        if (Role == QuorumRole.Candidate)
            Follow();
    }

    /// <summary>Stops waiting for the heartbeats of a leader whose process has exited.</summary>
    /// <param name="slot">The leader's slot.</param>
    /// <param name="now">Monotonic time.</param>
    public void OnLeaderExited(int slot, TimeSpan now)
    {
        if (Role == QuorumRole.Follower && now + PrecedenceAfter(slot) < Deadline)
            Deadline = now + PrecedenceAfter(slot);
    }

    /// <summary>Postpones the next election in favor of a successor. The former leader repeats its resignation until
    /// that has started one.</summary>
    public void YieldTo(int successor, TimeSpan now, QuorumEffects effects)
    {
        Yield(now);
        if (_resigned.Term == Term && now - _resigned.At >= HandoverRetry)
            Resign(successor, Term, now, effects);
    }

    /// <summary>Gives the voters more time to respond to a successor, which has just sent its vote requests.</summary>
    public void AwaitVotes(TimeSpan now) => Deadline = now + HandoverRetry + NextElectionTimeout();

    /// <summary>Transfers leadership: stops the server, names the successor in STOP, and sends the resignation only to
    /// it. Does nothing unless this member is the leader.</summary>
    /// <param name="successor">The successor's slot.</param>
    /// <param name="server">Status of this member's server.</param>
    /// <param name="effects">Receives the effects.</param>
    public void HandOver(int successor, LeaderServerStatus server, QuorumEffects effects)
    {
        if (IsEnded || _isExiting || Role != QuorumRole.Leader || server != LeaderServerStatus.Up)
            return;
        _successor = successor;
        StopServer(server, effects);
    }

    /// <summary>Leaves the quorum at unmount: stops the server, then records that.</summary>
    /// <remarks>The driver must call <see cref="Step"/> on each change of the server's status until the member
    /// ends.</remarks>
    public void Leave(LeaderServerStatus server, QuorumEffects effects)
    {
        if (IsEnded)
            return;
        _isExiting = true;
        FinishLeaving(server, effects);
    }

    /// <summary>Stops the member after a failed record write or a permanent network failure.</summary>
    public void Fail(LeaderServerStatus server, QuorumEffects effects)
    {
        if (IsEnded)
            return;
        StopServer(server, effects);
        IsEnded = true;
        effects.End();
    }

    /// <summary>Stops the member immediately, without writing a record, because the mount is isolated.</summary>
    public void Isolate() => IsEnded = true;

    /// <summary>Handles a message: adopts a higher term, then applies a heartbeat, resignation or vote.</summary>
    private void Receive(in QuorumMessage message, TimeSpan now, QuorumEffects effects)
    {
        bool isHeartbeat = message.Kind == QuorumMessageKind.Heartbeat;
        CountHeard(message.Kind);
        if (message.Term > Term)
        {
            _counters.Add(Counter.QuorumTermFollower);
            Follow();
            Term = message.Term;
            _votedFor = Term > _startTerm ? -1 : _slot;
            _heartbeats = 0;
            Deadline = now + (isHeartbeat ? HeartbeatTimeout : NextElectionTimeout());
            effects.Persist(QuorumEventKind.Term, Term);
        }

        if (isHeartbeat && Role != QuorumRole.Leader)
        {
            _lostElections = 0;

            // Another candidate has won this term.
            if (Role == QuorumRole.Candidate)
                Follow();
            _heartbeats++;
            Deadline = now + HeartbeatTimeout + PrecedenceAfter(message.From);
        }
        else if (message.Kind == QuorumMessageKind.Resignation && Role == QuorumRole.Follower)
        {
            Deadline = now + (_heartbeats < SettledHeartbeats ? NextElectionTimeout() : PrecedenceAfter(message.From));
        }
        else if (message.Kind == QuorumMessageKind.Vote && Role == QuorumRole.Candidate)
        {
            ushort vote = (ushort)(1 << message.From);
            if ((_votes & vote) != 0)
                CountDuplicateVotes++;
            _votes |= vote;
        }
    }

    /// <summary>Starts an election. The new term is persisted before votes are requested.</summary>
    private LeaderServerStatus StandForElection(LeaderServerStatus server, TimeSpan now, QuorumEffects effects)
    {
        Deadline = now + NextElectionTimeout();

        // The old server must have stopped before a new one can start.
        if (server != LeaderServerStatus.Down || _serverTerm != 0)
        {
            _counters.Add(Counter.QuorumCandidateServerStopping);
            return server;
        }

        Role = QuorumRole.Candidate;
        _lostElections++;
        _heartbeats = 0;
        Term = Math.Max(Math.Max(Term, _startTerm), RecordedTerm) + 1;
        _votes = (ushort)(1 << _slot);
        _votedFor = _slot;
        effects.Persist(QuorumEventKind.Term, Term);
        SendToAll(QuorumMessageKind.RequestVote, Term, effects);
        return server;
    }

    /// <summary>Becomes the leader. Heartbeats go first, to end other candidacies while ELECT is written.</summary>
    private void Lead(TimeSpan now, QuorumEffects effects)
    {
        _counters.Add(Counter.QuorumElected);
        Role = QuorumRole.Leader;
        _lostElections = 0;
        SendToAll(QuorumMessageKind.Heartbeat, Term, effects);
        Deadline = now + HeartbeatInterval;
        effects.Persist(QuorumEventKind.Elect, Term);
        _serverTerm = Term;
        _isServerStopping = false;
        _isFenceRecorded = false;
        effects.StartServer(Term);
    }

    /// <summary>Records FENCE once the server is up, stops a deposed server, and records STOP once it is
    /// down.</summary>
    private void ReconcileServer(LeaderServerStatus server, TimeSpan now, QuorumEffects effects)
    {
        bool isOurTime = Role == QuorumRole.Leader && Term == _serverTerm;
        if (isOurTime && !_isFenceRecorded && server == LeaderServerStatus.Up)
        {
            _isFenceRecorded = true;
            effects.Persist(QuorumEventKind.Fence, Term);
        }

        if (!isOurTime)
            StopServer(server, effects);
        if (_serverTerm == 0 || server != LeaderServerStatus.Down)
            return;
        var (stopped, successor) = (_serverTerm, _successor);
        (_serverTerm, _successor) = (0, -1);

        // Persist STOP before announcing it, so that the next leader does not fence this node.
        effects.Persist(QuorumEventKind.Stop, stopped, successor);
        if (Role != QuorumRole.Leader)
            return;
        Follow();
        Deadline = now + NextElectionTimeout();
        if (successor < 0)
            SendToAll(QuorumMessageKind.Resignation, stopped, effects);
        else
            Resign(successor, stopped, now, effects);
    }

    // Kernel-module nodes and earlier releases do not read the successor's slot, and would start elections.
    private void Resign(int successor, ulong term, TimeSpan now, QuorumEffects effects)
    {
        _resigned = (term, now);
        _counters.Add(Counter.QuorumSendResignation);
        effects.Send(QuorumMessageKind.Resignation, term, successor);
    }

    private void StopServer(LeaderServerStatus server, QuorumEffects effects)
    {
        if (_isServerStopping || server is not (LeaderServerStatus.Starting or LeaderServerStatus.Up))
            return;
        _isServerStopping = true;
        _counters.Add(Counter.QuorumServerShutdown);
        effects.StopServer(_serverTerm);
    }

    private void FinishLeaving(LeaderServerStatus server, QuorumEffects effects)
    {
        StopServer(server, effects);
        if (server != LeaderServerStatus.Down)
            return;
        if (_serverTerm != 0)
        {
            effects.Persist(QuorumEventKind.Stop, _serverTerm, _successor);
            SendToAll(QuorumMessageKind.Resignation, _serverTerm, effects);
            _serverTerm = 0;
        }

        effects.Persist(QuorumEventKind.End, Term);
        IsEnded = true;
        effects.End();
    }

    private void Follow()
    {
        Role = QuorumRole.Follower;
        _votes = 0;
    }

    private void SendToAll(QuorumMessageKind kind, ulong term, QuorumEffects effects)
    {
        for (int slot = 0; slot < FormatConstants.QuorumSlots; slot++)
        {
            if (slot == _slot || (_slots & (1 << slot)) == 0)
                continue;
            _counters.Add(kind switch
            {
                QuorumMessageKind.Heartbeat => Counter.QuorumSendHeartbeat,
                QuorumMessageKind.Resignation => Counter.QuorumSendResignation,
                _ => Counter.QuorumSendRequest,
            });
            effects.Send(kind, term, slot);
        }
    }

    private void CountHeard(QuorumMessageKind kind)
    {
        if (kind == QuorumMessageKind.Heartbeat)
            _counters.Add(Counter.QuorumRecvHeartbeat);
        else if (kind == QuorumMessageKind.Resignation)
            _counters.Add(Counter.QuorumRecvResignation);
        else if (kind == QuorumMessageKind.Vote)
            _counters.Add(Counter.QuorumRecvVote);
    }

    private TimeSpan PrecedenceAfter(int leader) =>
        ElectionStagger * BitOperations.PopCount((uint)(_slots & ~(1 << leader) & ((1 << _slot) - 1)));

    private TimeSpan NextElectionTimeout()
    {
        int randomMs = ElectionRandomMs << Math.Min(_lostElections, MaxDoublings);
        return TimeSpan.FromMilliseconds(ElectionMinMs + _prng.NextInt32(randomMs));
    }
}
