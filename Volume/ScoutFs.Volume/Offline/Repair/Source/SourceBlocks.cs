using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline.Repair.Sorting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Offline.Repair.Source;

/// <summary>The condition of a block that was read.</summary>
internal enum BlockState
{
    /// <summary>Unreadable, corrupt, or another block.</summary>
    Lost,

    /// <summary>Valid.</summary>
    Valid,

    /// <summary>Valid after one bit was flipped.</summary>
    Corrected,
}

/// <summary>Receives a valid block of the volume that a scan found.</summary>
/// <param name="location">Where it is, which may differ from the blkno in its header.</param>
/// <param name="block">Its bytes.</param>
/// <param name="state">Valid or Corrected.</param>
internal delegate void BlockVisitor(ulong location, ReadOnlySpan<byte> block, BlockState state);

/// <summary>Reads the large blocks of the corrupt device. It never writes.</summary>
internal sealed class SourceBlocks(RepairContext context, IBlockDevice device, ulong fsid)
{
    /// <summary>In place of an fsid, accepts the blocks of all volumes that are at their own locations.</summary>
    public const ulong AnyFsid = 0;

    private const int BlockBytes = FormatConstants.LargeBlockBytes;
    private const int SectorBytes = FormatConstants.SmallBlockBytes;
    private const int ScanBlocks = 16;

    // Bounds the memory if a whole region was shifted.
    private const int MaxMisplaced = 1 << 20;

    private readonly IBlockDevice _device = device.Blocking;
    private readonly Dictionary<(ulong Blkno, ulong Seq), ulong> _misplaced = [];
    private readonly HashSet<(ulong Blkno, ulong Seq)> _missing = [];
    private readonly HashSet<ulong> _damaged = [];

    /// <summary>The device's name.</summary>
    public string Name => _device.Name;

    /// <summary>The device's size in blocks.</summary>
    public ulong TotalBlocks { get; } = (ulong)(device.SizeBytes / BlockBytes);

    /// <summary>The number of referenced blocks that were not valid.</summary>
    public int DamagedBlocks => _damaged.Count;

    /// <summary>The fsid of another volume of which a valid block was met; null if none was.</summary>
    public ulong? OtherFsid { get; private set; }

    /// <summary>A digest of the valid blocks that were read, whatever their order.</summary>
    public ulong Digest { get; private set; }

    /// <summary>Whether a block that was lost has turned up at another location.</summary>
    public bool HasFoundMissing => _missing.Any(_misplaced.ContainsKey);

    /// <summary>Forgets the damage that was met, before the trees are read again.</summary>
    public void Restart()
    {
        _missing.Clear();
        _damaged.Clear();
    }

    /// <summary>Whether a block is known to be somewhere else than its reference says.</summary>
    public bool IsMisplaced(in BlockRef reference) => _misplaced.ContainsKey((reference.Blkno, reference.Seq));

    /// <summary>Reads a referenced block, from wherever it is known to be.</summary>
    public async ValueTask<BlockState> ReadAsync(BlockRef reference, BlockMagic magic, Memory<byte> block)
    {
        bool isMisplaced = IsMisplaced(reference);
        var state = await ProbeAsync(reference, magic, block);
        if (state == BlockState.Lost && !isMisplaced)
            _ = _missing.Add((reference.Blkno, reference.Seq));
        if (state != BlockState.Valid || isMisplaced)
            _ = _damaged.Add(reference.Blkno);
        return state;
    }

    /// <summary>Like <see cref="ReadAsync"/>, for an old reference, whose block may be gone without any damage.
    /// </summary>
    public async ValueTask<BlockState> ProbeAsync(BlockRef reference, BlockMagic magic, Memory<byte> block)
    {
        ulong location = _misplaced.GetValueOrDefault((reference.Blkno, reference.Seq), reference.Blkno);
        var state = await ReadAtAsync(location, block);
        var header = Disk.Ref<BlockHeader>(block.Span);
        return header.Magic == (uint)magic && reference.SameAs(new BlockRef(header.Blkno, header.Seq))
            ? state
            : BlockState.Lost;
    }

    /// <summary>Reads whatever block of the volume is at a location.</summary>
    public async ValueTask<BlockState> ReadAtAsync(ulong location, Memory<byte> block)
    {
        if (location < FormatConstants.FirstMetaBlkno || location >= TotalBlocks)
            return BlockState.Lost;
        long offsetBytes = (long)location * BlockBytes;
        if (!await TryReadAsync(offsetBytes, block))
        {
            // A bad sector in the unused middle of a block costs nothing, and the checksum tells.
            for (int at = 0; at < BlockBytes; at += SectorBytes)
            {
                if (!await TryReadAsync(offsetBytes + at, block.Slice(at, SectorBytes)))
                    block.Span.Slice(at, SectorBytes).Clear();
            }
        }

        return Verify(block.Span, location);
    }

    /// <summary>Visits the valid blocks of the volume in the order of their locations.</summary>
    /// <param name="skipped">Locations that are not of interest; null: none.</param>
    /// <param name="visit">Receives the blocks.</param>
    /// <param name="sorters">The sorters that it fills.</param>
    public async ValueTask ScanAsync(BlockSet? skipped, BlockVisitor visit, RecordSorter[] sorters)
    {
        var buffer = AlignedBuffer.Create(ScanBlocks * BlockBytes);
        ulong next = FormatConstants.FirstMetaBlkno;
        while (next < TotalBlocks
            && IAllocatedRanges.TryFind(device, (long)next * BlockBytes, out long startBytes, out long endBytes))
        {
            next = (ulong)(startBytes / BlockBytes);
            ulong end = Math.Min((ulong)((endBytes + BlockBytes - 1) / BlockBytes), TotalBlocks);
            while (next < end)
            {
                int count = 0;
                while (count < ScanBlocks && next + (ulong)count < end
                    && skipped?.Contains(next + (ulong)count) != true)
                {
                    count++;
                }

                if (count > 0)
                    await ScanAsync(next, buffer[..(count * BlockBytes)], visit);
                foreach (var sorter in sorters)
                    await sorter.SpillAsync();
                next += (ulong)Math.Max(count, 1);
            }
        }
    }

    private async ValueTask ScanAsync(ulong first, Memory<byte> blocks, BlockVisitor visit)
    {
        context.Progress("scanning the device", (long)first, (long)TotalBlocks);
        bool isRead = await TryReadAsync((long)first * BlockBytes, blocks);
        for (int i = 0; i < blocks.Length / BlockBytes; i++)
        {
            var block = blocks.Slice(i * BlockBytes, BlockBytes);
            ulong location = first + (ulong)i;
            var state = isRead ? Verify(block.Span, location) : await ReadAtAsync(location, block);
            if (state != BlockState.Lost)
                visit(location, block.Span, state);
        }
    }

    private async ValueTask<bool> TryReadAsync(long offsetBytes, Memory<byte> buffer)
    {
        var error = await _device.ReadAsync(offsetBytes, buffer, context.Cancellation);
        if (error != FsError.Io)
            context.Require(error, _device, "read");
        return error == FsError.None;
    }

    private BlockState Verify(Span<byte> block, ulong location)
    {
        ref var header = ref Disk.Ref<BlockHeader>(block);
        if ((header.Fsid != fsid || fsid == AnyFsid) && header.Blkno != location)
            return BlockState.Lost;
        var state = header.Crc == Crc32C.Compute(block[4..]) ? BlockState.Valid
            : BitCorrection.TryCorrect(block) ? BlockState.Corrected
            : BlockState.Lost;
        if (state == BlockState.Valid && header.Fsid != fsid)
            OtherFsid ??= header.Fsid;

        // A false correction would make up a volume.
        bool isWanted = fsid == AnyFsid ? state == BlockState.Valid : header.Fsid == fsid;
        if (state == BlockState.Lost || !isWanted
            || BtreeShape.Verify((BlockMagic)header.Magic.Value, block).IsFound)
        {
            return BlockState.Lost;
        }

        if (header.Blkno != location && _misplaced.Count < MaxMisplaced)
            _ = _misplaced.TryAdd((header.Blkno, header.Seq), location);
        var identity = new UInt128(location, ((ulong)state << 32) | header.Crc.Value);
        Digest += Fnv1a.Hash64(Disk.Bytes(in identity));
        return state;
    }
}
