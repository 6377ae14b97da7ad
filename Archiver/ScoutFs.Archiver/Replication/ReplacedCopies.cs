using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;

namespace ScoutFs.Archiver.Replication;

/// <summary>Finds the inodes that have replaced copies, without reading the whole catalogue for each part.
/// Thread-safe.</summary>
/// <remarks>Parts never change, and such inodes are rare, so the result of one scan is kept.</remarks>
internal sealed class ReplacedCopies
{
    private readonly ConcurrentDictionary<(ArchiveStore, ulong), Scan> _scans = new();

    /// <summary>The records of those of some inodes whose copies in a part may have been replaced.</summary>
    public async Task<IReadOnlyList<IReadOnlyList<InodeRecord>>> ListAsync(
        ArchiveStore store, string part, HashSet<ulong> inos, CancellationToken cancellationToken)
    {
        ulong fsid = StoreKeys.FsidOf(part)!.Value;
        var parts = await CatalogueReader.ListAsync(store, fsid, cancellationToken);
        if (!_scans.TryGetValue((store, fsid), out var scan) || !scan.Parts.Contains(part))
            _scans[(store, fsid)] = scan = new Scan([.. parts], await ReadAsync(parts));
        string[] added = [.. parts.Except(scan.Parts)];
        var later = added.Length == 0 ? [] : await ReadAsync([part, .. added]);
        return [.. scan.Inodes.Concat(later).Where(records => inos.Contains(records[0].Ino))];

        ValueTask<List<IReadOnlyList<InodeRecord>>> ReadAsync(IReadOnlyList<string> some) =>
            CatalogueReader.ReadInodesAsync(store, some, _ => { }, cancellationToken)
                .Where(records => InodeHistory.ListReplaced(records, inUse: null).Count > 0)
                .ToListAsync(cancellationToken);
    }

    private sealed record Scan(HashSet<string> Parts, List<IReadOnlyList<InodeRecord>> Inodes);
}
