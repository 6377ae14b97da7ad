using System;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Inodes;

/// <summary>Looks up a name in a directory and reads the inode.</summary>
/// <param name="directory">Directory.</param>
/// <param name="name">The name. The caller handles "." and "..".</param>
/// <param name="openInodes">If not null, a reference to the inode is taken in this table.</param>
public struct LookupOperation(ulong directory, ReadOnlyMemory<byte> name, OpenInodes? openInodes = null) : IOperation
{
    /// <summary>None, NotFound, NotDirectory, NameTooLong, Invalid or Corrupt.</summary>
    public FsError Error { get; private set; }

    /// <summary>Inode number.</summary>
    public ulong Ino { get; private set; }

    /// <summary>The inode, or the directory's inode if the name does not exist.</summary>
    public InodeItem Item { get; private set; }

    /// <summary>The readdir position that the directory's next new entry will get.</summary>
    public ulong NextPos { get; private set; }

    /// <summary>Receives the result, unless the lookup takes a reference, which needs the mount-wide lock.</summary>
    internal RecentLookups? Recent { get; init; }

    /// <summary>Takes the result from <see cref="Recent"/>, without the mount-wide lock.</summary>
    /// <returns>False if the operation has to run.</returns>
    internal bool TryRepeat()
    {
        if (openInodes is not null || Recent is null || !Recent.TryGet(directory, name.Span, out var found))
            return false;
        Ino = found.Inode.Ino;
        Item = found.Item;
        NextPos = found.NextPos;
        return true;
    }

    /// <inheritdoc/>
    public bool Attempt(OperationContext context)
    {
        Error = Directories.CheckName(name.Span);
        if (Error != FsError.None)
            return true;
        if (!Directories.Load(context, directory, LockMode.Read, out var parent, out var error))
            return false;
        Error = error;
        if (error != FsError.None)
            return true;
        NextPos = parent.Item.NextReaddirPos;
        if (!Directories.FindEntry(context, parent, name.Span, out bool isFound, out var entry))
            return false;
        if (!isFound)
        {
            Error = FsError.NotFound;
            Item = parent.Item;
            return true;
        }

        if (!InodeAccess.Load(context, entry.Ino, LockMode.Read, out var inode, out error))
            return false;

        // No transaction leaves an entry without its inode, so this is corruption.
        Error = error == FsError.NotFound ? FsError.Corrupt : error;
        Ino = entry.Ino;
        Item = inode.Item;
        if (Error != FsError.None)
            return true;
        parent.Lock.Contention?.OnFound(Ino);
        if (openInodes is null)
            Recent?.Add(parent, name.Span, inode);
        else
            openInodes.Open(Ino);
        return true;
    }
}
