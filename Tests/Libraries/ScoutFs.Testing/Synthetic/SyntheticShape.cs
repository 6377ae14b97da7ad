using System;
using System.Collections.Generic;
using System.Globalization;
using System.Text;
using ScoutFs.Volume.Format;

namespace ScoutFs.Testing.Synthetic;

/// <summary>The dimensions of a <see cref="SyntheticVolume"/>, and the names and numbers that follow.</summary>
/// <remarks>
/// The namespace is a complete tree whose nodes are numbered breadth first: node 0 is the root directory, the children
/// of node n start at n * <see cref="Fanout"/> + 1, and all directories precede all files. Even files have one online
/// extent, and odd files one offline extent. Every 16th file also has a totl and a srch xattr.
/// </remarks>
/// <param name="Files">Regular files, 1 to 10^14.</param>
public sealed record SyntheticShape(ulong Files)
{
    /// <summary>Bytes of every entry's name.</summary>
    public const int NameBytes = 14;

    /// <summary>Inodes that share one meta_seq, as if one transaction had created them.</summary>
    public const ulong InodesPerSeq = 1000;

    /// <summary>One in this many files has xattrs, starting with file 0.</summary>
    public const ulong TaggedEvery = 16;

    /// <summary>Consecutive files that share one total. Total n is named 1.0.n.</summary>
    public const ulong FilesPerTotal = 1024;

    /// <summary>The value of each totl xattr.</summary>
    public const ulong TotalValue = 4096;

    /// <summary>4 KiB blocks of an even file.</summary>
    public const ulong OnlineBlocks = 3;

    /// <summary>4 KiB blocks of an odd file.</summary>
    public const ulong OfflineBlocks = 256;

    /// <summary>Entries in each directory but the last, 2 to 10^8. Each costs 4 bytes of memory.</summary>
    public int Fanout { get; init; } = 100;

    /// <summary>How full btree blocks are, 2 to 95. A low value makes a small volume's trees tall.</summary>
    public int FillPercent { get; init; } = 75;

    /// <summary>Free 64 KiB blocks at the end of the metadata device, at least 128.</summary>
    public ulong SpareMetaBlocks { get; init; } = 200_000;

    /// <summary>Free 4 KiB blocks at the end of the data device, at least 64.</summary>
    public ulong SpareDataBlocks { get; init; } = 3_000_000;

    /// <summary>Quorum members.</summary>
    public IReadOnlyList<QuorumSlot> Slots { get; init; } = [new QuorumSlot(0, 0x7f000001, 4000)];

    /// <summary>The name of the srch xattr.</summary>
    public static ReadOnlySpan<byte> SrchName => "scoutfs.srch.tag"u8;

    /// <summary>Directories, including the root.</summary>
    public ulong Directories => Math.Max(1, DivideUp(Files - 1, (ulong)Fanout - 1));

    /// <summary>Directories and files.</summary>
    public ulong Inodes => Directories + Files;

    /// <summary>Files that have xattrs.</summary>
    public ulong TaggedFiles => DivideUp(Files, TaggedEvery);

    /// <summary>Totals.</summary>
    public ulong Totals => DivideUp(Files, FilesPerTotal);

    /// <summary>Items in fs_root.</summary>
    public ulong Items => (2 * Inodes) + (3 * (Inodes - 1)) + (2 * Files) + (2 * TaggedFiles) + Totals;

    /// <summary>A volume whose files are all in the root directory.</summary>
    public static SyntheticShape OneDirectory(int files) => new((ulong)files) { Fanout = Math.Max(2, files) };

    /// <summary>The inode number of a node.</summary>
    public static ulong InoOf(ulong node) =>
        node == 0 ? FormatConstants.RootIno : FormatConstants.FirstFreeIno + node - 1;

    /// <summary>The meta_seq of a node, which is also the data_seq of a file.</summary>
    public static ulong SeqOf(ulong node) => 1 + (node / InodesPerSeq);

    /// <summary>The name of the entry with an index in its directory, such as Entry-00000042.</summary>
    public static byte[] NameOf(int index)
    {
        byte[] name = new byte[NameBytes];
        WriteName(index, name);
        return name;
    }

    /// <summary>Finds a file, numbered from 0.</summary>
    public (ulong Directory, byte[] Name, ulong Ino) Locate(ulong file)
    {
        ulong node = Directories + file;
        var (parent, index) = ParentOf(node);
        return (InoOf(parent), NameOf(index), InoOf(node));
    }

    /// <summary>The path of a file, with a leading slash.</summary>
    public string PathOf(ulong file)
    {
        string path = "";
        for (ulong node = Directories + file; node != 0; node = ParentOf(node).Parent)
            path = "/" + Encoding.ASCII.GetString(NameOf(ParentOf(node).Index)) + path;
        return path;
    }

    internal static ulong DivideUp(ulong count, ulong divisor) => (count + divisor - 1) / divisor;

    internal static void WriteName(int index, Span<byte> name)
    {
        "Entry-"u8.CopyTo(name);
        _ = index.TryFormat(name[6..], out _, "D8", CultureInfo.InvariantCulture);
    }

    internal (ulong Parent, int Index) ParentOf(ulong node)
    {
        var (parent, index) = Math.DivRem(node - 1, (ulong)Fanout);
        return (parent, (int)index);
    }
}
