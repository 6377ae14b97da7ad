using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Inodes;

/// <summary>Finds a parent of an inode from its first link backref.</summary>
/// <param name="ino">Inode number.</param>
public struct GetParentOperation(ulong ino) : IOperation
{
    /// <summary>None; NotFound for the root and for unlinked inodes.</summary>
    public FsError Error { get; private set; }

    /// <summary>The parent.</summary>
    public ulong Parent { get; private set; }

    /// <summary>The position of the inode's entry in the parent.</summary>
    public ulong Pos { get; private set; }

    /// <inheritdoc/>
    public bool Attempt(OperationContext context)
    {
        if (!context.Lock(LockRange.InodeGroup(ino), LockMode.Read, out var clusterLock, ino))
            return false;
        var from = Keys.LinkBackref(ino, 0, 0);
        var last = Keys.LinkBackref(ino, ulong.MaxValue, ulong.MaxValue);
        if (!context.Next(clusterLock, from, last, out bool isFound, out var key, out _))
            return false;
        Error = isFound ? FsError.None : FsError.NotFound;
        (Parent, Pos) = (key.Second, key.Third);
        return true;
    }
}
