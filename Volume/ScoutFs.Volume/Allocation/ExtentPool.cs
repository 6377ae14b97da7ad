using System;

namespace ScoutFs.Volume.Allocation;

/// <summary>A few free extents in memory, and the choice among them.</summary>
internal sealed class ExtentPool
{
    private readonly ExtentSet _extents = new();

    /// <summary>The number of extents.</summary>
    public int Count => _extents.Count;

    /// <summary>The sum of their lengths.</summary>
    public ulong Blocks { get; private set; }

    /// <summary>An extent. A change invalidates the indexes.</summary>
    public FreeExtent this[int index] => _extents[index];

    /// <summary>Adds an extent, and merges it with its neighbors.</summary>
    public void Add(FreeExtent extent)
    {
        Blocks += extent.Count;
        if (extent.Count > 0)
            _extents.Add(extent);
    }

    /// <summary>The index of the extent that starts at a block; otherwise of the one that fits best.
    /// The pool must not be empty.</summary>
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
        var taken = _extents[index] with { Count = Math.Min(want, _extents[index].Count) };
        Blocks -= taken.Count;
        _extents.Remove(taken);
        return taken;
    }

    /// <summary>Removes all extents.</summary>
    public void Clear()
    {
        _extents.Clear();
        Blocks = 0;
    }
}
