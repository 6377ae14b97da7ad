using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing.Model;
using ScoutFs.Testing.Simulation;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Tests.Clusters;

/// <summary>Throughput and waits of nodes that use the same files, in simulated time on a disk array.</summary>
internal sealed class SharedFileSpeedTests
{
    private const int MiB = 1 << 20;
    private const int DiskMiBPerSecond = 100;

    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(3);
    private static readonly CancellationToken None = CancellationToken.None;

    [Test]
    public void Creates_AfterLookupsInOneDirectory_KeepHalfTheRateOfOneNode([Values(2, 3)] int count) =>
        Run(async (cluster, nodes) =>
        {
            const int filesPerMs = 3;
            var calls = await Task.WhenAll(nodes.Take(count).Select((node, nr) => RepeatAsync(cluster, async i =>
            {
                Assert.That(await node.LookUpAsync($"frame-{nr}-{i}"), Is.Zero);
                _ = await node.CreateAsync($"frame-{nr}-{i}");
                await DelayAsync(cluster, i % filesPerMs == 0 ? 1 : 0);
            })));

            int total = calls.Sum(static one => one.Count);
            Assert.That(total, Is.GreaterThan(0.5 * filesPerMs * Duration.TotalMilliseconds));
            Assert.That(calls.Min(static one => one.Count), Is.GreaterThan(0.5 * total / count));
            Assert.That(calls.Max(static one => one.Max()), Is.LessThan(500));
        });

    [Test]
    public void FirstCreate_BesideTwoWriters_QueuesOnce([Range(1000, 1240, 80)] int startMs) =>
        Run(async (cluster, nodes) =>
    {
        var writers = Task.WhenAll(nodes.Skip(1).Select((node, nr) => RepeatAsync(
            cluster, async i => await node.CreateAsync($"frame-{nr}-{i}"), pauseMs: 1)));
        await DelayAsync(cluster, startMs);
        long start = cluster.Time.GetTimestamp();

        Assert.That(await nodes[0].LookUpAsync("late"), Is.Zero);
        await DelayAsync(cluster, 5);
        _ = await nodes[0].CreateAsync("late");

        Assert.That(cluster.Time.GetElapsedTime(start).TotalMilliseconds, Is.LessThan(360), "two turns and one create");
        _ = await writers;
    });

    [Test]
    public void FirstLookups_BesideAWriter_ShareOneGrant() => Run(async (cluster, nodes) =>
    {
        var writer = RepeatAsync(cluster, async i => await nodes[1].CreateAsync($"frame-{i}"), pauseMs: 1);
        await DelayAsync(cluster, 1000);
        Assert.That(await nodes[0].LookUpAsync("late"), Is.Zero);
        await DelayAsync(cluster, 5);
        long start = cluster.Time.GetTimestamp();

        Assert.That(await nodes[0].LookUpAsync("late"), Is.Zero);

        Assert.That(cluster.Time.GetElapsedTime(start), Is.EqualTo(TimeSpan.Zero));
        _ = await writer;
    });

    [Test]
    public void Reader_OfAFolderInWhichAnotherNodeSaves_KeepsItsSpeed() => Run(async (cluster, nodes) =>
    {
        for (int i = 0; i < 4200; i++)
            _ = await nodes[0].CreateAsync($"{i}");
        Assert.That(await nodes[1].LookUpAsync("0"), Is.Not.Zero);
        var saves = RepeatAsync(cluster, SaveAsync, pauseMs: 100);
        var reads = await RepeatAsync(cluster, async i => await nodes[1].LookUpAsync($"{100 + i}"), pauseMs: 1);
        Assert.That(reads, Has.Count.GreaterThan(0.8 * Duration.TotalMilliseconds));
        Assert.That((await saves).Max(), Is.LessThan(500));

        async Task SaveAsync(int _)
        {
            const ulong root = FormatConstants.RootIno;
            Assert.That(await nodes[0].WriteAsync(await nodes[0].CreateAsync("draft"), 1), Is.EqualTo(FsError.None));
            await DelayAsync(cluster, 2);
            var error = await nodes[0].Node.Fs.RenameAsync(
                root, ModelText.ToBytes("draft"), root, ModelText.ToBytes("document"), false, None);
            Assert.That(error, Is.EqualTo(FsError.None));
        }
    });

    [Test]
    public void Creates_OfTheSameNamesOnTwoNodes_SucceedOnce() => Run(async (cluster, nodes) =>
    {
        List<int> created = [];
        var calls = await Task.WhenAll(nodes.Take(2).Select(node => RepeatAsync(cluster, async i =>
        {
            var (error, _, _) = await node.Node.Fs.CreateAsync(
                FormatConstants.RootIno, ModelText.ToBytes($"frame-{i}"), FileMode.Regular, 0, default, default, None);
            Assert.That(error, Is.AnyOf(FsError.None, FsError.Exists));
            if (error != FsError.None)
                return;
            created.Add(i);
            await DelayAsync(cluster, 1);
        })));

        Assert.That(created.Order(), Is.EqualTo(Enumerable.Range(0, calls.Max(static one => one.Count))));
    });

    [Test]
    public void Reader_OfAGrowingFile_KeepsUpWithTheWriter([Values(0, 4)] int pauseMs) => Run(async (cluster, nodes) =>
    {
        ulong ino = await nodes[0].CreateAsync("recording");
        var writing = StreamAsync(cluster, nodes[0], ino);
        byte[] buffer = new byte[MiB];
        int read = 0;
        while (!writing.IsCompleted)
        {
            var (error, bytes) = await nodes[1].Node.Fs.ReadAsync(ino, (ulong)read * MiB, buffer, None);
            Assert.That((error, buffer.AsSpan(0, bytes).Count((byte)read)), Is.EqualTo((FsError.None, bytes)));
            read += bytes / MiB;
            await DelayAsync(cluster, bytes == 0 ? 40 : pauseMs);
        }

        int written = (await writing).Count;
        await TestContext.Out.WriteLineAsync($"{read} MiB read");
        Assert.That(read, Is.GreaterThan(0.8 * written));
        Assert.That(read + written, Is.GreaterThan(0.8 * DiskMiBPerSecond * Duration.TotalSeconds));
    });

    [Test]
    public void Stat_OfAStreamOnAnotherNode_DoesNotWaitForAllBuffers() => Run(async (cluster, nodes) =>
    {
        ulong ino = await nodes[0].CreateAsync("recording");
        var writing = StreamAsync(cluster, nodes[0], ino);
        await DelayAsync(cluster, 1500);

        var calls = await RepeatAsync(cluster, async _ => await nodes[1].Node.Fs.GetAttributesAsync(ino, None), 100);

        Assert.That(calls.Max(), Is.LessThan(320), "the buffers take 640 ms");
        Assert.That(await writing, Has.Count.GreaterThan(0.75 * DiskMiBPerSecond * Duration.TotalSeconds));
    });

    [Test]
    public void Fsync_BesideStreams_DoesNotWaitForAllBuffers([Values(1, 8)] int count) => Run(async (cluster, nodes) =>
    {
        var node = nodes[0];
        var streams = Task.WhenAll(Enumerable.Range(0, count).Select(
            async i => await StreamAsync(cluster, node, await node.CreateAsync($"s{i}"))));
        await DelayAsync(cluster, 1500);

        var calls = await RepeatAsync(cluster, async i =>
        {
            Assert.That(await node.WriteAsync(await node.CreateAsync($"f{i}"), 1), Is.EqualTo(FsError.None));
            Assert.That(await node.Node.Fs.SyncFileAsync(None), Is.EqualTo(FsError.None));
        });

        Assert.That(calls.Skip(2).Max(), Is.LessThan(160), "the buffers take 640 ms");
        int[] written = [.. (await streams).Select(static stream => stream.Count)];
        Assert.That(written.Sum(), Is.GreaterThan(0.8 * DiskMiBPerSecond * Duration.TotalSeconds));
        Assert.That(written.Min(), Is.GreaterThan(0.5 * written.Average()));
    });

    [Test]
    public void Stream_BesideSmallWritesThatFillTheBuffers_IsNotStarved() => Run(async (cluster, nodes) =>
    {
        var node = nodes[0];
        ulong other = await node.CreateAsync("small writes");
        byte[] small = new byte[16 << 10];
        var filling = RepeatAsync(cluster, async i =>
        {
            _ = await node.Node.Fs.WriteAsync(other, 0, small, isAppend: true, false, None);
            await DelayAsync(cluster, i % 6 == 0 ? 1 : 0);
        });

        var calls = await StreamAsync(cluster, node, await node.CreateAsync("stream"));

        _ = await filling;
        Assert.That(calls.Max(), Is.LessThan(300));
    });

    [Test]
    public void Nodes_ThatPollForEachOthersChanges_DoNotWaitForLongHoldTimes() => Run(async (cluster, nodes) =>
    {
        const int exchanges = 40;
        long start = cluster.Time.GetTimestamp();

        await Task.WhenAll(nodes.Take(2).Select(async (node, first) =>
        {
            for (int i = first; i < exchanges; i += 2)
            {
                while (i > 0 && await node.LookUpAsync($"turn{i - 1}") == 0)
                    await DelayAsync(cluster, 1);
                _ = await node.CreateAsync($"turn{i}");
            }
        }));

        double eachMs = cluster.Time.GetElapsedTime(start).TotalMilliseconds / exchanges;
        await TestContext.Out.WriteLineAsync($"{eachMs:f0} ms");
        Assert.That(eachMs, Is.LessThan(70));
    });

    private static Task DelayAsync(SimCluster cluster, int ms) =>
        Task.Delay(TimeSpan.FromMilliseconds(ms), cluster.Time);

    private static Task<List<double>> StreamAsync(SimCluster cluster, SimMember node, ulong ino)
    {
        byte[] buffer = new byte[MiB];
        return RepeatAsync(cluster, WriteAsync, pauseMs: 1);

        async Task WriteAsync(int i)
        {
            Array.Fill(buffer, (byte)i);
            var result = await node.Node.Fs.WriteAsync(ino, (ulong)i * MiB, buffer, false, false, None);
            Assert.That(result, Is.EqualTo((FsError.None, MiB)));
        }
    }

    // Returns the duration of each call in milliseconds.
    private static async Task<List<double>> RepeatAsync(SimCluster cluster, Func<int, Task> call, int pauseMs = 0)
    {
        List<double> durations = [];
        for (long first = cluster.Time.GetTimestamp(); cluster.Time.GetElapsedTime(first) < Duration;)
        {
            long start = cluster.Time.GetTimestamp();
            await call(durations.Count);
            durations.Add(cluster.Time.GetElapsedTime(start).TotalMilliseconds);
            await DelayAsync(cluster, pauseMs);
        }

        await TestContext.Out.WriteLineAsync($"{durations.Count} calls, the longest {durations.Max():f0} ms");
        return durations;
    }

    private static void Run(Func<SimCluster, SimMember[], Task> test)
    {
        var disks = SimLatency.San with { BytesPerSecond = DiskMiBPerSecond * MiB };
        var cluster = new SimCluster(1, slots: 1, dataBlocks: 40_000_000, latency: disks);
        cluster.Options = cluster.Options with { Mount = new MountOptions { FileCacheBytes = 96 * MiB } };
        cluster.Run(async () =>
        {
            await cluster.FormatAsync();
            await test(cluster, await Task.WhenAll(new int?[] { null, null, 0 }.Select(cluster.MountAsync)));
            await cluster.UnmountAsync();
        });
    }
}
