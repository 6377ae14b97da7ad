using System;
using System.IO;
using System.Text;
using System.Threading.Tasks;
using Fsp.Interop;
using NUnit.Framework;
using ScoutFs.Driver.WinFsp.Settings;
using ScoutFs.Testing.Windows.Drives;
using ScoutFs.Volume.Primitives;
using ScoutFs.WinFsp.Host.Calls;
using ScoutFs.WinFsp.Host.Security;
using ScoutFs.WinFsp.Host.Win32;
using static Fsp.FileSystemBase;

namespace ScoutFs.Driver.Tests.WinFsp.Programs;

/// <summary>A request that waits for offline data delays no call on another file.</summary>
[TestFixture(false)]
[TestFixture(true)]
internal sealed class WaitingFileTests(bool usesNotifySessions) : PacedDriveFixture
{
    private const uint FileIsOffline = 4350;

    protected override WinFspOptions Options => base.Options with { UsesNotifySessions = usesNotifySessions };

    [SetUp]
    public void CreateUnrelatedFile()
    {
        Kernel.Caller = SimulatedDrive.System;
        Write(@"X:\other", "text");
    }

    [Test]
    public async Task Staging_ForAWaitingWrite_NotifiesOnlyAfterIt()
    {
        var offline = await MakeOfflineAsync("f");
        var watch = Kernel.Watch(Open(@"X:\", flags: OpenFlags.BackupSemantics), NotifyFilter.ChangeAttributes, false);
        var file = Open(@"X:\f", ReadWrite);
        var writing = StartAsync(() => Calls.WriteFile(file, "new"u8, out _, 0));
        ExpectWaiting(offline);
        await StageAsync(offline, 0, 1);
        await Task.Delay(50);
        ExpectDriveWorks();
        await StageAsync(offline, 1, 2);
        Expect(await writing);
        Clock.Until(() => watch.Take().Contains((NotifyAction.Modified, "f")));
    }

    [Test]
    public async Task Staging_OfAFileWithAModifiedPage_CausesNoWritebackThatWaits()
    {
        var offline = await MakeOfflineAsync("f");
        await StageAsync(offline, 0, 1);
        Assert.That(Kernel.Map(Open(@"X:\f", ReadWrite), out var view).Status | view!.Write(0, Name("new")), Is.Zero);
        await StageAsync(offline, 1, 1);
        await Task.Delay(50);
        ExpectDriveWorks();
        await StageAsync(offline, 2, 1);
        Assert.That(Clock.Promptly(() => Read(@"X:\f")), Does.StartWith("new"));
    }

    [Test]
    public async Task FileBesideAnAlias_CreatedByThatPath_GetsItsOwnPath()
    {
        var offline = await MakeOfflineAsync("f");
        var reading = ReadAsync(Open(@"X:\f"), offline);
        Clock.Advance(TimeSpan.FromMinutes(1));
        string alias = PathOf(Open(@"X:\f", Rights.ReadAttributes, flags: OpenFlags.OpenReparsePoint));
        Assert.That(alias, Does.Match(@"^\\\.scoutfs-alias-\w+\\f$"));
        Assert.That(PathOf(Open($"X:{alias}.lock", ReadWrite, FileMode.CreateNew)), Is.EqualTo(@"\f.lock"));
        Expect(Clock.Promptly(() => Calls.MoveFileEx(@"X:\other", $"X:{alias}.bak")));
        Assert.That(List($"X:{alias}*"), Is.EquivalentTo(new[] { "f", "f.lock", "f.bak" }));
        await StageAsync(offline);
        Expect(await reading);
        Assert.That(PathOf(Open($"X:{alias}")), Is.EqualTo(@"\f"));

        string PathOf(NtFile file)
        {
            byte[] name = new byte[256];
            _ = Kernel.QueryInformation(file, 9, name);
            return Encoding.Unicode.GetString(name, sizeof(int), BitConverter.ToInt32(name));
        }
    }

    [Test]
    public async Task Stream_OfAWaitingFile_OpensAtOnceUnlessItSharesItsLock([Values] bool isOpenAlready)
    {
        var offline = await MakeOfflineAsync("f");
        Write(@"X:\f:s", "zone");
        if (isOpenAlready)
            _ = Open(@"X:\f:s");
        var reading = ReadAsync(Open(@"X:\f"), offline);
        Assert.That(Clock.Promptly(() => TryOpen(@"X:\f:missing", out _)), Is.EqualTo(FileNotFound));
        var stream = StartAsync(() => TryOpen(@"X:\f:s", out var file) == Success ? Read(file!) : "", requests: 4);
        Clock.Until(() => isOpenAlready || stream.IsCompleted);
        Assert.That(Clock.Promptly(() => Stat(@"X:\f").Size), Is.EqualTo(3 * Page));
        ExpectDriveWorks();
        await StageAsync(offline);
        Clock.Until(() => stream.IsCompleted);
        Assert.That(await stream, Is.EqualTo("zone"));
        Expect(await reading);
    }

    [Test]
    public async Task Open_WhenOneOfTwoReadsCompletes_StaysOutOfTheDriver(
        [Values(Rights.ReadAttributes, Rights.AllRead, ReadWrite)] uint access)
    {
        var offline = await MakeOfflineAsync("f");
        var (one, two) = (Open(@"X:\f"), Open(@"X:\f"));
        var (first, second) = (ReadAsync(one, offline), ReadAsync(two, offline, page: 1));
        var opening = StartAsync(() => TryOpen(@"X:\f", out _, access), requests: 2);
        await Task.Delay(50);
        _ = await Fs.StageAsync(offline.Ino, 0, offline.Data.AsMemory(0, Page), offline.Version, None);
        Expect(await first);
        await Task.Yield();
        ExpectDriveWorks();
        await StageAsync(offline, 1, 2);
        Clock.Until(() => opening.IsCompleted);
        Expect(await second, await opening);
    }

    [Test]
    public async Task Writer_ThatOpensAnOfflineFileRightAfterAnother_WaitsForItsFirstRequest()
    {
        var offline = await MakeOfflineAsync("f");
        var first = Open(@"X:\f", ReadWrite);
        var second = StartAsync(() => TryOpen(@"X:\f", out _, Rights.MaximumAllowed), requests: 2);
        await Task.Delay(50);
        Assert.That(second.IsCompleted, Is.False, "The first program's read could overtake this open in the driver.");
        var reading = ReadAsync(first, offline);
        ExpectDriveWorks();
        await StageAsync(offline);
        Clock.Until(() => second.IsCompleted);
        Expect(await reading, await second);
    }

    [Test]
    public async Task Writer_WhoseOfflineFileIsDeletedWhileItWaits_FindsNoFile()
    {
        _ = await MakeOfflineAsync("f");
        var first = Open(@"X:\f", Rights.AllRead | Rights.Delete, flags: OpenFlags.DeleteOnClose);
        var second = StartAsync(() => TryOpen(@"X:\f", out _, ReadWrite), requests: 2);
        await Task.Delay(50);
        Expect(Calls.CloseHandle(first));
        Clock.Until(() => second.IsCompleted);
        Assert.That(await second, Is.EqualTo(FileNotFound));
    }

    [Test]
    public async Task Name_OfAnIdleOfflineFileThatWasRenamedElsewhere_CanBeCreated()
    {
        Write(@"X:\f", "old");
        _ = Open(@"X:\f");
        ulong ino = await InoAsync("f");
        Assert.That(await Fs.ReleaseAsync(ino, 0, Page, await VersionAsync(ino), None), Is.EqualTo(FsError.None));
        _ = await Fs.RenameAsync(Root, Name("f"), Root, Name("f.1"), false, None);
        await Task.Yield();
        Expect(Clock.Promptly(() => TryOpen(@"X:\f", out _, ReadWrite, FileMode.CreateNew)));
    }

    [Test]
    public async Task SecondReader_OfAFileThatWaitsForMinutes_GetsItsData()
    {
        var offline = await MakeOfflineAsync("f");
        var first = ReadAsync(Open(@"X:\f"), offline);
        Clock.Advance(TimeSpan.FromMinutes(1));
        var second = StartAsync(() => TryOpen(@"X:\f", out var file) | Calls.ReadFile(file!, new byte[1], out _, Page));
        ExpectWaiting(offline, 2);
        ExpectDriveWorks();
        await StageAsync(offline);
        Clock.Until(() => second.IsCompleted);
        Expect(await first, await second);
    }

    [Test]
    public async Task Rename_OfTheWaitingFileItself_EndsNoWaitAndIsReported()
    {
        var (offline, innocent) = (await MakeOfflineAsync("f"), await MakeOfflineAsync("g"));
        var renamed = Open(@"X:\f", Rights.Delete);
        var (reading, other) = (ReadAsync(Open(@"X:\f"), offline), ReadAsync(Open(@"X:\g"), innocent));
        var renaming = StartAsync(() => Kernel.Rename(renamed, "moved").Status, requests: 0);
        for (int tick = 0; tick < 5000 && Mount.BlockedNotice is null; tick++)
        {
            await Task.Delay(1);
            Clock.Advance(TimeSpan.FromMilliseconds(100));
        }

        Assert.That(Mount.BlockedNotice, Does.Contain("delaying all opens").And.Contain("scoutfs recalls"));
        await StageAsync(offline);
        await StageAsync(innocent);
        Assert.That((await reading, await other, await renaming), Is.EqualTo((Success, Success, 0)));
        Clock.Until(() => Mount.BlockedNotice is null);
    }

    [Test]
    public async Task Rename_OverAWaitingFile_IsRefused()
    {
        var offline = await MakeOfflineAsync("f");
        var reading = ReadAsync(Open(@"X:\f"), offline);
        var file = Open(@"X:\other", Rights.Delete);
        Assert.That(Clock.Promptly(() => Kernel.Rename(file, "f", 3).Status), Is.EqualTo(STATUS_SHARING_VIOLATION));
        await StageAsync(offline);
        Expect(await reading);
    }

    [Test]
    public async Task Open_OfANameWhoseOldFileWaits_FindsTheNewFile()
    {
        var offline = await MakeOfflineAsync("f");
        var reading = ReadAsync(Open(@"X:\f"), offline);
        _ = await Fs.RenameAsync(Root, Name("f"), Root, Name("f.1"), false, None);
        _ = await MakeFileAsync("f", Name("new"));
        await Task.Yield();
        var opening = StartAsync(() => TryOpen(@"X:\f", out var file) == Success ? Read(file!) : "", requests: 2);
        ExpectDriveWorks();
        await StageAsync(offline);
        Clock.Until(() => opening.IsCompleted);
        Assert.That(await opening, Is.EqualTo("new"));
        Expect(await reading);
    }

    [Test]
    public async Task RelativeOpen_ThatWaitsWhileItsDirectoryIsReplaced_NeverReachesTheNewOne(
        [Values] bool isEvicted, [Values(Rights.AllRead, ReadWrite)] uint access)
    {
        Expect(Calls.CreateDirectory(@"X:\c"), Calls.CreateDirectory(@"X:\n"));
        Write(@"X:\n\f", "new");
        var offline = await MakeOfflineAsync("f");
        Assert.That(await Mount.LinkAsync(offline.Ino, "c/f", None), Is.EqualTo(FsError.None));
        await Task.Yield();
        _ = Open(@"X:\c\f", ReadWrite);
        var relative = new CreateParameters { Root = Open(@"X:\c", flags: OpenFlags.BackupSemantics), Access = access };
        var reading = ReadAsync(Open(@"X:\f"), offline);
        var opening = StartAsync(() => Kernel.Create("f", relative, out var file).IsSuccess ? file : null, requests: 2);
        await Task.Delay(50);
        _ = await Fs.ExchangeAsync(Root, Name("c"), Root, Name("n"), None);
        await Task.Yield();
        if (isEvicted)
            _ = Clock.Promptly(() => TryOpen(@"X:\c\f", out _));
        ExpectDriveWorks();
        await StageAsync(offline);
        Clock.Until(() => opening.IsCompleted);
        Expect(await reading);
        Assert.That(await opening is { } opened ? Read(opened) : "", Is.Not.EqualTo("new"));
    }

    [Test]
    public async Task Write_BehindAWaitingWriteThroughAnotherLink_KeepsItsOwnTimeout()
    {
        var offline = await MakeOfflineAsync("f");
        Assert.That(await Mount.LinkAsync(offline.Ino, "g", None), Is.EqualTo(FsError.None));
        await Task.Yield();
        var patient = Open(@"X:\f", ReadWrite);
        Kernel.Caller = SimulatedDrive.Stranger;
        var ordinary = Open(@"X:\g", ReadWrite);
        var first = StartAsync(() => Calls.WriteFile(patient, "f"u8, out _, 0));
        ExpectWaiting(offline);
        var second = StartAsync(() => Calls.WriteFile(ordinary, "g"u8, out _, 1));
        ExpectWaiting(offline, 2);
        Clock.Advance(Options.RecallLimit);
        Clock.Until(() => second.IsCompleted);
        await StageAsync(offline);
        Assert.That((await first, await second), Is.EqualTo((Success, FileIsOffline)));
        Expect(Clock.Promptly(() => Calls.WriteFile(ordinary, "g"u8, out _, 1)));
    }

    [Test]
    public async Task Stream_OfAReplacedMappedFile_OpensAtOnce([Values] bool isCreated)
    {
        Write(@"X:\f", "old");
        Assert.That(Kernel.Map(Open(@"X:\f"), out var view).Status | view!.Read(0, 3, out _), Is.Zero);
        _ = await Fs.RenameAsync(Root, Name(isCreated ? "f" : "other"), Root, Name(isCreated ? "g" : "f"), false, None);
        await Task.Yield();

        // The process that holds the renamed file could mean a stream of that one, and would be refused.
        if (isCreated)
            Kernel.Caller = SimulatedDrive.Stranger;
        uint error = Clock.Promptly(
            () => TryOpen(@"X:\f:Zone.Identifier", out _, mode: isCreated ? FileMode.CreateNew : FileMode.Open));
        Assert.That(error, Is.EqualTo(isCreated ? Success : FileNotFound));
        Assert.That(Clock.Promptly(() => Stat(@"X:\f").Size), Is.EqualTo(isCreated ? 0 : 4));
    }

    // The program gets its long timeout only after the open, so that its reads wait.
    protected override NtFile Open(
        string name, uint access = Rights.AllRead, FileMode mode = FileMode.Open, FileShare share = ShareAll,
        OpenFlags flags = OpenFlags.None)
    {
        var programOf = Mount.ProgramOf;
        Mount.ProgramOf = static _ => "other";
        var file = base.Open(name, access, mode, share, flags);
        Mount.ProgramOf = programOf;
        return file;
    }

    // Starts to read a page, which makes as many requests wait as there are pages up to it.
    private Task<uint> ReadAsync(NtFile file, OfflineFile offline, int page = 0)
    {
        var reading = StartAsync(() =>
        {
            byte[] read = new byte[Page];
            uint error = Calls.ReadFile(file, read, out _, page * Page);
            return error != Success || offline.Data.AsSpan(page * Page).StartsWith(read) ? error : uint.MaxValue;
        });
        ExpectWaiting(offline, page + 1);
        return reading;
    }

    // A rename waits for everything that holds the rename lock, and all opens wait for the rename.
    private void ExpectDriveWorks() => Expect(
        Clock.Promptly(() => Calls.MoveFileEx(@"X:\other", @"X:\renamed")),
        Clock.Promptly(() => Calls.MoveFileEx(@"X:\renamed", @"X:\other")));
}
