using ScoutFs.Volume.Format;

namespace ScoutFs.Volume.Offline.Repair.Source;

/// <summary>The keys from one to another, inclusive.</summary>
/// <param name="First">The least key.</param>
/// <param name="Last">The greatest key.</param>
internal readonly record struct KeyRange(ItemKey First, ItemKey Last)
{
    /// <summary>Every key.</summary>
    public static KeyRange All => new(ItemKey.Min, ItemKey.Max);

    /// <summary>The keys of an inode's items, from one type to another.</summary>
    public static KeyRange OfInode(ulong ino, byte firstType, byte lastType) => new(
        new ItemKey(KeyZone.Fs, ino, firstType),
        new ItemKey(KeyZone.Fs, ino, lastType, ulong.MaxValue, ulong.MaxValue, byte.MaxValue));

    /// <summary>Whether another range is inside this one.</summary>
    public bool Contains(in KeyRange other) => First <= other.First && other.Last <= Last;

    /// <summary>Whether the ranges have a key in common.</summary>
    public bool Overlaps(in KeyRange other) => First <= other.Last && other.First <= Last;
}
