using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Planning;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Accounting;

/// <summary>Decides in which total a file counts.</summary>
internal static class UsageStates
{
    /// <summary>All states, in the order of reports.</summary>
    public static IReadOnlyList<TotalKind> All { get; } =
        [TotalKind.Online, TotalKind.Partial, TotalKind.Released, TotalKind.Excluded, TotalKind.Uncopied];

    /// <summary>The state of a regular file.</summary>
    public static TotalKind Of(InodeDescription file) =>
        FilePlan.ForArchiving(file.Inode, InodeRecords.TagOf(file)).Step != FileStep.Record
            ? (file.IsIndexedAsExcluded ? TotalKind.Excluded : TotalKind.Uncopied)
            : file.Inode.OfflineBlocks == 0 ? TotalKind.Online
            : file.HasReleasableData ? TotalKind.Partial
            : TotalKind.Released;

    /// <summary>Whether the archive lacks the current data of files in a state.</summary>
    public static bool LacksCopy(this TotalKind state) => state is TotalKind.Uncopied or TotalKind.Excluded;

    /// <summary>The word for a kind in the output of commands.</summary>
    public static string ToWord(this TotalKind kind) => $"{kind}".ToLowerInvariant();

    /// <summary>The archiver's totals up to some kind, without empty ones.</summary>
    public static IAsyncEnumerable<UsageTotal> ListUsageAsync(
        this IArchiveVolume volume, TotalKind last, CancellationToken cancellationToken) =>
        volume.ListTotalsAsync(cancellationToken)
            .TakeWhile(total => total.Name.First <= (ulong)last)
            .Where(total => total.Count > 0 && Enum.IsDefined((TotalKind)total.Name.First))
            .Select(total => new UsageTotal(
                (TotalKind)total.Name.First, total.Name.Second, (uint)total.Name.Third, total.Count, total.Sum));
}
