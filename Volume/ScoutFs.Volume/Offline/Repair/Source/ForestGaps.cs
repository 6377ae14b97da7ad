using System;
using System.Collections.Generic;
using System.Linq;
using ScoutFs.Volume.Format;

namespace ScoutFs.Volume.Offline.Repair.Source;

/// <summary>The keys about which the readable blocks of the forest may not tell the truth.</summary>
/// <remarks>A gap in the fs root hides items. A gap in a log tree hides newer versions and deletions, so it also casts
/// doubt on readable items of other trees.</remarks>
internal sealed class ForestGaps
{
    /// <summary>The gaps of the fs root.</summary>
    public TreeGaps Fs { get; } = new();

    /// <summary>The gaps of each log tree that has any.</summary>
    public List<TreeGaps> Logs { get; } = [];

    /// <summary>The ranges of leaves in which a bit was corrected.</summary>
    public List<KeyRange> Corrected { get; } = [];

    /// <summary>Whether no key is in doubt.</summary>
    public bool IsEmpty => Fs.IsEmpty && Logs.Count == 0;

    /// <summary>The gaps of all trees.</summary>
    public IEnumerable<TreeGaps> Trees => Logs.Prepend(Fs);

    /// <summary>Whether a range overlaps a gap of any tree.</summary>
    public bool Overlaps(in KeyRange range)
    {
        foreach (var log in Logs)
        {
            if (log.Overlaps(range))
                return true;
        }

        return Fs.Overlaps(range);
    }

    /// <summary>Whether a leaf can be below a lost parent of the fs root.</summary>
    public bool FitsLostFsParent(in KeyRange range, in LeafSummary leaf) =>
        leaf.Deletions == 0 && Fs.IsBelowLostParent(range);

    /// <summary>Whether a leaf can be below a lost parent of a log tree.</summary>
    public bool FitsLostLogParent(in KeyRange range, in LeafSummary leaf)
    {
        foreach (var log in Logs)
        {
            if (leaf.MinSeq > log.FloorSeq && leaf.MaxSeq <= log.MaxSeq && log.IsBelowLostParent(range))
                return true;
        }

        return false;
    }

    /// <summary>Whether a range overlaps a corrected leaf.</summary>
    public bool IsCorrected(in KeyRange range)
    {
        foreach (var leaf in Corrected)
        {
            if (leaf.Overlaps(range))
                return true;
        }

        return false;
    }

    /// <summary>The greatest seq that a lost log item in a range can have; 0 if none can be lost.</summary>
    /// <param name="range">Keys of one lock's range.</param>
    /// <param name="settledSeq">These keys are known not to have changed after this seq.</param>
    public ulong LostLogSeq(in KeyRange range, ulong settledSeq = ulong.MaxValue)
    {
        ulong seq = 0;
        foreach (var log in Logs)
        {
            if (log.FloorSeq < settledSeq && log.MayHold(range))
                seq = Math.Max(seq, Math.Min(log.MaxSeq, settledSeq));
        }

        return seq;
    }

    /// <summary>Whether an item in a range can be lost. The parameters are those of <see cref="LostLogSeq"/>.</summary>
    public bool MayHide(in KeyRange range, ulong settledSeq = ulong.MaxValue) =>
        Fs.Overlaps(range) || LostLogSeq(range, settledSeq) > 0;

    /// <summary>Whether a lost block of a log tree can have held this version of an item.</summary>
    public bool LogAdmits(in ItemKey key, ulong seq)
    {
        foreach (var log in Logs)
        {
            if (seq > log.FloorSeq && seq <= log.MaxSeq && log.MayHold(new KeyRange(key, key)))
                return true;
        }

        return false;
    }

    /// <summary>Whether a lost block of any tree can have held this version of an item.</summary>
    public bool Admits(in ItemKey key, ulong seq) => Fs.Overlaps(new KeyRange(key, key)) || LogAdmits(key, seq);
}
