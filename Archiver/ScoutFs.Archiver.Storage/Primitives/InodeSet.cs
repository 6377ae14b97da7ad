using System.Collections.Generic;
using System.Linq;
using System.Numerics;
using System.Runtime.InteropServices;

namespace ScoutFs.Archiver.Primitives;

/// <summary>A set of inode numbers in which neighbors take one bit each. Not thread-safe.</summary>
internal sealed class InodeSet
{
    private readonly Dictionary<ulong, ulong> _words = [];

    /// <summary>How many it has.</summary>
    public long Count { get; private set; }

    /// <summary>Adds a number, and returns whether it is new.</summary>
    public bool Add(ulong ino)
    {
        ref ulong word = ref CollectionsMarshal.GetValueRefOrAddDefault(_words, ino / 64, out _);
        ulong bit = 1UL << (int)(ino % 64);
        bool isNew = (word & bit) == 0;
        word |= bit;
        Count += isNew ? 1 : 0;
        return isNew;
    }

    /// <summary>The numbers, ascending.</summary>
    public IEnumerable<ulong> List()
    {
        foreach (ulong index in _words.Keys.Order())
        {
            for (ulong word = _words[index]; word != 0; word &= word - 1)
                yield return (index * 64) + (ulong)BitOperations.TrailingZeroCount(word);
        }
    }
}
