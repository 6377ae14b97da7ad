using System;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Engine.Tests.Data;

/// <summary>How contents come from buffers and the device into whatever memory the caller has.</summary>
internal sealed class FileReadTests : MountedFixture
{
    private const int FileBytes = (40 * 4096) + 1000;

    private RecordingDevice Device => (RecordingDevice)Data;

    protected override async Task<(IBlockDevice Meta, IBlockDevice Data)> FormatAsync()
    {
        var (meta, data) = await base.FormatAsync();
        return (meta, new RecordingDevice(data));
    }

    [TestCase(0)]
    [TestCase(512)]
    [TestCase(1)]
    public async Task Read_AnyRangeIntoAnyMemory_GivesTheContents(int skewBytes)
    {
        byte[] contents = Random(FileBytes);
        ulong ino = await CreateAsync("f");

        // Alternating with another file: each written piece is an extent of its own.
        ulong other = await CreateAsync("other");
        for (int at = 0; at < FileBytes; at += 5 * 4096)
        {
            await WriteAsync(ino, (ulong)at, contents[at..Math.Min(FileBytes, at + (5 * 4096))]);
            await WriteAsync(other, (ulong)at, new byte[4096]);
        }

        var error = await Fs.FallocateAsync(ino, 60 * Block, 10 * Block, keepsSize: true, None);
        Assert.That(error, Is.EqualTo(FsError.None));
        await RemountAsync();

        // Some blocks are newer in memory than on the device.
        foreach (int at in new[] { 4096 * 3, (4096 * 11) + 100, 4096 * 40 })
        {
            byte[] change = Random(500, (ulong)at);
            change.CopyTo(contents, at);
            await WriteAsync(ino, (ulong)at, change);
        }

        var prng = new Prng(7);
        var memory = AlignedBuffer.Create(64 * 4096);
        for (int round = 0; round < 400; round++)
        {
            int unit = round % 2 == 0 ? 4096 : 1;
            int offset = prng.NextInt32(FileBytes / unit) * unit;
            int length = Math.Max(1, prng.NextInt32((50 * 4096) / unit) * unit);
            var target = memory.Slice(skewBytes, length);
            memory.Span.Fill(0xee);
            (error, int read) = await Fs.ReadAsync(ino, (ulong)offset, target, None);
            Assert.That((error, read), Is.EqualTo((FsError.None, Math.Min(length, FileBytes - offset))));
            Assert.That(target.Span[..read].SequenceEqual(contents.AsSpan(offset, read)), $"{offset}, {length}");
            Assert.That(memory.Span[..skewBytes].ContainsAnyExcept((byte)0xee), Is.False);
            Assert.That(memory.Span[(skewBytes + length)..].ContainsAnyExcept((byte)0xee), Is.False);
        }
    }

    [Test]
    public async Task Read_AlignedMemory_TakesOneTransferOfAllBlocks()
    {
        ulong ino = await MakeFileAsync("f", Random((1 << 20) - 100));
        await SimulateAsync(async _ =>
        {
            // The first large read of a mount probes the latency.
            foreach (int[] transfers in (int[][])[[4096, (1 << 20) - 4096], [1 << 20]])
            {
                var target = AlignedBuffer.Create(1 << 20);
                Device.Reads.Clear();
                Assert.That(await Fs.ReadAsync(ino, 0, target, None), Is.EqualTo((FsError.None, (1 << 20) - 100)));
                Assert.That(Device.Reads, Is.EqualTo(transfers));

                // The device may hold anything there.
                Assert.That(target.Span[^100..].ContainsAnyExcept((byte)0), Is.False);
            }
        });
    }

    [Test]
    public async Task Read_SeveralExtents_AreUnderWayTogether()
    {
        ulong ino = await CreateAsync("f");
        ulong other = await CreateAsync("other");
        for (ulong at = 0; at < 4; at++)
        {
            await WriteAsync(ino, at * Block, Random(4096, at));
            await WriteAsync(other, at * Block, new byte[4096]);
        }

        await RemountAsync();
        var target = AlignedBuffer.Create(4 * 4096);
        Device.Reads.Clear();
        Assert.That(await Fs.ReadAsync(ino, 0, target, None), Is.EqualTo((FsError.None, 4 * 4096)));
        Assert.That(Device.Reads, Has.Count.GreaterThan(1));
        Device.Hold = Device.Reads.Count;
        var reading = Fs.ReadAsync(ino, 0, target, None).AsTask();
        Assert.That(await reading.WaitAsync(TimeSpan.FromSeconds(20)), Is.EqualTo((FsError.None, 4 * 4096)));
        Device.Hold = 0;
    }

    [Test]
    public async Task Read_SameFileTwice_IsUnderWayTogether()
    {
        ulong ino = await MakeFileAsync("f", Random(2 * 4096));
        await RemountAsync();
        _ = await InodeAsync(ino);
        Device.Hold = 2;
        var target = AlignedBuffer.Create(2 * 4096);
        var readings = new[]
        {
            Fs.ReadAsync(ino, 0, target[..4096], None).AsTask(),
            Fs.ReadAsync(ino, 4096, target[4096..], None).AsTask(),
        };
        foreach (var reading in readings)
            Assert.That(await reading.WaitAsync(TimeSpan.FromSeconds(20)), Is.EqualTo((FsError.None, 4096)));
        Device.Hold = 0;
    }

    [Test]
    public async Task Read_WhoseLockIsWantedElsewhere_KeepsItUntilItEnds()
    {
        ulong ino = await MakeFileAsync("f", Random(4096));
        await RemountAsync();
        _ = await InodeAsync(ino);
        Device.Hold = int.MaxValue;
        var reading = Fs.ReadAsync(ino, 0, AlignedBuffer.Create(4096), None).AsTask();
        ClusterLock? held;
        lock (Node.Mount.Gate)
            Assert.That(Node.Mount.Locks.TryFind(LockRange.Covering(Keys.Inode(ino)), LockMode.Read, out held));
        var invalidation = Node.Mount.InvalidateAsync(held!, LockMode.Read, LockMode.Null).AsTask();
        Assert.That(invalidation.IsCompleted, Is.False, "its blocks may be given to another file after this");
        Device.Release();
        await invalidation.WaitAsync(TimeSpan.FromSeconds(20));
        Assert.That(await reading, Is.EqualTo((FsError.None, 4096)));
    }

    [Test]
    public async Task Read_Error_ComesWhenNothingIsUnderWay()
    {
        ulong ino = await CreateAsync("f");
        ulong other = await CreateAsync("other");
        for (ulong at = 0; at < 40; at++)
        {
            await WriteAsync(ino, at * Block, Random(4096, at));
            await WriteAsync(other, at * Block, new byte[4096]);
        }

        await RemountAsync();
        Device.Error = FsError.Io;
        var (error, read) = await Fs.ReadAsync(ino, 0, AlignedBuffer.Create(40 * 4096), None);
        Assert.That((error, read), Is.EqualTo((FsError.Io, 0)));
        Assert.That(Device.UnderWay, Is.Zero);
        Device.Error = FsError.None;
        Assert.That(await ReadAsync(ino, 0, 4096), Sequence.EqualTo(Random(4096, 0)));
    }

    [Test]
    [NonParallelizable]
    public async Task Read_BufferedOrOnDevice_AllocatesNothing()
    {
        ulong ino = await MakeFileAsync("f", Random(1 << 20));
        var target = AlignedBuffer.Create(1 << 20);
        Assert.That(MeasureReads(ino, target[..4096]), Is.Zero, "buffered");
        await RemountAsync();
        Device.IsRecording = false;
        Assert.That(MeasureReads(ino, target[..4096]), Is.Zero, "4 KiB of the device");
        Assert.That(MeasureReads(ino, target), Is.Zero, "1 MiB of the device");
        Assert.That(MeasureReads(ino, target.Slice(1, 5000)), Is.Zero, "through a buffer");
    }

    private long MeasureReads(ulong ino, Memory<byte> target)
    {
        long allocated = 0;
        for (int round = 0; round < 100; round++)
        {
            long before = GC.GetAllocatedBytesForCurrentThread();
            var reading = Fs.ReadAsync(ino, 0, target, None);
            bool isDone = reading.IsCompletedSuccessfully;
            allocated = GC.GetAllocatedBytesForCurrentThread() - before;

            // The first needs metadata, which may come later.
            if (!isDone)
                SpinWait.SpinUntil(() => reading.IsCompleted);
        }

        return allocated;
    }
}
