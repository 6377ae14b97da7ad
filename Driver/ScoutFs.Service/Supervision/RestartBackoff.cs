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

    private long _lastFailure = time.GetTimestamp();
    private int _index = -1;

    /// <summary>Whether the process has not failed for so long that it is not failing in a loop.</summary>
    public bool IsSettled => time.GetElapsedTime(_lastFailure) >= ResetTime;

    /// <summary>Records a failure and returns the delay.</summary>
    public TimeSpan Next()
    {
        _index = IsSettled ? 0 : Math.Min(_index + 1, Delays.Length - 1);
        _lastFailure = time.GetTimestamp();
        return Delays[_index];
    }
}
