using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Testing.Nodes;
using ScoutFs.Testing.Scale;
using ScoutFs.Testing.Synthetic;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

using static ScoutFs.Testing.Scale.ScaleWorld;

namespace ScoutFs.Engine.Tests.Scale;

/// <summary>Log merges whose parts the leader merges itself, into a tall tree whose blocks it has to join.</summary>
public sealed class SparseMergeTests
{
    private const ulong UnlinkEvery = 48;

    private static readonly CancellationToken None = CancellationToken.None;

    private static readonly SyntheticShape Shape = new(4800)
    {
        Fanout = 7,
        FillPercent = 3,
        SpareMetaBlocks = 1_000_000,
        SpareDataBlocks = 10_000_000,
    };

    [Test]
    public void Merge_LeaderKilledAfterSomeCommits_LosesAndRepeatsNothing([Values(1, 3, 6)] int commits)
    {
        var world = new ScaleWorld(Shape, voters: 3);
        world.Scheduler.Run(async () =>
        {
            var node = await UnlinkAsync(world);
            var leader = world.Nodes.Single(static one => one.IsLeading);
            var starting = StartMergeAsync(node, leader);
            var root = leader.Leader!.Super.FsRoot.Ref;
            for (int seen = 0; seen < commits;)
            {
                Assert.That(world.Scheduler.NowTicks, Is.LessThan(3 * TimeSpan.TicksPerSecond), $"{seen} commits");
                await Task.Delay(TimeSpan.FromMilliseconds(1), world.Time);
                seen += root.SameAs(leader.Leader.Super.FsRoot.Ref) ? 0 : 1;
                root = leader.Leader.Super.FsRoot.Ref;
            }

            Assert.That(leader.Leader.Commit.Stable.Logs.Values.Any(static log => log.IsFinalized), Is.True);
            world.Kill(leader);
            await MountedFixture.CheckAsync(world.Volume.Meta, world.Volume.Data);
            await starting;
            Require(await node.Mount.Transaction.CommitAsync(None));
            await world.MergeAsync(node);

            var totals = new List<XattrTotal>();
            await Task.Delay(TimeSpan.FromSeconds(6), world.Time);
            Require(await node.Fs.ListTotalsAsync(default, totals, 100, None));
            Assert.That(
                totals.Sum(static total => (long)total.Count),
                Is.EqualTo(Shape.TaggedFiles - (Shape.Files / UnlinkEvery)));
            await MountedFixture.CheckAsync(world.Volume.Meta, world.Volume.Data);
        });
    }

    [Test]
    public void Merge_ACorruptLeafOfFsRoot_IsolatesNoMount()
    {
        var world = new ScaleWorld(Shape, voters: 3);
        world.Scheduler.Run(async () =>
        {
            var node = await UnlinkAsync(world);
            var leader = world.Nodes.Single(static one => one.IsLeading);

            // The first leaves hold the meta_seq index, which no operation here reads.
            const long firstLeaf = 1027;
            var zeros = AlignedBuffer.Create(32 * FormatConstants.LargeBlockBytes);
            Require(await world.Volume.Meta.WriteAsync(firstLeaf * FormatConstants.LargeBlockBytes, zeros, None));
            await StartMergeAsync(node, leader);

            // Back-to-back commits, so that some share a commit of the leader with the merge.
            long start = world.Time.GetTimestamp();
            await Task.WhenAll(world.Nodes.Select(async one =>
            {
                while (world.Time.GetElapsedTime(start) < TimeSpan.FromMilliseconds(300))
                {
                    var error = await one.Mount.Transaction.CommitAsync(None);
                    Assert.That(error, Is.EqualTo(FsError.None), one.IsolationReason);
                }
            }));
            Assert.That(leader.Mount.Counters[Counter.BtreeStaleRead], Is.Positive, "the leader read a corrupt leaf");
            Assert.That(leader.Mount.Counters[Counter.LogMergeComplete], Is.Positive, "the merge has ended");
        });
    }

    private static async Task<ClusterNode> UnlinkAsync(ScaleWorld world)
    {
        await world.MountVotersAsync(new MountOptions());
        var node = world.Nodes.Last(static one => !one.IsLeading);
        for (ulong file = 0; file < Shape.Files; file += UnlinkEvery)
        {
            var (directory, name, ino) = Shape.Locate(file);
            Require(await node.Fs.UnlinkAsync(directory, name, false, None));
            node.Mount.Deletion.Start(ino);
        }

        Require(await node.Mount.Deletion.DrainAsync());
        Require(await node.Mount.Transaction.CommitAsync(None));
        return node;
    }

    private static async Task StartMergeAsync(ClusterNode node, ClusterNode leader)
    {
        leader.Leader!.MergeStart.ForceFinalize = true;
        Require(await node.Mount.Transaction.CommitAsync(None));
    }
}
