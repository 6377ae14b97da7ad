using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Liveness;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Runtime.Liveness;

/// <summary>What one device, of unknown role and possibly corrupt, records about the mounts that use it.</summary>
/// <param name="Device">The device.</param>
/// <param name="Fsid">Its volume; 0 if it has no valid super block.</param>
/// <param name="Heartbeat">Its last heartbeat; null if there is none.</param>
/// <param name="Use">The holders that it records; null unless it has quorum blocks.</param>
internal sealed record DeviceEvidence(IBlockDevice Device, ulong Fsid, HeartbeatBlock? Heartbeat, VolumeHolders? Use)
{
    /// <summary>The recorded holders.</summary>
    public IReadOnlyList<VolumeHolder> Holders => Use?.Holders ?? [];

    /// <summary>Reads a device. Unreadable blocks are no evidence, or a repair could never start.</summary>
    /// <param name="device">The device.</param>
    /// <param name="other">The volume's other device, whose super block lists the slots if this one's is lost.</param>
    /// <param name="cancellationToken">Cancels the reads.</param>
    public static async Task<DeviceEvidence> ReadAsync(
        IBlockDevice device, IBlockDevice? other, CancellationToken cancellationToken)
    {
        var (error, super, _) = await SmallBlocks.ReadSuperAsync(device, cancellationToken);
        bool hasSuper = error == FsError.None;
        ulong fsid = hasSuper ? super.Header.Fsid.Value : 0;
        var heartbeat = await DiskHeartbeat.ReadAsync(device, fsid, cancellationToken);
        if (!hasSuper && other is not null)
            (error, super, _) = await SmallBlocks.ReadSuperAsync(other, cancellationToken);
        VolumeHolders? use = null;
        if (error == FsError.None && (!hasSuper || (super.Flags & SuperBlock.FlagMeta) != 0))
        {
            use = (await StandaloneOwnership.InspectAsync(device, cancellationToken)).Use
                ?? await ReadMembersAsync(device, super, cancellationToken);
        }

        cancellationToken.ThrowIfCancellationRequested();
        return new(device, fsid, heartbeat, use);
    }

    /// <summary>Reads the counters that each commit and each quorum event advance; null for an unreadable block.
    /// </summary>
    public async Task<ulong?[]> ReadWriteCountsAsync(CancellationToken cancellationToken)
    {
        var counts = new List<ulong?>();
        if (Fsid != 0)
        {
            var super = await SmallBlocks.FindAsync<BlockHeader>(
                Device, BlockMagic.Super, FormatConstants.SuperBlkno, 0, cancellationToken);
            counts.Add(super?.Seq.Value);
        }

        foreach (int slot in Use?.Quorum.Slots.Select(static slot => slot.Slot.Nr) ?? [])
        {
            var block = await SmallBlocks.FindAsync<QuorumBlock>(
                Device, BlockMagic.Quorum, FormatConstants.QuorumBlkno + (ulong)slot, 0, cancellationToken);
            counts.Add(block?.WriteNr.Value);
        }

        return [.. counts];
    }

    private static async Task<VolumeHolders> ReadMembersAsync(
        IBlockDevice meta, SuperBlock super, CancellationToken cancellationToken)
    {
        using var records = new QuorumRecords(meta, super);
        var (_, quorum) = await records.ReadAllAsync(skipUnreadable: true, cancellationToken);
        var reclaimed = await SmallBlocks.ReadReclaimedAsync(meta, super.Header.Fsid, cancellationToken);
        return VolumeHolders.Of(quorum, [], reclaimed) with { IsComplete = false };
    }
}
