using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Blocks;

/// <summary>Reads, verifies and writes super blocks and quorum blocks: uncached 4 KiB blocks at fixed
/// locations.</summary>
public static class SmallBlocks
{
    /// <summary>Reads one small block without verifying it.</summary>
    /// <param name="device">Either device.</param>
    /// <param name="blkno">The block number, in units of 4 KiB.</param>
    /// <param name="block">Receives 4096 bytes; from a <see cref="BlockPool"/> or otherwise aligned.</param>
    /// <param name="cancellationToken">Checked before the read starts.</param>
    public static ValueTask<FsError> ReadAsync(
        IBlockDevice device, ulong blkno, Memory<byte> block, CancellationToken cancellationToken) =>
        device.ReadAsync(
            (long)blkno * FormatConstants.SmallBlockBytes,
            block[..FormatConstants.SmallBlockBytes],
            cancellationToken);

    /// <summary>Reads and verifies the metadata device's super block, using a temporary buffer.</summary>
    /// <returns>None and the super block; Corrupt with what is wrong; or the device's error.</returns>
    public static async ValueTask<(FsError Error, SuperBlock Super, Corruption Fault)> ReadSuperAsync(
        IBlockDevice meta, CancellationToken cancellationToken)
    {
        using var pool = new BlockPool(1);
        var block = pool.TryRent()!;
        try
        {
            var error = await ReadAsync(meta, FormatConstants.SuperBlkno, block.Memory, cancellationToken);
            if (error != FsError.None)
                return (error, default, default);
            var bytes = block.GetSpan()[..FormatConstants.SmallBlockBytes];
            var fault = Verify(bytes, BlockMagic.Super, FormatConstants.SuperBlkno, 0);
            return (fault.IsFound ? FsError.Corrupt : FsError.None, Disk.Ref<SuperBlock>(bytes), fault);
        }
        finally
        {
            pool.Return(block);
        }
    }

    /// <summary>Reads and verifies a small block that may be absent, using a temporary buffer.</summary>
    /// <returns>The structure at its start; null if it is unreadable or fails <see cref="Verify"/>.</returns>
    public static async ValueTask<T?> FindAsync<T>(
        IBlockDevice device, BlockMagic magic, ulong blkno, ulong fsid, CancellationToken cancellationToken)
        where T : unmanaged
    {
        var block = AlignedBuffer.Create(FormatConstants.SmallBlockBytes);
        bool isValid = await ReadAsync(device, blkno, block, cancellationToken) == FsError.None
            && !Verify(block.Span, magic, blkno, fsid).IsFound;
        return isValid ? Disk.Ref<T>(block.Span) : null;
    }

    /// <summary>Reads the reclaimed slots block; one that is absent or unreadable has no entries.</summary>
    public static async ValueTask<ReclaimedBlock> ReadReclaimedAsync(
        IBlockDevice meta, ulong fsid, CancellationToken cancellationToken) =>
        await FindAsync<ReclaimedBlock>(
            meta, BlockMagic.Reclaimed, FormatConstants.ReclaimedBlkno, fsid, cancellationToken) ?? default;

    /// <summary>Stamps the checksum and writes one small block; the caller flushes.</summary>
    public static ValueTask<FsError> WriteAsync(
        IBlockDevice device, ulong blkno, Memory<byte> block, CancellationToken cancellationToken)
    {
        var small = block[..FormatConstants.SmallBlockBytes];
        Disk.Ref<BlockHeader>(small.Span).Crc = Crc32C.Compute(small.Span[4..]);
        return device.WriteAsync((long)blkno * FormatConstants.SmallBlockBytes, small, cancellationToken);
    }

    /// <summary>Checks magic, checksum and location, and the fsid unless it is 0.</summary>
    public static Corruption Verify(ReadOnlySpan<byte> block, BlockMagic magic, ulong blkno, ulong fsid)
    {
        ref readonly var header = ref Disk.Ref<BlockHeader>(block);
        if (header.Magic != (uint)magic)
            return new Corruption(CorruptionSite.SmallBlockMagic, blkno, (uint)magic, header.Magic);
        uint crc = Crc32C.Compute(block[4..FormatConstants.SmallBlockBytes]);
        if (header.Crc != crc)
            return new Corruption(CorruptionSite.SmallBlockCrc, blkno, crc, header.Crc);
        if (header.Blkno != blkno)
            return new Corruption(CorruptionSite.SmallBlockBlkno, blkno, blkno, header.Blkno);
        return fsid != 0 && header.Fsid != fsid
            ? new Corruption(CorruptionSite.SmallBlockFsid, blkno, fsid, header.Fsid)
            : default;
    }
}
