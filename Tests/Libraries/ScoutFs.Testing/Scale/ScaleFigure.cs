using System;
using System.Collections.Generic;

namespace ScoutFs.Testing.Scale;

/// <summary>The cost of one operation at one size, and a model of how that cost depends on the size.</summary>
/// <remarks>A larger size may cost what the smallest does, times the growth of <see cref="Units"/>, plus the growth of
/// <see cref="Blocks"/>, plus <see cref="ChanceBlocks"/>. That applies to reads and to writes.</remarks>
/// <param name="Operation">What was measured.</param>
/// <param name="Cost">The mean per operation.</param>
public sealed record ScaleFigure(string Operation, Cost Cost)
{
    // Allows for rounding only.
    private const double Epsilon = 1e-6;

    /// <summary>The blocks that the size explains, such as paths times btree levels. Only differences count.</summary>
    public double Blocks { get; init; }

    /// <summary>What the whole cost may be proportional to, such as the number of mounts.</summary>
    public double Units { get; init; } = 1;

    /// <summary>Blocks that chance may add to the mean, but not to <see cref="MedianReads"/>.</summary>
    public double ChanceBlocks { get; init; }

    /// <summary>The median of blocks read, for an operation that was repeated at random places.</summary>
    public double? MedianReads { get; init; }

    /// <summary>Blocks that it may read in addition, because it is known to grow faster than the size.</summary>
    public double ExcessReads { get; init; }

    /// <summary>Describes each bound that this figure exceeds.</summary>
    /// <param name="smallest">The same operation at the smallest size.</param>
    public IEnumerable<string> Violations(ScaleFigure smallest)
    {
        (string What, double? Value, double? Bound)[] bounds =
        [
            ("blocks read", Cost.Reads, Grown(smallest.Cost.Reads) + ChanceBlocks + ExcessReads),
            ("blocks written", Cost.Writes, Grown(smallest.Cost.Writes) + ChanceBlocks),
            ("blocks read at the median", MedianReads, Grown(smallest.MedianReads)),
        ];
        foreach (var (what, value, bound) in bounds)
        {
            if (value > bound + Epsilon)
                yield return FormattableString.Invariant($"{Operation}: {value:f3} {what}; the bound is {bound:f3}");
        }

        double? Grown(double? blocks) => (blocks * Units / smallest.Units) + Blocks - smallest.Blocks;
    }
}
