using System;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Tests.Clusters;

/// <summary>The data cache when the kernel module changes a file without changing its versions.</summary>
internal sealed class LinuxWriterTests
{
    // Without Linux nodes nothing can change the blocks this way; the old byte shows that the cache outlives the lock.
    [TestCase(true, 2)]
    [TestCase(false, 1)]
    public void Read_AfterAWriterCrashedDuringAnOverwrite_ReturnsTheDeviceIfLinuxIsAllowed(bool isAllowed, int expected)
    {
        var cluster = new SimCluster(1, slots: 1)
        {
            Options = new ClusterNodeOptions { Mount = new() { FileCacheBytes = 1 << 20, InoSpreadCount = 0 } },
        };
        cluster.Run(async () =>
        {
            await cluster.FormatAsync();
            var writer = await cluster.MountAsync(0);
            var reader = await cluster.MountAsync(null);
            long firstBytes = long.MaxValue;
            writer.Data.Writing = (offsetBytes, _) => firstBytes = Math.Min(firstBytes, offsetBytes);
            ulong ino = await writer.CreateAsync("f");
            Assert.That(await writer.WriteAsync(ino, 1), Is.EqualTo(FsError.None));
            Assert.That(await ReadAsync(reader, ino), Is.EqualTo(1));
            if (isAllowed)
                await writer.AllowLinuxAsync("10.0.0.9");

            // Take the group's write lock, then overwrite the file's first block and leave its inode as it is.
            Assert.That(await writer.CreateAsync("neighbour") / 1024, Is.EqualTo(ino / 1024));
            using var pool = new BlockPool(1);
            var block = pool.TryRent()!;
            block.GetSpan().Fill(2);
            var error = await writer.Data.WriteAsync(firstBytes, block.Memory[..4096], default);
            Assert.That(error.Or(await writer.Data.FlushAsync(default)), Is.EqualTo(FsError.None));
            pool.Return(block);

            Assert.That(await ReadAsync(reader, ino), Is.EqualTo(expected));
            await cluster.UnmountAsync();
        });
    }

    [Test]
    public void CachedData_AfterReleaseOrPunchOffline_IsNotUsed([Values(16UL, 0UL)] ulong offlineBlocks)
    {
        using var cache = new FileCache(1 << 20);
        byte[] bytes = new byte[FileCache.PieceBytes];
        var item = new InodeItem { Size = (ulong)bytes.Length, OnlineBlocks = 16 };
        cache.Keep(ContentState.Of(1, item, lockGeneration: 1), 0, bytes);

        item.OnlineBlocks = 0;
        item.OfflineBlocks = offlineBlocks;
        var state = ContentState.Of(1, item, lockGeneration: 2);
        cache.Revalidate(state, 0, bytes.Length);

        Assert.That(cache.TryRead(state, 0, bytes), Is.False);
    }

    private static async Task<byte> ReadAsync(SimMember member, ulong ino)
    {
        byte[] bytes = new byte[100];
        Assert.That(await member.Node.Fs.ReadAsync(ino, 0, bytes, default), Is.EqualTo((FsError.None, 100)));
        return bytes[0];
    }
}
