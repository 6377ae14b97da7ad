using System;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing.Nodes;
using ScoutFs.Testing.Simulation;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Tests.Clusters;

/// <summary>What other nodes see of a transaction that has a checkpoint.</summary>
internal sealed class ClusterCheckpointTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    [Test]
    public void Write_AfterAnotherNodeReadTheInode_HasAGreaterSeq() => Run(async (_, writer, reader, ino) =>
    {
        ulong seen = (await reader.GetAttributesAsync(ino, None)).Item.DataSeq;
        Assert.That((await writer.WriteAsync(ino, 0, new byte[1], true, false, None)).Written, Is.EqualTo(1));
        Assert.That((await reader.GetAttributesAsync(ino, None)).Item.DataSeq.Value, Is.GreaterThan(seen));
    });

    // With many transactions, the seqs are in different lock groups of the index.
    [Test]
    public void Write_InAnOlderTransactionThanTheLastChange_HasAGreaterSeq([Values(3, 1100)] int transactions) =>
        Run(async (time, writer, other, ino) =>
        {
            for (int i = 0; i < transactions; i++)
            {
                _ = await writer.WriteAsync(ino, 0, new byte[1], true, false, None);
                _ = await writer.SyncAsync(None);
            }

            var (_, before) = await writer.GetAttributesAsync(ino, None);
            Assert.That((await other.WriteAsync(ino, 0, new byte[1], true, false, None)).Written, Is.EqualTo(1));
            var (_, after) = await writer.GetAttributesAsync(ino, None);
            Assert.That(after.MetaSeq.Value, Is.GreaterThan(before.MetaSeq.Value));
            Assert.That(after.DataSeq.Value, Is.GreaterThan(before.DataSeq.Value));
        });

    [Test]
    public void Handoffs_BesideAWriterUnderAnotherLock_RaiseSeqsAndDoNotStopIt() =>
        Run(async (time, writer, reader, ino) =>
        {
            const int handoffs = 20;
            var (_, other, _) = await writer.CreateAsync(
                FormatConstants.RootIno, "d"u8.ToArray(), FileMode.Directory, 0, default, default, None);
            var alternating = AlternateAsync();
            int waits = 0;
            while (!alternating.IsCompleted)
            {
                var changing = writer.SetAttributesAsync(other, new AttributeChanges { Permissions = 1 }, None);
                waits += changing.IsCompleted ? 0 : 1;
                Assert.That((await changing).Error, Is.EqualTo(FsError.None));
                await Task.Delay(TimeSpan.FromMilliseconds(1), time);
            }

            await alternating;
            Assert.That(waits, Is.LessThan(handoffs / 4));

            async Task AlternateAsync()
            {
                ulong seen = 0;
                for (int i = 1; i <= handoffs; i++)
                {
                    _ = await writer.WriteAsync(ino, 0, new byte[1], true, false, None);
                    var (_, item) = await reader.GetAttributesAsync(ino, None);
                    Assert.That((item.Size.Value, item.MetaSeq.Value), Is.EqualTo(((ulong)i, item.DataSeq.Value)));
                    Assert.That(item.DataSeq.Value, Is.GreaterThan(seen));
                    seen = item.DataSeq;
                }
            }
        });

    [Test]
    public void MovedBlock_BesideABlockThatStaysDirty_IsNotCachedAfterAHandoff() =>
        Run(async (time, writer, other, to) =>
        {
            const int block = FormatConstants.SmallBlockBytes;
            var (_, from, _) = await writer.CreateAsync(
                FormatConstants.RootIno, "from"u8.ToArray(), FileMode.Regular, 0, default, default, None);
            _ = await writer.WriteAsync(from, 0, new byte[2 * block], false, false, None);
            Assert.That(await writer.MoveBlocksAsync(new(from, 0, block, to, 0, false, 0), None), Is.Default);

            var overwriting = other.WriteAsync(to, 0, new byte[] { 7 }, false, false, None).AsTask();
            for (; !overwriting.IsCompleted; await Task.Delay(TimeSpan.FromMilliseconds(1), time))
                _ = await writer.WriteAsync(from, block, new byte[block], false, false, None);

            byte[] read = new byte[1];
            Assert.That(await writer.ReadAsync(to, 0, read, None), Is.EqualTo((FsError.None, 1)));
            Assert.That(read[0], Is.EqualTo(7));
        });

    [Test]
    public void CommittedSeq_OnAnotherNode_CoversTheCheckpointWithinTwoSeconds() =>
        Run(async (time, writer, reader, ino) =>
        {
            ulong seq = (await writer.GetAttributesAsync(ino, None)).Item.DataSeq;
            await Task.Delay(TimeSpan.FromSeconds(2.1), time);
            Assert.That(await reader.SyncAsync(None), Is.EqualTo(FsError.None));
            Assert.That((await reader.GetCommittedSeqAsync(None)).Seq, Is.GreaterThanOrEqualTo(seq));
        });

    private static void Run(Func<TimeProvider, FileSystem, FileSystem, ulong, Task> test)
    {
        var cluster = new SimCluster(1, slots: 1, latency: SimLatency.San);
        cluster.Run(async () =>
        {
            await cluster.FormatAsync();
            var reader = await cluster.MountAsync(0);
            var writer = await cluster.MountAsync(null);
            await Checkpoints.ArmAsync(writer.Node.Mount);
            ulong ino = await writer.CreateAsync("f");
            await Checkpoints.RunAsync(writer.Node.Mount);
            await test(cluster.Time, writer.Node.Fs, reader.Node.Fs, ino);
            await cluster.UnmountAsync();
        });
    }
}
