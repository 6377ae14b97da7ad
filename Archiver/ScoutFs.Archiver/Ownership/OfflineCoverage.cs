using System.Collections.Generic;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Ownership;

/// <summary>Finds the offline files of a volume.</summary>
internal static class OfflineCoverage
{
    /// <summary>Returns whether there is an offline file for which this archive knows no copy.</summary>
    public static ValueTask<bool> HasUnknownAsync(IArchiveVolume volume, CancellationToken cancellationToken) =>
        ListOfflineAsync(volume, cancellationToken)
            .AnyAsync(files => files.Any(file => OfflineCopy.Of(file) is null), cancellationToken);

    /// <summary>Lists them in batches.</summary>
    public static async IAsyncEnumerable<IEnumerable<InodeDescription>> ListOfflineAsync(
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
