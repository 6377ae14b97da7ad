using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;

namespace ScoutFs.Devices.Reservations;

/// <summary>How a mount stands with a disk.</summary>
public enum ReservationState
{
    /// <summary>It is registered, and only who is registered can write.</summary>
    Held,

    /// <summary>Others have removed its registration: it is cut off, for good.</summary>
    Lost,

    /// <summary>The disk does not take reservations, or something else has reserved it.</summary>
    Impossible,

    /// <summary>The disk or the way to it failed; nobody knows.</summary>
    Failed,
}

/// <summary>What a disk was found to say.</summary>
/// <param name="State">How the mount stands.</param>
/// <param name="Text">A sentence that says what is wrong, or what else there is to know; may be empty.</param>
public readonly record struct ReservationAnswer(ReservationState State, string Text = "")
{
    /// <summary>All is as it should be.</summary>
    public bool IsHeld => State == ReservationState.Held;
}

/// <summary>What one mount does with the persistent reservation of one disk (cluster §11.1).</summary>
/// <remarks>
/// <para>Each mount registers its number as key, on every way to the disk. One of them has reserved the disk for all
/// who are registered, so whoever is not can read only. Fencing a mount is removing its key.</para>
/// <para>The reservation ends when its holder's registration does, and whoever was fenced before and still lives could
/// write again. So a holder that leaves stays registered, under <see cref="LeftKey"/>, until another mount takes the
/// reservation over. A mount that has fenced others leaves <see cref="KeptKey"/> behind, under which the disk stays
/// reserved when all have left.</para>
/// <para>Commands block for seconds when a disk does not answer: never from a thread that others wait for. Any thread;
/// calls wait for each other.</para>
/// </remarks>
public sealed partial class DiskReservation : IDisposable
{
    /// <summary>Key of a machine that has left, and whose reservation is there to be taken over.</summary>
    public const ulong LeftKey = 0x73636f757466_7321;

    /// <summary>Key of a machine that has left after it fenced others, which may still live.</summary>
    public const ulong KeptKey = 0x73636f757466_732b;

    /// <summary>How long one command may take before another path is tried. A fence must not take longer than an
    /// election.</summary>
    internal static readonly TimeSpan CommandTimeout = TimeSpan.FromSeconds(5);

    // Others change reservations at the same time, each a few times.
    private const int MaxAttempts = 20;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);
    private static readonly ScsiReply NoPath = new(ScsiOutcome.Failed, Text: "there is no path to it");

    private readonly ulong _key;
    private readonly IScsiPathSet _source;
    private readonly WriteGate? _gate;

    // Guarded by _latch.
    private readonly Lock _latch = new();
    private IReadOnlyList<IScsiPath> _paths = [];
    private ReservationAnswer? _loss;
    private int _working;
    private bool _isLasting = true;
    private bool _hasFenced;

    /// <summary>Prepares it; nothing is sent yet.</summary>
    /// <param name="name">Name of the disk, for messages.</param>
    /// <param name="paths">All ways to it, at least one; disposed of with this.</param>
    /// <param name="key">Number of the mount.</param>
    public DiskReservation(string name, IReadOnlyList<IScsiPath> paths, ulong key)
        : this(name, new FixedScsiPaths(paths), key) => ArgumentOutOfRangeException.ThrowIfZero(paths.Count);

    /// <summary>Prepares it for paths that may change; nothing is sent yet.</summary>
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

    /// <summary>The disk cannot abort what a fenced machine has sent before: that may still be written for a moment.
    /// </summary>
    public bool CannotAbort { get; private set; }

    /// <summary>How long that may be.</summary>
    public TimeSpan LastWrites => TimeSpan.FromSeconds(CannotAbort ? 2 : 0);

    /// <summary>Opens all ways to a device, which stays the caller's; null and a sentence: it is no disk.</summary>
    public static DiskReservation? Open(IBlockDevice device, ulong key, out string refusal)
    {
        refusal = $"{device.Name} is no disk.";
        return device is RawBlockDevice raw && raw.OpenScsiPaths(out refusal) is { } paths
            ? new DiskReservation(device.Name, paths, key, key == 0 ? null : raw.GateWrites())
            : null;
    }

    /// <summary>Checks whether this host can be fenced by reservations on the disk; changes nothing.</summary>
    /// <returns>Held when it can; else why not.</returns>
    public ReservationAnswer Probe()
    {
        lock (_latch)
            return _source.FindHazard() is { } hazard ? new(ReservationState.Impossible, hazard.Text) : Read(out _);
    }

    /// <summary>Asks whether reserving the disk would take it from mounts that work; changes nothing.</summary>
    /// <returns>Held when it would not; else from whom.</returns>
    public ReservationAnswer MayReserve(IEnumerable<DiskUser> users)
    {
        if (Probe() is { IsHeld: false } impossible)
            return impossible;
        var answer = Read(out var keys, out bool isReserved);
        string[] missing = [.. users.Where(user => !keys.Any(key => key == user.Rid || user.IsMachineKey(key)))
            .Select(static user => QuorumSlot.TextOf(user.Address)).Distinct()];
        return !answer.IsHeld || isReserved || missing.Length == 0 ? answer : new(
            ReservationState.Impossible,
            $"Reserving {Name} would cut off the nodes at {string.Join(", ", missing)}, which are not registered on "
            + "it. Run \"scoutfs reservation join META DATA\" on each that has the Linux module. If all mounts are "
            + "certainly dead, mount one of this product with --take-over first.");
    }

    /// <summary>Registers the mount, before it writes anything. A failure leaves no key behind, unless the disk
    /// stops responding.</summary>
    public ReservationAnswer Register()
    {
        lock (_latch)
        {
            if ((_loss ?? Probe()) is { IsHeld: false } impossible)
                return impossible;

            // Registering would replace the key of other software on this host.
            if (ReadReservation(out var held) is null && !held.IsNone && !held.IsForRegistrants)
                return Foreign(held);
            var answer = RegisterEverywhere([]);
            if (answer.IsHeld && Reserve() is { IsHeld: false } refused)
                answer = refused;
            if (answer.IsHeld)
            {
                _gate?.Repair = Repair;
                return answer;
            }

            // This host may hold the reservation from an earlier mount, and it must keep fenced hosts out.
            bool mayHold = ReadReservation(out held) is not null || held.Key == _key;
            _ = RegisterOnAll(ReserveAction.Register, mayHold ? LeftKey : 0);
            return answer;
        }
    }

    /// <summary>Looks whether the mount is still registered, registers new paths, and makes sure that the disk is
    /// reserved.</summary>
    public ReservationAnswer Look()
    {
        lock (_latch)
        {
            var hazard = _source.FindHazard();
            if (hazard is { IsActive: true, Text: var text })
                return Lose($"{text} Mount with fence=program, on all nodes alike.");
            ListPaths();
            if (ReadOwnKey(out _) is { IsHeld: false } absent)
                return absent;
            var paths = RegisterNewPaths();
            if ((_loss ?? Reserve()) is { IsHeld: false } unreserved)
                return unreserved;
            return hazard is { } risk && paths.IsHeld ? new(ReservationState.Held, risk.Text) : paths;
        }
    }

    /// <summary>Makes sure that a mount can never write to the disk again.</summary>
    /// <param name="rid">The mount.</param>
    /// <param name="address">Its machine, which has the key if it runs the Linux module; 0: it does not.</param>
    /// <returns>Held: that is certain.</returns>
    public ReservationAnswer Fence(ulong rid, uint address = 0)
    {
        var gone = new DiskUser(rid, address);
        lock (_latch)
        {
            for (int turn = 0; turn < MaxAttempts; turn++)
            {
                var answer = LookNow(out var keys);
                ulong found = keys.FirstOrDefault(gone.MayWriteBy);
                if (!answer.IsHeld || found == 0)
                    return answer;
                var reply = Preempt(found);
                _hasFenced |= reply.Outcome == ScsiOutcome.Done;
                if (reply.Outcome is not (ScsiOutcome.Done or ScsiOutcome.Conflict))
                    return Judge(reply, "does not remove a registration");

                // Another node was faster, or every path that still works is new.
                if (reply.Outcome == ScsiOutcome.Conflict && RegisterNewPaths() is { IsHeld: false } unregistered)
                    return unregistered;
            }

            return new(ReservationState.Failed, $"{Name} registers the mount again and again.");
        }
    }

    /// <summary>Ends the registration, after the last write. The last mount leaves the disk to everybody, unless some
    /// were fenced.</summary>
    public ReservationAnswer Leave()
    {
        lock (_latch)
        {
            _gate?.Repair = null;
            ListPaths();
            if (LeaveReplacedPaths() is { } left)
                return left;
            for (int turn = 0; turn < MaxAttempts; turn++)
            {
                var answer = LookNow(out var keys);
                if (!answer.IsHeld)
                    return answer;
                if (ReadReservation(out var held) is { } fault)
                    return Judge(fault, "does not say who has reserved it");
                bool isNeeded = held.Key == _key && keys.Any(key => key != _key && key != LeftKey);
                if (RegisterOnAll(ReserveAction.Register, _hasFenced ? KeptKey : isNeeded ? LeftKey : 0) is { } reply)
                    return Judge(reply, "does not end the registration of this machine");

                // Mounts that leave together may each have counted on the other.
                if (ReadKeys(out keys) is not null || keys.Count == 0 || keys.Any(static key => key != LeftKey))
                    return answer;
                _ = RegisterOnAll(ReserveAction.RegisterAnyway, _key);
            }

            return new(ReservationState.Failed, $"{Name} is registered and released again and again.");
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _gate?.Repair = null;
        lock (_latch)
            _source.Dispose();
    }

    /// <summary>The same ways to the disk, which stay this one's, for another key.</summary>
    internal DiskReservation WithKey(ulong key) => new(Name, _source, key);

    /// <summary>Reads who is registered, and whether all others are kept from writing.</summary>
    internal ReservationAnswer Read(out IReadOnlyList<ulong> keys, out bool isReserved)
    {
        var answer = Read(out var found);
        (keys, isReserved) = (found.Keys, found.Type != 0);
        return answer;
    }

    /// <summary>Reads the registrations and the reservation.</summary>
    internal ReservationAnswer Read(out DiskRegistrations found)
    {
        lock (_latch)
        {
            ListPaths();
            HeldReservation held = default;
            var failure = ReadKeys(out var keys) ?? ReadReservation(out held);
            found = new DiskRegistrations(Name, keys, held.Key, held.Type);
            return failure is not { } fault ? new(ReservationState.Held) : Judge(
                fault,
                fault.Outcome == ScsiOutcome.Refused ? "takes no persistent reservations" : "does not respond");
        }
    }

    /// <summary>Registers the key on all ways, and reserves nothing.</summary>
    /// <param name="former">Keys that the machine had, perhaps on ways that it has no more.</param>
    internal ReservationAnswer Enrol(IEnumerable<ulong> former)
    {
        lock (_latch)
            return Probe() is { IsHeld: false } impossible ? impossible : RegisterEverywhere(former);
    }

    /// <summary>Removes the reservation and every host's registration.</summary>
    internal ReservationAnswer Clear()
    {
        lock (_latch)
        {
            // Only a registered host may clear. If the command fails, the key that stays behind can be taken over.
            var clearer = WithKey(LeftKey);
            clearer.ListPaths();
            if (clearer.RegisterEverywhere([]) is { IsHeld: false } unregistered)
                return unregistered;
            var reply = clearer.Send(ReserveAction.Clear, 0);
            return reply.Outcome == ScsiOutcome.Done
                ? new(ReservationState.Held)
                : Judge(reply, "does not clear its registrations");
        }
    }

    /// <summary>Ends the registration on a disk that nobody has reserved.</summary>
    internal ReservationAnswer Withdraw()
    {
        lock (_latch)
        {
            ListPaths();
            return RegisterOnAll(ReserveAction.Register, 0) is { } reply
                ? Judge(reply, "does not end the registration of this machine")
                : new(ReservationState.Held);
        }
    }

    private ReservationAnswer RegisterEverywhere(IEnumerable<ulong> former)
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
            return Judge(reply, "does not register this machine");
        foreach (ulong key in former.Where(key => key != _key))
        {
            if (Preempt(key) is { Outcome: not (ScsiOutcome.Done or ScsiOutcome.Conflict) } refused)
                return Judge(refused, "does not remove a registration");
        }

        return Reached(failed);
    }

    private ReservationAnswer LookNow(out IReadOnlyList<ulong> keys)
    {
        ListPaths();
        return ReadOwnKey(out keys) is { IsHeld: false } absent ? absent : Reserve();
    }

    private ReservationAnswer ReadOwnKey(out IReadOnlyList<ulong> keys)
    {
        keys = [];
        if (_loss is { } loss)
            return loss;
        if (ReadKeys(out keys) is { } fault)
            return Judge(fault, "does not say who is registered");
        return keys.Contains(_key) ? new(ReservationState.Held) : Lost();
    }

    // Whoever holds it: what counts is that it is there, and stays.
    private ReservationAnswer Reserve()
    {
        for (int turn = 0; turn < MaxAttempts; turn++)
        {
            if (ReadReservation(out var held) is { } fault)
                return Judge(fault, "does not say who has reserved it");
            if (!held.IsNone && !held.IsForRegistrants)
                return Foreign(held);
            if (!held.IsNone && held.Key != LeftKey)
                return new(ReservationState.Held);
            var reply = held.IsNone ? Send(ReserveAction.Reserve, 0) : Preempt(LeftKey);
            if (reply.Outcome is not (ScsiOutcome.Done or ScsiOutcome.Conflict))
                return Judge(reply, "cannot be reserved");

            // Another was faster, or has removed this mount.
            if (reply.Outcome == ScsiOutcome.Conflict && ReadKeys(out var keys) is null && !keys.Contains(_key))
                return Lost();
        }

        return new(ReservationState.Failed, $"{Name} is reserved and released again and again.");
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

    private ReservationAnswer Lost() =>
        Lose($"Other nodes have removed this one's registration on {Name}: it was fenced.");

    // Final, even if the key turns up again.
    private ReservationAnswer Lose(string text)
    {
        _gate?.Seal();
        return _loss ??= new ReservationAnswer(ReservationState.Lost, text);
    }

    private ReservationAnswer Foreign(HeldReservation held) => new(
        ReservationState.Impossible, $"{Name} is reserved by another program (type {held.Type}). End that use first.");

    private ReservationAnswer Judge(ScsiReply reply, string fault) => new(
        reply.Outcome == ScsiOutcome.Refused ? ReservationState.Impossible : ReservationState.Failed,
        $"{Name} {fault} ({reply.Text}).");

    private ScsiReply? RegisterOnAll(ReserveAction action, ulong key)
    {
        ScsiReply? failure = null;
        foreach (var path in _paths)
        {
            // A way that was not there at first is not registered.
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

        // Not every disk keeps registrations without power.
        reply = Send(path, command, PersistentReserve.Parameters(present, key), []);
        _isLasting = reply.Outcome != ScsiOutcome.Done;
        return reply;
    }

    private ScsiReply Send(ReserveAction action, ulong key) =>
        SendAnyWay(PersistentReserve.Out(action), PersistentReserve.Parameters(_key, key), []);

    private ScsiReply? ReadKeys(out IReadOnlyList<ulong> keys)
    {
        const int MaxBytes = ushort.MaxValue / sizeof(ulong) * sizeof(ulong);
        byte[] room = new byte[4096];
        while (true)
        {
            var reply = SendAnyWay(PersistentReserve.ReadKeys((ushort)room.Length), [], room);
            keys = PersistentReserve.KeysOf(room.AsSpan(0, Math.Max(0, reply.AnswerBytes)), out long neededBytes);
            if (reply.Outcome != ScsiOutcome.Done)
                return reply;
            if (neededBytes <= room.Length || room.Length == MaxBytes)
                return null;
            room = new byte[MaxBytes];
        }
    }

    private ScsiReply? ReadReservation(out HeldReservation held)
    {
        byte[] room = new byte[256];
        var reply = SendAnyWay(PersistentReserve.ReadReservation((ushort)room.Length), [], room);
        held = PersistentReserve.ReservationOf(room.AsSpan(0, Math.Max(0, reply.AnswerBytes)));
        return reply.Outcome == ScsiOutcome.Done ? null : reply;
    }

    private ScsiReply SendAnyWay(byte[] command, byte[] parameters, Span<byte> answer)
    {
        var failure = NoPath;
        for (int i = 0; i < _paths.Count; i++, _working++)
        {
            _working %= _paths.Count;
            var reply = Send(_paths[_working], command, parameters, answer);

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
            // The first time it mostly has something to say only.
            if (turn > 1)
                Thread.Sleep(Pause);
            reply = path.Execute(command, parameters, answer);
        }

        return reply.Outcome == ScsiOutcome.Again ? reply with { Outcome = ScsiOutcome.Failed } : reply;
    }
}
