using System;
using System.Collections.Generic;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Inodes;

/// <summary>The credentials and time of a create.</summary>
/// <param name="Uid">Owner of the new inode.</param>
/// <param name="Gid">Group of the new inode, unless the directory is setgid.</param>
/// <param name="Now">Time of the call.</param>
/// <param name="Umask">Permission bits to clear, unless the directory has a default ACL.</param>
public readonly record struct Creator(uint Uid, uint Gid, Timespec Now, uint Umask = 0);

/// <summary>An xattr that is created together with a new inode.</summary>
/// <param name="Name">Full name, without tags. May name a POSIX ACL only if the inode inherits none.</param>
/// <param name="Value">Value.</param>
public readonly record struct NewXattr(byte[] Name, byte[] Value);

/// <summary>Additional inputs and preconditions of a create.</summary>
/// <param name="Xattrs">Xattrs of the new inode.</param>
/// <param name="Pos">Readdir position that the entry must get, which proves that nothing was added to the directory
/// since the caller read it; 0 for any.</param>
/// <param name="InheritsAcl">True to apply the directory's default ACL. Otherwise the mode applies and must agree with
/// any POSIX ACL among the xattrs.</param>
/// <param name="Made">Called with the inode number before any other operation can find the inode. Runs under the
/// mount-wide lock and must not block.</param>
public sealed record CreationOptions(
    IReadOnlyList<NewXattr> Xattrs, ulong Pos, bool InheritsAcl = true, Action<ulong>? Made = null);

/// <summary>Creates an inode, with a directory entry or without one (O_TMPFILE).</summary>
/// <remarks>The name is checked before anything is created, so losing a race leaves nothing behind.</remarks>
public struct CreateOperation : IOperation
{
    private const uint SetGid = 0x400;

    private readonly ulong _directory;
    private readonly ReadOnlyMemory<byte> _name;
    private readonly uint _mode;
    private readonly uint _rdev;
    private readonly Creator _creator;
    private readonly ReadOnlyMemory<byte> _target;
    private readonly InodeNumbers _numbers;
    private readonly bool _isUnnamed;
    private readonly OpenInodes? _openInodes;
    private readonly CreationOptions? _options;
    private InodeItem _item;
    private byte[]? _inherited;

    /// <summary>Describes what to create.</summary>
    /// <param name="directory">Directory; for an unnamed file the one whose attributes it inherits.</param>
    /// <param name="name">Name, empty for an unnamed file.</param>
    /// <param name="mode">Type and permissions, before the umask.</param>
    /// <param name="rdev">Device number of a device.</param>
    /// <param name="target">Target of a symlink, without NUL.</param>
    /// <param name="creator">The caller's credentials.</param>
    /// <param name="numbers">The inode number pool for this file type.</param>
    /// <param name="openInodes">If not null, a reference to the new inode is taken in this table.</param>
    /// <param name="terms">Additional inputs and preconditions, or null.</param>
    public CreateOperation(
        ulong directory,
        ReadOnlyMemory<byte> name,
        uint mode,
        uint rdev,
        ReadOnlyMemory<byte> target,
        in Creator creator,
        InodeNumbers numbers,
        OpenInodes? openInodes = null,
        CreationOptions? terms = null)
    {
        _directory = directory;
        _name = name;
        _mode = mode;
        _rdev = rdev;
        _target = target;
        _creator = creator;
        _numbers = numbers;
        _isUnnamed = name.IsEmpty;
        _openInodes = openInodes;
        _options = terms;
    }

    /// <summary>None; Exists, NotFound, NotDirectory, NameTooLong, Invalid, TooManyLinks, Corrupt; Stale if the entry
    /// would get a different position; any error of setting an xattr.</summary>
    public FsError Error { get; private set; }

    /// <summary>Number of the new inode.</summary>
    public ulong Ino { get; private set; }

    /// <summary>The new inode.</summary>
    public readonly InodeItem Item => _item;

    /// <summary>The directory's change counter after the create.</summary>
    public ulong ParentVersion { get; private set; }

    /// <inheritdoc/>
    public bool Attempt(OperationContext context)
    {
        uint type = _mode & FileMode.TypeMask;
        bool isDirectory = type == FileMode.Directory;
        Error = _isUnnamed ? FsError.None : Directories.CheckName(_name.Span);
        if (Error == FsError.None && type == FileMode.Symlink)
            Error = CheckTarget(_target.Span);
        if (Error == FsError.None && _options is not null)
            Error = CheckXattrs(_options, context.Volume.FormatVersion);
        if (Error != FsError.None)
            return true;
        var lockMode = _isUnnamed ? LockMode.Read : LockMode.Write;
        if (!Directories.Load(context, _directory, lockMode, out var parent, out var error))
            return false;
        if (error == FsError.None && isDirectory && parent.Item.Nlink == int.MaxValue)
            error = FsError.TooManyLinks;
        if (error == FsError.None && _options is { Pos: > 0 } && parent.Item.NextReaddirPos != _options.Pos)
            error = FsError.Stale;
        Error = error;
        if (error != FsError.None)
            return true;
        if (!_isUnnamed)
        {
            if (!Directories.FindEntry(context, parent, _name.Span, out bool isFound, out _))
                return false;
            if (isFound)
            {
                Error = FsError.Exists;
                return true;
            }
        }

        if (!FindDefaultAcl(context, parent) || !CheckQuota(context, parent, out error))
            return false;
        Error = error;
        if (error != FsError.None)
            return true;
        if (Ino == 0)
        {
            if (!_numbers.TryTake(out ulong ino))
            {
                context.Need(_numbers, releasesLocks: true);
                return false;
            }

            Ino = ino;
        }

        if (!context.Lock(LockRange.InodeGroup(Ino), LockMode.Write, out var clusterLock, Ino)
            || (!_isUnnamed && !InodeAccess.Prepare(context, parent, changesData: false))
            || !InodeAccess.PrepareNew(context, _mode)
            || !PrepareOrphan(context, out var orphanLock))
        {
            return false;
        }

        if (!context.Hold(isAllocating: true))
            return false;

        Apply(context, parent, clusterLock, orphanLock);
        return true;
    }

    private static FsError CheckTarget(ReadOnlySpan<byte> target)
    {
        if (target.Length >= FormatConstants.MaxSymlinkBytes)
            return FsError.NameTooLong;
        return target.IsEmpty || target.Contains((byte)0) ? FsError.Invalid : FsError.None;
    }

    private static FsError CheckXattrs(CreationOptions terms, ulong formatVersion)
    {
        var error = FsError.None;
        foreach (var xattr in terms.Xattrs)
        {
            if (error == FsError.None)
                error = Xattrs.Check(xattr.Name, xattr.Value, formatVersion);
            Invariant.Require(XattrName.TagsOf(xattr.Name) == XattrTags.None);
        }

        return error;
    }

    private readonly bool CheckQuota(OperationContext context, in InodeHandle parent, out FsError error)
    {
        error = FsError.None;
        uint gid = (parent.Item.Mode & SetGid) != 0 ? parent.Item.Gid.Value : _creator.Gid;
        return context.Quota is null
            || context.Quota.Check(context, QuotaOp.Inode, parent.Item.Proj, _creator.Uid, gid, out error);
    }

    // Skips the lookup if the directory never had an xattr, which is the common case.
    private bool FindDefaultAcl(OperationContext context, in InodeHandle parent)
    {
        _inherited = null;
        bool inherits = _options?.InheritsAcl ?? true;
        if (!inherits || parent.Item.NextXattrId == 0UL || (_mode & FileMode.TypeMask) == FileMode.Symlink)
            return true;
        if (!Xattrs.Find(context, parent, PosixAcl.DefaultName, out bool isFound, out var xattr))
            return false;
        if (!isFound)
            return true;
        var acl = new byte[xattr.ValueBytes];
        if (!Xattrs.ReadValue(context, parent, xattr, acl, out var error))
            return false;
        _inherited = error == FsError.None && PosixAcl.IsValid(acl) ? acl : null;
        return true;
    }

    private readonly bool PrepareOrphan(OperationContext context, out ClusterLock? orphanLock)
    {
        orphanLock = null;
        return !_isUnnamed || context.Lock(LockRange.Orphans, LockMode.WriteOnly, out orphanLock);
    }

    private void Apply(
        OperationContext context, InodeHandle parent, ClusterLock clusterLock, ClusterLock? orphanLock)
    {
        uint type = _mode & FileMode.TypeMask;
        bool isDirectory = type == FileMode.Directory;
        var rights = InheritedRights.Of(parent.Item, _inherited, _mode, _creator);
        var inode = new InodeHandle { Ino = Ino, Lock = clusterLock };
        ref var item = ref inode.Item;
        item.Mode = rights.Mode;
        item.Uid = _creator.Uid;
        item.Gid = rights.Gid;
        item.Nlink = _isUnnamed ? 0U : isDirectory ? 2U : 1U;
        item.Rdev = type is FileMode.CharDevice or FileMode.BlockDevice ? _rdev : 0;
        item.NextReaddirPos = 2;
        item.Atime = item.Mtime = item.Ctime = item.Crtime = _creator.Now;
        item.Proj = parent.Item.Proj;
        if (type == FileMode.Symlink)
        {
            item.Size = (ulong)_target.Length + 1;
            WriteTarget(context, inode);
        }

        if (rights.AccessAcl is not null)
            _ = Xattrs.Store(context, ref inode, null, PosixAcl.AccessName, rights.AccessAcl);
        if (rights.DefaultAcl is not null)
            _ = Xattrs.Store(context, ref inode, null, PosixAcl.DefaultName, rights.DefaultAcl);
        for (int i = 0; i < (_options?.Xattrs.Count ?? 0); i++)
            _ = Xattrs.Store(context, ref inode, null, _options!.Xattrs[i].Name, _options.Xattrs[i].Value);
        InodeAccess.StoreNew(context, ref inode);
        if (_isUnnamed)
        {
            context.Items.ForcePut(Keys.Orphan(Ino), context.ItemSeq(orphanLock!, clusterLock), default);
        }
        else
        {
            Directories.AddEntry(context, ref parent, inode, _name.Span);
            if (isDirectory)
                parent.Item.Nlink = parent.Item.Nlink + 1;
            parent.Item.Mtime = parent.Item.Ctime = _creator.Now;
            InodeAccess.Store(context, ref parent, changesData: false);
            ParentVersion = parent.Item.Version;
        }

        _item = inode.Item;
        _openInodes?.Open(Ino);
        _options?.Made?.Invoke(Ino);

        // Delete the file when its last reference is dropped, unless it has been linked by then.
        if (_isUnnamed)
            _ = _openInodes?.Defer(Ino);
    }

    private readonly void WriteTarget(OperationContext context, in InodeHandle inode)
    {
        Span<byte> part = stackalloc byte[FormatConstants.MaxValueBytes];
        int total = _target.Length + 1;
        ulong seq = context.ItemSeq(inode.Lock);
        for (int done = 0, number = 0; done < total; number++)
        {
            int length = Math.Min(part.Length, total - done);
            part.Clear();
            int text = Math.Min(length, _target.Length - done);
            _target.Span.Slice(done, text).CopyTo(part);
            context.Items.Put(Keys.Symlink(inode.Ino, (ulong)number), seq, part[..length]);
            done += length;
        }
    }
}
