using System;
using System.IO;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Driver.WinFsp.Settings;
using ScoutFs.Testing.Windows.Drives;
using ScoutFs.Volume.Primitives;
using ScoutFs.WinFsp.Host.Calls;
using ScoutFs.WinFsp.Host.Kernel;
using ScoutFs.WinFsp.Host.Security;
using static Fsp.FileSystemBase;

namespace ScoutFs.Driver.Tests.WinFsp.Programs;

/// <summary>Windows keeps a file open for its pages, after the program that mapped it has exited.</summary>
internal sealed class LeftoverSectionTests : PacedDriveFixture
{
    // Otherwise no program could map an offline file for writing.
    protected override WinFspOptions Options => base.Options with { UsesWaitVolume = false };

    [Test]
    public async Task Unmount_WithALeftoverSection_IsAllowedAndKeepsItsStores([Values] bool isPathReused)
    {
        Write(@"X:\f", "old");
        ulong ino = await InoAsync("f");
        Leave(ReadWrite, "new");
        if (isPathReused)
        {
            _ = await Fs.RenameAsync(Root, Name("f"), Root, Name("f.1"), false, None);
            Write(@"X:\tmp", "other");
            Expect(Calls.MoveFileEx(@"X:\tmp", @"X:\f"));
        }

        Assert.That(Clock.Promptly(Mount.DescribeUsers), Is.Empty);
        var unmounting = UnmountAsync().AsTask();
        Clock.Until(() => unmounting.IsCompleted);
        byte[] data = new byte[3];
        _ = await Fs.ReadAsync(ino, 0, data, None);
        Assert.That(data, Is.EqualTo(Name("new")));
    }

    [Test]
    public void Unmount_WithAWritableViewOfARunningProgram_IsRefused()
    {
        Write(@"X:\f", "old");
        using var view = Map(Kernel, ReadWrite, closes: true);
        Assert.That(view.Write(0, Name("new")), Is.Zero);
        Assert.That(Clock.Promptly(Mount.DescribeUsers), Does.Contain(@"\f is open in"));
    }

    [Test]
    public void Unmount_WithAWritableView_ReportsAFailedFlush([Values] bool fails)
    {
        Write(@"X:\f", "old");
        var mount = Mount;
        Assert.That(Map(Kernel, ReadWrite, closes: true).Write(0, Name("new")), Is.Zero);
        if (fails)
            mount.FlushVolume = static _ => throw new IOException("The device is not ready");
        var unmounting = UnmountAsync().AsTask();
        Clock.Until(() => unmounting.IsCompleted);
        Assert.That(mount.FlushFailure, fails ? Does.Contain("may be lost") : Is.Empty);
    }

    [Test]
    public async Task Agent_WithALeftoverSection_GetsTheVersionOfItsStoresAndReleases()
    {
        Write(@"X:\f", "old");
        Leave(ReadWrite, "new");
        ulong ino = await InoAsync("f");
        ulong version = (await Agent.PinVersionAsync(ino, None)).Item.DataVersion;
        await Task.Yield();
        Assert.That(Read(@"X:\f"), Is.EqualTo("new"));
        Assert.That(await Agent.ReleaseAsync(ino, 0, Page, version, None), Is.EqualTo(FsError.None));
    }

    [Test]
    public async Task Release_WhileAViewOutlivesItsProgram_IsRefused()
    {
        Write(@"X:\f", "old");
        ulong ino = await InoAsync("f");
        using var view = Map(new NtCalls(Mount.Host) { Caller = SimulatedDrive.Exited }, ReadWrite, closes: true);
        Assert.That(view.Read(0, 1, out _), Is.Zero);
        var releasing = Agent.ReleaseAsync(ino, 0, Page, await VersionAsync(ino), None).AsTask();
        Clock.Until(() => releasing.IsCompleted);
        Assert.That(await releasing, Is.EqualTo(FsError.Stale));
    }

    [Test]
    public async Task Stores_OfAnExitedProgram_AreWrittenBeforeALaterWriteThroughAnotherLink()
    {
        Write(@"X:\f", "old");
        Assert.That(await Mount.LinkAsync(await InoAsync("f"), "g", None), Is.EqualTo(FsError.None));
        await Task.Delay(50);
        Leave(ReadWrite, "new");
        Clock.Until(() => Read(@"X:\g") == "new");
        Write(@"X:\g", "f", FileMode.Open);
        Assert.That(Read(@"X:\f"), Is.EqualTo("few"));
    }

    [Test]
    public async Task MappedRead_ThroughTheSectionOfAnotherProgram_Recalls(
        [Values("exited", "no-recall", "no-recall, closed")] string first, [Values] bool closes)
    {
        var offline = await MakeOfflineAsync("f");
        _ = await Fs.StageAsync(offline.Ino, 0, offline.Data.AsMemory(0, Page), offline.Version, None);
        await Task.Yield();
        if (first == "exited")
            Leave(Rights.AllRead);
        else
            _ = Map(Kernel, Rights.AllRead, closes: first != "no-recall", Fsp.FileSystemBase.FILE_OPEN_NO_RECALL);
        var view = Map(Kernel, Rights.AllRead, closes);
        var reading = StartAsync(() => view.Read(Page, Page, out byte[] data) == 0 ? data : null);
        ExpectWaiting(offline);
        Clock.Advance(TimeSpan.FromMinutes(1));
        await Task.Delay(50);
        await StageAsync(offline, 1, 2);
        Assert.That(await reading, Is.EqualTo(offline.Data[Page..(2 * Page)]));
    }

    [Test]
    public async Task MappedRead_OfANoRecallOpenAlone_Fails([Values] bool closes)
    {
        _ = await MakeOfflineAsync("f");
        var view = Map(Kernel, Rights.AllRead, closes, Fsp.FileSystemBase.FILE_OPEN_NO_RECALL);
        Assert.That(Clock.Promptly(() => view.Read(0, 1, out _)), Is.EqualTo(STATUS_FILE_IS_OFFLINE));
    }

    [Test]
    public async Task Writeback_ToAPartlyOfflineFile_WaitsForTheRecall()
    {
        var offline = await MakeOfflineAsync("f");
        await StageAsync(offline, 0, 1);
        Leave(ReadWrite, "new");
        Assert.That(Clock.Promptly(Mount.DescribeUsers), Is.Not.Empty);
        var writing = Kernel.Activity.Start(Kernel.TrimMemory);
        ExpectWaiting(offline);
        Clock.Advance(TimeSpan.FromMinutes(5));
        await Task.Delay(50);
        ExpectWaiting(offline);
        await StageAsync(offline, 1, 2);
        await writing;
        Assert.That(Clock.Promptly(() => Read(@"X:\f")), Does.StartWith("new"));
    }

    [Test]
    public async Task Overwrite_OfAnOfflineFileWithAModifiedPage_FailsUntilItIsRecalled()
    {
        var offline = await MakeOfflineAsync("f");
        await StageAsync(offline, 0, 1);
        Leave(ReadWrite, "new");
        var overwrite = new CreateParameters { Access = ReadWrite, Disposition = Disposition.OverwriteIf };
        Assert.That(Overwrite(), Is.EqualTo(STATUS_FILE_IS_OFFLINE));
        await StageAsync(offline, 1, 2);
        Assert.That(Overwrite(), Is.Zero);

        int Overwrite() => Clock.Promptly(() => Kernel.Create(@"\??\X:\f", overwrite, out _).Status);
    }

    [Test]
    public void File_ThatWasOnlyExtended_IsNotSparse()
    {
        var file = Open(@"X:\f", ReadWrite, FileMode.CreateNew);
        Assert.That(Kernel.SetEndOfFile(file, 1 << 20).Status, Is.Zero);
        Expect(Calls.WriteFile(file, "text"u8, out _, 0), Calls.CloseHandle(file));
        Assert.That((FileAttributes)Stat(@"X:\f").Attributes, Is.EqualTo(FileAttributes.Archive));
    }

    private NtView Map(NtCalls kernel, uint access, bool closes, uint options = 0)
    {
        var parameters = new CreateParameters { Access = access, Options = options };
        var file = Clock.Promptly(() => kernel.Create(@"\??\X:\f", parameters, out var one).IsSuccess ? one : null);
        Assert.That(kernel.Map(file!, out var view).Status, Is.Zero);
        if (closes)
            _ = kernel.Close(file!);
        kernel.WaitForCloses();
        return view!;
    }

    // As Notepad does, the program closes its handle before it uses the view.
    private void Leave(uint access, string? text = null)
    {
        using var view = Map(new NtCalls(Mount.Host) { Caller = SimulatedDrive.Exited }, access, closes: true);
        Assert.That(text is null ? view.Read(0, 1, out _) : view.Write(0, Name(text)), Is.Zero);
    }
}
