using System;

namespace ScoutFs.Service.Supervision;

/// <summary>The failures that have different restart delays.</summary>
internal enum FailureKind
{
    /// <summary>Any other failure. The delay grows.</summary>
    Other,

    /// <summary>A mounted node has failed. It must be back within exit_timeout_ms, or it is fenced. It gets no delay,
    /// at most once in 10 seconds.</summary>
    WasMounted,

    /// <summary>A disk or an address is missing, as during boot. The node must mount soon after that appears, because
    /// the other hosts spare this one only for fence_boot_wait_s.</summary>
    Missing,
}

/// <summary>The delay before a failed process is restarted. Create it when the process first starts.</summary>
/// <param name="time">Clock.</param>
internal sealed class RestartBackoff(TimeProvider time)
{
    // The last applies to all further attempts.
    private static readonly TimeSpan[] Delays =
    [
        TimeSpan.FromSeconds(5), TimeSpan.FromSeconds(10), TimeSpan.FromSeconds(30), TimeSpan.FromSeconds(60),
    ];

    // A failure this long after the previous one starts again with the first delay.
    private static readonly TimeSpan ResetTime = TimeSpan.FromMinutes(5);

    // A process that keeps failing right after a successful start must not be restarted in a tight loop.
    private static readonly TimeSpan UrgentInterval = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan MissingDelay = TimeSpan.FromSeconds(2);

    // Each attempt logs an error, so what stays missing for longer than a boot takes gets the growing delays.
    private static readonly TimeSpan MissingTime = TimeSpan.FromMinutes(10);

    private long? _missingSince;
    private long? _lastUrgent;
    private long _lastFailure = time.GetTimestamp();
    private int _index = -1;

    /// <summary>Records a failure and returns the delay.</summary>
    public TimeSpan Next(FailureKind kind = FailureKind.Other)
    {
        _missingSince = kind == FailureKind.Missing ? _missingSince ?? time.GetTimestamp() : null;
        if (_missingSince is { } since && time.GetElapsedTime(since) < MissingTime)
            return MissingDelay;
        if (kind == FailureKind.WasMounted
            && (_lastUrgent is not { } last || time.GetElapsedTime(last) >= UrgentInterval))
        {
            _lastUrgent = time.GetTimestamp();
            return TimeSpan.Zero;
        }

        _index = time.GetElapsedTime(_lastFailure) >= ResetTime ? 0 : Math.Min(_index + 1, Delays.Length - 1);
        _lastFailure = time.GetTimestamp();
        return Delays[_index];
    }
}
