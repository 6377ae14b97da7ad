using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Engine.Tests.Mounting;

/// <summary>Changes of an inode, its xattrs and its name that happen together.</summary>
internal sealed class OneStepTests : MountedFixture
{
    [Test]
    public async Task Attributes_WithXattrs_ChangeTogetherOrNotAtAll()
    {
        ulong ino = await CreateAsync("f");
        await SetXattrAsync(ino, "user.old", "x");
        var before = await InodeAsync(ino);
        var changes = new AttributeChanges
        {
            Uid = 7,
            Xattrs = [new XattrChange(Name("user.old"), null), new XattrChange(Name("user.new"), Name("y"))],
            Version = before.Version,
        };
        var (error, item) = await Fs.SetAttributesAsync(ino, changes, None);
        Assert.That((error, item.Uid.Value), Is.EqualTo((FsError.None, 7U)));
        await CheckXattrsAsync(ino);
        changes = changes with { Uid = 8 };
        Assert.That((await Fs.SetAttributesAsync(ino, changes, None)).Error, Is.EqualTo(FsError.Stale));
        changes = new AttributeChanges { Uid = 8, Xattrs = [new XattrChange(Name("unknown.name"), [])] };
        Assert.That((await Fs.SetAttributesAsync(ino, changes, None)).Error, Is.EqualTo(FsError.Unsupported));
        Assert.That((await InodeAsync(ino)).Uid.Value, Is.EqualTo(7U));
    }

    [Test]
    public async Task Size_WithTimesAndXattrs_ChangesTogetherOrNotAtAll()
    {
        ulong ino = await CreateAsync("f");
        await SetXattrAsync(ino, "user.old", "x");
        _ = await Fs.WriteAsync(ino, 0, Random(10_000), false, false, None);
        var before = await InodeAsync(ino);
        var changes = new AttributeChanges
        {
            Mtime = before.Crtime,
            Xattrs = [new XattrChange(Name("user.old"), null), new XattrChange(Name("user.new"), Name("y"))],
            Version = before.Version - 1,
        };
        Assert.That((await Fs.TruncateAsync(ino, 5, changes, None)).Error, Is.EqualTo(FsError.Stale));
        Assert.That((await InodeAsync(ino)).Size.Value, Is.EqualTo(10_000UL));
        changes = changes with { Version = before.Version };
        Assert.That((await Fs.TruncateAsync(ino, 5, changes, None)).Error, Is.EqualTo(FsError.None));
        var after = await InodeAsync(ino);
        Assert.That((after.Size.Value, after.Mtime), Is.EqualTo((5UL, before.Crtime)));
        await CheckXattrsAsync(ino);
    }

    [Test]
    public async Task Rename_OntoAName_KeepsItsPositionAndRaisesItsVersion([Values] bool isExchange)
    {
        var before = await InodeAsync(await MakeFileAsync("name", Random(10)));
        ulong ino = await CreateAsync("f");
        var error = isExchange
            ? await Fs.ExchangeAsync(Root, Name("f"), Root, Name("name"), None)
            : await Fs.RenameAsync(Root, Name("f"), Root, Name("name"), false, None);
        Assert.That((error, (await Fs.GetParentAsync(ino, None)).Link.Pos), Is.EqualTo((FsError.None, 2UL)));
        Assert.That((await InodeAsync(ino)).Version.Value, Is.GreaterThan(before.Version.Value));
        Assert.That((await InodeAsync(Root)).NextReaddirPos.Value, Is.GreaterThan(4));
    }

    [Test]
    public async Task Rename_InPlaceOfAnotherName_TakesThatAway()
    {
        ulong ino = await CreateAsync("f");
        ulong replaced = await CreateAsync("name");
        var terms = new RenamePreconditions(ino, Replaced: Name("name"));
        _ = await CreateAsync("NAME");
        Assert.That(await TryRenameAsync(terms), Is.EqualTo(FsError.Exists), "both are there");
        await UnlinkAsync("NAME");
        Assert.That(await TryRenameAsync(terms), Is.EqualTo(FsError.None));
        Assert.That((await Fs.LookupAsync(Root, Name("NAME"), None)).Ino, Is.EqualTo(ino));
        Assert.That((await Fs.LookupAsync(Root, Name("name"), None)).Error, Is.EqualTo(FsError.NotFound));
        Assert.That((await Fs.GetAttributesAsync(replaced, None)).Item.Nlink.Value, Is.Zero);
        Assert.That((await InodeAsync(Root)).Size.Value, Is.EqualTo(4UL), "bytes of names");
    }

    private ValueTask<FsError> TryRenameAsync(RenamePreconditions terms) =>
        Fs.RenameAsync(Root, Name("f"), Root, Name("NAME"), false, None, terms);

    private async Task CheckXattrsAsync(ulong ino)
    {
        await RemountAsync();
        Assert.That((await Fs.GetXattrAsync(ino, Name("user.old"), None)).Error, Is.EqualTo(FsError.NoXattr));
        Assert.That((await Fs.GetXattrAsync(ino, Name("user.new"), None)).Value, Is.EqualTo(Name("y")));
    }
}
