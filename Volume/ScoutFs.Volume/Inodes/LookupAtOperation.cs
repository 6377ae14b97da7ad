using System;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Inodes;

/// <summary>Reads the entry at a position of a directory, and its inode.</summary>
/// <param name="directory">Directory.</param>
/// <param name="pos">Position.</param>
/// <param name="name">Receives the name; must hold at least 255 bytes.</param>
/// <param name="openInodes">If not null, a reference to the inode is taken in this table.</param>
public struct LookupAtOperation(ulong directory, ulong pos, Memory<byte> name, OpenInodes? openInodes) : IOperation
{
    /// <summary>None, NotFound, NotDirectory or Corrupt.</summary>
    public FsError Error { get; private set; }

    /// <summary>Inode number.</summary>
    public ulong Ino { get; private set; }

    /// <summary>The inode.</summary>
    public InodeItem Item { get; private set; }

    /// <summary>Length of the name.</summary>
    public int NameBytes { get; private set; }

    /// <inheritdoc/>
    public bool Attempt(OperationContext context)
    {
        if (!Directories.Load(context, directory, LockMode.Read, out var parent, out var error))
            return false;
        Error = error;
        if (error != FsError.None)
            return true;
        if (!context.Find(parent.Lock, Keys.Readdir(directory, pos), out bool isFound, out var value))
            return false;
        NameBytes = value.Length - Disk.SizeOf<DirentHeader>();
        Error = !isFound ? FsError.NotFound
            : NameBytes is < 1 or > FormatConstants.MaxNameBytes ? FsError.Corrupt
            : FsError.None;
        if (Error != FsError.None)
            return true;
        Ino = Disk.Ref<DirentHeader>(value).Ino;
        value[^NameBytes..].CopyTo(name.Span);
        if (!InodeAccess.Load(context, Ino, LockMode.Read, out var inode, out error))
            return false;

        // No transaction leaves an entry without its inode.
        Error = error == FsError.NotFound ? FsError.Corrupt : error;
        Item = inode.Item;
        parent.Lock.Contention?.OnFound(Ino);
        if (Error == FsError.None)
            openInodes?.Open(Ino);
        return true;
    }
}
