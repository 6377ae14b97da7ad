using System;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing.Simulation;
using ScoutFs.Testing.Sizes;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Tests.Blocks;

public sealed class SharedFlushPairTests
{
    private const int Page = SimPage.SizeBytes;

    private SimFaults _faults = null!;
    private SimDisk _disk = null!;
    private SharedDevice _shared = null!;
    private SharedFlushPair _pair = null!;

    [SetUp]
    public void SetUp()
    {
        _faults = new SimFaults();
        _disk = new SimDisk("disk", 1 << 20, _faults);
        _shared = new SharedDevice(_disk.Open("node"));
        _pair = _shared.OpenPair();
    }

    [Test]
    public async Task FlushOfTheSecond_AfterOneOfTheFirst_MakesItsWritesDurable()
    {
        await WriteAsync(_pair.First, 1, 7);
        Assert.That(await FlushAsync(_pair.First), Is.EqualTo(FsError.None));
        Assert.That(await FlushAsync(_pair.Second), Is.EqualTo(FsError.None));

        await using var left = _disk.ForkAfterCut(new Prng(1)).Open("judge");
        Assert.That(await ReadAsync(left, 1), Is.EqualTo(7));
    }

    [Test]
    public async Task FlushOfTheSecond_AfterALoss_FailsUntilTheFirstHasWrittenAgain()
    {
        await WriteAsync(_pair.First, 1, 7);
        _ = await FlushAsync(_pair.First);
        _faults.FailAt(SimIoKinds.Flush, 1);
        Assert.That(await FlushAsync(_pair.Second), Is.EqualTo(FsError.Io));
        Assert.That(await FlushAsync(_pair.Second), Is.EqualTo(FsError.Io), "nothing was written again");

        await WriteAsync(_pair.First, 1, 7);
        Assert.That(await FlushAsync(_pair.Second), Is.EqualTo(FsError.Io), "the first has not said that this is all");
        Assert.That(await FlushAsync(_pair.First), Is.EqualTo(FsError.None));
        Assert.That(await FlushAsync(_pair.Second), Is.EqualTo(FsError.None));
    }

    [Test]
    public async Task FlushOfTheFirst_AfterAnothersFailedFlush_TellsOfTheLoss()
    {
        await WriteAsync(_pair.First, 1, 7);
        _faults.FailAt(SimIoKinds.Flush, 1);
        _ = await FlushAsync(_shared.Open());

        Assert.That(await FlushAsync(_pair.First), Is.EqualTo(FsError.Io));
        Assert.That(await FlushAsync(_pair.Second), Is.EqualTo(FsError.Io));
        await WriteAsync(_pair.First, 1, 7);
        Assert.That(await FlushAsync(_pair.First), Is.EqualTo(FsError.None));
        Assert.That(await FlushAsync(_pair.Second), Is.EqualTo(FsError.None));
    }

    [Test]
    public async Task FlushOfTheSecond_WaitsForOtherWrites_AndFailsWithThem(
        [Values(FsError.Io, FsError.NoSpace)] FsError failure)
    {
        var others = new TaskCompletionSource<FsError>(TaskCreationOptions.RunContinuationsAsynchronously);
        _pair.Others = others.Task;
        var flush = FlushAsync(_pair.Second);
        await Task.Delay(20);
        Assert.That(flush.IsCompleted, Is.False);
        others.SetResult(failure);

        Assert.That(await flush, Is.EqualTo(FsError.Io));
        Assert.That(_pair.AreOthersDurable, Is.False);
        Assert.That(await FlushAsync(_pair.Second), Is.EqualTo(FsError.Io), "they are still not durable");
        _pair.Others = Task.FromResult(FsError.None);
        Assert.That(await FlushAsync(_pair.Second), Is.EqualTo(FsError.None));
    }

    /// <summary>A mount writes and asks its leader, who commits other things as well, writes what failed again before
    /// anything else, and shares the device with somebody whose flushes fail, too: whatever a commit refers to is on
    /// the disk when its flush has succeeded.</summary>
    [Test]
    public void Commits_WhileFlushesFail_ReferToNothingThatIsLost([SampledRange(1, 200, Usual = 10)] int seed)
    {
        const int rounds = 20;
        var prng = new Prng((ulong)seed);
        var scheduler = new SimScheduler(prng.Fork("order"));
        var faults = new SimFaults((ulong)seed) { FailFlushPerMille = 300 };
        var disk = new SimDisk("disk", 1 << 20, faults, scheduler, SimLatency.Usual, (ulong)seed);
        var shared = new SharedDevice(disk.Open("node"));
        var pair = shared.OpenPair();
        var time = new SimTime(scheduler);
        byte asked = 0;
        byte frozen = 0;
        byte committed = 0;
        int countFailed = 0;
        scheduler.Run(() => Task.WhenAll(MountAsync(), LeadAsync(), DisturbAsync()));
        Assert.That(countFailed, Is.Positive);

        async Task MountAsync()
        {
            for (byte round = 1; round <= rounds; round++)
            {
                while (committed != round)
                {
                    await Task.WhenAll(WriteAsync(pair.First, 1, round), WriteAsync(pair.First, 2, round));
                    if (await FlushAsync(pair.First) != FsError.None)
                        continue;
                    asked = round;
                    while (asked != 0 && committed != round)
                        await Task.Delay(TimeSpan.FromMilliseconds(1), time);
                }
            }
        }

        async Task LeadAsync()
        {
            while (committed != rounds)
            {
                // Its own changes, and those of the mount if it has asked.
                bool isAsked = frozen == 0 && asked != 0;
                if (frozen == 0)
                    frozen = Math.Max(asked, committed);
                await WriteAsync(pair.Second, 3, frozen);
                if (await FlushAsync(pair.Second) != FsError.None)
                {
                    countFailed++;
                    asked = 0;
                    continue;
                }

                await using var left = disk.ForkAfterCut(prng).Open("judge");
                Assert.That(await ReadAsync(left, 1), Is.GreaterThanOrEqualTo(frozen));
                Assert.That(await ReadAsync(left, 2), Is.GreaterThanOrEqualTo(frozen));
                committed = frozen;
                frozen = 0;
                if (isAsked)
                    asked = 0;
            }
        }

        async Task DisturbAsync()
        {
            var device = shared.Open();
            while (committed != rounds)
            {
                await WriteAsync(device, 4, 1);
                _ = await FlushAsync(device);
            }
        }
    }

    private static Task<FsError> FlushAsync(IBlockDevice device) => device.FlushAsync(CancellationToken.None).AsTask();

    private static async Task WriteAsync(IBlockDevice device, int page, byte value)
    {
        var buffer = AlignedBuffer.Create(Page);
        buffer.Span.Fill(value);
        Assert.That(
            await device.WriteAsync((long)page * Page, buffer, CancellationToken.None), Is.EqualTo(FsError.None));
    }

    private static async Task<byte> ReadAsync(SimDiskView device, int page)
    {
        var buffer = AlignedBuffer.Create(Page);
        Assert.That(
            await device.ReadAsync((long)page * Page, buffer, CancellationToken.None), Is.EqualTo(FsError.None));
        return buffer.Span[0];
    }
}
