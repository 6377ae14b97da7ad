using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Retention;
using ScoutFs.Archiver.StoreSets;

namespace ScoutFs.Archiver.Deleting;

/// <summary>The plan of a change of the stores: what the archive loses with those that leave it.</summary>
internal sealed class StoreRemoval
{
    private const int MaxNamed = 20;

    private readonly List<string> _named = [];
    private long _count;

    /// <summary>The stores that may leave only if nothing is lost.</summary>
    public IReadOnlyList<string> Guarded { get; set; } = [];

    /// <summary>Those that are guarded once an offline file of the mounted volume is found to need them.</summary>
    public IReadOnlyList<string> GuardedForOffline { get; init; } = [];

    /// <summary>The leaving stores that archivers with the old configuration must stop using.</summary>
    public IReadOnlyList<ArchiveStore> Fenced { get; init; } = [];

    /// <summary>Adds the records that those have gained since the plan was made.</summary>
    public Func<CancellationToken, Task> Refresh { get; set; } = _ => Task.CompletedTask;

    /// <summary>A message for each argument that has had no effect.</summary>
    public IReadOnlyList<string> Mistakes { get; init; } = [];

    /// <summary>What else the administrator must know.</summary>
    public List<string> Notices { get; init; } = [];

    /// <summary>The records that are lost, with the numbers of their volumes.</summary>
    public List<(ulong Number, HistoryLoss Loss)> Periods { get; } = [];

    /// <summary>The entries of the <see cref="DamageLedger"/> for the copies that are lost.</summary>
    public HashSet<(ulong Number, string Name)> Damage { get; } = [];

    /// <summary>The plan is refused, and further entries would not be named.</summary>
    public bool IsDecided => Guarded.Count > 0 && _count >= MaxNamed;

    /// <summary>A message for each of the first losses.</summary>
    public IReadOnlyList<string> Losses =>
        _count > MaxNamed ? [.. _named, $"{_count - MaxNamed} more are not listed."] : _named;

    /// <summary>Adds a loss.</summary>
    public void Add(string message)
    {
        if (++_count <= MaxNamed)
            _named.Add(message);
    }
}
