using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Items;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Engine.Tests.Inodes;

/// <summary>Whoever remembers where paths of directories lead hears when that may have changed.</summary>
internal sealed class PathStampTests : MountedFixture
{
    [Test]
    public async Task PathStamp_WhenFilesComeAndGo_StaysTheSame()
    {
        ulong directory = await MakeDirectoryAsync("d");
        long stamp = Fs.PathStamp;
        ulong ino = await CreateAsync("a", directory);
        await SetXattrAsync(ino, "user.x", "y");
        _ = await Fs.RenameAsync(directory, Name("a"), Root, Name("b"), false, None);
        await UnlinkAsync("b");
        _ = await MakeDirectoryAsync("e");
        Assert.That(Fs.PathStamp, Is.EqualTo(stamp));
    }

    [Test]
    public async Task PathStamp_WhenADirectoryMovesOrGoesOrGetsAnXattr_Changes()
    {
        ulong directory = await MakeDirectoryAsync("d");
        long stamp = Fs.PathStamp;
        await SetXattrAsync(directory, "user.x", "y");
        Assert.That(Fs.PathStamp, Is.GreaterThan(stamp));
        stamp = Fs.PathStamp;
        _ = await Fs.RenameAsync(Root, Name("d"), Root, Name("e"), false, None);
        Assert.That(Fs.PathStamp, Is.GreaterThan(stamp));
        stamp = Fs.PathStamp;
        Assert.That(await Fs.UnlinkAsync(Root, Name("e"), isRmdir: true, None), Is.EqualTo(FsError.None));
        Assert.That(Fs.PathStamp, Is.GreaterThan(stamp));
    }

    [Test]
    public void PathStamp_WhenWhatIsKnownIsGivenUpForAnotherMount_Changes()
    {
        var items = new ItemCache(new Counters());
        items.Invalidate(Keys.Inode(1), Keys.Inode(2));
        Assert.That(items.PathStamp, Is.EqualTo(1));
    }
}
