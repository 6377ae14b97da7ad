using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Leader;

/// <summary>Chooses the free data extents that a mount receives.</summary>
/// <remarks>
/// The volume option data_alloc_zone_blocks separates mounts. Extents come first from zones that only this mount uses,
/// then from vacant zones, then from anywhere, lowest blkno first.
/// </remarks>
internal static class DataPlacement
{
    /// <summary>Maximum data blocks that a mount holds after a refill: 4 GiB.</summary>
    public const ulong Target = 1048576;

    /// <summary>The configured zone size in blocks; 0: no zones.</summary>
    public static ulong ZoneBlocksOf(in VolumeOptions options) =>
        (options.SetBits & (1UL << VolumeOptions.DataAllocZoneBlocks)) == 0
            ? 0
            : options.Values[VolumeOptions.DataAllocZoneBlocks];

    /// <summary>Moves free extents to a log tree until it reaches the target or the block budget is spent.</summary>
    /// <returns>None and the log tree, which the caller stores; NoSpace; or a read error.</returns>
    public static async ValueTask<(FsError Error, LogTrees Log)> FillAsync(
        LeaderTransaction transaction, LogTrees log, ulong target, int budgetBlocks)
    {
        ulong zoneBlocks = ZoneBlocksOf(transaction.Super.VolumeOptions);
        int floor = transaction.RemainingBlocks - budgetBlocks;
        var error = FsError.None;
        if (zoneBlocks != 0)
        {
            var (exclusive, vacant) = ClassOf(transaction, log.Rid, zoneBlocks);
            (error, log) = await FillFromAsync(transaction, log, exclusive, zoneBlocks, target, floor);
            if (error == FsError.None)
                (error, log) = await FillFromAsync(transaction, log, vacant, zoneBlocks, target, floor);
        }

        while (error == FsError.None && Wants(transaction, log, target, floor))
        {
            (error, var from, var taken) = await transaction.Extents.TakeEarlyAsync(
                transaction.Super.DataAlloc, target - log.DataAvail.TotalLen, CancellationToken.None);
            transaction.Super.DataAlloc = from;
            if (taken.Count == 0)
                break;
            if (error == FsError.None)
            {
                (error, log.DataAvail) = await transaction.Extents.InsertAsync(
                    log.DataAvail, taken, CancellationToken.None);
            }
        }

        return (error, log);
    }

    /// <summary>Records the zones that contain a log tree's free extents.</summary>
    /// <returns>None and the log tree; or a read error.</returns>
    public static async ValueTask<(FsError Error, LogTrees Log)> RecordZonesAsync(
        LeaderTransaction transaction, LogTrees log)
    {
        ulong zoneBlocks = ZoneBlocksOf(transaction.Super.VolumeOptions);
        log.DataAllocZoneBlocks = zoneBlocks;
        log.DataAllocZones = default;
        if (zoneBlocks == 0)
            return (FsError.None, log);
        for (ulong blkno = FormatConstants.FirstDataBlkno; ;)
        {
            var (error, extent) = await transaction.Extents.NextAsync(log.DataAvail, blkno, CancellationToken.None);
            if (error != FsError.None || extent.Count == 0)
                return (error, log);
            ulong last = (extent.End - 1) / zoneBlocks;
            for (ulong zone = Math.Max(blkno, extent.Start) / zoneBlocks;
                zone <= last && zone < FormatConstants.DataZones;
                zone++)
            {
                SetBit(ref log.DataAllocZones, zone);
            }

            // Skip the rest of this zone: its bit is set.
            blkno = Math.Max(extent.End, (last + 1) * zoneBlocks);
        }
    }

    private static bool Wants(LeaderTransaction transaction, in LogTrees log, ulong target, int floor) =>
        log.DataAvail.TotalLen < target && transaction.Super.DataAlloc.TotalLen != 0
        && transaction.RemainingBlocks > floor;

    private static async ValueTask<(FsError Error, LogTrees Log)> FillFromAsync(
        LeaderTransaction transaction, LogTrees log, bool[] zones, ulong zoneBlocks, ulong target, int floor)
    {
        var error = FsError.None;
        for (int zone = 0; zone < zones.Length && error == FsError.None; zone++)
        {
            ulong start = Math.Max((ulong)zone * zoneBlocks, FormatConstants.FirstDataBlkno);
            ulong end = ((ulong)zone + 1) * zoneBlocks;
            while (zones[zone] && error == FsError.None && Wants(transaction, log, target, floor))
            {
                (error, var from, var taken) = await transaction.Extents.TakeWithinAsync(
                    transaction.Super.DataAlloc, start, end, target - log.DataAvail.TotalLen, CancellationToken.None);
                transaction.Super.DataAlloc = from;
                if (taken.Count == 0)
                    break;
                if (error == FsError.None)
                {
                    (error, log.DataAvail) = await transaction.Extents.InsertAsync(
                        log.DataAvail, taken, CancellationToken.None);
                }
            }
        }

        return (error, log);
    }

    // Each item records the zone size it was written with, so zones are converted through block ranges.
    private static (bool[] Exclusive, bool[] Vacant) ClassOf(
        LeaderTransaction transaction, ulong rid, ulong zoneBlocks)
    {
        ulong total = transaction.Super.TotalDataBlocks;
        int count = (int)Math.Min((total + zoneBlocks - 1) / zoneBlocks, FormatConstants.DataZones);
        var ours = new bool[count];
        var others = new bool[count];
        foreach (var log in transaction.Logs.Values)
        {
            ulong size = log.DataAllocZoneBlocks;
            for (ulong zone = 0; size != 0 && zone < FormatConstants.DataZones; zone++)
            {
                if (!HasBit(log.DataAllocZones, zone))
                    continue;
                ulong last = Math.Min((((zone + 1) * size) - 1) / zoneBlocks, (ulong)count - 1);
                for (ulong i = zone * size / zoneBlocks; i <= last; i++)
                    (log.Rid == rid ? ours : others)[i] = true;
            }
        }

        var exclusive = new bool[count];
        var vacant = new bool[count];
        for (int i = 0; i < count; i++)
        {
            exclusive[i] = ours[i] && !others[i];
            vacant[i] = !ours[i] && !others[i];
        }

        return (exclusive, vacant);
    }

    private static bool HasBit(in ZoneBitmap zones, ulong zone) =>
        (zones[(int)(zone / 8)] & (1 << (int)(zone % 8))) != 0;

    private static void SetBit(ref ZoneBitmap zones, ulong zone) =>
        zones[(int)(zone / 8)] |= (byte)(1 << (int)(zone % 8));
}
