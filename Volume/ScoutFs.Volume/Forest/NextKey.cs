using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Forest;

/// <summary>Provides a lockless hint of the next item's key, so that scans need not lock empty ranges.</summary>
public static class NextKey
{
    /// <summary>Finds the smallest key at or after a given key that has a version in any tree of the forest.</summary>
    /// <param name="cache">Cache of the metadata device.</param>
    /// <param name="roots">A committed state.</param>
    /// <param name="from">First key.</param>
    /// <param name="cancellationToken">Cancels the wait for blocks.</param>
    /// <returns>
    /// None and the key, or the maximum key if there is none. The key is only a hint, because the item may be deleted.
    /// Otherwise Stale, Corrupt, NoBuffers, Io or Cancelled.
    /// </returns>
    public static async ValueTask<(FsError Error, ItemKey Key)> FindAsync(
        BlockCache cache, ForestRoots roots, ItemKey from, CancellationToken cancellationToken)
    {
        cache.Counters.Add(Counter.ForestRootsNextHint);
        var min = ItemKey.Max;
        using var cursor = new BtreeCursor(cache);
        foreach (var source in roots.Sources)
        {
            cursor.SetRoot(source.Root);
            var status = await cursor.SeekAsync(from, cancellationToken);
            if (status == BtreeStatus.Corrupt)
                return (cursor.Error, default);
            if (status == BtreeStatus.Found && cursor.Key < min)
                min = cursor.Key;
        }

        return (FsError.None, min);
    }
}
