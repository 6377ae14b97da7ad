using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;

namespace ScoutFs.Archiver.Replication;

/// <summary>Notes of the lost earlier versions and deleted files that an administrator has given up.</summary>
/// <remarks>A note only silences the fault. Checks still read and repair the copy, and no record is removed.</remarks>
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

    private static string KeyOf(ulong number, ulong ino, CopyRecord copy) =>
        $"{ObjectKind.Abandoned.PrefixOf(number)}{ino:x}.{copy.Version:x}";
}
