using System;
using System.Collections.Generic;
using System.Linq;
using ScoutFs.WebConsole.Models;

namespace ScoutFs.WebConsole.Sources;

/// <summary>A volume's figures at one time.</summary>
/// <param name="Time">When they were read.</param>
/// <param name="UsedBytes">Of the data device.</param>
/// <param name="UncopiedBytes">Null: unknown.</param>
/// <param name="ReadBytes">The sum of this host's mounts since the console started.</param>
/// <param name="WrittenBytes">The same for writes.</param>
public sealed record TrendPoint(
    DateTimeOffset Time, long UsedBytes, long? UncopiedBytes, long ReadBytes, long WrittenBytes);

/// <summary>The figures of the last day, in memory. The densest points are thinned out. Not thread-safe.</summary>
public sealed class Trend
{
    private const int MaxPoints = 400;

    private static readonly TimeSpan Span = TimeSpan.FromDays(1);

    private IReadOnlyList<Node> _last = [];

    /// <summary>Oldest first. The list is replaced, never changed.</summary>
    public IReadOnlyList<TrendPoint> Points { get; private set; } = [];

    /// <summary>Adds a status, unless it was added before.</summary>
    public void Add(DateTimeOffset time, IReadOnlyList<Node> nodes, long? uncopiedBytes)
    {
        var previous = Points is [.., var newest] ? newest : null;
        if (previous?.Time == time || nodes.FirstOrDefault(node => node.TotalDataBytes > 0) is not { } any)
            return;

        // The counters of a new mount begin at 0.
        var pairs = nodes.Join(_last, now => now.Rid, old => old.Rid, (now, old) => (Now: now, Old: old)).ToList();
        var points = Points.Where(point => point.Time < time && time - point.Time < Span).Append(new TrendPoint(
            time,
            any.TotalDataBytes - any.FreeDataBytes,
            uncopiedBytes,
            (previous?.ReadBytes ?? 0) + pairs.Sum(one => Math.Max(0, one.Now.ReadBytes - one.Old.ReadBytes)),
            (previous?.WrittenBytes ?? 0) + pairs.Sum(one => Math.Max(0, one.Now.WrittenBytes - one.Old.WrittenBytes))))
            .ToList();
        if (points.Count > MaxPoints)
            points.RemoveAt(Enumerable.Range(1, points.Count - 2).MinBy(i => points[i + 1].Time - points[i - 1].Time));
        (Points, _last) = (points, nodes);
    }
}
