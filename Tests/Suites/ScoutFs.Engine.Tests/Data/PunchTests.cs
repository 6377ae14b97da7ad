using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Engine.Tests.Data;

/// <summary>Holes and zeros that programs make in files.</summary>
internal sealed class PunchTests : MountedFixture
{
    [TestCase(0, 12_288, "3-5")]
    [TestCase(100, 50, "0-5")]
    [TestCase(100, 8092, "0-1 2-5")]
    [TestCase(4000, 9000, "0-1 3-5")]
    [TestCase(8192, 3000, "0-5")]
    [TestCase(12_288, 8000, "0-3")]
    [TestCase(12_388, 1_000_000, "0-4")]
    [TestCase(20_000, 500, "0-5")]
    [TestCase(500_000, 500, "0-5")]
    public async Task Punch_OfARange_FreesWholeBlocksAndClearsTheRest(int offset, int length, string extents)
    {
        byte[] contents = Random(20_100);
        ulong ino = await MakeFileAsync("file", contents);
        await SyncAsync();
        ulong version = await VersionAsync(ino);
        Assert.That(await Fs.PunchAsync(ino, (ulong)offset, (ulong)length, None), Is.EqualTo(FsError.None));
        int from = Math.Min(offset, contents.Length);
        contents.AsSpan(from, Math.Min(length, contents.Length - from)).Clear();
        Assert.That(await ContentsAsync(ino), Sequence.EqualTo(contents));
        Assert.That(await ExtentsAsync(ino), Is.EqualTo(extents));
        Assert.That(await VersionAsync(ino), Is.EqualTo(version + 1));
        await RemountAsync();
        Assert.That(await ContentsAsync(ino), Sequence.EqualTo(contents));
    }

    [Test]
    public async Task Punch_OfMoreExtentsThanATransactionTakes_GoesOn()
    {
        ulong ino = await CreateAsync("file");
        for (ulong block = 0; block < 200; block += 2)
            await WriteAsync(ino, block * Block, Random(4096));
        Assert.That(await Fs.PunchAsync(ino, 10, (199 * Block) - 20, None), Is.EqualTo(FsError.None));
        Assert.That((await InodeAsync(ino)).OnlineBlocks.Value, Is.EqualTo(2));
        byte[] contents = await ContentsAsync(ino);
        Assert.That(contents.AsSpan(10, contents.Length - 20).ContainsAnyExcept((byte)0), Is.False);
        Assert.That(contents[..10].Concat(contents[^10..]), Is.EqualTo(Random(4096)[..10].Concat(Random(4096)[^10..])));
    }

    [Test]
    public async Task Zero_OfARange_KeepsBlocksAllocatedAndGrowsTheFileWhenAsked()
    {
        ulong ino = await MakeFileAsync("file", Random(3 * 4096));
        Assert.That(await Fs.ZeroAsync(ino, 4096, 4 * Block, keepsSize: true, None), Is.EqualTo(FsError.None));
        Assert.That(await ExtentsAsync(ino), Is.EqualTo("0-1 1-5u"));
        Assert.That((await InodeAsync(ino)).Size.Value, Is.EqualTo(3 * Block));
        Assert.That(await Fs.ZeroAsync(ino, 4096, 4 * Block, keepsSize: false, None), Is.EqualTo(FsError.None));
        Assert.That(await ContentsAsync(ino), Sequence.EqualTo(Random(4096).Concat(new byte[4 * 4096])));
    }

    [Test]
    public async Task Punch_WithBadArguments_IsRefusedAndChangesNothing()
    {
        ulong ino = await MakeFileAsync("file", Random(5000));
        ulong directory = await MakeDirectoryAsync("d");
        var before = await InodeAsync(ino);
        Assert.That(await Fs.PunchAsync(ino, 5, 0, None), Is.EqualTo(FsError.None));
        Assert.That(await Fs.PunchAsync(ino, 5, ulong.MaxValue, None), Is.EqualTo(FsError.Invalid));
        Assert.That(await Fs.PunchAsync(ino, 5, long.MaxValue, None), Is.EqualTo(FsError.FileTooLarge));
        Assert.That(await Fs.PunchAsync(directory, 0, 5, None), Is.EqualTo(FsError.IsDirectory));
        Assert.That(await Fs.PunchAsync(1_000_000, 0, 5, None), Is.EqualTo(FsError.NotFound));
        Assert.That(await InodeAsync(ino), Is.EqualTo(before));
    }

    [Test]
    public async Task Punch_WhereContentsAreInTheArchive_WaitsForThem()
    {
        byte[] contents = Random(4 * 4096);
        ulong ino = await MakeFileAsync("file", contents);
        ulong version = await VersionAsync(ino);
        Assert.That(await Fs.ReleaseAsync(ino, 0, 4 * Block, version, None), Is.EqualTo(FsError.None));
        var punching = Fs.PunchAsync(ino, 0, Block, None).AsTask();
        Assert.That(SpinWait.SpinUntil(() => Fs.FindWaiting(ino, blocksWriters: true) != 0, 10_000), Is.True);
        Assert.That(Fs.ListWaiting(0, 0, 10).Single().Op, Is.EqualTo(DataWaitOp.Write));
        Assert.That((await Fs.StageAsync(ino, 0, contents, version, None)).Error, Is.EqualTo(FsError.None));
        Assert.That(await punching, Is.EqualTo(FsError.None));
        Assert.That(await ContentsAsync(ino), Sequence.EqualTo(new byte[4096].Concat(contents[4096..])));
    }
}
