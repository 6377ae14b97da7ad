using System;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing.Linux;
using ScoutFs.Volume.Format;

namespace ScoutFs.Service.Tests.Network;

/// <summary>Mounts of the Linux module beside ours, while one of ours leads.</summary>
[CancelAfter(120_000)]
internal sealed class LinuxMountTests
{
    private const ulong Rid = 0x11c0ffee;
    private static readonly byte[] Root = LinuxMount.InodeGroup(FormatConstants.RootIno);

    [Test]
    public async Task LinuxMount_ThatMayNot_IsNamedAndComesInOnceItMay()
    {
        await using var cluster = await GrpcCluster.CreateAsync(slots: 1);
        var node = await cluster.MountAsync(0);
        await using var linux = new LinuxMachine(cluster.Meta, new LinuxMount(cluster.Fsid, Rid, isMember: false));
        await TestPeer.UntilAsync(() => linux.Mount.CountRefusals > 2, "refusals");
        var refused = node.Node.RefusedLinuxNodes.Single();
        Assert.That(refused.AddressText, Is.EqualTo("127.0.0.1"));
        Assert.That(refused.Reason, Does.Contain("\"scoutfs linux-nodes DIR allow 127.0.0.1\""));
        Assert.That(cluster.Log.Lines, Has.Some.Contains("scoutfs linux-nodes DIR allow 127.0.0.1"));
        await node.AllowLinuxAsync();
        await linux.Mount.Greeted;
        Assert.That(node.Node.RefusedLinuxNodes, Is.Empty);
        await LeaveAsync(linux);
        await cluster.UnmountAsync();
    }

    [Test]
    public async Task LinuxMount_LedByOurs_SharesLocksAndOutlivesLeaders()
    {
        await using var cluster = await GrpcCluster.CreateAsync(slots: 3);
        var nodes = await Task.WhenAll(cluster.MountAsync(0), cluster.MountAsync(1), cluster.MountAsync(2));
        var leader = await GrpcCluster.SettleAsync(nodes);
        await nodes[0].AllowLinuxAsync();
        await using var linux = new LinuxMachine(cluster.Meta, new LinuxMount(cluster.Fsid, Rid, isMember: false));
        var mount = linux.Mount;

        // As a mount begins: the lock of the root directory is wanted before there is a leader to ask.
        await mount.LockAsync(Root, 1);
        byte[] opened = (await mount.AskAsync(LinuxFrame.GetLogTrees)).Payload;
        Assert.That(opened, Has.Length.EqualTo(472));
        for (int i = 0; i < 20; i++)
        {
            await mount.LockAsync(Root, (byte)(1 + (i % 2)));
            _ = await nodes[i % 3].CreateAsync($"file {i}");
        }

        Assert.That(mount.InvalidationCount, Is.GreaterThan(5));
        opened = await mount.CommitAsync(opened);

        // The same leader knows it again.
        linux.Break();
        _ = await mount.AskAsync(LinuxFrame.StatFs);
        Assert.That(mount.CountRecoveries, Is.Zero);

        // The next one asks for its locks, and lets it go on.
        await mount.LockAsync(Root, 2);
        await cluster.FailAsync(leader);
        opened = await mount.CommitAsync(opened);
        Assert.That(mount.CountRecoveries, Is.GreaterThanOrEqualTo(2));
        _ = await nodes.First(node => node != leader).CreateAsync("after");
        Assert.That(mount.ModeOf(Root), Is.Zero);
        _ = await mount.CommitAsync(opened);
        await LeaveAsync(linux);
        await cluster.UnmountAsync();
    }

    [Test]
    public async Task LinuxMount_ThatVanishes_IsCutOffAndHoldsNobodyUp()
    {
        await using var cluster = await GrpcCluster.CreateAsync(
            slots: 1, Elections.Timing with { Reconnect = TimeSpan.FromSeconds(4) });
        var node = await cluster.MountAsync(0);
        await node.AllowLinuxAsync();
        var linux = new LinuxMachine(cluster.Meta, new LinuxMount(cluster.Fsid, Rid, isMember: false));
        await linux.Mount.LockAsync(Root, 2);
        _ = await linux.Mount.AskAsync(LinuxFrame.GetLogTrees);
        await linux.DisposeAsync();
        _ = await node.CreateAsync("after");
        Assert.That(linux.Mount.Fault, Is.Null);
        await cluster.UnmountAsync();
    }

    private static async Task LeaveAsync(LinuxMachine linux)
    {
        _ = await linux.Mount.AskAsync(LinuxFrame.Farewell);
        Assert.That(linux.Mount.Fault, Is.Null);
        await linux.DisposeAsync();
    }
}
