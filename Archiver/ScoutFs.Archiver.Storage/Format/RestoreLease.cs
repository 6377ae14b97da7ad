using System.Collections.Generic;
using System.Globalization;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Format;

/// <summary>Tells cleaners that a restore may borrow copies of a volume.</summary>
/// <param name="Key">Its object.</param>
/// <param name="Volume">Number of the volume that gets the files; null: the object is damaged.</param>
/// <param name="Seq">A seq that this volume had committed before it got the first file.</param>
/// <param name="Until">The restore may create files until then, in seconds since 1970; 0: it has ended.</param>
internal sealed record RestoreLease(string Key, ulong? Volume, ulong Seq, long Until)
{
    private const int IdDigits = 32;

    /// <summary>The leases on the copies of a volume.</summary>
    public static async Task<IReadOnlyList<RestoreLease>> ListAsync(
        IObjectStore store, ulong fsid, CancellationToken cancellationToken)
    {
        var leases = new List<RestoreLease>();
        await foreach (var found in store.ListAsync(ArchiveKeys.Restores(fsid), cancellationToken))
        {
            if (ArchiveKeys.HexNameOf(found.Key, ArchiveKeys.Restores(fsid), IdDigits) is not null
                && await store.ReadTextAsync(found.Key, cancellationToken) is { } text)
                leases.Add(Parse(found.Key, text));
        }

        return leases;
    }

    /// <summary>Writes it durably.</summary>
    public Task WriteAsync(IObjectStore store, CancellationToken cancellationToken) =>
        store.WriteDurablyAsync(Key, $"{Volume:x16} {Seq} {Until}\n", cancellationToken);

    private static RestoreLease Parse(string key, string text) =>
        text.TrimEnd().Split(' ') is [var first, var second, var third, ..]
        && ulong.TryParse(first, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out ulong volume)
        && ulong.TryParse(second, CultureInfo.InvariantCulture, out ulong seq)
        && long.TryParse(third, CultureInfo.InvariantCulture, out long until)
            ? new RestoreLease(key, volume, seq, until)
            : new RestoreLease(key, null, 0, 0);
}
