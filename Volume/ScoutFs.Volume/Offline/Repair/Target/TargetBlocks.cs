using System;
using System.Threading.Tasks;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Allocation;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Offline.Repair.Target;

/// <summary>Writes the large blocks of the new device consecutively. Scratch data grows from its end.</summary>
/// <remarks>Accidents overwrite the ends of a disk, and the new blocks have no older versions. They therefore start
/// after a margin, and the reserve keeps them from the end.</remarks>
/// <param name="context">The repair.</param>
/// <param name="device">The new device; null if there is none.</param>
/// <param name="isWritten">False only counts the blocks.</param>
/// <param name="fsid">The volume.</param>
internal sealed class TargetBlocks(RepairContext context, IBlockDevice? device, bool isWritten, ulong fsid)
{
    /// <summary>The entries of the leader's first avail list, as after mkfs (format §17.3).</summary>
    public const uint AvailBlocks = 1024;

    private const int BlockBytes = FormatConstants.LargeBlockBytes;
    private const int BatchBlocks = 16;
    private const ulong MinMarginBlocks = 1024;
    private const ulong MaxMarginBlocks = 16_384;

    private readonly Memory<byte> _batch = AlignedBuffer.Create(BatchBlocks * BlockBytes);
    private readonly Prng _random = new Prng(context.Options.Seed).Fork("blocks");
    private int _batched;
    private ulong _allocated;
    private ulong _scratchBlocks;

    /// <summary>The volume.</summary>
    public ulong Fsid => fsid;

    /// <summary>The size of the device in blocks; enough for any volume if there is none.</summary>
    public ulong TotalBlocks { get; } = (ulong)((device?.SizeBytes ?? long.MaxValue) / BlockBytes);

    /// <summary>The free blocks before the first that is written. They are less than half of the reserve.</summary>
    public ulong MarginBlocks => Math.Clamp(TotalBlocks / 16, MinMarginBlocks, MaxMarginBlocks);

    /// <summary>The number of blocks that are not free.</summary>
    public ulong UsedBlocks => FormatConstants.FirstMetaBlkno + _allocated;

    /// <summary>The block after the last that is in use.</summary>
    public ulong NextBlkno => MarginBlocks + UsedBlocks;

    /// <summary>The size in blocks of the smallest device on which a volume with so many used blocks can create
    /// files.</summary>
    public static ulong NeededFor(ulong usedBlocks)
    {
        const ulong Step = 1024;
        ulong total = Math.Max(MetaReserve.MinTotalBlocks, usedBlocks / Step * Step);
        while (total < usedBlocks + AvailBlocks + MetaReserve.UnusableOf(total))
            total += Step;
        return total;
    }

    /// <summary>Throws unless the device is large enough for so many used blocks.</summary>
    public void RequireSpace(ulong usedBlocks)
    {
        if (NeededFor(usedBlocks) > TotalBlocks)
            throw TooSmall(usedBlocks);
    }

    /// <summary>The byte offset for the n-th chunk of scratch data.</summary>
    public long ScratchOffsetOf(long chunk)
    {
        _scratchBlocks = Math.Max(_scratchBlocks, (ulong)chunk + 1);
        RequireGap();
        return (long)(TotalBlocks - 1 - (ulong)chunk) * BlockBytes;
    }

    /// <summary>Allocates the next block. Fill it, including its header, then call <see cref="DrainAsync"/>.</summary>
    /// <param name="reference">Its blkno and seq.</param>
    /// <returns>Its bytes, which are undefined.</returns>
    public Span<byte> Allocate(out BlockRef reference)
    {
        reference = new BlockRef(NextBlkno, _random.NextUInt64());
        _allocated++;
        RequireGap();
        return _batch.Span.Slice(_batched++ * BlockBytes, BlockBytes);
    }

    /// <summary>Fills in the header and the checksum of a block.</summary>
    public void Seal(Span<byte> block, BlockMagic magic, in BlockRef reference)
    {
        ref var header = ref Disk.Ref<BlockHeader>(block);
        header = new BlockHeader { Magic = (uint)magic, Fsid = fsid, Seq = reference.Seq, Blkno = reference.Blkno };
        header.Crc = Crc32C.Compute(block[4..]);
    }

    /// <summary>Writes the allocated blocks if the buffer is full.</summary>
    public ValueTask DrainAsync() => _batched == BatchBlocks ? WriteAsync() : default;

    /// <summary>Writes the allocated blocks. The caller flushes the device.</summary>
    public async ValueTask WriteAsync()
    {
        context.Cancellation.ThrowIfCancellationRequested();
        if (isWritten && _batched > 0)
        {
            long offsetBytes = (long)(NextBlkno - (ulong)_batched) * BlockBytes;
            var error = await device!.Blocking.WriteAsync(
                offsetBytes, _batch[..(_batched * BlockBytes)], context.Cancellation);
            context.Require(error, device, "write");
        }

        _batched = 0;
    }

    /// <summary>Writes a <see cref="SpareSuper"/>, after all other blocks. The caller flushes the device.</summary>
    public async ValueTask WriteSpareAsync(SuperBlock super)
    {
        var reference = new BlockRef(TotalBlocks - MinMarginBlocks, super.Seq);
        var block = _batch[..BlockBytes];
        SpareSuper.Fill(block.Span, super);
        Seal(block.Span, SpareSuper.Magic, reference);
        long offsetBytes = (long)reference.Blkno.Value * BlockBytes;
        context.Require(await device!.Blocking.WriteAsync(offsetBytes, block, context.Cancellation), device, "write");
    }

    /// <summary>Lets a thinly provisioned device release the scratch data. A failure does no harm.</summary>
    public async ValueTask DiscardScratchAsync()
    {
        if (_scratchBlocks > 0 && device!.IsDiscarding)
        {
            _ = await device.DiscardAsync(
                (long)(TotalBlocks - _scratchBlocks) * BlockBytes,
                (long)_scratchBlocks * BlockBytes,
                context.Cancellation);
        }

        _scratchBlocks = 0;
    }

    private void RequireGap()
    {
        if (NextBlkno + _scratchBlocks <= TotalBlocks)
            return;
        throw _scratchBlocks == 0 ? TooSmall(UsedBlocks) : new VolumeException(
            FsError.TooSmall,
            $"{device!.Name} is too small for both the metadata and the scratch data. Use a larger device, "
            + "or give the repair other scratch space (--scratch).");
    }

    private VolumeException TooSmall(ulong usedBlocks) => new(
        FsError.TooSmall,
        $"{device!.Name} has {SizeText.Of(TotalBlocks * BlockBytes)}, but the metadata and its reserve need at least "
        + $"{SizeText.Of(NeededFor(usedBlocks) * BlockBytes)}. Use a larger device; a dry run without a target reports "
        + "the exact size.");
}
