using System;
using System.Threading;
using ScoutFs.Volume.Format;

namespace ScoutFs.Volume.Items;

/// <summary>Recognizes scans among the reads into the item cache: each range starts where an earlier one
/// ended.</summary>
/// <remarks>Thread-safe.</remarks>
public sealed class ScanDetector
{
    private const int MaxScans = 32;
    private const int MinSteps = 2;
    private const int MaxLeaves = 16;

    // Guarded by _mutex.
    private readonly Lock _mutex = new();
    private readonly (ItemKey Next, int StepCount)[] _scans = new (ItemKey, int)[MaxScans];
    private int _clockHand;

    /// <summary>Records a range that was read, and returns how many leaves to read ahead of it.</summary>
    public int OnRead(in ItemKey start, in ItemKey end)
    {
        lock (_mutex)
        {
            foreach (ref var scan in _scans.AsSpan())
            {
                if (scan.Next != start)
                    continue;
                scan = (end.Next(), Math.Min(scan.StepCount + 1, MaxLeaves / 2));
                return scan.StepCount < MinSteps ? 0 : 2 * scan.StepCount;
            }

            _clockHand = (_clockHand + 1) % MaxScans;
            _scans[_clockHand] = (end.Next(), 0);
            return 0;
        }
    }
}
