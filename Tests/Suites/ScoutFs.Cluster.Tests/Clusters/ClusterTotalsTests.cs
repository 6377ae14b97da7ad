using System;
using System.Collections.Generic;
using System.Linq;
using System.Numerics;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing.Model;
using ScoutFs.Testing.Sizes;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Tests.Clusters;

/// <summary>Scenario totl-merge-read: xattr totals that several nodes change during log merges.</summary>
/// <remarks>File i adds 8^i to a total, so the sum shows which files were counted and how often.</remarks>
internal sealed class ClusterTotalsTests
{
    private const int Files = 5;
    private const int Totals = 30;
    private const int Changes = 150;
    private const ulong AllFiles = 4681;

    private static readonly CancellationToken None = CancellationToken.None;

    [Test]
    public void Total_RemovedInALogThatIsFinalisedFirst_IsGone()
    {
        var cluster = new SimCluster(1);
        cluster.Run(async () =>
        {
            var (nodes, files) = await StartAsync(cluster, 2);
            await SetAsync(nodes[0], files[0], total: 1, file: 0, isThere: 1);
            await SetAsync(nodes[1], files[0], total: 1, file: 0, isThere: 0);

            // The leader does not wait for the log that counts the xattr, and no merge starts.
            await Task.Delay(TimeSpan.FromMilliseconds(100), cluster.Time);
            ForceMerge(nodes, isPatient: false);
            Assert.That(await nodes[1].Node.Fs.SyncAsync(None), Is.EqualTo(FsError.None));
            await Task.Delay(TimeSpan.FromMilliseconds(100), cluster.Time);
            foreach (var node in nodes)
                Assert.That(await ReadAsync(node), Is.Empty);
            await cluster.UnmountAsync();
        });
    }

    [Test]
    public void Totals_ChangedOnOneNodeAfterTheOther_AreExactOnAll([SampledRange(1, 4)] int seed)
    {
        var cluster = new SimCluster((ulong)seed);
        var prng = new Prng((ulong)seed);
        cluster.Run(async () =>
        {
            var (nodes, files) = await StartAsync(cluster, 3);
            ulong[] expected = new ulong[Totals];
            for (int i = 0; i < Changes; i++)
            {
                // Most changes are of totals that no merge has seen yet.
                int file = prng.NextInt32(2);
                int total = prng.NextInt32(4) == 0 ? prng.NextInt32(Totals) : i * Totals / Changes;
                if (prng.NextInt32(3) == 0)
                    ForceMerge(nodes, isPatient: prng.NextInt32(2) == 0);
                var node = nodes[prng.NextInt32(nodes.Length)];
                expected[total] ^= 1UL << (3 * file);
                await SetAsync(node, files[file], total, file, (expected[total] >> (3 * file)) & 1);
                Assert.That(await node.Node.Fs.SyncFileAsync(None), Is.EqualTo(FsError.None));
                await Task.Delay(TimeSpan.FromMilliseconds(prng.NextInt32(30)), cluster.Time);
                var found = await ReadAsync(nodes[prng.NextInt32(nodes.Length)]);
                for (int nr = 0; nr < Totals; nr++)
                {
                    var (sum, count) = found.GetValueOrDefault((ulong)nr);
                    Assert.That(sum, Is.EqualTo(expected[nr]), $"total {nr} after change {i}");
                    Assert.That(count, Is.EqualTo((ulong)BitOperations.PopCount(expected[nr])));
                }
            }

            await cluster.UnmountAsync();
        });
    }

    [Test]
    public void Totals_ReadWhileFiveNodesChangeThem_CountEachFileOnceAtMost([SampledRange(1, 2)] int seed)
    {
        var cluster = new SimCluster((ulong)seed);
        var prng = new Prng((ulong)seed);
        cluster.Run(async () =>
        {
            var (nodes, files) = await StartAsync(cluster, 5);
            var work = Task.WhenAll(files.Select((ino, file) => ChangeAsync(nodes, ino, file)).ToArray());
            int reads = 0;
            for (; !work.IsCompleted; reads++)
            {
                ForceMerge(nodes, isPatient: prng.NextInt32(2) == 0);
                await Task.Delay(TimeSpan.FromMilliseconds(prng.NextInt32(30)), cluster.Time);
                foreach (var (sum, count) in (await ReadAsync(nodes[prng.NextInt32(nodes.Length)])).Values)
                {
                    Assert.That(sum & ~AllFiles, Is.Zero, $"{sum} in read {reads}");
                    Assert.That(count, Is.EqualTo((ulong)BitOperations.PopCount(sum)), $"{sum} in read {reads}");
                }
            }

            await work;
            Assert.That(reads, Is.GreaterThan(20));
            await cluster.UnmountAsync();
        });
    }

    // Every node has its turn at every file.
    private static async Task ChangeAsync(SimMember[] nodes, ulong ino, int file)
    {
        for (int i = 0; i < 120; i++)
        {
            var node = nodes[(i + file) % nodes.Length];
            await SetAsync(node, ino, i % Totals, file, i / Totals % 2 == 0 ? 1UL : 0);
            if (i % 3 == 0)
                Assert.That(await node.Node.Fs.SyncFileAsync(None), Is.EqualTo(FsError.None));
        }
    }

    private static async Task<(SimMember[] Nodes, ulong[] Files)> StartAsync(SimCluster cluster, int count)
    {
        await cluster.FormatAsync();
        var nodes = await Task.WhenAll(
            Enumerable.Range(0, count).Select(nr => cluster.MountAsync(nr < 3 ? nr : null)).ToArray());
        ulong[] files = new ulong[Files];
        for (int i = 0; i < Files; i++)
            files[i] = await nodes[i % count].CreateAsync($"f{i}");
        return (nodes, files);
    }

    // A leader that does not wait for other nodes finalises logs, but merges none.
    private static void ForceMerge(SimMember[] nodes, bool isPatient)
    {
        foreach (var node in nodes)
        {
            if (node.Node.Leader is not { } leader)
                continue;
            leader.LogMergeWait = TimeSpan.FromMilliseconds(isPatient ? 500 : -1);
            leader.MergeStart.ForceFinalize = true;
        }
    }

    private static async Task SetAsync(SimMember node, ulong ino, int total, int file, ulong isThere)
    {
        byte[]? value = isThere == 0 ? null : ModelText.ToBytes($"{1UL << (3 * file)}");
        var error = await node.Node.Fs.SetXattrAsync(
            ino, ModelText.ToBytes($"scoutfs.totl.x.1.{total}.2"), value, XattrMode.Any, None);
        Assert.That(error, Is.EqualTo(FsError.None));
    }

    private static async Task<Dictionary<ulong, (ulong Sum, ulong Count)>> ReadAsync(SimMember node)
    {
        var totals = new List<XattrTotal>();
        Assert.That(await node.Node.Fs.InvalidateWeakReadsAsync(None), Is.EqualTo(FsError.None));
        Assert.That(await node.Node.Fs.ListTotalsAsync(default, totals, 100, None), Is.EqualTo(FsError.None));
        return totals.ToDictionary(static total => total.Name.B, static total => (total.Total, total.Count));
    }
}
