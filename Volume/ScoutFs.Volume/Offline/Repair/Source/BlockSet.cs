using System.Collections.Generic;
using System.Numerics;

namespace ScoutFs.Volume.Offline.Repair.Source;

/// <summary>A set of metadata block numbers, one bit each. Numbers beyond the device are ignored.</summary>
internal sealed class BlockSet(ulong totalBlocks)
{
    private readonly ulong[] _words = new ulong[(totalBlocks + 63) / 64];

    /// <summary>Whether a block is in the set.</summary>
    public bool Contains(ulong blkno) => blkno < totalBlocks && ((_words[blkno / 64] >> (int)(blkno % 64)) & 1) != 0;

    /// <summary>Adds a block.</summary>
    public void Add(ulong blkno)
    {
        if (blkno < totalBlocks)
            _words[blkno / 64] |= 1UL << (int)(blkno % 64);
    }

    /// <summary>Adds consecutive blocks.</summary>
    public void Add(ulong first, ulong count)
    {
        for (ulong blkno = first; blkno < totalBlocks && blkno - first < count; blkno++)
        {
            if (blkno % 64 == 0 && count - (blkno - first) >= 64)
            {
                _words[blkno / 64] = ulong.MaxValue;
                blkno += 63;
            }

            Add(blkno);
        }
    }

    /// <summary>The blocks in ascending order.</summary>
    public IEnumerable<ulong> List()
    {
        for (long i = 0; i < _words.LongLength; i++)
        {
            for (ulong rest = _words[i]; rest != 0; rest &= rest - 1)
                yield return ((ulong)i * 64) + (ulong)BitOperations.TrailingZeroCount(rest);
        }
    }
}
