using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Srch;

/// <summary>Appends entries to a srch file within one transaction, copy-on-write (format §12.1).</summary>
/// <remarks>
/// <para><see cref="PrepareAsync"/> does all the waiting: it dirties the path to the file's last leaf and checks that
/// there are enough blocks for the given number of entries. <see cref="Append"/> then never waits or fails. The
/// preparation is valid until the writer drops its dirty blocks; after that, create a new instance from
/// <see cref="File"/>.</para>
/// <para>Entries in any order form a log file, and ascending entries form a sorted file. Not thread-safe: the instance
/// belongs to the transaction of its writer and allocator, which must not be used by anything else while
/// <see cref="PrepareAsync"/> runs.</para>
/// </remarks>
public sealed class SrchLog
{
    // The number of entries that fit in a leaf even at the maximum encoded size.
    private const int MinLeafEntries = FormatConstants.SrchLastEntryStart / SrchEntryCodec.MaxBytes;

    private readonly BlockCache _cache;
    private readonly BlockWriter _writer;
    private readonly IBlockAllocator _allocator;
    private SrchFile _file;
    private BlockRef _tail;

    /// <summary>Opens a file for appending, starting from its last committed state.</summary>
    public SrchLog(BlockCache cache, BlockWriter writer, IBlockAllocator allocator, in SrchFile file)
    {
        _cache = cache;
        _writer = writer;
        _allocator = allocator;
        _file = file;
    }

    /// <summary>The file's current state, which the transaction commits.</summary>
    public SrchFile File => _file;

    /// <summary>Entries that can be appended without preparing again.</summary>
    public int PreparedEntries { get; private set; }

    /// <summary>Describes the corruption after an error.</summary>
    public Corruption Fault { get; private set; }

    /// <summary>Prepares to append entries.</summary>
    /// <param name="entries">The number of entries, at least 1.</param>
    /// <param name="cancellationToken">Checked while blocks are read.</param>
    /// <returns>None; NoSpace if there are too few free blocks, freed list slots or buffers; Corrupt, Stale, Io,
    /// NoBuffers or Cancelled. After an error, the file has the same entries, but some blocks may have been
    /// copied.</returns>
    public async ValueTask<FsError> PrepareAsync(int entries, CancellationToken cancellationToken)
    {
        Invariant.Require(entries > 0);
        if (PreparedEntries >= entries)
            return FsError.None;
        if (!SrchRadix.HasValidShape(_file))
            return Fail(CorruptionSite.SrchLogShape, _file.Ref.Blkno);

        // Count the new leaves, their parents, and the copies of the path to the last leaf.
        int leaves = (entries / MinLeafEntries) + 1;
        int blocks = leaves + (leaves / FormatConstants.SrchParentRefs) + (2 * SrchRadix.MaxHeight);
        if (_allocator.AvailableBlocks < blocks
            || _allocator.FreedListSlots < SrchRadix.MaxHeight
            || _writer.DirtyCapacity < blocks)
        {
            return FsError.NoSpace;
        }

        for (int level = _file.Height - 1; level >= 0; level--)
        {
            var error = await DirtyAsync(level, cancellationToken);
            if (error != FsError.None)
                return error;
        }

        PreparedEntries = entries;
        return FsError.None;
    }

    /// <summary>Appends an entry; <see cref="PreparedEntries"/> must not be 0.</summary>
    public void Append(in SrchEntry entry)
    {
        Invariant.Require(PreparedEntries > 0);
        PreparedEntries--;
        if (_tail.IsNone || Disk.Ref<SrchLeafHeader>(Dirty(_tail)).EntryBytes > FormatConstants.SrchLastEntryStart)
            AddLeaf();
        var block = Dirty(_tail);
        ref var leaf = ref Disk.Ref<SrchLeafHeader>(block);
        int bytes = SrchEntryCodec.Encode(SrchRadix.Encoded(block)[(int)leaf.EntryBytes.Value..], leaf.Tail, entry);
        bool isFirst = leaf.EntryNr == 0;
        if (isFirst || SrchEntry.Compare(entry, leaf.First) < 0)
            leaf.First = entry;
        if (isFirst || SrchEntry.Compare(entry, leaf.Last) > 0)
            leaf.Last = entry;
        leaf.Tail = entry;
        leaf.EntryNr = leaf.EntryNr + 1;
        leaf.EntryBytes = leaf.EntryBytes + (uint)bytes;
        if (_file.Entries == 0 || SrchEntry.Compare(entry, _file.First) < 0)
            _file.First = entry;
        if (_file.Entries == 0 || SrchEntry.Compare(entry, _file.Last) > 0)
            _file.Last = entry;
        _file.Entries = _file.Entries + 1;
    }

    // Dirties one level of the path to the last leaf. All higher levels are already dirty.
    private async ValueTask<FsError> DirtyAsync(int level, CancellationToken cancellationToken)
    {
        ulong last = _file.Blocks - 1;
        while (true)
        {
            var status = SrchRadix.TryLease(
                _cache, _writer, _file, last, level, out var lease, out var needed, out var magic);
            if (status == BtreeStatus.Corrupt)
                return Fail(CorruptionSite.SrchLogNoBlock, _file.Ref.Blkno);
            if (status == BtreeStatus.Found)
            {
                var error = level == 0 ? CheckTail(lease.Bytes) : FsError.None;
                if (error == FsError.None)
                    MakeDirty(level, lease.Bytes);
                lease.Dispose();
                return error;
            }

            var result = await _cache.LoadOrWaitAsync(needed, magic, cancellationToken);
            Fault = result.Corruption;
            if (result.Error != FsError.None)
                return result.Error;
        }
    }

    private FsError CheckTail(ReadOnlySpan<byte> block)
    {
        ref readonly var leaf = ref Disk.Ref<SrchLeafHeader>(block);
        return leaf.EntryBytes <= FormatConstants.SrchLastEntryStart + SrchEntryCodec.MaxBytes
            ? FsError.None
            : Fail(CorruptionSite.SrchLogTail, leaf.Header.Blkno);
    }

    private void MakeDirty(int level, ReadOnlySpan<byte> contents)
    {
        ulong last = _file.Blocks - 1;
        ref var blockRef = ref _file.Ref;
        for (int at = _file.Height - 1; at > level; at--)
            blockRef = ref SrchRadix.Refs(Dirty(blockRef))[SrchRadix.IndexAt(last, at)];
        if (!_writer.TryGet(blockRef, out _))
            _ = _writer.Copy(ref blockRef, SrchRadix.MagicAt(level), contents, _allocator);
        if (level == 0)
            _tail = blockRef;
    }

    private void AddLeaf()
    {
        ulong block = _file.Blocks;
        int height = SrchRadix.HeightFor(block);
        if (_file.Height == 0)
        {
            _ = _writer.Create(ref _file.Ref, BlockMagic.SrchLeaf, _allocator);
            _file.Height = 1;
        }

        for (; _file.Height < height; _file.Height++)
        {
            var child = _file.Ref;
            var root = _writer.Create(ref _file.Ref, BlockMagic.SrchParent, _allocator);
            SrchRadix.Refs(root)[0] = child;
        }

        ref var blockRef = ref _file.Ref;
        for (int level = _file.Height - 1; level > 0; level--)
        {
            blockRef = ref SrchRadix.Refs(Dirty(blockRef))[SrchRadix.IndexAt(block, level)];
            if (blockRef.IsNone)
                _ = _writer.Create(ref blockRef, SrchRadix.MagicAt(level - 1), _allocator);
        }

        _file.Blocks = block + 1;
        _tail = blockRef;
    }

    private Span<byte> Dirty(in BlockRef blockRef)
    {
        bool isDirty = _writer.TryGet(blockRef, out var block);
        Invariant.Require(isDirty);
        return block;
    }

    private FsError Fail(CorruptionSite site, ulong blkno)
    {
        Fault = new Corruption(site, blkno);
        return FsError.Corrupt;
    }
}
