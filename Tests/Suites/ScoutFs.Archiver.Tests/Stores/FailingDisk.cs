using System;
using System.Diagnostics;
using System.IO;

namespace ScoutFs.Archiver.Tests.Stores;

/// <summary>A filesystem whose disk is smaller than it says: writes succeed, and the disk fails later.</summary>
internal sealed class FailingDisk : IDisposable
{
    /// <summary>More than the disk has, and less than it says.</summary>
    public const int Bytes = 32 << 20;

    private readonly string _place = Directory.CreateTempSubdirectory("scoutfs-disk-").FullName;

    private FailingDisk() => Path = System.IO.Path.Combine(_place, "mnt");

    /// <summary>Where it is mounted.</summary>
    public string Path { get; }

    /// <summary>Makes one; null where that is not possible.</summary>
    public static FailingDisk? TryMake()
    {
        // An image in memory that may not become as large as the filesystem in it.
        var disk = new FailingDisk();
        string image = System.IO.Path.Combine(disk._place, "image");
        if (Run("mount", "-t", "tmpfs", "-o", "size=12M", "none", disk._place)
            && Run("truncate", "-s", "64M", image)
            && Run("mkfs.ext4", "-q", "-O", "^has_journal", image)
            && Run("mkdir", disk.Path)
            && Run("mount", "-o", "loop", image, disk.Path))
            return disk;
        disk.Dispose();
        return null;
    }

    public void Dispose()
    {
        if (Directory.Exists(Path))
            _ = Run("umount", Path);
        _ = Run("umount", _place);
        Directory.Delete(_place);
    }

    private static bool Run(string program, params string[] arguments)
    {
        try
        {
            var start = new ProcessStartInfo(program, arguments) { RedirectStandardError = true };
            using var process = Process.Start(start)!;
            _ = process.StandardError.ReadToEnd();
            process.WaitForExit();
            return process.ExitCode == 0;
        }
        catch (System.ComponentModel.Win32Exception)
        {
            return false;
        }
    }
}
