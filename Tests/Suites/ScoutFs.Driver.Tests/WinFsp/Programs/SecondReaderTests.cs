using System.IO;
using NUnit.Framework;
using ScoutFs.WinFsp.Host.Calls;
using ScoutFs.WinFsp.Host.Kernel;
using ScoutFs.WinFsp.Host.Security;
using ScoutFs.WinFsp.Host.Win32;

namespace ScoutFs.Driver.Tests.WinFsp.Programs;

/// <summary>Two programs have read an archived file, and the first has closed it. The second one's handle must behave
/// as if the file had been online.</summary>
[TestFixture(Arrival.Online, false)]
[TestFixture(Arrival.BeforeFirstRead, false)]
[TestFixture(Arrival.BeforeFirstRead, true)]
[TestFixture(Arrival.DuringFirstRead, false)]
[TestFixture(Arrival.DuringFirstRead, true)]
internal sealed class SecondReaderTests(SecondReaderTests.Arrival arrival, bool isSlow) : ArchivedFileFixture(isSlow)
{
    private const string Path = @"X:\d\f";
    private const uint LockViolation = 33;
    private const int UserMappedFile = unchecked((int)0xC0000243);

    /// <summary>When the second program opens the file.</summary>
    public enum Arrival
    {
        Online,
        BeforeFirstRead,
        DuringFirstRead,
    }

    [Test]
    public void SharedLock_OfTheReader_RefusesAWritersLockAndWrite()
    {
        Expect(Calls.LockFile(OpenSecond(), 0, 10, isExclusive: false));
        var writer = Open(Path, ReadWrite);
        Assert.That(
            (Calls.LockFile(writer, 0, 10, isExclusive: true), Calls.WriteFile(writer, "new"u8, out _, 0)),
            Is.EqualTo((LockViolation, LockViolation)));
    }

    [Test]
    public void Read_OfARangeThatAWriterHasLocked_IsRefused()
    {
        var reader = OpenSecond();
        Expect(Calls.LockFile(Open(Path, ReadWrite), 0, 10, isExclusive: true));
        Assert.That(Calls.ReadFile(reader, new byte[10], out _, 0), Is.EqualTo(LockViolation));
    }

    [Test]
    public void View_AfterAWrite_ShowsTheNewBytes()
    {
        using var view = Map(OpenSecond());
        Expect(Calls.WriteFile(Open(Path, ReadWrite), "new"u8, out _, 0));
        Assert.That(view.Read(0, 3, out byte[] data), Is.Zero);
        Assert.That(data, Is.EqualTo(Name("new")));
    }

    [Test]
    public void Truncation_BelowTheReadersView_IsRefused()
    {
        using var view = Map(OpenSecond());
        Assert.That(Kernel.SetEndOfFile(Open(Path, ReadWrite), 0).Status, Is.EqualTo(UserMappedFile));
    }

    [Test]
    public void Level2Oplock_AtAWrite_IsBroken()
    {
        var reader = OpenSecond();
        TakeOplock(reader, OplockLevel.Level2);
        Expect(Calls.WriteFile(Open(Path, ReadWrite), "new"u8, out _, 0));
        Assert.That(reader.Oplock, Is.EqualTo(OplockLevel.None));
    }

    [Test]
    public void BatchOplock_OfAReaderThatDeniesWriting_IsBrokenForAWriter()
    {
        var reader = OpenSecond(share: FileShare.Read);
        TakeOplock(reader, OplockLevel.Batch);
        var writer = Begin("Open for writing", () => OpenAndClose(Path, ReadWrite));
        Clock.Until(() => reader.Oplock != OplockLevel.Batch || writer.Task.IsCompleted);
        Expect(Calls.CloseHandle(reader));
        Finish(writer);
    }

    [Test]
    public void FinalPath_OfTheReader_IsTheFilesOwn([Values("", ":s")] string stream)
    {
        Expect(Calls.GetFinalPathNameByHandle(OpenSecond(stream), out string path));
        Assert.That(path, Is.EqualTo(@"\d\f" + stream));
    }

    [Test]
    public void Directory_OfTheReader_CannotBeRenamed()
    {
        _ = OpenSecond();
        Assert.That(Clock.Promptly(() => Calls.MoveFileEx(@"X:\d", @"X:\e")), Is.EqualTo(AccessDenied));
    }

    [Test]
    public void Stream_ThatDoesNotShareDeletion_ProtectsItsFile()
    {
        _ = OpenSecond(":s", FileShare.ReadWrite);
        Assert.That(Clock.Promptly(() => Calls.DeleteFile(Path)), Is.EqualTo(SharingViolation));
    }

    private NtView Map(NtFile file)
    {
        Assert.That(Kernel.Map(file, out var view).Status | view!.Read(0, 3, out _), Is.Zero);
        return view;
    }

    private NtFile OpenSecond(string stream = "", FileShare share = ShareAll)
    {
        Expect(Calls.CreateDirectory(@"X:\d"));
        var offline = Archive(Path);
        Write(Path + ":s", "zone");
        Kernel.WaitForCloses();
        NtFile? first = Open(Path), second = null;
        if (arrival != Arrival.Online)
            _ = Release(offline);
        var firstReader = arrival == Arrival.DuringFirstRead ? BeginRecall(Path, offline, first) : null;
        var secondReader = Begin("Second reader", () =>
            TryOpen(Path + stream, out second, Rights.AllRead, share: share, flags: OpenFlags.Overlapped)
                is not Success and var error ? error : Calls.ReadFile(second!, new byte[4], out _, 0));
        Pass(seconds: 7);
        firstReader ??= BeginReader(Path, offline, first);
        Stage(offline);
        Finish(firstReader, secondReader);
        Expect(Calls.CloseHandle(first));
        return second!;
    }
}
