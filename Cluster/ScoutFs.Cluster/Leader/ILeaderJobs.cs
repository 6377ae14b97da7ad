using System.Threading.Tasks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Leader;

/// <summary>A coordinator that assigns work to mounts and tracks it in items of the leader's trees.</summary>
/// <remarks>
/// A coordinator must keep all its state in those items, because an aborted transaction rolls them back without
/// notifying it.
/// </remarks>
internal interface ILeaderJobs
{
    /// <summary>Reclaims the work assigned to a mount that has unmounted or was fenced.</summary>
    /// <remarks>Idempotent. May use <see cref="LeaderTransaction.RestartAsync"/>.</remarks>
    /// <returns>None, or an error that aborts the transaction.</returns>
    ValueTask<FsError> ReclaimAsync(LeaderTransaction transaction, ulong rid);
}
