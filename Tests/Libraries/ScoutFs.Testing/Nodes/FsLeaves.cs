using System;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing.Sizes;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Offline;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Scrub;

namespace ScoutFs.Testing.Nodes;

/// <summary>Fills and corrupts the leaves of fs_root.</summary>
public static class FsLeaves
{
    private static readonly CancellationToken None = CancellationToken.None;

    /// <summary>Creates numbered files in the root directory, and corrupts the leaf of the middle one.</summary>
    public static async Task FillAndCorruptAsync(IBlockDevice meta, IBlockDevice data, int count)
    {
        var node = await TestNode.StartAsync(meta, data, 77);
        var (inos, creator) = (new ulong[count], new Creator(0, 0, node.Fs.Now));
        for (int i = 0; i < count; i++)
        {
            byte[] name = Encoding.ASCII.GetBytes($"{i}");
            (_, inos[i], _) = await node.Fs.CreateAsync(
                FormatConstants.RootIno, name, FileMode.Regular | 0x1b6, 0, default, creator, None);
        }

        await MergeAsync(node);
        await node.UnmountAsync();
        await InvertAsync(meta, Keys.Inode(inos[count / 2]));
    }

    /// <summary>Inverts the leaf with a key, so a second call restores it.</summary>
    public static async Task InvertAsync(IBlockDevice meta, ItemKey key)
    {
        using var volume = await OfflineVolume.OpenAsync(meta, null, 4 << 20, None);
        using var cursor = new BtreeCursor(volume.Cache);
        cursor.SetRoot(volume.Super.FsRoot);
        ulong blkno = await cursor.SeekAsync(key, None) == BtreeStatus.Found
            ? cursor.LeafBlkno
            : (await CorruptPath.FindAsync(meta, key, None))!.Blkno;
        Memory<byte> block = AlignedBuffer.Create(FormatConstants.LargeBlockBytes);
        _ = await meta.ReadAsync((long)blkno * block.Length, block, None);
        for (int i = 0; i < block.Length; i++)
            block.Span[i] ^= 0xff;
        _ = await meta.WriteAsync((long)blkno * block.Length, block, None);
    }

    /// <summary>Merges all log trees into fs_root.</summary>
    public static async Task MergeAsync(TestNode node)
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(TestSize.Of(60, 600)));
        node.ForceMerge();
        do
        {
            Assert.That(await node.Mount.Transaction.CommitAsync(None), Is.EqualTo(FsError.None));
            await Task.Delay(50, timeout.Token);
        }
        while (node.Leader.MergeStart.ForceFinalize || !node.Leader.Super.LogMerge.IsEmpty);
    }
}
