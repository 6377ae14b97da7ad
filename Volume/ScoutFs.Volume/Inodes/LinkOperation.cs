using System;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Inodes;

/// <summary>Creates a hard link.</summary>
/// <param name="ino">The inode. It may have no links only if it was created unnamed (O_TMPFILE).</param>
/// <param name="directory">Directory of the new name.</param>
/// <param name="name">The new name.</param>
/// <param name="isUnnamed">True if the caller holds an unnamed file that may get its first link.</param>
/// <param name="now">Time of the call.</param>
/// <param name="pos">Readdir position that the entry must get, which proves that nothing was added to the directory
/// since the caller read it; 0 for any.</param>
public struct LinkOperation(
    ulong ino, ulong directory, ReadOnlyMemory<byte> name, bool isUnnamed, Timespec now, ulong pos = 0) : IOperation
{
    /// <summary>None; Exists, NotFound, NotDirectory, NotPermitted for a directory, TooManyLinks, Invalid, NameTooLong,
    /// Corrupt; Stale if the entry would get a different position.</summary>
    public FsError Error { get; private set; }

    /// <summary>The updated inode.</summary>
    public InodeItem Item { get; private set; }

    /// <inheritdoc/>
    public bool Attempt(OperationContext context)
    {
        Error = Directories.CheckName(name.Span);
        if (Error != FsError.None)
            return true;
        if (!Directories.Load(context, directory, LockMode.Write, out var parent, out var error)
            || !InodeAccess.Load(context, ino, LockMode.Write, out var inode, out var inodeError))
        {
            return false;
        }

        Error = error != FsError.None ? error : inodeError != FsError.None ? inodeError : Check(inode);
        if (Error == FsError.None && pos != 0 && parent.Item.NextReaddirPos != pos)
            Error = FsError.Stale;
        if (Error != FsError.None)
            return true;
        if (!Directories.FindEntry(context, parent, name.Span, out bool isFound, out _))
            return false;
        if (isFound)
        {
            Error = FsError.Exists;
            return true;
        }

        ClusterLock? orphanLock = null;
        bool isFirst = inode.Item.Nlink == 0U;
        if ((isFirst && !context.Lock(LockRange.Orphans, LockMode.WriteOnly, out orphanLock))
            || !InodeAccess.Prepare(context, parent, changesData: false)
            || !InodeAccess.Prepare(context, inode, changesData: false))
        {
            return false;
        }

        if (!context.Hold(isAllocating: true))
            return false;

        if (isFirst)
            context.Items.ForceRemove(Keys.Orphan(ino), context.ItemSeq(orphanLock!, inode.Lock));
        inode.Item.Nlink = inode.Item.Nlink + 1;
        inode.Item.Ctime = now;
        Directories.AddEntry(context, ref parent, inode, name.Span);
        parent.Item.Mtime = parent.Item.Ctime = now;
        InodeAccess.Store(context, ref inode, changesData: false);
        InodeAccess.Store(context, ref parent, changesData: false);
        Item = inode.Item;
        return true;
    }

    private readonly FsError Check(in InodeHandle inode)
    {
        if (InodeAccess.IsDirectory(inode.Item))
            return FsError.NotPermitted;
        if (inode.Item.Nlink == 0U && !isUnnamed)
            return FsError.NotFound;
        return inode.Item.Nlink >= int.MaxValue ? FsError.TooManyLinks : FsError.None;
    }
}
