using System;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Inodes;

/// <summary>Preconditions and options of a rename.</summary>
/// <param name="Ino">Inode that the old name must refer to; 0 for any.</param>
/// <param name="Pos">The next position that the new directory must have, which proves that no name was added or
/// replaced since the caller read it; 0 for any.</param>
/// <param name="ReplacesDirectories">A file may replace an empty directory, and a directory may replace a file.</param>
/// <param name="Replaced">If not empty, the entry to replace in the new directory; the new name must then not exist. If
/// empty, the new name itself is replaced.</param>
/// <param name="ReplacedIno">Inode that the replaced entry must refer to; 0 for any, or none.</param>
/// <param name="IsRespelling">The new name differs only in case from <paramref name="Replaced"/>, or, if nothing is
/// replaced, from the old name in the same directory. It keeps the position of that name.</param>
public readonly record struct RenamePreconditions(
    ulong Ino = 0,
    ulong Pos = 0,
    bool ReplacesDirectories = false,
    ReadOnlyMemory<byte> Replaced = default,
    ulong ReplacedIno = 0,
    bool IsRespelling = false)
{
    /// <summary>The name of the entry that the rename replaces, if it exists.</summary>
    internal ReadOnlyMemory<byte> RemovedName(ReadOnlyMemory<byte> newName) => Replaced.IsEmpty ? newName : Replaced;
}

/// <summary>Renames or moves a directory entry, replacing any existing target.</summary>
/// <remarks>
/// If the directories differ, the caller must hold the rename lock and have checked ancestry with
/// <see cref="GetParentOperation"/>. No directory changes its parent while that lock is held.
/// </remarks>
/// <param name="oldDirectory">Directory of the entry.</param>
/// <param name="oldName">Old name.</param>
/// <param name="newDirectory">Destination directory.</param>
/// <param name="newName">New name.</param>
/// <param name="isNoReplace">True to fail with Exists instead of replacing (RENAME_NOREPLACE).</param>
/// <param name="now">Time of the call.</param>
/// <param name="terms">Additional preconditions.</param>
public struct RenameOperation(
    ulong oldDirectory,
    ReadOnlyMemory<byte> oldName,
    ulong newDirectory,
    ReadOnlyMemory<byte> newName,
    bool isNoReplace,
    Timespec now,
    RenamePreconditions terms = default) : IOperation
{
    /// <summary>
    /// None; NotFound, also if the old name refers to an unexpected inode; Exists, NotDirectory, IsDirectory, NotEmpty,
    /// NameTooLong, TooManyLinks, NotPermitted, Corrupt; Stale if the directory has a different next position.
    /// </summary>
    public FsError Error { get; private set; }

    /// <summary>True if the old name refers to an unexpected inode.</summary>
    public bool IsOther { get; private set; }

    /// <summary>Inode that was moved.</summary>
    public ulong Ino { get; private set; }

    /// <summary>Inode that was replaced, or 0.</summary>
    public ulong ReplacedIno { get; private set; }

    /// <summary>Remaining link count of the replaced inode; at 0 it is an orphan.</summary>
    public uint ReplacedLinksLeft { get; private set; }

    /// <inheritdoc/>
    public bool Attempt(OperationContext context)
    {
        Error = Directories.CheckName(oldName.Span);
        if (Error == FsError.None)
            Error = Directories.CheckName(newName.Span);
        if (Error != FsError.None)
            return true;
        bool isOneDirectory = oldDirectory == newDirectory;
        if (!Directories.Load(context, oldDirectory, LockMode.Write, out var source, out var error)
            || !Directories.Load(context, newDirectory, LockMode.Write, out var target, out var targetError))
        {
            return false;
        }

        Error = error != FsError.None ? error : targetError;
        if (Error == FsError.None && terms.Pos != 0 && target.Item.NextReaddirPos != terms.Pos)
            Error = FsError.Stale;
        if (Error != FsError.None)
            return true;
        var goes = terms.RemovedName(newName);
        bool isTaken = false;
        if (!Directories.FindEntry(context, source, oldName.Span, out bool isFound, out var entry)
            || !Directories.FindEntry(context, target, goes.Span, out bool isReplacing, out var replaced)
            || (!terms.Replaced.IsEmpty
                && !Directories.FindEntry(context, target, newName.Span, out isTaken, out _)))
        {
            return false;
        }

        if (terms.ReplacedIno != 0 && !(isReplacing && replaced.Ino == terms.ReplacedIno))
        {
            Error = FsError.Stale;
            return true;
        }

        bool isMeant = isFound && (terms.Ino == 0 || entry.Ino == terms.Ino);
        IsOther = isFound && !isMeant;
        if (!isMeant || isTaken || (isReplacing && isNoReplace))
        {
            Error = isMeant ? FsError.Exists : FsError.NotFound;
            return true;
        }

        // Renaming onto another link of the same inode is a no-op. Corrupt entries (inode 0) never count as such.
        if (isReplacing && replaced.Ino == entry.Ino && entry.Ino != 0)
            return true;
        var victim = default(InodeHandle);
        if (!InodeAccess.Load(context, entry.Ino, LockMode.Write, out var inode, out error)
            || (isReplacing
                && !InodeAccess.Load(context, replaced.Ino, LockMode.Write, out victim, out targetError)))
        {
            return false;
        }

        bool isMissing = error != FsError.None || (isReplacing && targetError != FsError.None);
        Error = isMissing ? FsError.Corrupt : Check(inode.Item, target.Item, isReplacing, victim.Item, isOneDirectory);
        if (Error != FsError.None)
            return true;
        targetError = FsError.None;
        if (!Directories.PrepareRemoval(context, source, inode, entry, out error)
            || (isReplacing
                && !Directories.PrepareRemoval(context, target, victim, replaced, out targetError)))
        {
            return false;
        }

        Error = error != FsError.None ? error : targetError;
        if (Error != FsError.None)
            return true;
        bool isVictimDirectory = isReplacing && InodeAccess.IsDirectory(victim.Item);
        uint left = !isReplacing || isVictimDirectory ? 0 : victim.Item.Nlink.Value - 1;
        bool isOrphaned = isReplacing && left == 0;
        ClusterLock? orphanLock = null;
        if ((isOrphaned && !context.Lock(LockRange.Orphans, LockMode.WriteOnly, out orphanLock))
            || !InodeAccess.Prepare(context, source, changesData: false)
            || (!isOneDirectory && !InodeAccess.Prepare(context, target, changesData: false))
            || !InodeAccess.Prepare(context, inode, changesData: false)
            || (isReplacing && !InodeAccess.Prepare(context, victim, changesData: false)))
        {
            return false;
        }

        if (!context.Hold(isAllocating: true))
            return false;

        // If both parents are the same directory, change only one copy of its inode.
        ref var into = ref source;
        if (!isOneDirectory)
            into = ref target;
        if (isReplacing)
        {
            if (isOrphaned)
            {
                context.Items.ForcePut(
                    Keys.Orphan(replaced.Ino), context.ItemSeq(orphanLock!, victim.Lock), default);
            }

            Directories.RemoveEntry(context, ref into, victim, replaced, goes.Length);

            // Some nodes' directory watchers compare only the inode's version at each position.
            inode.Item.Version = Math.Max(inode.Item.Version, victim.Item.Version);
            victim.Item.Nlink = left;
            victim.Item.Ctime = now;
            if (isVictimDirectory)
                into.Item.Nlink = into.Item.Nlink - 1;
            InodeAccess.Store(context, ref victim, changesData: false);
        }

        Directories.RemoveEntry(context, ref source, inode, entry, oldName.Length);
        ulong keptPos = isReplacing && (terms.Replaced.IsEmpty || terms.IsRespelling) ? replaced.Pos
            : isOneDirectory && terms.Replaced.IsEmpty && terms.IsRespelling ? entry.Pos
            : 0;
        Directories.AddEntry(context, ref into, inode, newName.Span, keptPos);
        if (!isOneDirectory && InodeAccess.IsDirectory(inode.Item))
        {
            source.Item.Nlink = source.Item.Nlink - 1;
            into.Item.Nlink = into.Item.Nlink + 1;
        }

        inode.Item.Ctime = now;
        source.Item.Mtime = source.Item.Ctime = now;
        InodeAccess.Store(context, ref inode, changesData: false);
        InodeAccess.Store(context, ref source, changesData: false);
        if (!isOneDirectory)
        {
            target.Item.Mtime = target.Item.Ctime = now;
            InodeAccess.Store(context, ref target, changesData: false);
        }

        Ino = entry.Ino;
        ReplacedIno = isReplacing ? replaced.Ino : 0;
        ReplacedLinksLeft = left;
        return true;
    }

    private readonly FsError Check(
        in InodeItem moved, in InodeItem target, bool isReplacing, in InodeItem victim, bool isOneDirectory)
    {
        if (InodeAccess.IsRetained(moved) || (isReplacing && InodeAccess.IsRetained(victim)))
            return FsError.NotPermitted;
        bool isDirectory = InodeAccess.IsDirectory(moved);
        if (isReplacing)
        {
            bool isVictimDirectory = InodeAccess.IsDirectory(victim);
            if (isDirectory && !isVictimDirectory && !terms.ReplacesDirectories)
                return FsError.NotDirectory;
            if (!isDirectory && isVictimDirectory && !terms.ReplacesDirectories)
                return FsError.IsDirectory;
            return isVictimDirectory && victim.Size != 0UL ? FsError.NotEmpty : FsError.None;
        }

        return isDirectory && !isOneDirectory && target.Nlink >= int.MaxValue
            ? FsError.TooManyLinks
            : FsError.None;
    }
}
