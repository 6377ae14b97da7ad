using System;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Testing.Model;
using ScoutFs.Testing.Nodes;
using ScoutFs.Testing.Simulation;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Tests.Clusters;

/// <summary>A user-mode leader fails between a commit and its response, and a Linux node succeeds it.</summary>
internal sealed class LinuxSuccessorTests
{
    [Test]
    public void Commit_RepeatedToALinuxLeader_Succeeds([Values] bool isLinuxMount) =>
        Assert.That(Run(isLinuxMount, opensAhead: false), Is.Null);

    // Leaders of earlier releases do, and so does one that has not noticed a new permission yet.
    [Test]
    public void Commit_OfAUserModeMountAfterTheLeaderOpenedAhead_Succeeds() =>
        Assert.That(Run(isLinuxMount: false, opensAhead: true), Is.Null);

    [Test]
    public void Commit_OfALinuxMountAfterTheLeaderOpenedAhead_IsAViolation() =>
        Assert.That(Run(isLinuxMount: true, opensAhead: true), Does.Contain("EIO for a repeated commit"));

    [Test]
    public void Leader_OfAVolumeWithoutLinuxNodes_OpensAhead()
    {
        var cluster = new SimCluster(1, slots: 1);
        cluster.Run(async () =>
        {
            await cluster.FormatAsync();
            var member = await cluster.MountAsync(0);
            await Task.Delay(TimeSpan.FromSeconds(1), cluster.Time);
            Assert.That(member.Node.Leader!.MayHaveLinux(), Is.False);
            await cluster.UnmountAsync();
        });
    }

    // The mount has made more changes with the same seq, so it must include them when it ends the transaction.
    [Test]
    public void Checkpoint_WhoseResponseIsLost_LosesAndRepeatsNothing([Values] bool isLinuxSuccessor)
    {
        var world = new ClusterWorld(seed: 1, slots: 2, SimLatency.Usual, new ClusterNodeOptions());
        world.Scheduler.Run(async () =>
        {
            await world.FormatAsync();
            await world.AllowLinuxAsync();
            var leader = await world.MountAsync(0);
            var successor = await world.MountAsync(1, isLinuxSuccessor);
            var node = (await world.MountAsync(null)).Node!;
            await Task.Delay(TimeSpan.FromSeconds(35), world.Time);
            await Checkpoints.ArmAsync(node.Mount);
            await MakeCountedFileAsync(node.Fs, "before");

            world.LoseCommitResponse();
            var sync = await Checkpoints.BeginAsync(node.Mount);
            await MakeCountedFileAsync(node.Fs, "during");
            Assert.That(sync.IsCompleted, Is.False);
            await Task.Delay(TimeSpan.FromMinutes(1), world.Time);

            Assert.That(leader.IsGone && successor.Node!.IsLeading, Is.True, world.Describe());
            Assert.That(await sync, Is.EqualTo(FsError.None));
            Assert.That(node.Mount.Transaction.CheckpointCount, Is.EqualTo(isLinuxSuccessor ? 0 : 1));

            // The checker compares the totals and the srch entries with the xattrs.
            var (damage, state) = world.Inspect();
            Assert.That(damage ?? world.Violation, Is.Null);
            Assert.That(state!.Find(ModelState.RootId)!.Entries.Keys, Is.EquivalentTo(["before", "during"]));
        });
    }

    private static async Task MakeCountedFileAsync(FileSystem fs, string name)
    {
        var (_, ino, _) = await fs.CreateAsync(
            FormatConstants.RootIno, ModelText.ToBytes(name), FileMode.Regular, 0, default, new Creator(0, 0, fs.Now),
            default);
        Assert.That((await fs.WriteAsync(ino, 0, new byte[5000], false, false, default)).Written, Is.EqualTo(5000));
        foreach (string xattr in new[] { "scoutfs.totl.x.1.2.3", "scoutfs.srch.x" })
        {
            var error = await fs.SetXattrAsync(ino, ModelText.ToBytes(xattr), "7"u8.ToArray(), XattrMode.Any, default);
            Assert.That(error, Is.EqualTo(FsError.None));
        }
    }

    private static string? Run(bool isLinuxMount, bool opensAhead)
    {
        var world = new ClusterWorld(seed: 1, slots: 2, SimLatency.Usual, new ClusterNodeOptions());
        world.Scheduler.Run(async () =>
        {
            await world.FormatAsync();
            await world.AllowLinuxAsync();
            var leader = await world.MountAsync(0);
            var successor = await world.MountAsync(1, isLinux: true);
            var fs = (await world.MountAsync(null, isLinuxMount)).Node!.Fs;

            // Finish the log merge that the earlier unmount has made due: no leader opens ahead before it.
            await Task.Delay(TimeSpan.FromSeconds(35), world.Time);
            if (opensAhead)
                world.MakeLeaderIgnoreLinux();
            byte[] name = ModelText.ToBytes("f");
            var (_, ino, _) = await fs.CreateAsync(
                FormatConstants.RootIno, name, FileMode.Regular, 0, default, new Creator(0, 0, fs.Now), default);

            world.LoseCommitResponse();
            var sync = fs.SyncAsync(default).AsTask();
            await Task.Delay(TimeSpan.FromMinutes(1), world.Time);

            Assert.That(leader.IsGone && successor.Node!.IsLeading, Is.True, world.Describe());
            Assert.That(sync.IsCompleted, Is.True);
            Assert.That(await sync, Is.EqualTo(FsError.None));
            var (_, found, _) = await successor.Node!.Fs.LookupAsync(FormatConstants.RootIno, name, default);
            Assert.That(found, Is.EqualTo(ino).And.Not.Zero);
        });
        Assert.That(world.Inspect().Damage, Is.Null);
        return world.Violation;
    }
}
