using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Moving;
using ScoutFs.Archiver.Planning;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Cleaning;

/// <summary>Finds deleted inodes whose name now belongs to an inode that is not recorded under it. Not
/// thread-safe.</summary>
/// <remarks>If such a deletion were recorded first, a rebuild would have neither the old file nor the new
/// one. Names that differ only in case count as one, because a Windows node may have replaced the file.</remarks>
internal sealed class ReplacedNames(IArchiveVolume volume, IObjectStore store, ulong fsid)
{
    private readonly Dictionary<(ulong Directory, string Name), HashSet<ulong>> _pending = [];
    private readonly HashSet<ulong> _replaced = [];
    private ChangePositions? _positions;
    private ulong _nextSeq;
    private bool _hasReadCatalogue;
    private ulong _group = ulong.MaxValue;

    /// <summary>Whether an inode that <see cref="InodeCensus"/> has just found deleted was replaced, or was in a
    /// directory that was.</summary>
    public async Task<bool> ContainsAsync(InodeRecord deleted, CancellationToken cancellationToken)
    {
        // The changes must be at least as new as the census.
        if (_group != deleted.Ino / InodeCensus.InodesOfGroup)
        {
            _group = deleted.Ino / InodeCensus.InodesOfGroup;
            await ReadChangesAsync(cancellationToken);
        }

        if (!_hasReadCatalogue && deleted.Links.Any(IsPending))
            await RemoveRecordedAsync(cancellationToken);
        if (!deleted.Links.Any(link => IsPending(link) || _replaced.Contains(link.Directory)))
            return false;
        _ = _replaced.Add(deleted.Ino);
        return true;
    }

    /// <summary>Notes that the inodes are read from the volume again.</summary>
    public void OnNewCensus() => _group = ulong.MaxValue;

    private static (ulong, string) KeyOf(LinkRecord link) =>
        (link.Directory, NameRules.Fold(RecordText.Decode(link.Name)));

    private bool IsPending(LinkRecord link) => _pending.GetValueOrDefault(KeyOf(link))?.Count > 0;

    private async Task ReadChangesAsync(CancellationToken cancellationToken)
    {
        if (_positions is null)
        {
            (_positions, _) = await MoverGroup.ReadAllAsync(store, fsid, cancellationToken);
            _nextSeq = _positions.FirstOpen([.. Enumerable.Range(0, ShardAssignment.Count)]);
        }

        ulong committed = (await volume.GetSpaceAsync(cancellationToken)).CommittedSeq;
        var changes = volume.ListUncommittedAsync(committed, cancellationToken);
        if (_nextSeq <= committed)
            changes = volume.ListChangesAsync(_nextSeq, committed, cancellationToken).Concat(changes);
        _nextSeq = committed + 1;
        var open = changes.Where(change => !_positions.IsDone(change.Ino, change.Seq)).Select(change => change.Ino);
        await foreach (ulong[] batch in open.Chunk(ChangeArchiver.BatchInodes).WithCancellation(cancellationToken))
        {
            var files = await volume.DescribeEachAsync(
                [.. batch.Distinct()], (_, _) => Task.CompletedTask, cancellationToken);
            foreach (var file in files)
            {
                foreach (var link in file.Links)
                {
                    if (!_pending.TryAdd(KeyOf(link), [file.Inode.Ino]))
                        _ = _pending[KeyOf(link)].Add(file.Inode.Ino);
                }
            }
        }
    }

    // An inode with an open change may have been recorded under its name earlier, or by a command.
    private async Task RemoveRecordedAsync(CancellationToken cancellationToken)
    {
        _hasReadCatalogue = true;
        await using var catalogue = await CatalogueSnapshot.TakeAsync(
            store, fsid, KeyRanges.Of(_pending.Values.SelectMany(inos => inos)), cancellationToken);
        await foreach (var records in catalogue.ReadInodesAsync(_ => { }, cancellationToken))
        {
            var last = records[^1];
            if (last is { Copy: null, Size: > 0 } && new InodeState { Ino = last.Ino, Mode = last.Mode }.IsFile)
                continue;
            foreach (var link in last.Links)
                _ = _pending.GetValueOrDefault(KeyOf(link))?.Remove(last.Ino);
        }
    }
}
