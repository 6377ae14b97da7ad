using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;

namespace ScoutFs.Archiver.Catalogue;

/// <summary>The selected keys of a volume's catalogue in temporary files, which later merges and cleanings do not
/// affect. They can be read any number of times, also concurrently.</summary>
internal sealed class CatalogueSnapshot : IAsyncDisposable
{
    // Beyond this, what was fetched for earlier selections is dropped.
    private const long MaxCachedBytes = 256 << 20;

    private readonly ArchiveView _store;
    private readonly ulong _fsid;
    private readonly SortedDictionary<string, FetchedPart> _files = new(StringComparer.Ordinal);
    private IReadOnlyList<InodeRecord> _added = [];
    private KeyRanges _wanted;

    private CatalogueSnapshot(ArchiveView store, ulong fsid, KeyRanges wanted) =>
        (_store, _fsid, _wanted) = (store, fsid, wanted);

    /// <summary>The keys of all parts, ascending.</summary>
    public IReadOnlyList<string> Parts { get; private set; } = [];

    /// <summary>The parts that it should have, but lacks.</summary>
    public IReadOnlyList<CatalogueGap> Missing { get; private set; } = [];

    /// <summary>The length of all parts whose names have one.</summary>
    public long Bytes => _files.Values.Sum(part => part.Name.Bytes ?? 0);

    /// <summary>Every record has its <see cref="IndexEntries"/>.</summary>
    public bool IsIndexed =>
        _files.Values.All(part => part.Name.IsIndexed) && Missing.All(gap => gap.Range.HighIno <= KeyRanges.LastIno);

    /// <summary>Downloads all inodes, with at least the records that they have when the call begins.</summary>
    public static Task<CatalogueSnapshot> TakeAsync(ArchiveView store, ulong fsid, CancellationToken cancellation) =>
        TakeAsync(store, fsid, KeyRanges.Inodes, cancellation);

    /// <summary>Downloads the records of some keys.</summary>
    public static async Task<CatalogueSnapshot> TakeAsync(
        ArchiveView store, ulong fsid, KeyRanges wanted, CancellationToken cancellationToken)
    {
        var snapshot = new CatalogueSnapshot(store, fsid, wanted);
        try
        {
            await snapshot.RefreshAsync(cancellationToken);
            return snapshot;
        }
        catch
        {
            await snapshot.DisposeAsync();
            throw;
        }
    }

    /// <summary>Lists the parts again, and downloads the selected keys. No read may be in progress.</summary>
    public Task RefreshAsync(CancellationToken cancellationToken) => RefreshAsync(_wanted, cancellationToken);

    /// <summary>Lists the parts again, and selects and downloads other keys.</summary>
    public async Task RefreshAsync(KeyRanges wanted, CancellationToken cancellationToken) =>
        (Parts, Missing) = await CatalogueReader.UsePartsAsync(
            _store,
            _fsid,
            async (parts, missing) =>
            {
                foreach (string part in _files.Keys.Except(parts).ToList())
                {
                    _files[part].Dispose();
                    _ = _files.Remove(part);
                }

                foreach (string part in parts.Where(part => !_files.ContainsKey(part)))
                    _files[part] = new FetchedPart(_store, part) { FallsBack = true };
                await FetchAsync(wanted, cancellationToken);
                return (parts, missing);
            },
            cancellationToken);

    /// <summary>Selects other keys. The parts are listed again only if one cannot be read. No read may be in
    /// progress.</summary>
    public async Task SelectAsync(KeyRanges wanted, CancellationToken cancellationToken)
    {
        try
        {
            await FetchAsync(wanted, cancellationToken);
        }
        catch (Exception exception) when (exception is StoreException or IOException)
        {
            await RefreshAsync(wanted, cancellationToken);
        }
    }

    /// <summary>Adds records that are not in the store. No read may be in progress.</summary>
    public void Add(IEnumerable<InodeRecord> records) =>
        _added = [.. _added.Concat(records).OrderBy(record => record.Place)];

    /// <summary>Whether records may have expired since. A cleaning records that before it deletes any copy.</summary>
    public async Task<bool> IsOutdatedAsync(CancellationToken cancellationToken)
    {
        var now = await CatalogueReader.ListOnceAsync(_store, _fsid, cancellationToken);
        return Parts.Except(now).Any() || now.Except(Parts).Any(part => PartName.Of(part).Level > 0);
    }

    /// <summary>Reads the selected records, grouped by inode. Missing and damaged parts are reported to
    /// <paramref name="skip"/>.</summary>
    public IAsyncEnumerable<IReadOnlyList<InodeRecord>> ReadInodesAsync(
        Action<CatalogueGap> skip, CancellationToken cancellationToken)
    {
        foreach (var gap in Missing)
            skip(gap);
        return CatalogueReader.GroupAsync(ReadAsync(skip, cancellationToken));
    }

    /// <summary>Reads the selected records or index entries. Only damaged parts are reported.</summary>
    public IAsyncEnumerable<InodeRecord> ReadAsync(Action<CatalogueGap> skip, CancellationToken cancellationToken) =>
        CatalogueReader.MergeAsync(
            _files.Values.Select(part => (part.Name.Range.LowIno, part.ReadAsync(_wanted, skip, cancellationToken)))
                .Append((0UL, _added.Where(record => _wanted.Contains(record.Ino)).ToAsyncEnumerable())),
            cancellationToken).Where(line => !line.IsExpired);

    /// <summary>The missing parts, and the damaged ones among those with selected keys. Parts without a checksum have
    /// to be read for that.</summary>
    public async Task<IReadOnlyList<CatalogueGap>> FindGapsAsync(CancellationToken cancellationToken)
    {
        var gaps = Missing.ToList();
        foreach (var part in _files.Values.Where(part => !part.IsVerified))
            _ = await part.ReadAsync(_wanted, gaps.Add, cancellationToken).LongCountAsync(cancellationToken);
        return [.. gaps.DistinctBy(gap => (gap.Part, gap.Range))];
    }

    /// <summary>The records that say that earlier ones were lost, if inode 0 is selected: see
    /// <see cref="InodeRecord.Loss"/>.</summary>
    public async Task<IReadOnlyList<InodeRecord>> ListLossesAsync(CancellationToken cancellationToken) =>
        await ReadAsync(_ => { }, cancellationToken).TakeWhile(record => record.Ino == 0)
            .ToListAsync(cancellationToken);

    /// <summary>The last inode number of a range that has about so many bytes in its largest run.</summary>
    public async Task<ulong> FindEndAsync(ulong low, long bytes, CancellationToken cancellationToken)
    {
        ulong end = KeyRanges.LastIno;
        foreach (var run in _files.Values.Where(part => part.Name.Range.HighIno >= low).GroupBy(part => part.Name.Run))
        {
            long left = bytes;
            foreach (var part in run.OrderBy(part => part.Name.Range.LowIno))
            {
                if (left <= 0 || part.Name.Range.LowIno > end)
                    break;
                foreach (var (high, length) in await SplitAsync(part, left))
                {
                    left -= high >= low ? length : 0;
                    end = left <= 0 ? Math.Min(end, high) : end;
                }
            }
        }

        return end;

        async Task<IEnumerable<(ulong High, long Bytes)>> SplitAsync(FetchedPart part, long left)
        {
            try
            {
                if (part.Name.Bytes > left && await part.ListBlocksAsync(cancellationToken) is { } blocks)
                    return blocks.Select(block => (block.High, (long)block.Bytes));
            }
            catch (Exception exception) when (exception is StoreException or IOException)
            {
                // Any end will do. The reader of the range reports the failure.
            }

            return [(part.Name.Range.HighIno, part.Name.Bytes ?? 0)];
        }
    }

    /// <summary>Divides the inode numbers from one on into ranges with similar numbers of records.</summary>
    /// <returns>The last number of each range.</returns>
    public async Task<IReadOnlyList<ulong>> SliceAsync(ulong first, CancellationToken cancellationToken)
    {
        const int MaxSlices = 1000;
        const long MinSliceBytes = 512 << 10;
        long bytes = Math.Max(MinSliceBytes, Bytes / MaxSlices);
        var ends = new List<ulong>();
        for (ulong low = first; low <= KeyRanges.LastIno; low = ends[^1] + 1)
            ends.Add(await FindEndAsync(low, bytes, cancellationToken));
        return ends;
    }

    /// <summary>Divides the inode numbers into ranges for work on file data. A catalogue that is too small for many
    /// ranges is read, and divided by the bytes of its copies too. This changes the selection.</summary>
    public async Task<IReadOnlyList<ulong>> SliceCopiesAsync(ulong first, CancellationToken cancellationToken)
    {
        // A slice must pay for its assignment, and keep the concurrent reads of one process busy.
        const int WantedSlices = 48, MinCopies = 16;
        const long MinBytes = 64 << 20;
        var ends = new SortedSet<ulong>(await SliceAsync(first, cancellationToken));
        if (ends.Count >= WantedSlices || !IsIndexed)
            return [.. ends];
        await SelectAsync(KeyRanges.Between(first, KeyRanges.LastIno), cancellationToken);
        var copies = await ReadAsync(_ => { }, cancellationToken).Where(record => record.Copy is { IsMember: false })
            .Select(record => (record.Ino, Bytes: (double)record.Copy!.Bytes)).Distinct()
            .ToListAsync(cancellationToken);
        double wanted = Math.Max(MinBytes, copies.Sum(copy => copy.Bytes) / WantedSlices);
        var (count, bytes) = (0, 0.0);
        foreach (var copy in copies.SkipLast(1))
        {
            (count, bytes) = (count + 1, bytes + copy.Bytes);
            if (count >= MinCopies && bytes >= wanted && ends.Add(copy.Ino))
                (count, bytes) = (0, 0);
        }

        return [.. ends];
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync()
    {
        foreach (var file in _files.Values)
            file.Dispose();
        return ValueTask.CompletedTask;
    }

    private async Task FetchAsync(KeyRanges wanted, CancellationToken cancellationToken)
    {
        _wanted = wanted;
        if (_files.Values.Sum(part => part.FetchedBytes) > MaxCachedBytes)
        {
            foreach (var part in _files.Values.Where(part => !part.MayHave(wanted)))
                part.Dispose();
        }

        // The lowest levels sort first, and are the first to be merged.
        foreach (var part in _files.Values)
            await part.FetchAsync(wanted, cancellationToken);
    }
}
