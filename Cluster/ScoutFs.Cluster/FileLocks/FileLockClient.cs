using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.FileLocks;

/// <summary>Connects a <see cref="FileLockClient"/> to its session. Called with the client's lock held.</summary>
internal interface IFileLockClientPort
{
    /// <summary>Whether a leader has accepted the current connection.</summary>
    bool IsConnected { get; }

    /// <summary>Queues a request for the leader, and returns its ID.</summary>
    ulong SendFileLock(ReadOnlySpan<byte> payload);
}

/// <summary>The mount's side of file locks: all locks of its applications, and its delegations.</summary>
/// <remarks>
/// <para>Thread-safe and deterministic. The session calls the internal members with the lock held that it shares with
/// the client. See docs/internals/locking.md.</para>
/// <para>Invariants, per file:
/// 1. With a delegation, no request is in flight. Without one, locks change only by the leader's responses, in their
///    order, so both ends have the same table.
/// 2. Requests wait here only under a write delegation, or while the leader does not support file locks.
/// 3. No POSIX request waits here while another waits at the leader, so one end sees the whole of any deadlock.</para>
/// </remarks>
public sealed partial class FileLockClient : IFileLocks
{
    /// <summary>Number of files from which the delegations of idle ones are returned.</summary>
    internal const int FewFiles = 4096;

    private readonly Lock _mutex;
    private readonly IFileLockClientPort _port;

    // Guarded by _mutex.
    private readonly Dictionary<FileLockKey, ClientFile> _files = [];
    private readonly Dictionary<ulong, Call> _sent = [];
    private readonly WaitQueue _waits = new();
    private readonly byte[] _report = new byte[WireFileLock.MaxRows * Disk.SizeOf<WireFileLock>()];
    private int _reportBytes;
    private int _sentPosixWaitCount;
    private int _sweepAt = FewFiles;
    private bool _isServed = true;
    private bool _isEnded;

    /// <summary>Creates the client of a mount that holds no locks.</summary>
    internal FileLockClient(ulong rid, Lock mutex, IFileLockClientPort port)
    {
        Rid = rid;
        _mutex = mutex;
        _port = port;
    }

    /// <inheritdoc/>
    public ulong Rid { get; }

    /// <summary>Under a leader without file locks, refuses locks instead of granting them within this mount. Set before
    /// the first connection.</summary>
    public bool IsStrict { get; set; }

    /// <inheritdoc/>
    public ValueTask<(FileLockResult Result, FileLock Holder)> LockAsync(
        FileLock wanted, bool waits, CancellationToken cancellationToken)
    {
        Invariant.Require(wanted.Mode != FileLockMode.None);
        var op = waits ? FileLockOp.Wait : FileLockOp.Try;
        wanted = wanted with { Rid = Rid };
        Call call;
        lock (_mutex)
        {
            var file = FindOrAdd(FileLockKey.Of(wanted));

            // As in Linux, flock gives up a shared lock before it upgrades. Two upgrades would deadlock otherwise.
            var unlock = wanted with { Mode = FileLockMode.None };
            if (wanted is { Kind: FileLockKind.Flock, Mode: FileLockMode.Write } && FindRefusal() is null
                && !file.HoldsMoreThan(wanted with { Mode = FileLockMode.Read }) && file.HoldsMoreThan(unlock))
            {
                _ = Reduce(file, unlock);
            }

            if (TryDecide(file, op, wanted, out var holder) is { } result)
                return new((result, holder));

            // A downgrade of a range that the owner holds entirely needs no grant.
            if (file.InFlight.Count == 0 && file.HoldsMoreThan(wanted) && file.ListUndoOf(wanted).Count == 0)
                return DowngradeAsync(file, wanted);
            Start(call = new Call(file, op, wanted));
        }

        return WaitAsync(call, cancellationToken);
    }

    /// <inheritdoc/>
    public ValueTask<(FileLockResult Result, FileLock Holder)> TestAsync(
        FileLock wanted, CancellationToken cancellationToken)
    {
        Invariant.Require(wanted.Mode != FileLockMode.None);
        wanted = wanted with { Rid = Rid };
        Call call;
        lock (_mutex)
        {
            var file = FindOrAdd(FileLockKey.Of(wanted));
            if (TryDecide(file, FileLockOp.Test, wanted, out var holder) is { } result)
                return new((result, holder));
            Start(call = new Call(file, FileLockOp.Test, wanted));
        }

        return WaitAsync(call, cancellationToken);
    }

    /// <inheritdoc/>
    public ValueTask UnlockAsync(FileLock range)
    {
        lock (_mutex)
        {
            return _files.TryGetValue(FileLockKey.Of(range), out var file)
                && Reduce(file, range with { Mode = FileLockMode.None, Rid = Rid }) is { } call
                ? new ValueTask(call.Outcome.Task)
                : default;
        }
    }

    /// <summary>Handles the leader's response to a request; returns false if it is invalid.</summary>
    internal bool OnResponse(ulong requestId, ReadOnlySpan<byte> payload)
    {
        if (!FileLockMessage.TryRead(payload, out var response))
            return payload.IsEmpty && !_sent.ContainsKey(requestId);
        if (_questions.Remove(requestId, out var question))
            question.SetResult(response);
        if (!_sent.Remove(requestId, out var call))
            return true;
        var file = call.Client;
        _ = file.InFlight.Remove(call);
        _sentPosixWaitCount -= call.IsPosixWait ? 1 : 0;

        // The leader cancels the delegation when it receives a request that is in flight now.
        if (file.InFlight.Count == 0)
            file.Delegation = response.Delegation;
        bool isGrant = call.Op is FileLockOp.Try or FileLockOp.Wait && response.Result == FileLockResult.Granted;
        bool isWithheld = isGrant && TryWithhold(call);
        if (call.Op == FileLockOp.Reduce)
            file.Reduce(call.Lock);
        else if (isGrant)
            OnGranted(call);
        if (!isWithheld)
            call.Complete(response.Result, response.Lock);
        SendUndo(file);
        return true;
    }

    /// <summary>Handles a request of the leader; returns false if it is invalid.</summary>
    internal bool OnRequest(ReadOnlySpan<byte> payload)
    {
        if (!FileLockMessage.TryRead(payload, out var request) || request.Op < FileLockOp.Recall)
            return false;
        if (request.Op == FileLockOp.Unaware)
            SetScope(_isServed, request.Argument);

        // Without the delegation, its return or the request that cancels it is already in flight.
        else if (_files.TryGetValue(FileLockKey.Of(request.Lock), out var file))
            Return(file);
        FlushReport();
        return true;
    }

    /// <summary>Completes the calls that must not wait for a leader, and stops granting locks to waiters: the mount may
    /// be fenced without learning of it.</summary>
    internal void OnDisconnected()
    {
        foreach (var call in _sent.Values)
            CompleteWithoutLeader(call);
        EndQuestions();
        HandOverWaiters();
    }

    /// <summary>Reports all locks to a new leader and repeats the requests. The session must have dropped the old
    /// ones.</summary>
    /// <param name="isServed">The leader supports file locks; otherwise nothing is sent.</param>
    internal void OnNewLeader(bool isServed)
    {
        if (_isEnded)
            return;
        SetScope(isServed, unawareCount: 0);
        var calls = TakeAllCalls();

        // The old leader may have applied an unlock, and granted the range to another mount.
        foreach (var call in calls.Where(static call => call.Op == FileLockOp.Reduce))
        {
            call.File.Reduce(call.Lock);
            call.Complete(FileLockResult.Granted);
        }

        foreach (var file in _files.Values)
        {
            file.Delegation = FileLockMode.None;
            file.Undo.ForEach(range => file.Reduce(range));
            file.Undo.Clear();
            if (isServed)
                ReportLocks(file);
        }

        FlushReport();
        foreach (var call in calls.Where(static call => call.Op != FileLockOp.Reduce))
        {
            call.Id = 0;
            if (call.IsCancelled)
                call.Complete(FileLockResult.Cancelled);
            else if (TryDecide(call.Client, call.Op, call.Lock, out var holder) is { } result)
                call.Complete(result, holder);
            else
                Start(call);
        }
    }

    /// <summary>Forgets all locks and fails all present and future requests, because the mount is isolated or
    /// unmounting.</summary>
    internal void End()
    {
        _isEnded = true;
        foreach (var call in TakeAllCalls())
            call.Complete(FileLockResult.Isolated);
        CompleteWithheld(FileLockResult.Isolated);
        _files.Clear();
    }

    private void HandOverWaiters()
    {
        if (!_isServed)
            return;
        foreach (var file in _files.Values.Where(static file => file.Waiters.Count > 0).ToList())
            Return(file);
        FlushReport();
    }

    private FileLockResult? FindRefusal() =>
        _isEnded ? FileLockResult.Isolated : !_isServed && IsStrict ? FileLockResult.Unavailable : null;

    private bool MayGrant(ClientFile file, FileLockMode mode) =>
        !_isServed || (file.Delegation >= mode && _port.IsConnected && !IsSuspended);

    // Returns null if the request must wait or go to the leader.
    private FileLockResult? TryDecide(ClientFile file, FileLockOp op, in FileLock wanted, out FileLock holder)
    {
        holder = default;
        if (FindRefusal() is { } refusal)
            return refusal;

        // A conflict within the mount is certain, unless an unlock is in flight.
        if (file.TryFindConflict(wanted, out holder))
            return op != FileLockOp.Wait && file.InFlight.Count == 0 ? FileLockResult.Conflict : null;
        if (!MayGrant(file, wanted.Mode))
            return null;
        if (op != FileLockOp.Test)
        {
            file.Set(wanted);
            GrantWaiters(file);
        }

        return FileLockResult.Granted;
    }

    private void Start(Call call)
    {
        if (!MayGrant(call.Client, FileLockMode.Write) || (call.IsPosixWait && _sentPosixWaitCount > 0))
            Send(call);
        else if (!_waits.TryAdd(call))
            call.Complete(FileLockResult.Deadlock);
    }

    // Returns the request to the leader, if one is needed.
    private Call? Reduce(ClientFile file, in FileLock range)
    {
        if (!_isServed || file.Delegation != FileLockMode.None)
        {
            file.Reduce(range);
            GrantWaiters(file);
            return null;
        }

        if (file.InFlight.Count == 0 && !file.HoldsMoreThan(range))
            return null;
        var call = new Call(file, FileLockOp.Reduce, range);
        Send(call);
        if (!_port.IsConnected)
            CompleteWithoutLeader(call);
        return call;
    }

    private void GrantWaiters(ClientFile file)
    {
        while (_waits.GrantNext(file) is Call waiter)
            waiter.Complete(FileLockResult.Granted);
    }

    // The caller is gone if it was canceled while the mount had no leader. Its lock must then be given back, except
    // for what a later call of its owner is granted, such as the restarted system call.
    private static void OnGranted(Call call)
    {
        var (file, granted) = (call.Client, call.Lock);
        if (call.Outcome.Task.IsCompleted)
            file.Undo.AddRange(file.ListUndoOf(granted));
        else
            file.KeepFromUndo(granted);
        file.Raise(granted);
    }

    // A reduction would follow the requests in flight, and take away what they are granted.
    private void SendUndo(ClientFile file)
    {
        for (int i = file.Undo.Count - 1; i >= 0; i--)
        {
            var range = file.Undo[i];
            if (file.IsRequesting(range))
                continue;
            file.Undo.RemoveAt(i);
            _ = Reduce(file, range);
        }
    }

    private void Send(Call call, bool isHandedOver = false)
    {
        Return(call.Client);
        while (call.IsPosixWait && _waits.FindPosixWait() is ClientFile other)
            Return(other);
        call.Id = Send(new FileLockMessage(call.Op, call.Lock) { Argument = isHandedOver ? 1UL : 0 });
        _sent.Add(call.Id, call);
        call.Client.InFlight.Add(call);
        _sentPosixWaitCount += call.IsPosixWait ? 1 : 0;
    }

    private ulong Send(in FileLockMessage message)
    {
        FlushReport();
        var row = message.ToWire();
        return _port.SendFileLock(Disk.Bytes(in row));
    }

    // Hands a delegated file back to the leader with its locks and waiters. The report goes out with the next request,
    // or by FlushReport.
    private void Return(ClientFile file)
    {
        if (file.Delegation == FileLockMode.None)
            return;
        file.Delegation = FileLockMode.None;
        Report(FileLockOp.BeginReturn, file.Key.AsLock);
        ReportLocks(file);
        foreach (var waiter in TakeWaiters(file))
            Send(waiter, isHandedOver: true);
        Report(FileLockOp.EndReturn, file.Key.AsLock);
    }

    private void ReportLocks(ClientFile file)
    {
        foreach (var held in file.Locks)
            Report(FileLockOp.Held, held);
    }

    private void Report(FileLockOp op, in FileLock named)
    {
        if (_reportBytes == _report.Length)
            FlushReport();
        Disk.Ref<WireFileLock>(_report.AsSpan(_reportBytes)) = new FileLockMessage(op, named).ToWire();
        _reportBytes += Disk.SizeOf<WireFileLock>();
    }

    private void FlushReport()
    {
        if (_reportBytes > 0)
            _ = _port.SendFileLock(_report.AsSpan(0, _reportBytes));
        _reportBytes = 0;
    }

    private Call[] TakeWaiters(ClientFile file)
    {
        Call[] waiters = file.Waiters.Count == 0 ? [] : [.. file.Waiters.Cast<Call>()];
        foreach (var waiter in waiters)
            _ = _waits.Remove(waiter);
        return waiters;
    }

    // Oldest first within each file.
    private List<Call> TakeAllCalls()
    {
        var calls = new List<Call>();
        foreach (var file in _files.Values)
        {
            calls.AddRange(TakeWaiters(file));
            calls.AddRange(file.InFlight);
            file.InFlight.Clear();
        }

        _sent.Clear();
        _sentPosixWaitCount = 0;
        EndQuestions();
        return calls;
    }

    private async ValueTask<(FileLockResult Result, FileLock Holder)> WaitAsync(
        Call call, CancellationToken cancellationToken)
    {
        await using var registration = cancellationToken.UnsafeRegister(_ => Cancel(call), null);
        var outcome = await call.Outcome.Task;
        if (outcome.Result != FileLockResult.Granted || call.Op == FileLockOp.Test)
            return outcome;

        // The grant has left the owner's write locks in the range.
        ValueTask<(FileLockResult Result, FileLock Holder)> downgrading;
        lock (_mutex)
        {
            if (_isEnded || !call.Client.HoldsMoreThan(call.Lock))
                return outcome;
            downgrading = DowngradeAsync(call.Client, call.Lock);
        }

        return await downgrading;
    }

    // Like an unlock, it cannot be interrupted and does not wait for a leader. Called with _mutex held.
    private ValueTask<(FileLockResult Result, FileLock Holder)> DowngradeAsync(ClientFile file, in FileLock range) =>
        Reduce(file, range) is { } call ? new(call.Outcome.Task) : new((FileLockResult.Granted, default(FileLock)));

    // The leader decides between the cancellation and a grant.
    private void Cancel(Call call)
    {
        lock (_mutex)
        {
            if (call.Outcome.Task.IsCompleted || TryCancelWithheld(call))
                return;
            call.IsCancelled = true;
            if (_waits.Remove(call))
            {
                call.Complete(FileLockResult.Cancelled);
                return;
            }

            _ = Send(new FileLockMessage(FileLockOp.Cancel, call.Lock) { Argument = call.Id });
            if (!_port.IsConnected)
                CompleteWithoutLeader(call);
        }
    }

    // The request stays in flight.
    private static void CompleteWithoutLeader(Call call)
    {
        if (call.Op == FileLockOp.Reduce)
            call.Complete(FileLockResult.Granted);
        else if (call.IsCancelled)
            call.Complete(FileLockResult.Cancelled);
    }

    private ClientFile FindOrAdd(FileLockKey key)
    {
        if (!_files.TryGetValue(key, out var file))
        {
            if (_files.Count >= _sweepAt)
                Sweep();
            _files.Add(key, file = new ClientFile(key));
        }

        file.IsRecent = true;
        return file;
    }

    // Evicts the idle files that have not been used since the last sweep.
    private void Sweep()
    {
        foreach (var file in _files.Values)
        {
            if (!file.IsRecent && file.Locks.Count == 0 && file.InFlight.Count == 0)
            {
                Return(file);
                _ = _files.Remove(file.Key);
            }

            file.IsRecent = false;
        }

        FlushReport();
        _sweepAt = Math.Max(FewFiles, _files.Count + Math.Max(FewFiles / 2, _files.Count / 4));
    }

    private sealed class ClientFile(FileLockKey key) : LockedFile(key)
    {
        public FileLockMode Delegation { get; set; }

        public List<Call> InFlight { get; } = [];

        // Reductions that give back locks whose callers are gone.
        public List<FileLock> Undo { get; } = [];

        public bool IsRecent { get; set; }

        public void KeepFromUndo(in FileLock kept)
        {
            for (int i = Undo.Count - 1; i >= 0; i--)
            {
                if (Undo[i].HasOwnerOf(kept) && Undo[i].Overlaps(kept))
                    Cut(Undo, i, kept);
            }
        }

        public bool IsRequesting(FileLock range) => InFlight.Exists(call =>
            call.Op is FileLockOp.Try or FileLockOp.Wait && call.Lock.HasOwnerOf(range) && call.Lock.Overlaps(range));
    }

    private sealed class Call(ClientFile file, FileLockOp op, FileLock wanted) : FileLockRequest(file, op, wanted)
    {
        public TaskCompletionSource<(FileLockResult Result, FileLock Holder)> Outcome { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);

        public ClientFile Client => (ClientFile)File;

        public bool IsCancelled { get; set; }

        public void Complete(FileLockResult result, FileLock holder = default) =>
            Outcome.TrySetResult((result, holder));
    }
}
