using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Cluster.Recovery;

/// <summary>Tracks the mounts of the previous leader that have yet to greet this one and report their locks.</summary>
/// <remarks>Thread-safe. The owner fences mounts that are still pending after the recovery timeout.</remarks>
public sealed class RecoveryTracker
{
    // Guarded by _mutex.
    private readonly Lock _mutex = new();
    private readonly SortedSet<ulong> _greetings;
    private readonly SortedSet<ulong> _locks;

    // Completed outside _mutex.
    private readonly TaskCompletionSource _greeted = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _locksRecovered = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Creates a tracker of the mounts that were recorded when the leader started.</summary>
    public RecoveryTracker(IEnumerable<ulong> rids)
    {
        _greetings = [.. rids];
        _locks = [.. _greetings];
        CompleteWhatIsDone();
    }

    /// <summary>Completes once every mount has greeted or been reclaimed; open inode map requests may then
    /// run.</summary>
    public Task Greeted => _greeted.Task;

    /// <summary>Completes once every mount has recovered its locks or been reclaimed. Locks may then be granted and
    /// transactions opened.</summary>
    public Task LocksRecovered => _locksRecovered.Task;

    /// <summary>Mounts whose recovery is incomplete, in ascending order.</summary>
    public IReadOnlyList<ulong> PendingRids
    {
        get
        {
            lock (_mutex)
                return [.. _locks];
        }
    }

    /// <summary>A mount has greeted this leader.</summary>
    /// <returns>True when it was pending and still has locks to recover.</returns>
    public bool OnGreeted(ulong rid)
    {
        bool isPending;
        lock (_mutex)
        {
            _ = _greetings.Remove(rid);
            isPending = _locks.Contains(rid);
        }

        CompleteWhatIsDone();
        return isPending;
    }

    /// <summary>A mount has sent all its locks.</summary>
    public void OnLocksRecovered(ulong rid)
    {
        lock (_mutex)
            _ = _locks.Remove(rid);
        CompleteWhatIsDone();
    }

    /// <summary>Stops waiting for a mount that has been reclaimed.</summary>
    public void Finish(ulong rid)
    {
        lock (_mutex)
        {
            _ = _greetings.Remove(rid);
            _ = _locks.Remove(rid);
        }

        CompleteWhatIsDone();
    }

    /// <summary>True while a mount's locks are not all known.</summary>
    public bool AreLocksPending(ulong rid)
    {
        lock (_mutex)
            return _locks.Contains(rid);
    }

    private void CompleteWhatIsDone()
    {
        bool areGreeted;
        bool areRecovered;
        lock (_mutex)
        {
            areGreeted = _greetings.Count == 0;
            areRecovered = _locks.Count == 0;
        }

        if (areGreeted)
            _ = _greeted.TrySetResult();
        if (areRecovered)
            _ = _locksRecovered.TrySetResult();
    }
}
