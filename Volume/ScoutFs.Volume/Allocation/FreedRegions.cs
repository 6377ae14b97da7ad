using System;
using System.Numerics;
using System.Threading;

namespace ScoutFs.Volume.Allocation;

/// <summary>Where on a device blocks were freed that may still take room below it.</summary>
/// <remarks>Some bits for each region of 64 MiB: costs next to nothing, whatever is freed. Any thread.</remarks>
public sealed class FreedRegions
{
    private const long RegionBytes = 64 << 20;

    // Who looks beyond a region's ends, for whole pages of a disk, does so once for each run.
    private const int MaxPerRun = 8;

    private readonly Lock _latch = new();
    private readonly ulong _totalBlocks;

    // Guarded by _latch. Freed since the last turn, before that, and long enough ago.
    private readonly ulong[] _fresh;
    private readonly ulong[] _resting;
    private readonly ulong[] _due;

    // Guarded by _latch. Nothing before this word is due.
    private int _firstDue;

    /// <summary>Creates the map of a device, empty.</summary>
    /// <param name="sizeBytes">Size of the device.</param>
    /// <param name="blockBytes">Unit of its free extents.</param>
    public FreedRegions(long sizeBytes, int blockBytes)
    {
        RegionBlocks = (ulong)(RegionBytes / blockBytes);
        _totalBlocks = (ulong)(sizeBytes / blockBytes);
        int words = (int)((sizeBytes / RegionBytes / 64) + 1);
        _fresh = new ulong[words];
        _resting = new ulong[words];
        _due = new ulong[words];
    }

    /// <summary>Blocks of a region.</summary>
    public ulong RegionBlocks { get; }

    /// <summary>Notes blocks that were freed.</summary>
    public void Add(in FreeExtent extent)
    {
        if (extent.Count == 0 || extent.Start >= _totalBlocks)
            return;
        ulong last = (Math.Min(extent.End, _totalBlocks) - 1) / RegionBlocks;
        lock (_latch)
        {
            for (ulong region = extent.Start / RegionBlocks; region <= last; region++)
                _fresh[region / 64] |= 1UL << (int)(region % 64);
        }
    }

    /// <summary>Notes the whole device.</summary>
    public void AddAll() => Add(new FreeExtent(0, _totalBlocks));

    /// <summary>Ends a period: where nothing was freed in it, what was freed before is due.</summary>
    /// <param name="isLast">Everything is due.</param>
    public void Turn(bool isLast = false)
    {
        lock (_latch)
        {
            for (int i = 0; i < _fresh.Length; i++)
            {
                ulong rested = isLast ? _resting[i] | _fresh[i] : _resting[i] & ~_fresh[i];
                _due[i] |= rested;
                _resting[i] = isLast ? 0 : _fresh[i];
                _fresh[i] = 0;
            }

            _firstDue = 0;
        }
    }

    /// <summary>Takes out regions that are due and lie in a row.</summary>
    /// <param name="region">Their blocks.</param>
    /// <returns>False when none is.</returns>
    public bool TryTake(out FreeExtent region)
    {
        region = default;
        lock (_latch)
        {
            int word = Array.FindIndex(_due, _firstDue, static bits => bits != 0);
            _firstDue = word < 0 ? _due.Length : word;
            if (word < 0)
                return false;
            int bit = BitOperations.TrailingZeroCount(_due[word]);
            int count = Math.Min(BitOperations.TrailingZeroCount(~(_due[word] >> bit)), MaxPerRun);
            _due[word] &= ~(((1UL << count) - 1) << bit);
            ulong start = (((ulong)word * 64) + (ulong)bit) * RegionBlocks;
            region = new FreeExtent(start, Math.Min((ulong)count * RegionBlocks, _totalBlocks - start));
            return true;
        }
    }
}
