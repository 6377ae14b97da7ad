using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Transactions;

/// <summary>The requests that a mount sends to the leader. Implemented by the Cluster layer.</summary>
/// <remarks>
/// <para>A call waits until a leader responds. If the leader is lost, the request is resent to its successor. A
/// response that reveals or depends on changed state is sent only after the leader has committed that state. A call
/// ends early only with Cancelled, in which case the leader may or may not have acted, or with Isolated, after which
/// nothing more is sent.</para>
/// <para>Thread-safe, with any number of calls in flight, except that only the mount's transaction calls
/// <see cref="GetLogTreesAsync"/> and <see cref="CommitLogTreesAsync"/>, alternately, with checkpoints between.</para>
/// </remarks>
public interface ILeader
{
    /// <summary>Whether the most recent leader supports <see cref="CheckpointLogTreesAsync"/>.</summary>
    bool HasCheckpoints { get; }

    /// <summary>Opens the next transaction: ownership of the log trees' allocators passes to the mount.</summary>
    /// <returns>None; NoSpace, Io, Cancelled or Isolated.</returns>
    ValueTask<(FsError Error, LogTrees LogTrees)> GetLogTreesAsync(CancellationToken cancellationToken);

    /// <summary>Commits the open transaction. Everything that it references must already be durable.</summary>
    /// <returns>None; Io for a wrong rid or seq; NotFound; NoSpace; Cancelled or Isolated.</returns>
    ValueTask<FsError> CommitLogTreesAsync(LogTrees logTrees, CancellationToken cancellationToken);

    /// <summary>Stores the state of the open transaction, which stays open and keeps its allocators. Everything that
    /// it references must already be durable.</summary>
    /// <returns>None and a new seq; Unsupported if the leader lacks the command, although its predecessor may have
    /// executed it; otherwise as <see cref="CommitLogTreesAsync"/>.</returns>
    ValueTask<(FsError Error, ulong Seq)> CheckpointLogTreesAsync(
        LogTrees logTrees, CancellationToken cancellationToken);

    /// <summary>Allocates up to <paramref name="count"/> inode numbers; 0 if none are left.</summary>
    ValueTask<(FsError Error, WireInodeRange Range)> AllocateInodesAsync(
        ulong count, CancellationToken cancellationToken);

    /// <summary>Gets the roots of the last commit.</summary>
    ValueTask<(FsError Error, WireRoots Roots)> GetRootsAsync(CancellationToken cancellationToken);

    /// <summary>Gets the seq up to which every transaction is committed.</summary>
    ValueTask<(FsError Error, ulong Seq)> GetLastSeqAsync(CancellationToken cancellationToken);

    /// <summary>Gets a srch compaction request. Its Nr is 0 if there is no work.</summary>
    ValueTask<(FsError Error, SrchCompact Compact)> GetSrchCompactAsync(CancellationToken cancellationToken);

    /// <summary>Reports the result of a srch compaction, including its Done or Error flag.</summary>
    ValueTask<FsError> CommitSrchCompactAsync(SrchCompact compact, CancellationToken cancellationToken);

    /// <summary>Gets a log merge request, or NotFound if there is no work.</summary>
    ValueTask<(FsError Error, LogMergeRequest Request)> GetLogMergeAsync(CancellationToken cancellationToken);

    /// <summary>Reports the result of a log merge request.</summary>
    ValueTask<FsError> CommitLogMergeAsync(LogMergeComplete complete, CancellationToken cancellationToken);

    /// <summary>Gets the bitmap of a group's inodes that other mounts have in use.</summary>
    ValueTask<(FsError Error, WireOpenInoMap Map)> OpenInoMapAsync(ulong group, CancellationToken cancellationToken);

    /// <summary>Gets the volume options.</summary>
    ValueTask<(FsError Error, VolumeOptions Options)> GetVolumeOptionsAsync(CancellationToken cancellationToken);

    /// <summary>Sets the options whose bits are set.</summary>
    /// <returns>None; Invalid for an unknown option or a value out of range.</returns>
    ValueTask<FsError> SetVolumeOptionsAsync(VolumeOptions options, CancellationToken cancellationToken);

    /// <summary>Clears the options whose bits are set.</summary>
    ValueTask<FsError> ClearVolumeOptionsAsync(VolumeOptions options, CancellationToken cancellationToken);

    /// <summary>Grows the volume.</summary>
    /// <returns>None; Invalid if a size is smaller than the current one or larger than the device.</returns>
    ValueTask<FsError> ResizeDevicesAsync(WireResize resize, CancellationToken cancellationToken);

    /// <summary>Gets the free and total counts as of the last commit.</summary>
    ValueTask<(FsError Error, WireStatFs Counts)> StatFsAsync(CancellationToken cancellationToken);
}
