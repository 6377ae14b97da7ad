using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing.Model;
using ScoutFs.Testing.Sizes;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Tests.Clusters;

/// <summary>Space on a quiet cluster: removed files return it, nodes share it, and statfs counts it.</summary>
internal sealed class ClusterSpaceTests
{
    private const ulong Root = FormatConstants.RootIno;
    private const ulong MiB = 1 << 20;
    private const ulong BlocksPerMiB = 256;
    private const long DataBlocks = 262_144;

    private static readonly CancellationToken None = CancellationToken.None;

    public enum Removal
    {
        Unlink,
        RenameOver,
        Rmdir,
    }

    [Test]
    public void Inode_RemovedWhileOpenElsewhere_IsDeletedAfterTheLastClose([Values] Removal removal) => Run(
        async (cluster, nodes) =>
        {
            ulong other = await nodes[1].CreateAsync("other");
            var before = await SpaceAsync(nodes[1]);
            ulong ino = removal == Removal.Rmdir
                ? await nodes[0].CreateAsync("f", FileMode.Directory)
                : await AllocateAsync(nodes[0], "f", 10 * MiB);
            Ok(await nodes[0].Node.Fs.SetXattrAsync(
                ino, Name("scoutfs.totl.x.1.2.3"), Name("7"), XattrMode.Any, None));
            Ok(await nodes[0].Node.Fs.SetXattrAsync(ino, Name("scoutfs.srch.x"), [], XattrMode.Any, None));
            nodes[0].Node.Fs.Open(ino);
            nodes[2].Node.Fs.Open(ino);
            Ok(removal == Removal.RenameOver
                ? await nodes[1].Node.Fs.RenameAsync(Root, Name("other"), Root, Name("f"), false, None)
                : await nodes[1].Node.Fs.UnlinkAsync(Root, Name("f"), removal == Removal.Rmdir, None));

            foreach (var holder in new[] { nodes[0], nodes[2] })
            {
                await SleepAsync(cluster, 30);
                Ok((await holder.Node.Fs.GetAttributesAsync(ino, None)).Error);
                Assert.That(await SearchAsync(holder, "scoutfs.srch.x"), Is.EqualTo(new[] { ino }));
                holder.Node.Fs.Close(ino, hasNoLinks: false);
            }

            await SleepAsync(cluster, 5);
            Assert.That(await SpaceAsync(nodes[1]), Is.EqualTo(before));
            Assert.That(await nodes[2].LookUpAsync(removal == Removal.RenameOver ? "f" : "other"), Is.EqualTo(other));
            var totals = new List<XattrTotal>();
            Ok(await nodes[1].Node.Fs.ListTotalsAsync(default, totals, 10, None));
            Assert.That(totals, Is.Empty);
            Assert.That(await SearchAsync(nodes[2], "scoutfs.srch.x"), Is.Empty);
        });

    [Test]
    public void Inode_OnlyCachedElsewhere_IsEvictedAndItsSpaceReusedAtOnce([Range(0, 2)] int writer) => Run(
        async (cluster, nodes) =>
        {
            var cache = new NameCache(nodes[0].Node.Fs);
            long start = cluster.Time.GetTimestamp();
            for (int i = 0; i < 6; i++)
            {
                cache.Add(await AllocateAsync(nodes[writer], "f", 600 * MiB));
                Ok(await nodes[1].Node.Fs.UnlinkAsync(Root, Name("f"), false, None));
            }

            Assert.That(cluster.Time.GetElapsedTime(start).TotalSeconds, Is.LessThan(20));
        });

    [Test]
    public void Inode_WhoseHolderDies_IsDeletedAfterTheFence([Values] bool holderRemoves) => Run(
        async (cluster, nodes) =>
        {
            var holder = nodes.First(static node => !node.Node.IsLeading);
            var survivor = nodes.First(node => node != holder);
            var before = await SpaceAsync(survivor);
            holder.Node.Fs.Open(await AllocateAsync(holder, "f", 10 * MiB));
            var remover = holderRemoves ? holder : survivor;
            Ok(await remover.Node.Fs.UnlinkAsync(Root, Name("f"), false, None));
            Ok(await remover.Node.Fs.SyncAsync(None));
            holder.Kill();
            while (cluster.Fences.Count == 0)
                await SleepAsync(cluster, 1);
            await SleepAsync(cluster, holderRemoves ? 17 : 7);
            Assert.That(await SpaceAsync(survivor), Is.EqualTo(before));
        });

    // As a kernel-module node or an older release does, the remover tries once and commits later.
    [Test]
    public void Inode_WhoseRemoverDoesNotRetry_IsDeletedByTheNodeThatCachedIt() => Run(async (cluster, nodes) =>
    {
        var before = await SpaceAsync(nodes[2]);
        ulong ino = await AllocateAsync(nodes[0], "f", 10 * MiB);
        new NameCache(nodes[0].Node.Fs).Add(ino);
        nodes[1].Node.Mount.Deletion.Abandon();
        Ok(await nodes[1].Node.Fs.UnlinkAsync(Root, Name("f"), false, None));
        nodes[0].Node.Mount.ReadOpenInodes(ino / FormatConstants.LockGroupSize, new byte[128]);
        await SleepAsync(cluster, 9);
        Assert.That(await SpaceAsync(nodes[2]), Is.EqualTo(before));
    });

    [Test]
    public void Data_HeldByIdleNodes_IsAllUsedBeforeEnospc([Range(0, 2)] int writer) => Run(async (_, nodes) =>
    {
        ulong free = (await SpaceAsync(nodes[writer])).FreeBlocks;
        Assert.That(await FillAsync(nodes[writer], "f"), Is.EqualTo(free));
        foreach (var node in nodes)
            Assert.That((await SpaceAsync(node)).FreeBlocks, Is.Zero);
    });

    [Test]
    public void Data_WantedByAllNodesAtOnce_IsAllUsed([SampledRange(1, 3)] int seed) => Run(
        async (_, nodes) =>
        {
            ulong free = (await SpaceAsync(nodes[0])).FreeBlocks;
            ulong[] got = await Task.WhenAll(nodes.Select((node, i) => FillAsync(node, $"f{i}")).ToArray());
            Assert.That(got[0] + got[1] + got[2], Is.EqualTo(free));
        },
        (ulong)seed);

    // The check after the unmount finds any block that has two owners or none.
    [Test]
    public void Data_MovingWhileANodeDies_IsNeitherLostNorDuplicated(
        [SampledRange(1, 4)] int seed, [Values] bool isLeaderKilled) => Run(
        async (cluster, nodes) =>
        {
            var victim = nodes.First(node => node.Node.IsLeading == isLeaderKilled);
            var writer = nodes.First(node => node != victim && !node.Node.IsLeading);
            ulong free = (await SpaceAsync(writer)).FreeBlocks;
            ulong ino = await writer.CreateAsync("f");
            var filling = FillAsync(writer, ino);
            var transaction = victim.Node.Mount.Transaction;
            ulong lastCommit = transaction.CommitStamp + (ulong)seed;
            while (!filling.IsCompleted && transaction.CommitStamp < lastCommit)
                await Task.Delay(TimeSpan.FromMilliseconds(seed), cluster.Time);
            Assert.That(filling.IsCompleted, Is.False, "the node dies between two moves");
            victim.Kill();
            ulong blocks = await filling;
            await SleepAsync(cluster, 60);
            Assert.That(blocks + await FillAsync(writer, "rest"), Is.EqualTo(free));
        },
        (ulong)seed);

    [Test]
    public void Data_FreedInAnotherNodesOpenTransaction_CanBeWritten() => Run(async (cluster, nodes) =>
    {
        ulong small = await AllocateAsync(nodes[1], "small", MiB);
        ulong ino = await nodes[0].CreateAsync("new");
        _ = await FillAsync(nodes[0], "f");
        await SleepAsync(cluster, 15);
        Ok((await nodes[1].Node.Fs.TruncateAsync(small, 0, None)).Error);
        Ok(await nodes[0].WriteAsync(ino, 1));
    });

    [Test]
    public void Writes_OnAFullVolume_FailPromptlyWithFewCommits() => Run(async (cluster, nodes) =>
    {
        ulong[] inos = await Task.WhenAll(nodes.Select((node, i) => node.CreateAsync($"w{i}")).ToArray());
        _ = await FillAsync(nodes[0], "f");
        long commits = Commits();
        long start = cluster.Time.GetTimestamp();
        for (int i = 0; i < 300; i++)
            Assert.That(await nodes[i % 3].WriteAsync(inos[i % 3], 1), Is.EqualTo(FsError.NoSpace));
        Assert.That(cluster.Time.GetElapsedTime(start).TotalSeconds, Is.LessThan(2));
        Assert.That(Commits() - commits, Is.LessThan(20));
        commits = Commits();
        await SleepAsync(cluster, 30);
        Assert.That(Commits() - commits, Is.LessThan(15), "an idle cluster commits only on its timers");

        long Commits() => nodes.Sum(static node => node.Node.Mount.Transaction.CommitCount);
    });

    [Test]
    public void Data_HeldByAnUnfencedDeadNode_DelaysOnlyTheFirstEnospc() => Run(async (cluster, nodes) =>
    {
        var dead = nodes.First(static node => !node.Node.IsLeading);
        var writer = nodes.First(node => node != dead);
        ulong ino = await writer.CreateAsync("w");
        ulong filler = await writer.CreateAsync("f");
        cluster.FenceTime = TimeSpan.FromSeconds(25);
        dead.Kill();
        long start = cluster.Time.GetTimestamp();
        _ = await FillAsync(writer, filler);
        await SleepAsync(cluster, 2);
        Assert.That(await writer.WriteAsync(ino, 1), Is.EqualTo(FsError.NoSpace));
        Assert.That(cluster.Time.GetElapsedTime(start).TotalSeconds, Is.LessThan(20));
        while (cluster.Fences.Count == 0)
            await SleepAsync(cluster, 1);
        await SleepAsync(cluster, 1);
        Ok(await writer.WriteAsync(ino, 1));
    });

    [Test]
    public void Metadata_OfTheSmallestVolume_IsNotUsedUpByIdleMounts()
    {
        var cluster = new SimCluster(1, metaBlocks: 16_384);
        cluster.Run(async () =>
        {
            var nodes = await StartAsync(cluster, 7);
            foreach (var node in nodes)
            {
                Assert.That(await node.WriteAsync(await node.CreateAsync($"f{node.Node.Rid}"), 1), Is.Default);
                Ok(await node.Node.Fs.SyncAsync(None));
                Assert.That((await node.Node.Fs.GetSpaceAsync(None)).Space.FreeMetaBlocks, Is.GreaterThan(4000));
            }

            await cluster.UnmountAsync();
        });
    }

    [Test]
    public void StatFs_BeforeTheCommit_CountsThisNodesChanges([Values] bool isStandalone)
    {
        var cluster = new SimCluster(1, slots: 1, dataBlocks: DataBlocks);
        cluster.Run(async () =>
        {
            await cluster.FormatAsync();
            var alone = isStandalone ? await cluster.MountAloneAsync() : null;
            var mount = alone?.Mount ?? (await cluster.MountAsync(0)).Node.Mount;
            var fs = mount.FileSystem;
            var (_, empty) = await fs.GetSpaceAsync(None);
            var (_, ino, _) = await fs.CreateAsync(Root, Name("f"), FileMode.Regular, 0, default, default, None);
            long commits = mount.Transaction.CommitCount;
            Ok(await fs.FallocateAsync(ino, 0, 1000 * MiB, keepsSize: false, None));
            await ExpectAsync(1000);
            Ok((await fs.TruncateAsync(ino, 300 * MiB, None)).Error);
            await ExpectAsync(300);
            Assert.That(mount.Transaction.CommitCount, Is.EqualTo(commits));

            // At no point of the commit are the changes counted twice, or not at all.
            var commit = mount.Transaction.CommitAsync(None).AsTask();
            while (!commit.IsCompleted)
            {
                await ExpectAsync(300);
                await Task.Delay(TimeSpan.FromMilliseconds(1), cluster.Time);
            }

            await ExpectAsync(300);
            if (alone is not null)
            {
                Ok(await alone.UnmountAsync());
                await alone.DisposeAsync();
            }

            await cluster.UnmountAsync();

            async Task ExpectAsync(ulong usedMiB)
            {
                var (_, space) = await fs.GetSpaceAsync(None);
                Assert.That(empty.FreeDataBlocks - space.FreeDataBlocks, Is.EqualTo(usedMiB * BlocksPerMiB));
                Assert.That(space.Inodes, Is.EqualTo(empty.Inodes + 1));
            }
        });
    }

    private static void Run(Func<SimCluster, SimMember[], Task> test, ulong seed = 1)
    {
        var cluster = new SimCluster(seed, dataBlocks: DataBlocks);
        cluster.Run(async () =>
        {
            await test(cluster, await StartAsync(cluster, 3));
            await cluster.UnmountAsync();
        });
    }

    private static async Task<SimMember[]> StartAsync(SimCluster cluster, int count)
    {
        await cluster.FormatAsync();
        return await Task.WhenAll(
            Enumerable.Range(0, count).Select(nr => cluster.MountAsync(nr < 3 ? nr : null)).ToArray());
    }

    private static async Task<ulong> AllocateAsync(SimMember node, string name, ulong bytes)
    {
        ulong ino = await node.CreateAsync(name);
        Ok(await node.Node.Fs.FallocateAsync(ino, 0, bytes, keepsSize: false, None));
        return ino;
    }

    private static async Task<ulong> FillAsync(SimMember node, string name) =>
        await FillAsync(node, await node.CreateAsync(name));

    // Allocates until a single block is refused, and returns the number of blocks.
    private static async Task<ulong> FillAsync(SimMember node, ulong ino)
    {
        ulong blocks = 0;
        for (ulong step = 4096; step > 0;)
        {
            var error = await node.Node.Fs.FallocateAsync(ino, blocks * 4096, step * 4096, keepsSize: false, None);
            Assert.That(error, Is.AnyOf(FsError.None, FsError.NoSpace));
            (blocks, step) = error == FsError.None ? (blocks + step, step) : (blocks, step / 2);
        }

        return blocks;
    }

    private static async Task<(ulong FreeBlocks, ulong Inodes)> SpaceAsync(SimMember node)
    {
        var (error, space) = await node.Node.Fs.GetSpaceAsync(None);
        Ok(error);
        return (space.FreeDataBlocks, space.Inodes);
    }

    private static async Task<List<ulong>> SearchAsync(SimMember node, string xattr)
    {
        var inos = new List<ulong>();
        Ok((await node.Node.Fs.SearchXattrsAsync(Name(xattr), 0, ulong.MaxValue, inos, 10, None)).Error);
        return inos;
    }

    private static Task SleepAsync(SimCluster cluster, int seconds) =>
        Task.Delay(TimeSpan.FromSeconds(seconds), cluster.Time);

    private static byte[] Name(string name) => ModelText.ToBytes(name);

    private static void Ok(FsError error) => Assert.That(error, Is.EqualTo(FsError.None));

    // Like a kernel's dentry cache: keeps an inode in use until it is told to evict it.
    private sealed class NameCache : IInodeCaches
    {
        private readonly FileSystem _fs;
        private readonly HashSet<ulong> _cached = [];

        public NameCache(FileSystem fs)
        {
            _fs = fs;
            fs.SetCaches(this);
        }

        public void Add(ulong ino)
        {
            if (_cached.Add(ino))
                _fs.Open(ino);
        }

        public Task InvalidateAsync(ulong[] inos) => Task.CompletedTask;

        public Task EvictAsync(ulong[] inos, CancellationToken cancellationToken)
        {
            foreach (ulong ino in inos.Where(_cached.Remove))
                _fs.Close(ino, hasNoLinks: false);
            return Task.CompletedTask;
        }
    }
}
