using System.IO;
using ScoutFs.AdminApi;
using ScoutFs.Cli.Shared;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Mounts;

/// <summary>Validates mount points. Linux needs an existing directory. Windows needs a free drive letter, or a path
/// that does not exist yet.</summary>
internal static class MountPointRules
{
    /// <summary>Checks a mount point before the daemon is started.</summary>
    /// <param name="mountPoint">From <see cref="MountPointPath.Resolve"/>.</param>
    /// <exception cref="VolumeException">The mount point is not usable.</exception>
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
                $"Mount point {mountPoint} does not exist. "
                + $"Create it with \"mkdir -p {CliQuoting.Quote(mountPoint)}\".");
        }
    }

    /// <summary>Whether the drive or the junction of a Windows mount point exists.</summary>
    public static bool IsTaken(string mountPoint) => MountPointPath.IsDrive(mountPoint)
        ? new DriveInfo(mountPoint) is not { DriveType: DriveType.NoRootDirectory }
        : Path.Exists(mountPoint);

    private static void RequireFreeDrive(string drive)
    {
        if (IsTaken(drive))
            throw new VolumeException(FsError.DeviceBusy, $"Drive {drive} is already in use. Choose another letter.");
    }

    private static void RequireNothing(string mountPoint)
    {
        if (IsTaken(mountPoint))
        {
            throw new VolumeException(
                FsError.Exists,
                $"{mountPoint} already exists. On Windows, mounting creates the directory. Remove it, or choose "
                + "another path.");
        }

        string? parent = Path.GetDirectoryName(mountPoint);
        if (!Directory.Exists(parent))
            throw new VolumeException(FsError.NotFound, $"The parent {parent} of {mountPoint} is missing. Create it.");
    }
}
