using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Sharing;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Cleaning;

/// <summary>Finds deletions that must not be recorded before another change is archived. Not thread-safe.</summary>
/// <remarks>
/// <para>If an inode's path now belongs to one that is not recorded under it, a rebuild would have neither. Names that
/// differ only in case count as one, because a Windows node may have replaced the file.</para>
/// <para>If an inode was moved out of a deleted tree and is still recorded in it, it would have no path.</para>
/// </remarks>
internal sealed class PostponedDeletions(IArchiveVolume volume, ArchiveView store, ulong fsid)
{
    private readonly Dictionary<(ulong Directory, string Name), HashSet<ulong>> _pending = [];
    private readonly HashSet<ulong> _postponed = [];

    // The current names of changed inodes whose records have not been read.
    private readonly Dictionary<ulong, IReadOnlyList<LinkRecord>> _unread = [];

    // Directories in which the old name of a changed inode is recorded, or an old file with its path.
    private readonly HashSet<ulong> _left = [];

    // Directories that have existed since the last census.
    private readonly HashSet<ulong> _existing = [];
    private ChangePositions? _positions;
    private ulong _nextSeq;
    private bool _mustRead;
    private ulong _group = ulong.MaxValue;

    /// <summary>Whether an inode that <see cref="InodeCensus"/> has just found deleted must keep its records
    /// in this cleaning, or was in a directory that must.</summary>
    public async Task<bool> ContainsAsync(InodeRecord deleted, CancellationToken cancellationToken)
    {
        // The changes must be at least as new as the census.
        if (_group != deleted.Ino / InodeCensus.InodesOfGroup)
        {
            _group = deleted.Ino / InodeCensus.InodesOfGroup;
            _existing.Clear();
            await ReadChangesAsync(cancellationToken);
            _mustRead = _unread.Count + _left.Count > 0;
        }

        if (_mustRead && (deleted.Links.Any(IsPending) || await IsOfTreeAsync(deleted, cancellationToken)))
            await ReadRecordsAsync(cancellationToken);
        if (!deleted.Links.Any(link => IsPending(link) || _postponed.Contains(link.Directory)))
            return _postponed.Contains(deleted.Ino);
        _ = _postponed.Add(deleted.Ino);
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
            _nextSeq = _positions.FirstOpen();
        }

        ulong committed = await volume.GetCommittedSeqAsync(cancellationToken);
        var changes = volume.ListUncommittedAsync(committed, cancellationToken);
        if (_nextSeq <= committed)
            changes = volume.ListChangesAsync(_nextSeq, committed, cancellationToken).Concat(changes);
        _nextSeq = committed + 1;
        var open = changes.Where(change => !_positions.IsDone(change.Ino, change.Seq)).Select(change => change.Ino);
        await foreach (ulong[] batch in open.Chunk(VolumeQueries.BatchInodes).WithCancellation(cancellationToken))
        {
            var files = await volume.DescribeEachAsync([.. batch.Distinct()], null, cancellationToken);
            foreach (var file in files)
            {
                _unread[file.Inode.Ino] = file.Links;
                foreach (var link in file.Links)
                {
                    if (!_pending.TryAdd(KeyOf(link), [file.Inode.Ino]))
                        _ = _pending[KeyOf(link)].Add(file.Inode.Ino);
                }
            }
        }
    }

    // Whether a deleted inode is a directory, or was deleted with one.
    private async Task<bool> IsOfTreeAsync(InodeRecord deleted, CancellationToken cancellationToken) =>
        deleted.ToState().IsDirectory
        || (await ListDeletedAsync(deleted.Links.Select(link => link.Directory), cancellationToken)).Count > 0;

    private async Task<List<ulong>> ListDeletedAsync(IEnumerable<ulong> directories, CancellationToken cancellation)
    {
        var deleted = new List<ulong>();
        foreach (ulong ino in directories.Distinct().Where(ino => !_existing.Contains(ino)))
        {
            if (await volume.FindInodeAsync(ino, cancellation) is null)
                deleted.Add(ino);
            else
                _ = _existing.Add(ino);
        }

        return deleted;
    }

    private async Task ReadRecordsAsync(CancellationToken cancellationToken)
    {
        _mustRead = false;
        await using var catalogue = await CatalogueSnapshot.TakeAsync(
            store, fsid, KeyRanges.Of(_unread.Keys), cancellationToken);
        await foreach (var records in catalogue.ReadInodesAsync(_ => { }, cancellationToken))
        {
            var last = records[^1];
            _left.UnionWith(last.Links.Except(_unread[last.Ino]).Select(link => link.Directory));
            if (last is { Copy: null, Size: > 0 } && last.ToState().IsFile)
                continue;

            // An inode with an open change may have been recorded under its name earlier, or by a command.
            foreach (var link in last.Links)
                _ = _pending.GetValueOrDefault(KeyOf(link))?.Remove(last.Ino);
        }

        LinkRecord[] unrecorded = [.. _unread.Values.SelectMany(links => links).Where(IsPending)];
        _left.UnionWith([.. await ReplacedDirectories.FindAsync(unrecorded, volume, catalogue, cancellationToken)]);
        _unread.Clear();
        while ((await ListDeletedAsync(_left, cancellationToken)).FindAll(_postponed.Add) is { Count: > 0 } level)
        {
            _left.ExceptWith(level);
            await catalogue.SelectAsync(KeyRanges.Of(level), cancellationToken);
            await foreach (var records in catalogue.ReadInodesAsync(_ => { }, cancellationToken))
                _left.UnionWith(records[^1].Links.Select(link => link.Directory));
        }
    }
}
