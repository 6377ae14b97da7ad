using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Scrub;

/// <summary>Finds the corrupt block of fs_root that hides an item. Like the scrub, it reads only the device.</summary>
public static class CorruptPath
{
    private const long CacheBytes = 4 << 20;

    /// <summary>Returns the block; null if all blocks on the way to the key can be read.</summary>
    /// <exception cref="VolumeException">The roots of the volume cannot be read.</exception>
    public static async ValueTask<CorruptBlock?> FindAsync(
        IBlockDevice meta, ItemKey key, CancellationToken cancellationToken)
    {
        using var volume = await OfflineVolume.OpenAsync(meta, null, CacheBytes, cancellationToken);
        var (next, first, last) = (volume.Super.FsRoot.Ref, ItemKey.Min, ItemKey.Max);
        for (int level = volume.Super.FsRoot.Height - 1; level >= 0; level--)
        {
            var read = await volume.Cache.LoadAsync(next, BlockMagic.Btree, cancellationToken);
            if (read.Error is FsError.Corrupt or FsError.Stale)
                return new("", "fs_root", next.Blkno, "") { Range = (first, last), HasFileItems = true };
            if (!volume.Cache.TryGet(next, BlockMagic.Btree, out var lease))
                break;
            using (lease)
            {
                var block = new BtreeBlock(lease.Bytes);
                if (block.Level == 0 || block.LowerBound(key) is not (> 0 and var child))
                    break;
                first = block.Previous(child) is > 0 and var previous ? block.Item(previous).Key.Next() : first;
                last = block.Item(child).Key;
                next = Disk.Ref<BlockRef>(block.Value(block.Item(child)));
            }
        }

        return null;
    }
}
