using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Changes;

/// <summary>Finds kernel-module nodes among the mounts of a volume, whose records do not state their kind.</summary>
internal static class LinuxMounts
{
    /// <summary>Returns those of some addresses that have a mount which is not known to be a user-mode node; all of
    /// them if <paramref name="members"/> is null or the quorum blocks cannot be read.</summary>
    public static async Task<ImmutableSortedSet<uint>> FindAsync(
        NodeEnvironment node,
        LeaderChannel channel,
        IReadOnlyList<ClusterMember>? members,
        ImmutableSortedSet<uint> addresses,
        CancellationToken cancellationToken)
    {
        using var records = node.OpenRecords();
        var (error, snapshot) = await records.ReadAllAsync(skipUnreadable: false, cancellationToken);
        if (error != FsError.None || members is null)
            return addresses;
        var found = addresses.Clear();
        foreach (var member in members.Where(member => member.Rid != node.Rid))
        {
            var (slot, block) = snapshot.Slots.FirstOrDefault(
                one => QuorumSnapshot.Event(one.Block, QuorumEventKind.Begin).Rid == member.Rid);
            var used = addresses.Intersect([member.Address.Addr, slot.Address]);
            if (!used.IsEmpty && (slot != default ? QuorumSnapshot.HasLinux(block) : !await RespondsAsync(member.Rid)))
                found = found.Union(used);
        }

        return found;

        // Only a user-mode node responds, if only to say that it has no certificate.
        async Task<bool> RespondsAsync(ulong rid) =>
            await channel.AdministerAsync(new(AdminKind.GetName, rid), cancellationToken)
                is { IsUnsupported: false, IsTransient: false } response && response != AdminMessage.Unknown;
    }
}
