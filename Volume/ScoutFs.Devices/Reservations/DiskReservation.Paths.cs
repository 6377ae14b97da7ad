using System;
using System.Collections.Generic;
using System.Linq;

namespace ScoutFs.Devices.Reservations;

/// <content>Paths that appear or disappear while the volume is mounted.</content>
public sealed partial class DiskReservation
{
    // Guarded by _mutex: the paths on which the key is known to be registered.
    private readonly HashSet<IScsiPath> _registered = [];

    /// <summary>How long the registration of a new path waits for writes in flight before it is postponed.</summary>
    internal TimeSpan DrainTimeout { get; init; } = TimeSpan.FromSeconds(5);

    // After a reservation conflict: either the mount is fenced, or a write took a path that is not registered.
    private void Repair()
    {
        lock (_mutex)
        {
            _registered.Clear();
            _ = Poll();
        }
    }

    private void ListPaths()
    {
        _paths = _source.List();
        _registered.IntersectWith(_paths);
    }

    /// <summary>Registers the paths that lack the key. Only a mount whose writes can be held back may do so.</summary>
    private ReservationResult RegisterNewPaths()
    {
        if (_gate is null)
            return new(ReservationState.Held);
        var missing = new List<IScsiPath>();
        var unreachable = new List<string>();
        foreach (var path in _paths.Where(path => !_registered.Contains(path)))
        {
            var reply = Confirm(path);
            if (reply.Outcome == ScsiOutcome.Done)
                _ = _registered.Add(path);
            else if (reply.Outcome == ScsiOutcome.Conflict)
                missing.Add(path);
            else
                unreachable.Add($"{path.Name}: {reply.Text}");
        }

        if (missing.Count == 0)
            return Reached(unreachable);
        if (!_gate.TryPause(DrainTimeout))
        {
            return new(
                ReservationState.Failed,
                $"Cannot register {missing[0].Name}, a new path to {Name}, until the writes in flight have completed.");
        }

        ReservationResult? outcome = null;
        try
        {
            var answers = missing.Select(AddPath).ToList();
            outcome = _loss ?? answers.FirstOrDefault(static answer => !answer.IsHeld, Reached(unreachable));
            return outcome.Value;
        }
        finally
        {
            if (outcome is null)
                _gate.Seal();
            _gate.Resume();
        }
    }

    /// <summary>Registers one path while no write is in flight. Afterwards either the mount was not fenced before that
    /// registration, so that a later fence removes it too, or the path is unregistered, or the gate is sealed.
    /// </summary>
    private ReservationResult AddPath(IScsiPath path)
    {
        if (ReadOwnKey(out var before) is { IsHeld: false } absent)
            return absent;
        var reply = RegisterOn(path, ReserveAction.RegisterAnyway, _key);

        // Finding the key proves nothing now. But a fence removes all registrations of a key at once, so any older one
        // that is still there proves that there was none. The disk lists a key once for each path, dead ones included.
        if ((ReadKeys(out var after) is null && CountOwn(after) > CountOwn(before))
            || _registered.Any(older => Confirm(older).Outcome == ScsiOutcome.Done))
        {
            if (reply.Outcome != ScsiOutcome.Done)
                return Evaluate(reply, $"failed to register the new path {path.Name}");
            _ = _registered.Add(path);
            return new(ReservationState.Held);
        }

        var undone = RegisterOn(path, ReserveAction.Register, 0);
        if (undone.Outcome is not (ScsiOutcome.Done or ScsiOutcome.Conflict))
        {
            return Lose(
                $"The new path {path.Name} to {Name} failed while it was being registered ({undone.Text}), so this "
                + "node cannot tell whether it has been fenced.");
        }

        return ReadOwnKey(out _) is { IsHeld: false } fenced ? fenced : new(
            ReservationState.Failed, $"{Name} did not confirm the registration of the new path {path.Name}.");
    }

    /// <summary>Replaces the key by itself: changes nothing, and conflicts unless the path is registered.</summary>
    private ScsiReply Confirm(IScsiPath path) => RegisterOn(path, ReserveAction.Register, _key);

    private int CountOwn(IReadOnlyList<ulong> keys) => keys.Count(key => key == _key);

    /// <summary>Leaves when the key is also registered on paths that no longer exist. Only a preemption from another
    /// key removes those registrations.</summary>
    /// <returns>Null when there are none.</returns>
    private ReservationResult? LeaveReplacedPaths()
    {
        if (_gate is null || !ReadOwnKey(out var keys).IsHeld)
            return null;
        var replies = _paths.Select(path => (Path: path, Confirm(path).Outcome)).ToList();
        if (CountOwn(keys) <= replies.Count(static reply => reply.Outcome == ScsiOutcome.Done))
            return null;
        _gate.Seal();
        IScsiPath[] working =
        [
            .. replies.Where(static reply => reply.Outcome is ScsiOutcome.Done or ScsiOutcome.Conflict)
                .Select(static reply => reply.Path),
        ];
        var successor = new DiskReservation(Name, new FixedScsiPaths(working), ~_key) { _hasFenced = _hasFenced };
        return successor.RegisterKey([_key]) is { IsHeld: false } failure ? failure : successor.Leave();
    }

    private ReservationResult Reached(List<string> unreachable)
    {
        if (unreachable.Count == 0)
            return new(ReservationState.Held);
        string outlook = _gate is not null
            ? "Such a path is registered when it returns."
            : "If such a path comes back and is used, this node is isolated: mount again as soon as all paths are "
                + "there.";
        return new(
            ReservationState.Held,
            $"{Name} cannot be reached by all paths ({string.Join("; ", unreachable)}). {outlook}");
    }
}
