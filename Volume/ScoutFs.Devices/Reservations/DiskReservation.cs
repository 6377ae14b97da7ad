using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Offline;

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
public sealed class DiskReservation : IDisposable
{
    /// <summary>Key of a machine that has left, and whose reservation is there to be taken over.</summary>
    public const ulong LeftKey = 0x73636f757466_7321;

    /// <summary>Key of a machine that has left after it fenced others, which may still live.</summary>
    public const ulong KeptKey = 0x73636f757466_732b;

    // Others change reservations at the same time, each a few times.
    private const int MostTurns = 20;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private readonly ulong _key;
    private readonly IReadOnlyList<IScsiPath> _paths;

    // Guarded by _latch.
    private readonly Lock _latch = new();
    private int _working;
    private bool _isLasting = true;
    private bool _hasFenced;

    /// <summary>Prepares it; nothing is sent yet.</summary>
    /// <param name="name">Name of the disk, for messages.</param>
    /// <param name="paths">All ways to it, at least one; disposed of with this.</param>
    /// <param name="key">Number of the mount.</param>
    public DiskReservation(string name, IReadOnlyList<IScsiPath> paths, ulong key)
    {
        ArgumentOutOfRangeException.ThrowIfZero(paths.Count);
        Name = name;
        _paths = paths;
        _key = key;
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
        IReadOnlyList<IScsiPath> paths = [];
        refusal = device is RawBlockDevice raw ? raw.OpenScsiPaths(out paths) ?? "" : $"{device.Name} is no disk.";
        return refusal.Length == 0 ? new DiskReservation(device.Name, paths, key) : null;
    }

    /// <summary>Asks whether the disk takes reservations at all; changes nothing.</summary>
    /// <returns>Held when it does; else why not.</returns>
    public ReservationAnswer Probe() => Read(out _, out _);

    /// <summary>Asks whether reserving the disk would take it from mounts that work; changes nothing.</summary>
    /// <returns>Held when it would not; else from whom.</returns>
    public ReservationAnswer MayReserve(IEnumerable<DiskUser> users)
    {
        var answer = Read(out var keys, out bool isReserved);
        string[] missing = [.. users.Where(user => !keys.Any(key => key == user.Rid || user.IsMachineKey(key)))
            .Select(static user => QuorumSlot.TextOf(user.Address)).Distinct()];
        return !answer.IsHeld || isReserved || missing.Length == 0 ? answer : new(
            ReservationState.Impossible,
            $"Reserving {Name} would cut off the nodes at {string.Join(", ", missing)}, which are not registered on "
            + "it. Run \"scoutfs reservation join META DATA\" on each that has the Linux module. If all mounts are "
            + "certainly dead, mount one of this product with --take-over first.");
    }

    /// <summary>Registers the mount, before it writes anything.</summary>
    public ReservationAnswer Register()
    {
        lock (_latch)
        {
            var enrolled = Enrol([]);
            return enrolled.IsHeld && Reserve() is { IsHeld: false } refused ? refused : enrolled;
        }
    }

    /// <summary>Looks whether the mount is still registered, and sees to it that the disk is reserved.</summary>
    public ReservationAnswer Look()
    {
        lock (_latch)
            return LookNow(out _);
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
            for (int turn = 0; turn < MostTurns; turn++)
            {
                var answer = LookNow(out var keys);
                ulong found = keys.FirstOrDefault(gone.MayWriteBy);
                if (!answer.IsHeld || found == 0)
                    return answer;
                var reply = Preempt(found);
                _hasFenced |= reply.Outcome == ScsiOutcome.Done;
                if (reply.Outcome is not (ScsiOutcome.Done or ScsiOutcome.Conflict))
                    return Judge(reply, "does not remove a registration");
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
            for (int turn = 0; turn < MostTurns; turn++)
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
        foreach (var path in _paths)
            path.Dispose();
    }

    /// <summary>The same ways to the disk, which stay this one's, for another key.</summary>
    internal DiskReservation WithKey(ulong key) => new(Name, _paths, key);

    /// <summary>Reads who is registered, and whether all others are kept from writing.</summary>
    internal ReservationAnswer Read(out IReadOnlyList<ulong> keys, out bool isReserved)
    {
        lock (_latch)
        {
            HeldReservation held = default;
            var failure = ReadKeys(out keys) ?? ReadReservation(out held);
            isReserved = !held.IsNone;
            return failure is { } fault ? Judge(fault, "takes no persistent reservations") : new(ReservationState.Held);
        }
    }

    /// <summary>Registers the key on all ways, and reserves nothing.</summary>
    /// <param name="former">Keys that the machine had, perhaps on ways that it has no more.</param>
    internal ReservationAnswer Enrol(IEnumerable<ulong> former)
    {
        lock (_latch)
        {
            if (ReadKeys(out _) is { } fault)
                return Judge(fault, "takes no persistent reservations");
            var failed = new List<string>();
            var reply = default(ScsiReply);
            foreach (var path in _paths)
            {
                reply = RegisterOn(path, ReserveAction.RegisterAnyway, _key);
                if (reply.Outcome != ScsiOutcome.Done)
                    failed.Add($"{path.Name}: {reply.Text}");
            }

            if (failed.Count == _paths.Count)
                return Judge(reply, "does not register this machine");
            foreach (ulong key in former.Where(key => key != _key))
            {
                if (Preempt(key) is { Outcome: not (ScsiOutcome.Done or ScsiOutcome.Conflict) } refused)
                    return Judge(refused, "does not remove a registration");
            }

            return failed.Count == 0 ? new(ReservationState.Held) : new(
                ReservationState.Held,
                $"{Name} cannot be reached by all paths ({string.Join("; ", failed)}). If such a path comes back "
                + "and is used, this node is cut off: mount again as soon as all paths are there.");
        }
    }

    /// <summary>Ends the registration on a disk that nobody has reserved.</summary>
    internal ReservationAnswer Withdraw()
    {
        lock (_latch)
        {
            return RegisterOnAll(ReserveAction.Register, 0) is { } reply
                ? Judge(reply, "does not end the registration of this machine")
                : new(ReservationState.Held);
        }
    }

    private ReservationAnswer LookNow(out IReadOnlyList<ulong> keys)
    {
        if (ReadKeys(out keys) is { } fault)
            return Judge(fault, "does not say who is registered");
        return keys.Contains(_key) ? Reserve() : Lost();
    }

    // Whoever holds it: what counts is that it is there, and stays.
    private ReservationAnswer Reserve()
    {
        for (int turn = 0; turn < MostTurns; turn++)
        {
            if (ReadReservation(out var held) is { } fault)
                return Judge(fault, "does not say who has reserved it");
            if (!held.IsNone && !held.IsForRegistrants)
            {
                return new(
                    ReservationState.Impossible,
                    $"{Name} is reserved by another program (type {held.Type}). End that use first.");
            }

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

    private ReservationAnswer Lost() => new(
        ReservationState.Lost, $"Other nodes have removed this one's registration on {Name}: they have cut it off.");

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
        const int MostBytes = ushort.MaxValue / sizeof(ulong) * sizeof(ulong);
        byte[] room = new byte[4096];
        while (true)
        {
            var reply = SendAnyWay(PersistentReserve.ReadKeys((ushort)room.Length), [], room);
            keys = PersistentReserve.KeysOf(room.AsSpan(0, Math.Max(0, reply.AnswerBytes)), out long neededBytes);
            if (reply.Outcome != ScsiOutcome.Done)
                return reply;
            if (neededBytes <= room.Length || room.Length == MostBytes)
                return null;
            room = new byte[MostBytes];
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
        var reply = default(ScsiReply);
        for (int i = 0; i < _paths.Count; i++)
        {
            reply = Send(_paths[_working], command, parameters, answer);
            if (reply.Outcome != ScsiOutcome.Failed)
                return reply;
            _working = (_working + 1) % _paths.Count;
        }

        return reply;
    }

    private static ScsiReply Send(IScsiPath path, byte[] command, byte[] parameters, Span<byte> answer)
    {
        var reply = path.Execute(command, parameters, answer);
        for (int turn = 1; reply.Outcome == ScsiOutcome.Again && turn < MostTurns; turn++)
        {
            // The first time it mostly has something to say only.
            if (turn > 1)
                Thread.Sleep(Pause);
            reply = path.Execute(command, parameters, answer);
        }

        return reply.Outcome == ScsiOutcome.Again ? reply with { Outcome = ScsiOutcome.Failed } : reply;
    }
}
