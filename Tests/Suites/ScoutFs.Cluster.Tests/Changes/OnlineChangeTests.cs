using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Cluster.Tests.Clusters;
using ScoutFs.Testing.Nodes;
using ScoutFs.Testing.Simulation;
using ScoutFs.Testing.Sizes;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Offline;
using ScoutFs.Volume.Offline.Read;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Tests.Changes;

/// <summary>Growth, the freeze, and refusals of voter changes.</summary>
internal sealed class OnlineChangeTests
{
    private const ulong NewAddress = 0x0a000009UL << 16;

    private static readonly CancellationToken None = CancellationToken.None;

    [Test]
    public void Grow_UntilEveryHostHasRescanned_IsRefused([Values] bool isResize)
    {
        var cluster = new SimCluster(1, slots: 1);
        cluster.Run(async () =>
        {
            var (leader, other) = (cluster.Join(0), cluster.Join(null));
            leader.Meta.OpenedBytes = other.Meta.OpenedBytes = 8L << 30;
            leader.Data.OpenedBytes = other.Data.OpenedBytes = 16 << 20;
            _ = await TestNode.FormatAsync(leader.Meta, leader.Data, [leader.Network.Slot!.Value], new Prng(1));
            _ = await Task.WhenAll(cluster.StartAsync(leader, 0), cluster.StartAsync(other, null));
            leader.Meta.IsRescanned = leader.Data.IsRescanned = other.Meta.IsRescanned = true;
            Assert.That(await GrowAsync(), Is.False);
            Assert.That((await leader.ChangeAsync(AdminKind.Grow)).Text, Does.Contain($"{other.Node.Rid:x16}) sees"));
            other.Data.IsRescanned = true;
            Assert.That(await GrowAsync() && await GrowAsync());

            // More than the volume had.
            byte[] bytes = [.. Enumerable.Repeat((byte)7, 1 << 20)], read = new byte[bytes.Length];
            ulong ino = await other.CreateAsync("large");
            for (ulong offset = 0; offset < 20 << 20; offset += 1 << 20)
            {
                _ = await other.Node.Fs.WriteAsync(ino, offset, bytes, false, false, None);
                Assert.That(await leader.Node.Fs.ReadAsync(ino, offset, read, None) is (FsError.None, 1 << 20));
                Assert.That(read.AsSpan().SequenceEqual(bytes));
            }

            Assert.That(other.Node.Mount.Cache.TotalMetaBlocks, Is.EqualTo(400_000));
            await cluster.UnmountAsync();

            async Task<bool> GrowAsync() => isResize
                ? await other.Node.Fs.ResizeAsync(400_000, 3_000_000, None) == FsError.None
                : (await other.ChangeAsync(AdminKind.Grow)).IsDone;
        });
    }

    [Test]
    public void Freeze_UnderWrites_StopsBothDisksUntilItEnds([Values("thaw", "timeout", "move", "kill")] string end)
    {
        Run(async (cluster, leader, follower) =>
        {
            ulong ino = await follower.CreateAsync("before");
            Assert.That(await follower.WriteAsync(ino, 1), Is.EqualTo(FsError.None));
            _ = await follower.Node.Fs.SetXattrAsync(1, "user.a"u8.ToArray(), new byte[] { 1 }, XattrMode.Any, None);
            Assert.That((await leader.ChangeAsync(AdminKind.Freeze, end == "timeout" ? 40U : 180U)).IsDone);
            using (var snapshot = await OfflineVolume.OpenAsync(cluster.OpenMeta(), data: null, 4L << 20, None))
            {
                using var reader = new VolumeReader(snapshot);
                Assert.That(await reader.FindXattrAsync(1, "user.a"u8.ToArray(), None), Is.EqualTo([1]));
            }

            var writes = new List<long>();
            foreach (var disk in (SimDiskView[])[leader.Meta, leader.Data, follower.Meta, follower.Data])
                disk.Writing = (offset, _) => writes.Add(offset / FormatConstants.SmallBlockBytes);
            Task[] waiting = [follower.WriteAsync(ino, 2), follower.CreateAsync("during")];
            await Task.Delay(TimeSpan.FromSeconds(30), cluster.Time);
            Assert.That(await follower.LookUpAsync("before"), Is.EqualTo(ino));
            Assert.That(writes, Is.All.InRange(17, 19), "Only quorum blocks change.");
            Assert.That(waiting.Any(static task => task.IsCompleted), Is.False);
            var refusal = await follower.ChangeAsync(AdminKind.Grow);
            Assert.That(refusal.Text, Does.Contain("frozen"));
            Assert.That(refusal.IsTransient, Is.False);

            if (end == "thaw")
                Assert.That((await follower.ChangeAsync(AdminKind.Thaw)).IsDone);
            else if (end == "move")
                _ = await leader.Node.HandOverAsync(null, None);
            else if (end == "kill")
                leader.Kill();
            await Task.WhenAll(waiting).WaitAsync(TimeSpan.FromSeconds(20), cluster.Time);
            Assert.That((await follower.ChangeAsync(AdminKind.Thaw)).IsDone, Is.False);
        });
    }

    [Test]
    public void Freeze_WithAWaitingCreate_LetsOtherNodesRead() => Run(static async (cluster, leader, follower) =>
    {
        ulong ino = await leader.CreateAsync("before");
        _ = await follower.CreateAsync("takes inode numbers");
        _ = await leader.CreateAsync("takes the lock back");
        Assert.That((await leader.ChangeAsync(AdminKind.Freeze, 180)).IsDone);
        var waiting = follower.CreateAsync("during");
        await Task.Delay(TimeSpan.FromSeconds(1), cluster.Time);

        var lookup = leader.LookUpAsync("before");

        Assert.That(await lookup.WaitAsync(TimeSpan.FromSeconds(5), cluster.Time), Is.EqualTo(ino));
        Assert.That(waiting.IsCompleted, Is.False);
        Assert.That((await leader.ChangeAsync(AdminKind.Thaw)).IsDone);
        Assert.That(await waiting, Is.Not.Zero);
    });

    [Test]
    public void Thaw_AfterAFollowerWasKilled_SaysThatTheFreezeHasEnded() => Run(static async (_, leader, follower) =>
    {
        Assert.That((await leader.ChangeAsync(AdminKind.Freeze, 180)).IsDone);
        follower.Kill();

        var reply = await leader.Node.Changes.RequestWithRetriesAsync(new(AdminKind.Thaw), None);

        Assert.That(reply.IsDone, Is.False);
        Assert.That(reply.Text, Does.StartWith("The freeze has ended").And.Not.Contain("Try again"));
        Assert.That(reply.Text, Does.Contain($"{follower.Node.Rid:x16}"));
        Assert.That(await leader.CreateAsync("after"), Is.Not.Zero);
    });

    [Test]
    public void Thaw_OfALapsedFreezeDuringAnother_FailsOnce(
        [Values("timeout", "move", "kill", "unmount")] string end, [Values] bool isOnOtherNode) =>
        Run(async (_, leader, follower) =>
        {
            var first = isOnOtherNode ? leader : follower;
            Assert.That((await first.ChangeAsync(AdminKind.Freeze, end == "timeout" ? 5U : 180U)).IsDone);
            if (end == "move")
                Assert.That((await leader.Node.HandOverAsync(null, None)).Item1, Is.Not.Null);
            else if (end == "kill")
                leader.Kill();
            else if (end == "unmount")
                await leader.Node.Changes.EndFreezeAsync();
            Assert.That(await follower.CreateAsync("in the gap"), Is.Not.Zero);

            var reply = await FreezeAndThawAsync(follower, follower);

            Assert.That(reply.Text, Does.Contain("Discard the snapshots"));
            Assert.That(reply.IsDone || follower.Node.Mount.IsFrozen, Is.False);
            Assert.That((await FreezeAndThawAsync(follower, follower)).IsDone);
        });

    [Test]
    public void Thaw_OfALapsedFreezeAfterAnotherJobHasRetried_Fails() => Run(static async (_, leader, follower) =>
    {
        Assert.That((await follower.ChangeAsync(AdminKind.Freeze, 5)).IsDone);
        Assert.That(await follower.CreateAsync("in the gap"), Is.Not.Zero);
        Assert.That((await FreezeAndThawAsync(leader, leader)).IsDone, Is.False);
        Assert.That((await FreezeAndThawAsync(leader, follower)).IsDone, Is.False);
        Assert.That((await FreezeAndThawAsync(leader, follower)).IsDone);
    });

    [Test]
    public void Thaw_OfAFreezeThatALateThawHasEnded_Fails() => Run(static async (_, leader, follower) =>
    {
        Assert.That((await follower.ChangeAsync(AdminKind.Freeze, 5)).IsDone);
        Assert.That(await follower.CreateAsync("in the gap"), Is.Not.Zero);
        Assert.That((await FreezeAndThawAsync(leader, follower)).IsDone, Is.False);
        Assert.That((await FreezeAndThawAsync(follower, leader)).IsDone, Is.False);
    });

    [Test]
    public void Thaw_WhenNoEarlierCallerCanThaw_Succeeds([Values] bool isWithdrawn) =>
        Run(async (_, leader, follower) =>
        {
            Assert.That((await follower.ChangeAsync(AdminKind.Freeze, 5)).IsDone);
            if (isWithdrawn)
                await follower.Node.Changes.EndFreezeAsync(isWithdrawn);
            Assert.That(await follower.CreateAsync("after"), Is.Not.Zero);
            if (!isWithdrawn)
                Assert.That((await follower.ChangeAsync(AdminKind.Thaw)).Text, Does.Contain("not frozen"));
            Assert.That((await FreezeAndThawAsync(follower, leader)).IsDone);
            Assert.That((await FreezeAndThawAsync(follower, follower)).IsDone);
        });

    [Test]
    public void ThawById_OfAFreezeThatHasEnded_FailsAndLeavesTheNextOne(
        [Values("timeout", "move", "kill", "unmount", "thaw")] string end) =>
        Run(async (_, leader, follower) =>
        {
            ulong first = (await follower.ChangeAsync(AdminKind.Freeze, end == "timeout" ? 5U : 180U)).First;
            if (end == "move")
                Assert.That((await leader.Node.HandOverAsync(null, None)).Item1, Is.Not.Null);
            else if (end == "kill")
                leader.Kill();
            else if (end == "unmount")
                await leader.Node.Changes.EndFreezeAsync();
            else if (end == "thaw")
                Assert.That((await leader.ChangeAsync(AdminKind.Thaw)).IsDone);
            Assert.That(await follower.CreateAsync("in the gap"), Is.Not.Zero);
            var changes = follower.Node.Changes;
            ulong second = (await changes.RequestWithRetriesAsync(new(AdminKind.Freeze, 180), None)).First;

            var late = await follower.ChangeAsync(AdminKind.ThawById, first);

            Assert.That(late.Text, Does.Contain("Another freeze is in progress"));
            Assert.That(!late.IsDone && follower.Node.Mount.IsFrozen);
            Assert.That((await follower.ChangeAsync(AdminKind.ThawById, second)).IsDone);
            Assert.That((await follower.ChangeAsync(AdminKind.ThawById, second)).IsDone, Is.False);

            // The first job could still run a thaw without an ID.
            Assert.That((await FreezeAndThawAsync(follower, follower)).IsDone, Is.EqualTo(end == "thaw"));
        });

    [Test]
    public void ThawById_AfterAFollowerWasKilled_Fails() => Run(static async (_, leader, follower) =>
    {
        ulong id = (await leader.ChangeAsync(AdminKind.Freeze, 180)).First;
        follower.Kill();

        var reply = await leader.Node.Changes.RequestWithRetriesAsync(new(AdminKind.ThawById, id), None);

        Assert.That(!reply.IsDone && reply.Text.Contains("did not confirm", StringComparison.Ordinal), reply.Text);
        Assert.That(await leader.CreateAsync("after"), Is.Not.Zero);
    });

    [Test]
    public void Mount_DuringAFreeze_SaysWhyItWaits() => Run(static async (cluster, leader, _) =>
    {
        string reason = "";
        cluster.Options = cluster.Options with { Waiting = text => reason = text };
        Assert.That((await leader.ChangeAsync(AdminKind.Freeze, 20)).IsDone);
        var mounting = cluster.MountAsync(null);
        await Task.Delay(TimeSpan.FromSeconds(10), cluster.Time);
        Assert.That(reason, Does.Contain("frozen"));
        Assert.That(await (await mounting).CreateAsync("after"), Is.Not.Zero);
        Assert.That(reason, Is.Empty);
    });

    // Lease renewals read the superblock, so they fail until the leader writes it again.
    [Test]
    public void Superblock_CorruptedOnAnIdleCluster_IsRewritten([Values(1, 17, 100)] int idleSeconds) =>
        Run(async (cluster, _, follower) =>
        {
            await Task.Delay(TimeSpan.FromSeconds(idleSeconds), cluster.Time);
            var error = await cluster.OpenMeta().WriteAsync(
                (long)FormatConstants.SuperBlkno * FormatConstants.SmallBlockBytes,
                AlignedBuffer.Create(FormatConstants.SmallBlockBytes),
                None);
            await Task.Delay(TimeSpan.FromSeconds(60), cluster.Time);
            Assert.That(await follower.CreateAsync("a").WaitAsync(TimeSpan.FromSeconds(60), cluster.Time), Is.Not.Zero);
            Assert.That(error.Or(await follower.Node.Fs.SyncAsync(None)), Is.EqualTo(FsError.None));
        });

    [Test]
    public void Voters_ThatRunOrAreNeeded_AreProtected() => Run(static async (_, leader, follower) =>
    {
        var reply = await leader.ChangeAsync(AdminKind.RemoveVoter, (ulong)follower.Network.Slot!.Value.Address << 16);
        Assert.That(reply.Text, Does.Contain($"{follower.Node.Rid:x16}) uses slot"));
        reply = await leader.Node.Changes.RequestAsync(new(AdminKind.AddVoter, NewAddress) { IsDry = true }, None);
        Assert.That(reply.IsDone);
        foreach (ulong nr in (ulong[])[1, 1, 2, 3])
            Assert.That((await follower.ChangeAsync(AdminKind.AddVoter, NewAddress + nr)).IsDone, Is.EqualTo(nr < 3));
        Assert.That(follower.Node.QuorumSlots, Has.Count.EqualTo(5));
        Assert.That((await leader.ChangeAsync(AdminKind.RemoveVoter, NewAddress)).Text, Does.Contain("Give the port"));
    });

    [Test]
    public void Voter_AtAnAddressThatOthersCannotReach_IsRefused(
        [Values("127.0.0.1", "0.1.2.3", "169.254.0.1", "240.0.0.1")] string text) => Run(async (_, leader, follower) =>
    {
        Assert.That(QuorumSlot.TryParseAddress(text, out uint address));
        ulong endpoint = (ulong)address << 16, old = (ulong)follower.Network.Slot!.Value.Address << 16;
        Assert.That((await leader.ChangeAsync(AdminKind.AddVoter, endpoint)).Text, Does.Contain("cannot reach"));
        Assert.That((await leader.ChangeAsync(AdminKind.MoveVoter, old, endpoint)).Text, Does.Contain("cannot reach"));
    });

    [Test]
    public void RemoveVoter_WhileAnUnmountWaitsForTheMajority_EndsIt([Values(3, 4)] int slots, [Values] bool leads)
    {
        var cluster = new SimCluster(1, slots);
        cluster.Run(async () =>
        {
            await cluster.FormatAsync();
            var all = await Task.WhenAll(Enumerable.Range(0, slots - 1).Select(slot => cluster.MountAsync(slot)));
            var leaving = all.First(member => member.Node.IsLeading == leads);
            var unmount = leaving.Node.UnmountAsync().AsTask();
            await Task.Delay(TimeSpan.FromSeconds(10), cluster.Time);
            Assert.That(unmount.IsCompleted, Is.False);
            var removal = new AdminMessage(AdminKind.RemoveVoter, (ulong)leaving.Node.QuorumSlots[^1].Address << 16);

            var reply = await all.First(one => one != leaving).Node.Changes.RequestWithRetriesAsync(removal, None);

            Assert.That(reply.IsDone, reply.Text);
            Assert.That(await unmount.WaitAsync(TimeSpan.FromSeconds(10), cluster.Time), Is.EqualTo(FsError.None));
            leaving.Kill();
            await cluster.UnmountAsync();
        });
    }

    [Test]
    public void MoveLeader_ToASlotThatIsTooSlowToWin_StillEndsThere() => Run(static async (cluster, leader, slow) =>
    {
        await Task.Delay(TimeSpan.FromSeconds(2), cluster.Time);
        cluster.Stall(slow, TimeSpan.FromSeconds(4));

        var (next, obstacle) = await leader.Node.HandOverAsync(slow.Network.Slot!.Value.Nr, None);

        Assert.That(next?.Rid, Is.EqualTo(slow.Node.Rid), obstacle);
    });

    [Test]
    public void RemoveVoter_RightAfterItsNodeHasLed_WaitsForTheElection([SampledRange(1, 12, Usual = 4)] int seed)
    {
        var cluster = new SimCluster((ulong)seed, slots: 5);
        cluster.Run(async () =>
        {
            await cluster.FormatAsync();
            var all = await Task.WhenAll(Enumerable.Range(0, 5).Select(slot => cluster.MountAsync(slot)));
            var leader = all.Single(static member => member.Node.IsLeading);
            var other = all.Where(member => member != leader).ElementAt(seed % 4);
            var removal = new AdminMessage(AdminKind.RemoveVoter, (ulong)leader.Network.Slot!.Value.Address << 16);
            Assert.That(await leader.Node.UnmountAsync(), Is.EqualTo(FsError.None));
            leader.Kill();

            var reply = await other.Node.Changes.RequestWithRetriesAsync(removal, None);

            Assert.That(reply.Text, Does.StartWith("The quorum slots are now"));
            await cluster.UnmountAsync();
        });
    }

    [Test]
    public void Change_WithoutAMajority_IsRefusedAfterTwentySeconds()
    {
        var cluster = new SimCluster(1);
        cluster.Run(async () =>
        {
            await cluster.FormatAsync();
            var all = await Task.WhenAll(cluster.MountAsync(0), cluster.MountAsync(1));
            all.Single(static member => member.Node.IsLeading).Kill();
            await Task.Delay(TimeSpan.FromSeconds(1), cluster.Time);
            var last = all.Single(static member => !member.IsDead);
            long start = cluster.Time.GetTimestamp();

            var reply = await last.Node.Changes.RequestWithRetriesAsync(new(AdminKind.Grow), None);

            Assert.That(reply.Text, Does.Contain("has no leader"));
            Assert.That(cluster.Time.GetElapsedTime(start).TotalSeconds, Is.InRange(20, 21));
            last.Kill();
        });
    }

    [Test]
    public void AddVoter_WhoseBlockHasALaterLeader_ErasesThat() => Run(static async (cluster, leader, follower) =>
    {
        using var records = new QuorumRecords(cluster.OpenMeta(), leader.Node.Leader!.Super);
        foreach (var kind in (QuorumEventKind[])[QuorumEventKind.Begin, QuorumEventKind.Elect, QuorumEventKind.Fence])
            _ = await records.WriteAsync(3, 77, kind, 1000, default);
        Assert.That((await follower.ChangeAsync(AdminKind.AddVoter, NewAddress)).IsDone);
        Assert.That((await follower.Node.FindLeaderAsync(None))?.Rid, Is.EqualTo(leader.Node.Rid));
    });

    private static async Task<AdminMessage> FreezeAndThawAsync(SimMember freezing, SimMember thawing)
    {
        var frozen = await freezing.Node.Changes.RequestWithRetriesAsync(new(AdminKind.Freeze, 180), None);
        Assert.That(frozen.IsDone, frozen.Text);
        return await thawing.ChangeAsync(AdminKind.Thaw);
    }

    private static void Run(Func<SimCluster, SimMember, SimMember, Task> test)
    {
        var cluster = new SimCluster(1);
        cluster.Run(async () =>
        {
            await cluster.FormatAsync();
            var all = await Task.WhenAll(Enumerable.Range(0, 3).Select(slot => cluster.MountAsync(slot)));
            var isLeader = all.ToLookup(static member => member.Node.IsLeading);
            await test(cluster, isLeader[true].Single(), isLeader[false].First());
            await cluster.UnmountAsync();
        });
    }
}
