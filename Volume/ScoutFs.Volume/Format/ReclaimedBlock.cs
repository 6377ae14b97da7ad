using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Format;

/// <summary>The last mount of one quorum slot that a leader fenced and reclaimed (format §5).</summary>
[OnDisk(16)]
[StructLayout(LayoutKind.Sequential, Pack = 1)]
public struct ReclaimedSlot
{
    /// <summary>The mount's rid; 0: none.</summary>
    [At(0)]
    public Le64 Rid;

    /// <summary>The write_nr of the slot's quorum block after the mount was reclaimed.</summary>
    [At(8)]
    public Le64 WriteNr;
}

/// <summary>One entry for each quorum slot.</summary>
[InlineArray(FormatConstants.QuorumSlots)]
public struct ReclaimedSlotArray
{
    private ReclaimedSlot _element0;
}

/// <summary>Reclaimed slots block: the start of small block 8, then zeros (format §5).</summary>
[OnDisk(272)]
[StructLayout(LayoutKind.Sequential, Pack = 1)]
public struct ReclaimedBlock
{
    /// <summary>Block header, magic <see cref="BlockMagic.Reclaimed"/>, seq 0.</summary>
    [At(0)]
    public BlockHeader Header;

    /// <summary>The entries, by slot number.</summary>
    [At(32)]
    public ReclaimedSlotArray Slots;
}
