using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text;
using Fsp;
using NUnit.Framework;
using ScoutFs.Testing.Windows.Recordings;
using ScoutFs.WinFsp.Host;
using ScoutFs.WinFsp.Host.Calls;
using ScoutFs.WinFsp.Host.Security;
using ScoutFs.WinFsp.Host.Win32;
using ScoutFs.WinFsp.Sample;

namespace ScoutFs.WinFsp;

/// <summary>Programs find through the simulated host what they find on Windows.</summary>
public sealed class Win32CallsTests
{
    private const uint Success = 0;
    private const uint FileNotFound = 2;
    private const uint AccessDenied = 5;
    private const uint SharingViolation = 32;
    private const uint EndOfFile = 38;
    private const uint FileExists = 80;
    private const uint DirectoryNotEmpty = 145;
    private const uint AlreadyExists = 183;

    private FileSystemHost _host = null!;
    private NtCalls _kernel = null!;
    private Win32Calls _calls = null!;

    [SetUp]
    public void Mount()
    {
        SimulatedHost.Install();
        var tree = new SampleTree(RecordedFiles.TreeLines(), isCaseSensitive: false);
        _host = SampleHost.Make(new SampleFileSystem(tree, new Transcript(), removesGuard: true));
        Assert.That(_host.Mount("X:"), Is.Zero);
        _kernel = new NtCalls(_host);
        _calls = new Win32Calls(_kernel);
    }

    [TearDown]
    public void Unmount() => _host.Dispose();

    [TestCase(0xC0000000u, Success)]
    [TestCase(Rights.Append, 87u)]
    public void CreateFile_Unbuffered_RefusesOnlyExplicitAppendAccess(uint access, uint expected)
        => Assert.That(
            _calls.CreateFile(@"X:\a.txt", access, FileShare.None, FileMode.Open, out _, OpenFlags.NoBuffering),
            Is.EqualTo(expected));

    [Test]
    public void CreateFile_ThroughJunction_OpensTheTarget()
    {
        _calls = new Win32Calls(new NtCalls(_host) { FollowsJunctions = true });
        Assert.That(Touch(@"X:\junction\new.txt", FileMode.CreateNew), Is.EqualTo(Success));
        Assert.That(Touch(@"X:\dir\new.txt", FileMode.CreateNew), Is.EqualTo(FileExists));
        Assert.That(_calls.FindFiles(@"X:\junction\new.*", out var found), Is.EqualTo(Success));
        Assert.That(found.Select(file => file.Name), Is.EqualTo(new[] { "new.txt" }));
    }

    [Test]
    public void CreateFile_Modes_DoAsNamed()
    {
        uint[] errors =
        [
            .. new[] { FileMode.CreateNew, FileMode.Open, FileMode.OpenOrCreate, FileMode.Truncate, FileMode.Create }
                .Select(mode => Touch(@"X:\a.txt", mode)),
            Touch(@"X:\n.txt", FileMode.Open),
            Touch(@"X:\n.txt", FileMode.OpenOrCreate),
            Touch(@"X:\n.txt", FileMode.CreateNew),
        ];
        Assert.That(errors, Is.EqualTo(new[]
        {
            FileExists, Success, Success, Success, Success, FileNotFound, Success, FileExists,
        }));
    }

    [Test]
    public void CreateFile_FileThatIsNotShared_IsRefused()
    {
        NtFile file = Open(@"X:\a.txt", Rights.AllRead, FileShare.Read);
        uint error = _calls.CreateFile(
            @"X:\a.txt", Rights.AllWrite, FileShare.ReadWrite, FileMode.Open, out NtFile? other);
        _calls.CloseHandle(file);
        Assert.That((error, other), Is.EqualTo((SharingViolation, (NtFile?)null)));
        Assert.That(Touch(@"X:\a.txt", FileMode.Open), Is.EqualTo(Success));
    }

    [Test]
    public void CreateFile_DeleteOnClose_RemovesFile()
    {
        uint created = _calls.CreateFile(
            @"X:\n.txt", Rights.AllWrite, FileShare.None, FileMode.CreateNew, out NtFile? file,
            OpenFlags.DeleteOnClose);
        _calls.CloseHandle(file!);
        Assert.That((created, _calls.GetFileAttributesEx(@"X:\n.txt", out _)), Is.EqualTo((Success, FileNotFound)));
    }

    [Test]
    public void ReadFile_AfterWrites_GivesWhatWasWritten()
    {
        NtFile file = Open(@"X:\a.txt", Rights.AllRead | Rights.AllWrite);
        _calls.WriteFile(file, "ab"u8, out int written);
        _calls.WriteFile(file, "END"u8, out _, -1);
        _calls.SetEndOfFile(file, 12);
        byte[] buffer = new byte[20];
        _calls.ReadFile(file, buffer, out int bytesRead, 0);
        uint atEnd = _calls.ReadFile(file, buffer.AsSpan(15), out int none);
        uint behindEnd = _calls.ReadFile(file, buffer.AsSpan(15), out _, 100);
        Assert.That(_calls.FlushFileBuffers(file), Is.EqualTo(Success));
        _calls.CloseHandle(file);
        Assert.That(Encoding.ASCII.GetString(buffer, 0, bytesRead), Is.EqualTo("ab23456789EN"));
        Assert.That((written, atEnd, none, behindEnd), Is.EqualTo((2, Success, 0, EndOfFile)));
    }

    [Test]
    public void LockFile_RangeOfAnother_IsRefusedUntilUnlocked()
    {
        NtFile one = Open(@"X:\a.txt", Rights.AllRead);
        NtFile two = Open(@"X:\a.txt", Rights.AllRead);
        uint[] errors =
        [
            _calls.LockFile(one, 0, 4, isExclusive: true), _calls.LockFile(two, 3, 4, isExclusive: false),
            _calls.ReadFile(two, new byte[1], out _), _calls.UnlockFile(one, 0, 4),
            _calls.LockFile(two, 3, 4, isExclusive: false),
        ];
        _calls.CloseHandle(one);
        _calls.CloseHandle(two);
        Assert.That(errors, Is.EqualTo(new uint[] { 0, 33, 33, 0, 0 }));
    }

    [Test]
    public void GetFileInformationByHandle_File_TellsSameAsItsName()
    {
        NtFile file = Open(@"X:\a.txt", Rights.AllRead);
        _calls.GetFileInformationByHandle(file, out FileInformation byHandle);
        _calls.CloseHandle(file);
        _calls.GetFileAttributesEx(@"X:\A.TXT", out FileInformation byName);
        Assert.That(byHandle with { LastAccessTime = byName.LastAccessTime }, Is.EqualTo(byName with { Index = 2 }));
        Assert.That((byName.Size, byName.Attributes), Is.EqualTo((10L, 0x20u)));
    }

    [Test]
    public void SetFileTime_AndAttributes_AreFound()
    {
        _calls.SetFileAttributes(@"X:\a.txt", 0x22);
        NtFile file = Open(@"X:\a.txt", Rights.WriteAttributes);
        uint error = _calls.SetFileTime(file, RecordedText.T1, 0, 5);
        _calls.CloseHandle(file);
        _calls.GetFileAttributesEx(@"X:\a.txt", out FileInformation facts);
        Assert.That(
            (error, facts.Attributes, facts.CreationTime, facts.LastWriteTime),
            Is.EqualTo((Success, 0x22u, RecordedText.T1, 5L)));
    }

    [Test]
    public void Directories_MadeAndRemoved_MustBeEmpty()
    {
        uint[] errors =
        [
            _calls.CreateDirectory(@"X:\n"), _calls.CreateDirectory(@"X:\n"), _calls.CreateDirectory(@"X:\n\m"),
            _calls.RemoveDirectory(@"X:\n"), _calls.RemoveDirectory(@"X:\n\m"), _calls.RemoveDirectory(@"X:\n"),
        ];
        Assert.That(errors, Is.EqualTo(new uint[] { 0, AlreadyExists, 0, DirectoryNotEmpty, 0, 0 }));
    }

    [Test]
    public void DeleteFile_FileThatIsOpen_IsGoneAtOnce()
    {
        NtFile reader = Open(@"X:\a.txt", Rights.AllRead);
        uint[] errors =
        [
            _calls.DeleteFile(@"X:\a.txt"), _calls.DeleteFile(@"X:\a.txt"), _calls.DeleteFile(@"X:\ro.txt"),
            _calls.DeleteFile(@"X:\dir"), _calls.ReadFile(reader, new byte[4], out int bytesRead),
        ];
        _calls.CloseHandle(reader);
        Assert.That(errors, Is.EqualTo(new uint[] { 0, FileNotFound, AccessDenied, AccessDenied, 0 }));
        Assert.That(bytesRead, Is.EqualTo(4));
    }

    [Test]
    public void MoveFileEx_ExistingTarget_IsReplacedOnlyWhenAsked()
    {
        uint[] errors =
        [
            _calls.MoveFileEx(@"X:\a.txt", @"X:\dir\one.txt"), _calls.MoveFileEx(@"X:\a.txt", @"X:\dir\one.txt", true),
            _calls.MoveFileEx(@"X:\dir", @"X:\moved"), _calls.GetFileAttributesEx(@"X:\a.txt", out _),
        ];
        _calls.GetFileAttributesEx(@"X:\moved\one.txt", out FileInformation facts);
        Assert.That(errors, Is.EqualTo(new uint[] { AlreadyExists, 0, 0, FileNotFound }));
        Assert.That(facts.Size, Is.EqualTo(10));
    }

    [Test]
    public void CopyFile_WithStreams_CopiesAllButOnlyWhenAsked()
    {
        _calls.SetFileAttributes(@"X:\streams.txt", 0x22);
        uint[] errors =
        [
            _calls.CopyFile(@"X:\streams.txt", @"X:\n.txt", failsIfExists: true),
            _calls.CopyFile(@"X:\streams.txt", @"X:\n.txt", failsIfExists: true),
            _calls.CopyFile(@"X:\streams.txt", @"X:\a.txt", failsIfExists: false),
            _calls.CopyFile(@"X:\missing.txt", @"X:\a.txt", failsIfExists: false),
        ];
        _calls.GetFileAttributesEx(@"X:\n.txt", out FileInformation copied);
        _calls.FindStreams(@"X:\a.txt", out List<(string Name, long Size)> streams);
        Assert.That(errors, Is.EqualTo(new uint[] { 0, FileExists, 0, FileNotFound }));
        Assert.That((copied.Attributes, copied.LastWriteTime), Is.EqualTo((0x22u, RecordedText.T0)));
        Assert.That(streams, Is.EqualTo(new[] { ("::$DATA", 4L), (":one:$DATA", 5L), (":Two:$DATA", 7L) }));
    }

    [TestCase("target.txt", ExpectedResult = "22")]
    [TestCase(@"X:\dir\target.txt", ExpectedResult = "22")]
    public string CreateSymbolicLink_Opened_LeadsToTarget(string target)
    {
        _calls.MoveFileEx(@"X:\dir\Two.txt", @"X:\dir\target.txt");
        Assert.That(_calls.CreateSymbolicLink(@"X:\dir\link", target, isDirectory: false), Is.EqualTo(Success));
        NtFile file = Open(@"X:\dir\link", Rights.AllRead);
        byte[] buffer = new byte[10];
        _calls.ReadFile(file, buffer, out int bytesRead);
        _calls.CloseHandle(file);
        return Encoding.ASCII.GetString(buffer, 0, bytesRead);
    }

    [TestCase(@"X:\dir\*", ExpectedResult = ".|..|one.txt|sub|Two.txt|up.txt")]
    [TestCase(@"X:\dir\*.*", ExpectedResult = ".|..|one.txt|sub|Two.txt|up.txt")]
    [TestCase(@"X:\dir\t*.txt", ExpectedResult = "Two.txt")]
    [TestCase(@"X:\dir\???.txt", ExpectedResult = "one.txt|Two.txt|up.txt")]
    [TestCase(@"X:\dir\ONE.txt", ExpectedResult = "one.txt")]
    [TestCase(@"X:\dir\missing", ExpectedResult = "2")]
    [TestCase(@"X:\missing\*", ExpectedResult = "3")]
    public string FindFiles_Pattern_GivesMatches(string name)
    {
        uint error = _calls.FindFiles(name, out List<(string Name, FileInformation Stat)> files);
        return error == Success ? string.Join('|', files.Select(file => file.Name)) : $"{error}";
    }

    [Test]
    public void FindFiles_ManyFiles_GivesEachOnceWithItsFacts()
    {
        string[] names = [.. Enumerable.Range(0, 500).Select(number => $"a rather long name {number:d4}")];
        foreach (string name in names)
            Touch(@"X:\emptydir\" + name, FileMode.CreateNew);
        _calls.FindFiles(@"X:\emptydir\a*", out List<(string Name, FileInformation Stat)> files);
        _calls.GetFileAttributesEx(@"X:\emptydir\" + names[^1], out FileInformation last);
        Assert.That(files.Select(file => file.Name), Is.EqualTo(names));
        Assert.That(files[^1].Stat, Is.EqualTo(last));
    }

    [Test]
    public void FindStreams_FileWithStreams_GivesNamesAndSizes()
    {
        _calls.FindStreams(@"X:\streams.txt", out List<(string Name, long Size)> streams);
        Assert.That(streams, Is.EqualTo(new[] { ("::$DATA", 4L), (":one:$DATA", 5L), (":Two:$DATA", 7L) }));
    }

    [Test]
    public void SetFileSecurity_EntriesThatOnlyLetRead_KeepWritersOut()
    {
        uint error = _calls.SetFileSecurity(@"X:\a.txt", 4, Sddl.Parse("D:P(A;;FR;;;WD)"));
        _calls.GetFileSecurity(@"X:\a.txt", 4, out SecurityDescriptor? descriptor);
        uint written = _calls.CreateFile(@"X:\a.txt", Rights.AllWrite, FileShare.ReadWrite, FileMode.Open, out _);
        Assert.That((error, Sddl.Format(descriptor!), written), Is.EqualTo((Success, "D:P(A;;FR;;;WD)", AccessDenied)));
    }

    [TestCase("(A;OICI;FR;;;WD)", false, ExpectedResult = "(A;ID;FR;;;WD)")]
    [TestCase("(A;OICI;FR;;;WD)", true, ExpectedResult = "(A;OICIID;FR;;;WD)")]
    [TestCase("(A;OICINP;FR;;;WD)", true, ExpectedResult = "(A;ID;FR;;;WD)")]
    [TestCase("(A;OICIIO;GA;;;CO)", false, ExpectedResult = "(A;ID;FA;;;S-1-5-21-1-2-3-1001)")]
    [TestCase("(A;OICIIO;GA;;;CO)", true, ExpectedResult = "(A;ID;FA;;;S-1-5-21-1-2-3-1001)(A;OICIIOID;GA;;;CO)")]
    [TestCase("(A;CIIO;FR;;;CG)(A;OI;FA;;;SY)", false, ExpectedResult = "(A;ID;FA;;;SY)")]
    [TestCase(
        "(A;CIIO;FR;;;CG)(A;OI;FA;;;SY)", true,
        ExpectedResult = "(A;ID;FR;;;S-1-5-21-1-2-3-513)(A;CIIOID;FR;;;CG)(A;OIIOID;FA;;;SY)")]
    public string CreateFile_DirectoryWithEntries_InheritsThem(string entries, bool isDirectory)
    {
        _kernel.Caller = new Caller { User = new("S-1-5-21-1-2-3-1001"), PrimaryGroup = new("S-1-5-21-1-2-3-513") };
        _calls.SetFileSecurity(@"X:\dir", 4, Sddl.Parse($"D:P{entries}(A;;FA;;;WD)"));
        uint error = isDirectory ? _calls.CreateDirectory(@"X:\dir\n") : Touch(@"X:\dir\n", FileMode.CreateNew);
        _calls.GetFileSecurity(@"X:\dir\n", 4, out SecurityDescriptor? descriptor);
        Assert.That(error, Is.EqualTo(Success));
        return Sddl.Format(descriptor!)["D:AI".Length..];
    }

    [TestCase("(A;;FR;;;WD)", ExpectedResult = Success)]
    [TestCase("(A;;FR;;;OW)", ExpectedResult = AccessDenied)]
    [TestCase("(A;;FA;;;OW)", ExpectedResult = Success)]
    public uint SetFileSecurity_ByOwner_IsUpToEntriesForOwners(string entry)
    {
        _calls.SetFileSecurity(@"X:\a.txt", 4, Sddl.Parse($"D:P{entry}"));
        return _calls.SetFileSecurity(@"X:\a.txt", 4, Sddl.Parse("D:P(A;;FA;;;WD)"));
    }

    [Test]
    public void GetVolumeInformation_LabelledVolume_TellsWhatHostWasGiven()
    {
        _calls.SetVolumeLabel("new");
        _calls.GetDiskFreeSpaceEx(out long totalBytes, out long freeBytes);
        _calls.GetVolumeInformation(out VolumeInformation? facts);
        Assert.That((totalBytes, freeBytes), Is.EqualTo((1L << 30, 1L << 29)));
        Assert.That(facts, Is.EqualTo(new VolumeInformation("new", 0x12345678, 255, facts!.Flags, "NTFS")));
    }

    [TestCase(@"X:/dir/./sub/../one.txt", ExpectedResult = Success)]
    [TestCase(@"X:\a.txt. .", ExpectedResult = Success)]
    [TestCase(@"\\?\X:\a.txt", ExpectedResult = Success)]
    [TestCase(@"\\?\X:\a.txt.", ExpectedResult = FileNotFound)]
    [TestCase(@"X:\a*", ExpectedResult = 123u)]
    [TestCase(@"X:\missing\a.txt", ExpectedResult = 3u)]
    public uint GetFileAttributesEx_Spelling_IsUnderstood(string name) => _calls.GetFileAttributesEx(name, out _);

    private NtFile Open(string name, uint access, FileShare share = FileShare.ReadWrite | FileShare.Delete)
    {
        Assert.That(_calls.CreateFile(name, access, share, FileMode.Open, out NtFile? file), Is.EqualTo(Success));
        return file!;
    }

    private uint Touch(string name, FileMode mode)
    {
        uint error = _calls.CreateFile(name, Rights.AllWrite, FileShare.ReadWrite, mode, out NtFile? file);
        if (file is not null)
            _calls.CloseHandle(file);
        return error;
    }
}
