using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Engine.Tests.Data;

/// <summary>Trimming frees what a write can have preallocated, and nothing else.</summary>
public sealed class TrimTests : MountedFixture
{
    private static readonly byte[] Contents = Random((8 * 4096) - 100);

    [Test]
    public async Task Trim_RunOfSeveralExtents_FreesItAndKeepsVersionAndTimes()
    {
        ulong ino = await MakeFileAsync("f", Contents);
        await AllocateAsync(ino, 12, 16);
        await AllocateAsync(ino, 8, 12);
        var before = await InodeAsync(ino);

        Assert.That(await Fs.TrimAsync(ino, isDryRun: true, None), Is.EqualTo((FsError.None, 8UL)));
        Assert.That(await Fs.TrimAsync(ino, isDryRun: false, None), Is.EqualTo((FsError.None, 8UL)));

        await RemountAsync();
        var after = await InodeAsync(ino);
        Assert.That(await ExtentsAsync(ino), Does.EndWith("-8"));
        Assert.That((after.DataVersion, after.DataSeq), Is.EqualTo((before.DataVersion, before.DataSeq)));
        Assert.That((after.Atime, after.Mtime, after.Ctime), Is.EqualTo((before.Atime, before.Mtime, before.Ctime)));
        Assert.That(await ContentsAsync(ino), Sequence.EqualTo(Contents));
    }

    [TestCase(8U, 8U, 17U, Description = "longer than the file")]
    [TestCase(8U, 10U, 12U, Description = "after a gap")]
    [TestCase(10U, 8U, 12U, Description = "across EOF")]
    [TestCase(10U, 8U, 10U, Description = "inside the file")]
    [TestCase(10U, 10U, 12U, Description = "after a hole")]
    [TestCase(0U, 0U, 1U, Description = "in an empty file")]
    public async Task Trim_RequestedSpace_Stays(uint sizeBlocks, uint first, uint end)
    {
        ulong ino = await MakeFileAsync("f", Contents);
        Assert.That((await Fs.TruncateAsync(ino, sizeBlocks * Block, None)).Error, Is.Default);
        await AllocateAsync(ino, first, end);
        string extents = await ExtentsAsync(ino);

        Assert.That(await Fs.TrimAsync(ino, isDryRun: false, None), Is.EqualTo((FsError.None, 0UL)));
        Assert.That(await ExtentsAsync(ino), Is.EqualTo(extents));
    }

    private async Task AllocateAsync(ulong ino, ulong first, ulong end) => Assert.That(
        await Fs.FallocateAsync(ino, first * Block, (end - first) * Block, keepsSize: true, None), Is.Default);
}
