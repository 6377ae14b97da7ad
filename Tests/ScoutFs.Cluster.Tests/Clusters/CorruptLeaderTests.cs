using System;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline;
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
