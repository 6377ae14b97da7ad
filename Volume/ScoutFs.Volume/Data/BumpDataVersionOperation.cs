using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Data;

/// <summary>Gives a file an unclaimed data_version, so that it may be overwritten in place once that version is
/// durable.</summary>
/// <remarks>File data and timestamps do not change. The version cannot be claimed until
/// <see cref="ContentVersions.EndOpening"/> is called.</remarks>
/// <param name="ino">Inode number.</param>
/// <param name="data">The mount's file I/O context.</param>
internal struct BumpDataVersionOperation(ulong ino, FileIoContext data) : IOperation
{
    /// <summary>None; NotFound, Corrupt.</summary>
    public FsError Error { get; private set; }

    /// <summary>True if claims of the version now block; the caller must call <c>EndOpening</c>.</summary>
    public bool IsKept { get; private set; }

    /// <summary>True if the caller must commit before it overwrites: the file is not open for overwriting
    /// yet.</summary>
    public bool MustCommit { get; private set; }

    /// <summary>The generation that must be durable.</summary>
    public ulong Generation { get; private set; }

    /// <inheritdoc/>
    public bool Attempt(OperationContext context)
    {
        if (!InodeAccess.Load(context, ino, LockMode.Write, out var inode, out var error))
            return false;
        Error = error;
        if (error != FsError.None)
            return true;
        Generation = context.Transaction.Generation;
        bool isOpen = data.Versions.IsOpen(ino);
        if (!isOpen && data.Versions.IsClaimed(ino))
        {
            // The archive identifies a copy by data_version. With a new version, offline blocks could never be staged.
            ulong end = FileIoContext.BlocksOf(inode.Item.Size);
            ulong offline = ulong.MaxValue;
            if (inode.Item.OfflineBlocks != 0UL
                && !OfflineExtents.FindFirst(context, inode, 0, end, out offline))
            {
                return false;
            }

            MustCommit = offline != ulong.MaxValue;
            if (MustCommit)
                return true;
            if (!InodeAccess.Prepare(context, inode, changesData: true) || !context.Hold(isAllocating: false))
                return false;
            var before = inode.Item;
            inode.Item.DataVersion = inode.Item.DataVersion + 1;
            InodeAccess.Store(context, ref inode, changesData: true, isCounted: false);
            data.Versions.Raised(ino, before, inode.Item.DataSeq);
        }

        data.Versions.BeginOpening(ino);
        IsKept = true;
        MustCommit = !isOpen;
        return true;
    }
}
