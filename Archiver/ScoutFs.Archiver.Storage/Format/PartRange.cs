using System;
using System.Collections.Generic;
using System.Linq;

namespace ScoutFs.Archiver.Format;

/// <summary>A rectangle of the catalogue: the records of some batches for some inodes. All bounds are
/// inclusive.</summary>
/// <remarks>Batches are numbered from 1 without holes. Concurrent writers may use the same number.</remarks>
/// <param name="First">The first batch; 0: the part was written in archive format 1 or 2.</param>
/// <param name="Last">The last batch.</param>
/// <param name="LowIno">The lowest inode number.</param>
/// <param name="HighIno">The highest inode number.</param>
internal readonly record struct PartRange(ulong First, ulong Last, ulong LowIno, ulong HighIno)
{
    /// <summary>No batch, and all inodes.</summary>
    public static PartRange Unnumbered => OfBatch(0);

    /// <summary>One batch, and all inodes.</summary>
    public static PartRange OfBatch(ulong number) => new(number, number, 0, ulong.MaxValue);

    /// <summary>The range of a merge of some parts.</summary>
    public static PartRange Around(IEnumerable<PartRange> ranges) =>
        ranges.Where(range => range.First > 0).ToList() is { Count: > 0 } numbered
            ? new PartRange(numbered.Min(range => range.First), numbered.Max(range => range.Last), 0, ulong.MaxValue)
            : Unnumbered;

    /// <summary>The rectangles of the batches up to a number that none of the ranges covers.</summary>
    public static IReadOnlyList<PartRange> FindHoles(IEnumerable<PartRange> ranges, ulong last)
    {
        var sorted = ranges.OrderBy(range => range.First).ToList();
        ulong[] starts =
        [
            .. sorted.SelectMany(range => new[] { range.LowIno, unchecked(range.HighIno + 1) })
                .Append(0UL).Distinct().Order(),
        ];
        var holes = new List<PartRange>();
        for (int i = 0; i < starts.Length; i++)
        {
            ulong low = starts[i];
            ulong high = i + 1 < starts.Length ? starts[i + 1] - 1 : ulong.MaxValue;
            ulong next = 1;
            foreach (var range in sorted.Where(range => range.Contains(low)).Append(OfBatch(last + 1)))
            {
                if (range.First > next && next <= last)
                    Add(new PartRange(next, Math.Min(range.First - 1, last), low, high));
                next = Math.Max(next, range.Last + 1);
            }
        }

        return holes;

        void Add(PartRange hole)
        {
            int left = holes.FindIndex(
                other => (other.First, other.Last, other.HighIno) == (hole.First, hole.Last, hole.LowIno - 1));
            if (left < 0)
                holes.Add(hole);
            else
                holes[left] = holes[left] with { HighIno = hole.HighIno };
        }
    }

    /// <summary>Whether an inode number is in the range.</summary>
    public bool Contains(ulong ino) => ino >= LowIno && ino <= HighIno;

    /// <summary>Whether two ranges have inode numbers in common.</summary>
    public bool SharesInodes(PartRange other) => LowIno <= other.HighIno && other.LowIno <= HighIno;
}
