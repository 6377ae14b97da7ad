using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Engine.Tests.Inodes;

/// <summary>Changes that depend on what somebody has seen, and files that come with xattrs.</summary>
internal sealed class CreationOptionsTests : MountedFixture
{
    [Test]
    public async Task File_ThatIsCreatedWithXattrs_HasThem()
    {
        byte[] large = Random(3000);
        var terms = new CreationOptions(
            [new NewXattr(Name("user.small"), Name("x")), new NewXattr(Name("security.large"), large)], 0);
        var (error, ino) = await TryMakeAsync("f", terms);
        Assert.That(error, Is.EqualTo(FsError.None));
        await RemountAsync();
        Assert.That((await Fs.GetXattrAsync(ino, Name("user.small"), None)).Value, Is.EqualTo(Name("x")));
        Assert.That((await Fs.GetXattrAsync(ino, Name("security.large"), None)).Value, Is.EqualTo(large));
        await SetXattrAsync(ino, "user.next", "y");
        Assert.That((await Fs.ListXattrsAsync(ino, None)).Names, Has.Count.EqualTo(3));
    }

    [Test]
    public async Task Creation_InvalidXattr_CreatesNothing()
    {
        var terms = new CreationOptions([new NewXattr(Name("unknown.name"), [])], 0);
        Assert.That((await TryMakeAsync("f", terms)).Error, Is.EqualTo(FsError.Unsupported));
        Assert.That((await Fs.LookupAsync(Root, Name("f"), None)).Error, Is.EqualTo(FsError.NotFound));
    }

    [Test]
    public async Task Change_OfADirectoryThatGotANameSince_IsStale()
    {
        ulong pos = (await InodeAsync(Root)).NextReaddirPos;
        var terms = new CreationOptions([], pos);
        Assert.That((await TryMakeAsync("a", terms)).Error, Is.EqualTo(FsError.None));
        Assert.That((await TryMakeAsync("b", terms)).Error, Is.EqualTo(FsError.Stale));
        Assert.That(await TryRenameAsync("a", "b", new RenamePreconditions(Pos: pos)), Is.EqualTo(FsError.Stale));
        Assert.That(await TryRenameAsync("a", "b", new RenamePreconditions(Pos: pos + 1)), Is.EqualTo(FsError.None));
    }

    [Test]
    public async Task Rename_OfANameThatLeadsToAnotherInode_MovesNothing()
    {
        ulong ino = await CreateAsync("a");
        Assert.That(await TryRenameAsync("a", "b", new RenamePreconditions(ino + 1)), Is.EqualTo(FsError.NotFound));
        Assert.That(await TryRenameAsync("a", "b", new RenamePreconditions(ino)), Is.EqualTo(FsError.None));
    }

    [Test]
    public async Task Rename_ToADirectorysName_TakesThatOfAnEmptyOneWhereToldSo()
    {
        _ = await CreateAsync("f");
        ulong directory = await MakeDirectoryAsync("d");
        _ = await CreateAsync("x", directory);
        var terms = new RenamePreconditions(ReplacesDirectories: true);
        Assert.That(
            await Fs.RenameAsync(Root, Name("f"), Root, Name("d"), false, None, terms), Is.EqualTo(FsError.NotEmpty));
        await UnlinkAsync("x", directory);
        Assert.That(
            await Fs.RenameAsync(Root, Name("f"), Root, Name("d"), false, None), Is.EqualTo(FsError.IsDirectory));
        Assert.That(
            await Fs.RenameAsync(Root, Name("f"), Root, Name("d"), false, None, terms), Is.EqualTo(FsError.None));
        Assert.That((await InodeAsync(Root)).Nlink.Value, Is.EqualTo(2));
    }

    [Test]
    public async Task Name_ThatLeadsToAnotherInode_IsNotRemoved()
    {
        ulong ino = await CreateAsync("f");
        Assert.That(await Fs.UnlinkAsync(Root, Name("f"), false, None, ino + 1), Is.EqualTo(FsError.Stale));
        Assert.That(await Fs.UnlinkAsync(Root, Name("f"), false, None, ino), Is.EqualTo(FsError.None));
    }

    private ValueTask<FsError> TryRenameAsync(string name, string newName, RenamePreconditions terms) =>
        Fs.RenameAsync(Root, Name(name), Root, Name(newName), true, None, terms);

    private async Task<(FsError Error, ulong Ino)> TryMakeAsync(string name, CreationOptions terms)
    {
        var (error, ino, _, _) = await Fs.CreateInUseAsync(
            Root, Name(name), RegularMode, 0, default, new Creator(0, 0, Fs.Now), None, terms);
        if (error == FsError.None)
            Fs.Close(ino, hasNoLinks: false);
        return (error, ino);
    }
}
