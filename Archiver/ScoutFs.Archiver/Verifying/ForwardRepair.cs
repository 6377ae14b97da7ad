using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Replication;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;

namespace ScoutFs.Archiver.Verifying;

/// <summary>Writes lost or damaged forwards again, from the indexes of the merged containers.</summary>
internal static class ForwardRepair
{
    /// <summary>Repairs those of a volume, and of the volumes whose copies it may have inherited. It reports each, and
    /// whether it was repaired.</summary>
    public static async Task RunAsync(
        ArchiveView store, ulong fsid, Action<string, bool> report, CancellationToken cancellationToken)
    {
        foreach (ulong number in (await store.ListVolumesAsync(cancellationToken)).Union([fsid]))
        {
            if (number == fsid || await VolumeRecord.HasHeirsAsync(store, number, cancellationToken))
                await RepairAsync(store, number, report, cancellationToken);
        }
    }

    private static async Task RepairAsync(
        ArchiveView store, ulong fsid, Action<string, bool> report, CancellationToken cancellationToken)
    {
        // If a container was merged twice, the earlier result may be unverified or damaged.
        var containers = new ContainerStore(store);
        var keys = containers.ListMergedAsync(fsid, cancellationToken).OrderDescending(StringComparer.Ordinal);
        await foreach (string key in keys.WithCancellation(cancellationToken))
        {
            string merged = ContainerKey.WithGeneration(key, 0);
            var index = await ContainerTransfer.FindIndexAsync(store, key, cancellationToken) ?? [];
            foreach (string origin in index.Select(member => member.Origin!).Distinct())
            {
                // A cleaning deletes the tar file before the forwards.
                if (await containers.ReadForwardAsync(origin, cancellationToken) == merged
                    || await containers.FindCurrentAsync(origin, cancellationToken) is not null
                    || await store.FindLengthAsync(key, cancellationToken) is null)
                    continue;
                string forward = $"{ContainerKey.ForwardOf(origin)} in {store.Name}";
                try
                {
                    await containers.WriteForwardAsync(origin, merged, cancellationToken);
                    await store.FlushAsync(cancellationToken);
                    report($"{forward} was missing or damaged. It is repaired.", true);
                }
                catch (StoreException exception)
                {
                    report($"{forward} is missing or damaged. It must contain {merged}. {exception.Message}", false);
                }
            }
        }
    }
}
