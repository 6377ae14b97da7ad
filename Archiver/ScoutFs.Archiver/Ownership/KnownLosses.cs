using System;
using System.IO;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Ownership;

/// <summary>Records losses for <c>status</c>. Only a complete, full <c>verify</c> that finds none clears them.
/// </summary>
internal static class KnownLosses
{
    private const string BadCopies = "bad-copies";

    /// <summary>Records that an offline file has no intact copy, if the store accepts the write. The caller reports
    /// the loss in any case.</summary>
    public static async Task TryNoteLostFileAsync(
        IArchiveVolume volume, ArchiveView store, CancellationToken cancellationToken)
    {
        try
        {
            var epoch = await VolumeEpoch.FindAsync(volume, store, cancellationToken);
            await ScrubState.SetLostFilesAsync(store, epoch.Number, hasLostFiles: true, cancellationToken);
        }
        catch (Exception exception) when (exception is StoreException or IOException)
        {
            // The store is read-only, or the copy was read from another one.
        }
    }

    /// <summary>Records that a copy is missing or damaged and was not repaired.</summary>
    public static Task NoteBadCopyAsync(ArchiveView store, ulong fsid, CancellationToken cancellationToken) =>
        StandingProblems.ReportAsync(
            store,
            fsid,
            BadCopies,
            "Copies are missing or damaged, and could not be repaired. \"scoutfs-archiver verify\" names them.",
            cancellationToken);

    /// <summary>Whether any loss is on record.</summary>
    public static async Task<bool> HasAnyAsync(ArchiveView store, ulong fsid, CancellationToken cancellationToken) =>
        await ScrubState.ReadAsync(store, fsid, cancellationToken)
            is not { HasLostFiles: false, Unrepaired: 0, EarlierUnrepaired: 0 }
        || (await StandingProblems.ListAsync(store, fsid, cancellationToken)).ContainsKey(BadCopies);

    /// <summary>Clears what <see cref="NoteBadCopyAsync"/> and the scrub have recorded.</summary>
    public static async Task ClearBadCopiesAsync(ArchiveView store, ulong fsid, CancellationToken cancellationToken)
    {
        await StandingProblems.ClearAsync(store, fsid, BadCopies, cancellationToken);

        // What the scrub could not repair has been repaired since, or is of an earlier version.
        var scrub = await ScrubState.ReadAsync(store, fsid, cancellationToken);
        var cleared = scrub with { Unrepaired = 0, EarlierUnrepaired = 0, Cleared = scrub.Cleared + scrub.Unrepaired };
        if (cleared != scrub)
            await cleared.WriteAsync(store, fsid, cancellationToken);
    }
}
