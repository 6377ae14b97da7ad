using System;
using System.IO;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Devices;

namespace ScoutFs.Integration.Tests.Devices;

public sealed class DiskFingerprintTests
{
    private const string Lun = "600140512345678900000000000000a1", Clone = "600140512345678900000000000000a2";

    private string _root = null!;

    [SetUp]
    public void SetUp() => _root = Directory.CreateTempSubdirectory("scoutfs-").FullName;

    [TearDown]
    public void TearDown() => Directory.Delete(_root, recursive: true);

    [Test]
    public async Task Of_Image_SurvivesRenameAndOverwriteButNotACopy()
    {
        BlockDevices.CreateImage($"{_root}/a", 8192);
        var original = await OfImageAsync("a");

        File.Move($"{_root}/a", $"{_root}/b");
        File.Copy($"{_root}/b", $"{_root}/a");
        await File.WriteAllBytesAsync($"{_root}/b", new byte[16384]);

        Assert.That(await OfImageAsync("b"), Is.EqualTo(original));
        AssertOther(await OfImageAsync("a"), original);
    }

    [Test]
    [Platform("Linux")]
    public async Task OfDevice_Loop_IsItsBackingFile()
    {
        await File.WriteAllTextAsync($"{_root}/a", "");
        using var file = File.OpenHandle($"{_root}/a");
        Put("loop0/loop/backing_file", $"{_root}/a");
        Put("loop1/loop/backing_file", $"{_root}/a");
        Put("loop1/loop/offset", "4096");

        Assert.That(Of("loop0"), Is.EqualTo(new LinuxFingerprints("host", _root).Of(file)));
        AssertOther(Of("loop1"), Of("loop0"));
        Assert.That(Of("loop0", "other").Scope, Is.Not.EqualTo(Of("loop0").Scope));
    }

    [Test]
    [Platform("Linux")]
    public void OfDevice_OneLun_IsEqualOnEveryPathHostAndOs()
    {
        AddLun("sda", Lun);
        AddLun("sdb", Clone);
        AddMap("dm-0", "mpath-alias", "sda");
        AddMap("dm-1", $"mpath-3{Lun}");
        Put("sda/sda1/partition", "1");
        Put("sda/sda1/start", "2048");
        var windows = new TestWindowsDisks();
        var disk = windows.AddDisk(3, TestWindowsDisks.Naa(Lun));
        var volume = new TestDiskAnswers().With(
            DiskVolumes.GetExtents, TestWindowsDisks.Words(1, 0, 3, 0, 1 << 20, 0, 1 << 30, 0));

        Assert.That(
            new[] { Of("dm-0", "other"), Of("dm-1"), WindowsFingerprints.OfDevice(disk, windows, "third") },
            Is.All.EqualTo(Of("sda")));
        Assert.That(WindowsFingerprints.OfDevice(volume, windows, "third"), Is.EqualTo(Of("sda/sda1")));
        AssertOther(Of("sdb"), Of("sda"));
        AssertOther(Of("sda/sda1"), Of("sda"));
        Assert.That(Of("sda").ToString(), Is.EqualTo("be3c86a6-8e3171c820f0ae1d"), "Archives store this value.");
    }

    [Test]
    [Platform("Linux")]
    public void OfDevice_LogicalVolume_DiffersFromItsSnapshotAndItsClone()
    {
        AddLun("sda", Lun);
        AddLun("sdb", Clone);
        AddMap("plain", "LVM-a", "sda");
        AddMap("real", "LVM-a-real", "sda");
        AddMap("origin", "LVM-a", "real");
        AddMap("snapshot", "LVM-b", "real", "sda");
        AddMap("clone", "LVM-a", "sdb");

        Assert.That(Of("origin", "other"), Is.EqualTo(Of("plain")));
        AssertOther(Of("snapshot"), Of("plain"));
        Assert.That(Of("clone").Scope, Is.Not.EqualTo(Of("plain").Scope));
    }

    [Test]
    [Platform("Linux")]
    public void OfDevice_Nvme_PrefersTheNguid()
    {
        Put("nvme0n1/nguid", "01234567-89ab-cdef-0123-456789abcdef");
        Put("nvme0n1/eui", "00 25 38 5a 91 50 12 34");

        Assert.That(Of("nvme0n1").Id, Is.EqualTo("eui.0123456789abcdef0123456789abcdef"));
    }

    [TestCase("")]
    [TestCase("same")]
    [Platform("Linux")]
    public void OfDevice_WithoutDesignators_IsNeverEqualOrComparable(string serial)
    {
        Put("vda/serial", serial);
        Put("vdb/serial", serial);

        Assert.That(new[] { Of("vda").Scope, Of("vdb").Scope, Of("vda", "other").Scope }, Is.Unique);
    }

    private static void AssertOther(DiskFingerprint one, DiskFingerprint other) =>
        Assert.That(one.ToString(), Does.StartWith(other.ToString()[..9]).And.Not.EqualTo(other.ToString()));

    private async Task<DiskFingerprint> OfImageAsync(string name)
    {
        await using var device = BlockDevices.Open(Path.Combine(_root, name), DeviceOpenOptions.ForReading).Device!;
        return DiskFingerprint.Of(device);
    }

    private DiskFingerprint Of(string name, string host = "host") =>
        new LinuxFingerprints(host, _root).OfDevice($"{_root}/block/{name}");

    // The designator of the port precedes that of the logical unit, and the last entry is truncated.
    private void AddLun(string name, string naa) => File.WriteAllBytes(
        PathOf($"{name}/device/vpd_pg83"),
        Convert.FromHexString($"0083003061930010{new string('f', 32)}01030010{naa}0103001060"));

    private void AddMap(string name, string uuid, params string[] slaves)
    {
        Put($"{name}/dm/uuid", uuid);
        foreach (string slave in slaves)
            _ = Directory.CreateSymbolicLink(PathOf($"{name}/slaves/{slave}"), $"../../{slave}");
    }

    private void Put(string name, string text) => File.WriteAllText(PathOf(name), text + "\n");

    private string PathOf(string name)
    {
        string path = $"{_root}/block/{name}";
        _ = Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        return path;
    }
}
