using System.IO;
using ScoutFs.AdminApi;
using ScoutFs.Cli.Shared;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Mounts;

/// <summary>Where a volume is to appear. Linux mounts on a directory that exists; Windows on a drive that is free, or
/// makes the directory itself.</summary>
internal static class MountPlace
{
    /// <summary>Checks a place before anything is started.</summary>
    /// <param name="mountPoint">From <see cref="MountPointPath.Resolve"/>.</param>
    /// <exception cref="VolumeException">Nothing can be mounted there.</exception>
    public static void RequireUsable(string mountPoint)
    {
        if (MountPointPath.IsDrive(mountPoint))
            RequireFreeDrive(mountPoint);
        else if (System.OperatingSystem.IsWindows())
            RequireNothing(mountPoint);
        else if (!Directory.Exists(mountPoint))
        {
            throw new VolumeException(
                FsError.NotFound,
                $"There is no directory {mountPoint} to mount on. \"mkdir -p {CliTyping.Quote(mountPoint)}\" makes "
                + "it.");
        }
    }

    private static void RequireFreeDrive(string drive)
    {
        if (new DriveInfo(drive) is not { DriveType: DriveType.NoRootDirectory })
            throw new VolumeException(FsError.DeviceBusy, $"Drive {drive} is in use already. Choose another letter.");
    }

    private static void RequireNothing(string mountPoint)
    {
        if (Path.Exists(mountPoint))
        {
            throw new VolumeException(
                FsError.Exists,
                $"{mountPoint} exists already. Windows makes the directory of a volume when it is mounted: remove it, "
                + "or name another one.");
        }

        string? parent = Path.GetDirectoryName(mountPoint);
        if (!Directory.Exists(parent))
            throw new VolumeException(FsError.NotFound, $"There is no directory {parent} for {mountPoint}. Make it.");
    }
}
