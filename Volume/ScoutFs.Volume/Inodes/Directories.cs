using System;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Inodes;

/// <summary>An entry of a directory.</summary>
/// <param name="Ino">Target.</param>
/// <param name="Hash">Hash of the name.</param>
/// <param name="Pos">Position in the directory.</param>
/// <param name="Type">Type of the target.</param>
public readonly record struct EntryRef(ulong Ino, ulong Hash, ulong Pos, DirentType Type);

/// <summary>Reads and changes directory entries. Each has three items: dirent, readdir and link backref.</summary>
/// <remarks>Called from attempts, with the mount-wide lock held. If a call returns false, the attempt must return false
/// too.</remarks>
public static class Directories
{
    /// <summary>Validates a name to look up or create.</summary>
    /// <returns>None; Invalid if the name is empty, "." or "..", or contains "/" or NUL; NameTooLong.</returns>
    public static FsError CheckName(ReadOnlySpan<byte> name)
    {
        if (name.Length > FormatConstants.MaxNameBytes)
            return FsError.NameTooLong;
        return name.IsEmpty || name.ContainsAny((byte)'/', (byte)0) || name.SequenceEqual("."u8)
            || name.SequenceEqual(".."u8)
            ? FsError.Invalid
            : FsError.None;
    }

    /// <summary>Loads a directory in order to look up or change its entries.</summary>
    /// <param name="context">The running operation.</param>
    /// <param name="ino">Inode number.</param>
    /// <param name="mode">Read or Write.</param>
    /// <param name="directory">The directory.</param>
    /// <param name="error">None, NotFound, NotDirectory or Corrupt.</param>
    public static bool Load(
        OperationContext context, ulong ino, LockMode mode, out InodeHandle directory, out FsError error)
    {
        if (!InodeAccess.Load(context, ino, mode, out directory, out error))
            return false;
        if (error == FsError.None && !InodeAccess.IsDirectory(directory.Item))
            error = FsError.NotDirectory;
        else if (error == FsError.None && directory.Item.Nlink == 0U)
            error = FsError.NotFound;
        return true;
    }

    /// <summary>Looks up a name.</summary>
    /// <param name="context">The running operation.</param>
    /// <param name="directory">A loaded directory.</param>
    /// <param name="name">Name, 1..255 bytes.</param>
    /// <param name="isFound">Whether it exists.</param>
    /// <param name="entry">The entry. A corrupt entry is reported as found, with the invalid inode number 0.</param>
    public static bool FindEntry(
        OperationContext context,
        in InodeHandle directory,
        ReadOnlySpan<byte> name,
        out bool isFound,
        out EntryRef entry)
    {
        entry = default;
        ulong hash = NameHash.Compute(name);
        var from = Keys.Dirent(directory.Ino, hash, 0);
        var last = Keys.Dirent(directory.Ino, hash, ulong.MaxValue);
        while (context.Next(directory.Lock, from, last, out isFound, out var key, out var value))
        {
            if (!isFound)
                return true;
            if (value.Length <= Disk.SizeOf<DirentHeader>())
            {
                context.Counters.AddGated(Counter.CorruptDirentNameLen);
                return true;
            }

            ref readonly var header = ref Disk.Ref<DirentHeader>(value);
            if (value[Disk.SizeOf<DirentHeader>()..].SequenceEqual(name))
            {
                entry = new EntryRef(header.Ino, hash, header.Pos, (DirentType)header.Type);
                return true;
            }

            from = key.Next();
        }

        return false;
    }

    /// <summary>Loads an entry's readdir and backref items, so that it can be removed.</summary>
    /// <param name="context">The running operation.</param>
    /// <param name="directory">The directory.</param>
    /// <param name="target">The inode that the entry refers to.</param>
    /// <param name="entry">The entry.</param>
    /// <param name="error">None, or Corrupt when one is missing.</param>
    public static bool PrepareRemoval(
        OperationContext context,
        in InodeHandle directory,
        in InodeHandle target,
        in EntryRef entry,
        out FsError error)
    {
        error = FsError.None;
        if (!context.Find(directory.Lock, Keys.Readdir(directory.Ino, entry.Pos), out bool hasReaddir, out _)
            || !context.Find(
                target.Lock, Keys.LinkBackref(target.Ino, directory.Ino, entry.Pos), out bool hasBackref, out _))
        {
            return false;
        }

        if (!hasReaddir || !hasBackref)
            error = FsError.Corrupt;
        return true;
    }

    /// <summary>Adds an entry; cannot fail. The directory is stored by the caller.</summary>
    /// <remarks>A name keeps its position for as long as it exists, so a listing in progress returns it exactly once.
    /// The next position advances in any case, because callers detect changes by it.</remarks>
    /// <param name="context">The running operation.</param>
    /// <param name="directory">The directory.</param>
    /// <param name="target">The inode that the entry refers to.</param>
    /// <param name="name">Name, 1..255 bytes.</param>
    /// <param name="keptPos">Position from which this operation has removed the name; 0 for a new name.</param>
    public static void AddEntry(
        OperationContext context,
        ref InodeHandle directory,
        in InodeHandle target,
        ReadOnlySpan<byte> name,
        ulong keptPos = 0)
    {
        ulong pos = keptPos != 0 ? keptPos : directory.Item.NextReaddirPos.Value;
        directory.Item.NextReaddirPos = directory.Item.NextReaddirPos + 1;
        directory.Item.Size = directory.Item.Size + (ulong)name.Length;
        ulong hash = NameHash.Compute(name);
        Span<byte> value = stackalloc byte[Disk.SizeOf<DirentHeader>() + name.Length];
        Disk.Ref<DirentHeader>(value) = new DirentHeader
        {
            Ino = target.Ino,
            Hash = hash,
            Pos = pos,
            Type = (byte)InodeAccess.TypeOf(target.Item.Mode),
        };
        name.CopyTo(value[Disk.SizeOf<DirentHeader>()..]);
        ulong seq = context.ItemSeq(directory.Lock);
        context.Items.Put(Keys.Dirent(directory.Ino, hash, pos), seq, value);
        context.Items.Put(Keys.Readdir(directory.Ino, pos), seq, value);
        context.Items.Put(
            Keys.LinkBackref(target.Ino, directory.Ino, pos), context.ItemSeq(target.Lock), value);
        context.OnLinked(target.Ino);
    }

    /// <summary>Removes an entry that was found and prepared; cannot fail. The directory is stored by the
    /// caller.</summary>
    public static void RemoveEntry(
        OperationContext context,
        ref InodeHandle directory,
        in InodeHandle target,
        in EntryRef entry,
        int nameBytes)
    {
        if (InodeAccess.IsDirectory(target.Item))
            context.Items.ChangePaths();
        directory.Item.Size = directory.Item.Size - (ulong)nameBytes;
        ulong seq = context.ItemSeq(directory.Lock);
        context.Items.Remove(Keys.Dirent(directory.Ino, entry.Hash, entry.Pos), seq);
        context.Items.Remove(Keys.Readdir(directory.Ino, entry.Pos), seq);
        context.Items.Remove(
            Keys.LinkBackref(target.Ino, directory.Ino, entry.Pos), context.ItemSeq(target.Lock));
    }
}
