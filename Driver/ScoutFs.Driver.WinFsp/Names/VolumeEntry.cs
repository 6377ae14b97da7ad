using System;

namespace ScoutFs.Driver.WinFsp.Names;

/// <summary>An on-disk directory entry.</summary>
/// <param name="Directory">Inode number of the parent directory.</param>
/// <param name="Name">The on-disk name.</param>
internal sealed record VolumeEntry(ulong Directory, byte[] Name)
{
    /// <summary>Whether both are the same name in the same directory.</summary>
    public bool IsSame(VolumeEntry other) => Directory == other.Directory && Name.AsSpan().SequenceEqual(other.Name);
}
