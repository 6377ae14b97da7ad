using System;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Offline.Check.Items;

/// <summary>The three items that each directory entry has, with an identical value (format §10.2).</summary>
internal enum EntryItemKind : byte
{
    /// <summary>Keyed by directory and name hash.</summary>
    Dirent,

    /// <summary>Keyed by directory and position.</summary>
    Readdir,

    /// <summary>Keyed by the target inode.</summary>
    Backref,
}

/// <summary>Defects of a single directory entry item, independent of the other two.</summary>
[Flags]
internal enum EntryDefects : byte
{
    /// <summary>Nothing.</summary>
    None = 0,

    /// <summary>The value is too short or too long to parse. This has already been reported.</summary>
    ValueLength = 1,

    /// <summary>The hash in the key differs from the hash in the value.</summary>
    KeyHash = 2,

    /// <summary>The position in the key differs from the position in the value.</summary>
    KeyPos = 4,

    /// <summary>A part of the key that must be 0 is not.</summary>
    KeyRest = 8,

    /// <summary>The hash in the value is not the hash of the name.</summary>
    NameHash = 16,

    /// <summary>The position is one of the reserved values 0, 1 and 2^64-1.</summary>
    PosRange = 32,

    /// <summary>The name is invalid.</summary>
    NameNotAllowed = 64,
}

/// <summary>Identifies the directory entry that an item belongs to.</summary>
/// <param name="Dir">The directory, from the key.</param>
/// <param name="Pos">The position in the directory, from the key.</param>
/// <param name="Ino">The target inode: from the key for back references, otherwise from the value.</param>
/// <param name="KeyHash">The hash in a dirent's key, else 0.</param>
internal readonly record struct EntryIdentity(ulong Dir, ulong Pos, ulong Ino, ulong KeyHash = 0);

/// <summary>
/// Receives both sides of every cross-reference: the items that exist, and the items that other items require. In a
/// consistent volume both sides are equal, regardless of order.
/// </summary>
/// <remarks>
/// The first pass only computes fingerprints (<see cref="ItemsCrossFingerprints"/>). If they differ, another pass
/// collects the mismatched buckets (<see cref="ItemsCrossDifferences"/>). Both use the same key and therefore the same
/// buckets.
/// </remarks>
internal abstract class ItemsCrossReferences
{
    private readonly KeyedDigest _digest;

    /// <summary>Creates an instance with a new random key.</summary>
    protected ItemsCrossReferences(Prng prng) => _digest = new KeyedDigest(prng);

    /// <summary>Creates an instance that shares the key of another.</summary>
    protected ItemsCrossReferences(ItemsCrossReferences other) => _digest = other._digest;

    /// <summary>Computes digests with the shared key.</summary>
    protected ref readonly KeyedDigest Digest => ref _digest;

    /// <summary>Records one of the three items of a directory entry.</summary>
    /// <param name="kind">Which one.</param>
    /// <param name="place">The entry that it belongs to.</param>
    /// <param name="defects">Defects of the item itself.</param>
    /// <param name="value">Its value.</param>
    public abstract void EntryItem(
        EntryItemKind kind, in EntryIdentity place, EntryDefects defects, ReadOnlySpan<byte> value);

    /// <summary>Records an existing inode index item.</summary>
    public abstract void IndexItem(byte type, ulong seq, ulong ino);

    /// <summary>An inode needs an item in the inode index.</summary>
    public abstract void IndexNeed(byte type, ulong seq, ulong ino);

    /// <summary>Records an existing orphan item.</summary>
    public abstract void OrphanItem(ulong ino);

    /// <summary>An inode has no links and needs an orphan item.</summary>
    public abstract void OrphanNeed(ulong ino);

    /// <summary>Records an existing xattr index item.</summary>
    public abstract void XattrIndexItem(byte major, ulong minor, ulong ino, ulong id);

    /// <summary>An xattr tagged indx needs an item.</summary>
    public abstract void XattrIndexNeed(byte major, ulong minor, ulong ino, ulong id);

    /// <summary>Records an existing total.</summary>
    public abstract void TotalItem(ulong a, ulong b, ulong c, ulong total, ulong count);

    /// <summary>An xattr tagged totl is part of a total.</summary>
    public abstract void TotalNeed(ulong a, ulong b, ulong c, ulong value);

    /// <summary>Records an existing srch entry. Pairs of equal entries cancel out.</summary>
    public abstract void SrchEntry(in SrchEntry entry);

    /// <summary>An xattr tagged srch needs an entry.</summary>
    public abstract void SrchNeed(in SrchEntry entry);

    /// <summary>Returns the bucket for all items of one directory entry.</summary>
    protected int EntryBucket(in EntryIdentity place) => MultisetFingerprint.BucketOf(EntryDigest(place));

    /// <summary>Returns the digest of an entry's directory and position.</summary>
    protected ulong EntryDigest(in EntryIdentity place) => _digest.Of(place.Dir, place.Pos);

    /// <summary>Returns the digest of an entry item's value, excluding its unused bytes.</summary>
    protected ulong EntryValueDigest(ulong seed, ReadOnlySpan<byte> value)
    {
        const int usedBytes = 24;
        int headerBytes = Disk.SizeOf<DirentHeader>();
        return value.Length <= headerBytes
            ? _digest.Of(seed, value)
            : _digest.Of(_digest.Of(seed ^ value[usedBytes], value[..usedBytes]), value[headerBytes..]);
    }

    /// <summary>Bucket for the index and orphan items of one inode.</summary>
    protected int InodeBucket(ulong ino) => MultisetFingerprint.BucketOf(_digest.Of(ino));
}
