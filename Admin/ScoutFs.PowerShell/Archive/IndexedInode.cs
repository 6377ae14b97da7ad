using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archive;

/// <summary>An entry of the xattr index.</summary>
public sealed class IndexedInode
{
    /// <summary>Reads an XattrIndexPlace.</summary>
    internal IndexedInode(string mountPoint, Json place)
    {
        MountPoint = mountPoint;
        Major = (int)place["major"].Number;
        Minor = place["minor"].Number;
        Ino = place["ino"].Number;
    }

    /// <summary>Where the volume is mounted.</summary>
    public string MountPoint { get; }

    /// <summary>The major key, 0 to 255.</summary>
    public int Major { get; }

    /// <summary>The minor key.</summary>
    public ulong Minor { get; }

    /// <summary>Inode number.</summary>
    public ulong Ino { get; }
}
