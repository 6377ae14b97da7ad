using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Runtime.Security;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Clusters;

/// <summary>The cluster configuration of a volume, read without mounting it.</summary>
/// <param name="Fsid">The volume.</param>
/// <param name="Slots">Its quorum slots.</param>
/// <param name="Taken">The slots that have a node, which may have crashed.</param>
/// <param name="Settings">The cluster-wide mount options.</param>
/// <param name="Secret">The encrypted <see cref="JoinSecret"/>; null: <c>cluster init</c> has not run.</param>
internal sealed record ClusterVolume(
    ulong Fsid, IReadOnlyList<QuorumSlot> Slots, IReadOnlyList<QuorumSlot> Taken, ClusterSettings Settings,
    byte[]? Secret)
{
    /// <summary>Any <see cref="Secret"/> comes from the backup, because its xattr does not exist.</summary>
    public bool IsSecretRemoved { get; private init; }

    /// <summary>Reads the volume.</summary>
    /// <exception cref="VolumeException">The devices do not hold one volume, or cannot be read.</exception>
    public static async Task<ClusterVolume> ReadAsync(ClusterRequest request, CancellationToken cancellationToken)
    {
        await using var meta = await request.OpenDevice(request.Meta, cancellationToken);
        await using var data = await request.OpenDevice(request.Data, cancellationToken);
        var super = await OfflineVolume.ReadSupersAsync(
            meta, data, AlignedBuffer.Create(FormatConstants.SmallBlockBytes), cancellationToken);
        using var records = new QuorumRecords(meta, super);
        var (error, snapshot) = await records.ReadAllAsync(skipUnreadable: true, cancellationToken);
        if (error != FsError.None)
            throw new VolumeException(error, $"The quorum blocks cannot be read: {FsErrorTable.TextOf(error)}.");
        var taken = new List<QuorumSlot>();
        foreach (var (slot, block) in snapshot.Slots)
        {
            if (QuorumSnapshot.HasNode(block) || QuorumSnapshot.HasLinux(block))
                taken.Add(slot);
        }

        var settings = await SecuritySettings.ReadAsync(meta, cancellationToken);
        return new ClusterVolume(
            super.Header.Fsid,
            QuorumSlot.Of(super.QuorumConfig),
            taken,
            ClusterSettings.From(settings),
            settings.ValueOf(JoinSecret.XattrName))
        {
            IsSecretRemoved = settings.Stored.Find(JoinSecret.XattrName) is null,
        };
    }

    /// <summary>How many more quorum members must start before a leader can be elected.</summary>
    /// <param name="own">The slots of this host, which count as started.</param>
    public int CountMissing(IEnumerable<QuorumSlot> own) => int.Max(
        0, QuorumMember.VotesNeeded((ushort)Slots.Sum(static slot => 1 << slot.Nr)) - Taken.Union(own).Count());
}
