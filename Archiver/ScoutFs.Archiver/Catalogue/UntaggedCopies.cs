using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Catalogue;

/// <summary>Searches the catalogue for the copies of offline files that have lost their tags, by a repair or by hand.
/// Not thread-safe.</summary>
internal sealed class UntaggedCopies(IArchiveVolume volume, ArchiveView store)
{
    private const int MaxRanges = 100_000;

    // The inode numbers that have copies in each part. Parts never change, so a volume with many files of another
    // archive need not read all of them for each batch.
    private readonly Dictionary<string, (ulong First, ulong Last)> _ranges = new(StringComparer.Ordinal);

    /// <summary>Checks whether a file has offline blocks for which its xattrs name no copy.</summary>
    public static bool IsUntagged(InodeDescription file) =>
        file.Inode.OfflineBlocks > 0 && OfflineCopy.Of(file) is null;

    /// <summary>Finds the copies of those files that are untagged.</summary>
    /// <returns>By inode number, the copy of the current data; null if the catalogue has only other versions. Files
    /// that never had a copy are omitted.</returns>
    public async Task<IReadOnlyDictionary<ulong, CopyRecord?>> FindAsync(
        ulong number, IEnumerable<InodeDescription> files, CancellationToken cancellationToken)
    {
        var found = new Dictionary<ulong, CopyRecord?>();
        var wanted = files.Where(file => !file.IsDamaged && IsUntagged(file))
            .ToDictionary(file => file.Inode.Ino, file => file.Inode);
        if (wanted.Count == 0)
            return found;
        if (_ranges.Count > MaxRanges)
            _ranges.Clear();

        // A repair that loses the root's marker begins a new epoch, so the earlier ones are searched too.
        ulong fsid = (await volume.GetSpaceAsync(cancellationToken)).Fsid;
        var times = new Dictionary<ulong, long>();
        for (ulong epoch = fsid; ; epoch = unchecked(epoch + 1))
        {
            bool isCurrent = epoch == number;
            _ = await CatalogueReader.UsePartsAsync(
                store, epoch, (parts, _) => SearchAllAsync(parts, isCurrent), cancellationToken);
            if (isCurrent)
                return found;
        }

        async Task<bool> SearchAllAsync(IReadOnlyList<string> parts, bool isCurrent)
        {
            // An expiry may be in another part than its record.
            if (parts.Any(part => PartName.Of(part).IsIndexed))
            {
                var lines = CatalogueReader.ReadLinesAsync(
                    store, parts, KeyRanges.Of(wanted.Keys), _ => { }, cancellationToken);
                _ = await SearchAsync(lines, isCurrent);
                return true;
            }

            foreach (string part in parts)
            {
                if (_ranges.TryGetValue(part, out var range)
                    && !wanted.Keys.Any(ino => ino >= range.First && ino <= range.Last))
                    continue;
                bool isIntact = true;
                range = await SearchAsync(
                    CatalogueReader.ReadAsync(store, [part], _ => isIntact = false, cancellationToken), isCurrent);
                if (isIntact)
                    _ranges[part] = range;
            }

            return true;
        }

        async Task<(ulong First, ulong Last)> SearchAsync(IAsyncEnumerable<InodeRecord> lines, bool isCurrent)
        {
            var (first, last) = (ulong.MaxValue, 0UL);
            await foreach (var record in lines.Where(line => line.IsLiveInode))
            {
                if (record.Copy is not { } copy)
                    continue;
                (first, last) = (Math.Min(first, record.Ino), Math.Max(last, record.Ino));

                // After a rollback, inode numbers and versions are used again for other data.
                if (!wanted.TryGetValue(record.Ino, out var inode) || (!isCurrent && record.Crtime != inode.Crtime))
                    continue;
                _ = found.TryAdd(record.Ino, null);
                bool isSame = (copy.Version, copy.Size, record.Crtime) == (inode.DataVersion, inode.Size, inode.Crtime)
                    && (isCurrent || record.Mtime == inode.Mtime) && !ArchiveKeys.IsBusyContents(copy.Key);

                // The tags of the first release have no data_seq, so the record has to show that a file has only grown.
                isSame |= isCurrent && (record.Size, record.Crtime) == (copy.Size, inode.Crtime)
                    && OfflineCopy.HasOnlyGrown(inode, copy, record.Seq) && !ArchiveKeys.IsBusyContents(copy.Key);

                // A later copy of the same version replaces a bad one.
                if (isSame && record.Time >= times.GetValueOrDefault(record.Ino))
                    (found[record.Ino], times[record.Ino]) = (copy, record.Time);
            }

            return (first, last);
        }
    }
}
