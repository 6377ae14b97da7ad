using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing;
using ScoutFs.Testing.Model;
using ScoutFs.Testing.Sizes;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Tests.Clusters;

/// <summary>Acceptance scenarios for archive agents whose files are used on several nodes.</summary>
internal sealed class ClusterArchiveRowTests
{
    private const int Nodes = 3;
    private const int Blocks = 3;

    private static readonly CancellationToken None = CancellationToken.None;

    /// <summary>Row simple-inode-index: each file is in the feed once, at its last change, whoever made that.</summary>
    [Test]
    public void InodeIndex_FilesTouchedByAllNodes_HasEachOnce([SampledRange(1, 3)] int seed) => Run(seed, async nodes =>
    {
        var files = new List<ulong>();
        for (int i = 0; i < 9; i++)
            files.Add(await nodes[i % Nodes].CreateAsync($"file {i}"));
        for (byte round = 1; round <= 5; round++)
        {
            byte value = round;
            await Task.WhenAll(nodes.SelectMany(node => files.Select(ino => WriteAsync(node, ino, value))));
        }

        foreach (var node in nodes)
            Assert.That(await node.Node.Fs.SyncAsync(None), Is.EqualTo(FsError.None));
        foreach (var node in nodes)
        {
            Assert.That(await node.Node.Fs.InvalidateWeakReadsAsync(None), Is.EqualTo(FsError.None));
            foreach (var index in Enum.GetValues<InodeIndex>())
            {
                var found = new List<IndexedInode>();
                var last = new IndexedInode(ulong.MaxValue, ulong.MaxValue);
                Assert.That(
                    await node.Node.Fs.WalkInodesAsync(index, default, last, found, 100, None),
                    Is.EqualTo(FsError.None));
                Assert.That(
                    found.Select(entry => entry.Ino).Where(ino => ino != FormatConstants.RootIno),
                    Is.EquivalentTo(files), index.ToString());
            }
        }
    });

    /// <summary>Row archive-light-cycle: one node writes, the next frees, a third waits until the first has brought the
    /// contents back; all of them at the same time, each with files of its own.</summary>
    [Test]
    public void Cycle_OfFilesThatAllNodesUse_KeepsContents([SampledRange(1, 3)] int seed) => Run(seed, async nodes =>
    {
        for (int round = 0; round < 3; round++)
        {
            int first = round;
            await Task.WhenAll(Enumerable.Range(0, 6).Select(nr => CycleAsync(
                nodes[(first + nr) % Nodes], nodes[(first + nr + 1) % Nodes], nodes[(first + nr + 2) % Nodes], nr)));
        }
    });

    private static async Task CycleAsync(SimMember writer, SimMember agent, SimMember reader, int nr)
    {
        string name = $"cycle {nr}";
        byte[] contents = new byte[Blocks * FormatConstants.SmallBlockBytes];
        new Random(nr).NextBytes(contents);
        ulong ino = await writer.CreateAsync(name);
        var (error, _) = await writer.Node.Fs.WriteAsync(ino, 0, contents, false, false, None);
        Assert.That(error, Is.EqualTo(FsError.None));
        Assert.That(await ReadAsync(agent, ino), Sequence.EqualTo(contents));
        for (int time = 0; time < 2; time++)
        {
            ulong version = (await GetAsync(agent, ino)).DataVersion;
            Assert.That(
                await agent.Node.Fs.ReleaseAsync(ino, 0, (ulong)contents.Length, version, None),
                Is.EqualTo(FsError.None));
            Assert.That(await CountsAsync(writer, ino), Is.EqualTo((0UL, (ulong)Blocks)));
            var reading = ReadAsync(reader, ino);
            Assert.That(reading.IsCompleted, Is.False);

            // A version that the file does not have any more brings nothing to anybody.
            (error, _) = await writer.Node.Fs.StageAsync(ino, 0, contents, version + 1, None);
            Assert.That(error, Is.EqualTo(FsError.Stale));
            (error, int staged) = await writer.Node.Fs.StageAsync(ino, 0, contents, version, None);
            Assert.That((error, staged), Is.EqualTo((FsError.None, contents.Length)));
            Assert.That(await reading, Sequence.EqualTo(contents));
            Assert.That(await CountsAsync(agent, ino), Is.EqualTo(((ulong)Blocks, 0UL)));
            Assert.That(reader.Node.Fs.FindWaiting(ino, blocksWriters: false), Is.Zero);
        }

        Assert.That(
            await reader.Node.Fs.UnlinkAsync(FormatConstants.RootIno, ModelText.ToBytes(name), false, None),
            Is.EqualTo(FsError.None));
        Assert.That(await writer.LookUpAsync(name), Is.Zero);
    }

    private static void Run(int seed, Func<SimMember[], Task> test)
    {
        var cluster = new SimCluster((ulong)seed);
        cluster.Run(async () =>
        {
            await cluster.FormatAsync();
            await test(await Task.WhenAll(Enumerable.Range(0, Nodes).Select(slot => cluster.MountAsync(slot))));
            await cluster.UnmountAsync();
        });
    }

    private static async Task WriteAsync(SimMember node, ulong ino, byte value) =>
        Assert.That(await node.WriteAsync(ino, value), Is.EqualTo(FsError.None));

    private static async Task<byte[]> ReadAsync(SimMember node, ulong ino)
    {
        byte[] bytes = new byte[Blocks * FormatConstants.SmallBlockBytes];
        var (error, read) = await node.Node.Fs.ReadAsync(ino, 0, bytes, None);
        Assert.That(error, Is.EqualTo(FsError.None));
        return bytes[..read];
    }

    private static async Task<InodeItem> GetAsync(SimMember node, ulong ino)
    {
        var (error, item) = await node.Node.Fs.GetAttributesAsync(ino, None);
        Assert.That(error, Is.EqualTo(FsError.None));
        return item;
    }

    private static async Task<(ulong Online, ulong Offline)> CountsAsync(SimMember node, ulong ino)
    {
        var item = await GetAsync(node, ino);
        return (item.OnlineBlocks, item.OfflineBlocks);
    }
}
