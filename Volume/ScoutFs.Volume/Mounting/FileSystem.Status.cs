using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Allocation;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Mounting;

/// <summary>The status of a mount and its volume, as reported to archive agents.</summary>
/// <param name="Fsid">Volume ID.</param>
/// <param name="Rid">Mount ID.</param>
/// <param name="CommittedSeq">The seq up to which everything is durable.</param>
/// <param name="TotalMetaBlocks">Blocks of 64 KiB.</param>
/// <param name="TotalDataBlocks">Blocks of 4 KiB.</param>
/// <param name="ReservedMetaBlocks">Blocks of 64 KiB that allocating operations must leave free.</param>
public readonly record struct VolumeStatus(
    ulong Fsid,
    ulong Rid,
    ulong CommittedSeq,
    ulong TotalMetaBlocks,
    ulong TotalDataBlocks,
    ulong ReservedMetaBlocks);

/// <summary>A volume's capacity and free space as users see them. Reserved blocks do not count as free.</summary>
/// <param name="TotalDataBlocks">Blocks of 4 KiB of the data device.</param>
/// <param name="FreeDataBlocks">Data blocks that are not allocated to a file.</param>
/// <param name="TotalMetaBlocks">Blocks of 64 KiB of the metadata device.</param>
/// <param name="FreeMetaBlocks">Metadata blocks that are available for files and attributes.</param>
/// <param name="Inodes">Number of existing inodes.</param>
public readonly record struct VolumeSpace(
    ulong TotalDataBlocks, ulong FreeDataBlocks, ulong TotalMetaBlocks, ulong FreeMetaBlocks, ulong Inodes)
{
    /// <summary>Blocks of 4 KiB that can be written; 0 while metadata space is exhausted.</summary>
    public ulong AvailableDataBlocks => FreeMetaBlocks == 0 ? 0 : FreeDataBlocks;
}

/// <content>Free space, volume status and extent maps.</content>
public sealed partial class FileSystem
{
    /// <summary>The ID of this mount. Thread-safe.</summary>
    public ulong Rid
    {
        get
        {
            lock (_mount.Gate)
                return _mount.Transaction.Rid;
        }
    }

    /// <summary>Gets the free and total counts of the last commit, adjusted for this mount's data blocks and inodes
    /// since then.</summary>
    public ValueTask<(FsError Error, WireStatFs Counts)> StatFsAsync(CancellationToken cancellationToken)
    {
        _mount.Counters.Add(Counter.Statfs);
        return _mount.Transaction.StatFsAsync(cancellationToken);
    }

    /// <summary>Gets the volume's capacity and free space.</summary>
    /// <returns>None and the counts; Corrupt, Io.</returns>
    public async ValueTask<(FsError Error, VolumeSpace Space)> GetSpaceAsync(CancellationToken cancellationToken)
    {
        var (error, counts) = await StatFsAsync(cancellationToken);
        ulong unusable = MetaReserve.UnusableOf(counts.TotalMetaBlocks);
        ulong freeMeta = _mount.Transaction.IsMetaLow ? 0 : counts.FreeMetaBlocks.Value;
        return (error, new VolumeSpace(
            counts.TotalDataBlocks,
            counts.FreeDataBlocks,
            counts.TotalMetaBlocks,
            freeMeta - Math.Min(freeMeta, unusable),
            counts.InodeCount));
    }

    /// <summary>Gets the volume's totals and committed seq.</summary>
    /// <returns>None and the status; Corrupt, Io.</returns>
    public async ValueTask<(FsError Error, VolumeStatus Status)> GetStatusAsync(CancellationToken cancellationToken)
    {
        var (error, committed) = await GetCommittedSeqAsync(cancellationToken);
        if (error != FsError.None)
            return (error, default);
        (error, var super) = await _mount.Weak.ReadSuperAsync(cancellationToken);
        if (error != FsError.None)
            return (error, default);

        // Only the leader knows the number of mounts, so the reserve is computed for one.
        return (FsError.None, new VolumeStatus(
            _runner.Volume.Fsid,
            Rid,
            committed,
            super.TotalMetaBlocks,
            super.TotalDataBlocks,
            MetaReserve.Of(super.TotalMetaBlocks, 1)));
    }

    /// <summary>Grows the volume on devices that are larger than it.</summary>
    /// <param name="totalMetaBlocks">Blocks of 64 KiB; 0 or the current number for no change.</param>
    /// <param name="totalDataBlocks">Blocks of 4 KiB; 0 or the current number for no change.</param>
    /// <param name="cancellationToken">Cancels the wait, but not the resize.</param>
    /// <returns>None; Invalid if a size would shrink or exceed its device; NoSpace, Io.</returns>
    public ValueTask<FsError> ResizeAsync(
        ulong totalMetaBlocks, ulong totalDataBlocks, CancellationToken cancellationToken) =>
        _mount.Leader.ResizeDevicesAsync(
            new WireResize { TotalMetaBlocks = totalMetaBlocks, TotalDataBlocks = totalDataBlocks },
            cancellationToken);

    /// <summary>Discards (TRIM) the free blocks of both devices.</summary>
    /// <returns>None and the bytes of backing storage discarded; Unsupported if a device or node cannot discard;
    /// Cancelled, Isolated, Corrupt, Io.</returns>
    public ValueTask<(FsError Error, long Bytes)> TrimAsync(CancellationToken cancellationToken) =>
        _mount.Trim?.Invoke(cancellationToken) ?? new((FsError.Unsupported, 0));

    /// <summary>Lists the allocators and their free blocks as of the last commit.</summary>
    /// <param name="details">Receives an entry for every allocator; cleared first.</param>
    /// <param name="cancellationToken">Cancels a wait.</param>
    /// <returns>None, Corrupt, Io.</returns>
    public async ValueTask<FsError> ListAllocatorsAsync(
        List<AllocatorDetail> details, CancellationToken cancellationToken)
    {
        var stale = default(StaleCheck);
        while (true)
        {
            var (error, super) = await _mount.Weak.ReadSuperAsync(cancellationToken);
            if (error == FsError.None)
                error = await AllocatorDetails.ReadAsync(_mount.Cache, super, details, cancellationToken);
            if (error != FsError.Stale)
                return error;

            if (stale.IsDamage(super.LogsRoot.Ref, super.SrchRoot.Ref))
                return FsError.Corrupt;
        }
    }

    /// <summary>Lists the extents of a file that overlap a range, unclipped.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="offset">First byte.</param>
    /// <param name="length">Bytes, at least 1.</param>
    /// <param name="extents">Receives extents, in units of 4 KiB; cleared first.</param>
    /// <param name="limit">Maximum number of extents.</param>
    /// <param name="cancellationToken">Cancels a wait.</param>
    /// <returns>None, and whether the last one listed is the file's last; Invalid, IsDirectory, NotFound, Corrupt,
    /// Io.</returns>
    public async ValueTask<(FsError Error, bool IsLast)> ListExtentsAsync(
        ulong ino,
        ulong offset,
        ulong length,
        List<DataExtent> extents,
        int limit,
        CancellationToken cancellationToken)
    {
        extents.Clear();
        if (length == 0)
            return (FsError.Invalid, false);
        ulong last = offset + Math.Min(length - 1, ulong.MaxValue - offset);
        var (error, done) = await _runner.RunAsync(
            new ListExtentsOperation(ino, BlockOf(offset), BlockOf(last) + 1, extents, limit), cancellationToken);
        return (error, done.IsLast);
    }

    /// <summary>Takes a reference on an inode by number, until <see cref="Close"/>.</summary>
    /// <returns>None and the inode; NotFound, also for an unlinked inode; Corrupt, Io.</returns>
    public async ValueTask<(FsError Error, InodeItem Item)> OpenByHandleAsync(
        ulong ino, CancellationToken cancellationToken)
    {
        var (error, done) = await _runner.RunAsync(
            new OpenByHandleOperation(ino, _mount.OpenInodes), cancellationToken);
        return (error, done.Item);
    }

    /// <summary>Like <see cref="OpenByHandleAsync"/>, but also accepts an unlinked file that is open on this mount and
    /// whose offline data a process has waited for. The reference lasts until <see cref="CloseForAgent"/>.</summary>
    public async ValueTask<(FsError Error, InodeItem Item)> OpenForAgentAsync(
        ulong ino, CancellationToken cancellationToken)
    {
        var (error, done) = await _runner.RunAsync(
            new OpenByHandleOperation(ino, _mount.OpenInodes, _mount.Data.Waiters), cancellationToken);
        return (error, done.Item);
    }

    /// <summary>Lets <see cref="OpenForAgentAsync"/> accept an unnamed inode that the caller holds.</summary>
    public void ShowToAgents(ulong ino) => _mount.OpenInodes.ShowToAgents(ino);

    /// <summary>Drops an agent's reference. An unlinked inode is deleted after the last reference.</summary>
    public void CloseForAgent(ulong ino, bool hasNoLinks)
    {
        lock (_runner.Gate)
        {
            if (_mount.OpenInodes.CloseForAgent(ino, out bool isUnlinked) && (hasNoLinks || isUnlinked))
                _mount.Deletion.Start(ino);
        }
    }
}
