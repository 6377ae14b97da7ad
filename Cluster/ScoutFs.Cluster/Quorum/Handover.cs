using ScoutFs.Volume.Format;

namespace ScoutFs.Cluster.Quorum;

/// <summary>A transfer of leadership, as the former leader records it in its STOP event (format §5).</summary>
/// <param name="From">The former leader's slot.</param>
/// <param name="To">The successor's slot.</param>
/// <param name="Term">The term that has ended.</param>
public readonly record struct Handover(int From, int To, ulong Term)
{
    // The marker's two lowest bits identify the kind of node.
    private const int SlotShift = 2;

    /// <summary>Adds a successor's slot, or -1 for none, to the marker of a STOP event.</summary>
    internal static uint Mark(uint marker, int successor) => marker ^ ((uint)(successor + 1) << SlotShift);

    /// <summary>Reads the last STOP event of a slot; null if it names no successor.</summary>
    internal static Handover? Of(int slot, in QuorumBlock block)
    {
        var stop = QuorumSnapshot.Event(block, QuorumEventKind.Stop);
        uint marker = QuorumEvent.MarkOf(stop.Rid, isStandalone: false);
        int successor = (int)((stop.Pad.Value ^ marker) >> SlotShift) - 1;
        return successor is >= 0 and < FormatConstants.QuorumSlots && stop.Pad == Mark(marker, successor)
            ? new(slot, successor, stop.Term)
            : null;
    }
}
