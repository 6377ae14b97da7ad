using System.IO;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Devices;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Integration.Tests.Devices;

/// <summary>A device that is in use must also be found in use through a loop device, or through its image.</summary>
[Platform("Linux")]
internal sealed class LoopAliasTests
{
    private const long SizeBytes = 2 << 20;

    private static readonly DeviceOpenOptions AsClusterNode = new() { Access = DeviceAccess.ReadWrite };

    [Test]
    public async Task Open_LoopDeviceOnAnExclusivelyOpenDevice_IsBusy(
        [Values(DiskKind.Image, DiskKind.Loop)] DiskKind kind, [Values("same", "hard", "symbolic")] string name)
    {
        await using var disk = TestDisk.Create(kind, SizeBytes);
        await using var used = disk.Open(DeviceOpenOptions.ForWriting);
        await using var alias = disk.AddLoop(NameOf(disk, name));

        var opened = BlockDevices.Open(alias.Path, DeviceOpenOptions.ForWriting);

        Assert.That(opened.Error, Is.EqualTo(FsError.DeviceBusy));
        Assert.That(opened.Message, Does.StartWith($"{alias.Path} is in use: it is another path to "));
    }

    [Test]
    public async Task Open_LoopDeviceOnAClusterNodesDevice_FindsTheNode(
        [Values(DiskKind.Image, DiskKind.Loop)] DiskKind kind, [Values("same", "hard")] string name)
    {
        await using var disk = TestDisk.Create(kind, SizeBytes);
        await using var alias = disk.AddLoop(NameOf(disk, name));
        await using var opened = alias.Open(DeviceOpenOptions.ForWriting);
        Assert.That(opened.HasSharedWriter, Is.False);

        await using var node = disk.Open(AsClusterNode);

        Assert.That(opened.HasSharedWriter);
    }

    [Test]
    public async Task Open_LinkToTheImageOfALoopDevice_IsBusy([Values("hard", "symbolic")] string name)
    {
        await using var disk = TestDisk.Create(DiskKind.Loop, SizeBytes);

        var opened = BlockDevices.Open(NameOf(disk, name), DeviceOpenOptions.ForWriting);

        Assert.That(opened.Error, Is.EqualTo(FsError.DeviceBusy));
        Assert.That(opened.Message, Does.Contain($"it is set up as {disk.Path}."));
    }

    [Test]
    public async Task Open_LoopDevicesOnPartsOfOneImage_ConflictOnlyIfTheyOverlap()
    {
        await using var first = TestDisk.Create(DiskKind.Loop, SizeBytes, "--sizelimit", "1M");
        await using var second = first.AddLoop(first.ImagePath, "--offset", "1M");
        await using var across = first.AddLoop(first.ImagePath, "--offset", "1020K", "--sizelimit", "4K");
        await using var used = first.Open(DeviceOpenOptions.ForWriting);

        await using var beside = second.Open(DeviceOpenOptions.ForWriting);

        Assert.That(BlockDevices.Open(across.Path, DeviceOpenOptions.ForWriting).Message, Does.Contain(first.Path));
    }

    private static string NameOf(TestDisk disk, string kind)
    {
        if (kind == "same")
            return disk.ImagePath;
        string link = Path.ChangeExtension(disk.ImagePath, "link");
        string options = kind == "hard" ? "-P" : "-s";
        Assert.That(TestDisk.TryRun("ln", out string text, options, disk.ImagePath, link), text);
        return link;
    }
}
