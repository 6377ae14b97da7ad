using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline.Repair.Target;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Offline.Repair.Source;

/// <summary>Lists the volumes on a metadata device by the fsids in its block headers.</summary>
internal sealed class VolumeScan(RepairContext context)
{
    private readonly Dictionary<ulong, Tally> _volumes = [];

    /// <summary>Reads the whole device.</summary>
    /// <returns>The volumes, the most recently changed first.</returns>
    public static async ValueTask<IReadOnlyList<FoundVolume>> RunAsync(RepairContext context, IBlockDevice meta)
    {
        var scan = new VolumeScan(context);
        await new SourceBlocks(context, meta, SourceBlocks.AnyFsid).ScanAsync(null, scan.Visit, []);
        return
        [
            .. scan._volumes.Select(static volume => volume.Value.ToVolume(volume.Key))
                .OrderByDescending(static volume => volume.NewestChange).ThenBy(static volume => volume.Fsid),
        ];
    }

    private void Visit(ulong location, ReadOnlySpan<byte> bytes, BlockState state)
    {
        ulong fsid = Disk.Ref<BlockHeader>(bytes).Fsid;
        if (!_volumes.TryGetValue(fsid, out var tally))
            _volumes[fsid] = tally = new Tally();
        tally.Blocks++;
        if (SpareSuper.In(bytes) is { } spare && spare.Seq > tally.Spare.Seq)
            tally.Spare = spare;
        if (!LeafSummary.IsItemLeaf(bytes))
            return;
        var leaf = new BtreeBlock(bytes);
        for (int i = 0; i < leaf.NrItems; i++)
        {
            ref readonly var item = ref leaf.Item(BtreeBlock.OffsetOf(i));
            var value = leaf.Value(item);
            if (item.Key.Zone != KeyZone.Fs || item.Key.Type != KeyType.Inode
                || value.Length is not (InodeItem.Version1Bytes or InodeItem.Version2Bytes))
            {
                continue;
            }

            InodeItem inode = default;
            value.CopyTo(Disk.MutableBytes(ref inode));
            tally.HasFiles |= item.Key.First != FormatConstants.RootIno;
            tally.HasVersion2 |= value.Length == InodeItem.Version2Bytes;
            if (context.IsPlausible(inode.Ctime))
                tally.NewestSec = Math.Max(tally.NewestSec, inode.Ctime.Sec);
        }
    }

    private sealed class Tally
    {
        public SuperBlock Spare { get; set; }

        public long Blocks { get; set; }

        public long NewestSec { get; set; }

        public bool HasFiles { get; set; }

        public bool HasVersion2 { get; set; }

        public FoundVolume ToVolume(ulong fsid)
        {
            var super = Spare;
            super.Header.Fsid = fsid;
            super.FormatVersion = Math.Max(super.FormatVersion, HasVersion2 ? 2UL : 1UL);

            // Every run must make up the same uuid, and it must be neither zero nor that of a repair.
            if (super.Seq == 0)
            {
                BinaryPrimitives.WriteUInt64BigEndian(((Span<byte>)super.Uuid)[8..], fsid);
                super.Uuid[6] = 0x40;
            }

            var newest = NewestSec > 0 ? DateTimeOffset.FromUnixTimeSeconds(NewestSec) : (DateTimeOffset?)null;
            return new FoundVolume(fsid, Blocks, HasFiles, newest) { Super = super };
        }
    }
}
