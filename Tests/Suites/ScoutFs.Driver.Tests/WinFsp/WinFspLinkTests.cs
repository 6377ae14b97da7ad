using System;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Driver.WinFsp.Attributes;
using ScoutFs.Driver.WinFsp.Handles;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Driver.WinFsp.Security;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Format;

namespace ScoutFs.Driver.Tests.WinFsp;

/// <summary>Symbolic links, special files and other reparse points.</summary>
internal sealed class WinFspLinkTests : WinFspFixture
{
    // A relative link to a.txt, and to dir, as Windows programs make them.
    private const string ToFile = "0c0000a02000000000000a000a000a000100000061002e0074007800740061002e00740078007400";
    private const string ToDirectory = "0c0000a018000000000006000600060001000000640069007200640069007200";

    private const string ToDrive = "0c0000a0340000000000180018001000000000005c003f003f005c0058003a005c0061002e00740078"
        + "00740058003a005c0061002e00740078007400";

    [Test]
    public async Task Symlink_OfLinux_IsALinkOfWindows()
    {
        _ = await CreateAsync("link", mode: FileMode.Symlink | 0x1ff, target: "a.txt");
        var (status, data) = await Windows.ReparsePoints.GetReparsePointAsync(@"\LINK", None);
        Assert.That((status, Convert.ToHexStringLower(data)), Is.EqualTo((NtStatus.Success, ToFile)));
        var facts = await FactsAsync(@"\link");
        Assert.That(facts.Attributes, Is.EqualTo(WindowsAttributes.Archive | WindowsAttributes.ReparsePoint));
        Assert.That((facts.ReparseTag, facts.SizeBytes), Is.EqualTo((ReparsePoint.Symlink, 5UL)));
        Assert.That(await ExistsAsync(@"\link\x"), Is.EqualTo(NtStatus.Reparse));
        await MakeClosedAsync(@"\f");
        Assert.That(
            (await Windows.ReparsePoints.GetReparsePointAsync(@"\f", None)).Status,
            Is.EqualTo(NtStatus.NotAReparsePoint));
    }

    [TestCase("dir", true)]
    [TestCase("dir/../dir/.", true)]
    [TestCase("chain", true)]
    [TestCase("file", false)]
    [TestCase("missing", false)]
    [TestCase("loop", false)]
    [TestCase("/dir", false, Description = "somewhere on a Linux node")]
    public async Task Symlink_ToADirectory_IsADirectoryForWindows(string target, bool isDirectory)
    {
        _ = await MakeDirectoryAsync("dir");
        _ = await CreateAsync("file");
        _ = await CreateAsync("chain", mode: FileMode.Symlink | 0x1ff, target: "dir");
        _ = await CreateAsync("loop", mode: FileMode.Symlink | 0x1ff, target: "loop");
        _ = await CreateAsync("link", mode: FileMode.Symlink | 0x1ff, target: target);
        Assert.That(
            (await FactsAsync(@"\link")).Attributes.HasFlag(WindowsAttributes.Directory), Is.EqualTo(isDirectory));
    }

    [TestCase(ToFile, "a.txt")]
    [TestCase(ToDrive, "/??/X:/a.txt")]
    public async Task Link_ThatAProgramMakes_IsASymlink(string hex, string target)
    {
        var file = await MakeAsync(@"\link");
        byte[] data = Convert.FromHexString(hex);
        Assert.That(await Windows.ReparsePoints.SetReparsePointAsync(file, data, None), Is.EqualTo(NtStatus.Success));
        Assert.That(await ListAsync(@"\"), Is.EqualTo(new[] { "link" }));
        Assert.That((await Fs.ReadSymlinkAsync(file.Ino, None)).Target, Is.EqualTo(Name(target)));
        Assert.That((await InodeAsync(file.Ino)).Uid.Value, Is.EqualTo(1001));
        var (_, read) = await Windows.ReparsePoints.GetReparsePointAsync(file, None);
        Assert.That(Convert.ToHexStringLower(read), Is.EqualTo(hex));

        // And a file again.
        Assert.That(
            await Windows.ReparsePoints.DeleteReparsePointAsync(file, data, None), Is.EqualTo(NtStatus.Success));
        Assert.That((await FactsAsync(file)).Attributes, Is.EqualTo(WindowsAttributes.Archive));
        await CloseAsync(file);
    }

    [Test]
    public async Task Link_ThatAProgramMakesOfADirectory_TakesItsPlace()
    {
        await MakeClosedAsync(@"\dir", OpenOptions.IsDirectory);
        var link = await MakeAsync(@"\link", OpenOptions.IsDirectory);
        Assert.That(
            await Windows.ReparsePoints.SetReparsePointAsync(link, Convert.FromHexString(ToDirectory), None),
            Is.EqualTo(NtStatus.Success));
        const WindowsAttributes linked = WindowsAttributes.Directory | WindowsAttributes.ReparsePoint;
        Assert.That((await FactsAsync(link)).Attributes, Is.EqualTo(linked));
        await CloseAsync(link);
        var full = await OpenAsync(@"\");
        Assert.That(
            await Windows.ReparsePoints.SetReparsePointAsync(full, Convert.FromHexString(ToDirectory), None),
            Is.EqualTo(NtStatus.DirectoryNotEmpty));
        await CloseAsync(full);
    }

    [Test]
    public async Task Link_OfLinux_IsNotForEverybodyToChange()
    {
        _ = await CreateAsync("link", mode: FileMode.Symlink | 0x1ff, uid: 1001, gid: 1002, target: "a.txt");
        var (_, facts) = await Windows.Opener.GetSecurityByNameAsync(@"\link", wantsDescriptor: true, None);
        _ = SecurityParts.TryRead(facts.Descriptor, out var parts);
        var ofEverybody = AccessRights.None;
        foreach (var entry in AclEntries.Of(parts.Dacl))
            ofEverybody |= entry.Sid.SequenceEqual(Sid.Everyone) ? entry.Rights : 0;
        Assert.That(ofEverybody & AccessRights.ReadData, Is.EqualTo(AccessRights.ReadData));
        const AccessRights changes = AccessRights.WriteData | AccessRights.WriteAttributes;
        Assert.That(ofEverybody & changes, Is.EqualTo(AccessRights.None));
    }

    [Test]
    public async Task ReparsePoint_ThatLinuxDoesNotKnow_IsKept()
    {
        byte[] data = Convert.FromHexString("341200000600000011111111222233334444555555555555637573746f6d");
        var directory = await MakeAsync(@"\custom", OpenOptions.IsDirectory);
        Assert.That(
            await Windows.ReparsePoints.SetReparsePointAsync(directory, data, None), Is.EqualTo(NtStatus.Success));
        Assert.That((await Windows.ReparsePoints.GetReparsePointAsync(@"\custom", None)).Value, Is.EqualTo(data));
        Assert.That((await FactsAsync(directory)).ReparseTag, Is.EqualTo(0x1234));
        Assert.That(await ExistsAsync(@"\custom\x"), Is.EqualTo(NtStatus.Reparse));
        Assert.That(
            await Windows.ReparsePoints.DeleteReparsePointAsync(directory, Convert.FromHexString(ToFile), None),
            Is.EqualTo(NtStatus.IoReparseTagMismatch));
        Assert.That(
            await Windows.ReparsePoints.DeleteReparsePointAsync(directory, data, None), Is.EqualTo(NtStatus.Success));
        Assert.That(await ExistsAsync(@"\custom\x"), Is.EqualTo(NtStatus.ObjectNameNotFound));
        await CloseAsync(directory);
    }

    [TestCase(FileMode.Fifo, 0x80000024U)]
    [TestCase(FileMode.Socket, 0x80000023U)]
    [TestCase(FileMode.CharDevice, 0x80000025U)]
    [TestCase(FileMode.BlockDevice, 0x80000026U)]
    public async Task SpecialFile_OfLinux_HasATagAndNoData(uint type, uint tag)
    {
        _ = await CreateAsync("special", mode: type | 0x1a4);
        var (_, data) = await Windows.ReparsePoints.GetReparsePointAsync(@"\special", None);
        Assert.That((data.Length, ReparsePoint.TagOf(data)), Is.EqualTo((8, tag)));
        Assert.That((await FactsAsync(@"\special")).ReparseTag, Is.EqualTo(tag));
    }

    [TestCase("/srv/volume/x/y", @"\x\y")]
    [TestCase("/srv/volume", @"\")]
    [TestCase("../a/b:c", "..\\a\\b\uf03ac")]
    public void Target_OfASymlink_BecomesAPathOfWindowsAndComesBack(string target, string path)
    {
        const string root = "/srv/volume";
        byte[] data = ReparsePoint.OfSymlink(Name(target), NameMap.Sfu, root);
        Assert.That(Convert.ToHexString(data), Does.EndWith(Convert.ToHexString(Utf16(path))));
        Assert.That(
            ReparsePoint.ReadSymlink(data, NameMap.Sfu, root, out byte[] read),
            Is.EqualTo(NtStatus.Success));
        Assert.That(System.Text.Encoding.UTF8.GetString(read).TrimEnd('/'), Is.EqualTo(target));
    }

    [Test]
    public void Target_ElsewhereOnLinux_IsNothingThatWindowsFollows()
    {
        byte[] data = ReparsePoint.OfSymlink(Name("/etc/passwd"), NameMap.Sfu, "/srv/volume");
        Assert.That(ReparsePoint.TagOf(data), Is.EqualTo(0xa000001d));
        Assert.That(data[12..], Is.EqualTo(Name("/etc/passwd")));
        byte[] link = Convert.FromHexString(ToFile);
        for (int length = 0; length < 30; length++)
        {
            Assert.That(
                ReparsePoint.ReadSymlink(link.AsSpan(0, length), NameMap.Sfu, null, out _),
                Is.EqualTo(NtStatus.IoReparseDataInvalid));
        }
    }
}
