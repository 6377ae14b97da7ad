using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.StoreSets;

/// <summary>Notes of the data objects that were not read back when they were written, or were found bad later.
/// </summary>
/// <remarks>A "bad" note overrides all <see cref="CopyEvidence"/>. On tape, and for archivers before 1.3.0, any note
/// makes a release read the object. Only stores that may be cold have notes, which stay until a repair or deletion.
/// </remarks>
internal static class UnverifiedCopies
{
    private const string Bad = "bad\n";

    /// <summary>Writes the note of an object. It is durable after the next flush.</summary>
    public static Task AddAsync(ArchiveView store, string key, CancellationToken cancellationToken) =>
        store.MayBeCold
            ? store.WriteTextAsync(KeyOf(key), "unverified\n", cancellationToken)
            : Task.CompletedTask;

    /// <summary>Writes the note of an object that was found bad, unless an earlier check has done so.</summary>
    public static async Task AddBadAsync(IObjectStore store, string key, CancellationToken cancellationToken)
    {
        if (!await WasBadAsync(store, key, cancellationToken))
            await store.WriteTextAsync(KeyOf(key), Bad, cancellationToken);
    }

    /// <summary>Whether an object was found bad. It may have been repaired since.</summary>
    public static async Task<bool> WasBadAsync(IObjectStore store, string key, CancellationToken cancellationToken) =>
        await store.ReadTextAsync(KeyOf(key), cancellationToken) == Bad;

    /// <summary>Deletes such a note after a repair is durable. One that was not read back has replaced it.</summary>
    public static async Task ClearBadAsync(ArchiveView store, string key, CancellationToken cancellationToken)
    {
        if (store.MayBeCold && await WasBadAsync(store, key, cancellationToken))
            await ForgetAsync(store, key, cancellationToken);
    }

    /// <summary>Whether an object has a note.</summary>
    public static async Task<bool> ContainsAsync(IObjectStore store, string key, CancellationToken cancellationToken) =>
        await store.ReadTextAsync(KeyOf(key), cancellationToken) is not null;

    /// <summary>Deletes the note of an object that was deleted.</summary>
    public static Task ForgetAsync(IObjectStore store, string key, CancellationToken cancellationToken) =>
        store.DiscardAsync(KeyOf(key), cancellationToken);

    /// <summary>The key of an object's note.</summary>
    public static string KeyOf(string key) => ObjectKind.Unverified.KeyFor(key);
}
