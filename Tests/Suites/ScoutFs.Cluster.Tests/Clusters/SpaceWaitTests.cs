using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Tests.Clusters;

/// <summary>A writer on a full volume, and archive agents on other nodes.</summary>
internal sealed class SpaceWaitTests
{
    private const ulong MiB = 1 << 20;

    private static readonly CancellationToken None = CancellationToken.None;

    [Test]
    public void Write_WithoutAnAgent_FailsAtOnce() => Run(async site =>
    {
        var (error, seconds) = await site.WriteAsync(None);
        Assert.That((error, site.Refusals.Count), Is.EqualTo((FsError.NoSpace, 0)));
        Assert.That(seconds, Is.LessThan(1));
    });

    [Test]
    public void Write_WhileOneOfTwoAgentsWorks_WaitsWithoutItsLock(
        [Values(SpaceOutlook.NothingReleasable, SpaceOutlook.StoreUnavailable)] SpaceOutlook other,
        [Values] bool losesLeader) => Run(async site =>
    {
        (site.Outlooks[0], site.Outlooks[2]) = (other, SpaceOutlook.AwaitsCopies);
        var writing = site.WriteAsync(None);
        await site.SleepAsync(30);
        if (losesLeader)
            site.Nodes[0].Kill();
        await site.SleepAsync(60);
        var fs = site.Nodes[2].Node.Fs;
        Assert.That(fs.SpaceWaits.Demands.List(out _).Select(demand => demand.Ino), Is.EqualTo([site.Ino]));
        Assert.That(site.Writer.SpaceWaits.List().Single().Outlook, Is.EqualTo(SpaceOutlook.AwaitsCopies));
        Assert.That((await fs.TruncateAsync(site.Ino, 0, None)).Error, Is.EqualTo(FsError.None));

        Assert.That((await fs.TruncateAsync(site.Filler, 0, None)).Error, Is.EqualTo(FsError.None));
        Assert.That((await writing).Error, Is.EqualTo(FsError.None));
        await site.SleepAsync(1);
        Assert.That(fs.SpaceWaits.Demands.List(out _), Is.Empty);
    });

    [TestCase(SpaceOutlook.NothingReleasable, 0, 2)]
    [TestCase(SpaceOutlook.StoreUnavailable, 0, 2)]
    [TestCase(SpaceOutlook.Releasing, 300, 303)]
    public void Write_ThatGetsNoRoom_FailsWithTheReason(SpaceOutlook outlook, int least, int most) => Run(async site =>
    {
        site.Outlooks[2] = outlook;
        var (error, seconds) = await site.WriteAsync(None);
        Assert.That((error, site.Refusals.Single().Outlook), Is.EqualTo((FsError.NoSpace, outlook)));
        Assert.That(seconds, Is.InRange(least, most));
        Assert.That((await site.WriteAsync(None)).Seconds, Is.LessThan(1), "the refusal is remembered");
    });

    [Test]
    public void Write_ThatWaits_IsEnded([Values("signal", "agent", "node")] string cause) => Run(async site =>
    {
        using var connection = new CancellationTokenSource();
        (site.Outlooks[2], site.Disconnected) = (SpaceOutlook.Releasing, connection.Token);
        using var signal = new CancellationTokenSource(TimeSpan.FromSeconds(cause == "signal" ? 6 : 999), site.Time);
        var writing = site.WriteAsync(signal.Token);
        await site.SleepAsync(5);
        Assert.That(site.Writer.FindWaiting(site.Ino, blocksWriters: true), Is.Not.Zero);
        site.Outlooks[2] = SpaceOutlook.None;
        if (cause == "agent")
            await connection.CancelAsync();
        if (cause == "node")
            site.Nodes[2].Kill();
        var (error, seconds) = await writing;
        Assert.That(error, Is.EqualTo(cause == "signal" ? FsError.Cancelled : FsError.NoSpace));
        Assert.That((seconds < 45, site.Writer.SpaceWaits.List().Count), Is.EqualTo((true, 0)));
    });

    [TestCase(100, FsError.None)]
    [TestCase(130, FsError.NoSpace)]
    public void Write_WhileTheAgentIsStalled_WaitsForTwoMinutes(int seconds, FsError expected) => Run(async site =>
    {
        site.Outlooks[2] = SpaceOutlook.Releasing;
        var writing = site.WriteAsync(None);
        site.Outlooks[2] = SpaceOutlook.None;

        await site.SleepAsync(30);
        Assert.That(site.Writer.SpaceWaits.List().Single().Outlook, Is.EqualTo(SpaceOutlook.Unresponsive));
        await site.SleepAsync(seconds - 30);
        Assert.That((await site.Nodes[2].Node.Fs.TruncateAsync(site.Filler, 0, None)).Error, Is.EqualTo(FsError.None));

        Assert.That((await writing).Error, Is.EqualTo(expected));
    });

    private static void Run(Func<Site, Task> test)
    {
        var cluster = new SimCluster(1, dataBlocks: 262_144);
        cluster.Options = cluster.Options with
        {
            Mount = cluster.Options.Mount with { SpaceWait = TimeSpan.FromSeconds(300) },
        };
        cluster.Run(async () =>
        {
            await cluster.FormatAsync();
            var nodes = await Task.WhenAll(cluster.MountAsync(0), cluster.MountAsync(1), cluster.MountAsync(2));
            var site = new Site(cluster.Time, [.. nodes.OrderBy(static node => !node.Node.IsLeading)]);
            await site.FillAsync();
            await test(site);
            await cluster.UnmountAsync();
        });
    }

    // The first node leads, and the second writes.
    private sealed class Site(TimeProvider time, SimMember[] nodes)
    {
        public TimeProvider Time => time;

        public SimMember[] Nodes => nodes;

        public FileSystem Writer => nodes[1].Node.Fs;

        public SpaceOutlook[] Outlooks { get; } = new SpaceOutlook[3];

        public CancellationToken Disconnected { get; set; }

        public List<SpaceWait> Refusals { get; } = [];

        public ulong Ino { get; private set; }

        public ulong Filler { get; private set; }

        public Task SleepAsync(int seconds) => Task.Delay(TimeSpan.FromSeconds(seconds), time);

        public async Task FillAsync()
        {
            (Ino, Filler) = (await nodes[1].CreateAsync("written"), await nodes[1].CreateAsync("filler"));
            for (ulong size = 0, step = 256 * MiB; step >= 4096;)
            {
                bool fits = await Writer.FallocateAsync(Filler, size, step, keepsSize: false, None) == FsError.None;
                (size, step) = fits ? (size + step, step) : (size, step / 2);
            }

            Writer.SpaceWaits.Refused = Refusals.Add;
        }

        public async Task<(FsError Error, double Seconds)> WriteAsync(CancellationToken end)
        {
            long start = time.GetTimestamp();
            Answer();
            var writing = Writer.SpaceWaits.RetryAsync(
                new SpaceNeed(Ino, 1, 0), async () => await nodes[1].WriteAsync(Ino, 1), end).AsTask();
            while (await Task.WhenAny(writing, SleepAsync(1)) != writing)
                Answer();
            return (await writing, time.GetElapsedTime(start).TotalSeconds);
        }

        // An agent that hangs stops answering.
        private void Answer()
        {
            foreach (var (node, outlook) in nodes.Zip(Outlooks).Where(static one => one.Second != SpaceOutlook.None))
                node.Node.Fs.SpaceWaits.Demands.Answer(outlook, ulong.MaxValue, Disconnected);
        }
    }
}
