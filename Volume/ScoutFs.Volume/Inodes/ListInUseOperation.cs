using System.Collections.Generic;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Inodes;

/// <summary>A readdir entry together with its inode, on which a reference is held.</summary>
/// <param name="Pos">The entry's position; readdir resumes at the next one.</param>
/// <param name="Ino">Target.</param>
/// <param name="Name">Name.</param>
/// <param name="Item">The target.</param>
public readonly record struct EntryInUse(ulong Pos, ulong Ino, byte[] Name, InodeItem Item);

/// <summary>Lists a batch of a directory's entries with their inodes (readdirplus) and takes a reference on each
/// inode.</summary>
/// <param name="directory">Directory.</param>
/// <param name="fromPos">First position; 0 and 1 are the caller's "." and "..".</param>
/// <param name="entries">Receives the entries; must be empty initially.</param>
/// <param name="budget">Buffer space available for the entries.</param>
/// <param name="openInodes">The table in which the references are taken.</param>
public struct ListInUseOperation(
    ulong directory,
    ulong fromPos,
    List<EntryInUse> entries,
    ReaddirBudget budget,
    OpenInodes openInodes) : IOperation
{
    // Each inode group needs its own lock, and an operation can hold only a few dozen locks.
    private const int MaxGroups = 16;

    private ReaddirBudget _budget = budget;
    private int _groups;
    private ulong _group;

    /// <summary>None, NotFound, NotDirectory or Corrupt. Entries listed before an error keep their
    /// references.</summary>
    public FsError Error { get; private set; }

    /// <summary>Position of the first entry that did not fit in the batch; 0 if there may be none.</summary>
    public ulong NextPos { get; private set; }

    /// <inheritdoc/>
    public bool Attempt(OperationContext context)
    {
        if (!InodeAccess.Load(context, directory, LockMode.Read, out var parent, out var error))
            return false;
        if (error == FsError.None && !InodeAccess.IsDirectory(parent.Item))
            error = FsError.NotDirectory;
        Error = error;

        // Keep the entries of an earlier attempt and resume after the last one.
        ulong pos = entries.Count > 0 ? entries[^1].Pos + 1 : fromPos < 2 ? 2 : fromPos;
        var last = Keys.Readdir(directory, _budget.LastPos);
        for (var from = Keys.Readdir(directory, pos); Error == FsError.None && from <= last;)
        {
            if (!context.Next(parent.Lock, from, last, out bool isFound, out var key, out var value))
                return false;
            if (!isFound)
                return true;
            int nameBytes = value.Length - Disk.SizeOf<DirentHeader>();

            // After the maximum position, readdir would wrap around and restart.
            if (nameBytes <= 0 || key.Second == ulong.MaxValue)
                Error = FsError.Corrupt;
            if (Error != FsError.None)
                return true;
            ulong ino = Disk.Ref<DirentHeader>(value).Ino;
            ulong group = ino / FormatConstants.LockGroupSize;
            if (!_budget.Fits(nameBytes) || (group != _group && ++_groups > MaxGroups))
            {
                NextPos = key.Second;
                return true;
            }

            _group = group;
            byte[] name = value[Disk.SizeOf<DirentHeader>()..].ToArray();
            if (!InodeAccess.Load(context, ino, LockMode.Read, out var inode, out error))
                return false;
            if (error != FsError.None)
            {
                // No transaction leaves an entry without its inode, so this is corruption.
                Error = error == FsError.NotFound ? FsError.Corrupt : error;
                return true;
            }

            openInodes.Open(ino);
            entries.Add(new EntryInUse(key.Second, ino, name, inode.Item));
            _budget.Take(nameBytes);
            from = key.Next();
        }

        return true;
    }
}
