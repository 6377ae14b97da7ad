using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Testing.Linux;

/// <summary>Makes a node of this product look like one with the Linux module to all others: its quorum records have no
/// mark. Its network must speak as such a node's does.</summary>
/// <remarks>What the module does for a volume, this node's engine does as well. So clusters of both kinds can be tried
/// with everything that happens on a volume, and not just with what a script has.</remarks>
/// <param name="meta">Metadata device.</param>
public sealed class LinuxDress(IBlockDevice meta) : PassingDevice(meta)
{
    private const long ProtocolSniffer = (long)FormatConstants.QuorumBlkno * FormatConstants.SmallBlockBytes;
    private const long EndBytes = ProtocolSniffer + (FormatConstants.QuorumSlots * FormatConstants.SmallBlockBytes);

    /// <inheritdoc/>
    public override ValueTask<FsError> WriteAsync(
        long offsetBytes, ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken) =>
        offsetBytes is >= ProtocolSniffer and < EndBytes
            ? WriteQuorumAsync(offsetBytes, buffer, cancellationToken)
            : base.WriteAsync(offsetBytes, buffer, cancellationToken);

    // Also the marks of whoever had the slot before: Linux writes its events anew, and leaves the others.
    private async ValueTask<FsError> WriteQuorumAsync(
        long offsetBytes, ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken)
    {
        using var pool = new BlockPool(1);
        var block = pool.TryRent()!;
        buffer.CopyTo(block.Memory);
        Undress(block.GetSpan());
        var error = await SmallBlocks.WriteAsync(
            Inner, (ulong)(offsetBytes / FormatConstants.SmallBlockBytes), block.Memory, cancellationToken);
        pool.Return(block);
        return error;
    }

    private static void Undress(Span<byte> bytes)
    {
        ref var quorum = ref Disk.Ref<QuorumBlock>(bytes);
        ulong rid = quorum.Events[(int)QuorumEventKind.Begin].Rid;
        for (int i = 0; i < 6; i++)
        {
            if (quorum.Events[i].Rid == rid)
                quorum.Events[i].Pad = 0;
        }
    }
}
