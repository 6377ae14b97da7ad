using System.Collections.Generic;
using System.Threading;

namespace ScoutFs.Archiver.Primitives;

/// <summary>A number that <c>run</c> exports as a metric. Thread-safe.</summary>
/// <param name="name">Without the prefix <c>scoutfs_archiver_</c> and the suffix <c>_total</c>.</param>
/// <param name="description">One sentence.</param>
/// <param name="isCounter">It only grows; otherwise it is a gauge.</param>
internal sealed class Metric(string name, string description, bool isCounter)
{
    private long _value;

    /// <summary>Its name.</summary>
    public string Name => name;

    /// <summary>What it measures.</summary>
    public string Description => description;

    /// <summary>It only grows.</summary>
    public bool IsCounter => isCounter;

    /// <summary>What tells it from other series of its name.</summary>
    public KeyValuePair<string, object?>[] Labels { get; init; } = [];

    /// <summary>Its current value.</summary>
    public long Value => Volatile.Read(ref _value);

    /// <summary>Creates a counter.</summary>
    public static Metric Counter(string name, string description) => new(name, description, isCounter: true);

    /// <summary>Adds to it.</summary>
    public void Add(long amount) => Interlocked.Add(ref _value, amount);

    /// <summary>Sets a gauge.</summary>
    public void Set(long value) => Volatile.Write(ref _value, value);
}
