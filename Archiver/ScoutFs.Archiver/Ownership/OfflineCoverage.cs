using System;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Ownership;

/// <summary>Checks that some stores together hold the data of all offline files. Only lengths are compared.</summary>
internal static class OfflineCoverage
{
    private const int ParallelCount = 8;

    /// <summary>An offline file whose copy is in none of the stores; null if there is none.</summary>
    public static async Task<ulong?> FindUncoveredAsync(
        IArchiveVolume volume, IEnumerable<ArchiveView> stores, CancellationToken cancellationToken)
    {
        var archives = stores.Select(store => new ContentsArchive(volume, store, readsBack: false)).ToList();
        await foreach (var files in ListOfflineAsync(volume, cancellationToken))
        {
            // The last member of a container stands for the others.
            var copies = files.Select(file => (file.Inode.Ino, Copy: OfflineCopy.Of(file)))
                .Where(file => file.Copy is not null)
                .OrderByDescending(file => file.Copy!.Offset)
                .DistinctBy(file => file.Copy!.Key, StringComparer.Ordinal);
            foreach (var some in copies.Chunk(ParallelCount))
            {
                bool[] isHeld = await Task.WhenAll(some.Select(file => IsHeldAsync(file.Copy!)));
                if (Array.IndexOf(isHeld, false) is >= 0 and int index)
                    return some[index].Ino;
            }
        }

        return null;

        async Task<bool> IsHeldAsync(CopyRecord copy) => await archives.ToAsyncEnumerable()
            .AnyAsync(
                async (archive, end) =>
                    await archive.IsThereAsync(copy, end) && await archive.FindPlacementFaultAsync(copy, end) is null,
                cancellationToken);
    }

    /// <summary>Returns whether there is an offline file for which this archive knows no copy.</summary>
    public static ValueTask<bool> HasUnknownAsync(IArchiveVolume volume, CancellationToken cancellationToken) =>
        ListOfflineAsync(volume, cancellationToken)
            .AnyAsync(files => files.Any(file => OfflineCopy.Of(file) is null), cancellationToken);

    private static async IAsyncEnumerable<IEnumerable<InodeDescription>> ListOfflineAsync(
        IArchiveVolume volume, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        ulong committed = await volume.CommitAsync(cancellationToken);
        var batches = volume.ListChangesAsync(0, ulong.MaxValue, cancellationToken)
            .Concat(volume.ListUncommittedAsync(committed, cancellationToken))
            .Select(change => change.Ino)
            .Chunk(VolumeQueries.BatchInodes);
        await foreach (ulong[] inos in batches)
        {
            var files = await volume.PeekEachAsync(inos, null, cancellationToken);
            yield return files.Where(file => file.Inode.OfflineBlocks > 0);
        }
    }
}
