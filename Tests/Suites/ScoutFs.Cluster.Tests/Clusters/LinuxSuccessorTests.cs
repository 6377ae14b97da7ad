using System;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Testing.Model;
using ScoutFs.Testing.Nodes;
using ScoutFs.Testing.Simulation;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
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
