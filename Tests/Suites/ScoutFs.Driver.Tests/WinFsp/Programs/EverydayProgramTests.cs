using System;
using System.IO;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.WinFsp.Host.Security;
using ScoutFs.WinFsp.Host.Win32;

namespace ScoutFs.Driver.Tests.WinFsp.Programs;

/// <summary>What programs do all day, call by call.</summary>
[TestFixture(false)]
[TestFixture(true)]
internal sealed class EverydayProgramTests(bool isCached) : DriveFixture(isCached)
{
    private const uint ReadOnly = 0x1;
    private const uint Archive = 0x20;

    [Test]
    public void Folder_ThatExplorerMakesAndRenames_HasItsNewName()
    {
        Expect(
            Calls.CreateDirectory(@"X:\New folder"), Calls.MoveFileEx(@"X:\New folder", @"X:\Letters"),
            Calls.MoveFileEx(@"X:\Letters", @"X:\letters"));
        Write(@"X:\letters\a.txt", "a");
        Expect(Calls.MoveFileEx(@"X:\LETTERS\A.TXT", @"X:\letters\b.txt"));
        Assert.That(List(@"X:\*"), Is.EqualTo(new[] { "letters" }));
        Assert.That(List(@"X:\Letters\*.TXT"), Is.EqualTo(new[] { "b.txt" }));
        Assert.That(Calls.RemoveDirectory(@"X:\letters"), Is.EqualTo(DirectoryNotEmpty));
        Expect(Calls.DeleteFile(@"X:\letters\b.txt"), Calls.RemoveDirectory(@"X:\letters"));
        Assert.That(List(@"X:\*"), Is.Empty);
    }

    [Test]
    public async Task Document_SavedByTwoRenames_IsTheNewOne()
    {
        Write(@"X:\Report.docx", "old");
        var reader = Open(@"X:\Report.docx");
        Write(@"X:\~WRD0000.tmp", "new");
        Expect(
            Calls.MoveFileEx(@"X:\Report.docx", @"X:\~WRL0001.tmp"),
            Calls.MoveFileEx(@"X:\~WRD0000.tmp", @"X:\Report.docx"),
            Calls.DeleteFile(@"X:\~WRL0001.tmp"));
        Assert.That((Read(reader), Read(@"X:\report.DOCX")), Is.EqualTo(("old", "new")));
        _ = Calls.CloseHandle(reader);
        Assert.That(List(@"X:\*"), Is.EqualTo(new[] { "Report.docx" }));
        Assert.That(await ContentsAsync(await InoAsync("Report.docx")), Is.EqualTo("new"u8.ToArray()));
    }

    [Test]
    public void File_ReplacedByARename_HasTheNewSpelling()
    {
        Write(@"X:\notes.txt", "old");
        Write(@"X:\notes.tmp", "new");
        Assert.That(Calls.MoveFileEx(@"X:\notes.tmp", @"X:\NOTES.txt"), Is.EqualTo(AlreadyExists));
        Expect(Calls.MoveFileEx(@"X:\notes.tmp", @"X:\NOTES.txt", replaces: true));
        Assert.That((List(@"X:\*").Single(), Read(@"X:\notes.txt")), Is.EqualTo(("NOTES.txt", "new")));
    }

    [Test]
    public void Copy_ComparedAsRobocopyDoes_IsTheSame()
    {
        const long written = 133_000_000_123_456_789;
        const long created = 132_000_000_000_000_000;
        Expect(Calls.CreateDirectory(@"X:\copy"));
        var file = Open(@"X:\copy\data.bin", Rights.AllWrite | Rights.AllRead, FileMode.Create);
        Expect(Calls.SetEndOfFile(file, 100_000));
        byte[] contents = Random(100_000);
        for (int at = 0; at < contents.Length; at += 1 << 16)
        {
            var part = contents.AsSpan(at, Math.Min(1 << 16, contents.Length - at));
            Expect(Calls.WriteFile(file, part, out _, at));
        }

        Expect(Calls.SetFileTime(file, created, 0, written), Calls.CloseHandle(file));
        Expect(Calls.SetFileAttributes(@"X:\copy\data.bin", ReadOnly | Archive));
        _ = Calls.FindFiles(@"X:\copy\*.bin", out var found);
        var facts = found.Single().Stat;
        Assert.That(
            (facts.Size, facts.LastWriteTime, facts.CreationTime, facts.Attributes),
            Is.EqualTo((100_000L, written, created, ReadOnly | Archive)));
        Assert.That(TryOpen(@"X:\copy\data.bin", out _, Rights.AllWrite), Is.EqualTo(AccessDenied));
        file = Open(@"X:\copy\data.bin");
        byte[] read = new byte[contents.Length];
        Expect(Calls.ReadFile(file, read, out _, 0), Calls.CloseHandle(file));
        Assert.That(read, Is.EqualTo(contents));
    }

    [Test]
    public void Index_ReplacedAsGitDoes_IsTheNewOne()
    {
        Expect(Calls.CreateDirectory(@"X:\.git"), Calls.CreateDirectory(@"X:\.git\objects"));
        Write(@"X:\.git\index", "1");
        var held = Open(@"X:\.git\index.lock", Rights.AllWrite, FileMode.CreateNew);
        Assert.That(
            TryOpen(@"X:\.git\index.lock", out _, Rights.AllWrite, FileMode.CreateNew), Is.EqualTo(FileExists));
        Expect(Calls.WriteFile(held, "2"u8, out _), Calls.CloseHandle(held));
        var reader = Open(@"X:\.git\index");
        Expect(Calls.MoveFileEx(@"X:\.git\index.lock", @"X:\.git\other"), Calls.CloseHandle(reader));
        Expect(Calls.MoveFileEx(@"X:\.git\other", @"X:\.git\index", replaces: true));
        Assert.That(Read(@"X:\.git\index"), Is.EqualTo("2"));

        // Objects are read-only, and go with the repository all the same.
        Write(@"X:\.git\objects\tmp_obj_1", "object");
        Expect(
            Calls.SetFileAttributes(@"X:\.git\objects\tmp_obj_1", ReadOnly),
            Calls.MoveFileEx(@"X:\.git\objects\tmp_obj_1", @"X:\.git\objects\e69de29"));
        Assert.That(Calls.DeleteFile(@"X:\.git\objects\e69de29"), Is.EqualTo(AccessDenied));
        Expect(
            Calls.SetFileAttributes(@"X:\.git\objects\e69de29", 0), Calls.DeleteFile(@"X:\.git\objects\e69de29"),
            Calls.RemoveDirectory(@"X:\.git\objects"));
    }

    [Test]
    public void File_DeletedWhileOpen_IsReadOnAndItsNameIsFree()
    {
        Write(@"X:\f", "old");
        var reader = Open(@"X:\f");
        Expect(Calls.DeleteFile(@"X:\f"));
        Assert.That(TryOpen(@"X:\f", out _), Is.EqualTo(FileNotFound));
        Write(@"X:\F", "new", FileMode.CreateNew);
        Assert.That((Read(reader), Read(@"X:\f")), Is.EqualTo(("old", "new")));
        Expect(Calls.CloseHandle(reader));
        Assert.That(List(@"X:\*"), Is.EqualTo(new[] { "F" }));
    }

    [Test]
    public void File_ThatIsDeletedOnClose_GoesWithItsLastHandle()
    {
        var first = Open(@"X:\t", Rights.AllWrite, FileMode.CreateNew, flags: OpenFlags.DeleteOnClose);
        var second = Open(@"X:\t");
        Expect(Calls.CloseHandle(first));
        Assert.That(TryOpen(@"X:\t", out _), Is.Not.EqualTo(Success));
        Assert.That(Calls.ReadFile(second, new byte[1], out _), Is.EqualTo(Success));
        Expect(Calls.CloseHandle(second));
        Assert.That(List(@"X:\*"), Is.Empty);
    }

    [Test]
    public void Download_MarkedByABrowser_KeepsItsMark()
    {
        Write(@"X:\setup.exe", "MZ");
        Write(@"X:\setup.exe:Zone.Identifier", "[ZoneTransfer]");
        _ = Calls.FindStreams(@"X:\setup.exe", out var streams);
        Assert.That(streams, Is.EqualTo(new[] { ("::$DATA", 2L), (":Zone.Identifier:$DATA", 14L) }));
        Expect(Calls.MoveFileEx(@"X:\setup.exe", @"X:\run.exe"));
        Assert.That(Read(@"X:\run.exe:zone.identifier"), Is.EqualTo("[ZoneTransfer]"));
        Expect(Calls.DeleteFile(@"X:\run.exe:Zone.Identifier"));
        _ = Calls.FindStreams(@"X:\run.exe", out streams);
        Assert.That(streams, Has.Count.EqualTo(1));
    }

    [TestCase("target", false)]
    [TestCase(@"dir\..\target", false)]
    [TestCase("dir", true)]
    public async Task Link_MadeByAProgram_LeadsToItsTarget(string target, bool isDirectory)
    {
        Expect(Calls.CreateDirectory(@"X:\dir"));
        Write(@"X:\target", "text");
        Write(@"X:\dir\inner", "text");
        Expect(Calls.CreateSymbolicLink(@"X:\link", target, isDirectory));
        Assert.That(Read(isDirectory ? @"X:\link\inner" : @"X:\link"), Is.EqualTo("text"));
        Assert.That(
            (await Fs.ReadSymlinkAsync(await InoAsync("link"), None)).Target,
            Is.EqualTo(Name(target.Replace('\\', '/'))));
        Expect(isDirectory ? Calls.RemoveDirectory(@"X:\link") : Calls.DeleteFile(@"X:\link"));
        Assert.That(List(@"X:\*"), Is.EquivalentTo(new[] { "dir", "target" }));
    }

    [Test]
    public void Volume_ThatGetsALabel_KeepsIt()
    {
        Expect(Calls.SetVolumeLabel("Archive 1"));
        _ = Calls.GetVolumeInformation(out var volume);
        Assert.That((volume!.Label, volume.FileSystemName), Is.EqualTo(("Archive 1", "NTFS")));
        Expect(Calls.GetDiskFreeSpaceEx(out long total, out long free));
        Assert.That(free, Is.GreaterThan(0).And.LessThanOrEqualTo(total));
    }
}
