using System;
using System.Collections.Generic;
using System.Runtime.InteropServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Allocation;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Data;

/// <summary>What the data operations of a mount share: buffers, waiters, block allocation, reads under way.</summary>
/// <remarks>Guarded by the gate.</remarks>
public sealed class FileIoContext : IDisposable
{
    /// <summary>Default of the mount option data_prealloc_blocks: 8 MiB.</summary>
    public const ulong DefaultPreallocBlocks = 2048;

    private const int BlockBytes = FormatConstants.SmallBlockBytes;

    private readonly OperationRunner _runner;
    private readonly List<DataExtent> _plan = [];
    private readonly Dictionary<ulong, ReadsOfInode> _reads = [];
    private readonly BlockPool _loadPool = new(16);

    /// <summary>Creates the data side of a mount.</summary>
    public FileIoContext(OperationRunner runner, DataBuffers buffers, AllocationPolicy policy, TimeProvider time)
    {
        _runner = runner;
        Buffers = buffers;
        Policy = policy;
        Waiters = new OfflineWaiters(runner.Gate, time);
        Versions = new ContentVersions(runner, buffers);
    }

    /// <summary>File data on its way to the device.</summary>
    public DataBuffers Buffers { get; }

    /// <summary>Operations that wait for offline data.</summary>
    public OfflineWaiters Waiters { get; }

    /// <summary>Which files may be overwritten in place.</summary>
    public ContentVersions Versions { get; }

    /// <summary>How files get blocks; may change at any time.</summary>
    public AllocationPolicy Policy { get; set; }

    /// <summary>Blocks that so many bytes from the start of a file lie in.</summary>
    public static ulong BlocksOf(ulong bytes) => (bytes / BlockBytes) + (bytes % BlockBytes == 0 ? 0UL : 1);

    /// <summary>Most blocks that writes can have preallocated past a file's EOF.</summary>
    /// <param name="item">The inode.</param>
    /// <param name="preallocBlocks">The mount option data_prealloc_blocks.</param>
    public static ulong MaxBlocksAhead(in InodeItem item, ulong preallocBlocks) =>
        Math.Min(Math.Max(item.OnlineBlocks + item.OfflineBlocks, BlocksOf(item.Size)), preallocBlocks);

    /// <summary>Whether quota rules allow the file more data (archive §10.8). False: attempt again.</summary>
    /// <param name="context">The running operation.</param>
    /// <param name="inode">A loaded inode.</param>
    /// <param name="error">None, QuotaExceeded or Corrupt.</param>
    public static bool CheckQuota(OperationContext context, in InodeHandle inode, out FsError error)
    {
        error = FsError.None;
        return context.Quota is null || context.Quota.Check(
            context, QuotaOp.Data, inode.Item.Proj, inode.Item.Uid, inode.Item.Gid, out error);
    }

    /// <summary>Makes the contents of a written block available in the buffers. False: attempt again.</summary>
    public bool TouchBlock(OperationContext context, in InodeHandle inode, ulong block)
    {
        if (!FileExtents.Next(context, inode, block, out bool isFound, out var extent))
            return false;
        if (!isFound || extent.Start > block || !extent.IsOnline)
            return true;
        ulong blkno = extent.Blkno + (block - extent.Start);
        if (Buffers.TryGet(blkno, out _))
            return true;
        context.Need(new BlockLoad(this, blkno), releasesLocks: false);
        return false;
    }

    /// <summary>Makes the block that a size ends in available in the buffers. False: attempt again.</summary>
    /// <remarks>
    /// Needed wherever a size changes. Bytes behind the new end of a file must not show when it grows again; nor those
    /// behind its old end: contents are written in place, outside of transactions, so that a crash leaves bytes there
    /// that belong to a longer file.
    /// </remarks>
    public bool TouchTail(OperationContext context, in InodeHandle inode, ulong size)
    {
        if (size % BlockBytes == 0)
            return true;
        if (Buffers.RoomChunks < 2)
        {
            context.Need(Buffers, releasesLocks: false);
            return false;
        }

        return TouchBlock(context, inode, size / BlockBytes);
    }

    /// <summary>Zeroes the rest of the block that a size ends in; after <see cref="TouchTail"/>, in a hold.</summary>
    public void ClearTail(OperationContext context, in InodeHandle inode, ulong size)
    {
        if (size % BlockBytes == 0 || !IsOnline(context, inode, size / BlockBytes, out ulong blkno))
            return;

        // Somebody's sync must not bring it to the device ahead of the new size: after a crash the file would have its
        // old size, and zeros instead of what was cut off.
        Buffers.Dirty(blkno)[(int)(size % BlockBytes)..].Clear();
        Buffers.WriteWithCommit(blkno);
        Buffers.Kick();
    }

    /// <summary>Makes a part of a block available in the buffers. False: attempt again.</summary>
    /// <param name="context">The running operation.</param>
    /// <param name="inode">A loaded inode.</param>
    /// <param name="from">First byte.</param>
    /// <param name="end">Byte behind the last, in the same block; the same byte for nothing at all.</param>
    public bool TouchPart(OperationContext context, in InodeHandle inode, ulong from, ulong end)
    {
        const int twoParts = 4;
        if (from >= end)
            return true;
        if (Buffers.RoomChunks < twoParts)
        {
            context.Need(Buffers, releasesLocks: false);
            return false;
        }

        return TouchBlock(context, inode, from / BlockBytes);
    }

    /// <summary>Zeroes a part of a block, if it has contents; after <see cref="TouchPart"/> and <see
    /// cref="MayOverwrite"/>, in a hold.</summary>
    public void ClearPart(OperationContext context, in InodeHandle inode, ulong from, ulong end)
    {
        if (from >= end || !IsOnline(context, inode, from / BlockBytes, out ulong blkno))
            return;
        Buffers.Dirty(blkno).Slice((int)(from % BlockBytes), (int)(end - from)).Clear();
        Buffers.Kick();
    }

    /// <summary>Whether a range of a file may be overwritten in place; in a hold. False: attempt again.</summary>
    /// <remarks>Always where the last commit does not show it: behind the end that the file had, and in blocks that
    /// were free.</remarks>
    /// <param name="context">The running operation.</param>
    /// <param name="inode">A loaded inode, before it is changed.</param>
    /// <param name="from">First byte.</param>
    /// <param name="end">Byte behind the last.</param>
    public bool MayOverwrite(OperationContext context, in InodeHandle inode, ulong from, ulong end)
    {
        if (Versions.IsOpen(inode.Ino))
            return true;
        end = Math.Min(end, Versions.ShownBytes(inode.Ino, inode.Item.Size));
        ulong endBlock = from < end ? BlocksOf(end) : 0;
        for (ulong block = from / BlockBytes; block < endBlock;)
        {
            if (!FileExtents.Next(context, inode, block, out bool isFound, out var extent))
                return false;
            if (!isFound || extent.Start >= endBlock)
                return true;
            var part = extent.Slice(Math.Max(block, extent.Start), Math.Min(endBlock, extent.End));
            if (part.IsOnline && !context.Transaction.DataSpace.IsNew(new FreeExtent(part.Blkno, part.Count)))
            {
                bool isMoved = inode.Lock.TryMove(endBlock - (from / BlockBytes), RelocateBlocksOperation.MaxBlocks);
                var moved = isMoved ? (from / BlockBytes, endBlock) : default;
                context.Need(new Opening(_runner, this, inode.Ino, moved), releasesLocks: true);
                return false;
            }

            block = part.End;
        }

        return true;
    }

    /// <summary>Whether <see cref="ClearTail"/> may be called, as <see cref="MayOverwrite"/> says.</summary>
    public bool MayClearTail(OperationContext context, in InodeHandle inode, ulong size) =>
        size % BlockBytes == 0 || MayOverwrite(context, inode, size, size + 1);

    /// <summary>Makes sure that no truncation of a file is still cutting blocks off, as one that was interrupted is.
    /// False: attempt again.</summary>
    public bool EndTruncation(OperationContext context, in InodeHandle inode)
    {
        if ((inode.Item.Flags & InodeItem.FlagTruncate) == 0)
            return true;
        context.Need(new InterruptedTruncate(_runner, this, inode.Ino), releasesLocks: true);
        return false;
    }

    /// <summary>Whether none of the first bytes of a file is in the archive alone. False: attempt again, once they are
    /// staged.</summary>
    /// <remarks>The version is of the whole file: nobody could stage the rest of it after a change (engine
    /// §8.5).</remarks>
    public bool HasAllOnline(OperationContext context, in InodeHandle inode, ulong bytes, DataWaitOp op)
    {
        if (inode.Item.OfflineBlocks == 0UL)
            return true;
        if (!OfflineExtents.FindFirst(context, inode, 0, BlocksOf(bytes), out ulong block))
            return false;
        if (block == ulong.MaxValue)
            return true;
        context.Need(Waiters.Add(inode.Ino, block, op, isAlone: true), releasesLocks: true);
        return false;
    }

    /// <summary>Makes sure that nothing past the last block of a file is offline (engine §8.10). False: attempt
    /// again.</summary>
    /// <remarks>Needed before a file grows, and before space is allocated for offline blocks.</remarks>
    public bool DropOfflinePastEnd(OperationContext context, in InodeHandle inode)
    {
        if (inode.Item.OfflineBlocks == 0UL)
            return true;
        ulong end = BlocksOf(inode.Item.Size);
        if (!OfflineExtents.FindFirst(context, inode, end, ulong.MaxValue, out ulong block))
            return false;
        if (block == ulong.MaxValue)
            return true;
        context.Need(new OfflinePastEnd(_runner, this, inode.Ino), releasesLocks: true);
        return false;
    }

    /// <summary>The list that plans are made in; one at a time, under the gate.</summary>
    public List<DataExtent> EmptyPlan()
    {
        _plan.Clear();
        return _plan;
    }

    /// <summary>Takes free blocks for all holes and offline blocks of a range, and ahead of it. False: no more are in
    /// memory, or the extents of the region before the range are not known; nothing is taken.</summary>
    /// <param name="context">The running operation.</param>
    /// <param name="inode">A loaded inode.</param>
    /// <param name="first">First block.</param>
    /// <param name="end">Block behind the last.</param>
    /// <param name="plan">Extents to add.</param>
    public bool Plan(
        OperationContext context, in InodeHandle inode, ulong first, ulong end, out List<DataExtent> plan) =>
        Plan(context, inode, first, end, isAhead: true, out plan)
        || Plan(context, inode, first, end, isAhead: false, out plan);

    // What is wanted ahead may be more than there is: then only what is needed is taken.
    private bool Plan(
        OperationContext context,
        in InodeHandle inode,
        ulong first,
        ulong end,
        bool isAhead,
        out List<DataExtent> plan)
    {
        plan = EmptyPlan();
        if (RegionOf(first) < first && !FileExtents.Touch(context, inode, RegionOf(first), first))
            return false;
        ulong block = first;
        while (block < end)
        {
            bool isKnown = FileExtents.Next(context, inode, block, out bool isFound, out var extent);
            Invariant.Require(isKnown);
            bool isInside = isFound && extent.Start <= block;
            if (isInside && extent.Blkno != 0)
            {
                block = extent.End;
                continue;
            }

            ulong nextStart = !isFound ? ulong.MaxValue : isInside ? extent.End : extent.Start;
            byte flags = isInside
                ? (byte)(DataExtentItem.FlagOffline | DataExtentItem.FlagUnwritten)
                : DataExtentItem.FlagUnwritten;
            ulong at = block;
            ulong stop = !isAhead ? 0 : isInside
                ? block + Math.Min(nextStart - block, Policy.PreallocBlocks)
                : Ahead(context, inode, first, block, nextStart, out at);
            stop = Math.Max(Math.Min(nextStart, end), stop);
            while (at < stop)
            {
                if (!context.Transaction.DataSpace.TryTake(stop - at, out var taken))
                {
                    if (at >= end)
                        break;
                    GiveBack(context, plan);
                    return false;
                }

                // What is got of blocks from before the wanted one on must reach it.
                if (at + taken.Count <= block)
                    at = block + 1 - taken.Count;
                plan.Add(new DataExtent(at, taken.Count, taken.Start, flags));
                at += taken.Count;
            }

            block = at;
        }

        return true;
    }

    /// <summary>Gives a plan's blocks back.</summary>
    public static void GiveBack(OperationContext context, List<DataExtent> plan)
    {
        for (int i = plan.Count - 1; i >= 0; i--)
            context.Transaction.DataSpace.GiveBack(new FreeExtent(plan[i].Blkno, plan[i].Count));
        plan.Clear();
    }

    /// <summary>Puts a plan's extents into the file, unwritten; cannot fail.</summary>
    public static void Allocate(OperationContext context, ref InodeHandle inode, List<DataExtent> plan)
    {
        foreach (var extent in plan)
            FileExtents.Set(context, ref inode, extent);
        plan.Clear();
    }

    /// <summary>Notes a read of device blocks; freeing blocks of the file waits for it.</summary>
    public void BeginRead(ulong ino) => CollectionsMarshal.GetValueRefOrAddDefault(_reads, ino, out _).Count++;

    /// <summary>Ends <see cref="BeginRead"/>.</summary>
    public void EndRead(ulong ino)
    {
        ref var reads = ref CollectionsMarshal.GetValueRefOrNullRef(_reads, ino);
        if (--reads.Count > 0)
            return;
        var drain = reads.Drain;
        _ = _reads.Remove(ino);
        drain?.Complete();
    }

    /// <summary>Waits until no blocks of some inodes are being read that another mount may free; without the
    /// gate.</summary>
    /// <remarks>New reads must have been made impossible before: the mount has lost the lock.</remarks>
    public async ValueTask DrainReadsAsync(ulong firstIno, ulong lastIno)
    {
        while (true)
        {
            ReadDrain? drain = null;
            lock (_runner.Gate)
            {
                foreach (ulong ino in _reads.Keys)
                {
                    if (ino >= firstIno && ino <= lastIno)
                        drain = DrainOf(ino);
                }
            }

            if (drain is null)
                return;
            _ = await drain.ResolveAsync(CancellationToken.None);
        }
    }

    /// <summary>Whether blocks of the file may be freed. False: attempt again.</summary>
    public bool MayFree(OperationContext context, ulong ino)
    {
        if (!_reads.ContainsKey(ino))
            return true;
        context.Need(DrainOf(ino), releasesLocks: true);
        return false;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        Buffers.Dispose();
        _loadPool.Dispose();
    }

    /// <summary>Where a block with contents lies; its extent is known.</summary>
    internal static bool IsOnline(OperationContext context, in InodeHandle inode, ulong block, out ulong blkno)
    {
        bool isKnown = FileExtents.Next(context, inode, block, out bool isFound, out var extent);
        Invariant.Require(isKnown);
        bool isOnline = isFound && extent.Start <= block && extent.IsOnline;
        blkno = isOnline ? extent.Blkno + (block - extent.Start) : 0;
        return isOnline;
    }

    private ReadDrain DrainOf(ulong ino) =>
        CollectionsMarshal.GetValueRefOrNullRef(_reads, ino).Drain ??= new ReadDrain();

    // First block that may be allocated together with one.
    private ulong RegionOf(ulong block) =>
        Policy.IsContiguousOnly ? block : block - (block % Policy.PreallocBlocks);

    // Which blocks to allocate at once for one in a hole (engine §8.3): from start to what is returned, exclusive.
    private ulong Ahead(
        OperationContext context,
        in InodeHandle inode,
        ulong first,
        ulong block,
        ulong nextStart,
        out ulong start)
    {
        start = block;
        ulong online = inode.Item.OnlineBlocks.Value + (block - first);
        if (Policy.IsContiguousOnly)
        {
            if (block <= 1 || block != online)
                return block + 1;
            return block + Math.Min(Math.Min(block, nextStart - block), Policy.PreallocBlocks);
        }

        // Aligned regions, never more than the file has online already.
        ulong region = RegionOf(block);
        if (block == first && region < block)
        {
            bool isKnown = FileExtents.Next(context, inode, region, out bool isFound, out var before);
            Invariant.Require(isKnown);
            start = isFound && before.Start < block ? block : region;
        }

        ulong count = Math.Min(region + Policy.PreallocBlocks, nextStart) - start;
        count = Math.Max(1, Math.Min(count, online));
        if (start + count <= block)
            start = block + 1 - count;
        return start + count;
    }

    private async ValueTask<FsError> LoadAsync(ulong blkno, CancellationToken cancellationToken)
    {
        var memory = _loadPool.TryRent();
        if (memory is null)
        {
            // Many loads at a time: wait in line by trying again.
            await Task.Yield();
            return FsError.None;
        }

        DataBuffers.PendingLoad load;
        lock (_runner.Gate)
            load = Buffers.BeginLoad(blkno);
        var bytes = memory.Memory[..BlockBytes];
        var error = await Buffers.Device.Blocking.ReadAsync((long)blkno * BlockBytes, bytes, cancellationToken);
        lock (_runner.Gate)
        {
            // Another caller's change may have passed through the buffers meanwhile: then the block is read again.
            Buffers.EndLoad(load, error == FsError.None ? bytes.Span : default);
            _loadPool.Return(memory);
        }

        return error;
    }

    private sealed class BlockLoad(FileIoContext port, ulong blkno) : IPrerequisite
    {
        public ValueTask<FsError> ResolveAsync(CancellationToken cancellationToken) =>
            port.LoadAsync(blkno, cancellationToken);
    }

    private struct ReadsOfInode
    {
        public int Count;

        // Only where somebody waits.
        public ReadDrain? Drain;
    }

    private sealed class ReadDrain : IPrerequisite
    {
        private readonly TaskCompletionSource _drained = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public void Complete() => _drained.SetResult();

        public async ValueTask<FsError> ResolveAsync(CancellationToken cancellationToken) =>
            await _drained.Task.OrCancelledAsync(cancellationToken);
    }

    private sealed class InterruptedTruncate(OperationRunner runner, FileIoContext port, ulong ino) : IPrerequisite
    {
        public ValueTask<FsError> ResolveAsync(CancellationToken cancellationToken) =>
            TruncateOperation.FinishAsync(runner, port, ino, cancellationToken);
    }

    private sealed class OfflinePastEnd(OperationRunner runner, FileIoContext port, ulong ino) : IPrerequisite
    {
        public ValueTask<FsError> ResolveAsync(CancellationToken cancellationToken) =>
            DropOfflineOperation.RunAsync(runner, port, ino, cancellationToken);
    }

    // The new version is durable before the first block is overwritten; or the blocks are not overwritten, but others.
    private sealed class Opening(
        OperationRunner runner, FileIoContext port, ulong ino, (ulong First, ulong End) moved) : IHeldPrerequisite
    {
        private bool _isKept;

        /// <inheritdoc/>
        public ClusterLock? Lock { get; private set; }

        // The lock stays until the write is done. Another mount that got it in between could learn the version, so that
        // the write would need a further one: two mounts that write could take the lock from each other for ever.
        public async ValueTask<FsError> ResolveAsync(CancellationToken cancellationToken)
        {
            (var error, Lock) = await runner.Locks.WaitAsync(
                LockRange.InodeGroup(ino), LockMode.Write, cancellationToken);
            if (error != FsError.None)
                return error;
            if (moved.First < moved.End)
            {
                // Where there is no space for that, the other way still goes.
                (error, var moving) = await runner.RunAsync(
                    new RelocateBlocksOperation(ino, moved.First, moved.End, port), cancellationToken, Lock);
                if (error == FsError.None && moving.Error == FsError.None)
                    return error;
            }

            (error, var done) = await runner.RunAsync(new BumpDataVersionOperation(ino, port), cancellationToken, Lock);
            _isKept = done.IsKept;
            return error != FsError.None || !done.MustCommit
                ? error
                : await runner.Transaction.CommitSinceAsync(done.CommitCount, cancellationToken);
        }

        public void GiveBack()
        {
            if (_isKept)
                port.Versions.EndOpening(ino);
            _isKept = false;
            if (Lock is not null)
                runner.Locks.Release(Lock, LockMode.Write, runner.Transaction.TransSeq);
            Lock = null;
        }
    }
}
