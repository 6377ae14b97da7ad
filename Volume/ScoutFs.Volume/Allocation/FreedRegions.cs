using System;
using System.Numerics;
using System.Threading;

namespace ScoutFs.Volume.Allocation;

/// <summary>Tracks the regions of a device with freed blocks that may still occupy backing storage.</summary>
/// <remarks>Uses three bits per region, regardless of how much is freed. Regions have 64 MiB, or more on devices above
/// 64 TiB, so that the map starts with at most 384 KiB. Thread-safe.</remarks>
public sealed class FreedRegions
{
    /// <summary>The size of a region in bytes, on all but very large devices.</summary>
    public const long MinRegionBytes = 64 << 20;

    private const long MaxRegions = 1 << 20;

    // Regions are returned in runs, so that the caller scans past the ends (for whole disk pages) only once per run.
    private const int MaxPerRun = 8;

    private readonly Lock _mutex = new();
    private ulong _totalBlocks;

    // Guarded by _mutex. Regions with frees in the current period, with frees in the previous one, and ready to
    // discard.
    private ulong[] _fresh;
    private ulong[] _resting;
    private ulong[] _due;

    // Guarded by _mutex. All words of _due before this index are zero.
    private int _firstDue;

    /// <summary>Creates an empty map for a device.</summary>
    /// <param name="sizeBytes">Size of the device.</param>
    /// <param name="blockBytes">The block size of the device's free extents.</param>
    public FreedRegions(long sizeBytes, int blockBytes)
    {
        long regionBytes = MinRegionBytes;
        while (sizeBytes / regionBytes > MaxRegions)
            regionBytes *= 2;
        RegionBlocks = (ulong)(regionBytes / blockBytes);
        _totalBlocks = (ulong)(sizeBytes / blockBytes);
        int words = (int)((sizeBytes / regionBytes / 64) + 1);
        _fresh = new ulong[words];
        _resting = new ulong[words];
        _due = new ulong[words];
    }

    /// <summary>The number of blocks per region.</summary>
    public ulong RegionBlocks { get; }

    /// <summary>Records that an extent was freed.</summary>
    public void Add(in FreeExtent extent)
    {
        if (extent.Count == 0 || extent.Start >= _totalBlocks)
            return;
        ulong last = (Math.Min(extent.End, _totalBlocks) - 1) / RegionBlocks;
        lock (_mutex)
        {
            for (ulong region = extent.Start / RegionBlocks; region <= last; region++)
                _fresh[region / 64] |= 1UL << (int)(region % 64);
        }
    }

    /// <summary>Adds regions of the same size for a device that has grown.</summary>
    public void Grow(ulong totalBlocks)
    {
        lock (_mutex)
        {
            _totalBlocks = Math.Max(_totalBlocks, totalBlocks);
            int words = (int)((_totalBlocks / RegionBlocks / 64) + 1);
            Array.Resize(ref _fresh, words);
            Array.Resize(ref _resting, words);
            Array.Resize(ref _due, words);
        }
    }

    /// <summary>Marks every region of the device.</summary>
    public void AddAll() => Add(new FreeExtent(0, _totalBlocks));

    /// <summary>Ends a period. Regions with frees in the previous period and none in this one become due for
    /// discard.</summary>
    /// <param name="isLast">True to make all marked regions due.</param>
    public void Turn(bool isLast = false)
    {
        lock (_mutex)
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

    /// <summary>Removes and returns a run of consecutive regions that are due.</summary>
    /// <param name="region">The blocks that the run covers.</param>
    /// <returns>False if no region is due.</returns>
    public bool TryTake(out FreeExtent region)
    {
        region = default;
        lock (_mutex)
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
