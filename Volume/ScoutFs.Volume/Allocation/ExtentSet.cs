using System.Collections.Generic;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Allocation;

/// <summary>A sorted set of non-overlapping extents that coalesces adjacent ones.</summary>
public sealed class ExtentSet
{
    private readonly List<FreeExtent> _extents = [];

    /// <summary>The number of extents after coalescing.</summary>
    public int Count => _extents.Count;

    /// <summary>The extent at a position in ascending order.</summary>
    public FreeExtent this[int index] => _extents[index];

    /// <summary>Adds an extent, which must not overlap the set.</summary>
    public void Add(in FreeExtent extent)
    {
        int next = FindNext(extent.Start);
        bool isAfter = next > 0 && _extents[next - 1].End == extent.Start;
        bool isBefore = next < _extents.Count && _extents[next].Start == extent.End;
        if (isAfter && isBefore)
        {
            _extents[next - 1] = Join(_extents[next - 1], _extents[next]);
            _extents.RemoveAt(next);
        }
        else if (isAfter)
        {
            _extents[next - 1] = Join(_extents[next - 1], extent);
        }
        else if (isBefore)
        {
            _extents[next] = Join(extent, _extents[next]);
        }
        else
        {
            _extents.Insert(next, extent);
        }
    }

    /// <summary>Removes an extent that the set contains.</summary>
    public void Remove(in FreeExtent extent)
    {
        Invariant.Require(Contains(extent));
        int index = FindNext(extent.Start + 1) - 1;
        var whole = _extents[index];
        _extents.RemoveAt(index);
        if (whole.End > extent.End)
            _extents.Insert(index, new FreeExtent(extent.End, whole.End - extent.End));
        if (whole.Start < extent.Start)
            _extents.Insert(index, whole with { Count = extent.Start - whole.Start });
    }

    /// <summary>Whether the set contains every block of an extent.</summary>
    public bool Contains(in FreeExtent extent)
    {
        int next = FindNext(extent.Start + 1);
        return next > 0 && _extents[next - 1].End >= extent.End;
    }

    /// <summary>Removes all extents.</summary>
    public void Clear() => _extents.Clear();

    /// <summary>Enumerates the extents in ascending order.</summary>
    public List<FreeExtent>.Enumerator GetEnumerator() => _extents.GetEnumerator();

    private static FreeExtent Join(in FreeExtent first, in FreeExtent second) =>
        new(first.Start, second.End - first.Start);

    // Returns the index of the first extent that starts at or after the block.
    private int FindNext(ulong block)
    {
        int low = 0;
        for (int high = _extents.Count; low < high;)
        {
            int middle = (low + high) / 2;
            if (_extents[middle].Start < block)
                low = middle + 1;
            else
                high = middle;
        }

        return low;
    }
}
