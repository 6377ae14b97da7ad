using ScoutFs.Volume.Format;

namespace ScoutFs.Cli.Offline.Import;

/// <summary>Attributes of a source file, directory or link.</summary>
/// <param name="Mode">Type and permissions.</param>
/// <param name="Uid">Owner.</param>
/// <param name="Gid">Group.</param>
/// <param name="Nlink">Link count.</param>
/// <param name="Rdev">Device number of a device node, in the volume's encoding.</param>
/// <param name="SizeBytes">Size.</param>
/// <param name="MayHaveHoles">The allocated size is less than the file size.</param>
/// <param name="Atime">Last access.</param>
/// <param name="Mtime">Last modification.</param>
/// <param name="Id">Identity, shared by all hard links of the file.</param>
internal readonly record struct ImportNode(
    uint Mode,
    uint Uid,
    uint Gid,
    uint Nlink,
    uint Rdev,
    ulong SizeBytes,
    bool MayHaveHoles,
    Timespec Atime,
    Timespec Mtime,
    ImportId Id)
{
    /// <summary>Type bits of the mode.</summary>
    public uint Type => Mode & FileMode.TypeMask;

    /// <summary>Permission bits of the mode.</summary>
    public uint Permissions => Mode & FileMode.PermissionMask;

    /// <summary>The source has no owner, mode or extended attributes, so the owner and mode are defaults.</summary>
    public bool HasDefaultAccess { get; init; }

    /// <summary>Replaces a default owner and mode with those of the inode that the source updates or replaces.
    /// </summary>
    /// <remarks>The mode of another type, such as 0777 of a symbolic link, says nothing about this one.</remarks>
    public ImportNode WithAccessOf(InodeItem? existing) =>
        HasDefaultAccess && existing is { } old && (old.Mode & FileMode.TypeMask) == Type
            ? this with { Mode = old.Mode, Uid = old.Uid, Gid = old.Gid }
            : this;
}

/// <summary>Device and inode number of a local file.</summary>
internal readonly record struct ImportId(ulong Device, ulong Ino);

/// <summary>An extended attribute. If it could not be read, the value is null and the fault says why.</summary>
internal readonly record struct ImportXattr(byte[] Name, byte[]? Value, string Fault);
