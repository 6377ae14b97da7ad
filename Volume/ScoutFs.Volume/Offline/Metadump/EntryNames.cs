using System;
using System.Collections.Generic;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Offline.Metadump;

/// <summary>Invents names for directory entries, so that their hashes are in the same order as the original
/// ones.</summary>
/// <remarks>
/// <para>Keys then keep their places in all trees, and every block can be rewritten on its own. The upper half of a
/// hash consists of bits of the name (format §11.2), so it can be chosen: it counts up within each directory. A new
/// name depends only on that count and on the length.</para>
/// <para>Until <see cref="Assign"/> is called, the methods only record their arguments. Uses 40 bytes per entry, and up
/// to four times as much while recording. Not thread-safe.</para>
/// </remarks>
internal sealed class EntryNames
{
    private readonly List<Entry> _entries = [];
    private int _compactAt = 1 << 16;
    private bool _isAssigned;

    /// <summary>Characters for the parts of invented names that can be chosen freely.</summary>
    public static ReadOnlySpan<byte> Letters => "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"u8;

    /// <summary>Returns the new hash of a key.</summary>
    public ulong MapHash(ulong directory, ulong hash, ulong pos) =>
        Map(new Entry { Directory = directory, Hash = hash, Pos = pos });

    /// <summary>Replaces the name and the hash in the value of any of the three items of an entry.</summary>
    /// <param name="directory">The directory.</param>
    /// <param name="value">A header and a name of 1..255 bytes.</param>
    public void Rewrite(ulong directory, Span<byte> value)
    {
        ref var header = ref Disk.Ref<DirentHeader>(value);
        var name = value[Disk.SizeOf<DirentHeader>()..];
        ulong hash = Map(new Entry
        {
            Directory = directory,
            Hash = header.Hash,
            Pos = header.Pos,
            NameCrc = Crc32C.Compute(name),
            Length = (byte)name.Length,
        });
        if (!_isAssigned)
            return;

        // A wrong hash stays wrong.
        header.Hash = NameHash.Compute(name) == header.Hash ? hash : ~hash;
        Invent((uint)(hash >> 32), name);
    }

    /// <summary>Ends the recording and chooses the names.</summary>
    /// <exception cref="VolumeException">A directory has too many short names.</exception>
    public void Assign()
    {
        Compact();
        var rest = CollectionsMarshal.AsSpan(_entries);
        while (!rest.IsEmpty)
        {
            int count = 1;
            while (count < rest.Length && rest[count].Directory == rest[0].Directory)
                count++;

            // Start with letters, unless the directory needs more room.
            if (!TryAssign(rest[..count], 0x61616161) && !TryAssign(rest[..count], 1))
            {
                throw new VolumeException(
                    FsError.NoSpace,
                    $"Directory inode {rest[0].Directory} uses nearly all names of one or two bytes, so they cannot be "
                    + "replaced. Dump the volume without obfuscation.");
            }

            rest = rest[count..];
        }

        _isAssigned = true;
    }

    [SuppressMessage("Performance", "CA1517", Justification = "The loop writes to the span by reference.")]
    private static bool TryAssign(Span<Entry> entries, ulong next)
    {
        Span<byte> name = stackalloc byte[FormatConstants.MaxNameBytes];
        Entry? last = null;
        foreach (ref var entry in entries)
        {
            if (entry is { Length: 0, Hash: 0 or ulong.MaxValue })
            {
                entry.NewHash = entry.Hash;
            }
            else if (last is { } same && same.Hash == entry.Hash
                && (entry.Length == 0 || (same.Length, same.NameCrc) == (entry.Length, entry.NameCrc)))
            {
                entry.NewHash = same.NewHash;
            }
            else
            {
                next = NextFingerprint(next, entry.Length);
                if (next > uint.MaxValue)
                    return false;
                Invent((uint)next, name[..entry.Length]);
                entry.NewHash = entry.Length == 0 ? next << 32 : NameHash.Compute(name[..entry.Length]);
                last = entry;
                next++;
            }
        }

        return true;
    }

    // The fingerprint of a name of fewer than 8 bytes is its first 4 bytes, which must be valid in a name.
    private static ulong NextFingerprint(ulong min, int length)
    {
        if (length is 0 or >= 8)
            return min;
        int bytes = Math.Min(length, 4);
        int shift = 32 - (8 * bytes);
        ulong prefix = (min + (1UL << shift) - 1) >> shift;
        for (int i = bytes - 1; i >= 0 && prefix << shift <= uint.MaxValue; i--)
        {
            bool isDots = i == 0 && (length, prefix) is (1, '.') or (2, 0x2e2e);
            if (!isDots && (byte)(prefix >> (8 * i)) is not (0 or (byte)'/'))
                continue;
            prefix = ((prefix >> (8 * i)) + 1) << (8 * i);
            i = bytes;
        }

        return prefix << shift;
    }

    private static void Invent(uint fingerprint, Span<byte> name)
    {
        int step = Math.Max(name.Length / 4, 1);
        for (int at = 0, bit = 0; at < name.Length; at++)
        {
            int mask = 0;
            int bits = 0;
            for (; bit < 32 && bit * step / 8 == at; bit++)
            {
                mask |= 0x80 >> (bit * step % 8);
                bits |= (int)((fingerprint >> (31 - bit)) & 1) << (7 - (bit * step % 8));
            }

            // Prefer a letter. Otherwise setting all free bits rules out NUL and the slash.
            name[at] = (byte)(bits | ~mask);
            if (name[at] == '/' && mask != 0xff)
                name[at] = (byte)bits;
            foreach (byte letter in Letters)
            {
                if ((letter & mask) != bits)
                    continue;
                name[at] = letter;
                break;
            }
        }
    }

    private ulong Map(in Entry entry)
    {
        if (_isAssigned)
        {
            int index = CollectionsMarshal.AsSpan(_entries).BinarySearch(entry);
            return index >= 0 ? _entries[index].NewHash : throw MetadataDump.VolumeChanged();
        }

        _entries.Add(entry);
        if (_entries.Count >= _compactAt)
            Compact();
        return entry.Hash;
    }

    // Every entry occurs in three items and in old blocks.
    private void Compact()
    {
        var entries = CollectionsMarshal.AsSpan(_entries);
        entries.Sort();
        int kept = 0;
        foreach (var entry in entries)
        {
            if (kept == 0 || entries[kept - 1].CompareTo(entry) != 0)
                entries[kept++] = entry;
            else if (entries[kept - 1].Length == 0)
                entries[kept - 1] = entry;
        }

        CollectionsMarshal.SetCount(_entries, kept);
        _compactAt = (int)Math.Clamp(2L * kept, _compactAt, Array.MaxLength);
    }

    // Length is 0 if only a key is known: that of a deletion item or a boundary.
    private struct Entry : IComparable<Entry>
    {
        public ulong Directory;
        public ulong Hash;
        public ulong Pos;
        public ulong NewHash;
        public uint NameCrc;
        public byte Length;

        public readonly int CompareTo(Entry other) => Directory != other.Directory
            ? Directory.CompareTo(other.Directory)
            : Hash != other.Hash ? Hash.CompareTo(other.Hash) : Pos.CompareTo(other.Pos);
    }
}
