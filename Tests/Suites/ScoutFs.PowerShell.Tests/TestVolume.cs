using System;
using System.IO;
using NUnit.Framework;
using ScoutFs.AdminApi;
using ScoutFs.Cli.Mounts;
using ScoutFs.Devices;

namespace ScoutFs.PowerShell.Tests;

/// <summary>A volume in image files, made, mounted and left by cmdlets. Its variables in the shell are $meta, $data and
/// $mount.</summary>
internal sealed class TestVolume : IDisposable
{
    private const long ImageBytes = 16L << 30;

    private readonly string _folder = Directory.CreateTempSubdirectory("scoutfs-shell-").FullName;
    private readonly Shell _shell;

    /// <summary>Makes the volume.</summary>
    /// <param name="shell">Where to run cmdlets.</param>
    public TestVolume(Shell shell)
    {
        _shell = shell;
        Meta = MakeImage(_folder, "meta.img");
        Data = MakeImage(_folder, "data.img");
        MountPoint = Directory.CreateDirectory(Path.Combine(_folder, "mount")).FullName;
        shell.Set("meta", Meta);
        shell.Set("data", Data);
        shell.Set("mount", MountPoint);
        _ = shell.Run(
            "Initialize-ScoutFsVolume $meta $data -QuorumSlot '0,127.0.0.1,5000' -AllowSmall -Confirm:$false");
    }

    /// <summary>Metadata device.</summary>
    public string Meta { get; }

    /// <summary>Data device.</summary>
    public string Data { get; }

    /// <summary>Where it is to be mounted.</summary>
    public string MountPoint { get; }

    /// <summary>Leaves out tests that need a mount, where there can be none.</summary>
    public static void RequireFuse()
    {
        if (FuseSupport.FindFault() is { } fault)
            Assert.Ignore(fault);
    }

    /// <summary>Text without what differs from run to run.</summary>
    public string Mask(string text) => text
        .Replace(_folder + Path.DirectorySeparatorChar, "FOLDER/", StringComparison.Ordinal)
        .Replace(_folder, "FOLDER", StringComparison.Ordinal);

    /// <inheritdoc/>
    public void Dispose()
    {
        _ = _shell.Run("Get-ScoutFsVolume | Where-Object MountPoint -eq $mount | Dismount-ScoutFsVolume");
        DeleteLogs(MountPoint);
        Directory.Delete(_folder, recursive: true);
    }

    /// <summary>Deletes what a node has logged where root's nodes do.</summary>
    public static void DeleteLogs(string mountPoint)
    {
        const string Logs = "/var/log/scoutfs";
        if (!Environment.IsPrivilegedProcess || !Directory.Exists(Logs))
            return;
        foreach (string log in Directory.GetFiles(Logs, NodeSockets.NameOf(mountPoint) + "*"))
            File.Delete(log);
    }

    /// <summary>Makes an empty device.</summary>
    /// <returns>Its path.</returns>
    public static string MakeImage(string folder, string name)
    {
        string path = Path.Combine(folder, name);
        BlockDevices.CreateImage(path, ImageBytes);
        return path;
    }
}
