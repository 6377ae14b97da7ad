using ScoutFs.Volume.Format;

namespace ScoutFs.Volume.Offline.Check.Items;

/// <summary>The state accumulated so far for the inode whose items are being visited.</summary>
internal sealed class ItemsGroup
{
    /// <summary>The inode item, zero-extended if its value was short. Valid if <see cref="IsReadable"/>.</summary>
    public InodeItem Inode;

    /// <summary>The inode number.</summary>
    public ulong Ino { get; private set; }

    /// <summary>Whether the inode item exists.</summary>
    public bool HasInode { get; set; }

    /// <summary>Its value was long enough for all fields.</summary>
    public bool IsReadable { get; set; }

    /// <summary>Number of items other than the inode item.</summary>
    public ulong AttachedItems { get; set; }

    /// <summary>Type bits of the mode.</summary>
    public uint TypeBits => Inode.Mode & FileMode.TypeMask;

    /// <summary>Whether the mode has one of the seven file types.</summary>
    public bool HasKnownType => TypeOf(TypeBits) <= (byte)DirentType.Socket;

    /// <summary>Whether the inode is unlinked, in which case it may be partly deleted.</summary>
    public bool IsUnlinked => IsReadable && Inode.Nlink == 0;

    /// <summary>Name of the inode in findings.</summary>
    public string Structure => $"inode {Ino}";

    /// <summary>Resets the state for the next inode.</summary>
    public void Begin(ulong ino)
    {
        Ino = ino;
        HasInode = false;
        IsReadable = false;
        AttachedItems = 0;
    }

    /// <summary>Maps the type bits of a mode to a directory entry type (format §10.2).</summary>
    /// <returns>One of <see cref="DirentType"/>, or 255 for no type.</returns>
    public static byte TypeOf(uint typeBits) => typeBits switch
    {
        FileMode.Fifo => (byte)DirentType.Fifo,
        FileMode.CharDevice => (byte)DirentType.CharDevice,
        FileMode.Directory => (byte)DirentType.Directory,
        FileMode.BlockDevice => (byte)DirentType.BlockDevice,
        FileMode.Regular => (byte)DirentType.Regular,
        FileMode.Symlink => (byte)DirentType.Symlink,
        FileMode.Socket => (byte)DirentType.Socket,
        _ => byte.MaxValue,
    };

    /// <summary>Returns the human-readable name of a directory entry type.</summary>
    public static string NameOfType(byte type) => type switch
    {
        (byte)DirentType.Fifo => "fifo",
        (byte)DirentType.CharDevice => "character device",
        (byte)DirentType.Directory => "directory",
        (byte)DirentType.BlockDevice => "block device",
        (byte)DirentType.Regular => "regular file",
        (byte)DirentType.Symlink => "symbolic link",
        (byte)DirentType.Socket => "socket",
        _ => $"unknown type {type}",
    };
}
