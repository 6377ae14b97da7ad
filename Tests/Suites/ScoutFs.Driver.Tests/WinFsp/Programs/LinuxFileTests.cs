using System;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.WinFsp.Host.Calls;
using ScoutFs.WinFsp.Host.Security;
using ScoutFs.WinFsp.Host.Win32;
using static Fsp.FileSystemBase;
using FileMode = ScoutFs.Volume.Format.FileMode;

namespace ScoutFs.Driver.Tests.WinFsp.Programs;

/// <summary>Programs of Windows and of Linux on the same files.</summary>
internal sealed class LinuxFileTests : DriveFixture
{
    private const uint ReadOnly = 0x1;
    private const uint Hidden = 0x2;
    private const uint Archive = 0x20;

    [Test]
    public async Task File_ThatNobodyMayWrite_IsDeletedOnceItIsNotReadOnly()
    {
        Kernel.Caller = Kernel.Caller with { User = new("S-1-22-1-1001") };
        _ = await CreateAsync("object", mode: FileMode.Regular | 0x124, uid: 1001);
        Assert.That(Stat(@"X:\object").Attributes, Is.EqualTo(ReadOnly | Archive));
        Assert.That(Calls.DeleteFile(@"X:\object"), Is.EqualTo(AccessDenied));
        Expect(Calls.SetFileAttributes(@"X:\object", Archive));
        Assert.That(Stat(@"X:\object").Attributes, Is.EqualTo(Archive));
        Expect(Calls.DeleteFile(@"X:\object"));
    }

    [Test]
    public void Folder_ThatGetsANameWithADot_IsNotHidden()
    {
        Expect(Calls.CreateDirectory(@"X:\New folder"), Calls.MoveFileEx(@"X:\New folder", @"X:\.settings"));
        Assert.That(Stat(@"X:\.settings").Attributes & Hidden, Is.Zero);
    }

    [Test]
    public async Task ExtendedAttributes_OfFiles_AreThoseThatWereSetAndLinuxOwners()
    {
        Write(@"X:\windows", "text");
        _ = await CreateAsync("linux");
        byte[] list = new byte[1000];
        foreach (var (name, status) in new[] { (@"X:\windows", STATUS_NO_EAS_ON_FILE), (@"X:\linux", STATUS_SUCCESS) })
        {
            var file = Open(name);
            Assert.That(Kernel.QueryEa(file, null, false, true, list).Status, Is.EqualTo(status), name);
            Expect(Calls.CloseHandle(file));
        }
    }

    [Test]
    public async Task Link_OfWsl_IsASymlinkOfLinux()
    {
        // Version 2, and the target as Linux writes it.
        byte[] data = [0x1d, 0, 0, 0xa0, 9, 0, 0, 0, 2, 0, 0, 0, .. "../ü"u8];
        MakeReparsePoint(@"X:\link", data);
        Assert.That((await Fs.ReadSymlinkAsync(await InoAsync("link"), None)).Target, Is.EqualTo(Name("../ü")));
        Assert.That(ReadReparsePoint(@"X:\link"), Is.EqualTo(data));
    }

    [Test]
    public async Task Link_FromTheRootOfTheDrive_LeadsThereOnLinuxToo()
    {
        Expect(Calls.CreateDirectory(@"X:\a"), Calls.CreateDirectory(@"X:\a\b"));
        Write(@"X:\target", "text");
        byte[] data = ScoutFs.WinFsp.Host.Wrapper.ReparseBuffer.MakeLink(@"\target", isRelative: true);
        MakeReparsePoint(@"X:\a\b\link", data);
        Assert.That(Read(@"X:\a\b\link"), Is.EqualTo("text"));
        Assert.That(ReadReparsePoint(@"X:\a\b\link"), Is.EqualTo(data));
        var (_, directory, _) = await Fs.LookupAsync(await InoAsync("a"), Name("b"), None);
        var (_, link, _) = await Fs.LookupAsync(directory, Name("link"), None);
        Assert.That((await Fs.ReadSymlinkAsync(link, None)).Target, Is.EqualTo(Name("../../target")));
    }

    [Test]
    public async Task Socket_ThatAProgramBinds_IsOneForLinux()
    {
        byte[] data = [0x23, 0, 0, 0x80, 0, 0, 0, 0];
        MakeReparsePoint(@"X:\socket", data);
        Assert.That(ReadReparsePoint(@"X:\socket"), Is.EqualTo(data));
        Assert.That(
            (await InodeAsync(await InoAsync("socket"))).Mode & FileMode.TypeMask, Is.EqualTo(FileMode.Socket));
        Expect(Calls.DeleteFile(@"X:\socket"));
    }

    [Test]
    public async Task File_BehindALink_IsNotOpenedWithoutALookAtTheLink()
    {
        _ = await MakeDirectoryAsync("dir");
        _ = await CreateAsync("link", mode: FileMode.Symlink | 0x1ff, target: "dir");
        int status = Callbacks.Open(
            @"\link\a", 1u << 24, Rights.AllRead, out _, out object? opened, out _, out _);
        Assert.That((opened, status), Is.EqualTo(((object?)null, STATUS_REPARSE_POINT_NOT_RESOLVED)));
    }

    [TestCase("0c0000a02000000000000a000a000a000100000061002e0074007800740061002e00740078007400", FileMode.Symlink)]
    [TestCase("341200000600000011111111222233334444555555555555637573746f6d", FileMode.Regular)]
    public async Task File_CreatedWithReparseData_IsThatFromTheStart(string hex, uint type)
    {
        byte[] data = Convert.FromHexString(hex);
        CreateWithReparseData(@"\made", data);
        Assert.That(ReadReparsePoint(@"X:\made"), Is.EqualTo(data));
        Assert.That((await InodeAsync(await InoAsync("made"))).Mode & FileMode.TypeMask, Is.EqualTo(type));
    }

    private unsafe void CreateWithReparseData(string path, byte[] data)
    {
        const uint creates = 2u << 24;
        byte[] descriptor = Sddl.Parse("O:BAG:BAD:P(A;;FA;;;WD)").ToBytes();
        fixed (byte* start = data)
        {
            Assert.That(
                Callbacks.CreateEx(
                    path, creates | FILE_OPEN_REPARSE_POINT, Rights.All, 0, descriptor, 0, (nint)start,
                    (uint)data.Length, true, out _, out object? made, out var info, out _),
                Is.EqualTo(STATUS_SUCCESS));
            Assert.That(info.ReparseTag, Is.EqualTo(BitConverter.ToUInt32(data)));
            Callbacks.Cleanup(null, made, null, 0);
            Callbacks.Close(null, made);
        }
    }

    private void MakeReparsePoint(string name, byte[] data)
    {
        var file = Open(name, Rights.AllWrite | Rights.Delete, System.IO.FileMode.CreateNew);
        Assert.That(Kernel.FsControl(file, NtCalls.SetReparsePoint, data, []).Status, Is.EqualTo(STATUS_SUCCESS));
        Expect(Calls.CloseHandle(file));
    }

    private byte[] ReadReparsePoint(string name)
    {
        const uint getReparsePoint = 0x900a8;
        var file = Open(name, Rights.ReadAttributes, flags: OpenFlags.OpenReparsePoint);
        byte[] data = new byte[1000];
        var result = Kernel.FsControl(file, getReparsePoint, [], data);
        Expect(Calls.CloseHandle(file));
        return data[..(int)result.Information];
    }
}
