using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Data;

/// <summary>Reads the current state of a file before a cached read.</summary>
/// <param name="ino">Inode number.</param>
/// <param name="accessed">The time to record as atime, or null to leave atime unchanged.</param>
public struct RevalidateFileOperation(ulong ino, Timespec? accessed) : IOperation
{
    /// <summary>None; NotFound, IsDirectory, Invalid, Corrupt.</summary>
    public FsError Error { get; private set; }

    /// <summary>The file's current state.</summary>
    public ContentState State { get; private set; }

    /// <summary>The history of the file's lock, or null.</summary>
    internal LockContention? Contention { get; private set; }

    /// <inheritdoc/>
    public bool Attempt(OperationContext context)
    {
        if (!InodeAccess.Load(context, ino, LockMode.Read, out var inode, out var error))
            return false;
        Error = error != FsError.None ? error : InodeAccess.CheckRegular(inode.Item);
        State = ContentState.Of(ino, inode.Item, inode.Lock.RefreshGeneration);
        Contention = inode.Lock.Contention;
        if (Error == FsError.None && accessed is { } now)
            context.AccessTimes.Note(ino, inode.Item, now);
        return true;
    }
}
