using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Data;

/// <summary>Gives a file a version that nobody outside knows, so that it may be overwritten once that is durable
/// (archive §9.16).</summary>
/// <remarks>Contents and times do not change. Until <see cref="ContentVersions.EndOpening"/> nobody can claim the
/// version.</remarks>
/// <param name="ino">Inode number.</param>
/// <param name="data">The mount's data side.</param>
internal struct BumpDataVersionOperation(ulong ino, FileIoContext data) : IOperation
{
    /// <summary>None; NotFound, Corrupt.</summary>
    public FsError Error { get; private set; }

    /// <summary>Whoever claims the version waits.</summary>
    public bool IsKept { get; private set; }

    /// <summary>The version is not durable yet.</summary>
    public bool MustCommit { get; private set; }

    /// <summary>Commits that had ended then.</summary>
    public long CommitCount { get; private set; }

    /// <inheritdoc/>
    public bool Attempt(OperationContext context)
    {
        if (!InodeAccess.Load(context, ino, LockMode.Write, out var inode, out var error))
            return false;
        Error = error;
        if (error != FsError.None)
            return true;
        CommitCount = context.Transaction.CommitCount;
        bool isOpen = data.Versions.IsOpen(ino);
        if (!isOpen && data.Versions.IsClaimed(ino))
        {
            // What is archived is known by its version: with another one it could never be brought back.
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
