using System;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Volume.Scrub;

/// <summary>Limits the share of the time that a scrub spends reading and verifying.</summary>
/// <remarks>A scrub has one read in flight and uses one thread, so that share bounds its use of both the device and a
/// CPU. When either is busy, blocks take longer and the scrub slows down. Not thread-safe.</remarks>
/// <param name="time">Clock.</param>
/// <param name="loadPercent">The share, 1..100.</param>
internal sealed class ScrubThrottle(TimeProvider time, int loadPercent)
{
    // Each sleep costs a timer and a wakeup, which are not measured.
    private static readonly TimeSpan MinSleep = TimeSpan.FromMilliseconds(100);

    // A read that hung for minutes must not stop the scrub for hours.
    private static readonly TimeSpan MaxSleep = TimeSpan.FromSeconds(10);

    private long _busySince = time.GetTimestamp();

    /// <summary>Sleeps if the work since the last sleep calls for it.</summary>
    public async ValueTask PaceAsync(CancellationToken cancellationToken)
    {
        var sleep = time.GetElapsedTime(_busySince) * (100 - loadPercent) / loadPercent;
        if (sleep >= MinSleep)
            await SleepAsync(sleep < MaxSleep ? sleep : MaxSleep, cancellationToken);
    }

    /// <summary>Sleeps, which does not count as work.</summary>
    public async ValueTask SleepAsync(TimeSpan sleep, CancellationToken cancellationToken)
    {
        await Task.Delay(sleep, time, cancellationToken);
        _busySince = time.GetTimestamp();
    }
}
