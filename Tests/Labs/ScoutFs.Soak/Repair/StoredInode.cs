using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Forest;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Soak.Repair;

/// <summary>Everything that a consistent volume stores about one inode, in a form that two volumes can be compared
/// by.</summary>
internal sealed class StoredInode
{
    private readonly List<byte> _xattr = [];

    /// <summary>The inode item.</summary>
    public InodeItem Item { get; private set; }

    /// <summary>The extents, with adjacent ones merged.</summary>
    public List<(ulong Start, ulong Count, ulong Blkno, byte Flags)> Extents { get; } = [];

    /// <summary>The xattrs by name, as Latin-1.</summary>
    public Dictionary<string, string> Xattrs { get; } = [];

    /// <summary>The hard links to it.</summary>
    public HashSet<(ulong Directory, string Name)> Links { get; } = [];

    /// <summary>The entries of a directory.</summary>
    public HashSet<(string Name, ulong Ino)> Entries { get; } = [];

    /// <summary>The target of a symlink.</summary>
    public string Target { get; private set; } = "";

    /// <summary>The type bits of the mode.</summary>
    public uint Type => Item.Mode & FileMode.TypeMask;

    /// <summary>Reads all inodes of a volume.</summary>
    public static async Task<Dictionary<ulong, StoredInode>> ReadAllAsync(IBlockDevice meta)
    {
        var inodes = new Dictionary<ulong, StoredInode>();
        using var volume = await OfflineVolume.OpenAsync(meta, null, 2 << 20, CancellationToken.None);
        using var cursor = new ForestCursor(volume.Cache, volume.Roots);
        var status = await cursor.SeekAsync(Keys.Inode(0), ItemKey.Max, CancellationToken.None);
        for (; status == BtreeStatus.Found; status = await cursor.MoveNextAsync(CancellationToken.None))
        {
            if (cursor.Key.Type == KeyType.Inode)
                inodes[cursor.Key.First] = new StoredInode();
            inodes[cursor.Key.First].Add(cursor.Key, cursor.Value);
        }

        Invariant.Require(status == BtreeStatus.End);
        return inodes;
    }

    /// <summary>The data blocks that can be read: logical and physical block numbers.</summary>
    public IEnumerable<(ulong Block, ulong Blkno)> WrittenBlocks() => Extents
        .Where(static extent => extent is { Blkno: not 0, Flags: 0 })
        .SelectMany(static extent =>
            Enumerable.Range(0, (int)extent.Count).Select(i => (extent.Start + (ulong)i, extent.Blkno + (ulong)i)));

    /// <summary>Whether reads return the same bytes, given the same data device.</summary>
    public bool HasDataOf(StoredInode other) => Type == other.Type && Target == other.Target
        && (Type == FileMode.Directory || Item.Size == other.Item.Size) && Readable.SequenceEqual(other.Readable);

    /// <summary>Whether it has all data, attributes and xattrs of another version, and perhaps more.</summary>
    public bool Includes(StoredInode other) => HasAttributesOf(other) && !other.Xattrs.Except(Xattrs).Any()
        && (HasDataOf(other)
            || (Item.Size == other.Item.Size && Target == other.Target && Item.OfflineBlocks >= other.Item.OfflineBlocks
                && !other.WrittenBlocks().Except(WrittenBlocks()).Any()));

    /// <summary>Whether the xattrs are the same, apart from one name.</summary>
    public bool HasXattrsOf(StoredInode other, string? except = null) =>
        Xattrs.Where(xattr => xattr.Key != except).ToHashSet()
            .SetEquals(other.Xattrs.Where(xattr => xattr.Key != except));

    /// <summary>Whether the inode items are the same, byte for byte.</summary>
    public bool HasItemOf(StoredInode other)
    {
        var (own, others) = (Item, other.Item);
        return Disk.Bytes(in own).SequenceEqual(Disk.Bytes(in others));
    }

    /// <summary>Whether the attributes that applications set are the same.</summary>
    public bool HasAttributesOf(StoredInode other) => Attributes == other.Attributes;

    /// <inheritdoc/>
    public override string ToString()
    {
        var links = Links.Select(static link => (link.Directory, Start(link.Name)));
        var xattrs = Xattrs.Select(static xattr => (xattr.Key, xattr.Value.Length, Start(xattr.Value)));
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{Attributes}, size {Item.Size.Value}, seqs {Item.MetaSeq.Value}/{Item.DataSeq.Value}, data_version "
            + $"{Item.DataVersion.Value}, {Entries.Count} entries, links {string.Join(' ', links.Take(8))}, xattrs "
            + $"{string.Join(' ', xattrs.Take(8))}, extents {string.Join(' ', Extents.Take(8))}");

        static string Start(string text) =>
            NameText.Printable(Encoding.Latin1.GetBytes(text[..Math.Min(12, text.Length)]));
    }

    // Preallocated blocks read as zeros, like holes.
    private IEnumerable<(ulong, ulong, ulong, byte)> Readable =>
        Extents.Where(static extent => extent.Flags != DataExtentItem.FlagUnwritten);

    private (uint, uint, uint, uint, ulong, long) Attributes =>
        (Item.Mode, Item.Uid, Item.Gid, Item.Rdev, Item.Proj, Item.Crtime.Sec);

    private static string NameOf(ReadOnlySpan<byte> dirent) =>
        Encoding.Latin1.GetString(dirent[Disk.SizeOf<DirentHeader>()..]);

    private void Add(in ItemKey key, ReadOnlySpan<byte> value)
    {
        switch (key.Type)
        {
            case KeyType.Inode:
                var item = default(InodeItem);
                value.CopyTo(Disk.MutableBytes(ref item));
                Item = item;
                break;
            case KeyType.Xattr:
                AddXattrPart(value);
                break;
            case KeyType.Readdir:
                _ = Entries.Add((NameOf(value), Disk.Ref<DirentHeader>(value).Ino));
                break;
            case KeyType.LinkBackref:
                _ = Links.Add((key.Second, NameOf(value)));
                break;
            case KeyType.Symlink:
                Target += Encoding.Latin1.GetString(value);
                break;
            case KeyType.DataExtent:
                var extent = Disk.Ref<DataExtentItem>(value);
                AddExtent(key.Second - key.Third + 1, key.Third, extent.Blkno, extent.Flags);
                break;
        }
    }

    private void AddXattrPart(ReadOnlySpan<byte> part)
    {
        _xattr.AddRange(part);
        int nameEnd = Disk.SizeOf<XattrHeader>() + _xattr[2];
        if (_xattr.Count < nameEnd + _xattr[0] + (_xattr[1] << 8))
            return;
        string whole = Encoding.Latin1.GetString([.. _xattr]);
        Xattrs[whole[Disk.SizeOf<XattrHeader>()..nameEnd]] = whole[nameEnd..];
        _xattr.Clear();
    }

    private void AddExtent(ulong start, ulong count, ulong blkno, byte flags)
    {
        if (Extents is [.., var last] && last.Start + last.Count == start && last.Flags == flags
            && blkno == (last.Blkno == 0 ? 0 : last.Blkno + last.Count))
        {
            Extents[^1] = last with { Count = last.Count + count };
        }
        else
        {
            Extents.Add((start, count, blkno, flags));
        }
    }
}
