using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Data;

/// <summary>Reads an inode and claims its data_version for an external observer, such as an archive agent.</summary>
/// <param name="ino">Inode number.</param>
/// <param name="data">The mount's file I/O context.</param>
internal struct ClaimOperation(ulong ino, FileIoContext data) : IOperation
{
    /// <summary>None, NotFound or Corrupt.</summary>
    public FsError Error { get; private set; }

    /// <summary>The inode.</summary>
    public InodeItem Item { get; private set; }

    /// <summary>What must be durable before the version is reported.</summary>
    public VersionClaim Claim { get; private set; }

    /// <inheritdoc/>
    public bool Attempt(OperationContext context)
    {
        if (!InodeAccess.Load(context, ino, LockMode.Read, out var inode, out var error))
            return false;
        Error = error;
        if (error != FsError.None)
            return true;

        // Blocks that a truncate has yet to free would be counted as online or offline data.
        if (!data.EndTruncation(context, inode))
            return false;
        if (!data.Versions.TryClaim(ino, out var claim))
        {
            context.Need(data.Versions.Turn, releasesLocks: true);
            return false;
        }

        Item = inode.Item;
        Claim = claim with { MetaSeq = inode.Item.MetaSeq };
        return true;
    }
}
