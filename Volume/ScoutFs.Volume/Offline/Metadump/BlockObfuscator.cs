using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Offline.Metadump;

/// <summary>Removes names, hashes of names, symlink targets and xattr values from large blocks.</summary>
/// <remarks>Only bytes whose meaning is known survive: unused space and values of unexpected keys or sizes become
/// zeros. Every block passes through twice, before and after <see cref="AssignAsync"/>; the first result is to be
/// discarded. Not thread-safe.</remarks>
internal sealed class BlockObfuscator
{
    private readonly EntryNames _entries = new();
    private readonly XattrNames _xattrs;
    private readonly SrchFiles _srch;
    private readonly byte[] _original = new byte[FormatConstants.LargeBlockBytes];

    /// <summary>Creates an obfuscator that has seen no blocks.</summary>
    public BlockObfuscator(Prng prng)
    {
        _xattrs = new XattrNames(prng);
        _srch = new SrchFiles(_xattrs);
    }

    /// <summary>Chooses the names, after all blocks have been seen.</summary>
    /// <param name="meta">Metadata device.</param>
    /// <param name="super">Its super block; null if that is corrupt, which loses the srch files.</param>
    /// <param name="cancellationToken">Checked between blocks.</param>
    public async ValueTask AssignAsync(IBlockDevice meta, SuperBlock? super, CancellationToken cancellationToken)
    {
        _entries.Assign();
        _xattrs.Assign();
        if (super is { } valid)
            await _srch.LoadAsync(meta, valid, cancellationToken);
    }

    /// <summary>Rewrites a block whose checksum is valid, apart from the checksum.</summary>
    /// <returns>False if the block must be dropped.</returns>
    public bool TryRewrite(ulong blkno, Span<byte> block)
    {
        switch ((BlockMagic)Disk.Ref<BlockHeader>(block).Magic.Value)
        {
            case BlockMagic.Btree when !BtreeShape.Verify(block).IsFound:
                RewriteBtree(block);
                return true;
            case BlockMagic.AllocList:
                var list = Disk.Ref<AllocListBlock>(block);
                var entries = Disk.Slice<Le64>(block, Disk.SizeOf<AllocListBlock>(), FormatConstants.ListBlockEntries);
                entries[..(int)Math.Min(list.Start, (uint)entries.Length)].Clear();
                entries[(int)Math.Min((long)list.Start.Value + list.Nr.Value, entries.Length)..].Clear();
                return true;
            case BlockMagic.SrchLeaf:
                return _srch.TryRewriteLeaf(blkno, block);
            case BlockMagic.Bloom or BlockMagic.SrchParent:
                return true;
            default:
                return false;
        }
    }

    private static bool Is<T>(ReadOnlySpan<byte> value)
        where T : unmanaged
        => value.Length == Disk.SizeOf<T>();

    private void RewriteBtree(Span<byte> block)
    {
        block.CopyTo(_original);
        ref var header = ref Disk.Ref<BtreeBlockHeader>(block);
        header.Pad = default;
        block[BtreeBlock.OffsetOf(header.NrItems)..].Clear();
        foreach (ref var item in Disk.Slice<BtreeItem>(block, BtreeBlock.OffsetOf(0), header.NrItems))
        {
            if (item.ValLen > 0)
            {
                var value = block.Slice(item.ValOff, item.ValLen);
                _original.AsSpan(item.ValOff, item.ValLen).CopyTo(value);
                if (header.Level == 0 && !TryRewriteValue(item.Key, value))
                    value.Clear();
            }

            RewriteKey(ref item.Key);
        }

        if (header.Level == 0)
            BtreeLeafHash.Rebuild(block);
    }

    // The key of a merge range is its start with another zone. Only file items have an inode number and these types.
    private void RewriteKey(ref ItemKey key)
    {
        if (key.Zone is not (KeyZone.Fs or KeyZone.MergeRange) || key.First == 0UL)
            return;
        if (key.Type == KeyType.Dirent)
            key.Second = _entries.MapHash(key.First, key.Second, key.Third);
        else if (key.Type == KeyType.Xattr)
            key.Second = _xattrs.MapHash(key.Second);
    }

    private bool TryRewriteValue(in ItemKey key, Span<byte> value)
    {
        switch (key.Zone)
        {
            case KeyZone.Fs:
                return TryRewriteFileValue(key, value);
            case KeyZone.Quota:
                return Is<QuotaRuleItem>(value);
            case KeyZone.XattrTotal:
                return Is<XattrTotalItem>(value);
            case KeyZone.MountedClient when Is<MountedClient>(value):
                Disk.Ref<MountedClient>(value).Pad = default;
                return true;
            case KeyZone.LogTrees when Is<LogTrees>(value):
                _srch.Rewrite(ref Disk.Ref<LogTrees>(value).SrchFile);
                return true;
            case KeyZone.Srch when Is<SrchFile>(value):
                _srch.Rewrite(ref Disk.Ref<SrchFile>(value));
                return true;
            case KeyZone.Srch when Is<SrchCompact>(value):
                _srch.Rewrite(ref Disk.Ref<SrchCompact>(value));
                return true;
            default:
                return TryRewriteMergeValue(key, value);
        }
    }

    private bool TryRewriteFileValue(in ItemKey key, Span<byte> value)
    {
        switch (key.Type)
        {
            case KeyType.Inode:
                return value.Length is InodeItem.Version1Bytes or InodeItem.Version2Bytes;
            case KeyType.DataExtent:
                return Is<DataExtentItem>(value);
            case KeyType.Xattr:
                _xattrs.Rewrite(key, value);
                return true;
            case KeyType.Dirent or KeyType.Readdir or KeyType.LinkBackref
                when value.Length - Disk.SizeOf<DirentHeader>() is >= 1 and <= FormatConstants.MaxNameBytes:
                _entries.Rewrite(key.Type == KeyType.LinkBackref ? key.Second : key.First, value);
                return true;
            case KeyType.Symlink:
                foreach (ref byte character in value)
                    character = character is 0 or (byte)'/' ? character : (byte)'x';
                return true;
            default:
                return false;
        }
    }

    private bool TryRewriteMergeValue(in ItemKey key, Span<byte> value)
    {
        switch (key.Zone)
        {
            case KeyZone.MergeStatus when Is<LogMergeStatus>(value):
                RewriteKey(ref Disk.Ref<LogMergeStatus>(value).NextRangeKey);
                return true;
            case KeyZone.MergeRange when Is<LogMergeRange>(value):
                RewriteKey(ref Disk.Ref<LogMergeRange>(value).Start);
                RewriteKey(ref Disk.Ref<LogMergeRange>(value).End);
                return true;
            case KeyZone.MergeRequest when Is<LogMergeRequest>(value):
                RewriteKey(ref Disk.Ref<LogMergeRequest>(value).Start);
                RewriteKey(ref Disk.Ref<LogMergeRequest>(value).End);
                return true;
            case KeyZone.MergeComplete when Is<LogMergeComplete>(value):
                RewriteKey(ref Disk.Ref<LogMergeComplete>(value).Start);
                RewriteKey(ref Disk.Ref<LogMergeComplete>(value).End);
                RewriteKey(ref Disk.Ref<LogMergeComplete>(value).Remain);
                return true;
            case KeyZone.MergeFreeing when Is<LogMergeFreeing>(value):
                RewriteKey(ref Disk.Ref<LogMergeFreeing>(value).Key);
                return true;
            default:
                return false;
        }
    }
}
