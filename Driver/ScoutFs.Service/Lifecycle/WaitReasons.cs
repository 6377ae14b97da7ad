using System;
using System.Collections.Generic;
using System.Threading;

namespace ScoutFs.Service.Lifecycle;

/// <summary>Reasons for slow recalls, as reported by archive agents. Thread-safe.</summary>
/// <remarks>A reason expires, so that it does not outlive the agent that gave it.</remarks>
/// <param name="time">Clock.</param>
internal sealed class WaitReasons(TimeProvider time)
{
    /// <summary>Key of the reason for all files that have none of their own.</summary>
    public const ulong AllFiles = 0;

    private const int MaxLength = 1000;

    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(3);

    private readonly Lock _mutex = new();

    // Guarded by _mutex.
    private readonly Dictionary<ulong, (string Reason, long Since)> _reasons = [];
    private long _swept = time.GetTimestamp();

    /// <summary>Sets the reason of a file; an empty one removes it.</summary>
    public void Set(ulong ino, string reason)
    {
        lock (_mutex)
        {
            if (reason.Length == 0)
                _ = _reasons.Remove(ino);
            else
                _reasons[ino] = (reason[..Math.Min(reason.Length, MaxLength)], time.GetTimestamp());
            if (time.GetElapsedTime(_swept) < Lifetime)
                return;
            _swept = time.GetTimestamp();
            foreach (ulong other in _reasons.Keys)
            {
                if (FindOwn(other) is null)
                    _ = _reasons.Remove(other);
            }
        }
    }

    /// <summary>The reason for the waits of a file; empty when there is none.</summary>
    public string Find(ulong ino)
    {
        lock (_mutex)
            return FindOwn(ino) ?? FindOwn(AllFiles) ?? "";
    }

    private string? FindOwn(ulong ino) =>
        _reasons.TryGetValue(ino, out var found) && time.GetElapsedTime(found.Since) < Lifetime ? found.Reason : null;
}
