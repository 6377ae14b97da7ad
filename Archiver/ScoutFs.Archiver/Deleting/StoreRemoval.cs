using System;
using System.Collections.Generic;
using System.Linq;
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

    /// <summary>The stores that have only changed their location, with the earlier one and whether that was read.
    /// </summary>
    public IReadOnlyList<(string Name, string From, bool IsRead)> Moves { get; init; } = [];

    /// <summary>Adds the records that the fenced stores have gained since the plan was made.</summary>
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

    /// <summary>Says why a guarded store stays, and what to do. It follows the <see cref="Losses"/>.</summary>
    public string DescribeRefusal(string name)
    {
        string abandon = $"run \"scoutfs-archiver init --abandon {name}\".";
        return Moves.FirstOrDefault(move => move.Name == name) switch
        {
            { From: { } from, IsRead: false } =>
                $"The store \"{name}\" is incomplete at its new location, and {from} cannot be read to complete it. If "
                + "that still holds the store, make it available, and repeat \"init\". "
                + (Periods.Count > 0 ? "" : "If you have renamed or erased it, run \"scoutfs-archiver verify\" with "
                    + "the new configuration, which copies online files again, and repeat \"init\". ")
                + $"To give up what is missing, {abandon}",
            { From: { } from } when Periods.Count > 0 =>
                $"The store \"{name}\" was not moved, because its new location is behind {from}. Configure {from} "
                + "again. To move the store, stop the archivers, and make a new copy of it. To take a former store "
                + $"back, add it under a new name. To give up what only {from} has, {abandon}",
            _ => $"The store \"{name}\" was not removed, because it may have the only copy. Put it back as it was, "
                + "stop the archivers, and run \"scoutfs-archiver verify\" until that finds no fault. If the store is "
                + $"lost, {abandon}",
        };
    }

    /// <summary>Adds a loss.</summary>
    public void Add(string message)
    {
        if (++_count <= MaxNamed)
            _named.Add(message);
    }
}
