using System.Globalization;

namespace ScoutFs.Volume.Primitives;

/// <summary>Identifies the check that detected corruption. Each value is raised by exactly one source line.</summary>
/// <remarks>Names start with the structure. The numbers are not on disk and may change.</remarks>
public enum CorruptionSite : ushort
{
    /// <summary>Nothing found.</summary>
    None = 0,

    /// <summary>A reference points outside the device (format §2, I10).</summary>
    BlockOutsideDevice,

    /// <summary>The checksum does not match the contents (format §3, I10).</summary>
    BlockCrc,

    /// <summary>The magic is not the one the referrer expects (format §3, I11).</summary>
    BlockMagic,

    /// <summary>The header's fsid is another volume's (format §3, I12).</summary>
    BlockFsid,

    /// <summary>The header's blkno is not where the block was read (format §3, I12).</summary>
    BlockBlkno,

    /// <summary>The header's seq differs from the seq in the block reference (format §3, I12).</summary>
    BlockSeq,

    /// <summary>The device could not read the block.</summary>
    BlockUnreadable,

    /// <summary>A super or quorum block has another magic (format §3, I1, I8).</summary>
    SmallBlockMagic,

    /// <summary>A super or quorum block's checksum does not match (format §3, I1, I8).</summary>
    SmallBlockCrc,

    /// <summary>A super or quorum block's blkno is not where it was read (format §3, I1, I8).</summary>
    SmallBlockBlkno,

    /// <summary>A quorum block's fsid is another volume's (format §3, I8).</summary>
    SmallBlockFsid,

    /// <summary>A root's height and reference contradict each other, or it exceeds 20 (format §7.1, I34).</summary>
    BtreeRootShape,

    /// <summary>The block's level does not match its position in the tree (format §7.1, I20).</summary>
    BtreeLevel,

    /// <summary>More items than fit into a block (format §7.1, I21).</summary>
    BtreeItemCount,

    /// <summary>An AVL link leads outside the items, or not every item is reached once (format §7.3, I22).</summary>
    BtreeAvlLinks,

    /// <summary>Keys are not ascending (format §7.3, I24).</summary>
    BtreeKeyOrder,

    /// <summary>A key lies outside the range its parent gives the block (format §7.5, I25).</summary>
    BtreeKeyRange,

    /// <summary>A value lies outside the block's value area or is longer than 896 bytes (format §7.1, I27).</summary>
    BtreeValuePlace,

    /// <summary>A parent's item has no 16 byte reference as its value (format §7.5, I28).</summary>
    BtreeParentValue,

    /// <summary>A parent block without items (format §7.5, I35).</summary>
    BtreeParentEmpty,

    /// <summary>A parent has no child for a key in its range (format §7.5, I32).</summary>
    BtreeNoChild,

    /// <summary>A leaf's hash table holds an offset that is not an item's (format §7.4, I33).</summary>
    BtreeLeafHash,

    /// <summary>A tree to be changed has a contradictory root (format §7.1).</summary>
    BtreeWriterRootShape,

    /// <summary>A block on the path of a change has a wrong level (format §7.1).</summary>
    BtreeWriterLevel,

    /// <summary>A block on the path of a change has keys outside its parent's range (format §7.5).</summary>
    BtreeWriterKeyRange,

    /// <summary>A parent on the path of a change has no child for the key (format §7.5).</summary>
    BtreeWriterNoChild,

    /// <summary>The sibling of an underfilled block has a different level (format §7.1).</summary>
    BtreeWriterSibling,

    /// <summary>A totals item to add to does not have 16 bytes (format §10.9).</summary>
    BtreeWriterDelta,

    /// <summary>A totals item to merge into does not have 16 bytes (format §10.9).</summary>
    BtreeMergeTotal,

    /// <summary>A totals item to merge does not have 16 bytes (format §10.9).</summary>
    BtreeMergeDelta,

    /// <summary>A block of a tree that is being freed has the wrong level (format §13.2).</summary>
    BtreeFreeingLevel,

    /// <summary>The root of a tree to free has a height that contradicts its reference (format §7.1, I34).</summary>
    BtreeFreeingRoot,

    /// <summary>An extent being freed overlaps free space (format §8.1, I44).</summary>
    FreeExtentOverlap,

    /// <summary>A free extent is in only one of the two indexes (format §8.1, I42).</summary>
    FreeExtentIndex,

    /// <summary>A tree's free extents do not add up to its total_len (format §8.1, I43).</summary>
    FreeExtentTotal,

    /// <summary>The head block of an allocator list exceeds its array (format §8.2, I51).</summary>
    ListHeadBounds,

    /// <summary>The count in an allocator list's first block differs from the head's (format §8.2, I52).</summary>
    ListHeadCount,

    /// <summary>A list block that is moved or emptied exceeds its array (format §8.2, I51).</summary>
    TransferListBounds,

    /// <summary>The count of a list being moved or emptied differs from its head's (format §8.2, I52).</summary>
    TransferListCount,

    /// <summary>An item in the leader's trees has the wrong value length for its key (format §13).</summary>
    LeaderItem,

    /// <summary>At leader startup, an item has the wrong length or a key that does not match it
    /// (format §9.1).</summary>
    LeaderItemKey,

    /// <summary>A log merge completion does not have 208 bytes (format §13.2, I81).</summary>
    LogMergeComplete,

    /// <summary>A log merge range does not have 64 bytes (format §13.2, I81).</summary>
    LogMergeRange,

    /// <summary>A srch file item selected for compaction does not have 88 bytes (format §12.2, I76).</summary>
    SrchCoordinatorFile,

    /// <summary>A srch compaction item does not have 584 bytes (format §12.2, I76).</summary>
    SrchCoordinatorCompact,

    /// <summary>A fixed-size item has the wrong value length (format §6.2, §19).</summary>
    ItemValueLength,

    /// <summary>A log trees item that a mount reads has a wrong length (format §9.1).</summary>
    LogTreesValueLength,

    /// <summary>A log trees item's key is not its rid and nr (format §9.1, I84).</summary>
    LogTreesKey,

    /// <summary>A srch file to append to has a height that contradicts its blocks (format §12.1, I70).</summary>
    SrchLogShape,

    /// <summary>A srch file to append to lacks a block inside its count (format §12.1, I71).</summary>
    SrchLogNoBlock,

    /// <summary>The entry_bytes of a srch file's last leaf exceeds its capacity (format §12.1, I72).</summary>
    SrchLogTail,

    /// <summary>A srch file that is read has a height that contradicts its blocks (format §12.1, I70).</summary>
    SrchCursorShape,

    /// <summary>A srch file that is read lacks a block inside its count (format §12.1, I71).</summary>
    SrchCursorNoBlock,

    /// <summary>A srch leaf's entry_bytes exceeds its capacity (format §12.1, I72).</summary>
    SrchLeafLength,

    /// <summary>A srch entry starts or ends outside its leaf's entries (format §12.1, I72).</summary>
    SrchLeafEntry,

    /// <summary>A srch leaf's entries are shorter than its entry_bytes (format §12.1, I72).</summary>
    SrchLeafBytes,

    /// <summary>A compaction's resume offset is not the start of a srch entry (format §12.2).</summary>
    SrchResumeOffset,

    /// <summary>A log trees item to merge does not have 472 bytes (format §9.1, I84).</summary>
    MergeInputLength,

    /// <summary>A srch compaction does not have exactly one phase and 2 to 4 inputs (format §12.2, I77).</summary>
    SrchCompactShape,

    /// <summary>A srch file to delete has a height that contradicts its blocks (format §12.1, I70).</summary>
    SrchDeleteShape,

    /// <summary>A srch file to delete lacks a block inside its count (format §12.1, I71).</summary>
    SrchDeleteNoBlock,

    /// <summary>A srch file item does not have 88 bytes (format §12.2, I76).</summary>
    SrchFileItemLength,

    /// <summary>A log trees item, whose srch file is searched, does not have 472 bytes (format §9.1, I84).</summary>
    SrchLogTreesLength,

    /// <summary>An inode item's size is invalid for the format version (format §10.1, I91).</summary>
    InodeSize,

    /// <summary>A directory entry's value is malformed (format §10.2, I92).</summary>
    DirentShape,

    /// <summary>A symlink's size, parts or final NUL are wrong (format §10.4, I100).</summary>
    SymlinkShape,

    /// <summary>An xattr's parts do not fit its header (format §10.5, I101).</summary>
    XattrShape,

    /// <summary>A data extent is invalid or overlaps its neighbor (format §10.6, I96).</summary>
    ExtentShape,

    /// <summary>An item refers to an inode that does not exist (format §10, I94).</summary>
    MissingInode,
}

/// <summary>Describes detected corruption, with enough detail to name the block and structure in a message.</summary>
/// <param name="Site">The check that failed.</param>
/// <param name="Blkno">The affected block, in units of its size (64 KiB for large blocks), or 0 if none.</param>
/// <param name="Expected">The expected value. Its meaning depends on the site.</param>
/// <param name="Actual">The actual value. Its meaning depends on the site.</param>
public readonly record struct Corruption(CorruptionSite Site, ulong Blkno, ulong Expected = 0, ulong Actual = 0)
{
    /// <summary>True if corruption was detected.</summary>
    public bool IsFound => Site != CorruptionSite.None;

    /// <summary>Returns one human-readable line with the site, the block, and the expected and actual values.</summary>
    public string Describe() => Site == CorruptionSite.None
        ? "no damage"
        : string.Create(
            CultureInfo.InvariantCulture,
            $"{Site} in block {Blkno}: expected 0x{Expected:x} ({Expected}), found 0x{Actual:x} ({Actual})");

    /// <inheritdoc/>
    public override string ToString() => Describe();
}
