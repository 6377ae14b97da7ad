using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.StoreSets;

namespace ScoutFs.Archiver.Ownership;

/// <summary>An administrator's statement that a volume no longer exists. It is stored as a claim, so a volume that does
/// exist loses its number, and continues as an heir of it.</summary>
/// <param name="By">The volume whose clock log measures the retention period.</param>
/// <param name="Time">When that period begins, in seconds since 1970.</param>
/// <param name="Seq">The seq of that volume at the time.</param>
/// <param name="HasExpired">The period has passed, and the catalogue is being deleted or is gone.</param>
internal sealed record Retirement(ulong By, long Time, ulong Seq, bool HasExpired = false)
{
    /// <summary>Reads that of a volume; null: it lives, or the claim is damaged.</summary>
    public static async Task<Retirement?> FindAsync(
        ArchiveView store, ulong number, CancellationToken cancellationToken) =>
        (await VolumeClaims.ReadLastAsync(store, number, cancellationToken))
        .Select(TryParse).MaxBy(found => (found?.HasExpired, found?.Time));

    /// <summary>Whether a volume's history is gone.</summary>
    public static async Task<bool> HasExpiredAsync(
        ArchiveView store, ulong number, CancellationToken cancellationToken) =>
        await FindAsync(store, number, cancellationToken) is { HasExpired: true };

    /// <summary>The volumes that may use the copies of one: its heirs and theirs, unless they have expired.</summary>
    public static async Task<List<ulong>> ListUsersAsync(
        ArchiveView store, ulong number, CancellationToken cancellationToken)
    {
        List<ulong> all = [number];
        for (int i = 0; i < all.Count; i++)
            all.AddRange([.. (await VolumeRecord.ListHeirsAsync(store, all[i], cancellationToken)).Except(all)]);
        return await all.Skip(1).ToAsyncEnumerable()
            .Where(async (heir, end) => !await HasExpiredAsync(store, heir, end))
            .ToListAsync(cancellationToken);
    }

    /// <summary>Records it durably for a volume.</summary>
    public Task WriteAsync(ArchiveView store, ulong number, CancellationToken cancellationToken) =>
        VolumeClaims.RevokeAsync(store, number, ToText(), cancellationToken);

    private static Retirement? TryParse(string? text) =>
        text?.Split(' ', '\n') is [var state, var first, var second, var third, ..]
        && ulong.TryParse(first, NumberStyles.AllowHexSpecifier, provider: null, out ulong by)
        && long.TryParse(second, out long time) && ulong.TryParse(third, out ulong seq)
        && new Retirement(by, time, seq, state == "expired") is var parsed && parsed.ToText() == text
            ? parsed
            : null;

    // The line stands twice, so that damage cannot pass for an earlier time.
    private string ToText() =>
        string.Concat(Enumerable.Repeat($"{(HasExpired ? "expired" : "retired")} {By:x16} {Time} {Seq}\n", 2));
}
