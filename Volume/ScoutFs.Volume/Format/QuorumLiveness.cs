using System;
using System.Collections.Generic;
using System.Linq;

namespace ScoutFs.Volume.Format;

/// <summary>Tells from quorum blocks which members may still live (format §5).</summary>
/// <remarks>
/// <para>A member that died leaves a block that says it has begun and not ended, and only the next mount of the same
/// slot may write that block. A leader's FENCE of a later term speaks for it: a member that lives hears of that term
/// and writes it into its own block. One that can hear nothing has an item among the mounted clients, until it was
/// fenced.</para>
/// <para>Contract: pure, any thread.</para>
/// </remarks>
public static class QuorumLiveness
{
    /// <summary>The greatest term of a block's events; 0: it was never used.</summary>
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

    /// <summary>The last term whose leader had all earlier ones fenced; 0: none.</summary>
    /// <param name="blocks">Of all configured slots.</param>
    public static ulong FencedTerm(IEnumerable<QuorumBlock> blocks) => blocks
        .Select(block => block.Events[(int)QuorumEventKind.Fence].Term.Value)
        .DefaultIfEmpty()
        .Max();

    /// <summary>Whether the last mount of a slot has neither ended cleanly nor is known dead.</summary>
    /// <param name="block">The slot's block.</param>
    /// <param name="fencedTerm">See <see cref="FencedTerm"/>.</param>
    public static bool MayLive(in QuorumBlock block, ulong fencedTerm) =>
        IsTaken(block) && MaxTerm(block) >= fencedTerm;

    /// <summary>Whether the last mount of a slot has not ended cleanly.</summary>
    public static bool IsTaken(in QuorumBlock block) =>
        block.Events[(int)QuorumEventKind.Begin].WriteNr.Value > block.Events[(int)QuorumEventKind.End].WriteNr.Value;
}
