using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Mounting;

/// <summary>Takes a reference on an inode by number.</summary>
/// <remarks>No mount can be deleting the inode while the read lock of its group is held.</remarks>
/// <param name="ino">Inode number.</param>
/// <param name="openInodes">The mount's inodes in use.</param>
/// <param name="waiters">Given for an archive agent, which may also open an inode without links that is being
/// recalled or restored.</param>
internal struct OpenByHandleOperation(ulong ino, OpenInodes openInodes, OfflineWaiters? waiters = null) : IOperation
{
    /// <summary>None; NotFound, also for an inode without a link; Corrupt.</summary>
    public FsError Error { get; private set; }

    /// <summary>The inode.</summary>
    public InodeItem Item { get; private set; }

    /// <inheritdoc/>
    public bool Attempt(OperationContext context)
    {
        if (!InodeAccess.Load(context, ino, LockMode.Read, out var inode, out var error))
            return false;
        bool isUnlinked = error == FsError.None && inode.Item.Nlink == 0U;

        // The first staged block wakes the reader, and the recall must be able to continue.
        if (isUnlinked && waiters is not null && waiters.Find(ino, blocksWriters: false) != 0)
            openInodes.ShowToAgents(ino);
        bool isHidden = isUnlinked && (waiters is null || !openInodes.IsShownToAgents(ino));
        Error = isHidden ? FsError.NotFound : error;
        Item = inode.Item;
        if (Error == FsError.None && waiters is null)
            openInodes.Open(ino);
        else if (Error == FsError.None)
            openInodes.OpenForAgent(ino);
        return true;
    }
}
