using System;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Inodes;

/// <summary>Identifies a directory entry by name.</summary>
/// <param name="Directory">The parent directory.</param>
/// <param name="Name">The entry's name.</param>
/// <param name="Ino">Inode that the entry must refer to; 0 for any.</param>
public readonly record struct NamedEntry(ulong Directory, ReadOnlyMemory<byte> Name, ulong Ino);

/// <summary>Atomically swaps two directory entries of any type (RENAME_EXCHANGE).</summary>
/// <remarks>If the directories differ, the caller must hold the rename lock and have checked ancestry, as for a
/// <see cref="RenameOperation"/>.</remarks>
/// <param name="first">The first entry.</param>
/// <param name="second">The second entry.</param>
/// <param name="now">Time of the call.</param>
public struct ExchangeOperation(NamedEntry first, NamedEntry second, Timespec now) : IOperation
{
    /// <summary>None; NotFound, NotDirectory, NameTooLong, TooManyLinks, NotPermitted under retention, Corrupt;
    /// Stale if an entry refers to an unexpected inode.</summary>
    public FsError Error { get; private set; }

    /// <inheritdoc/>
    public bool Attempt(OperationContext context)
    {
        Error = Directories.CheckName(first.Name.Span);
        if (Error == FsError.None)
            Error = Directories.CheckName(second.Name.Span);
        if (Error != FsError.None)
            return true;
        if (!Directories.Load(context, first.Directory, LockMode.Write, out var oneParent, out var error)
            || !Directories.Load(context, second.Directory, LockMode.Write, out var otherParent, out var otherError))
        {
            return false;
        }

        Error = error != FsError.None ? error : otherError;
        if (Error != FsError.None)
            return true;
        if (!Directories.FindEntry(context, oneParent, first.Name.Span, out bool hasOne, out var one)
            || !Directories.FindEntry(context, otherParent, second.Name.Span, out bool hasOther, out var other))
        {
            return false;
        }

        if (!hasOne || !hasOther)
            Error = FsError.NotFound;
        else if ((first.Ino != 0 && one.Ino != first.Ino) || (second.Ino != 0 && other.Ino != second.Ino))
            Error = FsError.Stale;
        if (Error != FsError.None)
            return true;

        // Both entries are hard links to the same inode.
        if (one.Ino == other.Ino && one.Ino != 0)
            return true;
        if (!InodeAccess.Load(context, one.Ino, LockMode.Write, out var oneInode, out error)
            || !InodeAccess.Load(context, other.Ino, LockMode.Write, out var otherInode, out otherError))
        {
            return false;
        }

        bool isOneParent = first.Directory == second.Directory;
        Error = error != FsError.None || otherError != FsError.None
            ? FsError.Corrupt
            : Check(oneInode.Item, otherInode.Item, oneParent.Item, otherParent.Item, isOneParent);
        if (Error != FsError.None)
            return true;
        if (!Directories.PrepareRemoval(context, oneParent, oneInode, one, out error)
            || !Directories.PrepareRemoval(context, otherParent, otherInode, other, out otherError))
        {
            return false;
        }

        Error = error != FsError.None ? error : otherError;
        if (Error != FsError.None)
            return true;
        if (!InodeAccess.Prepare(context, oneParent, changesData: false)
            || (!isOneParent && !InodeAccess.Prepare(context, otherParent, changesData: false))
            || !InodeAccess.Prepare(context, oneInode, changesData: false)
            || !InodeAccess.Prepare(context, otherInode, changesData: false)
            || !context.Hold(isAllocating: true))
        {
            return false;
        }

        // If both parents are the same directory, change only one copy of its inode.
        ref var into = ref oneParent;
        if (!isOneParent)
            into = ref otherParent;
        Directories.RemoveEntry(context, ref oneParent, oneInode, one, first.Name.Length);
        Directories.RemoveEntry(context, ref into, otherInode, other, second.Name.Length);
        Directories.AddEntry(context, ref into, oneInode, second.Name.Span, other.Pos);
        Directories.AddEntry(context, ref oneParent, otherInode, first.Name.Span, one.Pos);
        bool isOneFolder = InodeAccess.IsDirectory(oneInode.Item);
        if (!isOneParent && isOneFolder != InodeAccess.IsDirectory(otherInode.Item))
        {
            ref var losing = ref isOneFolder ? ref oneParent : ref otherParent;
            ref var gaining = ref isOneFolder ? ref otherParent : ref oneParent;
            losing.Item.Nlink = losing.Item.Nlink - 1;
            gaining.Item.Nlink = gaining.Item.Nlink + 1;
        }

        // As in a rename, the version at each position must grow.
        oneInode.Item.Version = otherInode.Item.Version = Math.Max(oneInode.Item.Version, otherInode.Item.Version);
        oneInode.Item.Ctime = otherInode.Item.Ctime = now;
        oneParent.Item.Mtime = oneParent.Item.Ctime = now;
        InodeAccess.Store(context, ref oneInode, changesData: false);
        InodeAccess.Store(context, ref otherInode, changesData: false);
        InodeAccess.Store(context, ref oneParent, changesData: false);
        if (!isOneParent)
        {
            otherParent.Item.Mtime = otherParent.Item.Ctime = now;
            InodeAccess.Store(context, ref otherParent, changesData: false);
        }

        return true;
    }

    private static FsError Check(
        in InodeItem one, in InodeItem other, in InodeItem oneParent, in InodeItem otherParent, bool isOneParent)
    {
        if (InodeAccess.IsRetained(one) || InodeAccess.IsRetained(other))
            return FsError.NotPermitted;
        bool isOneFolder = InodeAccess.IsDirectory(one);
        if (isOneParent || isOneFolder == InodeAccess.IsDirectory(other))
            return FsError.None;
        return (isOneFolder ? otherParent : oneParent).Nlink >= int.MaxValue ? FsError.TooManyLinks : FsError.None;
    }
}
