using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Copies;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Moving;

/// <summary>Converts an archive to the current format. Its mark changes, and its catalogue parts get
/// receipts. All objects stay valid.</summary>
internal static class FormatUpgrade
{
    /// <summary>Converts it, in the first store and in all others of its set.</summary>
    /// <returns>False: it had that format already.</returns>
    /// <exception cref="StoreException">An archiver is running. It has read the mark at its start, and an older one
    /// would take a container for the copy of a single file.</exception>
    public static async Task<bool> RunAsync(IObjectStore store, TimeProvider time, CancellationToken cancellationToken)
    {
        var mark = await StoreMark.ReadAsync(store, cancellationToken);
        if (mark.Format == StoreMark.CurrentFormat)
            return false;
        var volumes = await VolumeRecord.ListNumbersAsync(store, cancellationToken);
        var running = await MoverGroup.FindRunningAsync(store, volumes, time, cancellationToken);
        if (running.Count > 0)
        {
            throw new StoreException(
                $"The archive {store.Name} was not upgraded, because archivers are using it: "
                + $"{string.Join(", ", running)}. Stop them, and repeat the command.");
        }

        // The first store decides what archivers write, so it comes last.
        foreach (var one in StoreSet.Of(store).All.Reverse())
            await (mark with { Format = StoreMark.CurrentFormat }).WriteAsync(one, cancellationToken);

        // The archivers complete this if it is interrupted.
        foreach (var one in StoreSet.Of(store).All)
        {
            foreach (ulong fsid in volumes)
                await CatalogueProof.UpdateReceiptsAsync(one, fsid, cancellationToken);
            await one.FlushAsync(cancellationToken);
        }

        return true;
    }
}
