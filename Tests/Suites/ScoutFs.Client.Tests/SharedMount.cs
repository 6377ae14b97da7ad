using System;
using System.IO;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;

namespace ScoutFs.Client.Tests;

/// <summary>A volume that a real node has mounted, one for all tests of this program.</summary>
[SetUpFixture]
internal sealed class SharedMount
{
    private static string _directory = "";

    /// <summary>Why there is none; null: there is one.</summary>
    private static string? _fault;

    private static bool _isMounted;

    private static string[] Images => [Path.Combine(_directory, "meta.img"), Path.Combine(_directory, "data.img")];

    /// <summary>Where it is mounted.</summary>
    private static string MountPoint => Path.Combine(_directory, "mnt");

    /// <summary>Opens the volume by path.</summary>
    public static async Task<ScoutFsVolume> OpenAsync()
    {
        if (_fault is not null)
            Assert.Ignore(_fault);
        return await ScoutFsVolume.OpenAsync(MountPoint);
    }

    /// <summary>Makes a file whose contents are durable.</summary>
    /// <returns>Its path and its number.</returns>
    public static async Task<(string Path, ulong Ino)> MakeFileAsync(ScoutFsVolume volume, string name, byte[] contents)
    {
        string path = Path.Combine(volume.MountPoint, name);
        await using (var file = new FileStream(path, FileMode.Create))
        {
            await file.WriteAsync(contents);
            file.Flush(flushToDisk: true);
        }

        return (path, await volume.FindFileAsync(path));
    }

    [OneTimeSetUp]
    public static async Task MountAsync()
    {
        if (!OperatingSystem.IsLinux() || !Environment.IsPrivilegedProcess || !File.Exists("/dev/fuse"))
        {
            _fault = "A volume can be mounted here by root on Linux with /dev/fuse only.";
            return;
        }

        _directory = Directory.CreateTempSubdirectory("scoutfs-client-").FullName;
        _ = Directory.CreateDirectory(MountPoint);
        _ = await Programs.RunAsync(
            Programs.ScoutFs, "mkfs", "--create", "16G", "-A", "-Q", "0,127.0.0.1,5000", Images[0], Images[1]);
        await MountAgainAsync();
    }

    [OneTimeTearDown]
    public static async Task EndAsync()
    {
        if (_isMounted)
        {
            await UnmountAsync();
            _ = await Programs.RunAsync(Programs.ScoutFs, "check", Images[0], Images[1]);
        }

        if (_directory.Length > 0)
            Directory.Delete(_directory, recursive: true);
    }

    /// <summary>Takes it off its mount point until <see cref="MountAgainAsync"/>.</summary>
    public static async Task UnmountAsync()
    {
        _ = await Programs.RunAsync(Programs.ScoutFs, "umount", MountPoint);
        _isMounted = false;
    }

    /// <summary>Mounts it.</summary>
    public static async Task MountAgainAsync()
    {
        _ = await Programs.RunAsync(Programs.ScoutFs, "mount", Images[0], Images[1], MountPoint);
        _isMounted = true;
    }

    /// <summary>Waits until something is so.</summary>
    public static async Task UntilAsync(Func<Task<bool>> isSo, CancellationToken cancellationToken)
    {
        while (!await isSo())
            await Task.Delay(20, cancellationToken);
    }
}
