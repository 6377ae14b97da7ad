using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;

namespace ScoutFs.Archiver.Files;

/// <summary>Finds the last catalogue record of inodes. Ascending inode numbers take one pass. Not thread-safe.
/// </summary>
/// <param name="store">The archive.</param>
/// <param name="number">The volume's number in it.</param>
/// <param name="earlier">The same for the epoch before, or null. A repair may have begun a new one.</param>
internal sealed class LatestRecords(ArchiveView store, ulong number, LatestRecords? earlier) : IAsyncDisposable
{
    private const ulong InodesOfRead = 1000;

    private CatalogueSnapshot? _snapshot;
    private IAsyncEnumerator<IReadOnlyList<InodeRecord>>? _inodes;
    private bool _hasMore;
    private ulong _position;
    private ulong _end;

    /// <summary>The volume's number in the archive.</summary>
    public ulong Number => number;

    /// <summary>Searches all epochs of a volume, the current one first.</summary>
    public static LatestRecords Of(ArchiveView store, ulong fsid, ulong number) =>
        new(store, number, number == fsid ? null : Of(store, fsid, unchecked(number - 1)));

    /// <summary>The last record of an inode; null: there is none.</summary>
    /// <exception cref="StoreException">The catalogue is damaged, so a later record may be missing.</exception>
    public async Task<InodeRecord?> FindAsync(ulong ino, CancellationToken cancellationToken)
    {
        _snapshot ??= await CatalogueSnapshot.TakeAsync(store, number, KeyRanges.None, cancellationToken);
        if (_inodes is null || ino < _position || ino > _end)
        {
            if (_inodes is not null)
                await _inodes.DisposeAsync();
            _end = _snapshot.IsIndexed ? ino + InodesOfRead : KeyRanges.LastIno;
            await _snapshot.SelectAsync(KeyRanges.Between(ino, _end), cancellationToken);
            _inodes = _snapshot.ReadInodesAsync(Refuse, cancellationToken).GetAsyncEnumerator(cancellationToken);
            _hasMore = await _inodes.MoveNextAsync();
        }

        _position = ino;
        while (_hasMore && _inodes.Current[0].Ino < ino)
            _hasMore = await _inodes.MoveNextAsync();
        if (_hasMore && _inodes.Current[0].Ino == ino)
            return _inodes.Current[^1];
        return earlier is null ? null : await earlier.FindAsync(ino, cancellationToken);

        static void Refuse(CatalogueGap damage) => throw new StoreException(
            $"Marked files cannot be compared, because the catalogue is damaged: {damage.Message} Run "
            + "\"scoutfs-archiver verify\".");
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (_inodes is not null)
            await _inodes.DisposeAsync();
        if (_snapshot is not null)
            await _snapshot.DisposeAsync();
        if (earlier is not null)
            await earlier.DisposeAsync();
    }
}
