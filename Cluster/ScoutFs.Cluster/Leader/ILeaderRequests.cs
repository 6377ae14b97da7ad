using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Leader;

/// <summary>The requests that a leader serves after the greeting, other than locks and the open inode map.</summary>
/// <remarks>
/// <para>The requests of a mount are dispatched in order but run concurrently. A mount may resend any request that an
/// earlier leader has already executed. A response that reveals or depends on changed state is sent only after the
/// commit. An exception stops the leader.</para>
/// <para>The methods match <see cref="Volume.Transactions.ILeader"/>, with the mount's rid as first argument.</para>
/// </remarks>
public interface ILeaderRequests
{
    /// <summary>Handles a farewell. Completes when the mount may unmount and all it owned has been reclaimed.</summary>
    /// <param name="rid">The mount.</param>
    /// <param name="cancellationToken">Signaled when the connection closes; the mount then resends the
    /// farewell.</param>
    /// <returns>None; Cancelled; or Isolated when the leader stops.</returns>
    ValueTask<FsError> FarewellAsync(ulong rid, CancellationToken cancellationToken);

    /// <summary>Opens a mount's next transaction. Waits until lock recovery is complete.</summary>
    /// <returns>None and the log trees; Isolated, Cancelled, NoSpace, or a device or corruption error.</returns>
    ValueTask<(FsError Error, LogTrees LogTrees)> GetLogTreesAsync(ulong rid, CancellationToken cancellationToken);

    /// <summary>Commits a mount's open transaction.</summary>
    /// <returns>None, also if it is already committed; Io for a wrong rid or seq; NotFound; Isolated, Cancelled,
    /// NoSpace, or a device or corruption error.</returns>
    ValueTask<FsError> CommitLogTreesAsync(ulong rid, LogTrees logTrees, CancellationToken cancellationToken);

    /// <summary>Stores the state of a mount's open transaction, which stays open.</summary>
    /// <returns>None and a new seq; otherwise as <see cref="CommitLogTreesAsync"/>.</returns>
    ValueTask<(FsError Error, ulong Seq)> CheckpointLogTreesAsync(
        ulong rid, LogTrees logTrees, CancellationToken cancellationToken);

    /// <summary>Allocates up to <paramref name="count"/> inode numbers; 0 if none are left.</summary>
    ValueTask<(FsError Error, WireInodeRange Range)> AllocateInodesAsync(
        ulong rid, ulong count, CancellationToken cancellationToken);

    /// <summary>Returns the roots of the last commit without waiting.</summary>
    ValueTask<(FsError Error, WireRoots Roots)> GetRootsAsync(ulong rid, CancellationToken cancellationToken);

    /// <summary>Returns the seq up to which every transaction is committed.</summary>
    ValueTask<(FsError Error, ulong Seq)> GetLastSeqAsync(ulong rid, CancellationToken cancellationToken);

    /// <summary>Assigns a srch compaction to a mount; Nr is 0 if there is no work. A repeated request returns the same
    /// compaction.</summary>
    /// <returns>None; Isolated, Cancelled, NoSpace, or a device or corruption error.</returns>
    ValueTask<(FsError Error, SrchCompact Compact)> GetSrchCompactAsync(
        ulong rid, CancellationToken cancellationToken);

    /// <summary>Accepts the result of a srch compaction; its Done or Error flag gives the outcome.</summary>
    /// <returns>None; NotFound if the mount has no such compaction; Invalid; Isolated, Cancelled, NoSpace, or a device
    /// or corruption error.</returns>
    ValueTask<FsError> CommitSrchCompactAsync(
        ulong rid, SrchCompact compact, CancellationToken cancellationToken);

    /// <summary>Assigns a part of the log merge to a mount. A repeated request returns the same part.</summary>
    /// <returns>None; NotFound if there is no work; Isolated, Cancelled, NoSpace, or a device or corruption
    /// error.</returns>
    ValueTask<(FsError Error, LogMergeRequest Request)> GetLogMergeAsync(
        ulong rid, CancellationToken cancellationToken);

    /// <summary>Accepts the result of a part of the log merge.</summary>
    /// <returns>None; NotFound if there is no such part, which is harmless; Invalid; Isolated, Cancelled, NoSpace, or a
    /// device or corruption error.</returns>
    ValueTask<FsError> CommitLogMergeAsync(
        ulong rid, LogMergeComplete complete, CancellationToken cancellationToken);

    /// <summary>Returns the volume options of the last commit without waiting.</summary>
    ValueTask<(FsError Error, VolumeOptions Options)> GetVolumeOptionsAsync(
        ulong rid, CancellationToken cancellationToken);

    /// <summary>Sets the options whose bits are set.</summary>
    /// <returns>None; Invalid; Isolated, Cancelled, NoSpace, or a device error.</returns>
    ValueTask<FsError> SetVolumeOptionsAsync(
        ulong rid, VolumeOptions options, CancellationToken cancellationToken);

    /// <summary>Clears the options whose bits are set.</summary>
    /// <returns>None; Invalid; Isolated, Cancelled, NoSpace, or a device error.</returns>
    ValueTask<FsError> ClearVolumeOptionsAsync(
        ulong rid, VolumeOptions options, CancellationToken cancellationToken);

    /// <summary>Grows the volume.</summary>
    /// <returns>None; Invalid; Isolated, Cancelled, NoSpace, or a device error.</returns>
    ValueTask<FsError> ResizeDevicesAsync(ulong rid, WireResize resize, CancellationToken cancellationToken);

    /// <summary>Free and total counts of the last commit.</summary>
    ValueTask<(FsError Error, WireStatFs Counts)> StatFsAsync(ulong rid, CancellationToken cancellationToken);
}
