using System;
using System.Collections.Generic;
using System.Linq;

namespace ScoutFs.Archiver.Format;

/// <summary>The keys of a catalogue that a reader wants: inode numbers, or keys of
/// <c>IndexEntries</c>.
/// Immutable.</summary>
internal sealed class KeyRanges
{
    /// <summary>The greatest key that is an inode number.</summary>
    public const ulong LastIno = long.MaxValue;

    // Disjoint inclusive ranges, ascending.
    private readonly List<ulong> _lows = [];
    private readonly List<ulong> _highs = [];

    /// <summary>Creates the union of inclusive ranges.</summary>
    public KeyRanges(IEnumerable<(ulong Low, ulong High)> ranges)
    {
        foreach (var (low, high) in ranges.Where(range => range.Low <= range.High).Order())
        {
            if (_highs.Count > 0 && (low <= _highs[^1] || low - 1 == _highs[^1]))
            {
                _highs[^1] = Math.Max(_highs[^1], high);
                continue;
            }

            _lows.Add(low);
            _highs.Add(high);
        }
    }

    /// <summary>No key.</summary>
    public static KeyRanges None { get; } = new([]);

    /// <summary>All inode numbers.</summary>
    public static KeyRanges Inodes { get; } = Between(0, LastIno);

    /// <summary>All keys.</summary>
    public static KeyRanges All { get; } = Between(0, ulong.MaxValue);

    /// <summary>One inclusive range.</summary>
    public static KeyRanges Between(ulong low, ulong high) => new([(low, high)]);

    /// <summary>Single keys.</summary>
    public static KeyRanges Of(IEnumerable<ulong> keys) => new(keys.Select(key => (key, key)));

    /// <summary>The keys of both.</summary>
    public KeyRanges Union(KeyRanges other) => new(_lows.Zip(_highs).Concat(other._lows.Zip(other._highs)));

    /// <summary>Whether a key is wanted.</summary>
    public bool Contains(ulong key) => Overlaps(key, key);

    /// <summary>Whether any key of an inclusive range is wanted.</summary>
    public bool Overlaps(ulong low, ulong high) => FirstFrom(low) is var i && i < _lows.Count && _lows[i] <= high;

    /// <summary>Whether all keys of an inclusive range are wanted.</summary>
    public bool Covers(ulong low, ulong high) => FirstFrom(high) is var i && i < _lows.Count && _lows[i] <= low;

    // The first range that does not end before a key.
    private int FirstFrom(ulong key) => _highs.BinarySearch(key) is var i && i < 0 ? ~i : i;
}
