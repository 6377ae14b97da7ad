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

    /// <summary>Reads a block.</summary>
    /// <returns>None and the block, which is zero if it is of another volume or owner; Corrupt; or the device's error.
    /// </returns>
    public async ValueTask<(FsError Error, IdentityBlock Block)> ReadAsync(ulong blkno, ulong? owner = null)
    {
        var buffer = AlignedBuffer.Create(FormatConstants.SmallBlockBytes);
        var error = await SmallBlocks.ReadAsync(device, blkno, buffer, CancellationToken.None);
        if (error != FsError.None)
            return (error, default);
        var fault = SmallBlocks.Verify(buffer.Span, (BlockMagic)IdentityBlock.Magic, blkno, fsid);
        if (fault.Site == CorruptionSite.SmallBlockCrc)
            return (FsError.Corrupt, default);
        var block = Disk.Ref<IdentityBlock>(buffer.Span);
        return (FsError.None, !fault.IsFound && (owner is null || block.Owner.Value == owner) ? block : default);
    }

    /// <summary>Writes a block, without a flush.</summary>
    public ValueTask<FsError> WriteAsync(ulong blkno, ulong owner, ulong seq, ulong id = 0, ulong previousId = 0)
    {
        var buffer = AlignedBuffer.Create(FormatConstants.SmallBlockBytes);
        Disk.Ref<IdentityBlock>(buffer.Span) = new IdentityBlock
        {
            Header = new BlockHeader { Magic = IdentityBlock.Magic, Fsid = fsid, Seq = seq, Blkno = blkno },
            Owner = owner,
            Id = id,
            PreviousId = previousId,
        };
        return SmallBlocks.WriteAsync(device, blkno, buffer, CancellationToken.None);
    }
}
