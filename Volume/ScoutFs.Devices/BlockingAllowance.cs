using System;
using System.Threading;
using ScoutFs.Platform.Processes;

namespace ScoutFs.Devices;

/// <summary>Lets an <see cref="EventLoopThread"/> block in a device request only while such requests are about as quick
/// as handing them to another thread. Other threads may always block.</summary>
/// <remarks>Thread-safe.</remarks>
/// <param name="time">Clock.</param>
internal sealed class BlockingAllowance(TimeProvider time)
{
    // After slow requests, the next blocking one comes so much later that the thread waits for 0.1% of the time.
    private const int PauseFactor = 1000;
    private const int MaxPauseSeconds = 60;

    // 800 MB/s.
    private const int BytesPerTick = 80;

    private static readonly TimeSpan Quick = TimeSpan.FromMicroseconds(250);

    private long _pausedUntil = long.MinValue;
    private volatile bool _wasSlow;

    /// <summary>Whether the calling thread may block. If so, it calls <see cref="End"/> after the request.</summary>
    public bool TryBegin(out long start)
    {
        start = EventLoopThread.IsCurrent ? time.GetTimestamp() : long.MaxValue;
        return start >= Volatile.Read(ref _pausedUntil);
    }

    /// <summary>Records a request. A single slow one may only have been preempted, and changes nothing.</summary>
    public void End(long start, int bytes)
    {
        if (!EventLoopThread.IsCurrent)
            return;
        long now = time.GetTimestamp();
        bool isSlow = time.GetElapsedTime(start, now) > Quick + TimeSpan.FromTicks(bytes / BytesPerTick);
        if (isSlow && _wasSlow)
        {
            long pause = Math.Min((now - start) * PauseFactor, MaxPauseSeconds * time.TimestampFrequency);
            Volatile.Write(ref _pausedUntil, now + pause);
        }

        _wasSlow = isSlow;
    }
}
