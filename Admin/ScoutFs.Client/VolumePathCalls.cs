using System;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Client;

/// <summary>Looks up paths without the operating system.</summary>
public static class VolumePathCalls
{
    /// <summary>Inode number of a path from the root of the volume. Only the node resolves it, and it follows no
    /// symbolic link.</summary>
    /// <param name="volume">The volume.</param>
    /// <param name="path">Names as the mount shows them, separated by "/". Empty for the root.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="ScoutFsException"><see cref="ScoutFsError.NotFound"/>.</exception>
    public static Task<ulong> FindVolumePathAsync(
        this ScoutFsVolume volume, string path, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(volume);
        ArgumentNullException.ThrowIfNull(path);
        return volume.Stub.FindFileAsync(path, cancellationToken);
    }
}
