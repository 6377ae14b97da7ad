using System.Collections.Generic;
using System.Linq;

namespace ScoutFs.Archiver.Catalogue;

/// <summary>What is kept of an inode's past.</summary>
/// <param name="Kept">Records that stay.</param>
/// <param name="Dropped">Copies with objects of their own that no record names any more.</param>
internal sealed record InodeHistory(IReadOnlyList<InodeRecord> Kept, IReadOnlyList<CopyRecord> Dropped)
{
    // A merge that ran beside the last cleaning may have brought records back. That an inode is gone is remembered
    // until the next ones have found these.
    private const long RememberedSeconds = 7 * 24 * 3600;

    /// <summary>Decides it.</summary>
    /// <param name="records">All records of an inode, ascending.</param>
    /// <param name="since">A state that was the current one at this time or later stays, in seconds since
    /// 1970.</param>
    public static InodeHistory Of(IReadOnlyList<InodeRecord> records, long since)
    {
        // A state was the current one until the next came. If two archivers have copied the last state, the file's tag
        // may name either copy.
        var kept = records.Where((record, i) => record.Seq == records[^1].Seq || records[i + 1].Time >= since).ToList();
        if (kept is [{ IsGone: true } gone] && gone.Time < since - RememberedSeconds)
            kept.Clear();
        var keys = kept.Select(record => record.Copy?.Key).ToHashSet();
        var dropped = records.Select(record => record.Copy).OfType<CopyRecord>()
            .Where(copy => !copy.IsMember && !keys.Contains(copy.Key))
            .DistinctBy(copy => copy.Key);
        return new InodeHistory(kept, [.. dropped]);
    }

    /// <summary>The copies that a later copy of the same version replaces: a repair, or the twin that a second archiver
    /// made. The loss of one is no fault, unless the file's tag still names it.</summary>
    /// <param name="records">Records of an inode, ascending.</param>
    /// <param name="inUse">The copy that the tag names, which is never replaced; null: none.</param>
    public static IReadOnlyList<CopyRecord> ListReplaced(IEnumerable<InodeRecord> records, CopyRecord? inUse)
    {
        var copies = records.Select(record => record.Copy).OfType<CopyRecord>().Reverse().ToList();
        return [.. copies.Except(copies.DistinctBy(copy => (copy.Version, copy.Size))).Where(copy => copy != inUse)];
    }

    /// <summary>The state of an inode at a time; null when it did not exist.</summary>
    public static InodeRecord? At(IReadOnlyList<InodeRecord> records, long time) =>
        records.LastOrDefault(record => record.Time <= time) is { IsGone: false } state ? state : null;
}
