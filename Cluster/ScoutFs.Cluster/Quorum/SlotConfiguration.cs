using System.Collections.Generic;
using System.Linq;
using ScoutFs.Volume.Format;

namespace ScoutFs.Cluster.Quorum;

/// <summary>One version of a volume's quorum slots.</summary>
internal sealed class SlotConfiguration(QuorumConfig config)
{
    /// <summary>Increases with each change.</summary>
    public ulong Version { get; } = config.Version;

    /// <summary>The slots, ascending.</summary>
    public IReadOnlyList<QuorumSlot> Slots { get; } = QuorumSlot.Of(config);

    /// <summary>Bit n: there is a slot n.</summary>
    public ushort Mask { get; } = QuorumSlot.MaskOf(config);

    /// <summary>Whether a superblock has this version.</summary>
    public bool IsIn(in SuperBlock super) =>
        super.QuorumConfig.Version == Version && Slots.SequenceEqual(QuorumSlot.Of(super.QuorumConfig));
}
