using System;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Data;

/// <summary>Finds the blocks that writes have preallocated past a file's EOF, and frees their last extent.</summary>
/// <remarks>The format does not record who allocated a block. Writes leave one run of limited length, directly after
/// a written block; any other layout was requested, and stays. Each step judges the file again, because applications
/// may be using it.</remarks>
/// <param name="ino">Inode number.</param>
/// <param name="frees">False to count only, under a read lock.</param>
/// <param name="data">The mount's file I/O context.</param>
internal struct TrimOperation(ulong ino, bool frees, FileIoContext data) : IOperation
{
    /// <summary>None; NotFound, IsDirectory, Invalid, Corrupt.</summary>
    public FsError Error { get; private set; }

    /// <summary>Blocks that this step has freed.</summary>
    public ulong FreedBlocks { get; private set; }

    /// <summary>Blocks that remain to be freed.</summary>
    public ulong LeftBlocks { get; private set; }

    /// <inheritdoc/>
    public bool Attempt(OperationContext context)
    {
        (FreedBlocks, LeftBlocks) = (0, 0);
        if (!InodeAccess.Load(context, ino, frees ? LockMode.Write : LockMode.Read, out var inode, out var error))
            return false;
        Error = error != FsError.None ? error : InodeAccess.CheckRegular(inode.Item);
        if (Error != FsError.None || inode.Item.Size == 0UL)
            return true;
        if (!FindRun(context, inode, out ulong blocks, out var last))
            return false;
        if (frees && blocks > 0)
        {
            var free = new FreeUnwrittenOperation(ino, last.Start, last.End, data);
            if (!free.Attempt(context))
                return false;
            FreedBlocks = last.Count;
        }

        LeftBlocks = blocks - FreedBlocks;
        return true;
    }

    private readonly bool FindRun(OperationContext context, in InodeHandle inode, out ulong blocks, out DataExtent last)
    {
        (blocks, last) = (0, default);
        ulong eof = FileIoContext.BlocksOf(inode.Item.Size);
        ulong maxEnd = eof + FileIoContext.MaxBlocksAhead(
            inode.Item, Math.Max(data.Policy.PreallocBlocks, FileIoContext.DefaultPreallocBlocks));
        for (ulong at = eof - 1; FileExtents.Next(context, inode, at, out bool isFound, out var extent);)
        {
            if (!isFound)
                return true;
            bool isPreallocated = extent.IsUnwritten && !extent.IsOffline;
            if (extent.Start > at || extent.End > maxEnd || (isPreallocated && extent.Start < eof))
            {
                blocks = 0;
                return true;
            }

            if (isPreallocated)
                (blocks, last) = (blocks + extent.Count, extent);
            at = extent.End;
        }

        return false;
    }
}
