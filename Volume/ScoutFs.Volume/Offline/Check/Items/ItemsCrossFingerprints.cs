using System;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Offline.Check.Items;

/// <summary>Fingerprints of all cross references: eight tables of 32 KiB, whatever the size of the volume.</summary>
internal sealed class ItemsCrossFingerprints : ItemsCrossReferences
{
    // Added to the digest of an item that is invalid by itself, so that its bucket is collected even if the entry's
    // other items match it. Each kind has its own value, so that three identical defects do not cancel out.
    private readonly ulong _direntFault;
    private readonly ulong _readdirFault;
    private readonly ulong _backrefFault;

    /// <summary>Creates an instance with a new random key.</summary>
    public ItemsCrossFingerprints(Prng prng)
        : base(prng)
    {
        _direntFault = prng.NextUInt64();
        _readdirFault = prng.NextUInt64();
        _backrefFault = prng.NextUInt64();
    }

    /// <summary>Compares dirents with readdir items.</summary>
    public MultisetFingerprint Readdirs { get; } = new();

    /// <summary>Compares dirents with back references.</summary>
    public MultisetFingerprint Backrefs { get; } = new();

    /// <summary>Compares the inode index with the index items that inodes require.</summary>
    public MultisetFingerprint Index { get; } = new();

    /// <summary>Compares orphan items with inodes that have no links.</summary>
    public MultisetFingerprint Orphans { get; } = new();

    /// <summary>Compares the xattr index with the xattrs tagged indx.</summary>
    public MultisetFingerprint XattrIndex { get; } = new();

    /// <summary>
    /// Compares totals with the values of xattrs tagged totl. Both sides are sums, so the fingerprint is linear: each
    /// total is multiplied by an odd factor derived from its name. Odd numbers are invertible modulo 2^64, so a
    /// difference in a single total is always detected.
    /// </summary>
    public MultisetFingerprint Totals { get; } = new();

    /// <summary>The same for the counts of totals.</summary>
    public MultisetFingerprint TotalCounts { get; } = new();

    /// <summary>Compares srch entries with the xattrs tagged srch, using XOR.</summary>
    public MultisetFingerprint Srch { get; } = new();

    /// <summary>True if exactly the required items exist.</summary>
    public bool IsZero => Readdirs.IsZero && Backrefs.IsZero && Index.IsZero && Orphans.IsZero && XattrIndex.IsZero
        && Totals.IsZero && TotalCounts.IsZero && Srch.IsZero;

    /// <inheritdoc/>
    public override void EntryItem(
        EntryItemKind kind, in EntryIdentity place, EntryDefects defects, ReadOnlySpan<byte> value)
    {
        ulong entry = EntryDigest(place);
        ulong digest = EntryValueDigest(entry ^ place.Ino, value);
        int bucket = MultisetFingerprint.BucketOf(entry);
        switch (kind)
        {
            case EntryItemKind.Dirent:
                if (defects != EntryDefects.None)
                    digest += _direntFault;
                Readdirs.Add(bucket, digest);
                Backrefs.Add(bucket, digest);
                break;
            case EntryItemKind.Readdir:
                Readdirs.Subtract(bucket, defects == EntryDefects.None ? digest : digest + _readdirFault);
                break;
            default:
                Backrefs.Subtract(bucket, defects == EntryDefects.None ? digest : digest + _backrefFault);
                break;
        }
    }

    /// <inheritdoc/>
    public override void IndexItem(byte type, ulong seq, ulong ino) =>
        Index.Add(InodeBucket(ino), Digest.Of(seq, ino, type));

    /// <inheritdoc/>
    public override void IndexNeed(byte type, ulong seq, ulong ino) =>
        Index.Subtract(InodeBucket(ino), Digest.Of(seq, ino, type));

    /// <inheritdoc/>
    public override void OrphanItem(ulong ino) => Orphans.Add(InodeBucket(ino), Digest.Of(ino));

    /// <inheritdoc/>
    public override void OrphanNeed(ulong ino) => Orphans.Subtract(InodeBucket(ino), Digest.Of(ino));

    /// <inheritdoc/>
    public override void XattrIndexItem(byte major, ulong minor, ulong ino, ulong id)
    {
        ulong digest = Digest.Of(major, minor, ino, id);
        XattrIndex.Add(MultisetFingerprint.BucketOf(digest), digest);
    }

    /// <inheritdoc/>
    public override void XattrIndexNeed(byte major, ulong minor, ulong ino, ulong id)
    {
        ulong digest = Digest.Of(major, minor, ino, id);
        XattrIndex.Subtract(MultisetFingerprint.BucketOf(digest), digest);
    }

    /// <inheritdoc/>
    public override void TotalItem(ulong a, ulong b, ulong c, ulong total, ulong count)
    {
        ulong name = Digest.Of(a, b, c);
        int bucket = MultisetFingerprint.BucketOf(name);
        Totals.Add(bucket, total * (name | 1));
        TotalCounts.Add(bucket, count * (name | 1));
    }

    /// <inheritdoc/>
    public override void TotalNeed(ulong a, ulong b, ulong c, ulong value)
    {
        ulong name = Digest.Of(a, b, c);
        int bucket = MultisetFingerprint.BucketOf(name);
        Totals.Subtract(bucket, value * (name | 1));
        TotalCounts.Subtract(bucket, name | 1);
    }

    /// <inheritdoc/>
    public override void SrchEntry(in SrchEntry entry) => ToggleSrch(entry);

    /// <inheritdoc/>
    public override void SrchNeed(in SrchEntry entry) => ToggleSrch(entry);

    private void ToggleSrch(in SrchEntry entry)
    {
        ulong digest = Digest.Of(entry.Hash, entry.Ino, entry.Id);
        Srch.Toggle(MultisetFingerprint.BucketOf(digest), digest);
    }
}
