using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Storage;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Tests.Clusters;

/// <summary>A block of the leader's own metadata is corrupt.</summary>
internal sealed class CorruptLeaderTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    [Test]
    public void Mount_DataAllocatorIsCorrupt_NamesTheBlock([Values] bool isCluster)
    {
        var cluster = new SimCluster(1, slots: 1);
        cluster.Run(async () =>
        {
            await cluster.FormatAsync();
            ulong blkno = await ZeroAsync(cluster, static super => super.DataAlloc.Root.Ref.Blkno);
            var (error, message) = isCluster ? await cluster.TryMountAsync(0) : await cluster.TryMountAloneAsync();
            Assert.That(error, Is.EqualTo(FsError.Corrupt));
            Assert.That(message, Does.Contain($"block {blkno}:").And.Not.Contain("input/output"));
        });
    }

    [Test]
    public void Election_MetadataIsCorrupt_IsolatesTheSuccessor([Values] bool isHandover)
    {
        var cluster = new SimCluster(1, slots: 2);
        cluster.Run(async () =>
        {
            await cluster.FormatAsync();
            var first = await cluster.MountAsync(0);
            var second = await cluster.MountAsync(1);

            // The data allocator is first read when the dead leader's extents are reclaimed.
            if (!isHandover)
                first.Kill();
            ulong blkno = await ZeroAsync(
                cluster, super => isHandover ? super.LogsRoot.Ref.Blkno : super.DataAlloc.Root.Ref.Blkno);
            if (isHandover)
                _ = await first.Node.HandOverAsync(1, None);
            await Task.Delay(TimeSpan.FromMinutes(1), cluster.Time, None);
            Assert.That(second.Node.IsolationReason, Does.Contain($"block {blkno}:"));
            Assert.That((await cluster.ReadRecordsAsync()).MaxTerm, Is.LessThan(6));
        });
    }

    [Test]
    public void Leaders_ThatIsolateThemselves_AreNotFenced()
    {
        var cluster = new SimCluster(1, slots: 5);
        cluster.Run(async () =>
        {
            await cluster.FormatAsync();
            var members = await Task.WhenAll(Enumerable.Range(0, 5).Select(slot => cluster.MountAsync(slot)));
            ulong blkno = await ZeroAsync(cluster, static super => super.LogsRoot.Ref.Blkno);
            _ = await members.Single(member => member.Node.IsLeading).Node.HandOverAsync(null, None);
            await Task.Delay(TimeSpan.FromMinutes(2), cluster.Time, None);
            Assert.That(
                members.Select(member => member.Node.IsolationReason), Has.Exactly(3).Contain($"block {blkno}:"));
            Assert.That(cluster.Fences, Is.Empty);
        });
    }

    [Test]
    public void Successor_ThatReadsTheBlockIntact_ReclaimsTheIsolatedLeaderWithoutAFence()
    {
        var cluster = new SimCluster(1, slots: 2);
        cluster.Run(async () =>
        {
            await cluster.FormatAsync();
            var first = await cluster.MountAsync(0);
            var second = await cluster.MountAsync(1);
            var meta = cluster.OpenMeta();
            var (_, super, _) = await SmallBlocks.ReadSuperAsync(meta, None);
            long offset = (long)super.LogsRoot.Ref.Blkno.Value * FormatConstants.LargeBlockBytes;
            var intact = AlignedBuffer.Create(FormatConstants.LargeBlockBytes);
            Assert.That(await meta.ReadAsync(offset, intact, None), Is.EqualTo(FsError.None));
            _ = await ZeroAsync(cluster, static super => super.LogsRoot.Ref.Blkno);
            var handover = first.Node.HandOverAsync(1, None);
            while (second.Node.IsolationReason.Length == 0)
                await Task.Delay(TimeSpan.FromMilliseconds(10), cluster.Time, None);
            Assert.That(await meta.WriteAsync(offset, intact, None), Is.EqualTo(FsError.None));
            Assert.That(await meta.FlushAsync(None), Is.EqualTo(FsError.None));

            _ = await handover;
            _ = await first.CreateAsync("after");

            Assert.That(first.Events.Select(change => change.Detail), Has.Some.Contain("needs no fence"));
            Assert.That(cluster.Fences, Is.Empty);
        });
    }

    [Test]
    public void Cut_WithAWriteInFlight_IsDrainedOnlyAfterIt()
    {
        var cut = new IsolationSwitch();
        Assert.That(cut.TryEnter(), Is.True);
        cut.Trip();
        Assert.That((cut.TryEnter(), cut.IsDrained), Is.EqualTo((false, false)));
        cut.Leave();
        Assert.That(cut.IsDrained, Is.True);
    }

    private static async Task<ulong> ZeroAsync(SimCluster cluster, Func<SuperBlock, ulong> choose)
    {
        var meta = cluster.OpenMeta();
        var (_, super, _) = await SmallBlocks.ReadSuperAsync(meta, None);
        ulong blkno = choose(super);
        var zeros = AlignedBuffer.Create(FormatConstants.LargeBlockBytes);
        long offset = (long)blkno * FormatConstants.LargeBlockBytes;
        Assert.That(await meta.WriteAsync(offset, zeros, None), Is.EqualTo(FsError.None));
        Assert.That(await meta.FlushAsync(None), Is.EqualTo(FsError.None));
        return blkno;
    }
}
