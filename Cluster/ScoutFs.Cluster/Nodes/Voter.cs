using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Nodes;

/// <summary>Gives a <see cref="QuorumMember"/> what it lives on: time, messages and records.</summary>
/// <remarks>
/// <para>One loop carries out everything in order. A message that is there goes before a deadline that has passed: a
/// voter that was kept from running must not depose a leader whose heartbeat waits (cluster §12.1, H-1, H-2).</para>
/// <para><see cref="Receive"/>, <see cref="Wake"/>, <see cref="HandOver"/>, <see cref="Leave"/> and <see cref="Isolate"/>
/// may be called by any thread and never wait.</para>
/// </remarks>
internal sealed class Voter : IDisposable
{
    // A voter that does not keep up needs the newest messages, not all.
    private const int MaxMessages = 64;

    // Together they take less time than a silent leader is trusted.
    private const int MaxAttempts = 10;

    // A voter that wakes later than this was kept from running, and knows nothing of the others' silence.
    private static readonly TimeSpan StallThreshold = TimeSpan.FromMilliseconds(500);

    // After so long without a message a member with the Linux module may lead where one of ours was (DEV-5).
    private static readonly TimeSpan SlotRecheckAfter = TimeSpan.FromSeconds(2);

    private readonly NodeContext _parts;
    private readonly IVoterThread _thread;
    private readonly QuorumRecords _records;
    private readonly LinuxSlots _linux;
    private readonly Leadership _leadership;
    private readonly QuorumMember _member;
    private readonly QuorumSlot _slot;
    private readonly QuorumSlot[] _slots;
    private readonly QuorumEffects _effects = new();
    private readonly ITimer _timer;
    private bool _hasYielded;
    private TimeSpan _lastSent;
    private QuorumMessage? _lastOfLeader;

    // Guarded by _latch.
    private readonly Lock _latch = new();
    private readonly Queue<QuorumMessage> _messages = new();
    private readonly long[] _heard = new long[FormatConstants.QuorumSlots];
    private TaskCompletionSource? _sleep;
    private bool _isWoken;
    private bool _isLeaving;
    private int? _successor;
    private bool _isIsolated;

    /// <summary>Creates the voter of a slot.</summary>
    public Voter(NodeContext parts, Leadership leadership, QuorumSlot slot)
    {
        _parts = parts;
        _thread = parts.Network.VoterThread ?? new SharedVoterThread(parts.Time);
        _leadership = leadership;
        _slot = slot;
        _records = parts.OpenRecords();
        _linux = new LinuxSlots(parts.OpenRecords(), parts.Time);
        _slots = new QuorumSlot[FormatConstants.QuorumSlots];
        foreach (var other in _records.Slots)
            _slots[other.Nr] = other;
        _member = new QuorumMember(
            slot.Nr, parts.Slots, parts.Timing.Heartbeat, parts.Prng.Fork("votes"), parts.Counters);
        _timer = _thread.Time.CreateTimer(
            static voter => ((Voter)voter!).Wake(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        Array.Fill(_heard, parts.Time.GetTimestamp());
        leadership.Changed = Wake;
        leadership.IsSilent = IsSilent;
    }

    /// <summary>Role in the present term, for people.</summary>
    public QuorumRole Role => _member.Role;

    /// <summary>Why the voter has ended before the node left; None: it has not.</summary>
    public FsError Fault { get; private set; }

    /// <summary>Called before each candidacy; it may isolate the node, and then returns false.</summary>
    public required Func<ValueTask<bool>> MayStand { get; init; }

    /// <summary>Votes and leads until the node leaves.</summary>
    public Task RunAsync() => _thread.RunAsync(VoteAsync);

    /// <summary>A message has arrived.</summary>
    public void Receive(in QuorumMessage message)
    {
        _parts.Heard.OnMessage(message.From);
        lock (_latch)
        {
            _heard[message.From] = _parts.Time.GetTimestamp();
            if (_messages.Count == MaxMessages)
                _ = _messages.Dequeue();
            _messages.Enqueue(message);
        }

        Wake();
    }

    /// <summary>A message has arrived that anybody can have sent.</summary>
    public void ReceiveUnauthenticated(in QuorumMessage message) => _ = HearIfGenuineAsync(message);

    /// <summary>Something has changed.</summary>
    public void Wake()
    {
        TaskCompletionSource? sleep;
        lock (_latch)
        {
            _isWoken = true;
            sleep = _sleep;
            _sleep = null;
        }

        _ = sleep?.TrySetResult();
    }

    /// <summary>If the node leads, the voter of another slot is to do it.</summary>
    public void HandOver(int successor)
    {
        lock (_latch)
            _successor = successor;
        Wake();
    }

    /// <summary>The node leaves: its leader stops first, then the records say so.</summary>
    public void Leave()
    {
        lock (_latch)
            _isLeaving = true;
        Wake();
    }

    /// <summary>The node is cut off: silence at once.</summary>
    public void Isolate()
    {
        lock (_latch)
            _isIsolated = true;
        Wake();
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _timer.Dispose();
        _records.Dispose();
        _linux.Dispose();
    }

    private TimeSpan Now => _parts.Time.GetElapsedTime(0);

    private async Task VoteAsync()
    {
        var (_, snapshot) = await _records.ReadAllAsync(skipUnreadable: true, CancellationToken.None);
        _linux.Learn(snapshot);
        _member.Start(snapshot, Now, _effects);
        await CarryOutAsync(successor: null);
        while (!_member.IsEnded)
        {
            var message = TakeMessage();
            if (message is null && _member.Role != QuorumRole.Leader && Now > _member.Deadline)
            {
                if (await ReadQuorumRecordsAsync() is not null || !await MayStand())
                    _member.Yield(Now);
                message = TakeMessage();
            }

            bool isLeaving;
            int? successor;
            lock (_latch)
                (isLeaving, successor, _successor) = (_isLeaving, _successor, null);
            _member.IneligibleSlots = await FindUnwantedAsync(message);
            var (role, term) = (_member.Role, _member.Term);
            if (successor is { } next)
                _member.HandOver(next, _leadership.Status, _effects);
            if (isLeaving)
                _member.Leave(_leadership.Status, _effects);
            else
                _member.Step(message, _leadership.Status, Now, _effects);
            ReportElection(message, role, term);
            await CarryOutAsync(successor);
            if (!_member.IsEnded)
                await SleepAsync();
        }
    }

    // After a step, with the role and the term from before it.
    private void ReportElection(QuorumMessage? message, QuorumRole role, ulong term)
    {
        if (message is { Kind: QuorumMessageKind.Heartbeat or QuorumMessageKind.Resignation })
            _lastOfLeader = message;
        if (_member.Term == term || _member.Role == QuorumRole.Follower)
            return;
        string reason = _lastOfLeader switch
        {
            { Kind: QuorumMessageKind.Resignation } last when last.Term == term =>
                $"the leader in slot {last.From} stepped down",
            { } last when last.Term == term => $"the heartbeats of the leader in slot {last.From} timed out",
            _ when role == QuorumRole.Candidate => $"this node got no majority in term {term}",
            _ => "no leader is sending heartbeats",
        };
        _parts.Report(new(ClusterEventKind.Candidate, _member.Term, reason));
    }

    private async Task HearIfGenuineAsync(QuorumMessage message)
    {
        if (await _linux.IsGenuineAsync(message))
            Receive(message);
    }

    private QuorumMessage? TakeMessage()
    {
        lock (_latch)
            return _messages.TryDequeue(out var message) ? message : null;
    }

    // A leader that runs the Linux module may be one whose messages do not come here. It must not lose the volume to an
    // election that only one side knows of.
    private async ValueTask<QuorumLeader?> ReadQuorumRecordsAsync()
    {
        if (await ReadRecordsAsync() is not { } snapshot)
            return null;
        _member.RecordedTerm = snapshot.MaxTerm;
        return await IncompatibleLeader.FindAsync(snapshot, _parts, CancellationToken.None);
    }

    // A leader that this node could have no session with is none for it. Who leads has no time to look it up, and gives
    // no votes.
    private async ValueTask<ushort> FindUnwantedAsync(QuorumMessage? message)
    {
        int unwanted = _linux.Members;
        bool isCandidacy = message is { Kind: QuorumMessageKind.RequestVote } && _member.Role != QuorumRole.Leader;
        if (isCandidacy && message!.Value.From is var from && (unwanted & (1 << from)) != 0
            && await _parts.Admission.MayTalkAsync(_slots[from].Address, CancellationToken.None))
        {
            unwanted &= ~(1 << from);
        }

        return (ushort)unwanted;
    }

    private async Task SleepAsync()
    {
        Task sleep;
        bool isLeaving;
        lock (_latch)
        {
            if (_messages.Count > 0 || _isWoken)
            {
                _isWoken = false;
                return;
            }

            isLeaving = _isLeaving;

            _sleep = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            sleep = _sleep.Task;
        }

        // The deadline must have passed when the timer fires. Who leaves has none, and waits for its leader to stop.
        var left = _member.Deadline - Now + TimeSpan.FromMilliseconds(1);
        if (isLeaving)
            left = Timeout.InfiniteTimeSpan;
        else if (left < TimeSpan.Zero)
            left = TimeSpan.Zero;
        _ = _timer.Change(left, Timeout.InfiniteTimeSpan);
        await sleep;
        bool wasKept = Now - _member.Deadline > StallThreshold;
        lock (_latch)
        {
            _isWoken = false;

            // What others said meanwhile may still wait in the network.
            if (wasKept)
                Array.Fill(_heard, _parts.Time.GetTimestamp());
        }

        // Not twice in a row: a machine that is always late must stand some time, too.
        _hasYielded = wasKept && !_hasYielded && _member.Role == QuorumRole.Follower;
        if (_hasYielded)
            _member.Yield(Now);
    }

    private async ValueTask CarryOutAsync(int? successor)
    {
        for (int i = 0; i < _effects.All.Count; i++)
        {
            var effect = _effects.All[i];
            if (effect.Kind == QuorumEffectKind.Send)
                await PrepareSendingAsync();
            if (IsIsolated())
                break;
            switch (effect.Kind)
            {
                case QuorumEffectKind.Persist:
                    var error = await RecordAsync(effect.Event, effect.Term);
                    if (error == FsError.None)
                        break;

                    // Whoever cannot keep records must not vote, and lead least of all (DEV-1).
                    Fault = error;
                    _effects.Clear();
                    _member.Fail(_leadership.Status, _effects);
                    i = -1;
                    break;
                case QuorumEffectKind.Send:
                    var message = new QuorumMessage(effect.Message, _slot.Nr, effect.Term);
                    if (_linux.Has(effect.To))
                        _parts.Network.SendToLinux(_slots[effect.To], message);
                    else
                        _parts.Network.Send(_slots[effect.To], message);
                    break;
                case QuorumEffectKind.StartServer:
                    StartLeading(effect.Term);
                    break;
                case QuorumEffectKind.StopServer:
                    StopLeading(successor);
                    break;
            }
        }

        _effects.Clear();
        if (IsIsolated())
            _member.Isolate();
    }

    private void StartLeading(ulong term) => _thread.RunBeside(() => _leadership.Start(term));

    private void StopLeading(int? successor)
    {
        bool isLeaving;
        lock (_latch)
            isLeaving = _isLeaving;
        string reason = Fault != FsError.None ? $"its quorum block cannot be written: {FsErrorTable.TextOf(Fault)}"
            : isLeaving ? "the node is unmounting"
            : successor is { } next ? $"an administrator moved the leader to slot {next}"
            : $"another node started term {_member.Term}";
        _thread.RunBeside(() => _leadership.Stop(reason));
    }

    // Who sends all the time looks at the slots meanwhile, and is not held up by a disk that hangs.
    private async ValueTask PrepareSendingAsync()
    {
        if (Now - _lastSent > SlotRecheckAfter)
            _ = await ReadRecordsAsync();
        _lastSent = Now;
    }

    private async ValueTask<QuorumSnapshot?> ReadRecordsAsync()
    {
        var (error, snapshot) = await _records.ReadAllAsync(skipUnreadable: false, CancellationToken.None);
        if (error == FsError.Isolated)
            Isolate();
        if (error != FsError.None)
            return null;
        _linux.Learn(snapshot);
        return snapshot;
    }

    // A flush that fails once is no reason to vote never again: where all voters had one, nobody could lead.
    private async ValueTask<FsError> RecordAsync(QuorumEventKind kind, ulong term)
    {
        for (int attempt = 1; ; attempt++)
        {
            var error = await _records.WriteAsync(_slot.Nr, _parts.Rid, kind, term, Now);
            if (error is FsError.None or FsError.Isolated || attempt == MaxAttempts || IsIsolated())
                return error;
            await Task.Delay(_parts.Timing.Connect, _thread.Time, CancellationToken.None);
        }
    }

    // Nothing came from it for as long as a leader is trusted, while this voter listened.
    private bool IsSilent(QuorumSlot slot)
    {
        lock (_latch)
            return _parts.Time.GetElapsedTime(_heard[slot.Nr]) >= _parts.Timing.Heartbeat;
    }

    private bool IsIsolated()
    {
        lock (_latch)
            return _isIsolated;
    }
}
