using System.Collections;
using System.Collections.Generic;
using ScoutFs.Archiver.Catalogue;

namespace ScoutFs.Archiver.Rebuilding;

/// <summary>Decides which inode gets a directory entry that several inodes of a catalogue claim.</summary>
/// <remarks>
/// <para>Applications save a file by renaming a new one over it. Until the next cleaning, the catalogue has both inodes
/// under one name. The name belongs to the inode that changed last: gaining a name changes an inode, and the inode that
/// lost the name was recorded earlier.</para>
/// <para>Two passes are made, so that only contested names need memory. Not thread-safe, except that
/// <see cref="Holds"/> may be called concurrently.</para>
/// </remarks>
internal sealed class NameConflictResolver
{
    // A 128 MiB bitmap. A hash collision only causes a name to be checked in the second pass.
    private const int BitCount = 1 << 30;

    private readonly BitArray _seen = new(BitCount);
    private readonly Dictionary<ulong, (ulong Seq, ulong Ino)> _contested = [];

    /// <summary>Some names were seen more than once.</summary>
    public bool AnyContested => _contested.Count > 0;

    /// <summary>First pass: registers all names of an inode.</summary>
    public void See(InodeRecord record)
    {
        foreach (var link in record.Links)
        {
            ulong hash = HashOf(link);
            int bit = (int)(hash % BitCount);
            if (_seen[bit])
                _contested[hash] = default;
            _seen[bit] = true;
        }
    }

    /// <summary>Second pass: assigns each contested name to the inode that changed last.</summary>
    public void Claim(InodeRecord record)
    {
        foreach (var link in record.Links)
        {
            ulong hash = HashOf(link);
            if (_contested.TryGetValue(hash, out var holder) && (record.Seq, record.Ino).CompareTo(holder) > 0)
                _contested[hash] = (record.Seq, record.Ino);
        }
    }

    /// <summary>Checks whether an inode still owns one of its recorded names.</summary>
    public bool Holds(InodeRecord record, LinkRecord link) =>
        !_contested.TryGetValue(HashOf(link), out var holder) || holder == (record.Seq, record.Ino);

    // FNV-1a. Mix the directory's inode number first, because such numbers differ as little as characters do.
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
