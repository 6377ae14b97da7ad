using System;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Liveness;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Tests.Clusters;

internal sealed class DiskHeartbeatTests
{
    [Test]
    public void Start_IdleMount_WritesBothDevicesUntilItIsIsolated() => Run(async (cluster, member, _) =>
    {
        Assert.That(await CountBeatsAsync(cluster, member.Meta), Is.InRange(9, 11));
        Assert.That(await CountBeatsAsync(cluster, member.Data), Is.InRange(9, 11));
        var beat = await DiskHeartbeat.ReadAsync(member.Data, member.Node.Fs.Fsid, CancellationToken.None);
        Assert.That(
            DiskHeartbeat.Describe(beat!.Value), Is.EqualTo($"mount {member.Node.Rid:x16} on node1, in cluster mode"));

        member.Node.Isolate("The test says so.");
        await Task.Delay(DiskHeartbeat.Interval, cluster.Time);
        Assert.That(await CountBeatsAsync(cluster, member.Meta), Is.Zero);
    });

    [Test]
    public void Clear_WhileTheVolumeHasAHolder_KeepsTheHeartbeat() => Run(async (cluster, member, heartbeat) =>
    {
        var other = await cluster.MountAsync(slot: null);
        Assert.That(await other.Node.UnmountAsync(), Is.EqualTo(FsError.None));
        await heartbeat.ClearAsync();
        Assert.That(await DiskHeartbeat.ReadAsync(member.Data, 0, CancellationToken.None), Is.Not.Null);

        await cluster.UnmountAsync();
        await heartbeat.ClearAsync();
        Assert.That(await DiskHeartbeat.ReadAsync(member.Meta, 0, CancellationToken.None), Is.Null);
        Assert.That(await DiskHeartbeat.ReadAsync(member.Data, 0, CancellationToken.None), Is.Null);
    });

    private static async Task<ulong> CountBeatsAsync(SimCluster cluster, IBlockDevice device)
    {
        var before = await DiskHeartbeat.ReadAsync(device, 0, CancellationToken.None);
        await Task.Delay(10 * DiskHeartbeat.Interval, cluster.Time);
        var after = await DiskHeartbeat.ReadAsync(device, 0, CancellationToken.None);
        return after!.Value.Header.Seq.Value - before!.Value.Header.Seq.Value;
    }

    private static void Run(Func<SimCluster, SimMember, DiskHeartbeat, Task> test)
    {
        var cluster = new SimCluster(seed: 1, slots: 1);
        cluster.Run(async () =>
        {
            await cluster.FormatAsync();
            var member = await cluster.MountAsync(0);
            var heartbeat = new DiskHeartbeat(member.Meta, member.Data, cluster.Time);
            heartbeat.Start(member.Node.Mount, member.Node.Rid, isCluster: true, "node1");
            await Task.Delay(DiskHeartbeat.Interval / 2, cluster.Time);
            await test(cluster, member, heartbeat);
        });
    }
}
