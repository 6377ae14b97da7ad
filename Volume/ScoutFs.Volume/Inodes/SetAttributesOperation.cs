using System.Collections.Generic;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Inodes;

/// <summary>Attributes to set. Null leaves an attribute unchanged. <c>TruncateOperation</c> sets the size.</summary>
public readonly record struct AttributeChanges
{
    /// <summary>Permission bits, without the type.</summary>
    public uint? Permissions { get; init; }

    /// <summary>Clears setuid, and setgid if the group has execute permission, as when an unprivileged caller changes a
    /// file. Ignored for directories.</summary>
    public bool ClearsSetId { get; init; }

    /// <summary>Owner.</summary>
    public uint? Uid { get; init; }

    /// <summary>Group.</summary>
    public uint? Gid { get; init; }

    /// <summary>Time of the last access.</summary>
    public Timespec? Atime { get; init; }

    /// <summary>Time of the last data change.</summary>
    public Timespec? Mtime { get; init; }

    /// <summary>Time of the last inode change; null means the time of the call.</summary>
    public Timespec? Ctime { get; init; }

    /// <summary>Creation time.</summary>
    public Timespec? Crtime { get; init; }

    /// <summary>Project ID; needs format version 2.</summary>
    public ulong? Project { get; init; }

    /// <summary>Xattrs to set or remove; must not include a POSIX ACL.</summary>
    public IReadOnlyList<XattrChange>? Xattrs { get; init; }

    /// <summary>Expected value of the inode's change counter; a mismatch fails with Stale. Null skips the
    /// check.</summary>
    public ulong? Version { get; init; }

    /// <summary>Sets the times.</summary>
    /// <param name="item">The inode.</param>
    /// <param name="now">Time of the call, the default for ctime.</param>
    internal void SetTimes(ref InodeItem item, in Timespec now)
    {
        item.Atime = Atime ?? item.Atime;
        item.Mtime = Mtime ?? item.Mtime;
        item.Crtime = Crtime ?? item.Crtime;
        item.Ctime = Ctime ?? now;
    }
}

/// <summary>Sets attributes of an inode.</summary>
/// <param name="ino">Inode number.</param>
/// <param name="changes">What to set.</param>
/// <param name="now">Time of the call.</param>
public struct SetAttributesOperation(ulong ino, AttributeChanges changes, Timespec now) : IOperation
{
    /// <summary>None; NotFound, NotPermitted under retention, Unsupported (project id in format version 1,
    /// permissions of a symlink), Stale, any error of setting an xattr, Corrupt.</summary>
    public FsError Error { get; private set; }

    /// <summary>The updated inode.</summary>
    public InodeItem Item { get; private set; }

    /// <inheritdoc/>
    public bool Attempt(OperationContext context)
    {
        Error = XattrChanges.Check(changes.Xattrs, context.Volume.FormatVersion);
        if (Error != FsError.None)
            return true;
        if (!InodeAccess.Load(context, ino, LockMode.Write, out var inode, out var error))
            return false;
        Error = error;
        if (error == FsError.None && InodeAccess.IsRetained(inode.Item))
            Error = FsError.NotPermitted;
        else if (error == FsError.None && (changes.Version ?? inode.Item.Version) != inode.Item.Version)
            Error = FsError.Stale;
        else if (error == FsError.None && changes.Project is not null && context.Volume.FormatVersion < 2)
            Error = FsError.Unsupported;
        else if (error == FsError.None && changes.Permissions is not null && InodeAccess.IsSymlink(inode.Item))
            Error = FsError.Unsupported;
        if (Error != FsError.None)
            return true;
        var xattr = default(XattrRef);
        byte[]? acl = null;
        if (changes.Permissions is not null && inode.Item.NextXattrId != 0UL)
        {
            if (!Xattrs.Find(context, inode, PosixAcl.AccessName, out bool hasAcl, out xattr))
                return false;
            if (hasAcl)
            {
                acl = new byte[xattr.ValueBytes];
                if (!Xattrs.ReadValue(context, inode, xattr, acl, out error))
                    return false;
                Error = error == FsError.None && !PosixAcl.IsValid(acl) ? FsError.Corrupt : error;
                if (Error != FsError.None)
                    return true;
            }
        }

        if (!XattrChanges.Prepare(context, inode, changes.Xattrs, out var present, out error))
            return false;
        Error = error;
        if (error != FsError.None)
            return true;
        if (!InodeAccess.Prepare(context, inode, changesData: false))
            return false;
        if (!context.Hold(isAllocating: XattrChanges.TakeSpace(changes.Xattrs)))
            return false;

        if (acl is not null)
        {
            PosixAcl.Chmod(acl, changes.Permissions!.Value);
            Xattrs.WriteParts(context, inode, xattr, xattr.Parts, PosixAcl.AccessName, acl);
        }

        XattrChanges.Apply(context, ref inode, changes.Xattrs, present);
        ref var item = ref inode.Item;
        if (changes.Permissions is { } permissions)
            item.Mode = (item.Mode & FileMode.TypeMask) | (permissions & FileMode.PermissionMask);
        if (changes.ClearsSetId && !InodeAccess.IsDirectory(item))
            item.Mode = InodeAccess.WithoutSetId(item.Mode);
        item.Uid = changes.Uid ?? item.Uid.Value;
        item.Gid = changes.Gid ?? item.Gid.Value;
        item.Proj = changes.Project ?? item.Proj.Value;
        changes.SetTimes(ref item, now);
        InodeAccess.Store(context, ref inode, changesData: false);
        Item = item;
        return true;
    }
}
