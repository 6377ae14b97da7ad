using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Allocation;

/// <summary>
/// Moves metadata blocks between allocator lists and free extent trees. The leader uses it to grant and reclaim blocks
/// (format §8.4, §8.5).
/// </summary>
/// <remarks>
/// The lists must not be those of the transaction's own allocator. As with <see cref="ExtentAllocator"/>, any error
/// other than NoSpace can occur in the middle of a change, and the caller must then abort the transaction. Not
/// thread-safe.
/// </remarks>
public sealed class ListTransfer
{
    // Blocks reserved while a list is filled or drained, for the list block itself and the caller's other changes.
    private const int SpareBlocks = 64;

    // The limit on blocks in a list. Each transaction adds a few to the leader's lists until they are drained.
    private const int MaxLinks = 100_000;

    private readonly BlockCache _cache;
    private readonly BlockWriter _writer;
    private readonly IBlockAllocator _allocator;
    private readonly ExtentAllocator _extents;
    private readonly List<ulong> _entries = [];

    /// <summary>Creates an instance for one transaction.</summary>
    public ListTransfer(
        BlockCache cache, BlockWriter writer, IBlockAllocator allocator, ExtentAllocator extents)
    {
        _cache = cache;
        _writer = writer;
        _allocator = allocator;
        _extents = extents;
    }

    /// <summary>Records the drained extents for discard; null if they are not tracked.</summary>
    public FreedRegions? Freed { get; init; }

    /// <summary>Describes the corruption after an error.</summary>
    public Corruption Fault { get; private set; }

    /// <summary>Reads all entries of a committed list.</summary>
    /// <param name="cache">Cache of the metadata device.</param>
    /// <param name="list">The list.</param>
    /// <param name="entries">Receives the entries, unsorted.</param>
    /// <returns>None; Corrupt (including when there are more entries than the head records); or a read error.</returns>
    public static async ValueTask<FsError> ReadAsync(BlockCache cache, AllocListHead list, List<ulong> entries)
    {
        ulong left = list.TotalNr;
        int links = 0;
        for (var at = list.Ref; !at.IsNone && left > 0; links++)
        {
            // A corrupt list could contain a cycle of empty blocks.
            if (links > MaxLinks)
                return FsError.Corrupt;
            BlockLease lease;
            while (!cache.TryGet(at, BlockMagic.AllocList, out lease))
            {
                var result = await cache.LoadOrWaitAsync(at, BlockMagic.AllocList, CancellationToken.None);
                if (result.Error != FsError.None)
                    return result.Error;
            }

            using (lease)
            {
                var block = Disk.Ref<AllocListBlock>(lease.Bytes);
                ulong end = (ulong)block.Start.Value + block.Nr.Value;
                if (end > FormatConstants.ListBlockEntries || block.Nr > left)
                    return FsError.Corrupt;
                var all = Disk.Slice<Le64>(
                    lease.Bytes, Disk.SizeOf<AllocListBlock>(), FormatConstants.ListBlockEntries);
                foreach (ulong blkno in all[(int)block.Start.Value..(int)end])
                    entries.Add(blkno);
                left -= block.Nr;
                at = block.Next;
            }
        }

        return FsError.None;
    }

    /// <summary>Fills the first block of a list from a free extent tree, lowest blknos first. This reuses blocks that
    /// were written before, while the rest of a thin-provisioned device can stay unallocated.</summary>
    /// <param name="list">The list.</param>
    /// <param name="from">The tree.</param>
    /// <param name="target">The desired number of entries in the first block, at most 8185.</param>
    /// <param name="cancellationToken">Checked while blocks are read.</param>
    /// <returns>None, even if the tree or the transaction ran out of blocks before the target; or a read
    /// error.</returns>
    public async ValueTask<(FsError Error, AllocListHead List, AllocRoot From)> FillAsync(
        AllocListHead list, AllocRoot from, int target, CancellationToken cancellationToken)
    {
        Invariant.Require(target <= FormatConstants.ListBlockEntries);
        if (list.FirstNr >= (uint)target || !HasSpaceFor(from))
            return (FsError.None, list, from);
        _cache.Counters.Add(Counter.AllocMove);
        _entries.Clear();
        ulong want = (ulong)target - list.FirstNr;
        while ((ulong)_entries.Count < want && HasSpaceFor(from))
        {
            (var error, from, var taken) = await _extents.TakeFirstAsync(
                from, want - (ulong)_entries.Count, cancellationToken);
            if (error != FsError.None)
                return (Fail(error), list, from);
            if (taken.Count == 0)
                break;
            _cache.Counters.Add(Counter.AllocMovedExtent);
            for (ulong blkno = taken.Start; blkno < taken.End; blkno++)
                _entries.Add(blkno);
        }

        if (_entries.Count == 0)
            return (FsError.None, list, from);
        if (list.Ref.IsNone)
        {
            _ = _writer.Create(ref list.Ref, BlockMagic.AllocList, _allocator);
        }
        else
        {
            (var error, list.Ref, _) = await MakeDirtyAsync(list, cancellationToken);
            if (error != FsError.None)
                return (error, list, from);
        }

        AddEntries(ref list);
        return (FsError.None, list, from);
    }

    /// <summary>Fills a list from the transaction's own allocator, as a last resort when no other blocks are
    /// free.</summary>
    /// <param name="list">The list.</param>
    /// <param name="count">The number of blocks, limited by the free slots of the list's first block. Below 1, the call
    /// does nothing.</param>
    /// <param name="cancellationToken">Checked while blocks are read.</param>
    /// <returns>None; or a read error.</returns>
    public async ValueTask<(FsError Error, AllocListHead List)> ShareAsync(
        AllocListHead list, int count, CancellationToken cancellationToken)
    {
        count = Math.Min(count, FormatConstants.ListBlockEntries - (int)list.FirstNr.Value);
        if (count < 1 || !HasSpace(count + SpareBlocks))
            return (FsError.None, list);
        if (list.Ref.IsNone)
        {
            _ = _writer.Create(ref list.Ref, BlockMagic.AllocList, _allocator);
        }
        else
        {
            (var error, list.Ref, _) = await MakeDirtyAsync(list, cancellationToken);
            if (error != FsError.None)
                return (error, list);
        }

        _entries.Clear();
        for (int i = 0; i < count; i++)
            _entries.Add(_allocator.Allocate());
        AddEntries(ref list);
        return (FsError.None, list);
    }

    /// <summary>Prepends one list to another, copying every block of the prepended list on write.</summary>
    /// <returns>None and the joined list; NoSpace when its blocks do not fit into the transaction; or a read
    /// error.</returns>
    public async ValueTask<(FsError Error, AllocListHead Onto)> SpliceAsync(
        AllocListHead given, AllocListHead onto, CancellationToken cancellationToken)
    {
        if (given.Ref.IsNone)
            return (FsError.None, onto);
        var first = default(BlockRef);
        var previous = default(BlockRef);
        uint count = given.FirstNr;
        for (var blockRef = given.Ref; !blockRef.IsNone;)
        {
            if (!HasSpace(1))
                return (FsError.NoSpace, onto);
            var (error, moved, next) = await MakeDirtyAsync(
                new AllocListHead { Ref = blockRef, FirstNr = count }, cancellationToken, isHead: previous.IsNone);
            if (error != FsError.None)
                return (error, onto);
            if (previous.IsNone)
                first = moved;
            else
                SetNext(previous, moved);
            previous = moved;
            blockRef = next;
        }

        SetNext(previous, onto.Ref);
        onto.Ref = first;
        onto.FirstNr = given.FirstNr;
        onto.TotalNr = onto.TotalNr + given.TotalNr;
        return (FsError.None, onto);
    }

    /// <summary>Moves a list's entries into a free extent tree, inserting each contiguous run as one extent.</summary>
    /// <param name="list">The list.</param>
    /// <param name="into">The tree.</param>
    /// <param name="budgetBlocks">The number of the transaction's blocks that the call may consume.</param>
    /// <param name="cancellationToken">Checked while blocks are read.</param>
    /// <returns>None, even if the budget ran out before the list was empty; or a read error.</returns>
    public async ValueTask<(FsError Error, AllocListHead List, AllocRoot Into)> DrainAsync(
        AllocListHead list, AllocRoot into, int budgetBlocks, CancellationToken cancellationToken)
    {
        int floorAvail = _allocator.AvailableBlocks - budgetBlocks;
        int floorFree = _allocator.FreedListSlots - budgetBlocks;
        bool HasBudget(in AllocRoot root) => HasSpaceFor(root)
            && _allocator.AvailableBlocks >= floorAvail && _allocator.FreedListSlots >= floorFree;
        while (!list.Ref.IsNone && HasBudget(into))
        {
            _cache.Counters.Add(Counter.AllocMove);
            var (error, next) = await ReadEntriesAsync(list, cancellationToken);
            if (error != FsError.None)
                return (error, list, into);
            int done = 0;
            while (done < _entries.Count && HasBudget(into))
            {
                int end = done + 1;
                while (end < _entries.Count && _entries[end] == _entries[end - 1] + 1)
                    end++;
                var run = new FreeExtent(_entries[done], (ulong)(end - done));
                Freed?.Add(run);
                (error, into) = await _extents.InsertAsync(into, run, cancellationToken);
                if (error != FsError.None)
                    return (Fail(error), list, into);
                _cache.Counters.Add(Counter.AllocMovedExtent);
                done = end;
            }

            if (done == 0)
                break;
            list.TotalNr = list.TotalNr - (ulong)done;
            if (done == _entries.Count)
            {
                _writer.Free(list.Ref, _allocator);
                list.Ref = next;
                (error, list.FirstNr) = await CountAsync(next, cancellationToken);
                if (error != FsError.None)
                    return (error, list, into);
                continue;
            }

            (error, list.Ref, _) = await MakeDirtyAsync(list, cancellationToken);
            if (error != FsError.None)
                return (error, list, into);
            KeepEntries(ref list, done);
            break;
        }

        return (FsError.None, list, into);
    }

    /// <summary>Moves the lowest-numbered blocks from one free extent tree to another.</summary>
    /// <param name="from">The source tree.</param>
    /// <param name="into">The destination tree.</param>
    /// <param name="count">The number of blocks to move.</param>
    /// <param name="cancellationToken">Checked while blocks are read.</param>
    /// <returns>None, even if the source or the transaction ran out of blocks first; or a read error.</returns>
    public async ValueTask<(FsError Error, AllocRoot From, AllocRoot Into)> MoveFirstAsync(
        AllocRoot from, AllocRoot into, ulong count, CancellationToken cancellationToken)
    {
        while (count > 0
            && HasSpace(ExtentAllocator.WorstBlocks(from) + ExtentAllocator.WorstBlocks(into) + SpareBlocks))
        {
            (var error, from, var taken) = await _extents.TakeFirstAsync(from, count, cancellationToken);
            if (error == FsError.None && taken.Count == 0)
                break;
            if (error == FsError.None)
                (error, into) = await _extents.InsertAsync(into, taken, cancellationToken);
            if (error != FsError.None)
                return (Fail(error), from, into);
            count -= taken.Count;
        }

        return (FsError.None, from, into);
    }

    private bool HasSpaceFor(in AllocRoot root) => HasSpace(ExtentAllocator.WorstBlocks(root) + SpareBlocks);

    private bool HasSpace(int blocks) => _allocator.AvailableBlocks >= blocks
        && _allocator.FreedListSlots >= blocks && _writer.DirtyCapacity >= blocks;

    // Sorts the entries so that runs become extents and the tree is modified in key order.
    private async ValueTask<(FsError Error, BlockRef Next)> ReadEntriesAsync(
        AllocListHead list, CancellationToken cancellationToken)
    {
        var (error, lease) = await LeaseAsync(list, isHead: true, cancellationToken);
        if (error != FsError.None)
            return (error, default);
        _entries.Clear();
        var block = Disk.Ref<AllocListBlock>(lease.Bytes);
        var entries = Disk.Slice<Le64>(
            lease.Bytes, Disk.SizeOf<AllocListBlock>(), FormatConstants.ListBlockEntries);
        foreach (ulong blkno in entries.Slice((int)block.Start.Value, (int)block.Nr.Value))
            _entries.Add(blkno);
        lease.Dispose();
        _entries.Sort();
        return (FsError.None, block.Next);
    }

    private async ValueTask<(FsError Error, Le32 Count)> CountAsync(
        BlockRef blockRef, CancellationToken cancellationToken)
    {
        if (blockRef.IsNone)
            return (FsError.None, 0);
        var (error, lease) = await LeaseAsync(
            new AllocListHead { Ref = blockRef }, isHead: false, cancellationToken);
        if (error != FsError.None)
            return (error, 0);
        var count = Disk.Ref<AllocListBlock>(lease.Bytes).Nr;
        lease.Dispose();
        return (FsError.None, count);
    }

    private void AddEntries(ref AllocListHead list)
    {
        bool isDirty = _writer.TryGet(list.Ref, out var bytes);
        Invariant.Require(isDirty);
        ref var block = ref Disk.Ref<AllocListBlock>(bytes);
        foreach (ulong blkno in _entries)
            ListAllocator.Add(ref block, ListAllocator.Entries(bytes), blkno);
        list.FirstNr = block.Nr;
        list.TotalNr = list.TotalNr + (ulong)_entries.Count;
    }

    private void KeepEntries(ref AllocListHead list, int from)
    {
        bool isDirty = _writer.TryGet(list.Ref, out var bytes);
        Invariant.Require(isDirty);
        ref var block = ref Disk.Ref<AllocListBlock>(bytes);
        var entries = ListAllocator.Entries(bytes);
        for (int i = from; i < _entries.Count; i++)
            entries[i - from] = _entries[i];
        block.Start = 0;
        block.Nr = (uint)(_entries.Count - from);
        list.FirstNr = block.Nr;
    }

    private void SetNext(in BlockRef blockRef, in BlockRef next)
    {
        bool isDirty = _writer.TryGet(blockRef, out var bytes);
        Invariant.Require(isDirty);
        Disk.Ref<AllocListBlock>(bytes).Next = next;
    }

    private async ValueTask<(FsError Error, BlockRef Ref, BlockRef Next)> MakeDirtyAsync(
        AllocListHead list, CancellationToken cancellationToken, bool isHead = true)
    {
        var (error, lease) = await LeaseAsync(list, isHead, cancellationToken);
        if (error != FsError.None)
            return (error, default, default);
        var next = Disk.Ref<AllocListBlock>(lease.Bytes).Next;
        var blockRef = list.Ref;
        if (!_writer.TryGet(blockRef, out _))
            _ = _writer.Copy(ref blockRef, BlockMagic.AllocList, lease.Bytes, _allocator);
        lease.Dispose();
        return (FsError.None, blockRef, next);
    }

    private async ValueTask<(FsError Error, BlockLease Lease)> LeaseAsync(
        AllocListHead list, bool isHead, CancellationToken cancellationToken)
    {
        BlockLease lease;
        while (!_writer.TryLease(list.Ref, out lease) && !_cache.TryGet(list.Ref, BlockMagic.AllocList, out lease))
        {
            var result = await _cache.LoadOrWaitAsync(list.Ref, BlockMagic.AllocList, cancellationToken);
            Fault = result.Corruption;
            if (result.Error != FsError.None)
                return (result.Error, default);
        }

        Fault = Verify(lease.Bytes, list, isHead);
        if (!Fault.IsFound)
            return (FsError.None, lease);
        lease.Dispose();
        return (FsError.Corrupt, default);
    }

    private static Corruption Verify(ReadOnlySpan<byte> bytes, in AllocListHead list, bool isHead)
    {
        ref readonly var block = ref Disk.Ref<AllocListBlock>(bytes);
        ulong end = (ulong)block.Start.Value + block.Nr.Value;
        if (end > FormatConstants.ListBlockEntries)
        {
            return new Corruption(
                CorruptionSite.TransferListBounds, list.Ref.Blkno, FormatConstants.ListBlockEntries, end);
        }

        return isHead && block.Nr != list.FirstNr
            ? new Corruption(CorruptionSite.TransferListCount, list.Ref.Blkno, list.FirstNr, block.Nr)
            : default;
    }

    private FsError Fail(FsError error)
    {
        Fault = _extents.Fault;
        return error;
    }
}
