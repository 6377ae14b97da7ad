using System;
using System.Collections.Generic;
using ScoutFs.Archiver.Format;

namespace ScoutFs.Archiver.Planning;

/// <summary>Finds inodes that are never quiet: those that are pending in two polls in a row.</summary>
/// <remarks>Deterministic state machine. Not thread-safe.</remarks>
/// <param name="maxDelay">Time until the first copy of such a file.</param>
/// <param name="betweenCopies">Time between further ones.</param>
internal sealed class BusyFiles(TimeSpan maxDelay, TimeSpan betweenCopies)
{
    private readonly TimeSpan _betweenPolls = maxDelay / 2;
    private Dictionary<ulong, TimeSpan> _dueAt = [];
    private TimeSpan _nextPoll;

    /// <summary>Whether it is time for <see cref="Poll"/>.</summary>
    public bool IsPollDue(TimeSpan now) => now >= _nextPoll;

    /// <summary>Takes the changes that wait for their quiet time, and returns those that must not wait any
    /// longer.</summary>
    public IReadOnlyList<ChangedInode> Poll(TimeSpan now, IEnumerable<ChangedInode> pending)
    {
        var overdue = new List<ChangedInode>();
        var dueAt = new Dictionary<ulong, TimeSpan>();
        foreach (var change in pending)
        {
            bool isKnown = _dueAt.TryGetValue(change.Ino, out var due);
            if (dueAt.TryAdd(change.Ino, due) && isKnown && due <= now)
                overdue.Add(change);
        }

        (_dueAt, _nextPoll) = (dueAt, now + _betweenPolls);
        return overdue;
    }

    /// <summary>Notes that an overdue file was copied.</summary>
    public void Finish(ulong ino, TimeSpan now) => _dueAt[ino] = now + betweenCopies - _betweenPolls;
}
