using System;

namespace ScoutFs.Service.Supervision;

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

    private long? _lastUrgent;
    private long _lastFailure = time.GetTimestamp();
    private int _index = -1;

    /// <summary>Records a failure and returns the delay.</summary>
    /// <param name="isUrgent">Asks for no delay, which is granted at most once in 10 seconds.</param>
    public TimeSpan Next(bool isUrgent = false)
    {
        if (isUrgent && (_lastUrgent is not { } last || time.GetElapsedTime(last) >= UrgentInterval))
        {
            _lastUrgent = time.GetTimestamp();
            return TimeSpan.Zero;
        }

        _index = time.GetElapsedTime(_lastFailure) >= ResetTime ? 0 : Math.Min(_index + 1, Delays.Length - 1);
        _lastFailure = time.GetTimestamp();
        return Delays[_index];
    }
}
