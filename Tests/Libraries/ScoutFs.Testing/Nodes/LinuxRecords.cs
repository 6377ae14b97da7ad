using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Testing.Nodes;

/// <summary>Events in quorum blocks as members that run the Linux module write them: without this product's mark.
/// </summary>
public static class LinuxRecords
{
    /// <summary>Records an event.</summary>
    /// <param name="meta">Metadata device.</param>
    /// <param name="slot">The member's slot.</param>
    /// <param name="rid">Its mount.</param>
    /// <param name="kind">What happened.</param>
    /// <param name="term">Term of the event.</param>
    public static async Task WriteAsync(IBlockDevice meta, int slot, ulong rid, QuorumEventKind kind, ulong term)
    {
        using var pool = new BlockPool(1);
        var block = pool.TryRent()!;
        ulong blkno = FormatConstants.QuorumBlkno + (ulong)slot;
        Check(await SmallBlocks.ReadAsync(meta, blkno, block.Memory, CancellationToken.None));
        Change();
        Check(await SmallBlocks.WriteAsync(meta, blkno, block.Memory, CancellationToken.None));
        Check(await meta.FlushAsync(CancellationToken.None));
        pool.Return(block);

        void Change()
        {
            ref var quorum = ref Disk.Ref<QuorumBlock>(block.GetSpan());
            quorum.WriteNr = quorum.WriteNr.Value + 1;
            quorum.Events[(int)kind] = new QuorumEvent { WriteNr = quorum.WriteNr, Rid = rid, Term = term, Sec = 1 };
        }
    }

    private static void Check(FsError error) => Invariant.Require(error == FsError.None);
}
