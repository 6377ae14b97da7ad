using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Inodes;

/// <summary>Updates the atime of a directory or symlink that was read.</summary>
/// <param name="ino">Inode number.</param>
/// <param name="now">Time of the call.</param>
public struct UpdateAtimeOperation(ulong ino, Timespec now) : IOperation
{
    /// <summary>None, NotFound or Corrupt.</summary>
    public FsError Error { get; private set; }

    /// <inheritdoc/>
    public bool Attempt(OperationContext context)
    {
        if (!InodeAccess.Load(context, ino, LockMode.Read, out var inode, out var error))
            return false;
        Error = error;
        if (error == FsError.None && !(context.AccessTimes.IgnoresDirectories && InodeAccess.IsDirectory(inode.Item)))
            context.AccessTimes.Note(ino, inode.Item, now);
        return true;
    }
}
