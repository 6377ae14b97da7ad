using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;

namespace ScoutFs.Soak.Live.Combined;

/// <summary>Counts how each kind of operation has ended. Thread-safe.</summary>
internal sealed class Tally
{
    /// <summary>The outcome of an operation that succeeded.</summary>
    public const string Done = "done";

    private readonly Lock _lock = new();
    private readonly SortedDictionary<string, SortedDictionary<string, int>> _kinds = new(StringComparer.Ordinal);

    /// <summary>Counts an outcome.</summary>
    public void Add(string kind, string outcome)
    {
        lock (_lock)
        {
            if (!_kinds.TryGetValue(kind, out var outcomes))
                _kinds[kind] = outcomes = new(StringComparer.Ordinal);
            outcomes[outcome] = outcomes.GetValueOrDefault(outcome) + 1;
        }
    }

    /// <summary>The totals of all kinds, on one line.</summary>
    public string Totals()
    {
        lock (_lock)
        {
            return Join(_kinds.Values.SelectMany(static outcomes => outcomes)
                .GroupBy(static pair => pair.Key, static pair => pair.Value)
                .Select(static group => KeyValuePair.Create(group.Key, group.Sum())));
        }
    }

    /// <summary>A line for each kind.</summary>
    public string Table()
    {
        lock (_lock)
            return string.Join('\n', _kinds.Select(static kind => $"  {kind.Key,-20} {Join(kind.Value)}"));
    }

    /// <summary>The kinds that were tried, and never succeeded.</summary>
    public string[] FindFruitless()
    {
        lock (_lock)
            return [.. _kinds.Where(static kind => !kind.Value.ContainsKey(Done)).Select(static kind => kind.Key)];
    }

    private static string Join(IEnumerable<KeyValuePair<string, int>> counts) =>
        string.Join(", ", counts.Select(static pair => $"{pair.Value} {pair.Key}"));
}
