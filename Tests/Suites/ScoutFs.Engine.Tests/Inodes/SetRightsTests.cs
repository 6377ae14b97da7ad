using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Engine.Tests.Inodes;

/// <summary>Owner, group, mode and xattrs that change in one step.</summary>
internal sealed class SetRightsTests : MountedFixture
{
    [Test]
    public async Task Rights_ThatAreSet_ReplaceTheOldOnes()
    {
        ulong ino = await CreateAsync("f");
        await SetXattrAsync(ino, "security.old", "x");
        await SetXattrAsync(ino, "security.kept", "x");
        byte[] large = Random(3000);
        var rights = new InodeRights(
            5, 6, FileModeOf(0x1c0),
            [
                new XattrChange(Name("security.old"), null), new XattrChange(Name("security.none"), null),
                new XattrChange(Name("security.new"), large),
            ]);
        Assert.That(await Fs.SetRightsAsync(ino, await InodeAsync(ino), rights, None), Is.EqualTo(FsError.None));
        await RemountAsync();
        var item = await InodeAsync(ino);
        Assert.That((item.Uid.Value, item.Gid.Value, item.Mode.Value), Is.EqualTo((5U, 6U, FileModeOf(0x1c0))));
        Assert.That((await Fs.GetXattrAsync(ino, Name("security.new"), None)).Value, Is.EqualTo(large));
        Assert.That((await Fs.ListXattrsAsync(ino, None)).Names, Has.Count.EqualTo(2));

        // Again, shorter.
        rights = rights with { Xattrs = [new XattrChange(Name("security.new"), Name("y"))] };
        Assert.That(await Fs.SetRightsAsync(ino, item, rights, None), Is.EqualTo(FsError.None));
        Assert.That((await Fs.GetXattrAsync(ino, Name("security.new"), None)).Value, Is.EqualTo(Name("y")));
    }

    [Test]
    public async Task Rights_ThatSomebodyElseHasChanged_StayAsTheyAre()
    {
        ulong ino = await CreateAsync("f");
        var before = await InodeAsync(ino);
        _ = await Fs.SetAttributesAsync(ino, new AttributeChanges { Permissions = 0x180 }, None);
        var rights = new InodeRights(5, 6, RegularMode, [new XattrChange(Name("security.new"), Name("x"))]);
        Assert.That(await Fs.SetRightsAsync(ino, before, rights, None), Is.EqualTo(FsError.Stale));
        Assert.That((await InodeAsync(ino)).Mode.Value, Is.EqualTo(FileModeOf(0x180)));
        Assert.That((await Fs.ListXattrsAsync(ino, None)).Names, Is.Empty);
    }

    private static uint FileModeOf(uint permissions) => (RegularMode & ~0x1ffU) | permissions;
}
