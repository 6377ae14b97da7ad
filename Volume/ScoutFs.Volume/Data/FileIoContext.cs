using System;
using System.Collections.Generic;
using System.Linq;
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

/// <summary>State shared by a mount's data operations: buffers, waiters, block allocation and in-flight
/// reads.</summary>
/// <remarks>Guarded by the mount-wide lock.</remarks>
public sealed class FileIoContext : IDisposable
{
    /// <summary>Default of the mount option data_prealloc_blocks: 8 MiB.</summary>
    public const ulong DefaultPreallocBlocks = 2048;

    private const int BlockBytes = FormatConstants.SmallBlockBytes;

    private readonly OperationRunner _runner;
    private readonly List<DataExtent> _plan = [];
    private readonly Dictionary<ulong, ReadsOfInode> _reads = [];
    private readonly BlockPool _loadPool = new(64);
    private PendingEvent? _loadEnded;

    /// <summary>Creates the file I/O context of a mount.</summary>
    public FileIoContext(OperationRunner runner, DataBuffers buffers, AllocationPolicy policy, TimeProvider time)
    {
        _runner = runner;
        Buffers = buffers;
        Policy = policy;
        Waiters = new OfflineWaiters(runner.Gate, time);
        Versions = new ContentVersions(runner, buffers);
    }

    /// <summary>Write-back buffers for file data.</summary>
    public DataBuffers Buffers { get; }

    /// <summary>Operations that wait for offline data.</summary>
    public OfflineWaiters Waiters { get; }

    /// <summary>Which files may be overwritten in place.</summary>
    public ContentVersions Versions { get; }

    /// <summary>The block allocation policy. May change at any time.</summary>
    public AllocationPolicy Policy { get; set; }

    /// <summary>Converts a size in bytes to blocks, rounding up.</summary>
    public static ulong BlocksOf(ulong bytes) => (bytes / BlockBytes) + (bytes % BlockBytes == 0 ? 0UL : 1);

    /// <summary>Maximum number of blocks that writes of the kernel module, or of a release before 1.3.0, can have
    /// preallocated past a file's EOF.</summary>
    /// <param name="item">The inode.</param>
    /// <param name="preallocBlocks">The mount option data_prealloc_blocks.</param>
    public static ulong MaxBlocksAhead(in InodeItem item, ulong preallocBlocks) =>
        Math.Min(Math.Max(item.OnlineBlocks + item.OfflineBlocks, BlocksOf(item.Size)), preallocBlocks);

    /// <summary>Checks whether quota rules allow the file more data. Returns false to retry.</summary>
    /// <param name="context">The running operation.</param>
    /// <param name="inode">A loaded inode.</param>
    /// <param name="error">None, QuotaExceeded or Corrupt.</param>
    public static bool CheckQuota(OperationContext context, in InodeHandle inode, out FsError error)
    {
        error = FsError.None;
        return context.Quota is null || context.Quota.Check(
            context, QuotaOp.Data, inode.Item.Proj, inode.Item.Uid, inode.Item.Gid, out error);
    }

    /// <summary>Frees a range of blocks whose extents are cached, and wakes the calls that wait for them.</summary>
    public void Free(OperationContext context, ref InodeHandle inode, ulong start, ulong end)
    {
        bool wasOffline = inode.Item.OfflineBlocks != 0UL;
        FileExtents.FreeRange(context, ref inode, start, end, Buffers);
        if (wasOffline)
            Waiters.Wake(inode.Ino, start, end);
    }

    /// <summary>Loads a block into the buffers if it is online. Returns false to retry.</summary>
    public bool TouchBlock(OperationContext context, in InodeHandle inode, ulong block)
    {
        if (!FileExtents.Next(context, inode, block, out bool isFound, out var extent))
            return false;
        if (!isFound || extent.Start > block || !extent.IsOnline)
            return true;
        ulong blkno = extent.Blkno + (block - extent.Start);
        if (Buffers.TryGet(blkno, out _))
            return true;
        context.Need(new BlockLoad(this, Buffers.BeginLoad(inode.Ino, blkno)), releasesLocks: false);
        return false;
    }

    /// <summary>Loads the block that contains the given EOF into the buffers. Returns false to retry.</summary>
    /// <remarks>
    /// Required for every size change. Bytes past the new EOF must not reappear when the file grows again. Neither must
    /// bytes past the old EOF: data is written in place, outside transactions, so a crash can leave bytes there that
    /// belong to an uncommitted, longer file.
    /// </remarks>
    public bool TouchTail(OperationContext context, in InodeHandle inode, ulong size)
    {
        if (size % BlockBytes == 0)
            return true;
        if (Buffers.FreeChunks < 2)
        {
            context.Need(Buffers, releasesLocks: false);
            return false;
        }

        return TouchBlock(context, inode, size / BlockBytes);
    }

    /// <summary>Zeroes the last block past the given EOF. Call after <see cref="TouchTail"/>, with the transaction
    /// held.</summary>
    public void ClearTail(OperationContext context, in InodeHandle inode, ulong size)
    {
        if (size % BlockBytes == 0 || !IsOnline(context, inode, size / BlockBytes, out ulong blkno))
            return;

        // An unrelated sync must not write this block before the new size is committed. After a crash the file would
        // have its old size, with zeros in place of the truncated data.
        Buffers.Dirty(inode.Ino, blkno)[(int)(size % BlockBytes)..].Clear();
        Buffers.WriteWithCommit(blkno);
        Buffers.Kick();
    }

    /// <summary>Loads the block that contains a byte range into the buffers. Returns false to retry.</summary>
    /// <param name="context">The running operation.</param>
    /// <param name="inode">A loaded inode.</param>
    /// <param name="from">First byte.</param>
    /// <param name="end">Exclusive end, in the same block; equal to the first byte for an empty range.</param>
    public bool TouchPart(OperationContext context, in InodeHandle inode, ulong from, ulong end)
    {
        const int twoParts = 4;
        if (from >= end)
            return true;
        if (Buffers.FreeChunks < twoParts)
        {
            context.Need(Buffers, releasesLocks: false);
            return false;
        }

        return TouchBlock(context, inode, from / BlockBytes);
    }

    /// <summary>Zeroes part of a block if it is online. Call after <see cref="TouchPart"/> and
    /// <see cref="MayOverwrite"/>, with the transaction held.</summary>
    public void ClearPart(OperationContext context, in InodeHandle inode, ulong from, ulong end)
    {
        if (from >= end || !IsOnline(context, inode, from / BlockBytes, out ulong blkno))
            return;
        Buffers.Dirty(inode.Ino, blkno).Slice((int)(from % BlockBytes), (int)(end - from)).Clear();
        Buffers.Kick();
    }

    /// <summary>Checks, with the transaction held, that a range may be overwritten in place. False: attempt
    /// again.</summary>
    /// <remarks>Overwriting is always allowed where the range is not visible in the last commit: past the committed
    /// EOF, and in blocks that were free.</remarks>
    /// <param name="context">The running operation.</param>
    /// <param name="inode">A loaded inode, before it is changed.</param>
    /// <param name="from">First byte.</param>
    /// <param name="end">Byte after the range.</param>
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

    /// <summary>Checks that <see cref="ClearTail"/> may change its block now. Returns false to retry.</summary>
    public bool MayClearTail(OperationContext context, in InodeHandle inode, ulong size)
    {
        if (size % BlockBytes == 0)
            return true;

        // A running checkpoint would write the zeros, but commit the old size.
        if (context.Transaction.FrozenData is { } frozen && IsOnline(context, inode, size / BlockBytes, out _))
        {
            context.Need(frozen, releasesLocks: false);
            return false;
        }

        return MayOverwrite(context, inode, size, size + 1);
    }

    /// <summary>Ensures that the file has no unfinished or interrupted truncate. Returns false to retry.</summary>
    public bool EndTruncation(OperationContext context, in InodeHandle inode)
    {
        if ((inode.Item.Flags & InodeItem.FlagTruncate) == 0)
            return true;
        context.Need(new InterruptedTruncate(_runner, this, inode.Ino), releasesLocks: true);
        return false;
    }

    /// <summary>Checks that a prefix of a file has no offline blocks. Returns false to retry after they are
    /// staged.</summary>
    /// <remarks>The data_version covers the whole file, so the remaining offline blocks could not be staged after a
    /// change.</remarks>
    public bool HasAllOnline(OperationContext context, in InodeHandle inode, ulong bytes, DataWaitOp op)
    {
        if (inode.Item.OfflineBlocks == 0UL)
            return true;
        if (!OfflineExtents.FindFirst(context, inode, 0, BlocksOf(bytes), out ulong block))
            return false;
        if (block == ulong.MaxValue)
            return true;
        context.Need(Waiters.Add(inode.Ino, block, op, blocksWriters: true), releasesLocks: true);
        return false;
    }

    /// <summary>Ensures that no block past EOF is offline. Returns false to retry.</summary>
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

    /// <summary>Clears and returns the shared list for allocation plans. The mount-wide lock allows one plan at a
    /// time.</summary>
    public List<DataExtent> EmptyPlan()
    {
        _plan.Clear();
        return _plan;
    }

    /// <summary>Returns a plan's blocks to the allocator.</summary>
    public static void Return(OperationContext context, in InodeHandle inode, List<DataExtent> plan)
    {
        var space = context.Transaction.DataSpace;
        for (int i = plan.Count - 1; i >= 0; i--)
            space.Return(inode.Ino, plan[i].Start, new FreeExtent(plan[i].Blkno, plan[i].Count));
        plan.Clear();
    }

    /// <summary>Adds a plan's extents to the file as unwritten. Cannot fail.</summary>
    public static void Allocate(OperationContext context, ref InodeHandle inode, List<DataExtent> plan)
    {
        foreach (var extent in plan)
            FileExtents.Set(context, ref inode, extent);
        plan.Clear();
    }

    /// <summary>Registers an in-flight device read. No block of the file is freed until the read ends.</summary>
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

    /// <summary>Waits for in-flight device reads of a range of inodes, whose blocks another mount may then free. Call
    /// without the mount-wide lock.</summary>
    /// <remarks>New reads must already be impossible, because the mount has lost the cluster lock.</remarks>
    public async ValueTask DrainReadsAsync(ulong firstIno, ulong lastIno)
    {
        while (true)
        {
            PendingEvent? drain = null;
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

    /// <summary>Whether an inclusive range of inodes has in-flight device reads, for tests of lock releases.</summary>
    internal bool HasReads(ulong firstIno, ulong lastIno) => _reads.Keys.Any(ino => ino >= firstIno && ino <= lastIno);

    /// <summary>Prepares to free the file's blocks or to move them to another file. Returns false to retry after the
    /// in-flight reads.</summary>
    public bool MayFree(OperationContext context, ulong ino)
    {
        if (_reads.ContainsKey(ino))
        {
            context.Need(DrainOf(ino), releasesLocks: true);
            return false;
        }

        // By the time a load ends, its block could belong to a file under another lock.
        Buffers.OutdateLoads(ino, ino);
        return true;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        Buffers.Dispose();
        _loadPool.Dispose();
    }

    /// <summary>Gets the blkno of a block if it is online. Its extent must be cached.</summary>
    internal static bool IsOnline(OperationContext context, in InodeHandle inode, ulong block, out ulong blkno)
    {
        bool isKnown = FileExtents.Next(context, inode, block, out bool isFound, out var extent);
        Invariant.Require(isKnown);
        bool isOnline = isFound && extent.Start <= block && extent.IsOnline;
        blkno = isOnline ? extent.Blkno + (block - extent.Start) : 0;
        return isOnline;
    }

    private PendingEvent DrainOf(ulong ino) =>
        CollectionsMarshal.GetValueRefOrNullRef(_reads, ino).Drain ??= new PendingEvent();

    private async ValueTask<FsError> LoadAsync(PendingLoad load, CancellationToken cancellationToken)
    {
        PooledBlock? memory;
        PendingEvent? ended = null;
        lock (_runner.Gate)
        {
            memory = _loadPool.TryRent();
            if (memory is null)
            {
                Buffers.EndLoad(load, default);
                ended = _loadEnded ??= new PendingEvent();
            }
        }

        // All load buffers are in use. The operation retries when one is free.
        if (memory is null)
            return await ended!.ResolveAsync(cancellationToken);
        var bytes = memory.Memory[..BlockBytes];
        var error = await Buffers.Device.Blocking.ReadAsync((long)load.Blkno * BlockBytes, bytes, cancellationToken);
        lock (_runner.Gate)
        {
            // Another caller's change may have passed through the buffers during the read. If so, it is read again.
            Buffers.EndLoad(load, error == FsError.None ? bytes.Span : default);
            _loadPool.Return(memory);
            _loadEnded?.Complete();
            _loadEnded = null;
        }

        return error;
    }

    private sealed class BlockLoad(FileIoContext io, PendingLoad load) : IPrerequisite
    {
        public ValueTask<FsError> ResolveAsync(CancellationToken cancellationToken) =>
            io.LoadAsync(load, cancellationToken);
    }

    private struct ReadsOfInode
    {
        public int Count;

        // Null unless there is a waiter.
        public PendingEvent? Drain;
    }

    private sealed class InterruptedTruncate(OperationRunner runner, FileIoContext io, ulong ino) : IPrerequisite
    {
        public ValueTask<FsError> ResolveAsync(CancellationToken cancellationToken) =>
            TruncateOperation.FinishAsync(runner, io, ino, cancellationToken);
    }

    private sealed class OfflinePastEnd(OperationRunner runner, FileIoContext io, ulong ino) : IPrerequisite
    {
        public ValueTask<FsError> ResolveAsync(CancellationToken cancellationToken) =>
            DropOfflineOperation.RunAsync(runner, io, ino, cancellationToken);
    }

    // Prepares an overwrite: either makes a new data_version durable first, or relocates the blocks (copy-on-write).
    private sealed class Opening(
        OperationRunner runner, FileIoContext io, ulong ino, (ulong First, ulong End) moved) : IHeldPrerequisite
    {
        private bool _isKept;

        /// <inheritdoc/>
        public ClusterLock? Lock { get; private set; }

        // Hold the cluster lock until the write is done. Another mount that acquired it in between could claim the
        // version, and the write would need yet another one. Two writing mounts could livelock that way.
        public async ValueTask<FsError> ResolveAsync(CancellationToken cancellationToken)
        {
            (var error, Lock) = await runner.Locks.WaitAsync(
                LockRange.InodeGroup(ino), LockMode.Write, cancellationToken, ino);
            if (error != FsError.None)
                return error;
            if (moved.First < moved.End)
            {
                // If there is no space to relocate, fall back to a new data_version.
                (error, var moving) = await runner.RunAsync(
                    new RelocateBlocksOperation(ino, moved.First, moved.End, io), cancellationToken, Lock);
                if (error == FsError.None && moving.Error == FsError.None)
                    return error;
            }

            (error, var done) = await runner.RunAsync(new BumpDataVersionOperation(ino, io), cancellationToken, Lock);
            _isKept = done.IsKept;
            return error != FsError.None || !done.MustCommit
                ? error
                : await runner.Transaction.SyncAsync(done.Generation, cancellationToken);
        }

        public void Relinquish()
        {
            if (_isKept)
                io.Versions.EndOpening(ino);
            _isKept = false;
            if (Lock is not null)
                runner.Locks.Release(Lock, LockMode.Write, runner.Transaction.TransSeq);
            Lock = null;
        }
    }
}
