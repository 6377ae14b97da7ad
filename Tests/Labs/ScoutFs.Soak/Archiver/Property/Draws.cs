using System;
using System.Collections.Generic;
using System.Linq;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Soak.Archiver.Property;

/// <summary>Random choices.</summary>
internal static class Draws
{
    /// <summary>True in one of so many cases.</summary>
    public static bool OneIn(this Prng prng, int count) => prng.NextInt32(count) == 0;

    /// <summary>A duration below a limit.</summary>
    public static TimeSpan Milliseconds(this Prng prng, int limit) => TimeSpan.FromMilliseconds(prng.NextInt32(limit));

    /// <summary>One element of a list that is not empty.</summary>
    public static T Pick<T>(this Prng prng, IReadOnlyList<T> values) => values[prng.NextInt32(values.Count)];

    /// <summary>The elements in a random order.</summary>
    public static List<T> Shuffle<T>(this Prng prng, IEnumerable<T> values) =>
        [.. values.OrderBy(_ => prng.NextUInt64())];

    /// <summary>An endless series of shuffles, so that even a short run draws every element.</summary>
    public static IEnumerable<T> Deal<T>(this Prng prng, IReadOnlyList<T> values)
    {
        while (true)
        {
            foreach (var value in prng.Shuffle(values))
                yield return value;
        }
    }

    /// <summary>The next element of an endless series.</summary>
    public static T Next<T>(this IEnumerator<T> series)
    {
        _ = series.MoveNext();
        return series.Current;
    }
}
