using System;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Inodes;

/// <summary>Identifies a stored xattr of an inode.</summary>
/// <param name="Id">Its id, constant while it exists.</param>
/// <param name="Hash">Hash of its name.</param>
/// <param name="NameBytes">Length of its name.</param>
/// <param name="ValueBytes">Length of its value.</param>
public readonly record struct XattrRef(ulong Id, uint Hash, int NameBytes, int ValueBytes)
{
    /// <summary>Number of parts it is stored in.</summary>
    public int Parts => Xattrs.PartsOf(NameBytes, ValueBytes);
}

/// <summary>Reads and changes xattr items, and maintains the srch, totl and indx data of tagged xattrs.</summary>
/// <remarks>Called from attempts, with the mount-wide lock held. If a call returns false, the attempt must return false
/// too.</remarks>
public static class Xattrs
{
    private static readonly int HeaderBytes = Disk.SizeOf<XattrHeader>();

    /// <summary>Validates the name and value of an xattr to set.</summary>
    /// <returns>None; Invalid, Unsupported, BufferTooSmall for a long name, FileTooLarge for a long value.</returns>
    public static FsError Check(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value, ulong formatVersion)
    {
        if (name.Length > FormatConstants.MaxNameBytes)
            return FsError.BufferTooSmall;
        if (value.Length > FormatConstants.MaxXattrValueBytes)
            return FsError.FileTooLarge;
        if (!IsKnownNamespace(name))
            return FsError.Unsupported;
        if (name.Length < XattrName.MinTaggedBytes || !name.StartsWith("scoutfs."u8))
            return FsError.None;
        return CheckTagged(name, value, formatVersion);
    }

    /// <summary>Parses the tags of a name, with the strict rules that apply when setting an xattr.</summary>
    /// <returns>False if there are no tags, a tag is repeated, or both totl and indx are present.</returns>
    public static bool TryParseTags(ReadOnlySpan<byte> name, out XattrTags tags)
    {
        tags = XattrTags.None;
        if (name.Length < XattrName.MinTaggedBytes || !name.StartsWith("scoutfs."u8))
            return false;
        for (var rest = name[8..]; rest.Length >= 5; rest = rest[5..])
        {
            var tag = TagAt(rest);
            if (tag == XattrTags.None)
                break;
            if ((tags & tag) != 0)
                return false;
            tags |= tag;
        }

        const XattrTags both = XattrTags.Totl | XattrTags.Indx;
        return tags != XattrTags.None && (tags & both) != both;
    }

    /// <summary>Number of items in which an xattr is stored.</summary>
    public static int PartsOf(int nameBytes, int valueBytes) =>
        (HeaderBytes + nameBytes + valueBytes + FormatConstants.MaxValueBytes - 1) / FormatConstants.MaxValueBytes;

    /// <summary>Finds an xattr by name.</summary>
    /// <param name="context">The running operation.</param>
    /// <param name="inode">A loaded inode.</param>
    /// <param name="name">Full name, including the namespace.</param>
    /// <param name="isFound">Whether it exists.</param>
    /// <param name="xattr">The xattr.</param>
    public static bool Find(
        OperationContext context,
        in InodeHandle inode,
        ReadOnlySpan<byte> name,
        out bool isFound,
        out XattrRef xattr)
    {
        xattr = default;
        uint hash = XattrName.Hash(name);
        var from = Keys.Xattr(inode.Ino, hash, 0, 0);
        var last = Keys.Xattr(inode.Ino, hash, ulong.MaxValue, byte.MaxValue);
        while (context.Next(inode.Lock, from, last, out isFound, out var key, out var value))
        {
            if (!isFound)
                return true;
            if (TryParse(key, value, out xattr) && NameOf(value, xattr).SequenceEqual(name))
                return true;
            from = key.Next();
        }

        return false;
    }

    /// <summary>Finds the first xattr at or after a position, in storage order.</summary>
    /// <param name="context">The running operation.</param>
    /// <param name="inode">A loaded inode.</param>
    /// <param name="hash">Name hash of the position.</param>
    /// <param name="id">Xattr ID of the position.</param>
    /// <param name="isFound">Whether there is one.</param>
    /// <param name="xattr">The xattr.</param>
    /// <param name="name">Its name, valid until the next change.</param>
    public static bool Next(
        OperationContext context,
        in InodeHandle inode,
        uint hash,
        ulong id,
        out bool isFound,
        out XattrRef xattr,
        out ReadOnlySpan<byte> name)
    {
        xattr = default;
        name = default;
        var from = Keys.Xattr(inode.Ino, hash, id, 0);
        var last = Keys.Xattr(inode.Ino, uint.MaxValue, ulong.MaxValue, byte.MaxValue);
        while (context.Next(inode.Lock, from, last, out isFound, out var key, out var value))
        {
            if (!isFound)
                return true;
            if (TryParse(key, value, out xattr))
            {
                name = NameOf(value, xattr);
                return true;
            }

            from = key.Next();
        }

        return false;
    }

    /// <summary>Reads a value; the target is as long as <see cref="XattrRef.ValueBytes"/>.</summary>
    /// <param name="context">The running operation.</param>
    /// <param name="inode">A loaded inode.</param>
    /// <param name="xattr">A found xattr.</param>
    /// <param name="target">Receives the value.</param>
    /// <param name="error">None or Corrupt.</param>
    public static bool ReadValue(
        OperationContext context, in InodeHandle inode, in XattrRef xattr, Span<byte> target, out FsError error)
    {
        error = FsError.None;
        int skip = HeaderBytes + xattr.NameBytes;
        int done = 0;
        for (int part = 0; part < xattr.Parts; part++)
        {
            var key = Keys.Xattr(inode.Ino, xattr.Hash, xattr.Id, (byte)part);
            if (!context.Find(inode.Lock, key, out bool isFound, out var value))
                return false;
            if (!isFound || value.Length < skip || value.Length - skip > target.Length - done)
            {
                error = FsError.Corrupt;
                return true;
            }

            value[skip..].CopyTo(target[done..]);
            done += value.Length - skip;
            skip = 0;
        }

        if (done != target.Length)
            error = FsError.Corrupt;
        return true;
    }

    /// <summary>Loads every part of an xattr, so that it can be replaced or removed.</summary>
    public static bool PrepareParts(
        OperationContext context, in InodeHandle inode, in XattrRef xattr, out FsError error)
    {
        error = FsError.None;
        for (int part = 0; part < xattr.Parts; part++)
        {
            var key = Keys.Xattr(inode.Ino, xattr.Hash, xattr.Id, (byte)part);
            if (!context.Find(inode.Lock, key, out bool isFound, out _))
                return false;
            if (!isFound)
                error = FsError.Corrupt;
        }

        return true;
    }

    /// <summary>Acquires the totl and indx zone locks that the tags require.</summary>
    public static bool PrepareTags(OperationContext context, XattrTags tags)
    {
        return ((tags & XattrTags.Totl) == 0 || context.Lock(LockRange.Totals, LockMode.WriteOnly, out _))
            && ((tags & XattrTags.Indx) == 0 || context.Lock(LockRange.XattrIndex, LockMode.WriteOnly, out _));
    }

    /// <summary>Stores an xattr, replacing any existing one; cannot fail.</summary>
    /// <param name="context">The running operation.</param>
    /// <param name="inode">The inode; a new xattr consumes its next xattr ID.</param>
    /// <param name="present">The existing xattr of that name, after <c>PrepareParts</c>, or null.</param>
    /// <param name="name">Full name, including the namespace.</param>
    /// <param name="value">Value.</param>
    /// <returns>Its id.</returns>
    public static ulong Store(
        OperationContext context,
        scoped ref InodeHandle inode,
        XattrRef? present,
        ReadOnlySpan<byte> name,
        ReadOnlySpan<byte> value)
    {
        ulong id = present?.Id ?? inode.Item.NextXattrId.Value;
        if (present is null)
            inode.Item.NextXattrId = id + 1;

        // Some xattrs (reparse points) change how paths resolve through a directory. A new directory has no seq yet and
        // is on no path.
        if (InodeAccess.IsDirectory(inode.Item) && inode.Item.MetaSeq != 0UL)
            context.Items.ChangePaths();
        var xattr = new XattrRef(id, XattrName.Hash(name), name.Length, value.Length);
        WriteParts(context, inode, xattr, present?.Parts ?? 0, name, value);
        return id;
    }

    /// <summary>Writes all parts and removes surplus parts of the old value. Cannot fail.</summary>
    public static void WriteParts(
        OperationContext context,
        in InodeHandle inode,
        in XattrRef xattr,
        int presentParts,
        ReadOnlySpan<byte> name,
        ReadOnlySpan<byte> value)
    {
        ulong seq = context.ItemSeq(inode.Lock);
        Span<byte> part = stackalloc byte[FormatConstants.MaxValueBytes];
        int number = 0;
        int done = 0;
        do
        {
            int used = 0;
            if (number == 0)
            {
                Disk.Ref<XattrHeader>(part) = new XattrHeader
                {
                    ValLen = (ushort)value.Length,
                    NameLen = (byte)name.Length,
                };
                name.CopyTo(part[HeaderBytes..]);
                used = HeaderBytes + name.Length;
            }

            int length = Math.Min(part.Length - used, value.Length - done);
            value.Slice(done, length).CopyTo(part[used..]);
            done += length;
            context.Items.Put(
                Keys.Xattr(inode.Ino, xattr.Hash, xattr.Id, (byte)number), seq, part[..(used + length)]);
            number++;
        }
        while (done < value.Length || number < PartsOf(name.Length, value.Length));
        RemoveParts(context, inode, xattr, number, presentParts);
    }

    /// <summary>Removes parts that are cached; cannot fail.</summary>
    public static void RemoveParts(
        OperationContext context, in InodeHandle inode, in XattrRef xattr, int from, int to)
    {
        // Every change or removal of an xattr ends here. Those of the root hold settings that front ends cache.
        if (inode.Ino == FormatConstants.RootIno)
            context.Items.ChangePaths();
        ulong seq = context.ItemSeq(inode.Lock);
        for (int part = from; part < to; part++)
            context.Items.Remove(Keys.Xattr(inode.Ino, xattr.Hash, xattr.Id, (byte)part), seq);
    }

    /// <summary>Updates the srch, totl and indx data for a created, changed or removed xattr; cannot fail.</summary>
    /// <param name="context">The running operation.</param>
    /// <param name="inode">The inode.</param>
    /// <param name="name">Full name, including the namespace.</param>
    /// <param name="id">Id of the xattr.</param>
    /// <param name="before">The old value; null if the xattr did not exist.</param>
    /// <param name="after">The new value; null if the xattr is removed.</param>
    public static void ApplyTags(
        OperationContext context,
        in InodeHandle inode,
        ReadOnlySpan<byte> name,
        ulong id,
        byte[]? before,
        byte[]? after)
    {
        var tags = XattrName.TagsOf(name);
        bool isToggled = before is null != (after is null);
        if ((tags & XattrTags.Srch) != 0 && isToggled)
            context.Transaction.AddSrchEntry(new SrchEntry(XattrName.SrchHash(name), inode.Ino, id));
        if ((tags & XattrTags.Totl) != 0 && XattrName.TryParseTotal(name, out ulong a, out ulong b, out ulong c))
        {
            ulong total = Number(after) - Number(before);
            ulong count = (after is null ? 0UL : 1UL) - (before is null ? 0UL : 1UL);
            bool isHeld = context.Lock(LockRange.Totals, LockMode.WriteOnly, out var totals);
            Invariant.Require(isHeld);
            if (total != 0 || count != 0)
                context.Items.AddDelta(Keys.XattrTotal(a, b, c), context.ItemSeq(totals, inode.Lock), total, count);
        }

        if ((tags & XattrTags.Indx) != 0 && isToggled && XattrName.TryParseIndex(name, out byte major, out ulong minor))
        {
            bool isHeld = context.Lock(LockRange.XattrIndex, LockMode.WriteOnly, out var index);
            Invariant.Require(isHeld);
            var key = Keys.XattrIndex(major, minor, inode.Ino, id);
            ulong seq = context.ItemSeq(index, inode.Lock);
            if (after is null)
                context.Items.ForceRemove(key, seq);
            else
                context.Items.ForcePut(key, seq, default);
        }
    }

    private static ulong Number(byte[]? value)
    {
        ulong number = 0;
        _ = value is not null && XattrName.TryParseNumber(value, out number);
        return number;
    }

    // Only the first part has a header. The maximum ID is invalid, because iteration could not advance past it.
    private static bool TryParse(in ItemKey key, ReadOnlySpan<byte> value, out XattrRef xattr)
    {
        xattr = default;
        if (key.Fourth != 0 || value.Length < HeaderBytes || key.Third == ulong.MaxValue)
            return false;
        ref readonly var header = ref Disk.Ref<XattrHeader>(value);
        xattr = new XattrRef(key.Third, (uint)key.Second.Value, header.NameLen, header.ValLen);
        return value.Length >= HeaderBytes + header.NameLen;
    }

    private static ReadOnlySpan<byte> NameOf(ReadOnlySpan<byte> value, scoped in XattrRef xattr) =>
        value.Slice(HeaderBytes, xattr.NameBytes);

    /// <summary>Whether a name is in a supported xattr namespace.</summary>
    public static bool IsKnownNamespace(ReadOnlySpan<byte> name) =>
        (name.StartsWith("user."u8) && name.Length > 5)
        || (name.StartsWith("trusted."u8) && name.Length > 8)
        || (name.StartsWith("security."u8) && name.Length > 9)
        || (name.StartsWith("scoutfs."u8) && name.Length > 8)
        || name.SequenceEqual("system.posix_acl_access"u8)
        || name.SequenceEqual("system.posix_acl_default"u8);

    private static FsError CheckTagged(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value, ulong formatVersion)
    {
        if (!TryParseTags(name, out var tags))
            return FsError.Invalid;
        if ((tags & XattrTags.Totl) != 0
            && !(XattrName.TryParseTotal(name, out _, out _, out _) && XattrName.TryParseNumber(value, out _)))
        {
            return FsError.Invalid;
        }

        if ((tags & XattrTags.Indx) == 0)
            return FsError.None;
        if (formatVersion < 2)
            return FsError.Unsupported;
        return value.IsEmpty && XattrName.TryParseIndex(name, out _, out _) ? FsError.None : FsError.Invalid;
    }

    private static XattrTags TagAt(ReadOnlySpan<byte> rest)
    {
        if (rest.StartsWith("hide."u8))
            return XattrTags.Hide;
        if (rest.StartsWith("indx."u8))
            return XattrTags.Indx;
        if (rest.StartsWith("srch."u8))
            return XattrTags.Srch;
        return rest.StartsWith("totl."u8) ? XattrTags.Totl : XattrTags.None;
    }
}
