using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Engine.Tests.Data;

/// <summary>Readahead of file data and metadata on devices with latency, in simulated time.</summary>
internal sealed class ReadaheadTests : MountedFixture
{
    private const int Chunk = FileCache.PieceBytes;
    private const int Mebibyte = 1 << 20;

    private static readonly MountOptions Standalone = new() { FileCacheBytes = 96 << 20, KeepsReadData = false };
    private static readonly MountOptions Eager = Standalone with { ReadaheadLatency = TimeSpan.Zero };
    private static readonly byte[] Contents = Random(64 * Mebibyte);

    private TimeProvider _time = TimeProvider.System;

    public enum Change
    {
        Write,
        WriteAndSync,
        Punch,
        Truncate,
    }

    private ArrayDevice Device => (ArrayDevice)Data;

    private ArrayDevice MetaDevice => (ArrayDevice)Meta;

    protected override async Task<(IBlockDevice Meta, IBlockDevice Data)> FormatAsync()
    {
        var (meta, data) = await base.FormatAsync();
        return (new ArrayDevice(meta), new ArrayDevice(data));
    }

    [TestCase(Chunk, false)]
    [TestCase(Chunk, true)]
    [TestCase(Mebibyte, false)]
    [TestCase(50_000, true)]
    public async Task SequentialReads_OnASlowDevice_ReachItsBandwidthAndReadEachBlockOnce(int length, bool keeps)
    {
        ulong ino = await MakeFileAsync("f", Contents);
        await RunAsync(Standalone with { KeepsReadData = keeps }, async () =>
        {
            _ = await InodeAsync(ino);
            long start = _time.GetTimestamp();
            await ReadInOrderAsync(ino, 0, Contents.Length, length);
            double rate = Contents.Length / _time.GetElapsedTime(start).TotalSeconds;
            Assert.That(rate / ArrayDevice.BytesPerSecond, Is.GreaterThan(0.7), "including the ramp-up");
            Assert.That(Device.ReadBytes, Is.LessThan(Contents.Length + Mebibyte));
            Assert.That(Device.ReadCount, Is.LessThan(120));
            Assert.That(Node.Mount.Memory.Files, Is.LessThanOrEqualTo(keeps ? Mebibyte : 0));
        });
    }

    [Test]
    public async Task Reads_ThatNeedNoReadahead_ReadOnlyTheirBytes([Values("random", "fast", "paging")] string kind)
    {
        const int count = 200;
        ulong ino = await MakeFileAsync("f", Contents[..(16 * Mebibyte)]);
        await RunAsync(Standalone, async () =>
        {
            if (kind == "fast")
                Device.Latency = TimeSpan.FromMicroseconds(100);
            Fs.OsReadsAhead = true;
            var prng = new Prng(1);
            byte[] bytes = new byte[8192];
            for (int i = 0; i < count; i++)
            {
                ulong at = (ulong)((kind == "random" ? prng.NextInt32(2048) : i) * bytes.Length);
                var read = await Fs.ReadAsync(ino, at, bytes, true, None, isPaging: kind == "paging");
                Assert.That(read, Is.EqualTo((FsError.None, bytes.Length)));
            }

            Assert.That(Device.ReadBytes, Is.EqualTo(count * bytes.Length));
        });
    }

    // Without readahead, these reach 0.6, 0.6 and 0.85 of the bandwidth.
    [TestCase(1, 500)]
    [TestCase(4, 2000)]
    [TestCase(16, 2000)]
    public async Task LargeReads_OnASlowDevice_KeepItBusy(int mib, int latencyUs)
    {
        byte[] expected = [.. Contents, .. Contents, .. Contents];
        int rampUp = 2 * Contents.Length;
        ulong ino = await MakeFileAsync("f", expected);
        await RunAsync(Standalone, async () =>
        {
            Device.Latency = TimeSpan.FromMicroseconds(latencyUs);
            await ReadInOrderAsync(ino, 0, rampUp, mib * Mebibyte, expected);
            long start = _time.GetTimestamp();
            await ReadInOrderAsync(ino, rampUp, expected.Length, mib * Mebibyte, expected);
            double rate = Contents.Length / _time.GetElapsedTime(start).TotalSeconds;
            Assert.That(rate / ArrayDevice.BytesPerSecond, Is.GreaterThan(0.95));
            Assert.That(Device.ReadBytes, Is.EqualTo(expected.Length));
        });
    }

    [Test]
    public async Task LargeReads_OnAFastDevice_CostOneProbe()
    {
        ulong ino = await MakeFileAsync("f", Contents[..(8 * Mebibyte)]);
        await RunAsync(Standalone, async () =>
        {
            Device.Latency = TimeSpan.FromMicroseconds(100);
            await ReadInOrderAsync(ino, 0, 4 * Mebibyte, Mebibyte);
            int first = Device.ReadCount;
            await ReadInOrderAsync(ino, 0, 4 * Mebibyte, Mebibyte);
            Assert.That((Device.ReadCount, Device.ReadBytes), Is.EqualTo(((2 * first) - 1, 8 * Mebibyte)));
        });
    }

    // The page cache of Linux sends the READs of a stream in such bursts.
    [TestCase(100, false)]
    [TestCase(500, true)]
    [TestCase(8000, true)]
    public async Task LargeReads_InBursts_StartReadaheadOnlyOnASlowDevice(int latencyUs, bool starts)
    {
        const int burst = 4;
        const int length = 40 * Mebibyte;
        ulong ino = await MakeFileAsync("f", Contents);
        await RunAsync(Standalone, async () =>
        {
            Device.Latency = TimeSpan.FromMicroseconds(latencyUs);
            for (int at = 0; at < length; at += burst * Mebibyte)
            {
                await Task.WhenAll(Enumerable.Range(0, burst).Select(
                    nr => ReadInOrderAsync(ino, at + (nr * Mebibyte), at + ((nr + 1) * Mebibyte), Mebibyte)));
            }

            Assert.That(Device.ReadBytes, starts ? Is.GreaterThan(length) : Is.EqualTo(length));
        });
    }

    [Test]
    public async Task LargeReads_AfterTwoPreemptedProbesOfAFastDevice_AreNotReadAhead()
    {
        const int length = 8 * Mebibyte;
        ulong ino = await MakeFileAsync("f", Contents[..(2 * length)]);
        await RunAsync(Standalone, async () =>
        {
            _ = await InodeAsync(ino);
            Device.Latency = TimeSpan.FromMilliseconds(10);
            var reading = ReadInOrderAsync(ino, 0, length, Mebibyte);
            await Task.Delay(TimeSpan.FromMilliseconds(15), _time);
            Device.Latency = TimeSpan.FromMicroseconds(100);
            await reading;
            Assert.That(Device.ReadBytes, Is.EqualTo(length));
        });
    }

    // Several threads serve the READs of the page cache, so these reach the engine out of order.
    [Test]
    public async Task PagingReads_OutOfOrder_AreReadAhead()
    {
        const int length = 24 * Mebibyte;
        ulong ino = await MakeFileAsync("f", Contents);
        await RunAsync(Standalone, async () =>
        {
            Fs.OsReadsAhead = true;
            byte[] bytes = new byte[Mebibyte];
            foreach (int nr in Enumerable.Range(0, length / Mebibyte).Select(static nr => nr ^ 1))
            {
                _ = await Fs.ReadAsync(ino, (ulong)(nr * Mebibyte), bytes, true, None, isPaging: true);
                Assert.That(bytes.AsSpan().SequenceEqual(Contents.AsSpan(nr * Mebibyte, Mebibyte)));
            }

            Assert.That(Device.ReadBytes, Is.GreaterThan(length + (12 * Mebibyte)));
        });
    }

    [Test]
    public async Task LargeRead_BesideAProbeThatHangs_WaitsOnlyBriefly()
    {
        ulong ino = await MakeFileAsync("f", Contents[..(2 * Mebibyte)]);
        await RunAsync(Standalone, async () =>
        {
            _ = await InodeAsync(ino);
            var stall = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            Device.Stall = stall.Task;
            var probing = ReadInOrderAsync(ino, 0, Mebibyte, Mebibyte);
            await Task.Delay(TimeSpan.FromMilliseconds(20), _time);
            Assert.That((Device.InFlight, Device.ReadBytes), Is.EqualTo((1, Block)));
            Device.Stall = Task.CompletedTask;
            long start = _time.GetTimestamp();

            await ReadInOrderAsync(ino, Mebibyte, 2 * Mebibyte, Mebibyte);

            Assert.That(_time.GetElapsedTime(start).TotalMilliseconds, Is.InRange(50, 60));
            stall.SetResult();
            await probing;
        });
    }

    [Test]
    public async Task LargeRead_PartlyReadAheadWhileTheFileChanges_ReturnsOneVersion()
    {
        const int length = 12 * Mebibyte;
        byte[] expected = Contents[..(3 * length)];
        ulong ino = await MakeFileAsync("f", expected);
        await RunAsync(Eager, async () =>
        {
            var stall = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            Device.VectoredStall = stall.Task;
            await ReadInOrderAsync(ino, 0, 2 * length, length);
            Assert.That(Node.Mount.Memory.Files, Is.EqualTo(8 * Mebibyte));
            var reading = ReadInOrderAsync(ino, 2 * length, 3 * length, length, expected);

            // One write to both the head and the rest.
            const int at = (2 * length) + (8 * Mebibyte) - 4096;
            expected.AsSpan(at, 8192).Fill(7);
            await WriteAsync(ino, at, expected[at..(at + 8192)]);
            await FinishAsync(stall);
            await reading;
        });
    }

    [Test]
    public async Task LargeRead_PartlyReadAheadAndPartlyUnreadable_Fails([Values] bool isOffline)
    {
        const int length = 12 * Mebibyte;
        const int bad = (3 * length) - Chunk;
        ulong ino = await MakeFileAsync("f", Contents[..(3 * length)]);
        await RunAsync(Eager, async () =>
        {
            ulong version = await VersionAsync(ino);
            if (isOffline)
                Assert.That(await Fs.ReleaseAsync(ino, bad, Chunk, version, None), Is.EqualTo(FsError.None));
            else
                Device.BadOffset = await DeviceOffsetAsync(ino, bad);
            await ReadInOrderAsync(ino, 0, 2 * length, length);
            var read = await Fs.ReadAsync(ino, 2 * length, AlignedBuffer.Create(length), false, None);
            Assert.That(read, Is.EqualTo((isOffline ? FsError.Offline : FsError.Io, 0)));
        });
    }

    [TestCase(8, 8)]
    [TestCase(12, 24)]
    public async Task PagingReads_InOrder_AreReadAheadOnlyInALongStream(int mib, int deviceMib)
    {
        ulong ino = await MakeFileAsync("f", Contents);
        await RunAsync(Eager, async () =>
        {
            Fs.OsReadsAhead = true;
            var buffer = AlignedBuffer.Create(Mebibyte);
            for (int at = 0; at < mib * Mebibyte; at += Mebibyte)
                _ = await Fs.ReadAsync(ino, (ulong)at, buffer, true, None, isPaging: true);
            Assert.That(Device.ReadBytes, Is.EqualTo(deviceMib * Mebibyte));
        });
    }

    [Test]
    public async Task Streams_MoreThanTheCacheCanServe_StayWithinItAndReadLittleTwice()
    {
        const int streams = 8;
        const int each = 4 * Mebibyte;
        ulong ino = await MakeFileAsync("f", Contents[..(streams * each)]);
        await RunAsync(Eager with { FileCacheBytes = 4 * Mebibyte }, async () =>
        {
            var reading = Task.WhenAll(Enumerable.Range(0, streams)
                .Select(i => ReadInOrderAsync(ino, i * each, (i + 1) * each, Chunk)));
            long most = 0;
            for (; !reading.IsCompleted; await Task.Delay(TimeSpan.FromMilliseconds(1), _time))
                most = Math.Max(most, Node.Mount.Memory.Files);
            await reading;
            Assert.That(most, Is.InRange(Mebibyte, 3 * Mebibyte));
            Assert.That(Device.ReadBytes, Is.LessThan(streams * each * 1.1));
        });
    }

    [Test]
    public async Task Change_OfDataReadAhead_IsSeenAndNotDelayed([Values] Change change, [Values] bool isInFlight)
    {
        const int at = 3 * Chunk;
        byte[] expected = Contents[..Mebibyte];
        ulong ino = await MakeFileAsync("f", expected);
        await RunAsync(Eager, async () =>
        {
            var stall = await StartReadaheadAsync(ino);
            if (!isInFlight)
                await FinishAsync(stall);
            if (change is Change.Write or Change.WriteAndSync)
            {
                expected.AsSpan(at, 4096).Fill(7);
                await WriteAsync(ino, at, expected[at..(at + 4096)]);
            }
            else if (change == Change.Punch)
            {
                expected.AsSpan(at, Chunk).Clear();
                Assert.That(await Fs.PunchAsync(ino, at, Chunk, None), Is.EqualTo(FsError.None));
            }
            else
            {
                expected.AsSpan(at).Clear();
                Assert.That((await Fs.TruncateAsync(ino, at, None)).Error, Is.EqualTo(FsError.None));
                Assert.That((await Fs.TruncateAsync(ino, Mebibyte, None)).Error, Is.EqualTo(FsError.None));
            }

            if (change == Change.WriteAndSync)
                await SyncAsync();
            await FinishAsync(stall);
            await ReadInOrderAsync(ino, 2 * Chunk, Mebibyte, Chunk, expected);
        });
    }

    [Test]
    public async Task Reader_ThatWaitsWhileTheBlockIsFreedAndReused_DoesNotGetIt([Values] bool isRelocated)
    {
        ulong ino = await MakeFileAsync("f", Contents[..Mebibyte]);
        await RunAsync(Eager, async () =>
        {
            long offset = await DeviceOffsetAsync(ino, 3 * Chunk);
            var stall = await StartReadaheadAsync(ino);
            var reading = ReadAsync(ino, 3 * Chunk, 4096);
            var error = isRelocated
                ? await Node.RelocateAsync(ino, 3 * Chunk / Block)
                : await Fs.PunchAsync(ino, 3 * Chunk, Chunk, None);
            Assert.That(error, Is.EqualTo(FsError.None));
            await SyncAsync();

            // As another file would that gets the freed block.
            var foreign = AlignedBuffer.Create(4096);
            foreign.Span.Fill(9);
            Assert.That(await Data.WriteAsync(offset, foreign, None), Is.EqualTo(FsError.None));
            Assert.That(reading.IsCompleted, Is.False);
            await FinishAsync(stall);
            Assert.That(await reading, Is.EqualTo(isRelocated ? Contents[(3 * Chunk)..][..4096] : new byte[4096]));
        });
    }

    [Test]
    public async Task OfflineData_AheadOfTheReader_IsNeitherRecalledNorServed([Values] bool isReleasedFirst)
    {
        const int at = 4 * Chunk;
        ulong ino = await MakeFileAsync("f", Contents[..Mebibyte]);
        await RunAsync(Eager, async () =>
        {
            if (!isReleasedFirst)
                await FinishAsync(await StartReadaheadAsync(ino));
            Assert.That(await Fs.ReleaseAsync(ino, at, Chunk, await VersionAsync(ino), None), Is.EqualTo(FsError.None));
            await ReadInOrderAsync(ino, 0, at, Chunk);
            await Task.Delay(TimeSpan.FromMilliseconds(50), _time);
            Assert.That(Fs.ListWaiting(0, 0, 10), Is.Empty);
            Assert.That(await Fs.ReadAsync(ino, at, new byte[Chunk], false, None), Is.EqualTo((FsError.Offline, 0)));
        });
    }

    [Test]
    public async Task File_WithHolesAndBufferedBlocks_IsReadAheadAroundThem()
    {
        byte[] expected = Contents[..((6 * Mebibyte) + 100)];
        ulong ino = await MakeFileAsync("f", expected);
        await RunAsync(Eager, async () =>
        {
            var prng = new Prng(1);
            for (int i = 0; i < 10; i++)
            {
                (int at, int bytes) = (prng.NextInt32(1400) * 4096, (1 + prng.NextInt32(40)) * 4096);
                expected.AsSpan(at, bytes).Clear();
                Assert.That(await Fs.PunchAsync(ino, (ulong)at, (ulong)bytes, None), Is.EqualTo(FsError.None));
            }

            foreach (int at in (int[])[Mebibyte + 5000, (4 * Mebibyte) - 1])
            {
                expected.AsSpan(at, 2).Fill(7);
                await WriteAsync(ino, (ulong)at, expected[at..(at + 2)]);
            }

            await ReadInOrderAsync(ino, 0, expected.Length, 50_000, expected);
            Assert.That(Device.ReadCount, Is.LessThan(60), "126 reads, and one more for each partial block");
        });
    }

    [Test]
    public async Task DeviceError_DuringReadahead_FailsOnlyTheReadOfThatBlock()
    {
        const int bad = (2 * Mebibyte) + (5 * 4096);
        ulong ino = await MakeFileAsync("f", Contents[..(4 * Mebibyte)]);
        await RunAsync(Eager, async () =>
        {
            Device.BadOffset = await DeviceOffsetAsync(ino, bad);
            await ReadInOrderAsync(ino, 0, bad, 4096);
            Assert.That(await Fs.ReadAsync(ino, bad, new byte[4096], None), Is.EqualTo((FsError.Io, 0)));
            await ReadInOrderAsync(ino, bad + 4096, 4 * Mebibyte, 4096);
            Assert.That(Device.ReadCount, Is.LessThan(100));
        });
    }

    [Test]
    public async Task Unmount_WithReadaheadInFlight_WaitsForIt([Values] bool isIsolated)
    {
        ulong ino = await MakeFileAsync("f", Contents[..Mebibyte]);
        await RunAsync(Eager, async () =>
        {
            var stall = await StartReadaheadAsync(ino);
            var reading = Fs.ReadAsync(ino, 3 * Chunk, new byte[Chunk], None).AsTask();
            if (isIsolated)
                Fs.Isolate("test");
            var ending = isIsolated ? Node.DisposeAsync().AsTask() : Node.UnmountAsync();
            await Task.Delay(TimeSpan.FromSeconds(1), _time);
            Assert.That(ending.IsCompleted, Is.False);
            stall.SetResult();
            await ending;
            Assert.That((await reading).Error, Is.EqualTo(isIsolated ? FsError.Isolated : FsError.None));
            await StartAsync(time: _time);
        });
    }

    [Test]
    public async Task SmallFiles_OnASlowDevice_AreReadAheadOnlyInDirectoryOrder([Values] bool isInOrder)
    {
        var files = await MakeFilesAsync(1500, 4096);
        if (!isInOrder)
            files = [.. Enumerable.Range(0, 300).Select(i => files[i * 611 % files.Count])];
        await RunAsync(Standalone, async () =>
        {
            long start = _time.GetTimestamp();
            foreach (var (directory, nr) in files)
            {
                var (_, ino, _) = await Fs.LookupAsync(directory, Name($"f{nr}"), None);
                Assert.That((await ReadAsync(ino, 0, 4096)).AsSpan().SequenceEqual(Contents.AsSpan(nr, 4096)));
            }

            Assert.That(Device.ReadBytes, Is.EqualTo(files.Count * 4096));
            if (isInOrder)
                Assert.That(files.Count / _time.GetElapsedTime(start).TotalSeconds, Is.GreaterThan(8000));
        });
    }

    [Test]
    public async Task SmallFiles_InManyDirectories_AreReadInBatches([Values(50, 2000)] int latencyUs)
    {
        const int directoryCount = 100;
        var inos = new List<ulong>();
        for (int i = 0; i < directoryCount; i++)
        {
            ulong directory = await MakeDirectoryAsync($"d{i}");
            for (int nr = 0; nr < 12; nr++)
            {
                inos.Add(await CreateAsync($"f{nr}", directory));
                await WriteAsync(inos[^1], 0, Contents[(inos.Count - 1)..(inos.Count + 4095)]);
            }
        }

        await RunAsync(Standalone, async () =>
        {
            Device.Latency = TimeSpan.FromMicroseconds(latencyUs);
            for (int i = 0; i < inos.Count; i++)
            {
                var directory = await Fs.LookupAsync(Root, Name($"d{i / 12}"), None);
                _ = await Fs.LookupAsync(directory.Ino, Name($"f{i % 12}"), None);
                Assert.That((await ReadAsync(inos[i], 0, 4096)).AsSpan().SequenceEqual(Contents.AsSpan(i, 4096)));
            }

            Assert.That(Device.ReadBytes, Is.EqualTo(inos.Count * 4096));
            Assert.That(Device.ReadCount, Is.LessThan(3 * directoryCount));
        });
    }

    [Test]
    public async Task Headers_ReadInDirectoryOrder_DoNotReadWholeFiles()
    {
        var files = await MakeFilesAsync(40, 8 * Chunk);
        await RunAsync(Eager, async () =>
        {
            foreach (var (directory, nr) in files)
                _ = await ReadAsync((await Fs.LookupAsync(directory, Name($"f{nr}"), None)).Ino, 0, 512);
            Assert.That(Device.ReadBytes, Is.InRange(30 * Chunk, 40 * Chunk));
        });
    }

    [Test]
    public async Task InodeScan_OnASlowDevice_WaitsForFewOfItsLeaves()
    {
        var inos = new List<ulong>();
        for (int i = 0; i < 12_000; i++)
            inos.Add(await CreateAsync($"f{i}"));
        await RunAsync(Standalone, async () =>
        {
            long start = _time.GetTimestamp();
            foreach (ulong ino in inos)
                _ = await InodeAsync(ino);
            Assert.That(MetaDevice.ReadCount, Is.GreaterThan(40));
            Assert.That(_time.GetElapsedTime(start) / MetaDevice.Latency, Is.LessThan(MetaDevice.ReadCount / 3));
        });
    }

    [Test]
    public async Task Inode_InSeveralLogTrees_IsReadFromAllConcurrently()
    {
        ulong ino = await CreateAsync("f");
        for (int i = 0; i < 3; i++)
        {
            await RemountAsync();
            await SetXattrAsync(ino, "user.a", $"{i}");
        }

        await RunAsync(Standalone, async () =>
        {
            Node.Mount.Cache.DropClean();
            long start = _time.GetTimestamp();
            _ = await InodeAsync(ino);
            Assert.That(MetaDevice.ReadCount, Is.GreaterThan(4));
            Assert.That(_time.GetElapsedTime(start) / MetaDevice.Latency, Is.LessThan(3));
        });
    }

    [Test]
    public async Task UnalignedReads_ThatExhaustTheBounceBuffers_WaitForThem()
    {
        ulong ino = await MakeFileAsync("f", Contents[..(16 * Mebibyte)]);
        await RunAsync(new MountOptions(), async () =>
        {
            // Simulated time would not advance while a reader spins.
            await Task.WhenAll(Enumerable.Range(0, 3).Select(async i =>
            {
                int at = (i * 5 * Mebibyte) + 1;
                byte[] bytes = await ReadAsync(ino, (ulong)at, 5 * Mebibyte);
                Assert.That(bytes.AsSpan().SequenceEqual(Contents.AsSpan(at, 5 * Mebibyte)));
            }));
            Assert.That(Device.MaxInFlight, Is.InRange(128, 134));
        });
    }

    private Task RunAsync(MountOptions options, Func<Task> test) => SimulateAsync(
        async time =>
        {
            Device.Time = MetaDevice.Time = _time = time;
            try
            {
                await test();
            }
            finally
            {
                Device.Time = MetaDevice.Time = null;
            }
        },
        options);

    // The files of two directories have alternating inode numbers. Returns those of the first.
    private async Task<List<(ulong Directory, int Nr)>> MakeFilesAsync(int count, int length)
    {
        ulong[] directories = [await MakeDirectoryAsync("a"), await MakeDirectoryAsync("b")];
        for (int nr = 0; nr < count; nr++)
        {
            await WriteAsync(await CreateAsync($"f{nr}", directories[0]), 0, Contents[nr..(nr + length)]);
            if (nr % 10 == 0)
                await WriteAsync(await CreateAsync($"f{nr}", directories[1]), 0, [1]);
        }

        return [.. Enumerable.Range(0, count).Select(nr => (directories[0], nr))];
    }

    private async Task<long> DeviceOffsetAsync(ulong ino, ulong offset)
    {
        var extents = new List<DataExtent>();
        _ = await Fs.ListExtentsAsync(ino, offset, Block, extents, 1, None);
        return (long)(((extents[0].Blkno - extents[0].Start) * Block) + offset);
    }

    // Reads the first two chunks. The reads of the following ones stay in flight until the result is completed.
    private async Task<TaskCompletionSource> StartReadaheadAsync(ulong ino)
    {
        var stall = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await ReadInOrderAsync(ino, 0, Chunk, Chunk);
        Device.VectoredStall = stall.Task;
        await ReadInOrderAsync(ino, Chunk, 2 * Chunk, Chunk);
        Device.VectoredStall = Task.CompletedTask;
        Assert.That(Device.InFlight, Is.Positive);
        return stall;
    }

    private async Task FinishAsync(TaskCompletionSource stall)
    {
        _ = stall.TrySetResult();
        await Task.Delay(TimeSpan.FromMilliseconds(20), _time);
    }

    private async Task ReadInOrderAsync(ulong ino, int from, int end, int length, byte[]? expected = null)
    {
        var buffer = AlignedBuffer.Create(Math.Max(length, Mebibyte));
        for (int at = from; at < end; at += length)
        {
            int count = Math.Min(length, end - at);
            Assert.That(await Fs.ReadAsync(ino, (ulong)at, buffer[..count], None), Is.EqualTo((FsError.None, count)));
            Assert.That(buffer.Span[..count].SequenceEqual((expected ?? Contents).AsSpan(at, count)), $"at {at}");
        }
    }
}
