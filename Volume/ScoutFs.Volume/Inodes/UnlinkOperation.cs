using System;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Inodes;

/// <summary>Removes the directory entry of a file (unlink) or of an empty directory (rmdir).</summary>
/// <param name="directory">Directory.</param>
/// <param name="name">Name.</param>
/// <param name="isRmdir">True for rmdir, false for unlink.</param>
/// <param name="now">Time of the call.</param>
/// <param name="ino">Inode that the name must refer to; 0 for any.</param>
/// <param name="keepsFile">Whether the inode must have another link.</param>
public struct UnlinkOperation(
    ulong directory, ReadOnlyMemory<byte> name, bool isRmdir, Timespec now, ulong ino = 0, bool keepsFile = false)
    : IOperation
{
    /// <summary>
    /// None; NotFound, NotDirectory, IsDirectory, NotEmpty, NotPermitted under retention, Corrupt; Stale if the name
    /// refers to an unexpected inode, or is the last link of a file that must be kept.
    /// </summary>
    public FsError Error { get; private set; }

    /// <summary>The inode that the name referred to.</summary>
    public ulong Ino { get; private set; }

    /// <summary>Remaining link count; at 0 the inode is an orphan.</summary>
    public uint LinksLeft { get; private set; }

    /// <inheritdoc/>
    public bool Attempt(OperationContext context)
    {
        Error = Directories.CheckName(name.Span);
        if (Error != FsError.None)
            return true;
        if (!Directories.Load(context, directory, LockMode.Write, out var parent, out var error))
            return false;
        Error = error;
        if (error != FsError.None)
            return true;
        if (!Directories.FindEntry(context, parent, name.Span, out bool isFound, out var entry))
            return false;
        if (!isFound || (ino != 0 && entry.Ino != ino))
        {
            Error = isFound ? FsError.Stale : FsError.NotFound;
            return true;
        }

        if (!InodeAccess.Load(context, entry.Ino, LockMode.Write, out var inode, out error))
            return false;
        Error = error != FsError.None ? FsError.Corrupt : Check(inode.Item);
        if (Error != FsError.None)
            return true;
        if (!Directories.PrepareRemoval(context, parent, inode, entry, out error))
            return false;
        Error = error;
        if (error != FsError.None)
            return true;

        uint left = isRmdir ? 0 : inode.Item.Nlink.Value - 1;
        ClusterLock? orphanLock = null;
        if ((left == 0 && !context.Lock(LockRange.Orphans, LockMode.WriteOnly, out orphanLock))
            || !InodeAccess.Prepare(context, parent, changesData: false)
            || !InodeAccess.Prepare(context, inode, changesData: false))
        {
            return false;
        }

        if (!context.Hold(isAllocating: false))
            return false;

        if (left == 0)
            context.Items.ForcePut(Keys.Orphan(entry.Ino), context.ItemSeq(orphanLock!, inode.Lock), default);
        Directories.RemoveEntry(context, ref parent, inode, entry, name.Length);
        inode.Item.Nlink = left;
        inode.Item.Ctime = now;
        if (isRmdir)
            parent.Item.Nlink = parent.Item.Nlink - 1;
        parent.Item.Mtime = parent.Item.Ctime = now;
        InodeAccess.Store(context, ref inode, changesData: false);
        InodeAccess.Store(context, ref parent, changesData: false);
        Ino = entry.Ino;
        LinksLeft = left;
        return true;
    }

    private readonly FsError Check(in InodeItem item)
    {
        bool isDirectory = InodeAccess.IsDirectory(item);
        if (isRmdir && !isDirectory)
            return FsError.NotDirectory;
        if (!isRmdir && isDirectory)
            return FsError.IsDirectory;
        if (isDirectory && item.Size != 0UL)
            return FsError.NotEmpty;
        if (item.Nlink == 0U)
            return FsError.Corrupt;
        if (keepsFile && item.Nlink == 1U)
            return FsError.Stale;
        return InodeAccess.IsRetained(item) ? FsError.NotPermitted : FsError.None;
    }
}
