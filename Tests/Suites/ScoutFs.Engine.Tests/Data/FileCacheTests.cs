using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Engine.Tests.Data;

/// <summary>What a node keeps of files that it has read, where the system may not.</summary>
internal sealed class FileCacheTests : MountedFixture
{
    private const int Piece = FileCache.PieceBytes;

    private static readonly MountOptions Caching = new()
    {
        FileCacheBytes = 1 << 20,
        ReadaheadLatency = TimeSpan.MaxValue,
    };

    private RecordingDevice Device => (RecordingDevice)Data;

    protected override async Task<(IBlockDevice Meta, IBlockDevice Data)> FormatAsync()
    {
        var (meta, data) = await base.FormatAsync();
        return (meta, new RecordingDevice(data));
    }

    [Test]
    public async Task SmallReads_OfAFile_TakeWholePiecesAndNoneAgain()
    {
        byte[] contents = Random((3 * Piece) + 1000);
        ulong ino = await MakeFileAsync("f", contents);
        await RemountAsync(Caching);
        Device.Reads.Clear();
        for (int round = 0; round < 3; round++)
        {
            for (int at = 0; at < contents.Length; at += 4000)
            {
                byte[] read = await ReadAsync(ino, (ulong)at, 4000);
                Assert.That(read, Is.EqualTo(contents.AsSpan(at, Math.Min(4000, contents.Length - at)).ToArray()));
            }

            // Every block once, and two for the read that shows that the file is read in order; in more transfers where
            // the file has more extents.
            Assert.That(Device.Reads.Sum(), Is.EqualTo((3 * Piece) + (3 * FormatConstants.SmallBlockBytes)));
            Assert.That(Device.Reads, Has.Count.InRange(5, 8));
        }
    }

    [Test]
    public async Task LargeRead_Repeated_NeedsNoDeviceUntilTheFileChanges()
    {
        byte[] contents = Random((3 * Piece) + 1000);
        ulong ino = await MakeFileAsync("f", contents);
        await RemountAsync(Caching);
        Assert.That(await ContentsAsync(ino), Sequence.EqualTo(contents));
        Device.Reads.Clear();
        Assert.That(await ContentsAsync(ino), Sequence.EqualTo(contents));
        Assert.That(Device.Reads, Is.Empty);

        for (int i = 0; i < 4; i++)
        {
            contents[i * Piece]++;
            await WriteAsync(ino, (ulong)(i * Piece), [contents[i * Piece]]);
            if (i % 2 == 0)
                await SyncAsync();
            Assert.That(await ContentsAsync(ino), Sequence.EqualTo(contents), $"write {i}");
            Assert.That(await ReadAsync(ino, (ulong)(i * Piece), 9), Is.EqualTo(contents.Skip(i * Piece).Take(9)));
        }

        Assert.That(await Fs.PunchAsync(ino, 0, Piece, None), Is.EqualTo(FsError.None));
        contents.AsSpan(0, Piece).Clear();
        Assert.That(await ContentsAsync(ino), Sequence.EqualTo(contents));
        Assert.That((await Fs.TruncateAsync(ino, 10, None)).Error, Is.EqualTo(FsError.None));
        Assert.That((await Fs.TruncateAsync(ino, Piece, None)).Error, Is.EqualTo(FsError.None));
        Assert.That(await ContentsAsync(ino), Is.All.Zero);
    }

    [Test]
    public async Task RandomReads_OfOnePlace_AreKeptWhenTheyComeBack()
    {
        ulong ino = await MakeFileAsync("f", Random(8 * Piece));
        await RemountAsync(Caching);
        Device.Reads.Clear();
        _ = await ReadAsync(ino, (5 * Piece) + 4096, 4096);
        Assert.That(Device.Reads, Is.EqualTo(new[] { 4096 }));
        _ = await ReadAsync(ino, (5 * Piece) + 16384, 4096);
        _ = await ReadAsync(ino, 5 * Piece, 4096);
        Assert.That(Device.Reads, Is.EqualTo(new[] { 4096, Piece }));
    }

    [Test]
    public async Task PinnedChunks_WhileTheFileAndTheCacheChange_KeepTheirBytes()
    {
        byte[] contents = Random((3 * Piece) + 1000);
        ulong ino = await MakeFileAsync("f", contents);
        await RemountAsync(Caching);
        _ = await ContentsAsync(ino);
        var pinned = new PinnedChunks();
        byte[] target = new byte[4 * Piece];
        for (int i = 0; i < 2; i++)
        {
            var read = await Fs.ReadAsync(ino, 9, target, true, None, pinned: pinned);
            Assert.That((read, pinned.Count), Is.EqualTo(((FsError.None, contents.Length - 9), 4)));
        }

        Assert.That(target.AsSpan().ContainsAnyExcept((byte)0), Is.False);
        await WriteAsync(ino, 0, target);
        _ = await ContentsAsync(ino);
        for (int i = 0; i < 5; i++)
            _ = await ContentsAsync(await MakeFileAsync($"g{i}", target));
        pinned.MoveTo(target);
        Assert.That(target.AsSpan().StartsWith(contents.AsSpan(9)));
    }

    [Test]
    public async Task CachedRead_Repeated_NeedsNoMountWideLockAndFailsAfterIsolation()
    {
        ulong ino = await MakeFileAsync("f", Random(Piece));
        await RemountAsync(Caching);
        _ = await ContentsAsync(ino);
        byte[] target = new byte[Piece];
        Task<(FsError, int)>? reading = null;
        var reader = new Thread(() => reading = Fs.ReadAsync(ino, 0, target, None).AsTask());
        lock (Node.Mount.Gate)
        {
            // Under the lock, so that no background work changes an item between the two reads.
            Assert.That(Fs.ReadAsync(ino, 0, target, None).AsTask().IsCompleted);
            reader.Start();
            Assert.That(reader.Join(TimeSpan.FromSeconds(20)));
        }

        Assert.That(await reading!, Is.EqualTo((FsError.None, Piece)));
        Fs.Isolate("test");
        Assert.That(await Fs.ReadAsync(ino, 0, target, None), Is.EqualTo((FsError.Isolated, 0)));
        await Node.DisposeAsync();
        await StartAsync();
    }

    [Test]
    public void Pieces_MoreThanFit_PushOutTheLeastRecentlyUsed()
    {
        using var cache = new FileCache(1 << 20);
        byte[] bytes = new byte[Piece];
        var first = new ContentState(1, 1, 1, Piece);
        cache.Keep(first, 0, bytes);
        for (ulong ino = 2; ino < 20; ino++)
        {
            cache.Keep(first with { Ino = ino }, 0, bytes);
            Assert.That(cache.TryRead(first, 0, bytes), Is.True);
        }

        Assert.That(cache.TryRead(first with { Ino = 2 }, 0, bytes), Is.False);
        Assert.That(cache.MemoryBytes, Is.EqualTo(1 << 20));
        Assert.That(cache.TryRead(first with { Version = 2 }, 0, bytes), Is.False);
        Assert.That(cache.MemoryBytes, Is.EqualTo((1 << 20) - Piece));
    }
}
