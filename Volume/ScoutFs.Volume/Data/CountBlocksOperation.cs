using System;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Data;

/// <summary>Counts the allocated blocks in a batch of a file's extents. Changes nothing.</summary>
/// <param name="ino">Inode number.</param>
/// <param name="fromBlock">First block of the range.</param>
/// <param name="endBlock">Block after the range.</param>
/// <param name="isForAllocation">Also fails for the reasons that an allocation would, except lack of space.</param>
public struct CountBlocksOperation(ulong ino, ulong fromBlock, ulong endBlock, bool isForAllocation) : IOperation
{
    private const int BatchExtents = 256;

    /// <summary>None; NotFound, Corrupt; for an allocation also IsDirectory, Invalid, NotPermitted,
    /// QuotaExceeded.</summary>
    public FsError Error { get; private set; }

    /// <summary>Blocks that are allocated on the data device.</summary>
    public ulong MappedBlocks { get; private set; }

    /// <summary>Mapped blocks that the inode counts as neither online nor offline.</summary>
    public ulong UnwrittenBlocks { get; private set; }

    /// <summary>First block of the next batch; the end of the range after the last batch.</summary>
    public ulong NextBlock { get; private set; }

    /// <inheritdoc/>
    public bool Attempt(OperationContext context)
    {
        if (!InodeAccess.Load(context, ino, LockMode.Read, out var inode, out var error))
            return false;
        if (error == FsError.None && isForAllocation)
        {
            error = InodeAccess.CheckChangeable(inode.Item);
            if (error == FsError.None && !FileIoContext.CheckQuota(context, inode, out error))
                return false;
        }

        Error = error;
        (MappedBlocks, UnwrittenBlocks, NextBlock) = (0, 0, fromBlock);
        for (int i = 0; error == FsError.None && i < BatchExtents && NextBlock < endBlock; i++)
        {
            if (!FileExtents.Next(context, inode, NextBlock, out bool isFound, out var extent))
                return false;
            if (!isFound || extent.Start >= endBlock)
            {
                NextBlock = endBlock;
                break;
            }

            var part = extent.Slice(Math.Max(NextBlock, extent.Start), Math.Min(endBlock, extent.End));
            MappedBlocks += part.Blkno != 0 ? part.Count : 0;
            UnwrittenBlocks += part.IsUnwritten && !part.IsOffline ? part.Count : 0;
            NextBlock = part.End;
        }

        return true;
    }
}
