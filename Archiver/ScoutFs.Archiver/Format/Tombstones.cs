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

    /// <summary>Writes the tombstone of an object.</summary>
    public static Task WriteAsync(IObjectStore first, string key, CancellationToken cancellationToken) =>
        first.WriteTextAsync(KeyOf(key), "deleted\n", cancellationToken);

    private static string FolderOf(ulong fsid) => ObjectKind.Deleted.PrefixOf(fsid);
}
