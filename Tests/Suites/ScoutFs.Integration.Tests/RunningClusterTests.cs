using System;
using System.Diagnostics;
using System.IO;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cli.Mounts;
using ScoutFs.Cluster.Runtime.Liveness;
using ScoutFs.Integration.Tests.Devices;
using ScoutFs.Testing;
using ScoutFs.Testing.Time;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Integration.Tests;

/// <summary>Offline commands that an administrator forces while a cluster node, which shares its devices, is
/// running.</summary>
[Platform("Linux")]
internal sealed class RunningClusterTests
{
    private const string InUse = "is in use: a cluster node on this host";
    private const string Refused = "--take-over is refused";

    private CliImages _images = null!;
    private CliImages _others = null!;
    private string _directory = null!;
    private string _cleanMeta = null!;

    [OneTimeSetUp]
    public async Task MountAsync()
    {
        if (FuseSupport.FindFault() is { } fault)
            Assert.Ignore(fault);
        _others = await CliImages.FormattedAsync();
        _images = CliImages.Empty(24L << 30, 24L << 30);
        _directory = Directory.CreateDirectory(_images.InDirectory("node")).FullName;
        string slot = $"0,127.0.0.1,{LoopbackPorts.Reserve(1)[0]}";
        _ = (await CliRun.RunAsync("mkfs", "-A", "-Q", slot, _images.Meta, _images.Data)).Expect(0);
        _cleanMeta = await CopyAsync(_images.Meta, ".clean");
        _ = Directory.CreateDirectory(_images.InDirectory("second"));
        _ = (await CliRun.RunAsync("mount", "-o", "cluster,quorum_slot_nr=0", _images.Meta, _images.Data, _directory))
            .Expect(0);
    }

    [OneTimeTearDown]
    public async Task UnmountAsync()
    {
        try
        {
            _ = (await CliRun.RunAsync("umount", _directory)).Expect(0);
            CliSession.DeleteLog(_directory);
            CliSession.DeleteLog(_images.InDirectory("second"));
            _ = (await CliRun.RunAsync("check", _images.Meta, _images.Data)).Expect(0);
        }
        finally
        {
            _images?.Dispose();
            _others?.Dispose();
        }
    }

    [Test]
    public async Task Repair_ItsDevices_IsRefusedExceptAsADryRun()
    {
        Assert.That((await RepairAsync(_images.Meta, _images.Data)).Expect(2).Error, Does.Contain(InUse));
        Assert.That((await CliRun.RunAsync("repair", _images.Meta, _images.Data, "--dry-run")).Error,
            Does.Not.Contain(InUse));
    }

    [Test]
    public async Task Repair_ToOneOfItsDevices_IsRefused([Values] bool isMeta)
    {
        string target = isMeta ? _images.Meta : _images.Data;
        var run = await CliRun.RunAsync("repair", _others.Meta, _others.Data, "--to", target, "--force");
        Assert.That(run.Expect(2).Error, Does.Contain($"{target} {InUse}"));
    }

    // No lock covers a copy, as none covers the disks of a node on another host.
    [Test]
    public async Task Repair_DevicesThatRecordIt_IsRefused([Values] bool isSuperLost)
    {
        (string meta, string data) = (await CopyAsync(_images.Meta), await CopyAsync(_images.Data));
        if (isSuperLost)
        {
            using var file = File.OpenHandle(meta, System.IO.FileMode.Open, FileAccess.Write);
            const int Bytes = FormatConstants.SmallBlockBytes;
            await RandomAccess.WriteAsync(file, new byte[Bytes], (long)FormatConstants.SuperBlkno * Bytes);
        }

        Assert.That((await RepairAsync(meta, data)).Expect(2).Error, Does.Contain(Refused));
        Assert.That(File.Exists(_images.InDirectory("new.img")), Is.False);
    }

    [Test]
    public async Task Mkfs_OneOfItsDevices_IsRefusedDespiteForce([Values] bool isMeta)
    {
        string[] devices = isMeta ? [_images.Meta, _others.Data] : [_others.Meta, _images.Data];
        var run = await CliRun.RunAsync(["mkfs", "-A", "--force", "-Q", "0,127.0.0.1,1", .. devices]);
        Assert.That(run.Expect(1).Error, Does.Contain(InUse));
    }

    [Test]
    public async Task Command_ItsDataWithACleanCopyOfTheMetadata_IsRefused(
        [Values("volume", "change-format-version", "mount", "prepare-empty-data-device")] string command)
    {
        string[] arguments = command switch
        {
            "volume" => ["volume", "mkdir", _cleanMeta, _images.Data, "/new"],
            "mount" => ["mount", _cleanMeta, _images.Data, _images.InDirectory("second")],
            "prepare-empty-data-device" => [command, _cleanMeta, _images.Data],
            _ => [command, "--format-version", "2", "--offline", _cleanMeta, _images.Data],
        };
        Assert.That((await CliRun.RunAsync(arguments)).Expect(1).Error, Does.Contain($"{_images.Data} {InUse}"));
    }

    // The locks of this host do not reach a loop device on a loop device, just as they do not reach another host.
    [Test]
    public async Task Guard_OneOfItsDevicesByAPathWithoutLocks_FindsTheNode([Values] bool isMeta)
    {
        await using var spare = TestDisk.Create(DiskKind.Image, 1 << 20);
        await using var lower = spare.AddLoop(isMeta ? _images.Meta : _images.Data, "--direct-io=on");
        await using var upper = spare.AddLoop(lower.Path, "--direct-io=on");

        // Gives the node half a minute for a heartbeat.
        var guard = new DeviceGuard(new ScaledTime(8), static _ => { })
        {
            Policy = HolderPolicy.Force,
            Records = new(new LocalMountRegistry(_images.InDirectory("other host"), "another boot")),
        };
        var refusal = await Assert.ThrowsAsync<VolumeException>(() => guard.OpenAsync(upper.Path, default));
        Assert.That(refusal!.Message, Does.Contain(isMeta ? "accepts connections" : "is writing heartbeats"));
    }

    [Test]
    [NonParallelizable]
    public async Task TakeOver_ItsDevicesDeclaredACopy_IsRefused()
    {
        Environment.SetEnvironmentVariable(DeadMountProof.CopyVariable, "1");
        try
        {
            var run = await CliRun.RunAsync("volume", "mkdir", "--take-over", _images.Meta, _images.Data, "/new");
            Assert.That(run.Expect(1).Error, Does.Contain(InUse));
        }
        finally
        {
            Environment.SetEnvironmentVariable(DeadMountProof.CopyVariable, null);
        }
    }

    private static async Task<string> CopyAsync(string path, string suffix = ".copy")
    {
        using var copy = Process.Start("cp", ["--sparse=always", path, path + suffix]);
        await copy.WaitForExitAsync();
        Assert.That(copy.ExitCode, Is.Zero);
        return path + suffix;
    }

    private Task<CliRun> RepairAsync(string meta, string data) => CliRun.RunAsync(
        "repair", meta, data, "--take-over", "--to", _images.InDirectory("new.img"), "--create", "8G");
}
