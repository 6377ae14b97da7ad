using System.Collections.Generic;
using System.Linq;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Runtime.Wire;
using ScoutFs.Volume.Format;

namespace ScoutFs.Cluster.Runtime.Fencing;

/// <summary>The hosts of a volume that a leader may have to fence.</summary>
public static class FenceTargets
{
    /// <summary>Lists each address of a quorum slot or a mount once, in order, with its latest mount.</summary>
    public static FenceTarget[] Of(IEnumerable<QuorumSlot> slots, IEnumerable<VolumeHolder> holders) =>
    [
        .. holders.Where(static holder => holder.Address != 0).OrderByDescending(static holder => holder.Time)
            .Select(static holder => new FenceTarget { Address = holder.Address, Rid = holder.Rid })
            .Concat(slots.Select(static slot => new FenceTarget { Address = slot.Address }))
            .DistinctBy(static target => target.Address).OrderBy(static target => target.Address),
    ];
}
