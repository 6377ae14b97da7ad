using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Catalogue;

/// <summary>A volume's whole catalogue in temporary files, which later merges and cleanings do not affect. It can be
/// read any number of times, also concurrently.</summary>
internal sealed class CatalogueSnapshot : IAsyncDisposable
{
    private readonly IObjectStore _store;
    private readonly ulong _fsid;
    private readonly Dictionary<string, FetchedPart> _files = new(StringComparer.Ordinal);
    private IReadOnlyList<InodeRecord> _added = [];

    private CatalogueSnapshot(IObjectStore store, ulong fsid) => (_store, _fsid) = (store, fsid);

    /// <summary>The keys of its parts, ascending.</summary>
    public IReadOnlyList<string> Parts { get; private set; } = [];

    /// <summary>The parts that it should have, but lacks.</summary>
    public IReadOnlyList<CatalogueGap> Missing { get; private set; } = [];

    /// <summary>Downloads the catalogue, with at least the records that it has when the call begins.</summary>
    public static async Task<CatalogueSnapshot> TakeAsync(
        IObjectStore store, ulong fsid, CancellationToken cancellationToken)
    {
        var snapshot = new CatalogueSnapshot(store, fsid);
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

    /// <summary>Downloads the parts that are new, and drops those that were replaced. No read may be in
    /// progress.</summary>
    public async Task RefreshAsync(CancellationToken cancellationToken) =>
        (Parts, Missing) = await CatalogueReader.UsePartsAsync(
            _store,
            _fsid,
            async (parts, missing) =>
            {
                foreach (string part in _files.Keys.Except(parts).ToList())
                {
                    await _files[part].DisposeAsync();
                    _ = _files.Remove(part);
                }

                // The lowest levels sort first, and are the first to be merged.
                foreach (string part in parts.Where(part => !_files.ContainsKey(part)))
                    _files[part] = await FetchedPart.FetchAsync(_store, part, cancellationToken);
                return (parts, missing);
            },
            cancellationToken);

    /// <summary>Adds records that are not in the store. No read may be in progress.</summary>
    public void Add(IEnumerable<InodeRecord> records) =>
        _added = [.. _added.Concat(records).OrderBy(record => (record.Ino, record.Seq, record.Time))];

    /// <summary>Whether a part has been replaced since. A cleaning does that before it deletes any copy.</summary>
    public Task<bool> IsOutdatedAsync(CancellationToken cancellationToken) =>
        CatalogueReader.IsAnyReplacedAsync(_store, _fsid, Parts, cancellationToken);

    /// <summary>Reads all records, grouped by inode. Missing and damaged parts are reported to
    /// <paramref name="skip"/>.</summary>
    public IAsyncEnumerable<IReadOnlyList<InodeRecord>> ReadInodesAsync(
        Action<CatalogueGap> skip, CancellationToken cancellationToken)
    {
        foreach (var gap in Missing)
            skip(gap);
        return CatalogueReader.GroupAsync(ReadAsync(skip, cancellationToken));
    }

    /// <summary>The missing parts, and the damaged ones. Those without a checksum have to be read for that.</summary>
    public async Task<IReadOnlyList<CatalogueGap>> FindGapsAsync(CancellationToken cancellationToken)
    {
        var gaps = Missing.ToList();
        foreach (var part in Parts.Select(key => _files[key]).Where(part => !part.IsVerified))
            _ = await part.ReadAsync(gaps.Add, cancellationToken).LongCountAsync(cancellationToken);
        return [.. gaps.DistinctBy(gap => (gap.Part, gap.Range))];
    }

    /// <summary>The records that say that earlier ones were lost: see <see cref="InodeRecord.Loss"/>.</summary>
    public async Task<IReadOnlyList<InodeRecord>> ListLossesAsync(CancellationToken cancellationToken) =>
        await ReadAsync(_ => { }, cancellationToken).TakeWhile(record => record.Ino == 0)
            .ToListAsync(cancellationToken);

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        foreach (var file in _files.Values)
            await file.DisposeAsync();
    }

    private IAsyncEnumerable<InodeRecord> ReadAsync(Action<CatalogueGap> skip, CancellationToken cancellationToken) =>
        CatalogueReader.MergeAsync(
            Parts.Select(part => (PartName.Of(part).Range.LowIno, _files[part].ReadAsync(skip, cancellationToken)))
                .Append((0UL, _added.ToAsyncEnumerable())),
            cancellationToken);
}
