using System;
using System.Collections.Generic;
using System.Runtime.InteropServices;
using ScoutFs.Volume.Locking;

namespace ScoutFs.Cluster.FileLocks;

/// <summary>The granted and the waiting locks of one file, on a mount or at the leader.</summary>
/// <remarks>Not thread-safe. The locks of an owner never overlap, and those of equal mode are never adjacent. As in
/// Linux, each operation takes time in proportion to the number of locks.</remarks>
/// <param name="key">The file.</param>
internal class LockedFile(FileLockKey key)
{
    /// <summary>The file.</summary>
    public FileLockKey Key { get; } = key;

    /// <summary>The granted locks, in no particular order.</summary>
    public List<FileLock> Locks { get; } = [];

    /// <summary>Requests that wait for a conflicting lock, oldest first; changed by <see cref="WaitQueue"/>.</summary>
    public List<FileLockRequest> Waiters { get; } = [];

    /// <summary>Whether two locks of one file exclude each other.</summary>
    public static bool AreInConflict(in FileLock left, in FileLock right) =>
        (left.Mode == FileLockMode.Write || right.Mode == FileLockMode.Write)
        && left.Overlaps(right)
        && !left.HasOwnerOf(right);

    /// <summary>Finds the conflicting lock with the lowest start.</summary>
    public bool TryFindConflict(in FileLock wanted, out FileLock holder)
    {
        holder = default;
        bool isFound = false;
        foreach (ref readonly var held in CollectionsMarshal.AsSpan(Locks))
        {
            if (AreInConflict(held, wanted) && (!isFound || held.Start < holder.Start))
                (holder, isFound) = (held, true);
        }

        return isFound;
    }

    /// <summary>Whether the owner of a range holds a lock in it that is stronger than the range's mode.</summary>
    public bool HoldsMoreThan(in FileLock range)
    {
        foreach (ref readonly var held in CollectionsMarshal.AsSpan(Locks))
        {
            if (held.Mode > range.Mode && held.HasOwnerOf(range) && held.Overlaps(range))
                return true;
        }

        return false;
    }

    /// <summary>Replaces an owner's locks in a range, splitting and merging them. Conflicts are not checked.</summary>
    public void Set(FileLock range)
    {
        for (int i = Locks.Count - 1; i >= 0; i--)
        {
            var held = Locks[i];
            if (!held.HasOwnerOf(range))
                continue;
            if (held.Mode == range.Mode && held.Start <= range.End + 1 && range.Start <= held.End + 1)
            {
                range = range with { Start = Math.Min(held.Start, range.Start), End = Math.Max(held.End, range.End) };
                Locks.RemoveAt(i);
            }
            else if (held.Overlaps(range))
            {
                Cut(Locks, i, range);
            }
        }

        if (range.Mode != FileLockMode.None)
            Locks.Add(range);
    }

    /// <summary>Strengthens an owner's locks in a range to at least the range's mode.</summary>
    /// <remarks>A grant weakens nothing, because its response may be lost, and the owner would then still rely on the
    /// stronger lock.</remarks>
    public void Raise(in FileLock range)
    {
        if (!HoldsMoreThan(range))
        {
            Set(range);
            return;
        }

        var parts = PartsWithin(range);
        Set(range);
        foreach (var held in parts)
        {
            if (held.Mode > range.Mode)
                Set(held);
        }
    }

    /// <summary>Weakens an owner's locks in a range to at most the range's mode. Idempotent.</summary>
    public void Reduce(in FileLock range)
    {
        if (range.Mode == FileLockMode.None)
        {
            Set(range);
            return;
        }

        foreach (var held in PartsWithin(range))
        {
            if (held.Mode > range.Mode)
                Set(held with { Mode = range.Mode });
        }
    }

    /// <summary>Lists the reductions that would restore an owner's present locks after it has taken another.</summary>
    public List<FileLock> ListUndoOf(in FileLock taken)
    {
        var undo = new List<FileLock>();
        ulong next = taken.Start;
        foreach (var held in PartsWithin(taken))
        {
            if (next < held.Start)
                undo.Add(taken with { Mode = FileLockMode.None, Start = next, End = held.Start - 1 });
            if (held.Mode < taken.Mode)
                undo.Add(held);
            next = held.End + 1;
        }

        if (next <= taken.End)
            undo.Add(taken with { Mode = FileLockMode.None, Start = next });
        return undo;
    }

    /// <summary>Removes a lock from a list, and appends its parts outside a range that overlaps it.</summary>
    protected static void Cut(List<FileLock> locks, int index, in FileLock range)
    {
        var held = locks[index];
        locks.RemoveAt(index);
        if (held.Start < range.Start)
            locks.Add(held with { End = range.Start - 1 });
        if (held.End > range.End)
            locks.Add(held with { Start = range.End + 1 });
    }

    // The locks of the range's owner, clipped to the range, in ascending order.
    private List<FileLock> PartsWithin(in FileLock range)
    {
        var parts = new List<FileLock>();
        foreach (var held in Locks)
        {
            if (held.HasOwnerOf(range) && held.Overlaps(range))
                parts.Add(held with { Start = Math.Max(held.Start, range.Start), End = Math.Min(held.End, range.End) });
        }

        parts.Sort(static (left, right) => left.Start.CompareTo(right.Start));
        return parts;
    }
}
