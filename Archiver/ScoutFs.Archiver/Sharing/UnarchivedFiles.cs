using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Text.Json;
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

    /// <summary>Writes them to a further store, which has no records of archivers.</summary>
    public async Task CopyToAsync(ArchiveView replica, ulong number, CancellationToken cancellationToken)
    {
        string text = Listed.Count + UnlistedCount == 0
            ? ""
            : JsonSerializer.Serialize(this, PassJson.Default.UnarchivedFiles);
        if ((await replica.ReadTextAsync(KeyOf(number), cancellationToken) ?? "") != text)
            await replica.WriteTextAsync(KeyOf(number), text, cancellationToken);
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

    private static string KeyOf(ulong number) => StoreKeys.OfVolume(number) + "unarchived.json";

    private static async Task<UnarchivedFiles> ReadCopyAsync(ArchiveView store, ulong number, CancellationToken end)
    {
        if (await store.ReadTextAsync(KeyOf(number), end) is not { Length: > 0 } text)
            return new([], 0);
        try
        {
            return JsonSerializer.Deserialize(text, PassJson.Default.UnarchivedFiles) ?? new([], 1);
        }
        catch (JsonException)
        {
            // It had at least one.
            return new([], 1);
        }
    }
}
