using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Liveness;

/// <summary>Records which quorum members the leader has fenced and reclaimed (format §5). Thread-safe.</summary>
/// <param name="context">The leader's node.</param>
internal sealed class ReclaimedSlots(NodeEnvironment context)
{
    private readonly AsyncMutex _mutex = new();

    /// <summary>Durably records a reclaimed mount, if it still occupies a slot.</summary>
    /// <remarks>After a device error the mount counts as a holder until the next term, which is safe.</remarks>
    public async ValueTask RecordAsync(ulong rid)
    {
        _ = await _mutex.EnterAsync(CancellationToken.None);
        try
        {
            using var records = context.OpenRecords();
            var (_, snapshot) = await records.ReadAllAsync(skipUnreadable: true, CancellationToken.None);
            foreach (var (slot, block) in snapshot.Slots)
            {
                if (QuorumSnapshot.Event(block, QuorumEventKind.Begin).Rid == rid)
                    await WriteAsync(slot.Nr, new ReclaimedSlot { Rid = rid, WriteNr = block.WriteNr });
            }
        }
        finally
        {
            _mutex.Leave();
        }
    }

    private async ValueTask WriteAsync(int slot, ReclaimedSlot entry)
    {
        var meta = context.Meta.Open();
        ulong fsid = context.Super.Header.Fsid;
        var reclaimed = await SmallBlocks.ReadReclaimedAsync(meta, fsid, CancellationToken.None);
        reclaimed.Header = new BlockHeader
        {
            Magic = (uint)BlockMagic.Reclaimed,
            Fsid = fsid,
            Blkno = FormatConstants.ReclaimedBlkno,
        };
        reclaimed.Slots[slot] = entry;
        Memory<byte> block = AlignedBuffer.Create(FormatConstants.SmallBlockBytes);
        Disk.Ref<ReclaimedBlock>(block.Span) = reclaimed;
        var error = await SmallBlocks.WriteAsync(meta, FormatConstants.ReclaimedBlkno, block, CancellationToken.None);
        if (error == FsError.None)
            _ = await meta.FlushAsync(CancellationToken.None);
    }
}
