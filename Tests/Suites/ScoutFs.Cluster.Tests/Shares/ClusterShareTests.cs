using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Tests.Clusters;
using ScoutFs.Testing.Sizes;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Tests.Shares;

/// <summary>Share modes in simulated clusters whose nodes come to grief.</summary>
internal sealed class ClusterShareTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    [Test]
    public void Claims_WhenTheLeaderDies_StayButForItsOwn([Range(1, 4)] int seed) => Run(seed, async (_, nodes) =>
    {
        const ulong files = 3 * WireShare.MaxRows;
        for (ulong ino = 1; ino <= files; ino++)
            Assert.That(await TakeAsync(nodes[ino == 1 ? 0 : 1], ino), Is.EqualTo(FsError.None));
        nodes[0].Kill();
        nodes[1].Node.Fs.Shares!.Release(Whole(2));
        for (ulong ino = files; ino > 0; ino--)
            Assert.That(await TakeAsync(nodes[2], ino), Is.EqualTo(ino > 2 ? FsError.WouldBlock : FsError.None));
    });

    [Test]
    public void AbsenceOfWindowsNodes_WhenTheLeaderDies_StaysKnownUntilOneMounts() => Run(1, async (_, nodes) =>
    {
        var absence = new ShareClaim(ShareKey.WindowsNodes, ShareBits.DeniesReading);
        var (linux, windows) = (nodes[1].Node.Fs.Shares!, nodes[2].Node.Fs.Shares!);
        Assert.That(await linux.AcquireAsync(absence, None), Is.EqualTo(FsError.None));
        linux.Release(absence);
        nodes[0].Kill();
        Assert.That(await TakeAsync(nodes[1], 1), Is.EqualTo(FsError.None));
        Assert.That(linux.TryAcquire(absence), Is.True, "without a request to the new leader");
        linux.Release(absence);

        var presence = absence with { Bits = ShareBits.Reads };
        Assert.That(await windows.AcquireAsync(presence, None), Is.EqualTo(FsError.None));
        Assert.That(linux.TryAcquire(absence), Is.False);
    });

    [Test]
    public void Claim_OfANodeThatIsGone_LastsUntilItIsFenced([Values] bool isForced) => Run(1, async (cluster, nodes) =>
    {
        Assert.That(await TakeAsync(nodes[1], 1), Is.EqualTo(FsError.None));
        cluster.Network.CutOff(nodes[1].Network);
        if (isForced)
        {
            var waiting = TakeAsync(nodes[1], 3);
            nodes[1].Node.Isolate("It is unmounted by force.");
            Assert.That(await waiting, Is.EqualTo(FsError.Isolated));
            Assert.That(await TakeAsync(nodes[1], 1), Is.EqualTo(FsError.Isolated));
        }

        Assert.That(await TakeAsync(nodes[2], 2), Is.EqualTo(FsError.None));
        Assert.That(cluster.Fences, Is.Empty, "other files wait for nothing");
        Assert.That(await TakeAsync(nodes[2], 1), Is.EqualTo(FsError.None));
        Assert.That(cluster.Fences.Single().Rid, Is.EqualTo(nodes[1].Node.Rid));
        nodes[1].Kill();
    });

    [Test]
    public void Claim_OfANodeThatUnmounts_GoesWithIt([Values(0, 1)] int leaving) => Run(1, async (cluster, nodes) =>
    {
        Assert.That(await TakeAsync(nodes[leaving], 1), Is.EqualTo(FsError.None));
        Assert.That(await nodes[leaving].Node.UnmountAsync(), Is.EqualTo(FsError.None));
        Assert.That(await TakeAsync(nodes[2], 1), Is.EqualTo(FsError.None));
        Assert.That(cluster.Fences, Is.Empty);
    });

    [Test]
    public void Refusal_BeforeAndAfterALeaderChange_NamesTheHolder() => Run(1, async (_, nodes) =>
    {
        var writing = new ShareClaim(new ShareKey(1), ShareBits.Writes | ShareBits.DeniesWriting);
        var (holder, other) = (nodes[1].Node.Fs.Shares!, nodes[2].Node.Fs.Shares!);
        Assert.That(holder.TryAcquire(writing), Is.False, "not granted yet");
        Assert.That(await holder.AcquireAsync(writing, None), Is.EqualTo(FsError.None));
        Assert.That(holder.TryAcquire(writing), Is.True);
        holder.Release(writing);
        for (int round = 0; round < 2; round++)
        {
            Assert.That(await other.AcquireAsync(writing, None), Is.EqualTo(FsError.WouldBlock));
            var named = other.FindHolder(writing.Key);
            Assert.That((named.Rid, named.Bits), Is.EqualTo((nodes[1].Node.Rid, writing.Bits)));
            if (round == 0)
                nodes[0].Kill();
        }

        holder.Release(writing);
        Assert.That(await other.AcquireAsync(writing, None), Is.EqualTo(FsError.None));
        Assert.That(holder.TryAcquire(writing), Is.False, "recalled");
    });

    [Test]
    public void NewFile_WhenAnotherNodeFindsIt_IsClaimedAlready() => Run(1, async (_, nodes) =>
    {
        var fs = nodes[1].Node.Fs;
        var made = await fs.CreateInUseAsync(
            FormatConstants.RootIno, "f"u8.ToArray(), FileMode.Regular, 0, default, new Creator(0, 0, fs.Now), None,
            new CreationOptions([], 0, Made: ino => fs.Shares!.AcquireNew(Whole(ino))));
        Assert.That(await TakeAsync(nodes[2], await nodes[2].LookUpAsync("f")), Is.EqualTo(FsError.WouldBlock));
        fs.Shares!.Release(Whole(made.Ino));
        fs.Close(made.Ino, hasNoLinks: false);
        Assert.That(await TakeAsync(nodes[2], made.Ino), Is.EqualTo(FsError.None));
    });

    [Test]
    public void Claims_WhileLinksBreakAndLeadersChange_NeverConflict([SampledRange(1, 20, Usual = 6)] int seed) =>
        Run(seed, (cluster, nodes) => ContendAsync(cluster, nodes, new Prng((ulong)seed)));

    private static async Task ContendAsync(SimCluster cluster, SimMember[] nodes, Prng prng)
    {
        const ulong files = 3;
        var held = new List<(SimMember Node, ShareClaim Claim)>();
        var outcomes = new HashSet<FsError>();
        var faults = DisturbAsync();
        await Task.WhenAll(nodes.Concat(nodes).Select(UseAsync).Append(faults));
        Assert.That(outcomes, Is.EquivalentTo(new[] { FsError.None, FsError.WouldBlock }));
        for (ulong ino = 0; ino < files; ino++)
            Assert.That(await TakeAsync(nodes[ino], ino), Is.EqualTo(FsError.None), "nothing is left over");

        Task PauseAsync(int mostMs) => Task.Delay(TimeSpan.FromMilliseconds(prng.NextInt32(mostMs)), cluster.Time);

        async Task DisturbAsync()
        {
            for (int i = 1; i <= 12; i++)
            {
                await PauseAsync(300);
                cluster.Network.Break(nodes[prng.NextInt32(nodes.Length)].Network);
                if (i % 4 == 0 && Array.Find(nodes, static node => node.Node.IsLeading) is { } leader)
                    _ = await leader.Node.HandOverAsync(null, None);
            }
        }

        async Task UseAsync(SimMember node)
        {
            while (!faults.IsCompleted)
            {
                await PauseAsync(5);
                var claim = new ShareClaim(
                    new ShareKey(prng.NextUInt64(files)), (ShareBits)(1 + prng.NextInt32((int)ShareBits.All)));
                var error = await node.Node.Fs.Shares!.AcquireAsync(claim, None);
                _ = outcomes.Add(error);
                if (error != FsError.None)
                    continue;
                Assert.That(
                    held.Where(other => other.Node != node && other.Claim.Key == claim.Key
                        && ShareServerTests.Exclude(other.Claim.Bits, claim.Bits)),
                    Is.Empty);
                held.Add((node, claim));

                // Some outlast a change of leaders.
                await PauseAsync(prng.NextInt32(40) == 0 ? 1500 : 5);
                _ = held.Remove((node, claim));
                node.Node.Fs.Shares.Release(claim);
            }
        }
    }

    private static ShareClaim Whole(ulong ino) => new(new ShareKey(ino), ShareBits.All);

    private static Task<FsError> TakeAsync(SimMember node, ulong ino) =>
        node.Node.Fs.Shares!.AcquireAsync(Whole(ino), None).AsTask();

    // The first of the three nodes leads.
    private static void Run(int seed, Func<SimCluster, SimMember[], Task> test)
    {
        var cluster = new SimCluster((ulong)seed);
        cluster.Run(async () =>
        {
            await cluster.FormatAsync();
            var nodes = await Task.WhenAll(cluster.MountAsync(0), cluster.MountAsync(1), cluster.MountAsync(2));
            await test(cluster, [.. nodes.OrderBy(static node => !node.Node.IsLeading)]);
            await cluster.UnmountAsync();
        });
    }
}
