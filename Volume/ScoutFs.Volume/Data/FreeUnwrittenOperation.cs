using System;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Data;

/// <summary>Frees the first extent of a range if it is unwritten: the inverse of
/// <see cref="FallocateOperation"/>.</summary>
/// <remarks>File data does not change: written blocks stay, and offline blocks stay offline.</remarks>
/// <param name="ino">Inode number.</param>
/// <param name="fromBlock">First block of the range.</param>
/// <param name="endBlock">Block after the range.</param>
/// <param name="data">The mount's file I/O context.</param>
public struct FreeUnwrittenOperation(ulong ino, ulong fromBlock, ulong endBlock, FileIoContext data) : IOperation
{
    /// <summary>None; NotFound, Corrupt.</summary>
    public FsError Error { get; private set; }

    /// <summary>Where to continue; the end of the range when nothing is left.</summary>
    public ulong NextBlock { get; private set; }

    /// <inheritdoc/>
    public bool Attempt(OperationContext context)
    {
        if (!InodeAccess.Load(context, ino, LockMode.Write, out var inode, out var error))
            return false;
        Error = error;
        if (error != FsError.None)
            return true;
        if (!FileExtents.Next(context, inode, fromBlock, out bool isFound, out var extent))
            return false;
        NextBlock = isFound ? Math.Min(endBlock, extent.End) : endBlock;
        if (!isFound || extent.Start >= endBlock || !extent.IsUnwritten)
            return true;
        var part = extent.Slice(Math.Max(fromBlock, extent.Start), NextBlock);
        if (!FileExtents.Touch(context, inode, part.Start, part.End)
            || !data.MayFree(context, ino)
            || !InodeAccess.Prepare(context, inode, changesData: false)
            || !context.Hold(isAllocating: false))
        {
            return false;
        }

        var before = inode.Item;
        FileExtents.Free(context, ref inode, part, data.Buffers);
        if (part.IsOffline)
            FileExtents.Set(context, ref inode, part with { Blkno = 0, Flags = DataExtentItem.FlagOffline });
        InodeAccess.Store(context, ref inode, changesData: false);
        data.Versions.Changed(ino, before);
        return true;
    }
}
