using System;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Inodes;

/// <summary>Stores the pending atime updates of inodes in one lock group.</summary>
/// <remarks>Does not change meta_seq. Archive agents follow meta_seq to find changes, and their own reads must not
/// appear as changes.</remarks>
/// <param name="inos">Inode numbers.</param>
public struct StoreAccessTimesOperation(ReadOnlyMemory<ulong> inos) : IOperation
{
    /// <summary>None.</summary>
    public readonly FsError Error => FsError.None;

    /// <inheritdoc/>
    public readonly bool Attempt(OperationContext context)
    {
        foreach (ulong ino in inos.Span)
        {
            if (!InodeAccess.Load(context, ino, LockMode.Write, out _, out _))
                return false;
        }

        if (!context.Hold(isAllocating: false))
            return false;
        foreach (ulong ino in inos.Span)
        {
            bool isLoaded = InodeAccess.Load(context, ino, LockMode.Write, out var inode, out var error);
            Invariant.Require(isLoaded);
            if (error == FsError.None && context.AccessTimes.Has(ino))
                InodeAccess.StoreAccessTime(context, inode);
            else
                context.AccessTimes.Forget(ino);
        }

        return true;
    }
}
