using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;

namespace ScoutFs.Devices.Reservations;

/// <summary>The reservation state of a mount on a disk.</summary>
public enum ReservationState
{
    /// <summary>The mount is registered, and only registrants can write.</summary>
    Held,

    /// <summary>The disk no longer has the mount's registration: it is permanently fenced.</summary>
    Lost,

    /// <summary>The disk does not support reservations, or other software has reserved it.</summary>
    Impossible,

    /// <summary>The disk or the path to it failed, so the state is unknown.</summary>
    Failed,
}

/// <summary>The result of a reservation operation.</summary>
/// <param name="State">The mount's state.</param>
/// <param name="Text">An error or warning message; may be empty.</param>
public readonly record struct ReservationResult(ReservationState State, string Text = "")
{
    /// <summary>The operation succeeded.</summary>
    public bool IsHeld => State == ReservationState.Held;
}

/// <summary>Manages one mount's SCSI persistent reservation on one disk.</summary>
/// <remarks>
/// <para>Each mount registers its mount ID (rid) as its key, on every path to the disk. One mount holds a Write
/// Exclusive, Registrants Only reservation, so unregistered hosts can only read. Fencing a mount removes its
/// key.</para>
/// <para>The reservation ends when its holder unregisters, which would let a fenced host that is still running write
/// again. So a holder that unmounts stays registered under <see cref="LeftKey"/> until another mount takes over the
/// reservation. A mount that has fenced others, or has followed a crashed one that may have, leaves
/// <see cref="KeptKey"/>, which keeps the disk reserved after all nodes have unmounted.</para>
/// <para>Commands block for seconds on an unresponsive disk, so never call from a thread that others wait for.
/// Thread-safe; calls are serialized.</para>
/// </remarks>
public sealed partial class DiskReservation : IDisposable
{
    /// <summary>Key of a host that has unmounted, and whose reservation other mounts may take over.</summary>
    public const ulong LeftKey = 0x73636f757466_7321;

    /// <summary>Key of a host that has unmounted after fencing other hosts, which may still be running.</summary>
    public const ulong KeptKey = 0x73636f757466_732b;

    // Other nodes change reservations concurrently, each a few times.
    private const int MaxAttempts = 20;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);
    private static readonly ScsiReply NoPath = new(ScsiOutcome.Failed, Text: "there is no path to it");

    private readonly ulong _key;
    private readonly IScsiPathSet _source;
    private readonly WriteGate? _gate;

    // Guarded by _mutex.
    private readonly Lock _mutex = new();
    private IReadOnlyList<IScsiPath> _paths = [];
    private ReservationResult? _loss;
    private int _working;
    private volatile bool _isLasting = true;
    private uint _generation;
    private bool _hasRestarted;
    private bool _hasFenced;
    private bool _hasReplacedKeptKey;

    /// <summary>Creates the object without sending any command.</summary>
    /// <param name="name">Name of the disk, for messages.</param>
    /// <param name="paths">All paths to it, at least one; disposed of with this object.</param>
    /// <param name="key">Mount ID.</param>
    public DiskReservation(string name, IReadOnlyList<IScsiPath> paths, ulong key)
        : this(name, new FixedScsiPaths(paths), key) => ArgumentOutOfRangeException.ThrowIfZero(paths.Count);

    /// <summary>Creates the object for paths that may change, without sending any command.</summary>
    /// <param name="name">Name of the disk, for messages.</param>
    /// <param name="paths">The paths to it; disposed of with this.</param>
    /// <param name="key">Mount ID.</param>
    /// <param name="gate">Every write of the mount passes it. Null: new paths are never registered.</param>
    public DiskReservation(string name, IScsiPathSet paths, ulong key, WriteGate? gate = null)
    {
        Name = name;
        _source = paths;
        _key = key;
        _gate = gate;
    }

    /// <summary>Name of the disk.</summary>
    public string Name { get; }

    /// <summary>The disk does not support PREEMPT AND ABORT, so a fenced host's queued writes may still complete for a
    /// short time.</summary>
    public bool CannotAbort { get; private set; }

    /// <summary>How long to wait for those writes after a fence.</summary>
    public TimeSpan LastWrites => TimeSpan.FromSeconds(CannotAbort ? 2 : 0);

    /// <summary>False once the disk has refused APTPL: it forgets its registrations when the array restarts.</summary>
    public bool IsLasting => _isLasting;

    /// <summary>The warning about a disk without APTPL.</summary>
    public string PersistenceWarning =>
        $"{Name} does not keep reservations through a restart of the array (APTPL). After one, all nodes stop and "
        + "fenced hosts can write again. Enable APTPL on the array, or use fence=redfish.";

    /// <summary>Opens all paths to a device, which the caller still owns. Returns null and a message if it is not a
    /// disk.</summary>
    public static DiskReservation? Open(IBlockDevice device, ulong key, out string refusal)
    {
        refusal = $"{device.Name} is not a disk.";
        return device is RawBlockDevice raw && raw.OpenScsiPaths(out refusal) is { } paths
            ? new DiskReservation(device.Name, paths, key, key == 0 ? null : raw.GateWrites())
            : null;
    }

    /// <summary>Checks whether this host can be fenced by reservations on the disk; changes nothing.</summary>
    /// <returns>Held when it can; else why not.</returns>
    public ReservationResult Probe()
    {
        lock (_mutex)
            return _source.FindHazard() is { } hazard ? new(ReservationState.Impossible, hazard.Text) : Read(out _);
    }

    /// <summary>Asks the disk whether it supports APTPL; changes nothing.</summary>
    /// <returns>Null if the disk or its driver does not tell.</returns>
    public bool? ProbePersistence()
    {
        lock (_mutex)
        {
            ListPaths();
            byte[] buffer = new byte[PersistentReserve.CapabilityBytes];
            var reply = SendAnyWay(PersistentReserve.ReportCapabilities(), [], buffer);
            return reply is { Outcome: ScsiOutcome.Done, ReplyBytes: PersistentReserve.CapabilityBytes }
                ? PersistentReserve.CanPersist(buffer)
                : null;
        }
    }

    /// <summary>Checks that the mount is registered and the disk is reserved, as a fence needs; changes nothing.
    /// </summary>
    public ReservationResult MayFence()
    {
        var answer = Read(out var keys, out bool isReserved);
        return !answer.IsHeld || (isReserved && keys.Contains(_key))
            ? answer
            : new(ReservationState.Failed, $"{Name} is not reserved, or does not list this node's key. Mount again.");
    }

    /// <summary>Checks whether reserving the disk would lock out running mounts; changes nothing.</summary>
    /// <returns>Held if it would not; otherwise a message that names them.</returns>
    public ReservationResult MayReserve(IEnumerable<DiskUser> users)
    {
        if (Probe() is { IsHeld: false } impossible)
            return impossible;
        var answer = Read(out var keys, out bool isReserved);
        string[] missing = [.. users.Where(user => !keys.Any(key => key == user.Rid || user.IsHostKey(key)))
            .Select(static user => QuorumSlot.TextOf(user.Address)).Distinct()];
        return !answer.IsHeld || isReserved || missing.Length == 0 ? answer : new(
            ReservationState.Impossible,
            $"Reserving {Name} would fence the nodes at {string.Join(", ", missing)}, which are not registered on "
            + "it. Run \"scoutfs reservation join META DATA\" on each kernel-module node. If all of those mounts are "
            + "down, first mount a user-mode node with --take-over.");
    }

    /// <summary>Registers the mount, before it writes anything. A failure does not leave its key behind, unless the
    /// disk stops responding.</summary>
    public ReservationResult Register()
    {
        lock (_mutex)
        {
            if ((_loss ?? Probe()) is { IsHeld: false } impossible)
                return impossible;

            // Registering would replace the key of other software on this host.
            if (ReadReservation(out var held) is { } fault)
                return Evaluate(fault, "failed to report its reservation");
            if (!held.IsNone && !held.IsForRegistrants)
                return Foreign(held);
            bool isUnknown = ReadKeys(out var before) is not null;
            var answer = RegisterEverywhere([]);

            // A mount of this host has crashed if its key was replaced. Nothing else shows whether it had fenced.
            // A failed read cannot rule that out.
            _ = ReadKeys(out var after);
            _hasFenced |= isUnknown || before.Except(after).Any(static key => key is not (LeftKey or KeptKey));
            _hasReplacedKeptKey |= before.Count(static key => key == KeptKey)
                > after.Count(static key => key == KeptKey);
            if (answer.IsHeld && Reserve() is { IsHeld: false } refused)
                answer = refused;
            if (answer.IsHeld)
            {
                _gate?.Repair = Repair;
                return answer;
            }

            // This host may hold the reservation from an earlier mount, and it must keep fenced hosts out.
            _hasFenced |= _hasReplacedKeptKey;
            bool mayHold = ReadReservation(out held) is not null || held.Key == _key;
            _ = RegisterOnAll(ReserveAction.Register, _hasFenced ? KeptKey : mayHold ? LeftKey : 0);
            return answer;
        }
    }

    /// <summary>Checks that the mount is still registered, registers new paths, and ensures that the disk is
    /// reserved.</summary>
    public ReservationResult Poll()
    {
        lock (_mutex)
        {
            var hazard = _source.FindHazard();
            if (hazard is { IsActive: true, Text: var text })
                return Lose($"{text} Mount with fence=redfish or fence=program on all nodes.");
            ListPaths();
            if (ReadOwnKey(out _) is { IsHeld: false } absent)
                return absent;
            var paths = RegisterNewPaths();
            if ((_loss ?? Reserve()) is { IsHeld: false } unreserved)
                return unreserved;
            return hazard is { } risk && paths.IsHeld ? new(ReservationState.Held, risk.Text) : paths;
        }
    }

    /// <summary>Fences a mount, so that it can never write to the disk again.</summary>
    /// <param name="rid">The mount.</param>
    /// <param name="address">Its host's address, which identifies the key of a kernel-module node; otherwise 0.</param>
    /// <returns>Held if the mount is certainly fenced.</returns>
    public ReservationResult Fence(ulong rid, uint address = 0)
    {
        var gone = new DiskUser(rid, address);
        lock (_mutex)
        {
            for (int turn = 0; turn < MaxAttempts; turn++)
            {
                var answer = ReadStateNow(out var keys);
                ulong found = keys.FirstOrDefault(gone.MayWriteBy);
                if (!answer.IsHeld || found == 0)
                    return answer;

                // The disk may remove the key even if its reply is lost, and the retry then finds nothing to fence.
                _hasFenced = true;
                var reply = Preempt(found);
                if (reply.Outcome is not (ScsiOutcome.Done or ScsiOutcome.Conflict))
                    return Evaluate(reply, "failed to remove a registration");

                // Another node was faster, or every path that still works is new.
                if (reply.Outcome == ScsiOutcome.Conflict && RegisterNewPaths() is { IsHeld: false } unregistered)
                    return unregistered;
            }

            return new(ReservationState.Failed, $"The fenced mount's key keeps reappearing on {Name}.");
        }
    }

    /// <summary>Unregisters the mount after its last write. The last mount releases the disk, unless a host was
    /// fenced.</summary>
    /// <param name="hasMounted">False: the mount failed, so a <see cref="KeptKey"/> that it replaced is put back.
    /// </param>
    public ReservationResult Leave(bool hasMounted = true)
    {
        lock (_mutex)
        {
            _hasFenced |= _hasReplacedKeptKey && !hasMounted;
            _gate?.Repair = null;
            ListPaths();
            if (LeaveReplacedPaths() is { } left)
                return left;
            for (int turn = 0; turn < MaxAttempts; turn++)
            {
                var answer = ReadStateNow(out var keys);
                if (!answer.IsHeld)
                    return answer;
                if (ReadReservation(out var held) is { } fault)
                    return Evaluate(fault, "failed to report its reservation");
                bool isNeeded = held.Key == _key && keys.Any(key => key != _key && key != LeftKey);
                if (RegisterOnAll(ReserveAction.Register, _hasFenced ? KeptKey : isNeeded ? LeftKey : 0) is { } reply)
                    return Evaluate(reply, "failed to unregister this host");

                // Mounts that unmount concurrently may each have left LeftKey for the other to take over.
                if (ReadKeys(out keys) is not null || keys.Count == 0 || keys.Any(static key => key != LeftKey))
                    return answer;
                _ = RegisterOnAll(ReserveAction.RegisterAnyway, _key);
            }

            return new(ReservationState.Failed, $"The registrations on {Name} keep changing.");
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _gate?.Repair = null;
        lock (_mutex)
            _source.Dispose();
    }

    /// <summary>Returns an object for another key that shares this one's paths without owning them.</summary>
    internal DiskReservation WithKey(ulong key) => new(Name, _source, key);

    /// <summary>Reads the registered keys, and whether the disk is reserved.</summary>
    internal ReservationResult Read(out IReadOnlyList<ulong> keys, out bool isReserved)
    {
        var answer = Read(out var found);
        (keys, isReserved) = (found.Keys, found.Type != 0);
        return answer;
    }

    /// <summary>Reads the registrations and the reservation.</summary>
    internal ReservationResult Read(out DiskRegistrations found)
    {
        lock (_mutex)
        {
            ListPaths();
            HeldReservation held = default;
            var failure = ReadKeys(out var keys) ?? ReadReservation(out held);
            found = new DiskRegistrations(Name, keys, held.Key, held.Type);
            return failure is not { } fault ? new(ReservationState.Held) : Evaluate(
                fault,
                fault.Outcome == ScsiOutcome.Refused ? "does not support persistent reservations" : "does not respond");
        }
    }

    /// <summary>Registers the key on all paths without reserving the disk.</summary>
    /// <param name="former">The host's previous keys, to be removed even from paths that no longer exist.</param>
    internal ReservationResult RegisterKey(IEnumerable<ulong> former)
    {
        lock (_mutex)
            return Probe() is { IsHeld: false } impossible ? impossible : RegisterEverywhere(former);
    }

    /// <summary>Removes the reservation and every host's registration.</summary>
    internal ReservationResult Clear()
    {
        lock (_mutex)
        {
            // Only a registered host may clear. If the command fails, the key that stays behind can be taken over.
            var clearer = WithKey(LeftKey);
            clearer.ListPaths();
            if (clearer.RegisterEverywhere([]) is { IsHeld: false } unregistered)
                return unregistered;
            var reply = clearer.Send(ReserveAction.Clear, 0);
            return reply.Outcome == ScsiOutcome.Done
                ? new(ReservationState.Held)
                : Evaluate(reply, "failed to clear its registrations");
        }
    }

    /// <summary>Unregisters from a disk that is not reserved.</summary>
    internal ReservationResult Withdraw()
    {
        lock (_mutex)
        {
            ListPaths();
            return RegisterOnAll(ReserveAction.Register, 0) is { } reply
                ? Evaluate(reply, "failed to unregister this host")
                : new(ReservationState.Held);
        }
    }

    private ReservationResult RegisterEverywhere(IEnumerable<ulong> former)
    {
        var failed = new List<string>();
        var reply = NoPath;
        foreach (var path in _paths)
        {
            reply = RegisterOn(path, ReserveAction.RegisterAnyway, _key);
            if (reply.Outcome == ScsiOutcome.Done)
                _ = _registered.Add(path);
            else
                failed.Add($"{path.Name}: {reply.Text}");
        }

        if (failed.Count == _paths.Count)
            return Evaluate(reply, "failed to register this host");
        foreach (ulong key in former.Where(key => key != _key))
        {
            if (Preempt(key) is { Outcome: not (ScsiOutcome.Done or ScsiOutcome.Conflict) } refused)
                return Evaluate(refused, "failed to remove a registration");
        }

        return Reached(failed);
    }

    private ReservationResult ReadStateNow(out IReadOnlyList<ulong> keys)
    {
        ListPaths();
        return ReadOwnKey(out keys) is { IsHeld: false } absent ? absent : Reserve();
    }

    private ReservationResult ReadOwnKey(out IReadOnlyList<ulong> keys)
    {
        keys = [];
        if (_loss is { } loss)
            return loss;
        if (ReadKeys(out keys) is { } fault)
            return Evaluate(fault, "failed to report its registrations");
        if (!keys.Contains(_key))
            return Lost(keys);
        _hasRestarted = false;
        return new(ReservationState.Held);
    }

    // Any mount may hold the reservation. It only has to exist and persist.
    private ReservationResult Reserve()
    {
        for (int turn = 0; turn < MaxAttempts; turn++)
        {
            if (ReadReservation(out var held) is { } fault)
                return Evaluate(fault, "failed to report its reservation");
            if (!held.IsNone && !held.IsForRegistrants)
                return Foreign(held);
            if (!held.IsNone && held.Key != LeftKey)
                return new(ReservationState.Held);
            var reply = held.IsNone ? Send(ReserveAction.Reserve, 0) : Preempt(LeftKey);
            if (reply.Outcome is not (ScsiOutcome.Done or ScsiOutcome.Conflict))
                return Evaluate(reply, "cannot be reserved");

            // Another node reserved the disk first, or has fenced this mount.
            if (reply.Outcome == ScsiOutcome.Conflict && ReadKeys(out var keys) is null && !keys.Contains(_key))
                return Lost(keys);
        }

        return new(ReservationState.Failed, $"The reservation on {Name} keeps changing.");
    }

    private ScsiReply Preempt(ulong key)
    {
        if (!CannotAbort)
        {
            var reply = Send(ReserveAction.PreemptAndAbort, key);
            if (reply.Outcome != ScsiOutcome.Refused)
                return reply;
            CannotAbort = true;
        }

        return Send(ReserveAction.Preempt, key);
    }

    // A fence leaves the key of the node that fenced, even after that node has unmounted.
    private ReservationResult Lost(IReadOnlyList<ulong> keys)
    {
        const string Advice = "Fenced hosts can write again: make sure that they are off or have rebooted, check that "
            + "the array supports APTPL, and mount again.";
        return Lose((keys.Count, _hasRestarted) switch
        {
            (0, true) => $"The array of {Name} has restarted and lost all reservations. {Advice}",
            (0, false) => $"The array of {Name} has lost all reservations, or an administrator cleared them. {Advice}",
            (_, true) => $"The array of {Name} has restarted, and no longer has this node's registration. Unless the "
                + $"leader's log shows a fence, the array has lost its reservations. {Advice}",
            _ => $"Other nodes have removed this one's registration on {Name}: it was fenced.",
        });
    }

    // Permanent, even if the key reappears.
    private ReservationResult Lose(string text)
    {
        _gate?.Seal();
        return _loss ??= new ReservationResult(ReservationState.Lost, text);
    }

    private ReservationResult Foreign(HeldReservation held) => new(
        ReservationState.Impossible, $"{Name} is reserved by another program (type {held.Type}). Release it first.");

    private ReservationResult Evaluate(ScsiReply reply, string fault) => new(
        reply.Outcome == ScsiOutcome.Refused ? ReservationState.Impossible : ReservationState.Failed,
        $"{Name} {fault} ({reply.Text}).");

    private ScsiReply? RegisterOnAll(ReserveAction action, ulong key)
    {
        ScsiReply? failure = null;
        foreach (var path in _paths)
        {
            // A conflict is expected on a path that appeared later and was never registered.
            var reply = RegisterOn(path, action, key);
            if (reply.Outcome is not (ScsiOutcome.Done or ScsiOutcome.Conflict))
                failure = reply;
        }

        return failure;
    }

    private ScsiReply RegisterOn(IScsiPath path, ReserveAction action, ulong key)
    {
        ulong present = action == ReserveAction.Register ? _key : 0;
        byte[] command = PersistentReserve.Out(action);
        var reply = Send(path, command, PersistentReserve.Parameters(present, key, _isLasting), []);
        if (reply.Outcome != ScsiOutcome.Refused || !_isLasting)
            return reply;

        // Not every disk supports APTPL (persistence through power loss).
        reply = Send(path, command, PersistentReserve.Parameters(present, key), []);
        _isLasting = reply.Outcome != ScsiOutcome.Done;
        return reply;
    }

    private ScsiReply Send(ReserveAction action, ulong key) =>
        SendAnyWay(PersistentReserve.Out(action), PersistentReserve.Parameters(_key, key), []);

    private ScsiReply? ReadKeys(out IReadOnlyList<ulong> keys)
    {
        const int MaxBytes = ushort.MaxValue / sizeof(ulong) * sizeof(ulong);
        byte[] buffer = new byte[4096];
        while (true)
        {
            var reply = SendAnyWay(PersistentReserve.ReadKeys((ushort)buffer.Length), [], buffer);
            keys = PersistentReserve.KeysOf(buffer.AsSpan(0, Math.Max(0, reply.ReplyBytes)), out long neededBytes);
            if (reply.Outcome != ScsiOutcome.Done)
                return reply;

            // The generation only grows, until the array is powered on again.
            uint generation = PersistentReserve.GenerationOf(buffer);
            _hasRestarted |= generation < _generation;
            _generation = generation;
            if (neededBytes <= buffer.Length || buffer.Length == MaxBytes)
                return null;
            buffer = new byte[MaxBytes];
        }
    }

    private ScsiReply? ReadReservation(out HeldReservation held)
    {
        byte[] buffer = new byte[256];
        var reply = SendAnyWay(PersistentReserve.ReadReservation((ushort)buffer.Length), [], buffer);
        held = PersistentReserve.ReservationOf(buffer.AsSpan(0, Math.Max(0, reply.ReplyBytes)));
        return reply.Outcome == ScsiOutcome.Done ? null : reply;
    }

    private ScsiReply SendAnyWay(byte[] command, byte[] parameters, Span<byte> answer)
    {
        var failure = NoPath;
        for (int i = 0; i < _paths.Count; i++, _working++)
        {
            _working %= _paths.Count;
            answer.Clear();
            var reply = Send(_paths[_working], command, parameters, answer);

            // A key that is missing from the list would count as fenced.
            if (reply.Outcome == ScsiOutcome.Done && PersistentReserve.IsTruncated(command, answer, reply.ReplyBytes))
                reply = new(ScsiOutcome.Failed, Text: "the response was truncated; check the adapter and the paths");

            // A conflict may only mean that this path is not registered.
            if (reply.Outcome is not (ScsiOutcome.Failed or ScsiOutcome.Conflict))
                return reply;
            if (failure.Outcome != ScsiOutcome.Conflict)
                failure = reply;
        }

        return failure;
    }

    private static ScsiReply Send(IScsiPath path, byte[] command, byte[] parameters, Span<byte> answer)
    {
        var reply = path.Execute(command, parameters, answer);
        for (int turn = 1; reply.Outcome == ScsiOutcome.Again && turn < MaxAttempts; turn++)
        {
            // The first failure is usually just a unit attention, so the first retry is immediate.
            if (turn > 1)
                Thread.Sleep(Pause);
            reply = path.Execute(command, parameters, answer);
        }

        return reply.Outcome == ScsiOutcome.Again ? reply with { Outcome = ScsiOutcome.Failed } : reply;
    }
}
