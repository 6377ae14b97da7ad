using System;
using System.Collections.Generic;
using System.Numerics;

namespace ScoutFs.Volume.Offline.Check;

/// <summary>Tracks which large blocks have an owner (format §14.1). Uses two bits per block: 32 MiB for 8 TiB of
/// metadata.</summary>
/// <remarks>
/// Up to <see cref="MaxDoubles"/> blocks with a second owner are recorded. Another pass over the same structures, using
/// <see cref="Watch"/>, then identifies all owners of these blocks. Not thread-safe.
/// </remarks>
internal sealed class MetaAccounting
{
    /// <summary>Maximum number of blocks with multiple owners that are recorded.</summary>
    public const int MaxDoubles = 4096;

    private readonly ulong[] _claimed;
    private readonly ulong[] _entered;
    private readonly HashSet<ulong> _doubles = [];
    private readonly HashSet<ulong> _shared = [];
    private Dictionary<ulong, List<string>>? _watched;

    /// <summary>Creates an accounting in which no block has an owner.</summary>
    public MetaAccounting(ulong totalBlocks)
    {
        TotalBlocks = totalBlocks;
        _claimed = new ulong[(totalBlocks + 63) / 64];
        _entered = new ulong[_claimed.Length];
    }

    /// <summary>Blocks of the volume.</summary>
    public ulong TotalBlocks { get; }

    /// <summary>The recorded blocks with multiple owners, excluding those that may be shared.</summary>
    public IReadOnlyCollection<ulong> Doubles => _doubles;

    /// <summary>Number of blocks with multiple owners beyond the recorded ones.</summary>
    public ulong DoublesOmitted { get; private set; }

    /// <summary>Creates an accounting for another pass that records the owners of the given blocks.</summary>
    public static MetaAccounting Watch(ulong totalBlocks, IEnumerable<ulong> blocks)
    {
        var accounting = new MetaAccounting(totalBlocks) { _watched = [] };
        foreach (ulong blkno in blocks)
            accounting._watched[blkno] = [];
        return accounting;
    }

    /// <summary>The owners of the watched blocks.</summary>
    public IReadOnlyDictionary<ulong, List<string>> Places => _watched ?? [];

    /// <summary>Records an owner of a block.</summary>
    /// <returns>False if the block already has an owner or is outside the volume.</returns>
    public bool Claim(ulong blkno, string place)
    {
        if (blkno >= TotalBlocks)
            return false;
        if (_watched is not null && _watched.TryGetValue(blkno, out var places) && places.Count < 8)
            places.Add(place);
        ulong bit = 1UL << (int)(blkno % 64);
        ref ulong word = ref _claimed[blkno / 64];
        if ((word & bit) == 0)
        {
            word |= bit;
            return true;
        }

        Remember(blkno);
        return false;
    }

    /// <summary>
    /// Marks a block as entered. No block is entered twice, so walks terminate even if references form cycles.
    /// </summary>
    /// <returns>False if the block was already entered or is outside the volume.</returns>
    public bool TryEnter(ulong blkno)
    {
        if (blkno >= TotalBlocks || IsEntered(blkno))
            return false;
        _entered[blkno / 64] |= 1UL << (int)(blkno % 64);
        return true;
    }

    /// <summary>True when a walk has entered a block.</summary>
    public bool IsEntered(ulong blkno) =>
        blkno < TotalBlocks && (_entered[blkno / 64] & (1UL << (int)(blkno % 64))) != 0;

    /// <summary>Records an owner of a range of blocks, ignoring any part outside the volume.</summary>
    public void ClaimRange(ulong start, ulong count, string place)
    {
        ulong end = Math.Min(TotalBlocks, start + count < start ? ulong.MaxValue : start + count);
        for (ulong blkno = start; blkno < end;)
        {
            bool isWord = blkno % 64 == 0 && end - blkno >= 64 && _claimed[blkno / 64] == 0 && _watched is null;
            if (isWord)
            {
                _claimed[blkno / 64] = ulong.MaxValue;
                blkno += 64;
            }
            else
            {
                _ = Claim(blkno++, place);
            }
        }
    }

    /// <summary>Allows a block to have two owners (format §14.3). May be called before or after the claims.</summary>
    public void AllowShared(ulong blkno)
    {
        if (_shared.Count < MaxDoubles * 64)
            _ = _shared.Add(blkno);
        _ = _doubles.Remove(blkno);
    }

    /// <summary>Returns true if a block has an owner.</summary>
    public bool IsClaimed(ulong blkno) =>
        blkno < TotalBlocks && (_claimed[blkno / 64] & (1UL << (int)(blkno % 64))) != 0;

    /// <summary>Returns the next range of unowned blocks at or after a block. Count is 0 if there is none.</summary>
    public (ulong Start, ulong Count) NextUnclaimed(ulong from)
    {
        ulong start = Find(from, isClaimed: false);
        return start >= TotalBlocks ? (TotalBlocks, 0) : (start, Find(start, isClaimed: true) - start);
    }

    private ulong Find(ulong from, bool isClaimed)
    {
        for (ulong blkno = from; blkno < TotalBlocks;)
        {
            ulong word = isClaimed ? _claimed[blkno / 64] : ~_claimed[blkno / 64];
            word >>= (int)(blkno % 64);
            if (word != 0)
                return Math.Min(TotalBlocks, blkno + (ulong)BitOperations.TrailingZeroCount(word));
            blkno = (blkno / 64 * 64) + 64;
        }

        return TotalBlocks;
    }

    private void Remember(ulong blkno)
    {
        if (_shared.Contains(blkno))
            return;
        if (_doubles.Count < MaxDoubles)
            _ = _doubles.Add(blkno);
        else
            DoublesOmitted++;
    }
}
