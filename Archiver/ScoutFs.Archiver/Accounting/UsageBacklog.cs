using System;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Sharing;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Accounting;

/// <summary>What the totals lack.</summary>
/// <param name="Files">Changed files that are not counted as they are now, or not recorded under their rules.</param>
/// <param name="UncopiedBytes">What those add to the bytes without a copy. It may be negative.</param>
/// <param name="HasMore">There are further changes, which were not examined.</param>
internal sealed record UsageBacklog(int Files, long UncopiedBytes, bool HasMore)
{
    private const int MaxExamined = 2000;

    /// <summary>Examines the oldest changes that no archiver has processed. It changes nothing.</summary>
    public static async Task<UsageBacklog> ReadAsync(
        IArchiveVolume volume, ChangePositions positions, CancellationToken cancellationToken)
    {
        ulong committed = await volume.GetCommittedSeqAsync(cancellationToken);

        // An archiver's own write moves a file beyond the committed changes.
        var open = await positions.ListOpenAsync(volume, committed, cancellationToken)
            .Concat(volume.ListUncommittedAsync(committed, cancellationToken))
            .Select(change => change.Ino).Take(MaxExamined).ToHashSetAsync(null, cancellationToken);
        var inodes = open.Count == 0 ? [] : await volume.PeekEachAsync(open, null, cancellationToken);
        var changes = await DerivedXattrs.PlanAsync(volume, inodes, cancellationToken);
        var stale = changes.Where(change => !DerivedNames.IsMark(change.Name)).Select(change => change.Ino).ToHashSet();
        stale.UnionWith(
            inodes.Where(file => file.Derived.ContainsKey(DerivedNames.Misplaced)).Select(file => file.Inode.Ino));
        long bytes = inodes.Where(file => file.Inode.IsFile && stale.Contains(file.Inode.Ino))
            .Sum(file => (UsageStates.Of(file).LacksCopy() ? (long)file.Inode.Size : 0) - CountedUncopied(file));
        return new UsageBacklog(stale.Count, bytes, open.Count == MaxExamined);
    }

    /// <summary>The bytes without a copy: those that should have one, and the excluded ones.</summary>
    public async Task<(long Uncopied, long Excluded)> SumUncopiedAsync(
        IArchiveVolume volume, CancellationToken cancellationToken)
    {
        var totals = await volume.ListUsageAsync(TotalKind.Excluded, cancellationToken).ToListAsync(cancellationToken);
        long all = Math.Max(0, totals.Where(total => total.Kind.LacksCopy()).Sum(total => total.Bytes) + UncopiedBytes);
        long excluded = Math.Min(all, totals.Where(total => total.Kind == TotalKind.Excluded).Sum(one => one.Bytes));
        return (all - excluded, excluded);
    }

    private static long CountedUncopied(InodeDescription file) => file.Derived
        .Where(xattr => UsageStates.All.Any(state => state.LacksCopy() && DerivedNames.IsTotal(xattr.Key, state)))
        .Sum(xattr => long.TryParse(xattr.Value, CultureInfo.InvariantCulture, out long bytes) ? bytes : 0);
}
