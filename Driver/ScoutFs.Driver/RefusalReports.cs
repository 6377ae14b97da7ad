using System;
using System.Threading;

namespace ScoutFs.Driver;

/// <summary>Limits the log to one refusal a minute for each file and holder, because applications retry a refused call
/// many times a second.</summary>
/// <remarks>Thread-safe.</remarks>
/// <param name="time">Clock.</param>
public sealed class RefusalReports(TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private readonly Lock _mutex = new();
    private readonly (ulong Ino, ulong Rid, long Timestamp)[] _reported = new (ulong, ulong, long)[64];

    /// <summary>Whether to report that a mount has caused a refusal. If so, it counts as reported.</summary>
    public bool IsDue(ulong ino, ulong rid)
    {
        lock (_mutex)
        {
            ref var last = ref _reported[ino % (ulong)_reported.Length];
            if (last.Ino == ino && last.Rid == rid && time.GetElapsedTime(last.Timestamp) < Interval)
                return false;
            last = (ino, rid, time.GetTimestamp());
            return true;
        }
    }
}
