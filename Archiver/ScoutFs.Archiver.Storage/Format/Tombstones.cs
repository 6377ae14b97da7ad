using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Format;

/// <summary>Notes in the first store of what was deleted there on purpose, kept until all stores have deleted
/// it.</summary>
/// <remarks>An object that the first store lacks without a tombstone was lost, and is copied back.</remarks>
internal static class Tombstones
{
    private const string Separator = "__";

    /// <summary>The key of the tombstone of an object of a volume.</summary>
    public static string KeyOf(string key)
    {
        ulong fsid = StoreKeys.FsidOf(key) ?? throw new ArgumentException($"{key} names no volume.", nameof(key));
        return FolderOf(fsid)
            + key[StoreKeys.OfVolume(fsid).Length..].Replace("/", Separator, StringComparison.Ordinal);
    }

    /// <summary>Whether a key is that of a catalogue part.</summary>
    public static bool IsPart(string key) =>
        StoreKeys.FsidOf(key) is not null && ObjectKind.Part.Has(key) && PartName.TryParse(key) is not null;

    /// <summary>Keys of the deleted objects of a volume.</summary>
    public static async Task<HashSet<string>> ListAsync(
        IObjectStore first, ulong fsid, CancellationToken cancellationToken) =>
        [.. (await first.ListNamesAsync(FolderOf(fsid), cancellationToken))
            .Select(name => StoreKeys.OfVolume(fsid) + name.Replace(Separator, "/", StringComparison.Ordinal))
            .Where(key => StoreKeys.IsOfContents(key) || IsPart(key))];

    /// <summary>Writes the tombstone of an object, unless it has one. That of a part may name its successors.</summary>
    public static async Task WriteAsync(
        IObjectStore first, string key, CancellationToken end, IEnumerable<string>? successors = null)
    {
        if (!MayNameSuccessors(key) || await first.FindLengthAsync(KeyOf(key), end) is null)
            await first.WriteTextAsync(KeyOf(key), string.Join('\n', ["deleted", .. successors ?? [], ""]), end);
    }

    /// <summary>Those of some replaced parts whose records went to a part that is neither present nor deleted.
    /// </summary>
    public static async Task<List<string>> SelectOrphansAsync(
        IObjectStore first,
        IEnumerable<string> parts,
        ICollection<string> present,
        HashSet<string> deleted,
        CancellationToken end)
    {
        Dictionary<string, bool> verdicts = [];
        return await parts.ToAsyncEnumerable().Where(IsOrphanAsync).ToListAsync(end);

        async ValueTask<bool> IsOrphanAsync(string part, CancellationToken token)
        {
            if (!deleted.Contains(part))
                return !present.Contains(part);
            if (verdicts.TryAdd(part, false) && MayNameSuccessors(part))
            {
                // The replication to another store may have withdrawn the tombstone since it was listed.
                verdicts[part] = await first.ReadTextAsync(KeyOf(part), token) is not { } text
                    || await text.Split('\n').Where(IsPart).ToAsyncEnumerable().AnyAsync(IsOrphanAsync, token);
            }

            return verdicts[part];
        }
    }

    /// <summary>False for indexed parts, which exist only in formats whose receipts reveal a lost successor.</summary>
    public static bool MayNameSuccessors(string key) => IsPart(key) && !PartName.Of(key).IsIndexed;

    private static string FolderOf(ulong fsid) => ObjectKind.Deleted.PrefixOf(fsid);
}
