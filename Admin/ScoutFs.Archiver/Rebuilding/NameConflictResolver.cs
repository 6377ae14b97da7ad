using System.Collections;
using System.Collections.Generic;
using ScoutFs.Archiver.Catalogue;

namespace ScoutFs.Archiver.Rebuilding;

/// <summary>Who has a name that several inodes of a catalogue claim.</summary>
/// <remarks>
/// <para>Programs save a file by renaming a new one over it. Until the next cleaning the catalogue has both under one
/// name. It belongs to the inode that was changed last: whoever gets a name changes by that, and whoever has lost it
/// was recorded with it before.</para>
/// <para>Names are seen twice, so that memory is needed only for those that are contested. One thread at a time; what
/// <see cref="Holds"/> asks may be asked by any number.</para>
/// </remarks>
internal sealed class NameConflictResolver
{
    // 128 MiB; names that share a bit by chance are looked at once more, nothing else.
    private const int CountBits = 1 << 30;

    private readonly BitArray _seen = new(CountBits);
    private readonly Dictionary<ulong, (ulong Seq, ulong Ino)> _contested = [];

    /// <summary>Some names were seen more than once.</summary>
    public bool AnyContested => _contested.Count > 0;

    /// <summary>The first time: sees all names of an inode.</summary>
    public void See(InodeRecord record)
    {
        foreach (var link in record.Links)
        {
            ulong hash = HashOf(link);
            int bit = (int)(hash % CountBits);
            if (_seen[bit])
                _contested[hash] = default;
            _seen[bit] = true;
        }
    }

    /// <summary>The second time: notes who changed last.</summary>
    public void Claim(InodeRecord record)
    {
        foreach (var link in record.Links)
        {
            ulong hash = HashOf(link);
            if (_contested.TryGetValue(hash, out var holder) && (record.Seq, record.Ino).CompareTo(holder) > 0)
                _contested[hash] = (record.Seq, record.Ino);
        }
    }

    /// <summary>Whether an inode has one of its names, or another one has it by now.</summary>
    public bool Holds(InodeRecord record, LinkRecord link) =>
        !_contested.TryGetValue(HashOf(link), out var holder) || holder == (record.Seq, record.Ino);

    // FNV-1a. The directory is spread over all bits first: numbers of directories differ as little as letters do.
    private static ulong HashOf(LinkRecord link)
    {
        ulong hash = Spread(14695981039346656037 ^ link.Directory);
        foreach (char letter in link.Name)
            hash = unchecked((hash ^ letter) * 1099511628211);
        return Spread(hash);
    }

    private static ulong Spread(ulong hash)
    {
        hash = unchecked((hash ^ (hash >> 33)) * 0xff51afd7ed558ccd);
        return hash ^ (hash >> 33);
    }
}
