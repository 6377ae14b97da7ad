using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Sharing;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Accounting;

/// <summary>The files and bytes of a volume, from its totals. The cost does not depend on the number of files.
/// </summary>
/// <param name="Totals">One for each state, folder and owner, and the <see cref="PlacedTotals"/>.</param>
/// <param name="Policy">The volume's policy.</param>
/// <param name="Backlog">The changes that they lack.</param>
/// <param name="IsRecounting">Files that have not changed are still being counted, or counted again.</param>
internal sealed record UsageReport(
    IReadOnlyList<(string Folder, UsageTotal Total)> Totals,
    VolumePolicy Policy,
    UsageBacklog Backlog,
    bool IsRecounting)
{
    /// <summary>In place of the path of a folder that was deleted or is unreadable.</summary>
    public const string UnknownFolder = "(unknown)";

    /// <summary>Whether all committed changes are counted.</summary>
    public bool IsCurrent => !IsRecounting && Backlog is { Files: 0, HasMore: false };

    /// <summary>Reads the totals and the paths of their folders.</summary>
    public static async Task<UsageReport> ReadAsync(
        IArchiveVolume volume, ChangePositions positions, CancellationToken cancellationToken)
    {
        // What is counted between these steps is reported as missing, and not the reverse.
        bool isRecounting = await IsRecountingAsync(volume, positions, cancellationToken);
        var backlog = await UsageBacklog.ReadAsync(volume, positions, cancellationToken);
        await volume.SyncAsync(cancellationToken);
        var totals = await volume.ListUsageAsync(TotalKind.PlacedReleased, cancellationToken)
            .ToListAsync(cancellationToken);
        isRecounting |= totals.Exists(total => total.Kind == TotalKind.Outdated);
        _ = totals.RemoveAll(total => total.Kind < TotalKind.Uncopied);
        var paths = await Ancestors.FindPathsAsync(volume, totals.Select(total => total.Id), cancellationToken);
        return new UsageReport(
            totals.ConvertAll(total => (paths.GetValueOrDefault(total.Id, UnknownFolder), total)),
            await volume.GetPolicyAsync(isFresh: false, cancellationToken),
            backlog,
            isRecounting);
    }

    /// <summary>Whether the totals of unchanged files are incomplete.</summary>
    public static async Task<bool> IsRecountingAsync(
        IArchiveVolume volume, ChangePositions positions, CancellationToken cancellationToken) =>
        (positions.ToDurable().Any(seq => seq > 0) && !await FolderRecount.IsBackfilledAsync(volume, cancellationToken))
        || await volume.ListUsageAsync(TotalKind.Outdated, cancellationToken).AnyAsync(cancellationToken);

    /// <summary>A folder's path, and those of all folders above it.</summary>
    public static IEnumerable<string> ListUpward(string folder)
    {
        for (; folder.LastIndexOf('/') is > 0 and int end; folder = folder[..end])
            yield return folder;
        if (folder != "/")
            yield return folder;
        yield return "/";
    }
}
