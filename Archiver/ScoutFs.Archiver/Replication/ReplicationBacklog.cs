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

/// <summary>Finds the inodes whose records have not reached a store yet. Each pending part is read once.
/// Thread-safe.</summary>
/// <param name="fsid">The volume's number in the archive.</param>
internal sealed class ReplicationBacklog(ulong fsid)
{
    // A merge can replace a part after it was listed.
    private const int MaxAttempts = 4;

    private readonly ConcurrentDictionary<(ArchiveStore Store, string Part), Task<HashSet<ulong>>> _parts = new();

    /// <summary>The volume's number in the archive.</summary>
    public ulong Number => fsid;

    /// <summary>The inodes with missing records, for each part that a store lacks.</summary>
    /// <exception cref="StoreException">That cannot be found out now.</exception>
    public async Task<IReadOnlyList<HashSet<ulong>>> ListAsync(ArchiveStore store, CancellationToken cancellationToken)
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                var ours = await CatalogueReader.ListAsync(store.Set.First, fsid, cancellationToken);
                var theirs = await CatalogueReader.ListOnceAsync(store, fsid, cancellationToken);
                foreach (var done in _parts.Keys.Where(key => key.Store == store)
                    .ExceptBy(ours.Except(theirs), key => key.Part))
                    _ = _parts.TryRemove(done, out _);
                string[] replaced = CatalogueReplicas.SelectSources(theirs, theirs.Except(ours).ToHashSet().Contains);
                var pending = new List<HashSet<ulong>>();
                foreach (string part in ours.Except(theirs))
                    pending.Add(await GetAsync(store, part, replaced, cancellationToken));
                return pending;
            }
            catch (StoreException exception) when (exception.IsMissing && attempt < MaxAttempts)
            {
                // The next listing has its replacement.
            }
        }
    }

    // A merged part also has records that the store received in the parts that it replaces.
    private static async Task<HashSet<ulong>> ReadAsync(
        ArchiveStore store, string part, string[] replaced, CancellationToken cancellationToken) =>
        await CatalogueReplicas.CompareAsync(store.Set.First, part, store, replaced, cancellationToken)
            .Where(inode => inode.Records.ExceptBy(inode.Known.Select(IdentityOf), IdentityOf).Any())
            .Select(inode => inode.Records[0].Ino)
            .ToHashSetAsync(cancellationToken: cancellationToken);

    private static (ulong, long, CopyRecord?) IdentityOf(InodeRecord record) => (record.Seq, record.Time, record.Copy);

    private async Task<HashSet<ulong>> GetAsync(
        ArchiveStore store, string part, string[] replaced, CancellationToken cancellationToken)
    {
        try
        {
            return await _parts.GetOrAdd((store, part), _ => ReadAsync(store, part, replaced, cancellationToken));
        }
        catch
        {
            _ = _parts.TryRemove((store, part), out _);
            throw;
        }
    }
}
