using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Format;
using ScoutFs.Platform.Threading;

namespace ScoutFs.Archiver.Recalling;

/// <summary>The maps of the copies that were recalled last. Thread-safe.</summary>
internal sealed class MapCache
{
    private const int MaxMaps = 64;

    // About 48 MB, for 4 TiB of file data. The last few maps stay whatever their size.
    private const int MaxPieces = 1 << 18;
    private const int MinMaps = 4;

    private readonly KeyedLock<(ContentsArchive, CopyRecord)> _reading = new();

    // The most recently used one is last; guarded by itself.
    private readonly List<(ContentsArchive From, CopyRecord Copy, IReadOnlyList<ContentsPiece> Pieces)> _maps = [];

    /// <summary>The map of a copy in one store. Concurrent callers share one read.</summary>
    public async Task<IReadOnlyList<ContentsPiece>> GetAsync(
        ContentsArchive from,
        CopyRecord copy,
        Func<Task<IReadOnlyList<ContentsPiece>>> read,
        CancellationToken cancellationToken)
    {
        if (!copy.IsMapped)
            return await read();
        using var held = await _reading.EnterAsync((from, copy), cancellationToken);
        var pieces = Remove(from, copy) ?? await read();
        lock (_maps)
        {
            _maps.Add((from, copy, pieces));
            while (_maps.Count > MaxMaps || (_maps.Count > MinMaps && _maps.Sum(map => map.Pieces.Count) > MaxPieces))
                _maps.RemoveAt(0);
        }

        return pieces;
    }

    /// <summary>Evicts a map, and returns it if it was cached.</summary>
    public IReadOnlyList<ContentsPiece>? Remove(ContentsArchive from, CopyRecord copy)
    {
        lock (_maps)
        {
            var found = _maps.Find(map => map.From == from && map.Copy == copy);
            return _maps.Remove(found) ? found.Pieces : null;
        }
    }
}
