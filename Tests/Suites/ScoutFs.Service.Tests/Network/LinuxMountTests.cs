using System;
using System.Collections.Concurrent;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Service.Changes;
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

    [Test]
    public async Task LinuxNodes_UnconfirmedChange_Fails()
    {
        await using var cluster = await GrpcCluster.CreateAsync(slots: 1);
        var node = (await cluster.MountAsync(0)).Node;
        node.Changes.Forwarded = static _ => Task.FromResult(AdminMessage.Refusal("It cannot read the settings."));
        var setting = new LinuxNodesSetting(node.Fs, node, TimeProvider.System);
        await Assert.ThatAsync(
            () => setting.ChangeAsync(new() { Allow = { "10.0.0.4" } }, GrpcCluster.Token),
            Throws.Exception.With.Message.Contains("repeat the command"));
        await cluster.UnmountAsync();
    }

    [Test]
    public async Task LinuxNodes_Change_ReachesEveryNodeAndSparesAMountedOne()
    {
        await using var cluster = await GrpcCluster.CreateAsync(slots: 1);
        GrpcMember[] nodes = [await cluster.MountAsync(0), await cluster.MountAsync(null)];
        var requests = new ConcurrentQueue<AdminKind>();
        foreach (var node in nodes)
        {
            node.Node.Changes.Forwarded = request =>
            {
                requests.Enqueue(request.Kind);
                return Task.FromResult(AdminMessage.Done());
            };
        }

        var setting = new LinuxNodesSetting(nodes[0].Node.Fs, nodes[0].Node, TimeProvider.System);
        _ = await setting.ChangeAsync(new() { Allow = { "127.0.0.1" } }, GrpcCluster.Token);
        Assert.That(requests, Has.Exactly(2).EqualTo(AdminKind.ReloadSettings));
        await using var linux = new LinuxMachine(cluster.Meta, new LinuxMount(cluster.Fsid, Rid, isMember: false));
        await linux.Mount.Greeted;

        await Assert.ThatAsync(
            () => setting.ChangeAsync(new() { IsRefusingAll = true }, GrpcCluster.Token),
            Throws.Exception.With.Message.Contains("mounted at 127.0.0.1"));

        // The user-mode nodes have that address too.
        await LeaveAsync(linux);
        var (left, _) = await setting.ChangeAsync(new() { IsRefusingAll = true }, GrpcCluster.Token);
        Assert.That(left.Allowed, Is.Empty);
        await cluster.UnmountAsync();
    }

    private static async Task LeaveAsync(LinuxMachine linux)
    {
        _ = await linux.Mount.AskAsync(LinuxFrame.Farewell);
        Assert.That(linux.Mount.Fault, Is.Null);
        await linux.DisposeAsync();
    }
}
