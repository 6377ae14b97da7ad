using System.Linq;

namespace ScoutFs.AdminApi;

/// <summary>Locates the sockets on which the archivers of a Linux host serve ordinary users.</summary>
public static class ArchiverSockets
{
    /// <summary>Their directory. Only root can change it, so a user can trust whatever listens there.</summary>
    public const string Folder = "/run/scoutfs-archiver";

    /// <summary>The socket of a resolved mount point.</summary>
    public static string PathOf(string mountPoint) => $"{Folder}/{NodeSockets.NameOf(mountPoint)}.sock";

    /// <summary>The socket for a mount point, or for the mount of which it is a bind mount; null if no archiver
    /// listens.</summary>
    public static string? Find(string mountPoint)
    {
        var mounts = MountPointPath.ListMounts().ToList();
        string? device = mounts.FindLast(mount => mount.Path == mountPoint)?.Device;
        return mounts.Where(mount => mount.Device == device).Select(mount => PathOf(mount.Path))
            .FirstOrDefault(NodeSockets.IsListening);
    }
}
