using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Catalogue;

/// <summary>The lines of a catalogue of format 4 that lead from a name or from a shared object to inodes.</summary>
/// <remarks>
/// <para>Their keys follow the inode numbers, so they are written, merged, replicated and checked with the records. In
/// memory an entry is an <see cref="InodeRecord"/> whose <c>Ino</c> is the key and whose <c>Seq</c> is the inode.
/// </para>
/// <para>Keys are hashes. An entry may lead to an inode that does not match, but no match lacks its entry.</para>
/// </remarks>
internal static class IndexEntries
{
    /// <summary>An entry for an object stands for this many inode numbers.</summary>
    public const ulong InodesOfReference = 1024;

    private const ulong Names = 2UL << 62;
    private const ulong References = 3UL << 62;
    private const int NameBits = 24;
    private const ulong NameMask = (1UL << NameBits) - 1;

    /// <summary>The keys of all names in a directory.</summary>
    public static (ulong Low, ulong High) RangeOf(ulong directory)
    {
        ulong low = Names | (directory << (NameBits + 2) >> 2);
        return (low, low | NameMask);
    }

    /// <summary>The key of a stored name, in any case.</summary>
    public static ulong KeyOfName(ulong directory, string name) =>
        RangeOf(directory).Low | (HashOf(NameRules.Fold(name)) >> (64 - NameBits));

    /// <summary>The key of a container, or of an object that another inode than its own names.</summary>
    public static ulong KeyOfObject(string key) => References | (HashOf(key) >> 2);

    /// <summary>The entries for the names of a record. They expire with it.</summary>
    public static IEnumerable<InodeRecord> NamesOf(InodeRecord record) => record.Links.Select(link => new InodeRecord
    {
        Ino = KeyOfName(link.Directory, RecordText.Decode(link.Name)),
        Seq = record.Ino,
        Time = record.Time,
    });

    /// <summary>All entries for some records of a volume, in the order of the catalogue.</summary>
    public static IEnumerable<InodeRecord> Of(ulong fsid, IReadOnlyCollection<InodeRecord> records)
    {
        var live = records.Where(record => record.IsLiveInode);
        var references = live
            .Where(record => record.Copy is { } copy && (copy.IsMember || ArchiveKeys.InoOf(copy.Key) != record.Ino))
            .Select(record => (record.Copy!.Key, First: record.Ino / InodesOfReference * InodesOfReference))
            .Distinct()
            .Where(one => StoreKeys.FsidOf(one.Key) == fsid)
            .Select(one => new InodeRecord { Ino = KeyOfObject(one.Key), Seq = one.First, Time = 0 });
        return Sort(live.SelectMany(NamesOf).Concat(references));
    }

    /// <summary>Orders entries as the catalogue does, without duplicates.</summary>
    public static IEnumerable<InodeRecord> Sort(IEnumerable<InodeRecord> entries) =>
        entries.DistinctBy(entry => entry.Place).OrderBy(entry => entry.Place);

    private static ulong HashOf(string text)
    {
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        _ = SHA256.HashData(MemoryMarshal.AsBytes(text.AsSpan()), hash);
        return BinaryPrimitives.ReadUInt64BigEndian(hash);
    }
}
