using System;
using System.Threading;

namespace ScoutFs.Service;

/// <summary>Keeps the program within the memory it was given. Caches are bounded by themselves; this returns to the
/// system what the runtime holds ready after a burst, when it comes near the limit, and when nobody works.</summary>
internal sealed class MemoryTrimmer : IDisposable
{
    private const long MinSlackBytes = 48 << 20;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    // A collection stops requests for some tenths of a second: seldom enough to go unnoticed.
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan Idle = TimeSpan.FromSeconds(30);

    private readonly long _limitBytes;
    private readonly Func<ulong> _countOperations;
    private readonly TimeProvider _time;
    private readonly ITimer _timer;
    private ulong _operations;
    private long _lastWork;
    private long _lastCollection;

    /// <summary>Looks after the program until it is disposed.</summary>
    /// <param name="limitBytes">What it may take.</param>
    /// <param name="countOperations">Requests so far; the program is idle while that stays the same.</param>
    /// <param name="time">Clock.</param>
    public MemoryTrimmer(long limitBytes, Func<ulong> countOperations, TimeProvider time)
    {
        _limitBytes = limitBytes;
        _countOperations = countOperations;
        _time = time;
        _lastWork = _lastCollection = time.GetTimestamp();
        _timer = time.CreateTimer(_ => Look(), null, Interval, Interval);
    }

    /// <summary>Memory that the runtime holds and nothing lives in.</summary>
    public static long SlackBytes => Math.Max(
        0, GC.GetGCMemoryInfo(GCKind.Any).TotalCommittedBytes - GC.GetTotalMemory(forceFullCollection: false));

    /// <inheritdoc/>
    public void Dispose() => _timer.Dispose();

    /// <summary>Whether it is time to return memory.</summary>
    /// <param name="residentBytes">What the program takes now.</param>
    /// <param name="limitBytes">What it may take.</param>
    /// <param name="slackBytes">What the runtime could return.</param>
    /// <param name="isIdle">Nobody works.</param>
    internal static bool IsDue(long residentBytes, long limitBytes, long slackBytes, bool isIdle) =>
        slackBytes >= MinSlackBytes && (isIdle || residentBytes >= limitBytes / 8 * 7);

    private void Look()
    {
        ulong operations = _countOperations();
        if (operations != _operations)
        {
            _operations = operations;
            _lastWork = _time.GetTimestamp();
        }

        bool isIdle = _time.GetElapsedTime(_lastWork) >= Idle;
        if (_time.GetElapsedTime(_lastCollection) < Pause
            || !IsDue(Environment.WorkingSet, _limitBytes, SlackBytes, isIdle))
            return;
        _lastCollection = _time.GetTimestamp();
        GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
    }
}
