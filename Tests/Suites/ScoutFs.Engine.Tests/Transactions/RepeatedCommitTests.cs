using System;
using System.Threading;
using NUnit.Framework;
using ScoutFs.Testing.Simulation;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Engine.Tests.Transactions;

/// <summary>A standalone mount retries a commit that its leader has completed in the meantime.</summary>
internal sealed class RepeatedCommitTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    [Test]
    public void LeaderFlush_FailsAfterTheRetryWasAcknowledged_LaterCommitsSucceed()
    {
        var sim = new SimNode(1, new MountOptions());
        sim.Run(async () =>
        {
            await sim.FormatAsync();
            await sim.MountAsync();
            var (leader, rid) = (sim.Node.Leader, sim.Node.Mount.Transaction.Rid);
            _ = await sim.CreateAsync("f", FileMode.Regular);

            // The flush of the superblock fails twice, and another request repeats it before the mount retries.
            sim.Faults.FailAt(SimIoKinds.Flush, 2, count: 2);
            var synced = sim.Node.Fs.SyncFileAsync(None).AsTask();
            await sim.WaitAsync(TimeSpan.FromSeconds(1));
            Assert.That(synced.IsCompleted, Is.False);
            Assert.That((await leader.AllocateInodesAsync(rid, 1, None)).Error, Is.EqualTo(FsError.None));
            sim.Faults.FailAt(SimIoKinds.Flush, 1);
            Assert.That(await synced, Is.EqualTo(FsError.None));
            _ = await leader.AllocateInodesAsync(rid, 1, None);

            Assert.That(sim.Faults.Failed, Is.EqualTo(3));
            Assert.That((await leader.AllocateInodesAsync(rid, 1, None)).Error, Is.EqualTo(FsError.None));
            await sim.UnmountAsync();
        });
    }
}
