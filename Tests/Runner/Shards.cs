using System;
using System.Collections.Generic;
using System.Linq;

namespace ScoutFs.Runner;

/// <summary>Divides the fixtures of a suite among several processes.</summary>
public static class Shards
{
    /// <summary>One filter for each process. The last selects every test that no other does, so a fixture that is
    /// missing from the list still runs.</summary>
    /// <param name="fixtures">Class names without their namespaces.</param>
    /// <param name="count">The number of processes, at least 2 and at most the number of fixtures.</param>
    public static IEnumerable<string> Filters(IEnumerable<string> fixtures, int count)
    {
        // Fixtures with similar names tend to take similar times, so they are dealt out in turn.
        var shards = fixtures.Distinct().Order(StringComparer.Ordinal).Index()
            .GroupBy(fixture => fixture.Index % count, fixture => fixture.Item)
            .SkipLast(1)
            .ToList();
        return shards.Select(shard => $"({string.Join('|', shard.Select(name => $"FullyQualifiedName~.{name}"))})")
            .Append(string.Join('&', shards.SelectMany(shard => shard).Select(name => $"FullyQualifiedName!~.{name}")));
    }
}
