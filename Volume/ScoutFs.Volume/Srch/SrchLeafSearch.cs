using System;
using ScoutFs.Volume.Format;

namespace ScoutFs.Volume.Srch;

/// <summary>Chooses which leaves of a sorted srch file to read, to find the one in which a range starts.</summary>
/// <remarks>
/// Parent blocks have no keys, so each probe reads a leaf. The search extrapolates the next probe from the density of
/// the last one's entries, and bisects if that points outside the remaining leaves. Evenly spread entries take two or
/// three probes, and no file takes over <see cref="MaxGuesses"/> more than a binary search. The default value is a
/// finished search. Not thread-safe; allocates nothing.
/// </remarks>
internal struct SrchLeafSearch
{
    /// <summary>Extrapolated probes after which the search only bisects.</summary>
    public const int MaxGuesses = 8;

    private readonly SrchEntry _start;

    // The leaves before Low end before the start, and those from _high on do not. Those from _middle up to Probe are
    // empty.
    private ulong _high;
    private ulong _middle;
    private int _guesses;

    /// <summary>Starts a search.</summary>
    /// <param name="leaves">The number of leaves in the file.</param>
    /// <param name="start">The first entry of the range.</param>
    public SrchLeafSearch(ulong leaves, in SrchEntry start)
    {
        _start = start;
        _high = leaves;
        Bisect();
    }

    /// <summary>Whether <see cref="Low"/> is the result.</summary>
    public readonly bool IsDone => Low >= _high;

    /// <summary>The first leaf that may have an entry of the range; the number of leaves if none does.</summary>
    public ulong Low { get; private set; }

    /// <summary>The leaf to read next, unless the search is done.</summary>
    public ulong Probe { get; private set; }

    /// <summary>Continues after <see cref="Probe"/> turned out to have no entries, and therefore no bounds.</summary>
    public void SkipEmpty()
    {
        if (++Probe < _high)
            return;
        _high = _middle;
        Bisect();
    }

    /// <summary>Continues after <see cref="Probe"/> was read.</summary>
    /// <param name="first">Its first entry.</param>
    /// <param name="last">Its upper bound, which exceeds its last entry if a pair was canceled.</param>
    /// <param name="entries">Its number of entries, at least 1.</param>
    public void Narrow(in SrchEntry first, in SrchEntry last, uint entries)
    {
        ulong probe = Probe;
        if (SrchEntry.Compare(last, _start) < 0)
            Low = probe + 1;
        else if (SrchEntry.Compare(first, _start) < 0)
            Low = _high = probe;
        else
            _high = _middle;
        Bisect();

        // A leaf with a single position gives an infinite distance or NaN, which fails the comparisons.
        double distance = Math.Floor(Distance(first, _start) / Distance(first, last) * (entries - 1) / entries);
        double guess = probe + (Low > probe ? Math.Max(distance, 1) : Math.Min(distance, -1));
        if (_guesses < MaxGuesses && entries > 1 && guess >= Low && guess < _high)
        {
            _guesses++;
            Probe = _middle = Math.Clamp((ulong)guess, Low, _high - 1);
        }
    }

    private static double Distance(in SrchEntry from, in SrchEntry to)
    {
        var one = new UInt128(from.Hash, from.Ino);
        var other = new UInt128(to.Hash, to.Ino);
        return other >= one ? (double)(other - one) : -(double)(one - other);
    }

    private void Bisect() => Probe = _middle = Low + ((_high - Low) / 2);
}
