using System;
using System.Collections;
using System.Collections.Generic;
using System.Threading;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Rebuilding;

/// <summary>Decides which inode gets a directory entry that several inodes of a catalogue have.</summary>
/// <remarks>
/// <para>Applications save a file by renaming a new one over it. Until the next cleaning, the catalogue has both inodes
/// under one name. The name belongs to the inode that changed last: gaining a name changes an inode, and the inode that
/// lost the name was recorded earlier.</para>
/// <para>Names that differ only in case are not contested, but noted for <see cref="CaseTwins"/>.</para>
/// <para>Two passes are made, so that only contested names need memory. Not thread-safe, except that
/// <see cref="Holds"/> may be called concurrently.</para>
/// </remarks>
internal sealed class NameConflictResolver
{
    // A bitmap of up to 128 MiB. A hash collision only causes a name to be checked in the second pass.
    private const int BitCount = 1 << 30;
    private const int PageBits = 1 << 15;

    private readonly Dictionary<int, BitArray> _seen = [];
    private readonly Dictionary<ulong, (ulong Seq, ulong Ino)> _contested = [];

    // By the hash of a folded name that was seen more than once: the hash of its first spelling, or 0 before that.
    private readonly Dictionary<ulong, ulong> _spellings = [];
    private readonly HashSet<ulong> _twins = [];
    private readonly HashSet<ulong> _twinDirectories = [];

    /// <summary>Some names were seen more than once.</summary>
    public bool AnyContested => _spellings.Count > 0;

    /// <summary>The directories that have names that differ only in case; valid after the second pass.</summary>
    public IReadOnlySet<ulong> TwinDirectories => _twinDirectories;

    /// <summary>First pass: registers all names of an inode.</summary>
    public void See(InodeRecord record)
    {
        foreach (var link in record.Links)
        {
            ulong hash = FoldedHashOf(link);
            var (page, bit) = Math.DivRem((int)(hash % BitCount), PageBits);
            var bits = _seen.GetValueOrDefault(page) ?? (_seen[page] = new BitArray(PageBits));
            if (bits[bit])
                _spellings[hash] = 0;
            bits[bit] = true;
        }
    }

    /// <summary>The first pass for any number of names: takes <see cref="FoldedHashOf"/> of all, ascending.</summary>
    public void SeeSorted(IEnumerable<ulong> hashes, CancellationToken cancellationToken)
    {
        ulong? last = null;
        foreach (ulong hash in hashes)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (hash == last)
                _spellings[hash] = 0;
            last = hash;
        }
    }

    /// <summary>Second pass: assigns each contested name to the inode that changed last.</summary>
    public void Register(InodeRecord record)
    {
        foreach (var link in record.Links)
        {
            ulong folded = FoldedHashOf(link);
            if (!_spellings.TryGetValue(folded, out ulong first))
                continue;
            ulong hash = HashOf(link);
            if ((record.Seq, record.Ino).CompareTo(_contested.GetValueOrDefault(hash)) > 0)
                _contested[hash] = (record.Seq, record.Ino);
            if (first == 0)
                _spellings[folded] = hash;
            else if (first != hash && _twins.Add(folded))
                _ = _twinDirectories.Add(link.Directory);
        }
    }

    /// <summary>Checks whether an inode still owns one of its recorded names.</summary>
    public bool Holds(InodeRecord record, LinkRecord link) =>
        !_contested.TryGetValue(HashOf(link), out var holder) || holder == (record.Seq, record.Ino);

    /// <summary>Whether the directory of a link also has its name in another case.</summary>
    public bool HasTwin(LinkRecord link) => _twins.Contains(FoldedHashOf(link));

    /// <summary>Gives a contested name to an inode, although another has changed later.</summary>
    public void Assign(InodeRecord record, LinkRecord link) => _contested[HashOf(link)] = (record.Seq, record.Ino);

    /// <summary>Takes a name that has a twin away from all inodes.</summary>
    public void Revoke(LinkRecord link) => _contested[HashOf(link)] = default;

    private static ulong HashOf(LinkRecord link) => HashOf(link.Directory, link.Name);

    /// <summary>A hash of the directory and the name of a link, whatever its case.</summary>
    public static ulong FoldedHashOf(LinkRecord link) =>
        HashOf(link.Directory, NameRules.Fold(RecordText.Decode(link.Name)));

    // FNV-1a. Mix the directory's inode number first, because such numbers differ as little as characters do.
    private static ulong HashOf(ulong directory, string name)
    {
        ulong hash = Spread(14695981039346656037 ^ directory);
        foreach (char letter in name)
            hash = unchecked((hash ^ letter) * 1099511628211);
        return Spread(hash);
    }

    private static ulong Spread(ulong hash)
    {
        hash = unchecked((hash ^ (hash >> 33)) * 0xff51afd7ed558ccd);
        return hash ^ (hash >> 33);
    }
}
