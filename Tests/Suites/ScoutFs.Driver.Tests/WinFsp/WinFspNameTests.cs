using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Driver.WinFsp.Handles;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Driver.WinFsp.Settings;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Tests.WinFsp;

/// <summary>Names whatever their case, and those that Linux programs make.</summary>
internal sealed class WinFspNameTests : WinFspFixture
{
    [Test]
    public async Task Name_InAnotherCase_IsFoundAndKeepsItsOwn()
    {
        await MakeClosedAsync(@"\Projects", OpenOptions.IsDirectory);
        await MakeClosedAsync(@"\Projects\Read.Me");
        var (status, opened) = await TryOpenAsync(@"\PROJECTS\read.ME");
        Assert.That((status, opened.Path), Is.EqualTo((NtStatus.Success, @"\Projects\Read.Me")));
        await CloseAsync(opened.File);
        Assert.That((await TryCreateAsync(@"\projects\READ.me")).Status, Is.EqualTo(NtStatus.ObjectNameCollision));
        Assert.That(await ExistsAsync(@"\projects\other"), Is.EqualTo(NtStatus.ObjectNameNotFound));
        Assert.That(await ExistsAsync(@"\other\read.me"), Is.EqualTo(NtStatus.ObjectPathNotFound));
        Assert.That(await ExistsAsync(@"\projects\read.me\x"), Is.EqualTo(NtStatus.ObjectPathNotFound));
    }

    [Test]
    public async Task Names_ThatDifferInCaseAlone_AreTheOldestAndOthers()
    {
        ulong oldest = await CreateAsync("Makefile");
        ulong other = await CreateAsync("makefile");
        string[] names = [.. await ListAsync(@"\")];
        Assert.That(names, Is.EqualTo(new[] { "Makefile", "makefile~00003" }));
        Assert.That((await FactsAsync(@"\makefile")).Ino, Is.EqualTo(oldest));
        Assert.That((await FactsAsync(@"\MAKEFILE~00003")).Ino, Is.EqualTo(other));

        // Without the oldest, the next has the plain name.
        Assert.That(await DeleteAsync(@"\makeFILE"), Is.EqualTo(NtStatus.Success));
        Assert.That((await FactsAsync(@"\MakeFile")).Ino, Is.EqualTo(other));
        Assert.That(await ListAsync(@"\"), Is.EqualTo(new[] { "makefile" }));
    }

    [Test]
    public async Task Path_ThroughADirectoryThatWasRenamed_LeadsWhereItDoesNow()
    {
        await MakeClosedAsync(@"\a", OpenOptions.IsDirectory);
        await MakeClosedAsync(@"\a\b", OpenOptions.IsDirectory);
        await MakeClosedAsync(@"\a\b\first");
        Assert.That(await ExistsAsync(@"\a\b\first"), Is.EqualTo(NtStatus.Success));
        Assert.That(await RenameAsync(@"\a", @"\c"), Is.EqualTo(NtStatus.Success));
        Assert.That(await ExistsAsync(@"\a\b\first"), Is.EqualTo(NtStatus.ObjectPathNotFound));
        await MakeClosedAsync(@"\a", OpenOptions.IsDirectory);
        await MakeClosedAsync(@"\a\b", OpenOptions.IsDirectory);
        Assert.That(await ExistsAsync(@"\a\b\first"), Is.EqualTo(NtStatus.ObjectNameNotFound));
        Assert.That(await DeleteAsync(@"\a\b"), Is.EqualTo(NtStatus.Success));
        Assert.That(await ExistsAsync(@"\a\b\first"), Is.EqualTo(NtStatus.ObjectPathNotFound));
    }

    [Test]
    public async Task Path_ThroughADirectoryThatBecameAReparsePoint_IsNotFollowed()
    {
        await MakeClosedAsync(@"\a", OpenOptions.IsDirectory);
        await MakeClosedAsync(@"\a\b", OpenOptions.IsDirectory);
        Assert.That(await ExistsAsync(@"\a\b\c"), Is.EqualTo(NtStatus.ObjectNameNotFound));
        await SetXattrAsync((await FactsAsync(@"\a")).Ino, "user.scoutfs.reparse", "12345678");
        Assert.That(await ExistsAsync(@"\a\b\c"), Is.EqualTo(NtStatus.Reparse));
    }

    [Test]
    public async Task Path_ThroughADirectoryThatAnOlderOneHides_LeadsToTheOlder()
    {
        _ = await Fs.CreateAsync(Root, Name("Dir"), DirectoryMode, 0, default, default, None);
        var (_, younger, _) = await Fs.CreateAsync(Root, Name("dir"), DirectoryMode, 0, default, default, None);
        _ = await Fs.CreateAsync(younger, Name("f"), RegularMode, 0, default, default, None);
        Assert.That(await ExistsAsync(@"\dir\f"), Is.EqualTo(NtStatus.Success), "as long as nobody knows all names");
        Assert.That(await ListAsync(@"\"), Has.Count.EqualTo(2));
        Assert.That(await ExistsAsync(@"\dir\f"), Is.EqualTo(NtStatus.ObjectNameNotFound));
    }

    [Test]
    public async Task Names_ThatAreOneForTheSystem_AreNeverOpenTogether()
    {
        // Before anybody looked for names without regard to case, each is found as it is written.
        _ = await CreateAsync("a");
        _ = await CreateAsync("A");
        var first = await OpenAsync(@"\a");
        Assert.That((await FactsAsync(@"\A")).Ino, Is.EqualTo(first.Ino), "the oldest, as soon as it matters");
        await CloseAsync(first);
    }

    [Test]
    public async Task Names_ThatOthersAddAndRemove_AreSeen()
    {
        await MakeClosedAsync(@"\first");
        Assert.That(await ExistsAsync(@"\FIRST"), Is.EqualTo(NtStatus.Success));
        for (int i = 0; i < 3000; i++)
            _ = await CreateAsync($"Name{i}");
        Assert.That(await ExistsAsync(@"\NAME2999"), Is.EqualTo(NtStatus.Success));
        for (int i = 0; i < 2900; i++)
            await UnlinkAsync($"Name{i}");
        Assert.That(await ExistsAsync(@"\NAME7"), Is.EqualTo(NtStatus.ObjectNameNotFound));
        Assert.That(await ExistsAsync(@"\NAME2950"), Is.EqualTo(NtStatus.Success));
        await MakeClosedAsync(@"\name7");
        Assert.That(await ExistsAsync(@"\NAME7"), Is.EqualTo(NtStatus.Success));
    }

    [Test]
    public async Task Names_OfALargeDirectory_AreFoundAsTheyAreWritten()
    {
        Initialize(new WinFspOptions { MountPoint = "X:", MaxFoldedNames = 10 });
        ulong large = 0;
        Windows.Events.NameIndexTooLarge = directory => large = directory;
        for (int i = 0; i < 20; i++)
            _ = await CreateAsync($"Name{i}");
        Assert.That(await ExistsAsync(@"\Name12"), Is.EqualTo(NtStatus.Success));
        Assert.That(await ExistsAsync(@"\NAME12"), Is.EqualTo(NtStatus.ObjectNameNotFound));
        Assert.That(large, Is.EqualTo(Root));
        Assert.That(await ListAsync(@"\"), Has.Count.EqualTo(20));
    }

    [Test]
    public async Task Names_OnAVolumeWhereCaseCounts_AreAllThereIs()
    {
        Initialize(new WinFspOptions { MountPoint = "X:", IsCaseSensitive = true });
        await MakeClosedAsync(@"\a");
        Assert.That(await ExistsAsync(@"\A"), Is.EqualTo(NtStatus.ObjectNameNotFound));
        await MakeClosedAsync(@"\A");
        Assert.That(await ListAsync(@"\"), Is.EqualTo(new[] { "a", "A" }));
    }

    [Test]
    public async Task Name_ThatWindowsDoesNotAllow_IsMapped()
    {
        ulong ino = await CreateAsync("what: now?");
        Assert.That(await ListAsync(@"\"), Is.EqualTo(new[] { "what\uf03a now\uf03f" }));
        Assert.That((await FactsAsync("\\WHAT\uf03a NOW\uf03f")).Ino, Is.EqualTo(ino));
        await MakeClosedAsync("\\new\uf02a");
        Assert.That((await Fs.LookupAsync(Root, Name("new*"), None)).Error, Is.EqualTo(FsError.None));
        Assert.That((await TryCreateAsync("\\ends.\uf000")).Status, Is.EqualTo(NtStatus.ObjectNameInvalid));
        Assert.That(
            (await TryCreateAsync('\\' + new string('ü', 200))).Status, Is.EqualTo(NtStatus.ObjectNameInvalid));
    }

    [Test]
    public async Task Creations_AtATimeOfOneNameInManyCases_MakeOneFile()
    {
        string[] spellings = [@"\name", @"\NAME", @"\Name", @"\nAME", @"\naMe", @"\namE", @"\NAme", @"\naME"];
        var made = await Task.WhenAll(spellings.Select(path => Task.Run(() => TryCreateAsync(path))));
        Assert.That(made.Count(static answer => answer.Status == NtStatus.Success), Is.EqualTo(1));
        Assert.That(
            made.Count(static answer => answer.Status == NtStatus.ObjectNameCollision),
            Is.EqualTo(spellings.Length - 1));
        Assert.That(await ListAsync(@"\"), Has.Count.EqualTo(1));
    }

    [TestCase("nul", false)]
    [TestCase("COM1.txt", false)]
    [TestCase("COM0", true)]
    [TestCase("null", true)]
    public async Task Name_ThatWasADevice_IsRefusedWhereToldSo(string name, bool isAllowed)
    {
        await MakeClosedAsync(@"\d", OpenOptions.IsDirectory);
        await MakeClosedAsync(@"\d\" + name);
        Initialize(new WinFspOptions { MountPoint = "X:", RefusesDeviceNames = true });
        var expected = isAllowed ? NtStatus.Success : NtStatus.ObjectNameInvalid;
        Assert.That((await TryCreateAsync(@"\" + name)).Status, Is.EqualTo(expected));
        Assert.That(await ExistsAsync(@"\d\" + name), Is.EqualTo(NtStatus.Success), "those that exist are used");
    }
}
