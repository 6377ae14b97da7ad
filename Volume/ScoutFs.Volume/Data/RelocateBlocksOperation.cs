using System.Collections.Generic;
using ScoutFs.Volume.Allocation;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Data;

/// <summary>Copies a few blocks of a file to space that is free in the last commit (copy-on-write), so that they may be
/// overwritten immediately.</summary>
/// <remarks>File data, data_version and timestamps do not change. This avoids the commit that
/// <see cref="BumpDataVersionOperation"/> needs, but fragments the file.</remarks>
/// <param name="ino">Inode number.</param>
/// <param name="first">First block.</param>
/// <param name="end">Block after the range, which has at most <see cref="MaxBlocks"/> blocks.</param>
/// <param name="data">The mount's file I/O context.</param>
internal struct RelocateBlocksOperation(ulong ino, ulong first, ulong end, FileIoContext data) : IOperation
{
    /// <summary>Maximum number of blocks relocated by one operation.</summary>
    public const int MaxBlocks = 4;

    // The old and the new location of each block may all be in different chunks.
    private const int NeededChunks = 2 * MaxBlocks;

    /// <summary>None; NotFound, Corrupt.</summary>
    public FsError Error { get; private set; }

    /// <inheritdoc/>
    public bool Attempt(OperationContext context)
    {
        if (!InodeAccess.Load(context, ino, LockMode.Write, out var inode, out var error))
            return false;
        Error = error;
        if (error != FsError.None)
            return true;
        if (data.Buffers.FreeChunks < NeededChunks)
        {
            context.Need(data.Buffers, releasesLocks: false);
            return false;
        }

        if (!FileExtents.Touch(context, inode, first, end) || !TouchBlocks(context, inode)
            || !data.MayFree(context, ino) || !context.Hold(isAllocating: true))
        {
            return false;
        }

        if (!TryPlan(context, inode, out var plan))
        {
            context.Need(context.Transaction.DataSpace, releasesLocks: false);
            return false;
        }

        if (!InodeAccess.Prepare(context, inode, changesData: false))
        {
            FileIoContext.Return(context, inode, plan);
            return false;
        }

        Apply(context, ref inode, plan);
        return true;
    }

    private readonly bool TouchBlocks(OperationContext context, in InodeHandle inode)
    {
        for (ulong block = first; block < end; block++)
        {
            if (!data.TouchBlock(context, inode, block))
                return false;
        }

        return true;
    }

    // Returns false and reserves nothing if too few free blocks are in memory.
    private readonly bool TryPlan(OperationContext context, in InodeHandle inode, out List<DataExtent> plan)
    {
        plan = data.EmptyPlan();
        for (ulong block = first; block < end; block++)
        {
            if (!FileIoContext.IsOnline(context, inode, block, out ulong blkno)
                || context.Transaction.DataSpace.IsNew(new FreeExtent(blkno, 1)))
            {
                continue;
            }

            if (!context.Transaction.DataSpace.TryTake(new(inode.Ino, block, 1), default, out var taken))
            {
                FileIoContext.Return(context, inode, plan);
                return false;
            }

            plan.Add(new DataExtent(block, 1, taken.Start, 0));
        }

        return true;
    }

    private readonly void Apply(OperationContext context, ref InodeHandle inode, List<DataExtent> plan)
    {
        var before = inode.Item;
        foreach (var to in plan)
        {
            bool isOnline = FileIoContext.IsOnline(context, inode, to.Start, out ulong blkno);
            bool isHeld = data.Buffers.TryGet(blkno, out var contents);
            Invariant.Require(isOnline && isHeld);
            contents.CopyTo(data.Buffers.Dirty(ino, to.Blkno));
            FileExtents.Free(context, ref inode, new DataExtent(to.Start, 1, blkno, 0), data.Buffers);
            FileExtents.Set(context, ref inode, to);
        }

        if (plan.Count == 0)
            return;
        plan.Clear();
        inode.Lock.RelocationCount++;
        InodeAccess.Store(context, ref inode, changesData: false, isCounted: false);
        data.Versions.Changed(ino, before);
    }
}
