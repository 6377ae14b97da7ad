using System;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Inodes;

/// <summary>Reads a directory entry without its inode, and so takes only the directory's cluster lock.</summary>
/// <param name="directory">Directory.</param>
/// <param name="name">A valid name.</param>
public struct FindEntryOperation(ulong directory, ReadOnlyMemory<byte> name) : IOperation
{
    /// <summary>None, NotFound, NotDirectory or Corrupt.</summary>
    public FsError Error { get; private set; }

    /// <summary>Inode number; 0 after an error.</summary>
    public ulong Ino { get; private set; }

    /// <summary>Whether the entry names a directory.</summary>
    public bool IsDirectory { get; private set; }

    /// <inheritdoc/>
    public bool Attempt(OperationContext context)
    {
        if (!Directories.Load(context, directory, LockMode.Read, out var parent, out var error))
            return false;
        Error = error;
        if (error != FsError.None)
            return true;
        if (!Directories.FindEntry(context, parent, name.Span, out bool isFound, out var entry))
            return false;
        Error = isFound ? FsError.None : FsError.NotFound;
        Ino = isFound ? entry.Ino : 0;
        IsDirectory = isFound && entry.Type == DirentType.Directory;
        return true;
    }
}
