using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Copies;

/// <summary>Notes in the first store of what was deleted there on purpose, kept until all stores have deleted
/// it.</summary>
/// <remarks>An object that the first store lacks without a tombstone was lost, and is copied back.</remarks>
internal static class Tombstones
{
    private const string Separator = "__";

    /// <summary>The key of the tombstone of an object of a volume.</summary>
    public static string KeyOf(string key)
    {
        ulong fsid = ArchiveKeys.FsidOf(key) ?? throw new ArgumentException($"{key} names no volume.", nameof(key));
        return FolderOf(fsid)
            + key[ArchiveKeys.OfVolume(fsid).Length..].Replace("/", Separator, StringComparison.Ordinal);
    }

    /// <summary>Whether a key is that of a catalogue part.</summary>
    public static bool IsPart(string key) =>
        ArchiveKeys.FsidOf(key) is { } fsid && key.StartsWith(ArchiveKeys.Catalogue(fsid), StringComparison.Ordinal)
        && PartName.TryParse(key) is not null;

    /// <summary>Keys of the deleted objects of a volume.</summary>
    public static async Task<HashSet<string>> ListAsync(
        IObjectStore first, ulong fsid, CancellationToken cancellationToken)
    {
        string folder = FolderOf(fsid);
        var keys = new HashSet<string>(StringComparer.Ordinal);
        await foreach (var found in first.ListAsync(folder, cancellationToken))
        {
            string key = ArchiveKeys.OfVolume(fsid)
                + found.Key[folder.Length..].Replace(Separator, "/", StringComparison.Ordinal);
            if (ArchiveKeys.IsOfContents(key) || IsPart(key))
                _ = keys.Add(key);
        }

        return keys;
    }

    /// <summary>Writes the tombstone of an object.</summary>
    public static Task WriteAsync(IObjectStore first, string key, CancellationToken cancellationToken) =>
        first.WriteTextAsync(KeyOf(key), "deleted\n", cancellationToken);

    private static string FolderOf(ulong fsid) => ArchiveKeys.OfVolume(fsid) + "deleted/";
}
