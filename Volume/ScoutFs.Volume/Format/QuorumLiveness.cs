using System;
using System.Collections.Generic;
using System.Linq;

namespace ScoutFs.Volume.Format;

/// <summary>Determines from the quorum blocks which members may still be running (format §5).</summary>
/// <remarks>
/// <para>A member that crashes leaves a block with a BEGIN but no END, and only the next mount in the same slot may
/// write that block. A leader's FENCE event of a later term shows that the member is dead, because a running member
/// would have learned of that term and written it to its own block. A member that cannot receive messages keeps its
/// mounted client item until it is fenced.</para>
/// <para>A member that is fenced within a term looks like one that is about to join, so its leader names it in the
/// <see cref="ReclaimedBlock"/>.</para>
/// <para>Thread-safe.</para>
/// </remarks>
public static class QuorumLiveness
{
    /// <summary>Returns the highest term of a block's events, or 0 if the block was never used.</summary>
    public static ulong MaxTerm(in QuorumBlock block)
    {
        ulong max = 0;
        for (int kind = 0; kind <= (int)QuorumEventKind.End; kind++)
        {
            if (block.Events[kind].Rid != 0)
                max = Math.Max(max, block.Events[kind].Term);
        }

        return max;
    }

    /// <summary>Returns the latest term whose leader has fenced all earlier leaders, or 0 if there is none.</summary>
    /// <param name="blocks">The blocks of all configured slots.</param>
    public static ulong FencedTerm(IEnumerable<QuorumBlock> blocks) => blocks
        .Select(block => block.Events[(int)QuorumEventKind.Fence].Term.Value)
        .DefaultIfEmpty()
        .Max();

    /// <summary>Whether the slot's last mount was neither cleanly unmounted nor is known to be dead.</summary>
    /// <param name="block">The slot's block.</param>
    /// <param name="fencedTerm">See <see cref="FencedTerm"/>.</param>
    /// <param name="reclaimed">The volume's reclaimed slots block.</param>
    public static bool MayLive(in QuorumBlock block, ulong fencedTerm, in ReclaimedBlock reclaimed) =>
        IsTaken(block) && MaxTerm(block) >= fencedTerm && !IsReclaimed(block, reclaimed);

    /// <summary>Whether the slot's last mount has not been cleanly unmounted.</summary>
    public static bool IsTaken(in QuorumBlock block) =>
        block.Events[(int)QuorumEventKind.Begin].WriteNr.Value > block.Events[(int)QuorumEventKind.End].WriteNr.Value;

    // Any later write to the quorum block invalidates the entry, because it shows that a mount is running.
    private static bool IsReclaimed(in QuorumBlock block, in ReclaimedBlock reclaimed)
    {
        ulong rid = block.Events[(int)QuorumEventKind.Begin].Rid;
        foreach (var slot in reclaimed.Slots)
        {
            if (rid != 0 && slot.Rid == rid && slot.WriteNr == block.WriteNr)
                return true;
        }

        return false;
    }
}
