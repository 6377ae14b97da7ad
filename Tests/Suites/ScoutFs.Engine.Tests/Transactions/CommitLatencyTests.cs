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
    // Task.Delay rounds down to milliseconds, and the writers pause for a tenth of this.
    private static readonly TimeSpan Trip = TimeSpan.FromMilliseconds(10);
    private static readonly CancellationToken None = CancellationToken.None;

    // Blocks, flush, super block, flush. A read of a block that the mount or the leader has written would add one.
    [Test]
    public void Fsync_OfANewFile_TakesFourRoundTrips() => Run(async node =>
    {
        const int count = 45;
        var start = node.Now;
        await SyncFilesAsync(node, "f", count);
        Assert.That((node.Now - start) / Trip / count, Is.InRange(4, 4.05));
    });

    [Test]
    public void Fsyncs_InALoop_DoNotFillTheBlockCacheWithOldVersions() => Run(async node =>
    {
        var cache = node.Node.Mount.Cache;
        await SyncFilesAsync(node, "first", 5);
        long before = cache.MemoryBytes;
        await SyncFilesAsync(node, "f", 40);
        Assert.That((cache.MemoryBytes - before) / FormatConstants.LargeBlockBytes, Is.LessThan(10));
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

    // Each file has a large xattr, so that the generation reaches its limit in bytes.
    [Test]
    public void Writer_ThatFillsTheGeneration_ContinuesWhileItIsWritten() => Run(async node =>
    {
        var transaction = node.Node.Mount.Transaction;
        await node.WaitAsync(10 * Trip);
        ulong seq = transaction.TransSeq;
        int duringCheckpoint = 0;
        for (int i = 0; transaction.TransSeq == seq; i++)
        {
            await AddLargeXattrAsync(node, $"f{i}");
            duringCheckpoint += transaction.HasCheckpoint && transaction.CheckpointCount == 0 ? 1 : 0;
            await node.WaitAsync(Trip / 10);
        }

        Assert.That(duringCheckpoint, Is.GreaterThan(30));
        Assert.That(transaction.CheckpointCount, Is.EqualTo(1));
    });

    [Test]
    public void PeriodicCommit_OfALargeGenerationOnly_BeginsWithACheckpoint([Values] bool isLarge) => Run(async node =>
    {
        var transaction = node.Node.Mount.Transaction;
        await node.WaitAsync(10 * Trip);
        for (int i = 0; i < (isLarge ? 100 : 1); i++)
            await AddLargeXattrAsync(node, $"f{i}");
        ulong seq = transaction.TransSeq;
        while (transaction.TransSeq == seq)
            await node.WaitAsync(TimeSpan.FromMilliseconds(100));
        Assert.That(transaction.CheckpointCount, Is.EqualTo(isLarge ? 1 : 0));
    });

    private static async Task AddLargeXattrAsync(SimNode node, string name)
    {
        ulong ino = await node.CreateAsync(name, FileMode.Regular);
        var error = await node.Node.Fs.SetXattrAsync(ino, "user.a"u8.ToArray(), new byte[60_000], default, None);
        Assert.That(error, Is.EqualTo(FsError.None));
    }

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
