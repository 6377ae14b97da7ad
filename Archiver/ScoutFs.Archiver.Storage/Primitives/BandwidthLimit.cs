using System;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Archiver.Primitives;

/// <summary>Limits the average rate of transfers. Thread-safe.</summary>
/// <remarks>Urgent transfers wait only for each other, and delay all others by what they use.</remarks>
internal sealed class BandwidthLimit(ulong bytesPerSecond, TimeProvider time)
{
    // Unused bandwidth is saved up for this long, which also evens out coarse timers.
    private const double BurstSeconds = 0.25;

    private readonly Lock _lock = new();
    private readonly long _start = time.GetTimestamp();

    // Seconds after _start at which the bytes so far are paid for. Guarded by _lock.
    private double _allPaid;
    private double _urgentPaid;

    /// <summary>Bytes to transfer in one step, so that no connection is idle for long.</summary>
    public int StepBytes { get; } = (int)Math.Clamp(bytesPerSecond / 16, 4096, 1 << 20);

    /// <summary>Accounts for bytes, and waits until the rate allows them.</summary>
    public Task PayAsync(long bytes, bool isUrgent, CancellationToken cancellationToken)
    {
        double cost = (double)bytes / bytesPerSecond;
        double wait;
        lock (_lock)
        {
            double now = time.GetElapsedTime(_start).TotalSeconds;
            _allPaid = Math.Max(_allPaid, now - BurstSeconds) + cost;
            if (isUrgent)
                _urgentPaid = Math.Max(_urgentPaid, now - BurstSeconds) + cost;
            wait = (isUrgent ? _urgentPaid : _allPaid) - now;
        }

        return wait > 0 ? Task.Delay(TimeSpan.FromSeconds(wait), time, cancellationToken) : Task.CompletedTask;
    }
}
