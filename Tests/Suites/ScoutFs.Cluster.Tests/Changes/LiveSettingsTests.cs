using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Tests.Clusters;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Tests.Changes;

/// <summary>Volume settings that change while nodes are mounted.</summary>
internal sealed class LiveSettingsTests
{
    private const uint LinuxHost = 0x0a000003;

    private static readonly CancellationToken None = CancellationToken.None;

    [Test]
    public void LeaderChange_WhileTheLinuxListIsLost_FencesNoNode([Range(1, 8)] int seed) => Run(
        seed,
        async (cluster, leader, follower) =>
        {
            await leader.AllowLinuxAsync("10.0.0.3");
            var linux = cluster.Join(2, isLinux: true);
            _ = await cluster.StartAsync(linux, 2);
            var backup = new SettingChange(LinuxNodes.XattrName, [.. "allow 10.0.0.3"u8]) { IsBackupOnly = true };
            _ = await linux.Node.Fs.Settings.SetAsync(LinuxNodes.XattrName, null, None);
            _ = await linux.Node.Fs.Settings.ChangeAsync(_ => [backup], None);

            Assert.That((await leader.Node.HandOverAsync(null, None)).Obstacle, Does.Contain("10.0.0.3 is mounted"));
            var mounted = await follower.Node.FindLinuxMountsAsync([LinuxHost - 2, LinuxHost - 1, LinuxHost], None);
            Assert.That(mounted.Single(), Is.EqualTo(LinuxHost));
            Assert.That(await leader.Node.UnmountAsync(), Is.EqualTo(FsError.None));
            leader.Kill();
            await Task.Delay(TimeSpan.FromSeconds(60), cluster.Time);

            Assert.That(cluster.Fences, Is.Empty);
            Assert.That(await linux.CreateAsync("after"), Is.EqualTo(await follower.LookUpAsync("after")));
            Assert.That(await ((INodeReceiver)follower.Node).FindLinuxObstacleAsync(77, LinuxHost, None), Is.Not.Empty);
            Assert.That((await cluster.MountAsync(null)).Node.Mount.Locks.MayHaveLinux());
        });

    [Test]
    public void Observe_AnotherLinuxList_AppliesImmediately() => Run(1, async (cluster, leader, follower) =>
    {
        INodeReceiver receiver = follower.Node;
        Assert.That(await receiver.FindLinuxObstacleAsync(77, LinuxHost, None), Is.Not.Empty);
        Assert.That(follower.Node.Mount.Locks.MayHaveLinux(), Is.False);
        _ = await leader.Node.Fs.Settings.SetAsync(LinuxNodes.XattrName, [.. "allow 10.0.0.3"u8], None);

        follower.Node.Observe(await SecuritySettings.ReadAsync(cluster.OpenMeta(), None));

        Assert.That(follower.Node.Mount.Locks.MayHaveLinux());
        Assert.That(await receiver.FindLinuxObstacleAsync(77, LinuxHost, None), Is.Empty);
    });

    [Test]
    public void HeartbeatTimeout_ThatWasRaised_OutlastsAPause([Values(10, 40)] int seconds) => Run(
        1,
        async (cluster, leader, follower) =>
        {
            foreach (var member in (SimMember[])[leader, follower])
                member.Node.SetHeartbeatTimeout(TimeSpan.FromSeconds(seconds));
            await Task.Delay(TimeSpan.FromSeconds(1), cluster.Time);
            ulong term = follower.Node.Voter!.Term;

            cluster.Pause(leader, TimeSpan.FromSeconds(15));
            await Task.Delay(TimeSpan.FromSeconds(30), cluster.Time);

            Assert.That(follower.Node.Voter.Term, seconds > 15 ? Is.EqualTo(term) : Is.GreaterThan(term));
        });

    private static void Run(int seed, Func<SimCluster, SimMember, SimMember, Task> test)
    {
        var cluster = new SimCluster((ulong)seed);
        cluster.Run(async () =>
        {
            await cluster.FormatAsync();
            var all = await Task.WhenAll(cluster.MountAsync(0), cluster.MountAsync(1));
            var leader = all.Single(static one => one.Node.IsLeading);
            await test(cluster, leader, all.Single(one => one != leader));
            await cluster.UnmountAsync();
        });
    }
}
