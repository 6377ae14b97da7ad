using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Cluster.Tests.Clusters;
using ScoutFs.Testing.Linux;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Tests.Changes;

/// <summary>Online changes beside kernel-module nodes.</summary>
internal sealed class MixedChangeTests
{
    private const ulong Slot2 = 0x0a000003UL << 16;
    private const ulong NewAddress = 0x0a000009UL << 16;

    private static readonly CancellationToken None = CancellationToken.None;

    [Test]
    public void Resize_BesideALinuxNode_ReachesAFollowerThatWasNotRemounted(
        [Values] bool linuxLeads, [Values] bool isRescanned)
    {
        var cluster = new SimCluster(1, slots: 2);
        cluster.Run(async () =>
        {
            var (first, linux, follower) = (cluster.Join(0), cluster.Join(1, isLinux: true), cluster.Join(null));
            (follower.Meta.OpenedBytes, follower.Data.OpenedBytes) = (16L << 30, 16 << 20);
            QuorumSlot[] slots = [first.Network.Slot!.Value, linux.Network.Slot!.Value];
            _ = await TestNode.FormatAsync(follower.Meta, follower.Data, slots, new Prng(1));
            await MountBothAsync(cluster, first, linux);
            if (linuxLeads)
                await UnmountAsync(first);
            _ = await cluster.StartAsync(follower, null);
            follower.Meta.IsRescanned = follower.Data.IsRescanned = isRescanned;

            var error = await linux.Node.Fs.ResizeAsync(400_000, 3_000_000, None);

            // A user-mode leader refuses. Under the other kind the follower waits, and says why.
            Assert.That(error, Is.EqualTo(isRescanned || linuxLeads ? FsError.None : FsError.Invalid));
            var use = error == FsError.None ? UseAsync(linux, follower) : Task.CompletedTask;
            if (linuxLeads && !isRescanned)
            {
                await Task.Delay(TimeSpan.FromSeconds(60), cluster.Time);
                Assert.That(follower.Node.Suspension, Does.Contain("rescan"));
                follower.Meta.IsRescanned = follower.Data.IsRescanned = true;
            }

            await use;
            Assert.That(cluster.Fences, Is.Empty);
            await cluster.UnmountAsync();
        });

        // More than the volume had, and sooner than the next renewal of a lease.
        static async Task UseAsync(SimMember linux, SimMember follower)
        {
            byte[] bytes = [.. Enumerable.Repeat((byte)7, 1 << 20)], read = new byte[bytes.Length];
            foreach (var (writer, name) in ((SimMember, string)[])[(linux, "a"), (follower, "b")])
            {
                ulong ino = await writer.CreateAsync(name);
                var error = await writer.Node.Fs.FallocateAsync(ino, 0, 20 << 20, false, None);
                Assert.That(error, Is.EqualTo(FsError.None));
                _ = await writer.Node.Fs.WriteAsync(ino, 19 << 20, bytes, false, false, None);
                Assert.That(await follower.Node.Fs.ReadAsync(ino, 19 << 20, read, None) is (FsError.None, 1 << 20));
                Assert.That(read.AsSpan().SequenceEqual(bytes));
            }
        }
    }

    [Test]
    public void Mount_OfALinuxNodeRightAfterAChange_IsAdmittedAtOnce() => Run(async (cluster, leader) =>
    {
        await leader.AllowLinuxAsync("10.0.0.9");
        Assert.That((await leader.ChangeAsync(AdminKind.MoveVoter, Slot2, NewAddress)).IsDone);
        var linux = cluster.JoinAt(leader.Node.QuorumSlots[2], isLinux: true);

        var (error, message) = await cluster.StartAsync(linux, 2).WaitAsync(TimeSpan.FromSeconds(10), cluster.Time);

        Assert.That(error, Is.EqualTo(FsError.None), message);
    });

    // The module has read the slots just before the commit, and records BEGIN after it.
    [TestCase(AdminKind.AddVoter, 2, "1 2 3 4 5", false)]
    [TestCase(AdminKind.AddVoter, 5, "1 2 3 4 5 9", true)]
    [TestCase(AdminKind.RemoveVoter, 2, "1 2 3 4 5", false)]
    [TestCase(AdminKind.RemoveVoter, 3, "1 2 4 5", true)]
    [TestCase(AdminKind.MoveVoter, 2, "1 2 3 4 5", false)]
    [TestCase(AdminKind.MoveVoter, 3, "1 2 4 5", false)]
    public void VoterChange_WhileALinuxVoterBegins_LeavesNoSlotThatItDoesNotKnow(
        AdminKind kind, int slot, string hosts, bool isDone)
    {
        var cluster = new SimCluster(1, slots: 5);
        cluster.Run(async () =>
        {
            await cluster.FormatAsync();
            var all = await Task.WhenAll(Enumerable.Range(0, 5).Select(nr => cluster.MountAsync(nr)));
            _ = await all.Single(static one => one.Node.IsLeading).Node.HandOverAsync(0, None);
            await UnmountAsync(all[2]);
            var old = all[0].Node.Leader!.Super;
            var change = all[0].Node.Changes.RequestWithRetriesAsync(
                new(kind, kind == AdminKind.AddVoter ? NewAddress : Slot2, NewAddress), None);
            while (all[0].Node.Leader!.Super.QuorumConfig.Version == old.QuorumConfig.Version)
                await Task.Delay(TimeSpan.FromMilliseconds(10), cluster.Time);
            if (slot == 3)
                await UnmountAsync(all[3]);
            using var records = new QuorumRecords(new LinuxDress(cluster.OpenMeta()), old);
            _ = await records.WriteAsync(slot, 77, QuorumEventKind.Begin, 0, default);

            var reply = await change;

            var (_, super, _) = await SmallBlocks.ReadSuperAsync(cluster.OpenMeta(), None);
            Assert.That(string.Join(' ', QuorumSlot.Of(super.QuorumConfig).Select(Host)), Is.EqualTo(hosts));
            Assert.That(reply.IsDone, Is.EqualTo(isDone), reply.Text);
            Array.ForEach(all, static one => one.Kill());
        });

        static uint Host(QuorumSlot slot) => slot.Address & 255;
    }

    [Test]
    public void RequestToAMount_BesideALinuxNode_ReachesTheUserModeNodes([Values] bool linuxLeads)
    {
        var cluster = new SimCluster(1, slots: 3);
        cluster.Run(async () =>
        {
            await cluster.FormatAsync();
            var voters = await Task.WhenAll(cluster.MountAsync(0), cluster.MountAsync(1));
            await voters[0].AllowLinuxAsync("10.0.0.3");
            var linux = cluster.Join(2, isLinux: true);
            _ = await cluster.StartAsync(linux, 2);
            var other = await cluster.MountAsync(null);
            while (linuxLeads && !linux.Node.IsLeading)
            {
                var leader = Array.Find(voters, static one => one.Node.IsLeading)?.Node;
                _ = leader?.Voter!.HandOver(leader.Voter.Term, 2);
                await Task.Delay(TimeSpan.FromSeconds(5), cluster.Time);
            }

            foreach (var member in (SimMember[])[.. voters, other])
                member.Node.Changes.Forwarded = _ => Task.FromResult(AdminMessage.Done(member.Meta.Name));

            foreach (var member in voters)
            {
                Assert.That(await AskAsync(voters[0], member), Is.EqualTo(AdminMessage.Done(member.Meta.Name)));
                Assert.That(await AskAsync(other, member), Is.EqualTo(AdminMessage.Done(member.Meta.Name)));
            }

            Assert.That(await AskAsync(other, linux), Is.EqualTo(AdminMessage.Done()));
            Assert.That((await AskAsync(other, other)).IsDone);
            Assert.That((await AskAsync(voters[0], other)).IsDone, Is.EqualTo(!linuxLeads));

            // A node without a slot can then be of either kind.
            var members = await other.Node.ListMembersAsync(None);
            uint address = members!.Single(one => one.Rid == other.Node.Rid).Address.Addr;
            await voters[0].AllowLinuxAsync($"10.0.0.3,{QuorumSlot.TextOf(address)}");
            await Task.Delay(TimeSpan.FromSeconds(30), cluster.Time);
            Assert.That(
                await AskAsync(voters[0], other),
                Is.EqualTo(linuxLeads ? AdminMessage.Skipped("") : AdminMessage.Done(other.Meta.Name)));
            Assert.That(cluster.Network.Violation, Is.Null);
            await cluster.UnmountAsync();
        });

        static Task<AdminMessage> AskAsync(SimMember from, SimMember to) =>
            from.ChangeAsync(AdminKind.GetName, to.Node.Rid);
    }

    private static async Task MountBothAsync(SimCluster cluster, SimMember first, SimMember linux)
    {
        _ = await cluster.StartAsync(first, 0);
        await first.AllowLinuxAsync("10.0.0.2");
        var (error, message) = await cluster.StartAsync(linux, 1);
        Assert.That(error, Is.EqualTo(FsError.None), message);
    }

    private static async Task UnmountAsync(SimMember member)
    {
        Assert.That(await member.Node.UnmountAsync(), Is.EqualTo(FsError.None));
        member.Kill();
    }

    private static void Run(Func<SimCluster, SimMember, Task> test)
    {
        var cluster = new SimCluster(1);
        cluster.Run(async () =>
        {
            await cluster.FormatAsync();
            var all = await Task.WhenAll(cluster.MountAsync(0), cluster.MountAsync(1));
            await test(cluster, all.Single(static member => member.Node.IsLeading));
            await cluster.UnmountAsync();
        });
    }
}
