using System;
using System.Threading;
using Microsoft.Extensions.Logging;

namespace ScoutFs.Service.Logging;

/// <summary>Logs the failed reads of one device, at most one line per <see cref="Interval"/>. Thread-safe.</summary>
/// <param name="time">Clock.</param>
/// <param name="log">Logger.</param>
internal sealed class ReadErrorLog(TimeProvider time, ILogger log)
{
    /// <summary>Minimum time between two lines.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    // Guarded by _mutex.
    private readonly Lock _mutex = new();
    private long? _loggedAt;
    private long _count;

    /// <summary>Reports a failed read.</summary>
    /// <param name="message">A sentence with the device, the offset and the cause.</param>
    public void Report(string message)
    {
        long count;
        lock (_mutex)
        {
            count = ++_count;
            if (_loggedAt is { } last && time.GetElapsedTime(last) < Interval)
                return;
            _loggedAt = time.GetTimestamp();
        }

        log.ReadFailed(message, count);
    }
}
