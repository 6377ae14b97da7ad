using System.Collections.Generic;
using ScoutFs.Volume.Forest;
using ScoutFs.Volume.Format;

namespace ScoutFs.Volume.Offline.Repair.Source;

/// <summary>The key ranges of one item tree whose blocks are lost.</summary>
internal sealed class TreeGaps
{
    // Ascending and disjoint.
    private List<(KeyRange Range, bool IsParent)> _gaps = [];

    /// <summary>The tree's items all have a greater seq.</summary>
    public ulong FloorSeq { get; init; }

    /// <summary>The tree's items have no greater seq.</summary>
    public ulong MaxSeq { get; init; } = ulong.MaxValue;

    /// <summary>The bloom block of a log tree; null if there is none to rule keys out.</summary>
    public byte[]? Bloom { get; set; }

    /// <summary>Whether nothing is lost.</summary>
    public bool IsEmpty => _gaps.Count == 0;

    /// <summary>Whether a parent is lost, whose leaves may still exist.</summary>
    public bool HasLostParent => _gaps.Exists(static gap => gap.IsParent);

    /// <summary>Adds the range of a lost block, above all others.</summary>
    public void Add(in KeyRange range, bool isParent) => _gaps.Add((range, isParent));

    /// <summary>Whether a range overlaps a gap.</summary>
    public bool Overlaps(in KeyRange range) => Find(range) >= 0;

    /// <summary>Whether a range is inside that of a lost parent.</summary>
    public bool IsBelowLostParent(in KeyRange range) =>
        Find(range) is >= 0 and int at && _gaps[at].IsParent && _gaps[at].Range.Contains(range);

    /// <summary>Whether a lost block may have had an item in a range that lies within one lock's range.</summary>
    public bool MayHold(in KeyRange range) =>
        Overlaps(range) && (Bloom is null || new BloomProbe(Keys.LockStart(range.First)).MayBeIn(Bloom));

    /// <summary>Removes the gaps of lost parents, because all their leaves were found.</summary>
    public void CloseParents() => _gaps.RemoveAll(static gap => gap.IsParent);

    /// <summary>Removes the ranges of found leaves, which are ascending, disjoint and each inside a gap.</summary>
    public void Narrow(Queue<KeyRange> queue)
    {
        var narrowed = new List<(KeyRange Range, bool IsParent)>();
        foreach (var (range, isParent) in _gaps)
        {
            var first = range.First;
            bool isUsedUp = false;
            while (queue.TryPeek(out var leaf) && range.Contains(leaf))
            {
                _ = queue.Dequeue();
                if (first < leaf.First)
                    narrowed.Add((new KeyRange(first, leaf.First.Previous()), isParent));
                (first, isUsedUp) = (leaf.Last.Next(), leaf.Last == range.Last);
            }

            if (!isUsedUp)
                narrowed.Add((new KeyRange(first, range.Last), isParent));
        }

        _ = narrowed.RemoveAll(static gap => gap.Range.First > gap.Range.Last);
        _gaps = narrowed;
    }

    private int Find(in KeyRange range)
    {
        int low = 0;
        for (int high = _gaps.Count; low < high;)
        {
            int middle = (low + high) / 2;
            if (_gaps[middle].Range.Last < range.First)
                low = middle + 1;
            else
                high = middle;
        }

        return low < _gaps.Count && _gaps[low].Range.First <= range.Last ? low : -1;
    }
}
