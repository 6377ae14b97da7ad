using System.Collections.Generic;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Inodes;

/// <summary>The ownership, mode and security xattrs of an inode.</summary>
/// <param name="Uid">Owner.</param>
/// <param name="Gid">Group.</param>
/// <param name="Mode">Type and permissions; must agree with any POSIX ACL among the xattrs.</param>
/// <param name="Xattrs">Xattrs to set or remove. Other xattrs do not change.</param>
public sealed record InodeRights(uint Uid, uint Gid, uint Mode, IReadOnlyList<XattrChange> Xattrs);

/// <summary>Atomically replaces the owner, group, mode and related xattrs, so that no intermediate state grants extra
/// access.</summary>
/// <param name="ino">Inode number.</param>
/// <param name="before">The inode as the caller last read it.</param>
/// <param name="rights">The new permissions.</param>
/// <param name="now">Time of the call.</param>
public struct SetRightsOperation(ulong ino, InodeItem before, InodeRights rights, Timespec now) : IOperation
{
    /// <summary>None; NotFound, NotPermitted under retention; Stale if the owner, group or mode changed since the
    /// caller read them; any error of setting an xattr; Corrupt.</summary>
    public FsError Error { get; private set; }

    /// <inheritdoc/>
    public bool Attempt(OperationContext context)
    {
        Error = XattrChanges.Check(rights.Xattrs, context.Volume.FormatVersion);
        if (Error != FsError.None)
            return true;
        if (!InodeAccess.Load(context, ino, LockMode.Write, out var inode, out var error))
            return false;
        Error = error == FsError.None ? CheckInode(inode.Item) : error;
        if (Error != FsError.None)
            return true;
        if (!XattrChanges.Prepare(context, inode, rights.Xattrs, out var present, out error))
            return false;
        Error = error;
        if (error != FsError.None)
            return true;
        if (!InodeAccess.Prepare(context, inode, changesData: false)
            || !context.Hold(isAllocating: XattrChanges.TakeSpace(rights.Xattrs)))
        {
            return false;
        }

        XattrChanges.Apply(context, ref inode, rights.Xattrs, present);
        ref var item = ref inode.Item;
        item.Uid = rights.Uid;
        item.Gid = rights.Gid;
        item.Mode = rights.Mode;
        item.Ctime = now;
        InodeAccess.Store(context, ref inode, changesData: false);
        return true;
    }

    private readonly FsError CheckInode(in InodeItem item)
    {
        if (InodeAccess.IsRetained(item))
            return FsError.NotPermitted;
        bool isKnown = item.Uid == before.Uid && item.Gid == before.Gid && item.Mode == before.Mode;
        return isKnown ? FsError.None : FsError.Stale;
    }
}
