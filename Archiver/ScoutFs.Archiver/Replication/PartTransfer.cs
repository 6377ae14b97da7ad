using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Replication;

/// <summary>Copies a catalogue part into a store, after the file data that it names. Thread-safe.</summary>
/// <remarks>So a store that has a part has its share of the data, except for data that no store had intact.</remarks>
internal sealed class PartTransfer(
    IArchiveVolume volume, ulong ownFsid, ContentsArchive contents, ArchiveSettings settings, Action<string> report)
{
    // Records that are grouped by container at a time.
    private const int BatchRecords = 20_000;

    // After this many failures in one part, the target is presumed full or broken.
    private const int MaxFailures = 20;

    private readonly CopyTransfer _transfer = new(contents, settings.ReadsBack);
    private readonly CopyRepair _repair = new(volume, ownFsid, contents);
    private readonly ReplacedCopies _histories = new();

    // Interlocked.
    private long _objectCount;
    private long _lostCount;

    /// <summary>Data objects that were copied.</summary>
    public long ObjectCount => Volatile.Read(ref _objectCount);

    /// <summary>Copies that neither a store nor the volume had intact.</summary>
    public long LostCount => Volatile.Read(ref _lostCount);

    /// <summary>Copies a part.</summary>
    /// <param name="target">The store to copy to.</param>
    /// <param name="part">Its key.</param>
    /// <param name="replaced">Parts of the target that it may have been merged from; their data is there.</param>
    /// <param name="cancellationToken">Cancels the call. Copied data is kept.</param>
    /// <returns>False: a merge or cleaning has replaced the part.</returns>
    /// <exception cref="StoreException">Some of it cannot be copied now.</exception>
    /// <exception cref="DamagedCopyException">The part is damaged in every store that has it.</exception>
    public async Task<bool> CopyAsync(
        ArchiveStore target, string part, IReadOnlyList<string> replaced, CancellationToken cancellationToken)
    {
        var holders = new List<ArchiveStore>();
        foreach (var store in target.Set.All.Where(store => store != target && store.Fault is null))
        {
            long? length = await Attempt.OrDefaultAsync(
                () => store.FindLengthAsync(part, cancellationToken),
                exception => exception is StoreException && holders.Count > 0);
            if (length is not null)
                holders.Add(store);
        }

        if (holders.Count == 0)
            return false;
        try
        {
            var (source, hash) = await CatalogueReplicas.FindIntactAsync(holders, part, cancellationToken);
            var failures = new ConcurrentQueue<Exception>();
            var lost = new ConcurrentQueue<(ulong Ino, CopyRecord Copy)>();
            var objects = ListNewAsync(source, part, target, replaced, cancellationToken)
                .Chunk(BatchRecords)
                .SelectMany(batch => batch.GroupBy(file => file.Copy.Key).Select(files => files.ToList()));
            await Parallel.ForEachAsync(
                objects, Concurrency.Of(settings.ParallelCount, cancellationToken), async (files, cancellation) =>
            {
                try
                {
                    SourceDirectory.Ino = files[0].Copy.IsMember ? 0 : files[0].Directory;
                    foreach (var file in await CopyDataAsync(
                        target, files.ConvertAll(file => (file.Ino, file.Copy)), cancellation))
                        lost.Enqueue(file);
                }
                catch (StoreException exception) when (exception.IsCold || failures.Count < MaxFailures)
                {
                    // The other copies continue, and each cold one has its restore requested.
                    if (!exception.IsCold || failures.IsEmpty)
                        failures.Enqueue(exception);
                }
            });

            // Cleaning deletes a part before the data that only that part names.
            if (!lost.IsEmpty && await source.FindLengthAsync(part, cancellationToken) is not null)
                await RepairAsync(source, target, part, [.. lost], cancellationToken);
            await target.FlushAsync(cancellationToken);
            if (failures.TryPeek(out var failure))
                throw new StoreException(failure.Message, inner: failure);
            await GzipObjects.CopyAsync(source, target, part, hash, cancellationToken);
            return true;
        }
        catch (Exception exception) when (exception is StoreException or DamagedCopyException)
        {
            if (await holders[0].FindLengthAsync(part, cancellationToken) is null)
                return false;

            // A missing object is one that another process has replaced meanwhile, in either store.
            if (exception is DamagedCopyException or StoreException { IsUnreadable: true })
                await target.Set.Damage.RecordPartAsync(part, exception.Message, cancellationToken);
            throw;
        }
    }

    private static IAsyncEnumerable<(ulong Ino, CopyRecord Copy, ulong Directory)> ListNewAsync(
        ArchiveStore source,
        string part,
        ArchiveStore target,
        IReadOnlyList<string> replaced,
        CancellationToken cancellationToken)
    {
        return CatalogueReplicas.CompareAsync(source, part, target, replaced, cancellationToken).SelectMany(inode =>
            ListWanted(inode.Records).Except(ListWanted(inode.Known))
                .Where(copy => StoreKeys.IsOfContents(copy.Key))
                .Select(copy =>
                    (inode.Records[0].Ino, copy, inode.Records[^1].Links is [var link, ..] ? link.Directory : 0)));

        IEnumerable<CopyRecord> ListWanted(IReadOnlyList<InodeRecord> records) =>
            records.Select(record => record.Copy).OfType<CopyRecord>()
                .Where(copy => Placement.Includes(Placement.Of(records, copy), target.Label));
    }

    // A slow cleaning or merge brings back records that a faster cleaning has dropped, together with their copies. The
    // part of that cleaning has a later state of the inode, and does not name the copy.
    private static Task<List<(ulong Ino, CopyRecord Copy)>> ListExpiredAsync(
        ArchiveStore source,
        string part,
        ulong fsid,
        HashSet<(ulong Ino, CopyRecord Copy)> lost,
        CancellationToken cancellationToken)
    {
        return PartName.Of(part).Level == 0
            ? Task.FromResult<List<(ulong Ino, CopyRecord Copy)>>([])
            : CatalogueReader.UsePartsAsync(source, fsid, (parts, _) => CompareAsync(parts), cancellationToken);

        async Task<List<(ulong Ino, CopyRecord Copy)>> CompareAsync(IReadOnlyList<string> parts)
        {
            var expired = new List<(ulong Ino, CopyRecord Copy)>();
            var cleanings = parts.Where(one => one != part && PartName.Of(one) is var name
                && name.Level >= PartName.PurgedLevel && name.Range.SharesInodes(PartName.Of(part).Range));
            foreach (string cleaning in cleanings)
            {
                var inodes = CatalogueReplicas.CompareAsync(source, part, source, [cleaning], cancellationToken);
                await foreach (var (records, kept) in inodes.Where(inode => inode.Known.Count > 0))
                {
                    expired.AddRange(records.Select(record => record.Copy).OfType<CopyRecord>()
                        .Where(copy => lost.Contains((kept[0].Ino, copy))
                            && records.Last(record => record.Copy == copy).Seq < kept[0].Seq
                            && kept.All(record => record.Copy != copy))
                        .Select(copy => (kept[0].Ino, copy)));
                }
            }

            return expired;
        }
    }

    // The records of some inodes; null if a damaged part may have more.
    private static async Task<IReadOnlyList<IReadOnlyList<InodeRecord>>?> TryReadAsync(
        ArchiveStore store, ulong fsid, HashSet<ulong> inos, CancellationToken cancellationToken)
    {
        bool isIntact = true;
        await using var catalogue = await CatalogueSnapshot.TakeAsync(
            store, fsid, KeyRanges.Of(inos), cancellationToken);
        var inodes = await catalogue.ReadInodesAsync(gap => isIntact &= gap.IsMissing, cancellationToken)
            .ToListAsync(cancellationToken);
        return isIntact ? inodes : null;
    }

    // Returns the copies that no store has intact.
    private async Task<IEnumerable<(ulong Ino, CopyRecord Copy)>> CopyDataAsync(
        ArchiveStore target, List<(ulong Ino, CopyRecord Copy)> files, CancellationToken cancellationToken)
    {
        CopyRecord[] copies = [.. files.Select(file => file.Copy)];
        if (await _transfer.HasAsync(target, copies, cancellationToken))
            return [];
        var lost = (await _transfer.CopyAsync(target, copies, cancellationToken)).ToHashSet();
        if (lost.Count < copies.Length)
            _ = Interlocked.Increment(ref _objectCount);
        return files.Where(file => lost.Contains(file.Copy));
    }

    private async Task RepairAsync(
        ArchiveStore source,
        ArchiveStore target,
        string part,
        HashSet<(ulong Ino, CopyRecord Copy)> lost,
        CancellationToken cancellationToken)
    {
        ulong fsid = StoreKeys.FsidOf(part) ?? ownFsid;
        bool isOwn = fsid == ownFsid;
        var inos = lost.Select(file => file.Ino).ToHashSet();
        var named = await StoreMark.HasIndexAsync(source, cancellationToken)
            ? await TryReadAsync(source, fsid, inos, cancellationToken)
            : null;
        foreach (var records in named ?? await _histories.ListAsync(source, part, inos, cancellationToken))
        {
            var replaced = isOwn
                ? await InodeRecords.ListReplacedAsync(volume, records, cancellationToken)
                : InodeHistory.ListReplaced(records, inUse: null);
            lost.ExceptWith(replaced.Select(copy => (records[0].Ino, copy)));
        }

        // A line in another part may have canceled the record.
        var expired = named is null ? [] : lost.Except(named.SelectMany(records => records)
            .Where(record => record.Copy is not null).Select(record => (record.Ino, Copy: record.Copy!))).ToList();
        if (expired.Count < lost.Count)
            expired.AddRange(await ListExpiredAsync(source, part, fsid, lost, cancellationToken));
        foreach (var file in expired)
        {
            // After a snapshot rollback, the catalogue has later states of a file than the volume does.
            var files = isOwn
                ? await volume.PeekEachAsync([file.Ino], null, cancellationToken)
                : [];
            if (files is not [var current] || InodeRecords.TagOf(current)?.Copy?.Key != file.Copy.Key)
                _ = lost.Remove(file);
        }

        foreach (var (ino, copy) in lost)
        {
            if (await AbandonedCopies.ContainsAsync([source], fsid, ino, copy, cancellationToken))
            {
                await AbandonedCopies.AddAsync([target], fsid, ino, copy, cancellationToken);
                continue;
            }

            string name = isOwn ? await volume.NameAsync(ino, cancellationToken) : $"Inode {ino} of another volume";
            string fault = $"{name}: {copy.Key} is missing or damaged in every store.";
            var (fresh, advice) = isOwn ? await _repair.CopyAgainAsync(ino, copy, cancellationToken) : (null, "");
            bool isRepaired = fresh is not null
                && (target.IsFirst || (await _transfer.CopyAsync(target, [fresh], cancellationToken)).Count == 0);
            report(isRepaired ? $"{fault} It is copied again.{advice}" : fault + advice);
            if (isRepaired)
                continue;
            _ = Interlocked.Increment(ref _lostCount);

            // A clone or a rebuilt volume may use any copy of its origin.
            if (isOwn || await VolumeRecord.IsHeirAsync(source, fsid, ownFsid, cancellationToken))
                await target.Set.Damage.RecordAsync(ownFsid, DamageLedger.BadCopies, cancellationToken);
        }
    }
}
