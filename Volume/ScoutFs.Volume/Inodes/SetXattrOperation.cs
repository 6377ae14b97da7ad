using System;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Inodes;

/// <summary>Whether an xattr must already exist when it is set, like the flags of setxattr(2).</summary>
public enum XattrMode
{
    /// <summary>It may or may not exist.</summary>
    Any,

    /// <summary>It must not exist.</summary>
    Create,

    /// <summary>It must exist.</summary>
    Replace,
}

/// <summary>Sets or removes an xattr.</summary>
/// <param name="ino">Inode number.</param>
/// <param name="name">Full name, including the namespace.</param>
/// <param name="value">The value; null removes the xattr.</param>
/// <param name="mode">Whether the xattr must already exist.</param>
/// <param name="now">Time of the call.</param>
/// <param name="expected">The value that it must have, which is empty for a missing xattr; null: any.</param>
public struct SetXattrOperation(
    ulong ino, ReadOnlyMemory<byte> name, byte[]? value, XattrMode mode, Timespec now, byte[]? expected = null)
    : IOperation
{
    // An ACL that is equivalent to mode bits is folded into the mode and not stored.
    private readonly byte[]? _stored = value is not null && name.Span.SequenceEqual(PosixAcl.AccessName)
        && PosixAcl.IsValid(value) && PosixAcl.IsTrivial(value)
        ? null
        : value;

    /// <summary>
    /// None; NotFound, NoXattr, Exists, Invalid, Unsupported, NotPermitted under retention or for a change of a volume
    /// setting, BufferTooSmall for a long name, FileTooLarge for a long value, Stale for an unexpected one, Corrupt.
    /// </summary>
    public FsError Error { get; private set; }

    /// <inheritdoc/>
    public bool Attempt(OperationContext context)
    {
        Error = value is null ? FsError.None : Xattrs.Check(name.Span, value, context.Volume.FormatVersion);
        if (Error != FsError.None)
            return true;
        if (!InodeAccess.Load(context, ino, LockMode.Write, out var inode, out var error))
            return false;
        Error = error == FsError.None ? CheckAcl(inode.Item) : error;
        if (error == FsError.None && InodeAccess.IsRetained(inode.Item) && IsProtectedByRetention(name.Span))
            Error = FsError.NotPermitted;
        if (Error != FsError.None)
            return true;
        if (!Xattrs.Find(context, inode, name.Span, out bool isFound, out var xattr))
            return false;
        var tags = XattrName.TagsOf(name.Span);
        bool isAcl = IsAcl(name.Span);
        bool isRemovalOfNothing = !isFound && _stored is null;
        if (isRemovalOfNothing && isAcl && value is null)
            return true;
        if (isFound ? mode == XattrMode.Create : mode == XattrMode.Replace || value is null)
        {
            Error = isFound ? FsError.Exists
                : Xattrs.IsKnownNamespace(name.Span) ? FsError.NoXattr
                : FsError.Unsupported;
            return true;
        }

        bool isSetting = StoredSettings.Includes(ino, name.Span);
        if (isSetting || expected is not null)
        {
            byte[] current = new byte[isFound ? xattr.ValueBytes : 0];
            if (isFound && !Xattrs.ReadValue(context, inode, xattr, current, out error))
                return false;

            // Restoring the value that a setting already has succeeds.
            bool isSame = isFound && value is not null && current.AsSpan().SequenceEqual(value);
            Error = isSetting ? error.Or(isSame ? FsError.None : FsError.NotPermitted)
                : error.Or(current.AsSpan().SequenceEqual(expected) ? FsError.None : FsError.Stale);
            if (isSetting || Error != FsError.None)
                return true;
        }

        // An indx xattr has no value to update, so setting it again is a no-op.
        if (isFound && value is not null && (tags & XattrTags.Indx) != 0)
            return true;
        byte[]? before = null;
        if (isFound)
        {
            before = (tags & XattrTags.Totl) != 0 ? new byte[xattr.ValueBytes] : [];
            if (before.Length > 0 && !Xattrs.ReadValue(context, inode, xattr, before, out error))
                return false;
            if (!Xattrs.PrepareParts(context, inode, xattr, out var partsError))
                return false;
            Error = error != FsError.None ? error : partsError;
            if (Error != FsError.None)
                return true;
        }

        if (!Xattrs.PrepareTags(context, tags) || !InodeAccess.Prepare(context, inode, changesData: false))
            return false;
        if (!context.Hold(isAllocating: value is not null))
            return false;

        ulong id = xattr.Id;
        if (_stored is not null)
            id = Xattrs.Store(context, ref inode, isFound ? xattr : null, name.Span, _stored);
        else if (isFound)
            Xattrs.RemoveParts(context, inode, xattr, 0, xattr.Parts);
        if (!isAcl)
            Xattrs.ApplyTags(context, inode, name.Span, id, before, value);
        else if (value is not null && name.Span.SequenceEqual(PosixAcl.AccessName))
            inode.Item.Mode = PosixAcl.ToMode(value, inode.Item.Mode);
        inode.Item.Ctime = now;
        InodeAccess.Store(context, ref inode, changesData: false);
        return true;
    }

    // The access ACL sets the mode, which chmod cannot change either.
    private static bool IsProtectedByRetention(ReadOnlySpan<byte> name) =>
        name.StartsWith("user."u8) || name.SequenceEqual(PosixAcl.AccessName);

    private static bool IsAcl(ReadOnlySpan<byte> name) =>
        name.SequenceEqual(PosixAcl.AccessName) || name.SequenceEqual(PosixAcl.DefaultName);

    private readonly FsError CheckAcl(in InodeItem item)
    {
        if (value is null || !IsAcl(name.Span))
            return FsError.None;
        bool isDefault = name.Span.SequenceEqual(PosixAcl.DefaultName);
        if ((item.Mode & FileMode.TypeMask) == FileMode.Symlink)
            return FsError.Unsupported;
        return !PosixAcl.IsValid(value) || (isDefault && !InodeAccess.IsDirectory(item))
            ? FsError.Invalid
            : FsError.None;
    }
}
