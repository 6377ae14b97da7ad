using System;
using System.Numerics;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Quorum;

/// <summary>What a quorum member is in its term.</summary>
public enum QuorumRole
{
    /// <summary>It follows whoever leads.</summary>
    Follower,

    /// <summary>It asks for votes.</summary>
    Candidate,

    /// <summary>It leads.</summary>
    Leader,
}

/// <summary>One voter of a volume (cluster §2.4): elects leaders, at most one a term.</summary>
/// <remarks>
/// <para>A pure machine. The host waits for a datagram until <see cref="Deadline"/>, calls <see cref="Step"/> with it
/// or without one, and then does what the effects say, in their order and one after the other, before the next step.
/// Whatever must be durable stands before what depends on it: TERM before votes and requests in it, ELECT before the
/// server, STOP before the news of it.</para>
/// <para>When a record cannot be written the host calls <see cref="Fail"/>; then the member is silent for good and its
/// server is stopped (DEV-1).</para>
/// <para>Invariants: 1. The term never falls. 2. At most one vote a term, the own candidacy included, and none in the
/// term found at start, in which an earlier life may have voted (DEV-4). 3. A server runs only in the term it was
/// elected for. 4. FENCE is recorded only when the server says that it serves.</para>
/// </remarks>
public sealed class QuorumMember
{
    /// <summary>A leader says so at this interval.</summary>
    public static readonly TimeSpan HeartbeatInterval = TimeSpan.FromMilliseconds(100);

    // The election timeout is 250 ms and a random part below 100 ms, so that candidates seldom collide twice. Where
    // records take longer than that, they would collide for ever: the random part doubles with each election that
    // nobody has won.
    private const int ElectionMinMs = 250;
    private const int ElectionRandomMs = 100;
    private const int MaxDoublings = 6;

    // A leader that has handed over stands again when its successor has not been elected by then.
    private static readonly TimeSpan SuccessionTimeout = TimeSpan.FromSeconds(2);

    // All followers miss their leader at the same instant. They stand in the order of their slots, this far apart.
    private static readonly TimeSpan ElectionStagger = TimeSpan.FromMilliseconds(50);

    // Who resigns after fewer heartbeats could not lead, and the next may fare no better: then nobody hurries.
    private const int SettledHeartbeats = 10;

    private readonly Prng _prng;
    private readonly Counters _counters;
    private readonly ushort _slots;
    private readonly int _slot;
    private readonly int _votesNeeded;
    private ushort _votes;
    private int _lostElections;
    private long _heartbeats;
    private int _votedFor = -1;
    private ulong _serverTerm;
    private bool _isServerStopping;
    private bool _isFenceRecorded;
    private bool _isLeaving;
    private int _successor = -1;

    /// <summary>Creates a member that has not started.</summary>
    /// <param name="slot">Its slot.</param>
    /// <param name="slots">Bit n: slot n is configured.</param>
    /// <param name="heartbeatTimeout">How long it trusts a silent leader, 2..60 s.</param>
    /// <param name="prng">Source of its election timeouts.</param>
    /// <param name="counters">Counters of the node; null: nobody looks.</param>
    public QuorumMember(
        int slot, ushort slots, TimeSpan heartbeatTimeout, Prng prng, Counters? counters = null)
    {
        _counters = counters ?? new Counters();
        Invariant.Require(slot is >= 0 and < FormatConstants.QuorumSlots && (slots & (1 << slot)) != 0);
        _slot = slot;
        _slots = slots;
        _prng = prng;
        HeartbeatTimeout = heartbeatTimeout;
        _votesNeeded = VotesNeeded(slots);
    }

    /// <summary>How long a silent leader is trusted; a change counts from the next heartbeat on.</summary>
    public TimeSpan HeartbeatTimeout { get; set; }

    /// <summary>Role in the present term.</summary>
    public QuorumRole Role { get; private set; }

    /// <summary>Present term.</summary>
    public ulong Term { get; private set; }

    /// <summary>When to call <see cref="Step"/> although nothing has arrived.</summary>
    public TimeSpan Deadline { get; private set; }

    /// <summary>Greatest term that members have recorded, also those that cannot be heard: who stands goes beyond it,
    /// or they would not listen to him later.</summary>
    public ulong RecordedTerm { get; set; }

    /// <summary>Bit n: the candidate in slot n gets no vote, as this node could have no session with it.</summary>
    public ushort IneligibleSlots { get; set; }

    /// <summary>True once the member does nothing any more.</summary>
    public bool IsEnded { get; private set; }

    /// <summary>Votes that came twice: two mounts in one slot, or a network that repeats.</summary>
    public long CountDuplicateVotes { get; private set; }

    /// <summary>Votes that elect a leader.</summary>
    /// <param name="slots">Bit n: slot n is configured.</param>
    public static int VotesNeeded(ushort slots)
    {
        int count = BitOperations.PopCount(slots);
        return count < 3 ? 1 : (count / 2) + 1;
    }

    /// <summary>Starts (cluster §2.4).</summary>
    /// <param name="snapshot">The quorum blocks that could be read.</param>
    /// <param name="now">Time of a clock that never jumps.</param>
    /// <param name="effects">Receives what to do.</param>
    public void Start(QuorumSnapshot snapshot, TimeSpan now, QuorumEffects effects)
    {
        Term = snapshot.MaxTerm;
        _votedFor = _slot;
        Deadline = now + (snapshot.TryFindLeader(out _) ? HeartbeatTimeout : NextElectionTimeout());
        effects.Persist(QuorumEventKind.Begin, Term);
    }

    /// <summary>One iteration: rules R1 to R12 in order.</summary>
    /// <param name="message">What arrived, or null when the wait ended at the deadline or for the server.</param>
    /// <param name="server">Status of the own server.</param>
    /// <param name="now">Time of the clock of <see cref="Start"/>.</param>
    /// <param name="effects">Receives what to do.</param>
    public void Step(QuorumMessage? message, LeaderServerStatus server, TimeSpan now, QuorumEffects effects)
    {
        if (IsEnded)
            return;
        if (_isLeaving)
        {
            FinishLeaving(server, effects);
            return;
        }

        // Behind an outdated message a heartbeat may wait that is younger than the deadline.
        bool isSilent = message is null;
        if (message is { } arrived && (arrived.Term < Term || arrived.From == _slot))
            message = null;
        if (message is { } heard)
            Receive(heard, now, effects);
        else if (isSilent && Role != QuorumRole.Leader && now > Deadline)
            server = StandForElection(server, now, effects);
        if (Role == QuorumRole.Candidate && BitOperations.PopCount(_votes) >= _votesNeeded)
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

    /// <summary>Somebody leads whose messages do not come here: the member follows, and may stand a little later.
    /// </summary>
    public void Yield(TimeSpan now)
    {
        Invariant.Require(Role != QuorumRole.Leader);
        _lostElections = 0;
        Follow();
        Deadline = now + NextElectionTimeout();
    }

    /// <summary>Another member is to lead: the server stops, and then only he hears of it and stands first. Nothing
    /// when this member does not lead.</summary>
    /// <param name="successor">His slot.</param>
    /// <param name="server">Status of the own server.</param>
    /// <param name="effects">Receives what to do.</param>
    public void HandOver(int successor, LeaderServerStatus server, QuorumEffects effects)
    {
        if (IsEnded || _isLeaving || Role != QuorumRole.Leader || server != LeaderServerStatus.Up)
            return;
        _successor = successor;
        StopServer(server, effects);
    }

    /// <summary>The mount leaves: the server stops first, then the records say so (DEV-2).</summary>
    /// <remarks>The host goes on with <see cref="Step"/> whenever the server's status changes, until the end.</remarks>
    public void Leave(LeaderServerStatus server, QuorumEffects effects)
    {
        if (IsEnded)
            return;
        _isLeaving = true;
        FinishLeaving(server, effects);
    }

    /// <summary>A record could not be written, or the network is gone for good (DEV-1).</summary>
    public void Fail(LeaderServerStatus server, QuorumEffects effects)
    {
        if (IsEnded)
            return;
        StopServer(server, effects);
        IsEnded = true;
        effects.End();
    }

    /// <summary>The mount is cut off: silence at once, without a record.</summary>
    public void Isolate() => IsEnded = true;

    /// <summary>R2, R3, R4 and R6.</summary>
    private void Receive(in QuorumMessage message, TimeSpan now, QuorumEffects effects)
    {
        bool isHeartbeat = message.Kind == QuorumMessageKind.Heartbeat;
        CountHeard(message.Kind);
        if (message.Term > Term)
        {
            _counters.Add(Counter.QuorumTermFollower);
            Follow();
            Term = message.Term;
            _votedFor = -1;
            _heartbeats = 0;
            Deadline = now + (isHeartbeat ? HeartbeatTimeout : NextElectionTimeout());
            effects.Persist(QuorumEventKind.Term, Term);
        }

        if (isHeartbeat && Role != QuorumRole.Leader)
        {
            _lostElections = 0;

            // A candidate hears that another one won its term (DEV-19).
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

    /// <summary>R5. Persisted before it is sent (DEV-4).</summary>
    private LeaderServerStatus StandForElection(LeaderServerStatus server, TimeSpan now, QuorumEffects effects)
    {
        Deadline = now + NextElectionTimeout();

        // The old server must be gone before a new one can start.
        if (server != LeaderServerStatus.Down || _serverTerm != 0)
        {
            _counters.Add(Counter.QuorumCandidateServerStopping);
            return server;
        }

        Role = QuorumRole.Candidate;
        _lostElections++;
        _heartbeats = 0;
        Term = Math.Max(Term, RecordedTerm) + 1;
        _votes = (ushort)(1 << _slot);
        _votedFor = _slot;
        effects.Persist(QuorumEventKind.Term, Term);
        SendToAll(QuorumMessageKind.RequestVote, Term, effects);
        return server;
    }

    /// <summary>R7. The heartbeat goes first, to end other candidacies while ELECT is being written.</summary>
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

    /// <summary>R8, R9 and R10.</summary>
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
        ulong stopped = _serverTerm;
        _serverTerm = 0;

        // Durable before it is told, so that the next leader finds nobody to fence.
        effects.Persist(QuorumEventKind.Stop, stopped);
        if (Role != QuorumRole.Leader)
            return;
        Follow();
        Deadline = now + NextElectionTimeout();
        if (_successor < 0)
        {
            SendToAll(QuorumMessageKind.Resignation, stopped, effects);
            return;
        }

        _counters.Add(Counter.QuorumSendResignation);
        effects.Send(QuorumMessageKind.Resignation, stopped, _successor);
        Deadline += SuccessionTimeout;
        _successor = -1;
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
            effects.Persist(QuorumEventKind.Stop, _serverTerm);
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
