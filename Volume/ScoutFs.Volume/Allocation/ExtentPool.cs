using System;
using System.Collections.Generic;
using System.Numerics;
using ScoutFs.Volume.Format;

namespace ScoutFs.Volume.Allocation;

/// <summary>A few free extents in memory, and the choice among them.</summary>
internal sealed class ExtentPool
{
    private readonly List<FreeExtent> _extents = [];

    /// <summary>The extents. A change invalidates their indexes.</summary>
    public IReadOnlyList<FreeExtent> Extents => _extents;

    /// <summary>The sum of their lengths.</summary>
    public ulong Blocks { get; private set; }

    /// <summary>Rates an extent's length for a need; lower is better. Its size class counts if it is long enough.
    /// </summary>
    public static int RankOf(ulong count, ulong need) => count >= need
        ? (int)Keys.FreeOrder(Math.Min(count, ExtentAllocator.LargeBlocks))
        : BitOperations.LeadingZeroCount(count);

    /// <summary>Adds an extent, and merges it with its neighbors.</summary>
    public void Add(FreeExtent extent)
    {
        Blocks += extent.Count;
        for (int i = _extents.Count - 1; i >= 0; i--)
        {
            var other = _extents[i];
            if (other.End != extent.Start && extent.End != other.Start)
                continue;
            extent = new FreeExtent(Math.Min(other.Start, extent.Start), other.Count + extent.Count);
            _extents.RemoveAt(i);
        }

        if (extent.Count > 0)
            _extents.Add(extent);
    }

    /// <summary>The index of the extent that starts at a block; otherwise of the shortest one that is long enough, or
    /// of the longest. The pool must not be empty.</summary>
    public int Choose(ulong need, ulong goal = 0)
    {
        int best = 0;
        for (int i = 0; i < _extents.Count; i++)
        {
            if (_extents[i].Start == goal)
                return i;
            if (ExtentAllocator.FitsBetter(_extents[i], _extents[best], need))
                best = i;
        }

        return best;
    }

    /// <summary>Takes up to a number of blocks from the front of an extent.</summary>
    public FreeExtent TakeFront(int index, ulong want)
    {
        var source = _extents[index];
        ulong count = Math.Min(want, source.Count);
        Blocks -= count;
        if (count == source.Count)
            _extents.RemoveAt(index);
        else
            _extents[index] = new FreeExtent(source.Start + count, source.Count - count);
        return source with { Count = count };
    }

    /// <summary>Removes all extents.</summary>
    public void Clear()
    {
        _extents.Clear();
        Blocks = 0;
    }
}
