using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;

namespace ScoutFs.Archiver.Replication;

/// <summary>Notes of the lost earlier versions and deleted files that an administrator has given up.</summary>
/// <remarks>Checks still read and repair such a copy, and "verify" deletes the note of one that is back.</remarks>
internal static class AbandonedCopies
{
    /// <summary>Whether any of some stores has the note for a copy of a file.</summary>
    public static ValueTask<bool> ContainsAsync(
        IEnumerable<ArchiveStore> stores, ulong number, ulong ino, CopyRecord copy, CancellationToken end) =>
        stores.ToAsyncEnumerable().AnyAsync(
            async (store, token) => await store.FindLengthAsync(KeyOf(number, ino, copy), token) is not null, end);

    /// <summary>Writes it durably.</summary>
    public static Task AddAsync(
        IEnumerable<ArchiveStore> stores, ulong number, ulong ino, CopyRecord copy, CancellationToken end) =>
        Task.WhenAll(stores.Select(store => store.WriteDurablyAsync(KeyOf(number, ino, copy), copy.Key + "\n", end)));

    /// <summary>The keys of a store's notes, for callers that ask about many copies.</summary>
    public static ValueTask<HashSet<string>> ListAsync(ArchiveView store, ulong number, CancellationToken end) =>
        store.ListAsync(ObjectKind.Abandoned.PrefixOf(number), end).Select(one => one.Key).ToHashSetAsync(null, end);

    /// <summary>Gives a store all notes of another. Replication passes on only those of its own copies.</summary>
    public static async Task CopyAsync(ArchiveStore source, ArchiveStore target, ulong number, CancellationToken end)
    {
        foreach (string key in (await ListAsync(source, number, end)).Except(await ListAsync(target, number, end)))
        {
            if (await source.ReadTextAsync(key, end) is { } text)
                await target.WriteDurablyAsync(key, text, end);
        }
    }

    /// <summary>The key of a note.</summary>
    public static string KeyOf(ulong number, ulong ino, CopyRecord copy) =>
        $"{ObjectKind.Abandoned.PrefixOf(number)}{ino:x}.{copy.Version:x}";
}
