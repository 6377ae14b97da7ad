using System;
using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Offline.Repair.Source;

/// <summary>What the items of a leaf, or of several, have in common.</summary>
internal struct LeafSummary()
{
    /// <summary>The least item seq.</summary>
    public ulong MinSeq = ulong.MaxValue;

    /// <summary>The greatest item seq. The leaf was written no earlier.</summary>
    public ulong MaxSeq;

    /// <summary>The greatest seq of an item that is not a deletion.</summary>
    public ulong MaxLiveSeq;

    /// <summary>The number of items.</summary>
    public long Items;

    /// <summary>The number of deletion items.</summary>
    public long Deletions;

    /// <summary>The space that the items take in bytes.</summary>
    public long Bytes;

    /// <summary>Summarizes a leaf.</summary>
    public static LeafSummary Of(BtreeBlock leaf)
    {
        var summary = new LeafSummary { Items = leaf.NrItems, Bytes = leaf.Header.TotalItemBytes.Value };
        for (int i = 0; i < leaf.NrItems; i++)
        {
            ref readonly var item = ref leaf.Item(BtreeBlock.OffsetOf(i));
            summary.MinSeq = Math.Min(summary.MinSeq, item.Seq);
            summary.MaxSeq = Math.Max(summary.MaxSeq, item.Seq);
            if ((item.Flags & BtreeItem.FlagDeletion) != 0)
                summary.Deletions++;
            else
                summary.MaxLiveSeq = Math.Max(summary.MaxLiveSeq, item.Seq);
        }

        return summary;
    }

    /// <summary>The keys from a block's first item to its last. It must have items.</summary>
    public static KeyRange RangeOf(BtreeBlock block) =>
        new(block.Item(block.First()).Key, block.Item(block.Last()).Key);

    /// <summary>Whether a valid block is a leaf that starts in one of the given zones.</summary>
    public static bool IsLeafOf(ReadOnlySpan<byte> bytes, byte firstZone, byte lastZone)
    {
        var block = new BtreeBlock(bytes);
        if (Disk.Ref<BlockHeader>(bytes).Magic != (uint)BlockMagic.Btree || block.Level > 0 || block.NrItems == 0)
            return false;
        byte zone = block.Item(block.First()).Key.Zone;
        return zone >= firstZone && zone <= lastZone;
    }

    /// <summary>Whether a valid block is a leaf of the fs root or of a log tree.</summary>
    public static bool IsItemLeaf(ReadOnlySpan<byte> bytes) => IsLeafOf(bytes, KeyZone.InodeIndex, KeyZone.Fs);

    /// <summary>Includes further leaves.</summary>
    public void Add(in LeafSummary other)
    {
        MinSeq = Math.Min(MinSeq, other.MinSeq);
        MaxSeq = Math.Max(MaxSeq, other.MaxSeq);
        MaxLiveSeq = Math.Max(MaxLiveSeq, other.MaxLiveSeq);
        Items += other.Items;
        Deletions += other.Deletions;
        Bytes += other.Bytes;
    }
}
