using System;
using System.Threading;

namespace ScoutFs.Archiver.Primitives;

/// <summary>The source of random IDs, so that a simulation can repeat a run. Never use it for keys.</summary>
internal static class UniqueIds
{
    /// <summary>Replaces the system's generator for the current asynchronous flow.</summary>
    public static AsyncLocal<Func<Guid>?> Source { get; } = new();

    /// <summary>A version 4 UUID.</summary>
    public static Guid New() => Source.Value?.Invoke() ?? Guid.NewGuid();
}
