using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Tests.Clusters;

/// <summary>What a node reports when Linux nodes are in its way.</summary>
internal sealed class LinuxRefusalTests
{
    // Slot 1 leads, slot 2 follows, the Linux node of slot 3 has unmounted, and slot 4 was never used.
    [TestCase("10.0.0.9", "The leader is a Linux scoutfs node")]
    [TestCase("10.0.0.2 10.0.0.9", "would fence this node")]
    public void Mount_WhileALinuxMemberIsNotAllowed_IsRefusedWithTheCompleteList(string allowed, string reason)
    {
        var cluster = new SimCluster(1, slots: 5);
        cluster.Run(async () =>
        {
            await cluster.FormatAsync();
            var members = await Task.WhenAll(cluster.MountAsync(0), cluster.MountAsync(1), cluster.MountAsync(2));
            await members[0].AllowLinuxAsync(allowed);
            await cluster.UnmountAsync();
            for (int slot = 1; slot <= 3; slot++)
                await LinuxRecords.WriteAsync(cluster.OpenMeta(), slot, (ulong)slot, QuorumEventKind.Begin, term: 0);
            await LinuxRecords.WriteAsync(cluster.OpenMeta(), slot: 1, rid: 1, QuorumEventKind.Elect, term: 1000);
            await LinuxRecords.WriteAsync(cluster.OpenMeta(), slot: 3, rid: 3, QuorumEventKind.End, term: 0);

            var (error, message) = await cluster.TryMountAsync(0);

            Assert.That(error, Is.EqualTo(FsError.VolumeInUse));
            Assert.That(message, Does.Contain(reason).And.Not.Contain("take it over"));
            Assert.That(message, Does.Contain("'allow 10.0.0.2 10.0.0.3 10.0.0.4 10.0.0.9' DIR && sync DIR"));
        });
    }

    [TestCase(1)]
    [TestCase(null)]
    public void HandOver_ToALinuxMember_SaysThatItRunsTheModule(int? slot)
    {
        var cluster = new SimCluster(1, slots: 2);
        cluster.Run(async () =>
        {
            await cluster.FormatAsync();
            var member = await cluster.MountAsync(0);
            await LinuxRecords.WriteAsync(cluster.OpenMeta(), slot: 1, rid: 7, QuorumEventKind.Begin, term: 0);

            var (_, obstacle) = await member.Node.HandOverAsync(slot, default);

            Assert.That(obstacle, Does.StartWith("The node of quorum slot 1 runs the Linux module"));
            await cluster.UnmountAsync();
        });
    }
}
