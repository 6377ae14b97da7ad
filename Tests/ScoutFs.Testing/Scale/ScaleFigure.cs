using System;
using System.Collections.Generic;

namespace ScoutFs.Testing.Scale;

/// <summary>The cost of one operation at one size, and how much it may grow with the size.</summary>
/// <param name="Operation">What was measured.</param>
/// <param name="Cost">Per operation.</param>
/// <param name="Blocks">Blocks that it may read, and blocks that it may write, for each step of growth: one more level
/// of the btrees, or one more mount.</param>
/// <param name="IsCached">Its CPU time may grow by at most half, whatever the size.</param>
public sealed record ScaleFigure(string Operation, Cost Cost, double Blocks, bool IsCached = false)
{
    // Periodic commits and polls fall into some measurements and not into others.
    private const double NoiseBlocks = 0.05;

    /// <summary>Blocks that it may read and write in addition at any larger size.</summary>
    public double BlocksOnce { get; init; }

    /// <summary>Describes each bound that this figure exceeds.</summary>
    /// <param name="smallest">The same operation at the smallest size.</param>
    /// <param name="steps">Steps of growth since that size.</param>
    /// <param name="isTimed">Whether CPU times are meaningful: the process is warmed up and does nothing else.</param>
    public IEnumerable<string> Violations(ScaleFigure smallest, int steps, bool isTimed)
    {
        double extra = (steps * Blocks) + BlocksOnce + NoiseBlocks;
        (string What, double Value, double Bound)[] bounds =
        [
            ("blocks read", Cost.Reads, smallest.Cost.Reads + extra),
            ("blocks written", Cost.Writes, (smallest.Cost.Writes * 1.1) + extra),
            ("µs of CPU", isTimed && IsCached ? Cost.CpuMicroseconds : 0, smallest.Cost.CpuMicroseconds * 1.5),
        ];
        foreach (var (what, value, bound) in bounds)
        {
            if (value > bound)
                yield return FormattableString.Invariant($"{Operation}: {value:f2} {what}; the bound is {bound:f2}");
        }
    }
}
