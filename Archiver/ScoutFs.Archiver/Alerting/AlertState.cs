using System;
using System.Collections.Generic;
using System.Linq;
using ScoutFs.Archiver.Health;
using ScoutFs.Archiver.Primitives;

namespace ScoutFs.Archiver.Alerting;

/// <summary>Decides when a problem is raised and cleared. Deterministic state machine. Not thread-safe.</summary>
internal sealed class AlertState
{
    // A problem must last this long, and be gone for this long, so that a restart or a retry sends nothing.
    private static readonly TimeSpan Steady = TimeSpan.FromSeconds(15);

    // The first check after a start may take longer.
    private static readonly TimeSpan SteadyUnchecked = TimeSpan.FromMinutes(1);

    private readonly Dictionary<(string, string), Entry> _entries = [];

    /// <summary>Takes the current problems, and returns the changes to announce.</summary>
    /// <param name="problems">All of them.</param>
    /// <param name="now">A monotonic time.</param>
    public (IReadOnlyList<Problem> Raised, IReadOnlyList<Problem> Cleared) Update(
        IEnumerable<Problem> problems, TimeSpan now)
    {
        var current = problems.GroupBy(problem => problem.Key).ToDictionary(same => same.Key, same => same.ToList());
        var (raised, cleared) = (new List<Problem>(), new List<Problem>());
        foreach (var (key, same) in current)
        {
            var entry = _entries.GetValueOrDefault(key) ?? new Entry(same, now, now, IsRaised: false);
            bool isDue = now - entry.First >= (key.Code == HealthMonitor.Unchecked ? SteadyUnchecked : Steady);
            if (isDue && !entry.IsRaised)
                raised.AddRange(same);
            _entries[key] = entry with { Problems = same, Last = now, IsRaised = isDue };
        }

        // Without a verdict, there is no evidence that a problem is gone.
        if (current.ContainsKey((HealthMonitor.Unchecked, "")))
            return (raised, cleared);
        foreach (var (key, entry) in _entries.Where(one => !current.ContainsKey(one.Key)).ToList())
        {
            if (entry.IsRaised && now - entry.Last < Steady)
                continue;
            _ = _entries.Remove(key);
            cleared.AddRange(entry.IsRaised ? entry.Problems : []);
        }

        return (raised, cleared);
    }

    private sealed record Entry(List<Problem> Problems, TimeSpan First, TimeSpan Last, bool IsRaised);
}
