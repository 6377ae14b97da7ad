using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing.Simulation;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Engine.Tests.Transactions;

/// <summary>Counts the round trips that writers and fsyncs wait for, on disks with a constant latency.</summary>
internal sealed class CommitLatencyTests
{
    private static readonly TimeSpan Trip = TimeSpan.FromMilliseconds(2);
    private static readonly CancellationToken None = CancellationToken.None;

    // Blocks, flush, super block, flush. Every few commits, the mount and the leader read a list that the other wrote.
    [Test]
    public void Fsync_OfANewFile_TakesFourRoundTrips() => Run(async node =>
    {
        const int count = 100;
        var start = node.Now;
        await SyncFilesAsync(node, "f", count);
        Assert.That((node.Now - start) / Trip / count, Is.InRange(4, 4.4));
    });

    [Test]
    public void Fsyncs_OfSixteenCallers_ShareCommits() => Run(async node =>
    {
        const int count = 20;
        var start = node.Now;
        await Task.WhenAll(Enumerable.Range(0, 16).Select(caller => SyncFilesAsync(node, $"f{caller}.", count)));
        Assert.That((node.Now - start) / Trip / count, Is.LessThan(9));
    });

    [Test]
    public void Writer_BesideAnFsyncLoop_RarelyWaits([Values(4096, 1 << 18)] int bytes) => Run(async node =>
    {
        var step = Trip / 10;
        var start = node.Now;
        var syncs = SyncFilesAsync(node, "synced", 12);
        int count = 0;
        for (; !syncs.IsCompleted; count++)
        {
            await WriteFileAsync(node, $"f{count}", bytes);
            await node.WaitAsync(step);
        }

        await syncs;
        Assert.That(count * step / (node.Now - start), Is.GreaterThan(0.85));
    });

    private static void Run(Func<SimNode, Task> test)
    {
        var node = new SimNode(1, new MountOptions(), new SimLatency(Trip.Ticks, Trip.Ticks, 0));
        node.Run(async () =>
        {
            await node.FormatAsync();
            await node.MountAsync();
            await SyncFilesAsync(node, "warm", 2);
            await test(node);
            await node.UnmountAsync();
        });
    }

    private static async Task WriteFileAsync(SimNode node, string name, int bytes)
    {
        ulong ino = await node.CreateAsync(name, FileMode.Regular);
        var written = await node.Node.Fs.WriteAsync(ino, 0, new byte[bytes], false, false, None);
        Assert.That(written, Is.EqualTo((FsError.None, bytes)));
    }

    private static async Task SyncFilesAsync(SimNode node, string prefix, int count)
    {
        for (int i = 0; i < count; i++)
        {
            await WriteFileAsync(node, $"{prefix}{i}", 4096);
            Assert.That(await node.Node.Fs.SyncFileAsync(None), Is.EqualTo(FsError.None));
        }
    }
}
