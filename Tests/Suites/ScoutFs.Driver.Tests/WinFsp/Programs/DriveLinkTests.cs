using System.IO;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Volume.Inodes;
using ScoutFs.WinFsp.Host.Calls;
using ScoutFs.WinFsp.Host.Win32;
using ScoutFs.WinFsp.Host.Wrapper;

namespace ScoutFs.Driver.Tests.WinFsp.Programs;

/// <summary>Symbolic links that Windows applications create.</summary>
internal sealed class DriveLinkTests : DriveFixture
{
    private const uint DirectoryLink = 0x410;
    private const uint FileLink = 0x420;
    private const uint NamesClass = 12;
    private const uint Hidden = 0x2;
    private const uint DeleteReparsePoint = 0x900ac;
    private const OpenFlags Itself = OpenFlags.OpenReparsePoint | OpenFlags.BackupSemantics;

    private static readonly byte[] SymlinkTag = [0x0c, 0, 0, 0xa0, 0, 0, 0, 0];

    [TestCase(@"X:\target")]
    [TestCase(@"Y:\elsewhere")]
    [TestCase("missing")]
    [TestCase("TARGET")]
    public void DirectoryLink_WhateverItsTarget_StaysOne(string target)
    {
        Expect(Calls.CreateDirectory(@"X:\target"), Calls.CreateSymbolicLink(@"X:\link", target, isDirectory: true));
        Assert.That(Stat(@"X:\link").Attributes, Is.EqualTo(DirectoryLink));
        Expect(Calls.RemoveDirectory(@"X:\target"), Calls.RemoveDirectory(@"X:\link"));
    }

    [Test]
    public void FileLink_ToADirectory_StaysOne()
    {
        Expect(Calls.CreateDirectory(@"X:\target"), Calls.CreateSymbolicLink(@"X:\link", "target", isDirectory: false));
        Assert.That((Stat(@"X:\link").Attributes, Stat(@"X:\link").Size), Is.EqualTo((FileLink, 0L)));
        Expect(Calls.DeleteFile(@"X:\link"));
    }

    [Test]
    public void DirectoryLink_WithoutItsReparsePoint_IsADirectory()
    {
        Expect(Calls.CreateSymbolicLink(@"X:\link", "missing", isDirectory: true));
        var link = Open(@"X:\link", ReadWrite, flags: Itself);
        Assert.That(Kernel.FsControl(link, DeleteReparsePoint, SymlinkTag, []).Status, Is.Zero);
        Expect(Calls.CloseHandle(link));
        Write(@"X:\link\f", "text");
    }

    [Test]
    public void DirectoryLink_OpenedItself_ListsAsAnEmptyDirectory()
    {
        Expect(Calls.CreateSymbolicLink(@"X:\link", "missing", isDirectory: true));
        var link = Open(@"X:\link", flags: Itself);
        byte[] reply = new byte[1000];
        Assert.That(Kernel.QueryDirectory(link, NamesClass, null, false, true, reply).Status, Is.Zero);
        Expect(Calls.CloseHandle(link));
    }

    [Test]
    public void Link_SetToHidden_IsHidden([Values] bool isDirectory)
    {
        Expect(Calls.CreateSymbolicLink(@"X:\link", "missing", isDirectory));
        Expect(Calls.SetFileAttributes(@"X:\link", Hidden));
        Assert.That(Stat(@"X:\link").Attributes, Is.EqualTo(Hidden | (isDirectory ? DirectoryLink : 0x400)));
    }

    [Test]
    public async Task Link_WithDataAndAStream_KeepsBothWhenItBecomesAFile()
    {
        Expect(Calls.CreateSymbolicLink(@"X:\link", "missing", isDirectory: false));
        var link = Open(@"X:\link", ReadWrite, flags: Itself);
        var stream = Open(@"X:\link:s", ReadWrite, FileMode.CreateNew, flags: Itself);
        Expect(Calls.WriteFile(link, "data"u8, out _), Calls.WriteFile(stream, "stream"u8, out _));
        Assert.That((Read(link), Read(stream), Stat(link).Size), Is.EqualTo(("data", "stream", 4L)));
        Expect(Calls.CloseHandle(stream));
        Assert.That(InodeAccess.IsSymlink(await InodeAsync(await InoAsync("link"))), Is.True);
        Assert.That(Kernel.FsControl(link, DeleteReparsePoint, SymlinkTag, []).Status, Is.Zero);
        Expect(Calls.CloseHandle(link));
        Assert.That((Read(@"X:\link"), Read(@"X:\link:s")), Is.EqualTo(("data", "stream")));
    }

    [Test]
    public void File_ThatBecomesALink_KeepsItsDataAndStreams([Values("", "data")] string data)
    {
        Write(@"X:\target", "target");
        Write(@"X:\f", data);
        Write(@"X:\f:s", "stream");
        var file = Open(@"X:\f", ReadWrite);
        byte[] reparse = ReparseBuffer.MakeLink("target", isRelative: true);
        Assert.That(Kernel.FsControl(file, NtCalls.SetReparsePoint, reparse, []).Status, Is.Zero);
        Assert.That(Read(@"X:\f"), Is.EqualTo("target"));
        Assert.That(Kernel.FsControl(file, DeleteReparsePoint, SymlinkTag, []).Status, Is.Zero);
        Expect(Calls.CloseHandle(file), Calls.FindStreams(@"X:\f", out var streams));
        Assert.That(streams.Select(static stream => stream.Size), Is.EqualTo(new long[] { data.Length, 6 }));
        Assert.That(Read(@"X:\f:s"), Is.EqualTo("stream"));
        if (data.Length > 0)
            Assert.That(Read(@"X:\f"), Is.EqualTo(data));
    }
}
