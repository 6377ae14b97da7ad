using System.Collections.Generic;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Cluster.FileLocks;

/// <content>Grants no lock to an application while the mount's lease is expired. Its delegations, and a leader that
/// still answers, may have been superseded (docs/internals/leases.md).</content>
public sealed partial class FileLockClient
{
    // Guarded by _mutex: granted calls that wait for the lease, with the reductions that would give the grants back.
    private readonly List<(Call Call, List<FileLock> Undo)> _withheld = [];

    /// <summary>The mount's lease; null: it never expires. Set before the first connection.</summary>
    internal MountLease? Lease { get; set; }

    private bool IsSuspended => Lease?.IsExpired == true;

    /// <summary>Stops granting locks to waiters. Takes the session's lock itself.</summary>
    internal void OnSuspended()
    {
        lock (_mutex)
            HandOverWaiters();
    }

    /// <summary>Completes the withheld calls if the lease is valid. Takes the session's lock itself.</summary>
    internal void OnRenewed()
    {
        lock (_mutex)
        {
            if (!IsSuspended)
                CompleteWithheld(FileLockResult.Granted);
        }
    }

    // Called before a grant is applied. Returns true if its call must stay incomplete.
    private bool TryWithhold(Call call)
    {
        if (!IsSuspended || call.Outcome.Task.IsCompleted)
            return false;
        if (call.IsCancelled)
            call.Complete(FileLockResult.Cancelled);
        else
            _withheld.Add((call, [.. call.Client.ListUndoOf(call.Lock)]));
        return !call.IsCancelled;
    }

    private bool TryCancelWithheld(Call call)
    {
        int index = _withheld.FindIndex(one => one.Call == call);
        if (index < 0)
            return false;
        call.Client.Undo.AddRange(_withheld[index].Undo);
        _withheld.RemoveAt(index);
        foreach (var (other, _) in _withheld)
        {
            if (other.Client == call.Client)
                call.Client.KeepFromUndo(other.Lock);
        }

        call.Complete(FileLockResult.Cancelled);
        SendUndo(call.Client);
        return true;
    }

    private void CompleteWithheld(FileLockResult result)
    {
        foreach (var (call, _) in _withheld)
            call.Complete(result);
        _withheld.Clear();
    }
}
