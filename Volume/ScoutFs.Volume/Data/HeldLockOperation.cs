using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Data;

/// <summary>Runs a read-only operation on one inode if this mount holds the inode's lock and is not releasing it.
/// It therefore never requests a lock.</summary>
/// <typeparam name="T">The operation, which needs no other lock.</typeparam>
/// <param name="locks">The mount's locks.</param>
/// <param name="ino">Inode number.</param>
/// <param name="inner">The operation.</param>
internal struct HeldLockOperation<T>(LockClient locks, ulong ino, T inner) : IOperation
    where T : struct, IOperation
{
    /// <summary>The operation and its results.</summary>
    public T Inner = inner;

    /// <summary>WouldBlock without the lock; otherwise the operation's result.</summary>
    public FsError Error { get; private set; }

    /// <inheritdoc cref="ClusterLock.RelocationCount"/>
    public int RelocationCount { get; private set; }

    /// <inheritdoc/>
    public bool Attempt(OperationContext context)
    {
        Error = FsError.WouldBlock;
        if (locks.FindRetained(LockRange.InodeGroup(ino)) is not { } clusterLock)
            return true;
        RelocationCount = clusterLock.RelocationCount;
        if (!Inner.Attempt(context))
            return false;
        Error = Inner.Error;
        return true;
    }
}
