using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Data;

/// <summary>Removes an unlinked inode and its orphan item, unless it has xattrs or many extents.</summary>
/// <param name="ino">Inode number.</param>
/// <param name="data">The mount's file I/O context.</param>
public struct DeleteInodeOperation(ulong ino, FileIoContext data) : IOperation
{
    /// <summary>None, even if the inode does not exist or has links; Corrupt.</summary>
    public FsError Error { get; private set; }

    /// <summary>True if nothing was changed because extents or xattrs must be removed first.</summary>
    public bool HasParts { get; private set; }

    /// <inheritdoc/>
    public bool Attempt(OperationContext context)
    {
        if (!InodeAccess.Load(context, ino, LockMode.Write, out var inode, out var error))
            return false;
        Error = error == FsError.NotFound ? FsError.None : error;
        if (error != FsError.None || inode.Item.Nlink != 0U)
            return true;
        if (!FindParts(context, inode, out bool hasParts, out ulong end))
            return false;
        HasParts = hasParts;
        if (hasParts)
            return true;
        if (end > 0 && !(FileExtents.Touch(context, inode, 0, end) && data.MayFree(context, ino)))
            return false;
        ulong parts = 0;
        if ((inode.Item.Mode & FileMode.TypeMask) == FileMode.Symlink)
        {
            bool isFound = true;
            while (isFound)
            {
                if (!context.Find(inode.Lock, Keys.Symlink(ino, parts), out isFound, out _))
                    return false;
                if (isFound)
                    parts++;
            }
        }

        if (!context.Lock(LockRange.Orphans, LockMode.WriteOnly, out var orphanLock)
            || !context.Lock(
                LockRange.InodeIndex(KeyType.MetaSeq, inode.Item.MetaSeq), LockMode.WriteOnly, out _)
            || (InodeAccess.IsRegular(inode.Item) && !context.Lock(
                LockRange.InodeIndex(KeyType.DataSeq, inode.Item.DataSeq), LockMode.WriteOnly, out _)))
        {
            return false;
        }

        if (!context.Hold(isAllocating: false))
            return false;

        if (end > 0)
            data.Free(context, ref inode, 0, end);
        for (ulong part = 0; part < parts; part++)
            context.Items.Remove(Keys.Symlink(ino, part), context.ItemSeq(inode.Lock));
        context.Items.ForceRemove(Keys.Orphan(ino), context.ItemSeq(orphanLock, inode.Lock));
        InodeAccess.Delete(context, inode);
        context.Counters.AddGated(Counter.InodeDeleted);
        return true;
    }

    private static bool FindParts(OperationContext context, in InodeHandle inode, out bool hasParts, out ulong end)
    {
        (hasParts, end) = (false, 0);
        if (inode.Item.NextXattrId != 0UL
            && !Xattrs.Next(context, inode, 0, 0, out hasParts, out _, out _))
        {
            return false;
        }

        return hasParts || !InodeAccess.IsRegular(inode.Item)
            || FileExtents.FindEnd(context, inode, 0, RemoveExtentsOperation.BatchExtents, out end, out hasParts);
    }
}
