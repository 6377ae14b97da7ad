using System;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing.Nodes;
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
        var cluster = new SimCluster(1, slots: 1);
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
