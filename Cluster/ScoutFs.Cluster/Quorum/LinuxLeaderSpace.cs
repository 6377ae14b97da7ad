using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Allocation;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Quorum;

/// <summary>Checks that a volume has the free metadata space that a kernel-module leader needs. A user-mode leader
/// needs less, so a shortage would otherwise show only after a failover.</summary>
public static class LinuxLeaderSpace
{
    private const long CacheBytes = 4L << 20;
    private const int MaxAttempts = 20;

    /// <summary>Checks the last commit, without a lock. Other nodes may have the volume mounted.</summary>
    /// <returns>A warning; empty if there is enough space, or no kernel-module node can become the leader.</returns>
    /// <exception cref="VolumeException">The volume cannot be read.</exception>
    public static async ValueTask<string> FindShortageAsync(IBlockDevice meta, CancellationToken cancellationToken)
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                return await ReadOnceAsync(meta, cancellationToken);
            }
            catch (VolumeException exception)
                when (exception.Error is FsError.Stale or FsError.Corrupt && attempt < MaxAttempts)
            {
                // A busy leader reuses the blocks that are being read.
            }
        }
    }

    private static async ValueTask<string> ReadOnceAsync(IBlockDevice meta, CancellationToken cancellationToken)
    {
        if (await LinuxNodes.ReadAsync(meta, cancellationToken) is not { Allowed: { IsEmpty: false } allowed })
            return "";
        using var volume = await OfflineVolume.OpenAsync(meta, data: null, CacheBytes, cancellationToken);
        var super = volume.Super;
        uint[] voters = [.. QuorumSlot.Of(super.QuorumConfig).Select(static slot => slot.Address)];
        if (!allowed.Overlaps(voters))
            return "";
        ulong free = 0;
        for (int i = 0; i < 2; i++)
            free += super.MetaAlloc[i].TotalLen + super.ServerMetaAvail[i].TotalNr + super.ServerMetaFreed[i].TotalNr;
        foreach (var log in volume.Roots.Logs)
            free += log.MetaAvail.TotalNr + log.MetaFreed.TotalNr;

        // Every slot and every allowed host is expected to mount.
        int recorded = (await RecordedClients.CountAsync(meta, cancellationToken))?.All ?? 0;
        int mounts = Math.Max(recorded, voters.Length + allowed.Except(voters).Count);
        ulong needed = MetaReserve.LinuxFreeBlocksOf(mounts);
        return free >= needed
            ? ""
            : $"The metadata device {meta.Name} has {TextOf(free)} free, but a kernel-module leader needs "
                + $"{TextOf(needed)} for {mounts} {(mounts == 1 ? "mount" : "mounts")}. If such a node is elected, "
                + "creating files can fail with ENOSPC, or all nodes can hang. Grow the metadata device, or mount the "
                + "kernel-module nodes without a quorum slot.";
    }

    private static string TextOf(ulong blocks) => SizeText.Of(blocks * FormatConstants.LargeBlockBytes);
}
