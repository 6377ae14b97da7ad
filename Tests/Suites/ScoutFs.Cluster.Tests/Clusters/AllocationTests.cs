using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing.Model;
using ScoutFs.Testing.Sizes;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Cluster.Tests.Clusters;

/// <summary>Files take only the space that was asked for, and leave the rest in large extents.</summary>
internal sealed class AllocationTests
{
    private const int Block = FormatConstants.SmallBlockBytes;

    private static readonly byte[] Zeros = new byte[1 << 20];

    [Test]
    public void Space_AfterWritesRecallsAndACrash_IsThatOfTheOnlineBlocks([SampledRange(1, 200, Usual = 3)] int seed) =>
        Run((ulong)seed, seed % 2 == 0 ? 32_768 : 3_000_000, async (_, nodes) =>
        {
            var prng = new Prng((ulong)seed);
            ulong before = (await nodes[0].Node.Fs.GetSpaceAsync(default)).Space.FreeDataBlocks;
            var files = new List<ulong>();
            for (int i = 0; i < 24; i++)
                files.Add(await nodes[i % 3].CreateAsync($"f{i}"));
            Ok(await nodes[0].Node.Fs.FallocateAsync(await nodes[0].CreateAsync("kept"), 0, 3 * Block, true, default));
            foreach (var node in nodes)
                Ok(await node.Node.Fs.SyncAsync(default));

            await Task.WhenAll(files.Select((ino, i) => ChurnAsync(nodes[i % 3].Node.Fs, ino, prng.Fork($"{i}"))));
            nodes[seed % 3].Kill();

            var fs = nodes[(seed + 1) % 3].Node.Fs;
            ulong online = 0;
            foreach (ulong ino in files)
                online += (await fs.GetAttributesAsync(ino, default)).Item.OnlineBlocks;
            Assert.That(before - (await fs.GetSpaceAsync(default)).Space.FreeDataBlocks, Is.EqualTo(online + 3));
        });

    [Test]
    public void SmallFiles_OnAnyVolume_FillTheGaps([Values(32_768, 3_000_000)] int dataBlocks) =>
        Run(1, dataBlocks, async (cluster, nodes) =>
        {
            var gaps = await MakeGapsAsync(cluster, nodes[0]);
            for (int i = 0; i < gaps.Count - 1; i++)
                Assert.That(gaps, Does.Contain((await WriteAsync(nodes[0], $"new{i}", 8)).Single().Blkno));
        });

    [Test]
    public void Gaps_WhoseNeighborsAnotherNodeFrees_MergeWithThem() => Run(1, 3_000_000, async (cluster, nodes) =>
    {
        var gaps = await MakeGapsAsync(cluster, nodes[0]);
        for (int i = 0; i < 2 * gaps.Count; i += 2)
            Ok(await nodes[1].Node.Fs.UnlinkAsync(FormatConstants.RootIno, ModelText.ToBytes($"{i}"), false, default));
        await CommitLaterAsync(cluster, nodes[1]);
        await CommitLaterAsync(cluster, nodes[0]);
        await CommitLaterAsync(cluster, nodes[1]);
        await CommitLaterAsync(cluster, nodes[0]);

        DataExtent[] extents = [.. await WriteAsync(nodes[0], "a", 256), .. await WriteAsync(nodes[1], "b", 256)];
        Assert.That(extents.Any(extent => extent.Blkno <= gaps[1] && extent.Blkno + extent.Count > gaps[10]));
    });

    [Test]
    public void ScarceSpace_OfIdleNodes_GoesToTheWriter() => Run(1, 65_536, async (cluster, nodes) =>
    {
        foreach (var node in nodes.Concat(nodes))
            await CommitLaterAsync(cluster, node);
        Assert.That(nodes.Select(GrantOf), Is.All.InRange(DataSpace.RefillThreshold, DataSpace.IdleBlocks));

        _ = await WriteAsync(nodes[1], "first", 256);
        _ = await WriteAsync(nodes[1], "second", 256);
        Assert.That(GrantOf(nodes[1]), Is.GreaterThan(32_768));

        // Rations never cause ENOSPC.
        var fs = nodes[2].Node.Fs;
        ulong ino = await nodes[2].CreateAsync("all");
        for (int mib = 0; mib < 250; mib++)
            Ok((await fs.WriteAsync(ino, 0, Zeros, true, false, default)).Error);

        static ulong GrantOf(SimMember node) => node.Node.Mount.Transaction.GrantedDataBlocks;
    });

    private static async Task ChurnAsync(FileSystem fs, ulong ino, Prng prng)
    {
        for (int step = 0; step < 20; step++)
        {
            var (_, item) = await fs.GetAttributesAsync(ino, default);
            ulong online = item.OnlineBlocks.Value * Block;
            var bytes = Zeros.AsMemory(0, (1 + prng.NextInt32(1 << prng.NextInt32(7))) * Block);
            Ok(prng.NextInt32(12) switch
            {
                0 => await fs.SyncAsync(default),
                1 => (await fs.TruncateAsync(ino, 0, default)).Error,
                2 => await fs.ReleaseAsync(ino, 0, item.Size, item.DataVersion, default),
                _ when item.OfflineBlocks == 0UL => (await fs.WriteAsync(ino, 0, bytes, true, false, default)).Error,
                _ => (await fs.StageAsync(
                    ino, online, bytes[..Math.Min(bytes.Length, (int)(item.Size - online))], item.DataVersion, default))
                    .Error,
            });
        }
    }

    // Returns the first block of each gap of 8 blocks.
    private static async Task<List<ulong>> MakeGapsAsync(SimCluster cluster, SimMember node)
    {
        var starts = new List<ulong>();
        for (int i = 0; i <= 200; i++)
            starts.Add((await WriteAsync(node, $"{i}", 8)).Single().Blkno);
        for (int i = 1; i < starts.Count; i += 2)
            Ok(await node.Node.Fs.UnlinkAsync(FormatConstants.RootIno, ModelText.ToBytes($"{i}"), false, default));
        await CommitLaterAsync(cluster, node);
        return [.. starts.Where((_, i) => i % 2 == 1)];
    }

    private static async Task CommitLaterAsync(SimCluster cluster, SimMember node)
    {
        await Task.Delay(TimeSpan.FromSeconds(6), cluster.Time);
        _ = await node.CreateAsync($"at{cluster.Time.GetTimestamp()}");
        Ok(await node.Node.Fs.SyncAsync(default));
    }

    private static async Task<List<DataExtent>> WriteAsync(SimMember node, string name, int blocks)
    {
        ulong ino = await node.CreateAsync(name);
        Ok((await node.Node.Fs.WriteAsync(ino, 0, Zeros.AsMemory(0, blocks * Block), false, false, default)).Error);
        var extents = new List<DataExtent>();
        Ok((await node.Node.Fs.ListExtentsAsync(ino, 0, ulong.MaxValue, extents, 1000, default)).Error);
        return extents;
    }

    private static void Run(ulong seed, long dataBlocks, Func<SimCluster, SimMember[], Task> test)
    {
        var cluster = new SimCluster(seed, dataBlocks: dataBlocks);
        cluster.Run(async () =>
        {
            await cluster.FormatAsync();
            await test(cluster, await Task.WhenAll(Enumerable.Range(0, 3).Select(nr => cluster.MountAsync(nr))));
            await cluster.UnmountAsync();
        });
    }

    private static void Ok(FsError error) => Assert.That(error, Is.EqualTo(FsError.None));
}
