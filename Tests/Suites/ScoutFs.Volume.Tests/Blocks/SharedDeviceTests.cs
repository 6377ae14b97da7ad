using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing;
using ScoutFs.Testing.Simulation;
using ScoutFs.Testing.Sizes;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Tests.Blocks;

public sealed class SharedDeviceTests
{
    private const int Page = SimPage.SizeBytes;

    private SimFaults _faults = null!;
    private SharedDevice _shared = null!;
    private IBlockDevice _user = null!;
    private IBlockDevice _other = null!;

    [SetUp]
    public void SetUp()
    {
        _faults = new SimFaults();
        _shared = new SharedDevice(new SimDisk("disk", 1 << 20, _faults).Open("node"));
        _user = _shared.Open();
        _other = _shared.Open();
    }

    [TearDown]
    public async Task TearDownAsync()
    {
        await _user.DisposeAsync();
        await _other.DisposeAsync();
    }

    [Test]
    public async Task Flush_AnotherFailedSinceTheWrite_TellsEachUserOnce()
    {
        await WriteAsync(_user);
        await WriteAsync(_other);
        await FailAsync(_shared.Open());

        Assert.That(await FlushAsync(_user), Is.EqualTo(FsError.Io));
        await WriteAsync(_user);
        Assert.That(await FlushAsync(_user), Is.EqualTo(FsError.None));
        Assert.That(await FlushAsync(_other), Is.EqualTo(FsError.Io));
        Assert.That(await FlushAsync(_other), Is.EqualTo(FsError.None));
    }

    [Test]
    public async Task Flush_AnotherFailedBeforeTheWrite_Succeeds()
    {
        await WriteAsync(_user);
        Assert.That(await FlushAsync(_user), Is.EqualTo(FsError.None));
        await FailAsync(_other);
        await WriteAsync(_user);

        Assert.That(await FlushAsync(_user), Is.EqualTo(FsError.None));
    }

    [Test]
    public async Task Flush_OwnFailure_IsToldOnce()
    {
        await WriteAsync(_user);
        await FailAsync(_user);
        await WriteAsync(_user);

        Assert.That(await FlushAsync(_user), Is.EqualTo(FsError.None));
    }

    [Test]
    public async Task Flush_OfTheBlockingView_KnowsTheWritesOfBoth()
    {
        var device = new TwofoldDevice(new SimDisk("disk", 1 << 20, _faults).Open("node"));
        _shared = new SharedDevice(device);
        _user = _shared.Open();
        Assert.That(_user.Blocking, Is.Not.SameAs(_user));
        Assert.That(_user.Blocking.Blocking, Is.SameAs(_user.Blocking));

        await WriteAsync(_user);
        await FailAsync(_shared.Open().Blocking);
        Assert.That(await FlushAsync(_user.Blocking), Is.EqualTo(FsError.Io));
        await WriteAsync(_user.Blocking);
        await FailAsync(_shared.Open());
        Assert.That(await FlushAsync(_user), Is.EqualTo(FsError.Io));
        Assert.That(device.CountBlocking, Is.EqualTo(2), "a write and the flush that failed");
    }

    [Test]
    [NonParallelizable]
    public async Task WriteAndFlush_Warm_AllocateNothing()
    {
        var user = new SharedDevice(new MemoryBlockDevice("memory", 1 << 20)).Open();
        var buffer = AlignedBuffer.Create(Page);
        Assert.That(await RunAsync(), Is.EqualTo(FsError.None));

        long before = GC.GetAllocatedBytesForCurrentThread();
        for (int i = 0; i < 100; i++)
            _ = await RunAsync();

        Assert.That(GC.GetAllocatedBytesForCurrentThread() - before, Is.Zero);

        async ValueTask<FsError> RunAsync()
        {
            var error = await user.WriteAsync(0, buffer, CancellationToken.None);
            return error == FsError.None ? await user.FlushAsync(CancellationToken.None) : error;
        }
    }

    /// <summary>Users write and flush as they like, some of them twice at a time: what a flush called durable, a power
    /// cut leaves.</summary>
    [Test]
    public void Flush_ThatSucceeds_CoversAllThatWasWritten([SampledRange(1, 200, Usual = 10)] int seed)
    {
        const int Users = 4;
        var prng = new Prng((ulong)seed);
        var scheduler = new SimScheduler(prng.Fork("order"));
        var faults = new SimFaults((ulong)seed) { FailFlushPerMille = 300 };
        var disk = new SimDisk("disk", 1 << 20, faults, scheduler, SimLatency.Usual, (ulong)seed);
        var shared = new SharedDevice(disk.Open("node"));
        int good = 0;
        int told = 0;
        scheduler.Run(() => Task.WhenAll(Enumerable.Range(0, Users).Select(UseAsync)));
        Assert.That(good, Is.GreaterThan(Users));
        Assert.That(told, Is.Positive);

        async Task UseAsync(int number)
        {
            var device = shared.Open();
            var mine = prng.Fork($"user {number}");
            var written = new byte[4];
            for (byte round = 1; round <= 20; round++)
            {
                var pages = Enumerable.Range(0, written.Length).Where(_ => mine.NextInt32(2) == 0).ToList();
                var error = FsError.Io;
                while (error != FsError.None)
                {
                    await Task.WhenAll(pages.Select(page => WriteAsync(device, PageOf(number, page), round)));
                    bool isTwice = mine.NextInt32(4) == 0;
                    var second = isTwice ? device.FlushAsync(CancellationToken.None).AsTask() : null;
                    error = await device.FlushAsync(CancellationToken.None);
                    if (second is not null && await second is var other and not FsError.None)
                        error = other;
                    told += error == FsError.None ? 0 : 1;
                }

                good++;
                foreach (int page in pages)
                    written[page] = round;
                var left = disk.ForkAfterCut(mine).Open("judge");
                for (int page = 0; page < written.Length; page++)
                    Assert.That(await ReadAsync(left, PageOf(number, page)), Is.EqualTo(written[page]));
            }
        }

        static int PageOf(int number, int page) => (page * Users) + number;
    }

    [Test]
    public void Flush_WhileAWriteIsUnderWay_LeavesThatToTheNext([Range(1, 50)] int seed)
    {
        var scheduler = new SimScheduler();
        var faults = new SimFaults((ulong)seed);
        var disk = new SimDisk("disk", 1 << 20, faults, scheduler, SimLatency.Usual, (ulong)seed);
        scheduler.Run(async () =>
        {
            _shared = new SharedDevice(disk.Open("node"));
            _user = _shared.Open();
            var late = WriteAsync(_user);
            Assert.That(await FlushAsync(_user), Is.EqualTo(FsError.None));
            await late;
            faults.FailAt(SimIoKinds.Flush, 1);
            _ = await FlushAsync(_shared.Open());

            Assert.That(await FlushAsync(_user), Is.EqualTo(FsError.Io));
        });
    }

    private static Task<FsError> FlushAsync(IBlockDevice device) => device.FlushAsync(CancellationToken.None).AsTask();

    private static async Task WriteAsync(IBlockDevice device, int page = 0, byte value = 1)
    {
        var buffer = AlignedBuffer.Create(Page);
        buffer.Span.Fill(value);
        var error = page % 2 == 0
            ? await device.WriteAsync((long)page * Page, buffer, CancellationToken.None)
            : await device.WriteAsync((long)page * Page, [buffer], CancellationToken.None);
        Assert.That(error, Is.EqualTo(FsError.None));
    }

    private static async Task<byte> ReadAsync(SimDiskView device, int page)
    {
        var buffer = AlignedBuffer.Create(Page);
        Assert.That(
            await device.ReadAsync((long)page * Page, buffer, CancellationToken.None), Is.EqualTo(FsError.None));
        return buffer.Span[0];
    }

    private async Task FailAsync(IBlockDevice device)
    {
        _faults.FailAt(SimIoKinds.Flush, 1);
        Assert.That(await FlushAsync(device), Is.EqualTo(FsError.Io));
    }

    /// <summary>Has another way for callers who only wait, as real devices do.</summary>
    private sealed class TwofoldDevice : PassingDevice, IBlockDevice
    {
        private readonly OtherWay _blocking;

        public TwofoldDevice(IBlockDevice device)
            : base(device) => _blocking = new OtherWay(device);

        public int CountBlocking => _blocking.Count;

        IBlockDevice IBlockDevice.Blocking => _blocking;

        private sealed class OtherWay(IBlockDevice device) : PassingDevice(device)
        {
            public int Count { get; private set; }

            public override ValueTask<FsError> WriteAsync(
                long offsetBytes, ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken)
            {
                Count++;
                return base.WriteAsync(offsetBytes, buffer, cancellationToken);
            }

            public override ValueTask<FsError> FlushAsync(CancellationToken cancellationToken)
            {
                Count++;
                return base.FlushAsync(cancellationToken);
            }
        }
    }
}
