using System;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.WebConsole.Readings;

/// <summary>Something that may take long to read, or hang.</summary>
/// <param name="Name">Identifies it in the cache and in messages.</param>
/// <param name="Interval">The age at which it is read again.</param>
/// <param name="Read">Reads it, and reports progress. It returns only when its resources are free.</param>
public sealed record Source<T>(
    string Name, TimeSpan Interval, Func<Action<string>, CancellationToken, Task<Answer<T>>> Read)
    where T : class
{
    /// <summary>The health of a volume depends on it, so it never waits for other sources.</summary>
    public bool IsVital { get; init; }
}

/// <summary>The result of one read. An incomplete one has both a value and an error.</summary>
public sealed record Answer<T>(T? Value, string? Error = null)
    where T : class;
