using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Engine.Tests.Data;

/// <summary>Changes of extents when the item cache has them all, but not the unused keys right behind each.</summary>
internal sealed class PartlyCachedExtentsTests : MountedFixture
{
    [Test]
    public async Task Truncate_OfAFileWithHoles_FreesEverything()
    {
        ulong ino = await MakeScatteredAsync();
        Assert.That((await Fs.TruncateAsync(ino, 0, None)).Error, Is.EqualTo(FsError.None));
        Assert.That(await ExtentsAsync(ino), Is.Empty);
    }

    [Test]
    public async Task Punch_OfNeighbours_LeavesTheRest()
    {
        ulong ino = await MakeScatteredAsync();
        Assert.That(await Fs.PunchAsync(ino, 0, 3 * Block, None), Is.EqualTo(FsError.None));
        Assert.That(await ExtentsAsync(ino), Is.EqualTo("4-5"));
    }

    [Test]
    public async Task Release_OfNeighbours_MakesThemOffline()
    {
        ulong ino = await MakeScatteredAsync();
        ulong version = await VersionAsync(ino);
        Assert.That(await Fs.ReleaseAsync(ino, 0, 3 * Block, version, None), Is.EqualTo(FsError.None));
        Assert.That(await ExtentsAsync(ino), Is.EqualTo("0-3o 4-5"));
    }

    // Blocks 0, 1, 2 and 4, each an extent: they are written from behind.
    private async Task<ulong> MakeScatteredAsync()
    {
        ulong[] blocks = [4, 2, 1, 0];
        ulong ino = await CreateAsync("f");
        foreach (ulong block in blocks)
            await WriteAsync(ino, block * Block, Random((int)Block));
        await SyncAsync();
        Assert.That(await ExtentsAsync(ino), Is.EqualTo("0-1 1-2 2-3 4-5"));
        foreach (ulong block in blocks)
            await Node.ForgetGapAsync(Keys.DataExtent(ino, block, 1), Keys.DataExtent(ino, block + 1, 0));
        return ino;
    }
}
