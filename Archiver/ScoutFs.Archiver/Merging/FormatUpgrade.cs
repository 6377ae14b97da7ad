using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Sharing;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;

namespace ScoutFs.Archiver.Merging;

/// <summary>Converts an archive to the current format. Its mark changes, and its catalogue parts get
/// receipts. All objects stay valid.</summary>
internal static class FormatUpgrade
{
    /// <summary>Converts it, in the first store and in all others of its set.</summary>
    /// <returns>False: it had that format already.</returns>
    /// <exception cref="StoreException">An older archiver is running; or any, on format 1 or 2, whose archivers read
    /// the mark only at their start.</exception>
    public static async Task<bool> RunAsync(ArchiveView store, TimeProvider time, CancellationToken cancellationToken)
    {
        var mark = await StoreMark.ReadAsync(store, cancellationToken);
        if (mark.Format >= StoreMark.CurrentFormat)
            return false;
        var volumes = await store.ListVolumesAsync(cancellationToken);
        bool isOnline = mark.Format >= StoreMark.ProofFormat;
        var running = await MoverGroup.FindRunningAsync(
            store, volumes, time, cancellationToken, isOnline ? StoreMark.CurrentFormat : int.MaxValue);
        if (running.Count > 0)
        {
            throw new StoreException(
                $"The archive {store.Name} was not upgraded, because {(isOnline ? "older " : "")}archivers are using "
                + $"it: {string.Join(", ", running)}. {(isOnline ? "Upgrade or stop" : "Stop")} them, and repeat "
                + "the command.");
        }

        // A first store from a backup may be behind the others.
        int format = StoreMark.CurrentFormat;
        foreach (var one in store.Set.All)
            format = Math.Max(format, await StoreMark.ReadFormatAsync(one, cancellationToken));

        // The first store decides what archivers write, so it comes last.
        foreach (var one in store.Set.All.Reverse())
            await (mark with { Format = format }).WriteAsync(one, cancellationToken);

        // The archivers complete this if it is interrupted.
        foreach (var one in store.Set.All)
        {
            foreach (ulong fsid in volumes)
                await CatalogueProof.UpdateReceiptsAsync(one, fsid, cancellationToken);
            await one.FlushAsync(cancellationToken);
        }

        return true;
    }

    /// <summary>Gives it the format for rules about stores and retention, which other programs would ignore.</summary>
    /// <returns>False: it had that format already.</returns>
    /// <exception cref="StoreException">Its format is before 5, or an older archiver is running.</exception>
    public static async Task<bool> AllowPlacementAsync(ArchiveView store, CancellationToken cancellationToken)
    {
        var mark = await StoreMark.ReadAsync(store, cancellationToken);
        if (mark.Format >= StoreMark.PlacementFormat)
            return false;
        string need = "Rules about stores or retention need archive format 6";
        if (mark.Format < StoreMark.CurrentFormat)
            throw new StoreException($"{need}. Run \"scoutfs-archiver upgrade\" first.");
        var volumes = await store.ListVolumesAsync(cancellationToken);
        if (await MoverGroup.FindRunningAsync(
            store, volumes, store.Set.Time, cancellationToken, StoreMark.PlacementFormat) is [_, ..] older)
            throw new StoreException($"{need}. Upgrade or stop the older archivers: {string.Join(", ", older)}.");

        // Replication passes it on before any record.
        await (mark with { Format = StoreMark.PlacementFormat }).WriteAsync(store, cancellationToken);
        return true;
    }

    /// <summary>Indexes the catalogues of all volumes, a part at a time.</summary>
    /// <returns>A message for each catalogue that keeps parts without an index.</returns>
    public static async Task<IReadOnlyList<string>> IndexAsync(
        ArchiveView store, Action<string>? progress, TimeProvider time, CancellationToken cancellationToken)
    {
        var left = new List<string>();
        foreach (ulong fsid in await store.ListVolumesAsync(cancellationToken))
        {
            var merger = new CatalogueMerger(store, fsid, new DamagedParts(), time) { Progress = progress };
            string advice = "A part is missing or damaged. Run \"scoutfs-archiver verify\" on that volume.";
            try
            {
                while (await merger.MergeAsync(cancellationToken) > 0)
                    await merger.ContinueAsync(cancellationToken);
            }
            catch (StoreException exception) when (exception.IsDenied)
            {
                advice = "Repeat the command with credentials that may delete.";
            }

            var parts = await CatalogueReader.ListAsync(store, fsid, cancellationToken);
            if (!parts.All(part => PartName.Of(part).IsIndexed))
                left.Add($"The catalogue of {fsid:x16} is not indexed yet, so each lookup reads all of it. {advice}");
        }

        return left;
    }
}
