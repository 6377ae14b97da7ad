using System.Collections.Generic;
using System.Linq;
using System.Text.Json.Serialization;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Sharing;

/// <summary>Files whose last change could not be archived. The catalogue lacks them or has an earlier state.</summary>
/// <param name="Listed">Those that the archivers' records name.</param>
/// <param name="UnlistedCount">The number of others.</param>
internal sealed record UnarchivedFiles(IReadOnlyList<FailedFile> Listed, int UnlistedCount)
{
    /// <summary>Reads them from the records of a volume's archivers.</summary>
    public static async Task<UnarchivedFiles> ReadAsync(
        ArchiveView store, ulong number, CancellationToken cancellationToken)
    {
        var (positions, movers) = await MoverGroup.ReadAllAsync(store, number, cancellationToken);
        if (movers.Count == 0)
            return await ReadCopyAsync(store, number, cancellationToken);
        var listed = movers.Values.SelectMany(record => record.Failed ?? [])
            .Where(file => !positions.IsDone(file.Ino, file.Seq))
            .DistinctBy(file => file.Ino);
        return new([.. listed], movers.Values.Sum(record => record.FailedCount - (record.Failed?.Count ?? 0)));
    }

    /// <summary>A message for each file at or below a path, and for the files whose paths are unknown.</summary>
    /// <param name="names">The path from the root of the volume.</param>
    /// <param name="rules">How the path is compared; null: exactly.</param>
    /// <returns>The messages, and whether each is certainly about that path.</returns>
    public IEnumerable<(string Message, bool IsInside)> Describe(IEnumerable<string> names, NameRules? rules = null)
    {
        string prefix = NameText.Escape(string.Concat(names.Select(name => name + "/")));
        foreach (var file in Listed)
        {
            if (file.Path is not null && !(rules ?? NameRules.Exact).StartsWith(file.Path + "/", prefix))
                continue;
            string name = file.Path ?? $"inode {file.Ino}";
            string message = file.IsDamaged
                ? $"{name} was marked as damaged. What the archive has of it is from before the damage."
                : $"The last change of {name} was not archived, so that file may be missing or outdated. "
                    + $"The cause was: {file.Cause}";
            yield return (message, file.Path is not null);
        }

        if (UnlistedCount > 0)
        {
            yield return (
                $"The last changes of {UnlistedCount} more files of the volume were not archived.",
                false);
        }
    }

    // What older archivers wrote to a further store. If it is damaged, it had at least one file.
    private static async Task<UnarchivedFiles> ReadCopyAsync(ArchiveView store, ulong number, CancellationToken end) =>
        await store.ReadTextAsync(StoreKeys.OfVolume(number) + "unarchived.json", end) is { Length: > 0 } text
            ? StoreCalls.TryParse(text, UnarchivedJson.Default.UnarchivedFiles) ?? new([], 1)
            : new([], 0);
}

/// <summary>Reads <see cref="UnarchivedFiles"/>.</summary>
[JsonSerializable(typeof(UnarchivedFiles))]
internal sealed partial class UnarchivedJson : JsonSerializerContext;
