using System;
using System.Collections.Generic;
using System.IO;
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
    private readonly Dictionary<string, FileStream> _files = new(StringComparer.Ordinal);

    private CatalogueSnapshot(IObjectStore store, ulong fsid) => (_store, _fsid) = (store, fsid);

    /// <summary>The keys of its parts, ascending.</summary>
    public IReadOnlyList<string> Parts { get; private set; } = [];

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
        Parts = await CatalogueReader.UsePartsAsync(
            _store,
            _fsid,
            async parts =>
            {
                foreach (string part in _files.Keys.Except(parts).ToList())
                {
                    await _files[part].DisposeAsync();
                    _ = _files.Remove(part);
                }

                // The lowest levels sort first, and are the first to be merged.
                foreach (string part in parts.Where(part => !_files.ContainsKey(part)))
                    _files[part] = await CatalogueReader.FetchAsync(_store, part, cancellationToken);
                return parts;
            },
            cancellationToken);

    /// <summary>Whether a part has been replaced since. A cleaning does that before it deletes any copy.</summary>
    public Task<bool> IsOutdatedAsync(CancellationToken cancellationToken) =>
        CatalogueReader.IsAnyReplacedAsync(_store, _fsid, Parts, cancellationToken);

    /// <summary>Reads all records, grouped by inode. Corruption is reported to <paramref name="skip"/>.</summary>
    public IAsyncEnumerable<IReadOnlyList<InodeRecord>> ReadInodesAsync(
        Action<CatalogueError> skip, CancellationToken cancellationToken) =>
        CatalogueReader.GroupAsync(CatalogueReader.MergeAsync(
            _store.Name, Parts, part => Task.FromResult<Stream>(new Cursor(_files[part])), skip, cancellationToken));

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        foreach (var file in _files.Values)
            await file.DisposeAsync();
    }

    // Reads a file at a position of its own, and leaves it open.
    private sealed class Cursor(FileStream file) : ReadOnlyStream
    {
        private long _offsetBytes;

        public override async ValueTask<int> ReadAsync(
            Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            int count = await RandomAccess.ReadAsync(file.SafeFileHandle, buffer, _offsetBytes, cancellationToken);
            _offsetBytes += count;
            return count;
        }
    }
}
