using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Service.Clusters;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Tests.Network;

/// <summary>A leader whose hello has no features. It hangs up on every frame that needs one.</summary>
[CancelAfter(120_000)]
internal sealed class EarlierLeaderTests
{
    [Test]
    public async Task ShareModes_UnderAnEarlierRelease_CountOnEachNodeUntilTheNextLeader()
    {
        await using var cluster = await GrpcCluster.CreateAsync(slots: 3);
        var nodes = await Task.WhenAll(cluster.MountAsync(0), cluster.MountAsync(1));
        _ = await GrpcCluster.SettleAsync(nodes);
        var earlier = await cluster.MountAsync(2, features: LinkFeatures.None);
        Assert.That(await nodes[0].ClaimAsync(1), Is.EqualTo(FsError.None));
        Assert.That(await nodes[1].ClaimAsync(1), Is.EqualTo(FsError.WouldBlock));

        // The earlier release gets no change notice, neither as a member nor as the leader.
        var notice = new ChangeNotice(NoticeKind.Extended, 1, 1);
        _ = await nodes[1].Node.Fs.Notices!.SendAsync(notice);

        // Requests are under way while the leader changes.
        var moving = MoveLeaderAsync(2, nodes[0], nodes[1], earlier);
        for (ulong ino = 100; !moving.IsCompleted; ino++)
        {
            Assert.That(await nodes[1].ClaimAsync(ino), Is.EqualTo(FsError.None));
            _ = await nodes[1].Node.Fs.Notices!.SendAsync(notice);
            await Task.Delay(10, GrpcCluster.Token);
        }

        await moving;
        Assert.That(await nodes[1].Node.Fs.Notices!.SendAsync(notice), Is.True);
        Assert.That(await nodes[1].ClaimAsync(1), Is.EqualTo(FsError.None));
        Assert.That(await nodes[0].ClaimAsync(2), Is.EqualTo(FsError.None));
        Assert.That(ClusterStatusText.LimitsOf(nodes[1].Node), Has.One.Contains("earlier release"));
        Assert.That(((INodeReceiver)earlier.Node).Counters[Counter.NetRecvError], Is.Zero);

        await MoveLeaderAsync(0, nodes[0], nodes[1], earlier);
        Assert.That(await nodes[1].ClaimAsync(2), Is.EqualTo(FsError.WouldBlock));
        Assert.That(await nodes[1].ClaimAsync(1), Is.EqualTo(FsError.WouldBlock), "both have it, and nobody joins");
        Assert.That(ClusterStatusText.LimitsOf(nodes[1].Node), Is.Empty);
        await cluster.UnmountAsync();
    }

    [Test]
    public async Task FileLocks_BesideAndUnderAnEarlierRelease_SayWhatHoldsAndOutlastIt()
    {
        await using var cluster = await GrpcCluster.CreateAsync(slots: 3);
        var nodes = await Task.WhenAll(cluster.MountAsync(0), cluster.MountAsync(1));
        await MoveLeaderAsync(1, nodes);
        var earlier = await cluster.MountAsync(2, features: LinkFeatures.None);
        var (lenient, strict) = (nodes[0].Node.FileLocks, nodes[1].Node.FileLocks);
        strict.IsStrict = true;
        Assert.That(await TryAsync(strict, 1), Is.EqualTo(FileLockResult.Granted));
        Assert.That(await TryAsync(lenient, 1), Is.EqualTo(FileLockResult.Conflict));
        Assert.That(lenient.Limitation, Does.Contain("do not exclude 1 mount"));
        var waiting = strict.LockAsync(Whole(1) with { Owner = 2 }, waits: true, GrpcCluster.Token).AsTask();

        await MoveLeaderAsync(2, nodes[0], nodes[1], earlier);
        Assert.That((await waiting).Result, Is.EqualTo(FileLockResult.Unavailable));
        while (lenient.IsServed)
            await Task.Delay(10, GrpcCluster.Token);
        Assert.That(lenient.Limitation, Does.Contain("only within this node"));
        Assert.That(await TryAsync(lenient, 2), Is.EqualTo(FileLockResult.Granted));
        Assert.That(await TryAsync(lenient, 2, owner: 2), Is.EqualTo(FileLockResult.Conflict));
        Assert.That(await TryAsync(strict, 3), Is.EqualTo(FileLockResult.Unavailable));
        Assert.That(((INodeReceiver)earlier.Node).Counters[Counter.NetRecvError], Is.Zero);

        await MoveLeaderAsync(0, nodes[0], nodes[1], earlier);
        while (!lenient.IsServed || !strict.IsServed)
            await Task.Delay(10, GrpcCluster.Token);
        Assert.That(await TryAsync(lenient, 1), Is.EqualTo(FileLockResult.Conflict));
        Assert.That(await TryAsync(strict, 2), Is.EqualTo(FileLockResult.Conflict));
        await cluster.UnmountAsync();

        static FileLock Whole(ulong ino) => new(ino, FileLockKind.Ofd, FileLockMode.Write, 0, 9, Owner: 1, Pid: 1);

        static async Task<FileLockResult> TryAsync(IFileLocks locks, ulong ino, ulong owner = 1) =>
            (await locks.LockAsync(Whole(ino) with { Owner = owner }, waits: false, GrpcCluster.Token)).Result;
    }

    [Test]
    public async Task Changes_BesideAnEarlierRelease_AreRefusedAndNameIt()
    {
        await using var cluster = await GrpcCluster.CreateAsync(slots: 2);
        GrpcMember[] nodes = [await cluster.MountAsync(0), await cluster.MountAsync(1, features: LinkFeatures.None)];
        foreach (var (slot, name) in ((int, string)[])[(0, $"{nodes[1].Node.Rid:x16}"), (1, "The leader at 127.")])
        {
            await MoveLeaderAsync(slot, nodes);
            foreach (var kind in (AdminKind[])[AdminKind.Grow, AdminKind.AddVoter, AdminKind.Freeze, AdminKind.GetName])
            {
                var reply = await nodes[0].Node.Changes.RequestAsync(new(kind, nodes[1].Node.Rid), GrpcCluster.Token);
                Assert.That(reply.Text, Does.Contain(name).And.Contain("an earlier release"));
            }

            Assert.That(await nodes[0].Node.Fs.ResizeAsync(0, 0, GrpcCluster.Token), Is.EqualTo(FsError.None));
        }

        var thaw = await nodes[0].Node.Changes.RequestAsync(new(AdminKind.ThawById, 1), GrpcCluster.Token);
        Assert.That(thaw.IsDone, Is.False);
        Assert.That(thaw.Text, Does.Contain("an earlier release"));
        await cluster.UnmountAsync();
    }

    [Test]
    public async Task Request_SentDirectlyToASlot_IsServedOnlyByTheMountThatItNames()
    {
        await using var cluster = await GrpcCluster.CreateAsync(slots: 2);
        GrpcMember[] nodes = [await cluster.MountAsync(0), await cluster.MountAsync(1)];
        nodes[1].Node.Changes.Forwarded = static _ => Task.FromResult(AdminMessage.Done("name"));

        Assert.That(await AskAsync(new(AdminKind.GetName, nodes[1].Node.Rid)), Is.EqualTo(AdminMessage.Done("name")));
        Assert.That((await AskAsync(new(AdminKind.GetName, 5)))?.IsDone, Is.False);
        Assert.That((await AskAsync(new(AdminKind.HoldChanges, nodes[1].Node.Rid)))?.IsDone, Is.False);
        Assert.That(nodes[0].Network.FindAddressFault(0x7fffffff), Does.Contain("broadcast"));
        await cluster.UnmountAsync();

        Task<AdminMessage?> AskAsync(AdminMessage request) =>
            nodes[0].Network.AdministerAsync(nodes[1].Node.QuorumSlots[1], request, GrpcCluster.Token);
    }

    private static async Task MoveLeaderAsync(int slot, params GrpcMember[] nodes)
    {
        var leader = await GrpcCluster.SettleAsync(nodes);
        Assert.That((await leader.Node.HandOverAsync(slot, GrpcCluster.Token)).Obstacle, Is.Empty);
        Assert.That(await GrpcCluster.SettleAsync(nodes), Is.SameAs(nodes[slot]));

        // Each has to ask the new leader for the directory.
        for (int i = 0; i < nodes.Length; i++)
            _ = await nodes[i].CreateAsync($"{i} under {slot}");
    }
}
