using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Driver.WinFsp.Contents;
using ScoutFs.Driver.WinFsp.Handles;
using ScoutFs.Driver.WinFsp.Opens;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Tests.WinFsp;

/// <summary>Deleting and renaming.</summary>
internal sealed class WinFspRemovingTests : WinFspFixture
{
    [Test]
    public async Task File_ThatIsDeleted_GoesWithItsLastHandle()
    {
        var file = await MakeAsync(@"\f");
        Assert.That(await Windows.Closer.MarkForDeletionAsync(file, None), Is.EqualTo(NtStatus.Success));
        Assert.That(await ExistsAsync(@"\f"), Is.EqualTo(NtStatus.Success));
        await CloseAsync(file, CleanupTasks.Delete);
        Assert.That(await ExistsAsync(@"\f"), Is.EqualTo(NtStatus.ObjectNameNotFound));
    }

    [Test]
    public async Task Directory_WithEntries_IsNotDeleted()
    {
        await MakeClosedAsync(@"\d", OpenOptions.IsDirectory);
        await MakeClosedAsync(@"\d\f");
        Assert.That(await DeleteAsync(@"\d"), Is.EqualTo(NtStatus.DirectoryNotEmpty));

        // Programs that open it to be deleted on close are not asked before.
        string failed = "";
        Windows.Events.DeletionFailed = (path, status) => failed = $"{path} {status}";
        await CloseAsync(await OpenAsync(@"\d"), CleanupTasks.Delete);
        Assert.That(failed, Is.EqualTo(@"\d DirectoryNotEmpty"));
        Assert.That(await DeleteAsync(@"\d\f"), Is.EqualTo(NtStatus.Success));
        Assert.That(await DeleteAsync(@"\d"), Is.EqualTo(NtStatus.Success));
        Assert.That(await ListAsync(@"\"), Is.Empty);
    }

    [Test]
    public async Task Name_ThatLeadsToAnotherFileNow_IsNotDeleted()
    {
        var file = await MakeAsync(@"\f");
        await UnlinkAsync("f");
        ulong other = await CreateAsync("f");
        string failed = "";
        Windows.Events.DeletionFailed = (path, _) => failed = path;
        await CloseAsync(file, CleanupTasks.Delete);
        Assert.That(failed, Is.EqualTo(@"\f"));
        Assert.That((await FactsAsync(@"\f")).Ino, Is.EqualTo(other));
    }

    [Test]
    public async Task File_ThatIsDeletedWhileOthersHaveItOpen_LeavesItsName()
    {
        // As with POSIX semantics: the handle that asked is closed, others go on.
        var reader = await MakeAsync(@"\f");
        _ = await Windows.Contents.WriteAsync(reader, 0, Random(100), WriteMode.None, None);
        await CloseAsync(await OpenAsync(@"\f"), CleanupTasks.Delete);
        var next = await MakeAsync(@"\f");
        Assert.That(next.Ino, Is.Not.EqualTo(reader.Ino));
        byte[] read = new byte[100];
        Assert.That((await Windows.Contents.ReadAsync(reader, 0, read, None)).Value, Is.EqualTo(100));
        Assert.That(read, Is.EqualTo(Random(100)));
        await CloseAsync(reader);
        await CloseAsync(next);
    }

    [Test]
    public async Task File_UnderRetention_CannotBeDeletedOrRenamed()
    {
        var file = await MakeAsync(@"\f");
        _ = await Fs.RestoreAsync(file.Ino, new ArchiveAttributes { IsRetained = true }, None);
        Assert.That(await Windows.Closer.MarkForDeletionAsync(file, None), Is.EqualTo(NtStatus.CannotDelete));
        Assert.That(
            await Windows.Renamer.RenameAsync(file, @"\g", false, None), Is.EqualTo(NtStatus.CannotDelete));
        Assert.That(
            (await Windows.Contents.WriteAsync(file, 0, new byte[1], WriteMode.None, None)).Status,
            Is.EqualTo(NtStatus.AccessDenied));
        _ = await Fs.RestoreAsync(file.Ino, new ArchiveAttributes { IsRetained = false }, None);
        await CloseAsync(file);
    }

    [Test]
    public async Task Rename_ToAFreeName_MovesTheFile()
    {
        await MakeClosedAsync(@"\d", OpenOptions.IsDirectory);
        await MakeClosedAsync(@"\f");
        Assert.That(await RenameAsync(@"\f", @"\D\g"), Is.EqualTo(NtStatus.Success));
        Assert.That(await ExistsAsync(@"\f"), Is.EqualTo(NtStatus.ObjectNameNotFound));
        Assert.That(await ListAsync(@"\d"), Is.EqualTo(new[] { ".", "..", "g" }));
        Assert.That(await RenameAsync(@"\d", @"\d\e"), Is.EqualTo(NtStatus.InvalidParameter));
        Assert.That(await RenameAsync(@"\d\g", @"\x\g"), Is.EqualTo(NtStatus.ObjectPathNotFound));
    }

    [Test]
    public async Task Rename_ToAnotherCase_ChangesTheSpelling()
    {
        await MakeClosedAsync(@"\name");
        Assert.That(await RenameAsync(@"\name", @"\NAME"), Is.EqualTo(NtStatus.Success));
        Assert.That(await ListAsync(@"\"), Is.EqualTo(new[] { "NAME" }));
        Assert.That(await RenameAsync(@"\name", @"\NAME"), Is.EqualTo(NtStatus.Success), "to itself");
    }

    [Test]
    public async Task Rename_ToATakenName_ReplacesAFileAlone()
    {
        ulong ino = (await FactsOfNewAsync(@"\f")).Ino;
        ulong victim = (await FactsOfNewAsync(@"\Taken")).Ino;
        await MakeClosedAsync(@"\d", OpenOptions.IsDirectory);
        Assert.That(await RenameAsync(@"\f", @"\TAKEN"), Is.EqualTo(NtStatus.ObjectNameCollision));
        Assert.That(await RenameAsync(@"\f", @"\d", replaces: true), Is.EqualTo(NtStatus.AccessDenied));
        Assert.That(await RenameAsync(@"\d", @"\f", replaces: true), Is.EqualTo(NtStatus.AccessDenied));

        // Whatever its case, and although somebody has it open.
        var open = await OpenAsync(@"\taken");
        Assert.That(await RenameAsync(@"\f", @"\TAKEN", replaces: true), Is.EqualTo(NtStatus.Success));
        Assert.That(await ListAsync(@"\"), Is.EquivalentTo(new[] { "d", "TAKEN" }));
        Assert.That((await FactsAsync(@"\taken")).Ino, Is.EqualTo(ino));
        Assert.That((await FactsAsync(open)).Ino, Is.EqualTo(victim));
        await CloseAsync(open);
        await DrainAsync();
        Assert.That((await Fs.GetAttributesAsync(victim, None)).Error, Is.EqualTo(FsError.NotFound));
    }

    [Test]
    public async Task Rename_OfOneNameToAnotherOfTheSameFile_LeavesTheOther()
    {
        ulong ino = await CreateAsync("a");
        _ = await Fs.LinkAsync(ino, Root, Name("b"), false, None);
        Assert.That(await RenameAsync(@"\a", @"\b", replaces: true), Is.EqualTo(NtStatus.Success));
        Assert.That(await ListAsync(@"\"), Is.EqualTo(new[] { "b" }));
        Assert.That((await InodeAsync(ino)).Nlink.Value, Is.EqualTo(1));
    }

    [Test]
    public async Task Rename_OfTwoLinksOverEachOtherConcurrently_KeepsTheFile()
    {
        ulong ino = await CreateAsync("a");
        _ = await Fs.LinkAsync(ino, Root, Name("b"), false, None);
        var (a, b) = (await OpenAsync(@"\a"), await OpenAsync(@"\b"));

        // Both find their target before either can change anything.
        Assert.That(await Node.Mount.FreezeAsync(), Is.EqualTo(FsError.None));
        var renames = Task.WhenAll(
            Windows.Renamer.RenameAsync(a, @"\b", true, None).AsTask(),
            Windows.Renamer.RenameAsync(b, @"\a", true, None).AsTask());
        Node.Mount.Thaw();

        Assert.That(await renames, Is.All.EqualTo(NtStatus.Success));
        Assert.That((await InodeAsync(ino)).Nlink.Value, Is.EqualTo(1));
        await CloseAsync(a);
        await CloseAsync(b);
        Assert.That(await ListAsync(@"\"), Has.Count.EqualTo(1));
    }

    [Test]
    public async Task File_ThatWasRenamedWhileOpen_IsDeletedUnderItsNewName()
    {
        var file = await MakeAsync(@"\f");
        Assert.That(await Windows.Renamer.RenameAsync(file, @"\g", false, None), Is.EqualTo(NtStatus.Success));
        var other = await MakeAsync(@"\f");
        await CloseAsync(file, CleanupTasks.Delete);
        Assert.That(await ListAsync(@"\"), Is.EqualTo(new[] { "f" }));
        await CloseAsync(other);
    }

    [Test]
    public async Task Name_ThatLinuxHasGivenToAnotherFile_IsNotRenamed()
    {
        var file = await MakeAsync(@"\f");
        await UnlinkAsync("f");
        ulong other = await CreateAsync("f");
        Assert.That(
            await Windows.Renamer.RenameAsync(file, @"\g", true, None), Is.EqualTo(NtStatus.ObjectNameNotFound));
        Assert.That((await Fs.LookupAsync(Root, Name("f"), None)).Ino, Is.EqualTo(other));

        // The system takes both for one file as long as the first is open.
        Assert.That((await TryOpenAsync(@"\f")).Status, Is.EqualTo(NtStatus.SharingViolation));
        await CloseAsync(file);
        Assert.That((await FactsAsync(@"\f")).Ino, Is.EqualTo(other));
    }

    [Test]
    public async Task File_WhoseNameDiffersInCaseAlone_IsDeletedAndNoOther()
    {
        ulong kept = await CreateAsync("name");
        _ = await CreateAsync("NAME");
        string mangled = (await ListAsync(@"\")).Single(static name => name != "name");
        await CloseAsync(await OpenAsync(@"\" + mangled), CleanupTasks.Delete);
        Assert.That(await ListAsync(@"\"), Is.EqualTo(new[] { "name" }));
        Assert.That((await FactsAsync(@"\NAME")).Ino, Is.EqualTo(kept));
    }

    [Test]
    public async Task File_UnderRetention_CannotBeOpenedToBeDeleted()
    {
        ulong ino = await CreateAsync("f");
        _ = await Fs.RestoreAsync(ino, new ArchiveAttributes { IsRetained = true }, None);
        Assert.That(
            (await TryOpenAsync(@"\f", options: OpenOptions.DeletesOnClose)).Status, Is.EqualTo(NtStatus.CannotDelete));
        await CloseAsync(await OpenAsync(@"\f"));
    }

    private async Task<Driver.WinFsp.Attributes.FileStat> FactsOfNewAsync(string path)
    {
        await MakeClosedAsync(path);
        return await FactsAsync(path);
    }
}
