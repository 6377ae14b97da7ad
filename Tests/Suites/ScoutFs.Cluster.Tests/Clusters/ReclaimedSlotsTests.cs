using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Tests.Clusters;

/// <summary>A voter is killed, fenced and reclaimed within one term, and the others unmount cleanly.</summary>
internal sealed class ReclaimedSlotsTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    [Test]
    public void Voter_Reclaimed_HoldsNothing([Range(1, 3)] int seed) => Run(seed, async (cluster, _, _) =>
    {
        await AssertHoldersAsync(cluster);
        await using var standalone = await cluster.MountAloneAsync();
        Assert.That(await standalone.UnmountAsync(), Is.EqualTo(FsError.None));
    });

    [Test]
    public void Node_JoiningInTheSameTerm_IsAHolder([Values] bool isSameSlot) => Run(1, async (cluster, slot, _) =>
    {
        await WriteAsync(cluster, isSameSlot ? slot : (slot + 1) % 3, rid: 77, QuorumEventKind.Begin);
        await AssertHoldersAsync(cluster, 77);
    });

    [Test]
    public void Voter_ThatWritesAfterItWasReclaimed_IsAHolderAgain() => Run(1, async (cluster, slot, rid) =>
    {
        await WriteAsync(cluster, slot, rid, QuorumEventKind.Term);
        await AssertHoldersAsync(cluster, rid);
    });

    private static async Task WriteAsync(SimCluster cluster, int slot, ulong rid, QuorumEventKind kind)
    {
        var meta = cluster.OpenMeta();
        using var records = new QuorumRecords(meta, (await SmallBlocks.ReadSuperAsync(meta, None)).Super);
        ulong term = (await cluster.ReadRecordsAsync()).FencedTerm;
        Assert.That(await records.WriteAsync(slot, rid, kind, term, TimeSpan.Zero), Is.EqualTo(FsError.None));
    }

    private static async Task AssertHoldersAsync(SimCluster cluster, params ulong[] rids)
    {
        var (_, use) = await StandaloneOwnership.InspectAsync(cluster.OpenMeta(), None);
        Assert.That(use!.Holders.Select(static holder => holder.Rid), Is.EqualTo(rids));
        using var volume = await OfflineVolume.OpenAsync(cluster.OpenMeta(), null, 2 << 20, None);
        Assert.That(volume.IsInUse, Is.EqualTo(rids.Length > 0));
    }

    private static void Run(int seed, Func<SimCluster, int, ulong, Task> test)
    {
        var cluster = new SimCluster((ulong)seed) { Network = { HasProbes = true } };
        cluster.Run(async () =>
        {
            await cluster.FormatAsync();
            var members = await Task.WhenAll(new int?[] { 0, 1, 2 }.Select(cluster.MountAsync));
            int slot = Array.FindIndex(members, static member => !member.Node.IsLeading);
            await Task.Delay(TimeSpan.FromSeconds(3), cluster.Time);
            members[slot].Kill();
            await Task.Delay(TimeSpan.FromSeconds(30), cluster.Time);
            await cluster.UnmountAsync();
            var quorum = await cluster.ReadRecordsAsync();
            Assert.That(QuorumLiveness.MaxTerm(quorum.Slots[slot].Block), Is.GreaterThanOrEqualTo(quorum.FencedTerm));
            await test(cluster, slot, members[slot].Node.Rid);
        });
    }
}
