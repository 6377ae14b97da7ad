using System;
using System.Globalization;
using System.Linq;
using System.Text.Unicode;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;
using static ScoutFs.Testing.Synthetic.SyntheticShape;

namespace ScoutFs.Testing.Synthetic;

/// <summary>The formulas for the items of fs_root. Thread-safe.</summary>
internal sealed class SyntheticItems
{
    private const int Vacant = -1;
    private const ulong SlotsPerFile = 5;
    private const int InodeBytes = 56 + InodeItem.Version2Bytes;
    private const int EntryBytes = 56 + 48;

    // Inode, back reference and extent, and a file's share of the xattrs.
    private const int FileBytes = InodeBytes + EntryBytes + 72 + 14;

    private readonly SyntheticShape _shape;
    private readonly FragmentedLayout _data;
    private readonly ulong _directories;
    private readonly ulong _fanout;
    private readonly int[] _hashOrder;
    private readonly int[] _lastHashOrder;

    public SyntheticItems(SyntheticShape shape, FragmentedLayout data)
    {
        _shape = shape;
        _data = data;
        _directories = shape.Directories;
        _fanout = (ulong)shape.Fanout;
        int lastEntries = (int)EntriesOf(_directories - 1);
        _hashOrder = HashOrder((int)EntriesOf(0));
        _lastHashOrder = _directories == 1 ? _hashOrder : [.. _hashOrder.Where(index => index < lastEntries)];
    }

    public ComputedTree Tree()
    {
        int fill = _shape.FillPercent;

        // The root directory's slot for a back reference is vacant, and must not be alone in the last leaf.
        ulong directorySlots = (2 * _directories) + (2 * (_shape.Inodes - 1)) - (_directories == 1 ? 1UL : 0);
        int directorySlotBytes = EntryBytes + ((InodeBytes - EntryBytes) / ((2 * _shape.Fanout) + 2)) + 1;
        return new ComputedTree(
            fill,
            new ItemRun(_shape.Inodes, ItemRun.PerLeaf(56, fill), MetaSeqItem),
            new ItemRun(_shape.Files, ItemRun.PerLeaf(56, fill), DataSeqItem),
            new ItemRun(_shape.Totals, ItemRun.PerLeaf(72, fill), TotalItem),
            new ItemRun(directorySlots, ItemRun.PerLeaf(directorySlotBytes, fill), DirectoryItem),
            new ItemRun(_shape.Files * SlotsPerFile, ItemRun.PerLeaf(FileBytes, fill) * SlotsPerFile, FileItem));
    }

    private static int[] HashOrder(int count)
    {
        int[] order = new int[count];
        ulong[] hashes = new ulong[count];
        Span<byte> name = stackalloc byte[NameBytes];
        for (int index = 0; index < count; index++)
        {
            WriteName(index, name);
            (order[index], hashes[index]) = (index, NameHash.Compute(name));
        }

        Array.Sort(hashes, order);
        for (int first = 0, end = 1; first < count; first = end++)
        {
            while (end < count && hashes[end] == hashes[first])
                end++;
            order.AsSpan(first..end).Sort();
        }

        return order;
    }

    private static int MetaSeqItem(ulong node, out ItemKey key, Span<byte> value)
    {
        key = Keys.MetaSeqIndex(SeqOf(node), InoOf(node));
        return 0;
    }

    private static ref InodeItem Inode(ulong node, uint mode, Span<byte> value)
    {
        var time = new Timespec { Sec = 1_600_000_000 + (long)(node / 10_000) };
        ref var inode = ref Disk.Ref<InodeItem>(value);
        inode = new InodeItem { Mode = mode, Nlink = 1, NextReaddirPos = 2, Version = 1 };
        inode.MetaSeq = inode.DataSeq = SeqOf(node);
        inode.Atime = inode.Ctime = inode.Mtime = inode.Crtime = time;
        return ref inode;
    }

    // The two xattrs of a file, in the order of their name hashes. The srch xattr has ID 0.
    private static int XattrItem(ulong ino, ulong file, bool isSecond, out ItemKey key, Span<byte> value)
    {
        var text = value[Disk.SizeOf<XattrHeader>()..];
        var culture = CultureInfo.InvariantCulture;
        _ = Utf8.TryWrite(text, culture, $"scoutfs.totl.size.1.0.{file / FilesPerTotal}", out int nameBytes);
        int valueBytes = 0;
        bool isTotal = isSecond == XattrName.Hash(text[..nameBytes]) >= XattrName.Hash(SrchName);
        if (isTotal)
        {
            _ = TotalValue.TryFormat(text[nameBytes..], out valueBytes, default, culture);
        }
        else
        {
            SrchName.CopyTo(text);
            nameBytes = SrchName.Length;
        }

        Disk.Ref<XattrHeader>(value) = new XattrHeader { NameLen = (byte)nameBytes, ValLen = (ushort)valueBytes };
        key = Keys.Xattr(ino, XattrName.Hash(text[..nameBytes]), isTotal ? 1UL : 0, 0);
        return Disk.SizeOf<XattrHeader>() + nameBytes + valueBytes;
    }

    private ulong EntriesOf(ulong directory) =>
        Math.Min(_fanout, _directories + _shape.Files - 1 - (directory * _fanout));

    private int DataSeqItem(ulong file, out ItemKey key, Span<byte> value)
    {
        key = Keys.DataSeqIndex(SeqOf(_directories + file), InoOf(_directories + file));
        return 0;
    }

    private int TotalItem(ulong total, out ItemKey key, Span<byte> value)
    {
        ulong count = DivideUp(Math.Min(FilesPerTotal, _shape.Files - (total * FilesPerTotal)), TaggedEvery);
        key = Keys.XattrTotal(1, 0, total);
        Disk.Ref<XattrTotalItem>(value) = new XattrTotalItem { Total = count * TotalValue, Count = count };
        return Disk.SizeOf<XattrTotalItem>();
    }

    // A directory's slots: the inode, the entries by hash, the entries by position, the back reference.
    private int DirectoryItem(ulong slot, out ItemKey key, Span<byte> value)
    {
        var (node, within) = Math.DivRem(slot, (2 * _fanout) + 2);
        ulong ino = InoOf(node);
        ulong entries = EntriesOf(node);
        ulong firstChild = (node * _fanout) + 1;
        if (within == 0)
        {
            key = Keys.Inode(ino);
            ref var inode = ref Inode(node, FileMode.Directory | 0x1ed, value);
            inode.Size = entries * NameBytes;
            inode.NextReaddirPos = 2 + entries;
            inode.Nlink = (uint)(2 + Math.Min(entries, _directories - Math.Min(_directories, firstChild)));
            return InodeItem.Version2Bytes;
        }

        if (within > 2 * entries)
        {
            key = Keys.LinkBackref(ino, 0, 0);
            return node == 0 ? Vacant : BackrefItem(node, out key, value);
        }

        int[] order = node == _directories - 1 ? _lastHashOrder : _hashOrder;
        int index = within <= entries ? order[within - 1] : (int)(within - entries - 1);
        int length = Entry(firstChild + (ulong)index, index, value);
        ref var entry = ref Disk.Ref<DirentHeader>(value);
        key = within <= entries ? Keys.Dirent(ino, entry.Hash, entry.Pos) : Keys.Readdir(ino, entry.Pos);
        return length;
    }

    // A file's slots: the inode, two xattrs, the back reference, the extent.
    private int FileItem(ulong slot, out ItemKey key, Span<byte> value)
    {
        var (file, within) = Math.DivRem(slot, SlotsPerFile);
        ulong node = _directories + file;
        ulong ino = InoOf(node);
        bool isOnline = file % 2 == 0;
        bool isTagged = file % TaggedEvery == 0;
        ulong blocks = isOnline ? OnlineBlocks : OfflineBlocks;
        key = Keys.Inode(ino);
        switch (within)
        {
            case 0:
                ref var inode = ref Inode(node, FileMode.Regular | 0x1a4, value);
                inode.Size = blocks * FormatConstants.SmallBlockBytes;
                inode.DataVersion = 1;
                inode.OnlineBlocks = isOnline ? blocks : 0;
                inode.OfflineBlocks = isOnline ? 0 : blocks;
                inode.NextXattrId = isTagged ? 2UL : 0;
                return InodeItem.Version2Bytes;
            case 1 or 2:
                return isTagged ? XattrItem(ino, file, within == 2, out key, value) : Vacant;
            case 3:
                return BackrefItem(node, out key, value);
            default:
                key = Keys.DataExtent(ino, blocks - 1, blocks);
                Disk.Ref<DataExtentItem>(value) = isOnline
                    ? new DataExtentItem { Blkno = _data.BlknoOf(file / 2 * OnlineBlocks) }
                    : new DataExtentItem { Flags = DataExtentItem.FlagOffline };
                return Disk.SizeOf<DataExtentItem>();
        }
    }

    private int BackrefItem(ulong node, out ItemKey key, Span<byte> value)
    {
        var (parent, index) = _shape.ParentOf(node);
        key = Keys.LinkBackref(InoOf(node), InoOf(parent), 2 + (ulong)index);
        return Entry(node, index, value);
    }

    private int Entry(ulong node, int index, Span<byte> value)
    {
        var name = value.Slice(Disk.SizeOf<DirentHeader>(), NameBytes);
        WriteName(index, name);
        Disk.Ref<DirentHeader>(value) = new DirentHeader
        {
            Ino = InoOf(node),
            Hash = NameHash.Compute(name),
            Pos = 2 + (ulong)index,
            Type = (byte)(node < _directories ? DirentType.Directory : DirentType.Regular),
        };
        return Disk.SizeOf<DirentHeader>() + NameBytes;
    }
}
