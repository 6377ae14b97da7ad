using System.Text.Json.Serialization;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Format;

/// <summary>Where the next <c>Cleaning.IncrementalCleaning</c> continues. Without it, that sweeps all inodes.
/// </summary>
/// <param name="Seq">The changes up to this seq have been examined, after they were archived.</param>
/// <param name="CommittedSeq">The volume's seq at the last cleaning.</param>
/// <param name="Credit">How many inodes the cleanings since the last sweep entitle the next one to examine.</param>
/// <param name="Sweep">The ID of the unfinished sweep; null: there is none.</param>
internal sealed record CleanState(
    ulong Seq, [property: JsonPropertyName("committed")] ulong CommittedSeq, long Credit, string? Sweep)
{
    /// <summary>Reads it; null if it is missing or damaged.</summary>
    public static Task<CleanState?> ReadAsync(IObjectStore store, ulong fsid, CancellationToken cancellationToken) =>
        store.TryReadJsonAsync(KeyOf(fsid), CatalogueJson.Default.CleanState, cancellationToken);

    /// <summary>Makes the next incremental cleaning sweep all inodes.</summary>
    public static Task ForgetAsync(IObjectStore store, ulong fsid, CancellationToken cancellationToken) =>
        store.DiscardAsync(KeyOf(fsid), cancellationToken);

    /// <summary>Writes it.</summary>
    public Task WriteAsync(IObjectStore store, ulong fsid, CancellationToken cancellationToken) =>
        store.WriteJsonAsync(KeyOf(fsid), this, CatalogueJson.Default.CleanState, cancellationToken);

    private static string KeyOf(ulong fsid) => StoreKeys.OfVolume(fsid) + "cleaning";
}
