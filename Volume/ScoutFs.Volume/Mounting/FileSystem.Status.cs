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

/// <summary>What agents ask of a mount and its volume (archive §9.10).</summary>
/// <param name="Fsid">The volume.</param>
/// <param name="Rid">The mount.</param>
/// <param name="CommittedSeq">The seq up to which everything is durable.</param>
/// <param name="TotalMetaBlocks">Blocks of 64 KiB.</param>
/// <param name="TotalDataBlocks">Blocks of 4 KiB.</param>
/// <param name="ReservedMetaBlocks">Blocks of 64 KiB that changes which take space leave free.</param>
public readonly record struct VolumeStatus(
    ulong Fsid,
    ulong Rid,
    ulong CommittedSeq,
    ulong TotalMetaBlocks,
    ulong TotalDataBlocks,
    ulong ReservedMetaBlocks);

/// <summary>Room in a volume, as its users see it: what is kept in reserve is not free to them.</summary>
/// <param name="TotalDataBlocks">Blocks of 4 KiB of the data device.</param>
/// <param name="FreeDataBlocks">Of these, blocks that no file has.</param>
/// <param name="TotalMetaBlocks">Blocks of 64 KiB of the metadata device.</param>
/// <param name="FreeMetaBlocks">Of these, blocks that files and attributes may take.</param>
/// <param name="Inodes">Files, directories and others that exist.</param>
public readonly record struct VolumeSpace(
    ulong TotalDataBlocks, ulong FreeDataBlocks, ulong TotalMetaBlocks, ulong FreeMetaBlocks, ulong Inodes)
{
    /// <summary>Blocks of 4 KiB that can be written: none while there is no metadata for them.</summary>
    public ulong AvailableDataBlocks => FreeMetaBlocks == 0 ? 0 : FreeDataBlocks;
}

/// <content>Space, and where files lie.</content>
public sealed partial class FileSystem
{
    /// <summary>The number of this mount; any thread.</summary>
    public ulong Rid
    {
        get
        {
            lock (_mount.Gate)
                return _mount.Transaction.Rid;
        }
    }

    /// <summary>Free and total counts: of the last commit, plus this mount's data blocks and inodes since.
    /// </summary>
    public ValueTask<(FsError Error, WireStatFs Counts)> StatFsAsync(CancellationToken cancellationToken)
    {
        _mount.Counters.Add(Counter.Statfs);
        return _mount.Transaction.StatFsAsync(cancellationToken);
    }

    /// <summary>Room for files.</summary>
    /// <returns>None and the room; Corrupt, Io.</returns>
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

    /// <summary>Totals of the volume, and how far it is durable (archive §9.10).</summary>
    /// <returns>None and the status; Corrupt, Io.</returns>
    public async ValueTask<(FsError Error, VolumeStatus Status)> GetStatusAsync(CancellationToken cancellationToken)
    {
        var (error, committed) = await GetCommittedSeqAsync(cancellationToken);
        if (error != FsError.None)
            return (error, default);
        (error, var super) = await _mount.Weak.ReadSuperAsync(cancellationToken);
        if (error != FsError.None)
            return (error, default);

        // Only the leader knows of other mounts.
        return (FsError.None, new VolumeStatus(
            _runner.Volume.Fsid,
            Rid,
            committed,
            super.TotalMetaBlocks,
            super.TotalDataBlocks,
            MetaReserve.Of(super.TotalMetaBlocks, 1)));
    }

    /// <summary>Grows the volume on devices that are larger than it (archive §9.11).</summary>
    /// <param name="totalMetaBlocks">Blocks of 64 KiB; 0 or the present number: unchanged.</param>
    /// <param name="totalDataBlocks">Blocks of 4 KiB; 0 or the present number: unchanged.</param>
    /// <param name="cancellationToken">Ends the wait, not the growth.</param>
    /// <returns>None; Invalid for less than now, or beyond a device; NoSpace, Io.</returns>
    public ValueTask<FsError> ResizeAsync(
        ulong totalMetaBlocks, ulong totalDataBlocks, CancellationToken cancellationToken) =>
        _mount.Leader.ResizeDevicesAsync(
            new WireResize { TotalMetaBlocks = totalMetaBlocks, TotalDataBlocks = totalDataBlocks },
            cancellationToken);

    /// <summary>Tells both devices which blocks are free, so that they need not keep them.</summary>
    /// <returns>None and the bytes of these blocks that took room; Unsupported when devices or nodes cannot do that;
    /// Cancelled, Isolated, Corrupt, Io.</returns>
    public ValueTask<(FsError Error, long Bytes)> TrimAsync(CancellationToken cancellationToken) =>
        _mount.Trim?.Invoke(cancellationToken) ?? new((FsError.Unsupported, 0));

    /// <summary>Lists whoever holds free blocks, as of the last commit (archive §9.10).</summary>
    /// <param name="details">Receives an entry for every allocator; emptied first.</param>
    /// <param name="cancellationToken">Ends a wait.</param>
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

    /// <summary>Lists a file's extents in a range, whole ones (engine §8.8).</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="offset">First byte.</param>
    /// <param name="length">Bytes, at least 1.</param>
    /// <param name="extents">Receives extents, in units of 4 KiB; emptied first.</param>
    /// <param name="limit">Extents at most.</param>
    /// <param name="cancellationToken">Ends a wait.</param>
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

    /// <summary>Takes an inode into use by its number, until <see cref="Close"/> (engine §6.9).</summary>
    /// <returns>None and the inode; NotFound, also for one that has no link any more; Corrupt, Io.</returns>
    public async ValueTask<(FsError Error, InodeItem Item)> OpenByHandleAsync(
        ulong ino, CancellationToken cancellationToken)
    {
        var (error, done) = await _runner.RunAsync(
            new OpenByHandleOperation(ino, _mount.OpenInodes), cancellationToken);
        return (error, done.Item);
    }

    /// <summary>Like <see cref="OpenByHandleAsync"/>, but also accepts an unlinked file that is open on this mount and
    /// whose offline data a process has waited for.</summary>
    public async ValueTask<(FsError Error, InodeItem Item)> OpenForAgentAsync(
        ulong ino, CancellationToken cancellationToken)
    {
        var (error, done) = await _runner.RunAsync(
            new OpenByHandleOperation(ino, _mount.OpenInodes, _mount.Data.Waiters), cancellationToken);
        return (error, done.Item);
    }
}
