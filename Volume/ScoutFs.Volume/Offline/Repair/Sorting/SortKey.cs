using System;
using System.Runtime.CompilerServices;
using ScoutFs.Volume.Format;

namespace ScoutFs.Volume.Offline.Repair.Sorting;

/// <summary>An item key packed into four words that compare in order, followed by a 32-bit tag.</summary>
internal readonly record struct SortKey : IComparable<SortKey>
{
    /// <summary>The size in bytes.</summary>
    public const int Bytes = 32;

    private readonly ulong _word0;
    private readonly ulong _word1;
    private readonly ulong _word2;
    private readonly ulong _word3;

    /// <summary>Packs a key.</summary>
    public SortKey(in ItemKey key, int tag)
    {
        ulong first = key.First;
        ulong second = key.Second;
        ulong third = key.Third;
        _word0 = ((ulong)key.Zone << 56) | (first >> 8);
        _word1 = (first << 56) | ((ulong)key.Type << 48) | (second >> 16);
        _word2 = (second << 48) | (third >> 16);
        _word3 = (third << 48) | ((ulong)key.Fourth << 40) | (uint)tag;
    }

    /// <summary>Copies a key with another tag.</summary>
    public SortKey(in SortKey key, int tag)
    {
        this = key;
        _word3 = (_word3 & ~(ulong)uint.MaxValue) | (uint)tag;
    }

    /// <summary>A number that is not negative. It orders equal keys.</summary>
    public int Tag => (int)_word3;

    /// <summary>Unpacks the key.</summary>
    public ItemKey ToKey() => new(
        (byte)(_word0 >> 56),
        (_word0 << 8) | (_word1 >> 56),
        (byte)(_word1 >> 48),
        (_word1 << 16) | (_word2 >> 48),
        (_word2 << 16) | (_word3 >> 48),
        (byte)(_word3 >> 40));

    /// <summary>Whether this sorts before another.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool IsBefore(in SortKey other) =>
        _word0 != other._word0 ? _word0 < other._word0
        : _word1 != other._word1 ? _word1 < other._word1
        : _word2 != other._word2 ? _word2 < other._word2
        : _word3 < other._word3;

    /// <inheritdoc/>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int CompareTo(SortKey other) => IsBefore(other) ? -1 : other.IsBefore(this) ? 1 : 0;
}
