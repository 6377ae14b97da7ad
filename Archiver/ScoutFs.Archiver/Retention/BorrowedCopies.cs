using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Retention;

/// <summary>The copies that one cleaning must keep for restores.</summary>
/// <remarks>A restore writes its <see cref="RestoreLease"/> before it reads the catalogue, and a cleaning checks the
/// leases after it has dropped the records. So a restore either is noticed, or does not find those records.</remarks>
internal sealed class BorrowedCopies(IArchiveVolume volume, ArchiveView store, ulong fsid)
{
    private readonly HashSet<(string Key, string Sha256)> _copies = [];
    private readonly HashSet<string> _keys = [];

    /// <summary>The leases that it has allowed for.</summary>
    public IReadOnlyList<RestoreLease> Leases { get; private set; } = [];

    /// <summary>A restore may still borrow any copy, so none may be deleted.</summary>
    public bool IsRestoring { get; private set; }

    /// <summary>Finds the copies that ended restores still borrow, and deletes the leases that are no longer
    /// needed.</summary>
    /// <param name="now">The result of <see cref="ClockLog.FindSeenTime"/>.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async Task FindAsync(long now, CancellationToken cancellationToken)
    {
        Leases = await DeferredObjects.ListLeasesAsync(volume, store, fsid, cancellationToken);
        IsRestoring = Leases.Any(lease => lease.Until > now);
        if (IsRestoring)
            return;

        // The oldest lease covers the files of all later ones.
        var oldest = Leases.Where(lease => (lease.Volume ?? fsid) == fsid).MinBy(lease => lease.Seq);
        if (oldest is not null)
            await ScanAsync(oldest.Seq, cancellationToken);

        // Another cleaner learns of a newly borrowed copy only from its own lease.
        if (Leases.Count == 0 || _copies.Count > 0)
            return;

        // A crash must not bring back a borrowed tag that the scan saw replaced.
        await volume.SyncAsync(cancellationToken);
        foreach (var lease in Leases)
            await store.DeleteAsync(lease.Key, cancellationToken);
    }

    /// <summary>Whether a restore has begun since <see cref="FindAsync"/>, which may need any copy.</summary>
    public async Task<bool> IsOutdatedAsync(CancellationToken end) =>
        !IsRestoring && (await DeferredObjects.ListLeasesAsync(volume, store, fsid, end)).Except(Leases).Any();

    /// <summary>Whether all records of an inode must stay.</summary>
    public bool Holds(IEnumerable<InodeRecord> records) => IsRestoring
        || (_copies.Count > 0 && records.Any(record => record.Copy is { } copy && Contains(copy.Key, copy.Sha256)));

    /// <summary>Whether an offline file borrows an object, or a member of a container.</summary>
    public bool Contains(string key, string sha256) => _copies.Contains((key, sha256));

    /// <summary>Whether an offline file borrows anything in an object.</summary>
    public bool Contains(string key) => _keys.Contains(key);

    private async Task ScanAsync(ulong seq, CancellationToken cancellationToken)
    {
        ulong committed = await volume.GetCommittedSeqAsync(cancellationToken);
        var changes = volume.ListChangesFromAsync(seq + 1, committed, cancellationToken);
        await foreach (ulong[] inos in changes.Select(change => change.Ino).Chunk(VolumeQueries.BatchInodes))
        {
            var files = await volume.PeekEachAsync(
                [.. inos.Distinct()],
                async (ino, _) => Note(await volume.FindTagAsync(ino, cancellationToken)),
                cancellationToken);
            foreach (var file in files.Where(file => file.Inode.OfflineBlocks > 0))
                Note(InodeRecords.TagOf(file));
        }
    }

    private void Note(FileTag? tag)
    {
        if (tag is { IsBorrowed: true, Copy: { } copy } && _copies.Add((copy.Key, copy.Sha256)))
            _ = _keys.Add(copy.Key);
    }
}
