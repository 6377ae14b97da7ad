using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing.Scale;
using ScoutFs.Testing.Sizes;
using ScoutFs.Testing.Synthetic;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Engine.Tests.Scale;

/// <summary>The short form of "soak scale": it compares counts of blocks, and no times.</summary>
public sealed class ScaleTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    [Test]
    [Category(TestCategories.Large)]
    public void Operations_FromAMillionToATrillionFiles_GrowWithTheHeightOfTheTrees() =>
        AssertWithinBounds(RunFiles(1_000_000), RunFiles(1_000_000_000_000));

    [Test]
    [Category(TestCategories.Large)]
    public void Operations_FromTenToSixtyMounts_GrowWithinTheirBounds() =>
        AssertWithinBounds(RunMounts(10), RunMounts(60));

    [Test]
    public void Mount_DevicesOfHundredsOfPetabytes_AllocatesLittleAndWrites()
    {
        var world = new ScaleWorld(new SyntheticShape(100_000_000_000_000), voters: 1);
        world.Scheduler.Run(async () =>
        {
            var cost = await world.MeasureAsync(1, _ => world.MountVotersAsync(new MountOptions()));
            Assert.That(cost.AllocatedBytes, Is.LessThan(16 << 20));

            var node = world.Nodes.Single();
            var (_, ino) = await world.CreateAsync(node, world.Volume.Shape.Locate(0).Directory);
            byte[] written = new byte[100_000];
            new Prng(1).Fill(written);
            ScaleWorld.Require((await node.Fs.WriteAsync(ino, 0, written, false, false, None)).Error);
            await world.MergeAsync(node);
            byte[] read = new byte[written.Length];
            ScaleWorld.Require((await node.Fs.ReadAsync(ino, 0, read, None)).Error);
            Assert.That(read.AsSpan().SequenceEqual(written), Is.True);
            Assert.That((await node.Fs.GetSpaceAsync(None)).Space.Inodes, Is.EqualTo(world.Volume.Shape.Inodes + 1));
        });
    }

    // Among hundreds of busy mounts, some always are in this state.
    [Test]
    public void SyncLogTrees_WhileTheNextTransactionOpens_CommitsThatOne()
    {
        var world = new ScaleWorld(new SyntheticShape(1), voters: 1);
        world.Scheduler.Run(async () =>
        {
            await world.MountVotersAsync(new MountOptions());
            var mount = world.Nodes.Single().Mount;
            ScaleWorld.Require(await mount.Transaction.SyncAsync(None));
            Assert.That(mount.Transaction.IsCommitting, Is.True);
            long commits = mount.Counters[Counter.TransCommitWritten];
            mount.OnSyncLogTrees();
            await Task.Delay(TimeSpan.FromMilliseconds(100), world.Time);
            Assert.That(mount.Counters[Counter.TransCommitWritten], Is.EqualTo(commits + 1));
        });
    }

    private static void AssertWithinBounds(IReadOnlyList<ScaleFigure> small, IReadOnlyList<ScaleFigure> large) =>
        Assert.That(large.Zip(small).SelectMany(pair => pair.First.Violations(pair.Second)), Is.Empty);

    private static IReadOnlyList<ScaleFigure> RunFiles(ulong files)
    {
        var shape = new SyntheticShape(files) { SpareMetaBlocks = 4_000_000, SpareDataBlocks = 100_000_000 };
        var world = new ScaleWorld(shape, voters: 3);
        return world.Scheduler.Run(new FileCountRun(world, operations: 40).RunAsync);
    }

    private static IReadOnlyList<ScaleFigure> RunMounts(int mounts)
    {
        var run = new MountCountRun(mounts);
        return run.World.Scheduler.Run(run.RunAsync);
    }
}
