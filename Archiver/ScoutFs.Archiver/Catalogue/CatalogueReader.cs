using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;

namespace ScoutFs.Archiver.Catalogue;

/// <summary>Merges sorted catalogue parts, so that all records of an inode are adjacent.</summary>
internal static class CatalogueReader
{
    private const int MaxAttempts = 10;

    /// <summary>Reads the records of the parts without duplicates, ordered by inode number and seq.</summary>
    /// <remarks>Of two states of an inode with the same seq, the later one is current and comes last.</remarks>
    /// <exception cref="StoreException">A part is missing, or it is corrupt and there is no <paramref name="skip"/> to
    /// report that to.</exception>
    public static IAsyncEnumerable<InodeRecord> ReadAsync(
        ArchiveView store,
        IReadOnlyList<string> segments,
        Action<CatalogueGap>? skip,
        CancellationToken cancellationToken) =>
        ReadLinesAsync(store, segments, KeyRanges.Inodes, skip, cancellationToken).Where(line => line.IsLiveInode);

    /// <summary>Reads the lines of some keys. An expiry takes the place of the line that it cancels.</summary>
    public static IAsyncEnumerable<InodeRecord> ReadLinesAsync(
        ArchiveView store,
        IEnumerable<string> parts,
        KeyRanges wanted,
        Action<CatalogueGap>? skip,
        CancellationToken cancellation) => MergeAsync(
        parts.Select(part => (PartName.Of(part).Range.LowIno, ReadOneAsync(store, part, wanted, skip, cancellation))),
        cancellation);

    /// <summary>Merges sorted sources. Each is opened only when its lowest possible inode number is reached.</summary>
    public static async IAsyncEnumerable<InodeRecord> MergeAsync(
        IEnumerable<(ulong LowIno, IAsyncEnumerable<InodeRecord> Records)> sources,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var waiting = new Queue<(ulong LowIno, IAsyncEnumerable<InodeRecord> Records)>(
            sources.OrderBy(source => source.LowIno));
        var open = new List<IAsyncEnumerator<InodeRecord>>();
        var next = new PriorityQueue<IAsyncEnumerator<InodeRecord>, (ulong Ino, ulong, long)>();
        try
        {
            await OpenAsync();

            // Records with the same sort key differ if two archivers have each put the file into a container.
            var same = new List<InodeRecord>();
            while (next.TryDequeue(out var source, out var place))
            {
                same.Add(source.Current);
                await AdvanceAsync(source);
                await OpenAsync();
                if (next.TryPeek(out _, out var following) && following == place)
                    continue;
                foreach (var record in same.Count == 1 ? same : Combine(same))
                    yield return record;
                same.Clear();
            }
        }
        finally
        {
            foreach (var source in open)
                await source.DisposeAsync();
        }

        async ValueTask OpenAsync()
        {
            while (waiting.Count > 0 && (!next.TryPeek(out _, out var first) || waiting.Peek().LowIno <= first.Ino))
            {
                open.Add(waiting.Dequeue().Records.GetAsyncEnumerator(cancellationToken));
                await AdvanceAsync(open[^1]);
            }
        }

        async ValueTask AdvanceAsync(IAsyncEnumerator<InodeRecord> source)
        {
            if (await source.MoveNextAsync())
                next.Enqueue(source, source.Current.Place);
        }
    }

    /// <summary>Reads all records, grouped by inode.</summary>
    public static IAsyncEnumerable<IReadOnlyList<InodeRecord>> ReadInodesAsync(
        ArchiveView store,
        IReadOnlyList<string> segments,
        Action<CatalogueGap>? skip,
        CancellationToken cancellationToken) =>
        GroupAsync(ReadAsync(store, segments, skip, cancellationToken));

    /// <summary>Groups ordered records by inode, without losses, expiries and index entries.</summary>
    public static async IAsyncEnumerable<IReadOnlyList<InodeRecord>> GroupAsync(IAsyncEnumerable<InodeRecord> records)
    {
        var ofOne = new List<InodeRecord>();
        await foreach (var record in records.Where(record => record is { Loss: null, IsLiveInode: true }))
        {
            if (ofOne.Count > 0 && ofOne[0].Ino != record.Ino)
            {
                yield return ofOne;
                ofOne = [];
            }

            ofOne.Add(record);
        }

        if (ofOne.Count > 0)
            yield return ofOne;
    }

    /// <summary>Lists the keys of all parts of a volume's catalogue. Together they have every record that existed when
    /// the call began, but another process may replace them at any time: see <see cref="UsePartsAsync"/>.</summary>
    public static async Task<IReadOnlyList<string>> ListAsync(
        ArchiveView store, ulong fsid, CancellationToken cancellationToken)
    {
        // A listing is not atomic, and can miss both a part and the one that replaces it. The next listing then has a
        // new merged part. Parts of level 0 replace nothing.
        var parts = await ListOnceAsync(store, fsid, cancellationToken);
        for (int attempt = 0; attempt < MaxAttempts; attempt++)
        {
            var again = await ListOnceAsync(store, fsid, cancellationToken);
            if (again.Except(parts).All(part => PartName.Of(part).Level == 0))
                return parts;
            parts = again;
        }

        throw KeepsChanging(store);
    }

    /// <summary>Lists the parts quickly, without stray files. During a merge the result may lack records.</summary>
    public static async Task<IReadOnlyList<string>> ListOnceAsync(
        ArchiveView store, ulong fsid, CancellationToken cancellationToken) =>
        await store.ListAsync(ArchiveKeys.Catalogue(fsid), cancellationToken)
            .Select(found => found.Key)
            .Where(key => PartName.TryParse(key) is not null)
            .Order(StringComparer.Ordinal)
            .ToListAsync(cancellationToken);

    /// <summary>Lists the present and the missing parts, and works on them. Both are repeated if the work fails after
    /// another process has replaced a part.</summary>
    public static async Task<T> UsePartsAsync<T>(
        ArchiveView store,
        ulong fsid,
        Func<IReadOnlyList<string>, IReadOnlyList<CatalogueGap>, Task<T>> work,
        CancellationToken cancellationToken)
    {
        for (int attempt = 0; attempt < MaxAttempts; attempt++)
        {
            var (parts, missing) = await CatalogueProof.ListAsync(store, fsid, cancellationToken);
            try
            {
                return await work(parts, missing);
            }
            catch (Exception exception) when (exception is StoreException or DamagedCopyException or IOException)
            {
                // Not only as a missing object: a file server fails the read of a deleted file with ESTALE.
                if (!await IsAnyReplacedAsync(store, fsid, parts, cancellationToken))
                    throw;
            }
        }

        throw KeepsChanging(store);
    }

    /// <summary>Whether a store no longer has one of the parts.</summary>
    public static async Task<bool> IsAnyReplacedAsync(
        ArchiveView store, ulong fsid, IEnumerable<string> parts, CancellationToken cancellationToken) =>
        parts.Except(await ListOnceAsync(store, fsid, cancellationToken)).Any();

    private static StoreException KeepsChanging(ArchiveView store) => new(
        $"Other archivers merged the catalogue in {store.Name} {MaxAttempts} times while it was being read. Try "
        + "again.");

    private static List<InodeRecord> Combine(List<InodeRecord> same) =>
    [
        .. same.GroupBy(record => (Version: record.Copy?.Version ?? 0, record.Copy?.Key))
            .OrderBy(equal => equal.Key.Version)
            .Select(equal => equal.FirstOrDefault(record => record.IsExpired, equal.First())),
    ];

    private static async IAsyncEnumerable<InodeRecord> ReadOneAsync(
        ArchiveView store,
        string key,
        KeyRanges wanted,
        Action<CatalogueGap>? skip,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var part = new FetchedPart(store, key);
        await part.FetchAsync(wanted, cancellationToken);
        await foreach (var record in part.ReadAsync(wanted, skip, cancellationToken))
            yield return record;
    }
}
