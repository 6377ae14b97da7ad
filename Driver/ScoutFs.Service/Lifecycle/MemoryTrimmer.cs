using System;
using System.Threading;

namespace ScoutFs.Service.Lifecycle;

/// <summary>Keeps the daemon within its memory limit. The caches bound themselves; this class returns the runtime's
/// unused heap to the OS when the process nears the limit or is idle.</summary>
internal sealed class MemoryTrimmer : IDisposable
{
    private const long MinSlackBytes = 48 << 20;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    // A compacting collection pauses requests for a few hundred milliseconds, so it must be rare.
    private static readonly TimeSpan MinCollectionInterval = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan Idle = TimeSpan.FromSeconds(30);

    private readonly long _limitBytes;
    private readonly Func<ulong> _operationCount;
    private readonly TimeProvider _time;
    private readonly ITimer _timer;
    private ulong _operations;
    private long _lastWork;
    private long _lastCollection;

    /// <summary>Monitors the process until disposed.</summary>
    /// <param name="limitBytes">The memory limit.</param>
    /// <param name="operationCount">Returns the request count; the daemon is idle while it does not change.</param>
    /// <param name="time">Clock.</param>
    public MemoryTrimmer(long limitBytes, Func<ulong> operationCount, TimeProvider time)
    {
        _limitBytes = limitBytes;
        _operationCount = operationCount;
        _time = time;
        _lastWork = _lastCollection = time.GetTimestamp();
        _timer = time.CreateTimer(_ => Poll(), null, Interval, Interval);
    }

    /// <summary>Heap memory that is committed but unused.</summary>
    public static long SlackBytes => Math.Max(
        0, GC.GetGCMemoryInfo(GCKind.Any).TotalCommittedBytes - GC.GetTotalMemory(forceFullCollection: false));

    /// <inheritdoc/>
    public void Dispose() => _timer.Dispose();

    /// <summary>Whether it is time to return memory.</summary>
    /// <param name="residentBytes">The current resident set size.</param>
    /// <param name="limitBytes">The memory limit.</param>
    /// <param name="slackBytes">Memory that the runtime could return.</param>
    /// <param name="isIdle">True if there were no recent requests.</param>
    internal static bool IsDue(long residentBytes, long limitBytes, long slackBytes, bool isIdle) =>
        slackBytes >= MinSlackBytes && (isIdle || residentBytes >= limitBytes / 8 * 7);

    private void Poll()
    {
        ulong operations = _operationCount();
        if (operations != _operations)
        {
            _operations = operations;
            _lastWork = _time.GetTimestamp();
        }

        bool isIdle = _time.GetElapsedTime(_lastWork) >= Idle;
        if (_time.GetElapsedTime(_lastCollection) < MinCollectionInterval
            || !IsDue(Environment.WorkingSet, _limitBytes, SlackBytes, isIdle))
            return;
        _lastCollection = _time.GetTimestamp();
        GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
    }
}
