using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Allocation;

/// <summary>Allocates a transaction's metadata blocks from an avail list and frees them to a freed list.</summary>
/// <remarks>
/// <para>List blocks are themselves copy-on-write metadata, so modifying one needs an allocation.
/// <see cref="OpenAsync"/> breaks this recursion once per transaction: the first two avail entries become the new
/// blknos of the two head blocks. After that, allocating and freeing touch only these two dirty blocks and never wait
/// or fail.</para>
/// <para>Only the first block of the avail list is consumed, and this class never moves entries from freed to avail.
/// Not thread-safe: one transaction owns the instance.</para>
/// </remarks>
public sealed class ListAllocator : IBlockAllocator
{
    /// <summary>A new head block is prepended to the freed list if the current one has fewer free slots than
    /// this.</summary>
    public const int RotateBelowSlots = FormatConstants.ListBlockEntries / 4;

    private readonly BlockCache _cache;
    private readonly BlockWriter _writer;
    private AllocListHead _avail;
    private AllocListHead _freed;

    private ListAllocator(BlockCache cache, BlockWriter writer, in AllocListHead avail, in AllocListHead freed)
    {
        _cache = cache;
        _writer = writer;
        _avail = avail;
        _freed = freed;
    }

    /// <summary>The current avail list head, which the transaction commits.</summary>
    public AllocListHead Avail => _avail;

    /// <summary>The current freed list head, which the transaction commits.</summary>
    public AllocListHead Freed => _freed;

    /// <inheritdoc/>
    public int AvailableBlocks => (int)_avail.FirstNr.Value;

    /// <inheritdoc/>
    public int FreedListSlots => FormatConstants.ListBlockEntries - (int)_freed.FirstNr.Value;

    /// <summary>Makes both head blocks dirty, so that blocks can be allocated and freed.</summary>
    /// <returns>
    /// None; NoSpace when the avail list has fewer than two entries; Corrupt, Stale, Io, NoBuffers or Cancelled.
    /// </returns>
    public static async ValueTask<(FsError Error, ListAllocator? Allocator, Corruption Fault)> OpenAsync(
        BlockCache cache,
        BlockWriter writer,
        AllocListHead avail,
        AllocListHead freed,
        CancellationToken cancellationToken)
    {
        if (avail.Ref.IsNone || avail.FirstNr < 2 || writer.DirtyCapacity < 2)
            return (FsError.NoSpace, null, default);
        var (error, availBlock, fault) = await LeaseAsync(cache, avail, cancellationToken);
        if (error != FsError.None)
            return (error, null, fault);
        var freedBlock = default(BlockLease);
        if (!freed.Ref.IsNone)
            (error, freedBlock, fault) = await LeaseAsync(cache, freed, cancellationToken);
        ListAllocator? allocator = null;
        if (error == FsError.None)
        {
            allocator = new ListAllocator(cache, writer, avail, freed);
            allocator.MoveHeads(availBlock.Bytes, freedBlock.Bytes);
        }

        availBlock.Dispose();
        freedBlock.Dispose();
        return (error, allocator, fault);
    }

    /// <inheritdoc/>
    public ulong Allocate()
    {
        Invariant.Require(_avail.FirstNr > 0);
        _cache.Counters.Add(Counter.AllocAllocMeta);
        var block = DirtyBlock(_avail.Ref);
        ref var list = ref Disk.Ref<AllocListBlock>(block);
        ulong blkno = Entries(block)[(int)list.Start.Value];
        RemoveFirst(ref list, 1);
        _avail.FirstNr = list.Nr;
        _avail.TotalNr = _avail.TotalNr - 1;
        return blkno;
    }

    /// <inheritdoc/>
    public void Free(ulong blkno)
    {
        Invariant.Require(blkno >= FormatConstants.FirstMetaBlkno && blkno < _cache.TotalMetaBlocks);
        _cache.Counters.Add(Counter.AllocFreeMeta);
        var block = DirtyBlock(_freed.Ref);
        ref var list = ref Disk.Ref<AllocListBlock>(block);
        Add(ref list, Entries(block), blkno);
        _freed.FirstNr = list.Nr;
        _freed.TotalNr = _freed.TotalNr + 1;
    }

    /// <summary>
    /// Adds an entry to a list block that is not full, after the last entry or else before the first (format §8.2).
    /// </summary>
    internal static void Add(ref AllocListBlock list, Span<Le64> entries, ulong blkno)
    {
        uint end = list.Start + list.Nr;
        if (end < FormatConstants.ListBlockEntries)
        {
            entries[(int)end] = blkno;
        }
        else
        {
            Invariant.Require(list.Start > 0);
            list.Start = list.Start - 1;
            entries[(int)list.Start.Value] = blkno;
        }

        list.Nr = list.Nr + 1;
    }

    /// <summary>Removes entries from the front of a list block (format §8.2).</summary>
    internal static void RemoveFirst(ref AllocListBlock list, uint count)
    {
        Invariant.Require(list.Nr >= count);
        list.Nr = list.Nr - count;
        list.Start = list.Nr == 0 ? 0 : list.Start + count;
    }

    /// <summary>The entry array of a list block.</summary>
    internal static Span<Le64> Entries(Span<byte> block) =>
        Disk.Slice<Le64>(block, Disk.SizeOf<AllocListBlock>(), FormatConstants.ListBlockEntries);

    private static async ValueTask<(FsError Error, BlockLease Lease, Corruption Fault)> LeaseAsync(
        BlockCache cache, AllocListHead head, CancellationToken cancellationToken)
    {
        BlockLease lease;
        while (!cache.TryGet(head.Ref, BlockMagic.AllocList, out lease))
        {
            var result = await cache.LoadOrWaitAsync(head.Ref, BlockMagic.AllocList, cancellationToken);
            if (result.Error != FsError.None)
                return (result.Error, default, result.Corruption);
        }

        var fault = Verify(lease.Bytes, head);
        if (!fault.IsFound)
            return (FsError.None, lease, default);
        lease.Dispose();
        return (FsError.Corrupt, default, fault);
    }

    private static Corruption Verify(ReadOnlySpan<byte> block, in AllocListHead head)
    {
        ref readonly var list = ref Disk.Ref<AllocListBlock>(block);
        ulong end = (ulong)list.Start.Value + list.Nr.Value;
        if (end > FormatConstants.ListBlockEntries)
        {
            return new Corruption(
                CorruptionSite.ListHeadBounds, head.Ref.Blkno, FormatConstants.ListBlockEntries, end);
        }

        return list.Nr != head.FirstNr
            ? new Corruption(CorruptionSite.ListHeadCount, head.Ref.Blkno, head.FirstNr, list.Nr)
            : default;
    }

    // Copies both head blocks to the blknos in the first two avail entries.
    private void MoveHeads(ReadOnlySpan<byte> oldAvail, ReadOnlySpan<byte> oldFreed)
    {
        var places = new BootstrapAllocator(oldAvail);
        var avail = _writer.Copy(ref _avail.Ref, BlockMagic.AllocList, oldAvail, places);
        ref var availList = ref Disk.Ref<AllocListBlock>(avail);
        RemoveFirst(ref availList, 2);

        // Allocating in ascending order makes the writes contiguous. Any order is valid, so byte order does not matter.
        var blknos = Disk.Slice<ulong>(avail, Disk.SizeOf<AllocListBlock>(), FormatConstants.ListBlockEntries);
        SortIfNeeded(blknos.Slice((int)availList.Start.Value, (int)availList.Nr.Value));
        _avail.FirstNr = availList.Nr;
        _avail.TotalNr = _avail.TotalNr - 2;

        bool hasSpace = !_freed.Ref.IsNone
            && FormatConstants.ListBlockEntries - (int)_freed.FirstNr.Value >= RotateBelowSlots;
        if (hasSpace)
        {
            _ = _writer.Copy(ref _freed.Ref, BlockMagic.AllocList, oldFreed, places);
        }
        else
        {
            var next = _freed.Ref;
            if (!next.IsNone)
                _cache.Counters.Add(Counter.AllocFreedFill);
            var freed = _writer.Create(ref _freed.Ref, BlockMagic.AllocList, places);
            Disk.Ref<AllocListBlock>(freed).Next = next;
            _freed.FirstNr = 0;
        }

        foreach (ulong blkno in places.Freed)
            Free(blkno);
    }

    // Usually already sorted: the previous transaction sorted the entries and consumed them from the front.
    private static void SortIfNeeded(Span<ulong> blknos)
    {
        for (int i = 1; i < blknos.Length; i++)
        {
            if (blknos[i] >= blknos[i - 1])
                continue;
            blknos.Sort();
            return;
        }
    }

    private Span<byte> DirtyBlock(in BlockRef blockRef)
    {
        bool isDirty = _writer.TryGet(blockRef, out var block);
        Invariant.Require(isDirty);
        return block;
    }

    // A bootstrap allocator that returns the first two avail entries and records the blocks that the copies free.
    private sealed class BootstrapAllocator : IBlockAllocator
    {
        private readonly ulong[] _places = new ulong[2];
        private readonly ulong[] _freed = new ulong[2];
        private int _taken;
        private int _freedCount;

        public BootstrapAllocator(ReadOnlySpan<byte> avail)
        {
            ref readonly var list = ref Disk.Ref<AllocListBlock>(avail);
            var entries = Disk.Slice<Le64>(avail, Disk.SizeOf<AllocListBlock>(), FormatConstants.ListBlockEntries);
            _places[0] = entries[(int)list.Start.Value];
            _places[1] = entries[(int)list.Start.Value + 1];
        }

        public int AvailableBlocks => _places.Length - _taken;

        public int FreedListSlots => _freed.Length - _freedCount;

        public ReadOnlySpan<ulong> Freed => _freed.AsSpan(0, _freedCount);

        public ulong Allocate() => _places[_taken++];

        public void Free(ulong blkno) => _freed[_freedCount++] = blkno;
    }
}
