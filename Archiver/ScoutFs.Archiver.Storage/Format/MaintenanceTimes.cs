using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Format;

/// <summary>When periodic work on a volume last finished, kept in the first store with one object for each time.
/// </summary>
/// <param name="Began">When an archiver first ran for the volume; null here and below: never.</param>
/// <param name="Cleaned">The last cleaning.</param>
/// <param name="Checked">The last check that the copies of all offline files exist.</param>
/// <param name="Verified">The last full <c>verify</c>.</param>
internal sealed record MaintenanceTimes(
    DateTimeOffset? Began = null,
    DateTimeOffset? Cleaned = null,
    DateTimeOffset? Checked = null,
    DateTimeOffset? Verified = null)
{
    /// <summary>Reads them. A damaged one counts as missing.</summary>
    public static async Task<MaintenanceTimes> ReadAsync(
        IObjectStore store, ulong fsid, CancellationToken cancellationToken) => new(
        await ReadAsync(store, fsid, "began", cancellationToken),
        await ReadAsync(store, fsid, "cleaned", cancellationToken),
        await ReadAsync(store, fsid, "checked", cancellationToken),
        await ReadAsync(store, fsid, "verified", cancellationToken));

    /// <summary>Sets <see cref="Began"/>, unless it is set.</summary>
    public static async Task NoteBeganAsync(
        IObjectStore store, ulong fsid, TimeProvider time, CancellationToken cancellationToken)
    {
        if (await ReadAsync(store, fsid, "began", cancellationToken) is null)
            await WriteAsync(store, fsid, "began", time, cancellationToken);
    }

    /// <summary>Sets <see cref="Cleaned"/>.</summary>
    public static Task NoteCleanedAsync(
        IObjectStore store, ulong fsid, TimeProvider time, CancellationToken cancellationToken) =>
        WriteAsync(store, fsid, "cleaned", time, cancellationToken);

    /// <summary>Sets <see cref="Checked"/>, and after a full check <see cref="Verified"/>.</summary>
    public static async Task NoteCheckedAsync(
        IObjectStore store, ulong fsid, bool isFull, TimeProvider time, CancellationToken cancellationToken)
    {
        await WriteAsync(store, fsid, "checked", time, cancellationToken);
        if (isFull)
            await WriteAsync(store, fsid, "verified", time, cancellationToken);
    }

    /// <summary>Records the times of the lost cartridges that a check has covered although they are later than it.
    /// </summary>
    public static Task NoteCheckedLossesAsync(
        IObjectStore store, ulong fsid, IEnumerable<DateTimeOffset> lostAt, CancellationToken cancellationToken) =>
        store.WriteDurablyAsync(
            KeyOf(fsid, "checked-losses"), string.Concat(lostAt.Select(at => $"{at:u}\n")), cancellationToken);

    /// <summary>Reads those. A damaged one counts as missing.</summary>
    public static async Task<IReadOnlyList<DateTimeOffset>> ReadCheckedLossesAsync(
        IObjectStore store, ulong fsid, CancellationToken cancellationToken) =>
    [
        .. (await store.ReadTextAsync(KeyOf(fsid, "checked-losses"), cancellationToken) ?? "")
            .Split('\n').Select(Parse).OfType<DateTimeOffset>(),
    ];

    /// <summary>The time without a cleaning. A time in the future, from a wrong clock, counts as past.</summary>
    public TimeSpan SinceCleaning(DateTimeOffset now) => (now - (Cleaned ?? Began ?? now)).Duration();

    private static async Task<DateTimeOffset?> ReadAsync(
        IObjectStore store, ulong fsid, string name, CancellationToken cancellationToken) =>
        Parse(await store.ReadTextAsync(KeyOf(fsid, name), cancellationToken));

    private static DateTimeOffset? Parse(string? text) =>
        DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
            ? time
            : null;

    private static Task WriteAsync(
        IObjectStore store, ulong fsid, string name, TimeProvider time, CancellationToken cancellationToken) =>
        store.WriteDurablyAsync(KeyOf(fsid, name), $"{time.GetUtcNow():u}\n", cancellationToken);

    private static string KeyOf(ulong fsid, string name) => $"{StoreKeys.OfVolume(fsid)}times/{name}";
}
