using System;
using System.Linq;
using System.Text.Json;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Devices;
using ScoutFs.Integration.Tests.Devices;
using ScoutFs.Testing.Sizes;

namespace ScoutFs.Integration.Tests;

/// <summary><c>disks</c> on this machine, whatever it has.</summary>
public sealed class CliDisksTests
{
    private const long SizeBytes = 16 << 20;

    [Test]
    [Platform("Linux")]
    public async Task Disks_EmptyDisk_IsFree()
    {
        await using var disk = TestDisk.Create(DiskKind.Loop, SizeBytes);
        var shown = await FindAsync(disk.Path);
        Assert.That(shown.GetProperty("usable").GetBoolean());
        Assert.That(shown.GetProperty("size_bytes").GetInt64(), Is.EqualTo(SizeBytes));
        Assert.That(shown.GetProperty("holds").GetArrayLength(), Is.Zero);
        Assert.That(shown.GetProperty("fault").ValueKind, Is.EqualTo(JsonValueKind.Null));
        var text = (await CliRun.RunAsync("disks", disk.Path)).Expect(0);
        Assert.That(text.OutputLines[0], Is.EqualTo($"{disk.Path}: free"));
    }

    [Test]
    [Platform("Linux")]
    public async Task Disks_DiskInUse_SaysByWhom()
    {
        await using var disk = TestDisk.Create(DiskKind.Loop, SizeBytes);
        await using var holder = disk.Open(DeviceOpenOptions.ForWriting);
        var shown = await FindAsync(disk.Path);
        Assert.That(shown.GetProperty("usable").GetBoolean(), Is.False);
        Assert.That(shown.GetProperty("fault").GetString(), Does.Contain($"{disk.Path} is in use"));
    }

    [Test]
    public async Task Disks_NameOfNone_IsAnError() => (await CliRun.RunAsync("disks", "/dev/none")).ExpectFailure(
        "disks failed: No such file or directory (2)", "Disk /dev/none was not found on this host.");

    // Listing opens every disk exclusively for a moment, also the loop devices of other tests.
    [Test]
    [Category(TestCategories.RealTime)]
    public async Task Disks_OfThisMachine_HaveSizes()
    {
        await using var own = OperatingSystem.IsLinux() ? TestDisk.Create(DiskKind.Loop, SizeBytes) : null;
        using var document = JsonDocument.Parse((await CliRun.RunAsync("disks", "--json")).Expect(0).Output);
        var sizes = document.RootElement.EnumerateArray().ToDictionary(
            static disk => disk.GetProperty("path").GetString()!,
            static disk => disk.GetProperty("size_bytes").GetInt64());
        Assert.That(sizes.Values, Is.All.Positive);
        if (own is not null)
            Assert.That(sizes, Does.ContainKey(own.Path));
        if (OperatingSystem.IsWindows())
        {
            var windows = new WindowsDisks();
            Assert.That(windows.FindVolumes().SelectMany(windows.FindMountPoints), Does.Contain(windows.WindowsDrive));
        }
    }

    private static async Task<JsonElement> FindAsync(string path)
    {
        var run = (await CliRun.RunAsync("disks", "--json", path)).Expect(0);
        using var document = JsonDocument.Parse(run.Output);
        return document.RootElement.EnumerateArray()
            .Single(disk => disk.GetProperty("path").GetString() == path)
            .Clone();
    }
}
