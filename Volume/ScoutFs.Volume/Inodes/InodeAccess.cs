using System;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Inodes;

/// <summary>Inode steps common to all operations: load, acquire the index locks in advance, and store.</summary>
/// <remarks>Called from attempts, with the mount-wide lock held. If a call returns false, the attempt must return false
/// too.</remarks>
public static class InodeAccess
{
    /// <summary>Loads an inode under a lock of its group.</summary>
    /// <param name="context">The running operation.</param>
    /// <param name="ino">Inode number.</param>
    /// <param name="mode">Read or Write.</param>
    /// <param name="inode">The inode and its lock.</param>
    /// <param name="error">None, NotFound or Corrupt.</param>
    public static bool Load(
        OperationContext context, ulong ino, LockMode mode, out InodeHandle inode, out FsError error)
    {
        inode = default;
        error = FsError.None;
        if (!context.Lock(LockRange.InodeGroup(ino), mode, out var clusterLock, ino)
            || !context.Find(clusterLock, Keys.Inode(ino), out bool isFound, out var value))
        {
            return false;
        }

        inode = new InodeHandle { Ino = ino, Lock = clusterLock };
        if (!isFound)
            error = FsError.NotFound;
        else if (!TryParse(value, out inode.Item))
            error = FsError.Corrupt;
        else
            context.AccessTimes.Apply(ino, ref inode.Item);
        return true;
    }

    /// <summary>Parses an inode item. Returns false if its length matches neither format version.</summary>
    public static bool TryParse(ReadOnlySpan<byte> value, out InodeItem item)
    {
        item = default;
        if (value.Length == InodeItem.Version2Bytes)
            item = Disk.Ref<InodeItem>(value);
        else if (value.Length == InodeItem.Version1Bytes)
            value.CopyTo(Disk.MutableBytes(ref item));
        else
            return false;
        return true;
    }

    /// <summary>Takes the index locks that a change of the inode will need.</summary>
    /// <param name="context">The running operation.</param>
    /// <param name="inode">A loaded inode.</param>
    /// <param name="changesData">Whether data_seq will be set too.</param>
    public static bool Prepare(OperationContext context, in InodeHandle inode, bool changesData)
    {
        ulong seq = context.Transaction.ChangeSeq;

        // Another mount has changed it in a younger transaction. Agents order the states of an inode by their seqs, and
        // the leader has issued that of the lock after that change.
        if (inode.Item.MetaSeq > seq && !context.RequireChangeSeq(inode.Lock.WriteSeq))
            return false;
        if (inode.Item.MetaSeq != seq && !LockIndex(context, KeyType.MetaSeq, inode.Item.MetaSeq, seq))
            return false;
        return !changesData || !IsRegular(inode.Item) || inode.Item.DataSeq == seq
            || LockIndex(context, KeyType.DataSeq, inode.Item.DataSeq, seq);
    }

    /// <summary>Takes the index locks that a new inode needs.</summary>
    public static bool PrepareNew(OperationContext context, uint mode)
    {
        ulong seq = context.Transaction.ChangeSeq;
        return context.Lock(LockRange.InodeIndex(KeyType.MetaSeq, seq), LockMode.WriteOnly, out _)
            && ((mode & FileMode.TypeMask) != FileMode.Regular
                || context.Lock(LockRange.InodeIndex(KeyType.DataSeq, seq), LockMode.WriteOnly, out _));
    }

    /// <summary>Stores a changed inode and moves its index items; cannot fail.</summary>
    /// <param name="context">The running operation.</param>
    /// <param name="inode">The inode, after <c>Prepare</c>.</param>
    /// <param name="changesData">Whether data_seq is set too.</param>
    /// <param name="isCounted">Whether to increment the inode's change counter.</param>
    public static void Store(
        OperationContext context, ref InodeHandle inode, bool changesData, bool isCounted = true)
    {
        ulong seq = context.Transaction.ChangeSeq;
        ref var item = ref inode.Item;
        if (item.MetaSeq != seq)
        {
            MoveIndex(context, inode, KeyType.MetaSeq, item.MetaSeq, seq);
            item.MetaSeq = seq;
        }

        if (changesData && item.DataSeq != seq)
        {
            if (IsRegular(item))
                MoveIndex(context, inode, KeyType.DataSeq, item.DataSeq, seq);
            item.DataSeq = seq;
        }

        if (isCounted)
            item.Version = item.Version + 1;
        Put(context, inode);
    }

    /// <summary>Stores the atime of a loaded inode and changes nothing else; cannot fail.</summary>
    public static void StoreAccessTime(OperationContext context, in InodeHandle inode) => Put(context, inode);

    /// <summary>Stores a new inode and its index items; cannot fail.</summary>
    public static void StoreNew(OperationContext context, ref InodeHandle inode)
    {
        ulong seq = context.Transaction.ChangeSeq;
        inode.Item.MetaSeq = seq;
        inode.Item.DataSeq = seq;
        PutIndex(context, inode, KeyType.MetaSeq, seq);
        if (IsRegular(inode.Item))
            PutIndex(context, inode, KeyType.DataSeq, seq);
        Put(context, inode);
        context.Transaction.AddInodes(1);
    }

    /// <summary>True for a regular file.</summary>
    public static bool IsRegular(in InodeItem item) => (item.Mode & FileMode.TypeMask) == FileMode.Regular;

    /// <summary>Checks that an inode is a regular file.</summary>
    /// <returns>None for a regular file; IsDirectory; Invalid for everything else.</returns>
    public static FsError CheckRegular(in InodeItem item)
    {
        if (IsRegular(item))
            return FsError.None;
        return IsDirectory(item) ? FsError.IsDirectory : FsError.Invalid;
    }

    /// <summary>Checks that an inode is a regular file whose data may be changed.</summary>
    /// <returns>None; an error of <see cref="CheckRegular"/>; NotPermitted under retention.</returns>
    public static FsError CheckChangeable(in InodeItem item)
    {
        var error = CheckRegular(item);
        return error == FsError.None && IsRetained(item) ? FsError.NotPermitted : error;
    }

    /// <summary>True for a directory.</summary>
    public static bool IsDirectory(in InodeItem item) => (item.Mode & FileMode.TypeMask) == FileMode.Directory;

    /// <summary>True for a symlink.</summary>
    public static bool IsSymlink(in InodeItem item) => (item.Mode & FileMode.TypeMask) == FileMode.Symlink;

    /// <summary>The size that applications see. For a symlink, it excludes the NUL that is stored after the target
    /// (format §10.4).</summary>
    public static ulong VisibleSize(in InodeItem item) =>
        IsSymlink(item) && item.Size != 0UL ? item.Size.Value - 1 : item.Size.Value;

    /// <summary>True when the retention bit forbids changes.</summary>
    public static bool IsRetained(in InodeItem item) => (item.Flags & InodeItem.FlagRetention) != 0;

    /// <summary>Returns the mode after a change by an unprivileged caller. Clears setuid, and setgid if the group has
    /// execute permission; otherwise setgid means mandatory locking and is kept.</summary>
    public static uint WithoutSetId(uint mode)
    {
        const uint setUid = 0x800;
        const uint setGid = 0x400;
        const uint groupExecutes = 0x8;
        return mode & ~((mode & groupExecutes) != 0 ? setUid | setGid : setUid);
    }

    /// <summary>Type of the directory entries of an inode with this mode.</summary>
    public static DirentType TypeOf(uint mode) => (mode & FileMode.TypeMask) switch
    {
        FileMode.Fifo => DirentType.Fifo,
        FileMode.CharDevice => DirentType.CharDevice,
        FileMode.Directory => DirentType.Directory,
        FileMode.BlockDevice => DirentType.BlockDevice,
        FileMode.Symlink => DirentType.Symlink,
        FileMode.Socket => DirentType.Socket,
        _ => DirentType.Regular,
    };

    /// <summary>Deletes an inode's item and index items; cannot fail.</summary>
    public static void Delete(OperationContext context, in InodeHandle inode)
    {
        RemoveIndex(context, inode, KeyType.MetaSeq, inode.Item.MetaSeq);
        if (IsRegular(inode.Item))
            RemoveIndex(context, inode, KeyType.DataSeq, inode.Item.DataSeq);
        context.Items.Remove(Keys.Inode(inode.Ino), context.ItemSeq(inode.Lock));
        context.AccessTimes.Forget(inode.Ino);
        context.Transaction.AddInodes(-1);
    }

    private static bool LockIndex(OperationContext context, byte type, ulong from, ulong to) =>
        context.Lock(LockRange.InodeIndex(type, from), LockMode.WriteOnly, out _)
        && context.Lock(LockRange.InodeIndex(type, to), LockMode.WriteOnly, out _);

    private static void MoveIndex(OperationContext context, in InodeHandle inode, byte type, ulong from, ulong to)
    {
        PutIndex(context, inode, type, to);
        RemoveIndex(context, inode, type, from);
    }

    private static void PutIndex(OperationContext context, in InodeHandle inode, byte type, ulong major) =>
        context.Items.ForcePut(IndexKey(type, major, inode.Ino), IndexSeq(context, inode, type, major), default);

    private static void RemoveIndex(OperationContext context, in InodeHandle inode, byte type, ulong major) =>
        context.Items.ForceRemove(IndexKey(type, major, inode.Ino), IndexSeq(context, inode, type, major));

    private static ItemKey IndexKey(byte type, ulong major, ulong ino) =>
        type == KeyType.MetaSeq ? Keys.MetaSeqIndex(major, ino) : Keys.DataSeqIndex(major, ino);

    // The inode's lock is the primary lock: it orders the item versions of concurrent write-only holders.
    private static ulong IndexSeq(OperationContext context, in InodeHandle inode, byte type, ulong major)
    {
        bool isHeld = context.Lock(LockRange.InodeIndex(type, major), LockMode.WriteOnly, out var indexLock);
        Invariant.Require(isHeld);
        return context.ItemSeq(indexLock, inode.Lock);
    }

    private static void Put(OperationContext context, in InodeHandle inode)
    {
        var item = inode.Item;
        var bytes = Disk.Bytes(in item);
        if (context.Volume.FormatVersion < 2)
            bytes = bytes[..InodeItem.Version1Bytes];
        context.Items.Put(Keys.Inode(inode.Ino), context.ItemSeq(inode.Lock), bytes);
        context.AccessTimes.Forget(inode.Ino);
    }
}

/// <summary>A loaded inode: a copy of its item, and the lock it was loaded under.</summary>
public struct InodeHandle
{
    /// <summary>Inode number.</summary>
    public ulong Ino;

    /// <summary>The cluster lock of the inode's group.</summary>
    public ClusterLock Lock;

    /// <summary>The inode item, including changes made since it was loaded.</summary>
    public InodeItem Item;
}
