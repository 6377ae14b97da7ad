using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing;
using ScoutFs.Testing.Nodes;
using ScoutFs.Testing.Sizes;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Engine.Tests.Data;

/// <summary>Large files get few extents, whatever other files do.</summary>
internal sealed class ContiguityTests : MountedFixture
{
    private const ulong MiB = 1 << 20;
    private static readonly byte[] Piece = new byte[MiB];

    [Test]
    public async Task Appends_ToFilesByTurns_StayContiguousAcrossCommits()
    {
        ulong[] files = [await CreateAsync("a"), await CreateAsync("b"), await CreateAsync("c")];
        for (ulong at = 0; at < 160; at++)
        {
            foreach (ulong ino in files)
                await WriteAsync(ino, at * MiB, Piece);
            if (at % 16 != 15)
                continue;
            _ = await MakeFileAsync($"small{at}", Random(4096));
            await SyncAsync();
        }

        foreach (ulong ino in files)
            Assert.That(await CountExtentsAsync(ino), Is.LessThanOrEqualTo(7));
    }

    // More than the leader grants at a time.
    [Test]
    [Category(TestCategories.Large)]
    public async Task Appends_OfEightFilesOfOneGiB_MakeAtMostSixteenExtentsEach()
    {
        var files = new List<ulong>();
        for (int i = 0; i < 8; i++)
            files.Add(await CreateAsync($"f{i}"));
        for (ulong at = 0; at < 1024; at++)
        {
            foreach (ulong ino in files)
                await WriteAsync(ino, at * MiB, Piece);
        }

        foreach (ulong ino in files)
            Assert.That(await CountExtentsAsync(ino), Is.LessThanOrEqualTo(16));
    }

    [Test]
    public async Task Appends_ToHundredsOfFilesByTurns_StayContiguous()
    {
        byte[] piece = new byte[64 << 10];
        var files = new List<ulong>();
        for (int i = 0; i < 200; i++)
            files.Add(await CreateAsync($"f{i}"));
        for (ulong at = 0; at < 2 * MiB; at += (ulong)piece.Length)
        {
            foreach (ulong ino in files)
                await WriteAsync(ino, at, piece);
        }

        foreach (ulong ino in files)
            Assert.That(await CountExtentsAsync(ino), Is.LessThanOrEqualTo(6));
    }

    [Test]
    public async Task Writes_OutOfOrderAfterTheSizeIsSet_MakeOneExtent([Values] bool allocatesFirst)
    {
        ulong[] files = [await CreateAsync("a"), await CreateAsync("b")];
        foreach (ulong ino in files)
            Assert.That((await Fs.TruncateAsync(ino, 64 * MiB, None)).Error, Is.EqualTo(FsError.None));
        for (ulong turn = 0; turn < 64; turn++)
        {
            foreach (ulong ino in files)
            {
                ulong offset = (turn ^ 7) * MiB;
                if (allocatesFirst)
                    Assert.That(await Fs.FallocateAsync(ino, offset, MiB, true, None), Is.EqualTo(FsError.None));
                await WriteAsync(ino, offset, Piece);
            }

            if (turn % 20 == 3)
                await SyncAsync();
        }

        foreach (ulong ino in files)
            Assert.That(await CountExtentsAsync(ino), Is.EqualTo(1));
    }

    [Test]
    public async Task Blocks_SetAsideForOneFile_GoToAnotherBeforeTheVolumeIsFull()
    {
        ulong sparse = await CreateAsync("sparse");
        Assert.That((await Fs.TruncateAsync(sparse, 1024 * MiB, None)).Error, Is.EqualTo(FsError.None));
        await WriteAsync(sparse, 0, Piece);
        Assert.That(Node.Mount.Transaction.DataSpace.ExtentCount, Is.EqualTo(2), "The pool and one window.");
        var (_, counts) = await Fs.StatFsAsync(None);

        var error = await Fs.FallocateAsync(await CreateAsync("rest"), 0, counts.FreeDataBlocks * Block, false, None);

        Assert.That(error, Is.EqualTo(FsError.None));
    }

    // Each skipped range splits a window, and a commit must reserve metadata blocks for every part.
    [Test]
    public async Task ScatteredWrites_ToManyLargeFiles_LeaveFewExtentsInMemoryAfterACommit()
    {
        byte[] block = new byte[Block];
        ulong ino = 0;
        for (int file = 0; file < 16; file++)
        {
            ino = await CreateAsync($"f{file}");
            Assert.That((await Fs.TruncateAsync(ino, 16 * MiB, None)).Error, Is.EqualTo(FsError.None));
            for (ulong i = 1; i <= 40; i++)
                await WriteAsync(ino, i * 100 * Block, block);
        }

        await SyncAsync();
        await WriteAsync(ino, 0, block);

        Assert.That(Node.Mount.Transaction.DataSpace.ExtentCount, Is.InRange(2, 70));
    }

    protected override async Task<(IBlockDevice Meta, IBlockDevice Data)> FormatAsync()
    {
        var meta = new MemoryBlockDevice("meta", 12L << 30);
        var data = new HollowDevice("data", 16L << 30);
        await TestNode.FormatAsync(meta, data);
        return (meta, data);
    }

    private async Task<int> CountExtentsAsync(ulong ino)
    {
        var extents = new List<DataExtent>();
        Assert.That(
            await Fs.ListExtentsAsync(ino, 0, ulong.MaxValue, extents, 1000, None), Is.EqualTo((FsError.None, true)));
        return extents.Count(static extent => extent.IsOnline);
    }
}
