using System.Collections.Generic;
using ScoutFs.Volume.Locking;

namespace ScoutFs.Cluster.FileLocks;

/// <summary>Queues the requests that wait for conflicting locks, and detects deadlocks across files.</summary>
/// <remarks>Not thread-safe.</remarks>
internal sealed class WaitQueue
{
    // A process waits for several locks if it has several threads.
    private readonly Dictionary<(ulong Rid, ulong Owner), List<FileLockRequest>> _posixWaits = [];

    /// <summary>A file on which a POSIX request is waiting; null if there is none.</summary>
    public LockedFile? FindPosixWait()
    {
        using var waits = _posixWaits.Values.GetEnumerator();
        return waits.MoveNext() ? waits.Current[0].File : null;
    }

    /// <summary>Queues a request behind the other waiters of its file; returns false if it would deadlock.</summary>
    public bool TryAdd(FileLockRequest request)
    {
        if (request.IsPosixWait)
        {
            if (WouldDeadlock(request))
                return false;
            if (!_posixWaits.TryGetValue(OwnerOf(request.Lock), out var waits))
                _posixWaits.Add(OwnerOf(request.Lock), waits = []);
            waits.Add(request);
        }

        request.File.Waiters.Add(request);
        return true;
    }

    /// <summary>Removes a request; returns false if it was not waiting.</summary>
    public bool Remove(FileLockRequest request)
    {
        if (!request.File.Waiters.Remove(request))
            return false;
        if (request.IsPosixWait && _posixWaits[OwnerOf(request.Lock)] is var waits && waits.Remove(request)
            && waits.Count == 0)
        {
            _ = _posixWaits.Remove(OwnerOf(request.Lock));
        }

        return true;
    }

    /// <summary>Grants the oldest waiter of a file that no lock conflicts with; null if there is none.</summary>
    public FileLockRequest? GrantNext(LockedFile file)
    {
        foreach (var waiter in file.Waiters)
        {
            if (file.TryFindConflict(waiter.Lock, out _))
                continue;
            _ = Remove(waiter);
            file.Raise(waiter.Lock);
            return waiter;
        }

        return null;
    }

    private static (ulong Rid, ulong Owner) OwnerOf(in FileLock owned) => (owned.Rid, owned.Owner);

    // Follows every conflicting lock to the requests that its owner is waiting with.
    private bool WouldDeadlock(FileLockRequest request)
    {
        if (_posixWaits.Count == 0)
            return false;
        var visited = new HashSet<(ulong Rid, ulong Owner)>();
        var open = new Stack<FileLockRequest>([request]);
        while (open.TryPop(out var waiter))
        {
            foreach (var held in waiter.File.Locks)
            {
                if (!LockedFile.AreInConflict(held, waiter.Lock))
                    continue;
                if (held.HasOwnerOf(request.Lock))
                    return true;
                if (visited.Add(OwnerOf(held)) && _posixWaits.TryGetValue(OwnerOf(held), out var waits))
                    waits.ForEach(open.Push);
            }
        }

        return false;
    }
}
