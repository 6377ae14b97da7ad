using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using ScoutFs.AdminApi;
using ScoutFs.Platform.Processes;
using ScoutFs.WebConsole.Models;
using ScoutFs.WebConsole.Readings;

namespace ScoutFs.WebConsole.Sources;

/// <summary>What the commands have last said about one volume. Immutable.</summary>
/// <param name="Id">Its FSID, or its mount point if it was never seen mounted.</param>
/// <param name="Name">Its first mount point; empty: this host has no volume.</param>
/// <param name="Status">The status of all nodes of this host.</param>
public sealed record VolumeView(string Id, string Name, Reading<IReadOnlyList<Node>> Status)
{
    // With an archiver, its own threshold applies, of which this is the default.
    private const int MinFreePercent = 3;

    /// <summary>A reading of this age is no evidence of health.</summary>
    public static readonly TimeSpan Stale = TimeSpan.FromSeconds(20);

    /// <summary>Its nodes on this host.</summary>
    public IReadOnlyList<Node> Nodes { get; init; } = [];

    /// <summary>Its mount points on this host for which no node answers.</summary>
    public IReadOnlyList<string> Missing { get; init; } = [];

    /// <summary>What each node reports.</summary>
    public IReadOnlyList<Reading<IReadOnlyList<Problem>>> Reports { get; init; } = [];

    /// <summary>Its mounts on all hosts; null: it is standalone, or not mounted here.</summary>
    public Reading<IReadOnlyList<Session>>? Sessions { get; init; }

    /// <summary>One of its archivers, preferably on a working mount; null: it has none.</summary>
    public (string MountPoint, string File)? Archiver { get; init; }

    /// <summary>Null: it has no archiver.</summary>
    public Reading<ArchiveStatus>? Archive { get; init; }

    public IReadOnlyList<TrendPoint> Trend { get; init; } = [];

    /// <summary>A node that can answer for the volume, if there is one.</summary>
    public Node? Node => Nodes.FirstOrDefault(node => node.IsMounted);

    /// <summary>The readings that its health depends on.</summary>
    public IEnumerable<Reading> Vitals => ((Reading?[])[Status, Archive, Sessions, .. Reports]).OfType<Reading>();

    /// <summary>The quorum slots whose address has too few mounts.</summary>
    public IReadOnlyList<string> MissingVoters
    {
        get
        {
            var voters = Sessions?.Value?.Where(one => one is { Voter: true, Connected: not false }).ToList();
            return voters is null || Node?.Cluster is not { } cluster ? [] :
            [
                .. cluster.Slots.Select(slot => slot.Split(':')[1].Trim())
                    .Where(address => !voters.Remove(voters.Find(voter => voter.Address == address)!)),
            ];
        }
    }

    /// <summary>A command of the archiver, with this volume's configuration.</summary>
    public JsonCommand ArchiverCommand(params string[] words) =>
        new(CompanionPrograms.Archiver, [.. words, "--config", Archiver!.Value.File]);

    /// <summary>The names of a typed path, which begins at a mount point or at the root. It cannot leave the volume.
    /// </summary>
    public string[] SplitPath(string path)
    {
        string below = Nodes.Select(node => MountPointPath.Below(node.MountPoint, path)).OfType<string>()
            .FirstOrDefault(path);
        var names = new List<string>();
        foreach (string name in below.Split(['/', Path.DirectorySeparatorChar, '\0']))
        {
            if (name == ".." && names.Count > 0)
                names.RemoveAt(names.Count - 1);
            else if (name is not ("" or "." or ".."))
                names.Add(name);
        }

        return [.. names];
    }

    /// <summary>Whether all that its health depends on was read recently.</summary>
    public bool IsCurrent(DateTimeOffset now) => Vitals.All(reading => now - reading.Time < Stale);

    /// <summary>The problems that the commands report, and the commands that fail or hang.</summary>
    public IReadOnlyList<Problem> ListProblems(DateTimeOffset now)
    {
        var own = Reports.SelectMany(report => report.Value ?? []).ToList();
        var archived = (Archive?.Value?.ProblemDetails ?? []).Where(
            problem => !own.Exists(one => problem.Message.Contains(one.Message, StringComparison.Ordinal)));
        return [.. ListAbsences().Concat(own).Concat(archived).Concat(ListSilences(now)).Distinct()];
    }

    private IEnumerable<Problem> ListAbsences()
    {
        foreach (string place in Missing)
            yield return new("volume-unavailable", place, $"No daemon answers for {place}. Mount it again.");
        foreach (var node in Nodes.Where(node => !node.IsMounted || node.Cluster is { Leader: "" }))
        {
            string state = node.IsMounted ? "has no leader" : $"is {node.State}";
            if (node.State != "isolated")
                yield return new("mount", node.MountPoint, $"{node.MountPoint} {state}. {node.Message}".TrimEnd());
        }

        foreach (string address in MissingVoters)
            yield return new("voter-missing", address, $"A voter at {address} does not have the volume mounted.");
        if (Archiver is null && Node is { } full && full.FreeDataBytes < full.TotalDataBytes / 100 * MinFreePercent)
            yield return new("volume-full", Name, "The volume is nearly full. Delete files, or grow it.");
        if (Archive is { Error: null, Value.Movers: [] })
            yield return new("archiver-stopped", "", "No archiver is running, so nothing is copied or recalled.");
    }

    private IEnumerable<Problem> ListSilences(DateTimeOffset now)
    {
        foreach (var reading in Vitals)
        {
            string code = ReferenceEquals(reading, Archive) ? "health-unknown" : "mount";
            if (now - reading.RunningSince is { } waited && waited > Stale / 2)
                yield return new(code, "", $"There is no answer yet from {reading.Name}. {reading.Progress}".TrimEnd());
            else if (reading.Error is { } error)
                yield return new(code, "", error);
        }
    }
}
