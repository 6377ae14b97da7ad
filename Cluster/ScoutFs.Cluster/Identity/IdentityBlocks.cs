using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Identity;

/// <summary>Reads and writes the <see cref="IdentityBlock"/>s of one device. Thread-safe.</summary>
/// <param name="device">The device; the caller keeps ownership.</param>
/// <param name="fsid">The volume.</param>
internal sealed class IdentityBlocks(IBlockDevice device, ulong fsid)
{
    /// <summary>The device.</summary>
    public IBlockDevice Device => device;

    /// <summary>Reads the seq of a block.</summary>
    /// <returns>None and the seq, which is 0 unless the block has this owner; Corrupt; or the device's error.</returns>
    public async ValueTask<(FsError Error, ulong Seq)> ReadAsync(ulong blkno, ulong owner)
    {
        var buffer = AlignedBuffer.Create(FormatConstants.SmallBlockBytes);
        var error = await SmallBlocks.ReadAsync(device, blkno, buffer, CancellationToken.None);
        if (error != FsError.None)
            return (error, 0);
        var fault = SmallBlocks.Verify(buffer.Span, (BlockMagic)IdentityBlock.Magic, blkno, fsid);
        if (fault.Site == CorruptionSite.SmallBlockCrc)
            return (FsError.Corrupt, 0);
        var block = Disk.Ref<IdentityBlock>(buffer.Span);
        return (FsError.None, !fault.IsFound && block.Owner == owner ? block.Header.Seq.Value : 0);
    }

    /// <summary>Writes a block, without a flush.</summary>
    public ValueTask<FsError> WriteAsync(ulong blkno, ulong owner, ulong seq)
    {
        var buffer = AlignedBuffer.Create(FormatConstants.SmallBlockBytes);
        Disk.Ref<IdentityBlock>(buffer.Span) = new IdentityBlock
        {
            Header = new BlockHeader { Magic = IdentityBlock.Magic, Fsid = fsid, Seq = seq, Blkno = blkno },
            Owner = owner,
        };
        return SmallBlocks.WriteAsync(device, blkno, buffer, CancellationToken.None);
    }
}
