using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Inodes;

/// <summary>Advances a file's data_seq without changing it, so that it reappears in the change feed.</summary>
/// <param name="ino">Inode number.</param>
public struct BumpDataSeqOperation(ulong ino) : IOperation
{
    /// <summary>None, NotFound, Corrupt.</summary>
    public FsError Error { get; private set; }

    /// <inheritdoc/>
    public bool Attempt(OperationContext context)
    {
        if (!InodeAccess.Load(context, ino, LockMode.Write, out var inode, out var error))
            return false;
        Error = error;
        if (error != FsError.None)
            return true;
        if (!InodeAccess.Prepare(context, inode, changesData: true) || !context.Hold(isAllocating: false))
            return false;
        InodeAccess.Store(context, ref inode, changesData: true, isCounted: false);
        return true;
    }
}
