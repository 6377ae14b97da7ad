using System;
using System.Collections.Generic;
using System.Linq;
using ScoutFs.Archiver.Simulation.Models;
using ScoutFs.Archiver.Simulation.Scheduling;
using ScoutFs.Testing.Archive;

namespace ScoutFs.Archiver.Simulation.Oracles;

/// <summary>Which data each store must have and may have, and which versions rules keep. It searches the bytes of the
/// stores, without the catalogue.</summary>
internal sealed class PlacementModel(Site site, PolicyModel policy)
{
    // For each content, the sets of stores that it has belonged in.
    private readonly Dictionary<Content, List<HashSet<string>>> _history = [];

    // Contents that have come with the container of another one.
    private readonly HashSet<(Content, string)> _carried = [];

    /// <summary>Until when each version must be restorable, and a path that it had.</summary>
    public Dictionary<Content, (DateTimeOffset Until, SimInode File, string Path)> Kept { get; } = [];

    public static bool Has(SimStore store, Content content) => ListObjects(store, content).Any();

    public HashSet<string> StoresOf(SimInode file) =>
        [site.Stores[0].Name, .. policy.StoresOf(file) ?? site.Stores.Select(store => store.Name)];

    /// <summary>An archiver may act on the rules of any moment since the data was written.</summary>
    public int LeastCopiesOf(SimInode file) => _history[file.Content!].Min(stores => stores.Count);

    /// <summary>Notes the current state, after each change of files, rules or stores.</summary>
    public void Sample()
    {
        foreach (var file in site.Volumes[0].Files)
        {
            _ = _history.TryAdd(file.Content!, []);
            if (StoresOf(file) is var stores && !_history[file.Content!].Exists(stores.SetEquals))
                _history[file.Content!].Add(stores);
        }

        _carried.UnionWith(_history.Keys.Select(content => (content, site.Stores[0].Name)));
    }

    /// <summary>Notes that the archivers have recorded all files under the current rules.</summary>
    public void NoteRecorded()
    {
        var volume = site.Volumes[0];
        foreach (var file in volume.Files.Where(file => !policy.IsExcluded(file)))
        {
            var until = site.Scheduler.Now.AddDays(policy.KeepDaysOf(file)).AddMinutes(-1);
            if (until > Kept.GetValueOrDefault(file.Content!).Until)
                Kept[file.Content!] = (until, file, volume.PathsOf(file).First());
        }
    }

    /// <summary>Fails if a store has data that never belonged there, or the first one lacks a kept version.</summary>
    public void Check()
    {
        foreach (var store in site.Stores.Skip(1))
        {
            var widened = _history.Keys.Where(one => _history[one].Count > 1 && HasBelonged(one, store)).ToList();
            foreach (var content in _history.Keys.Where(one => !HasBelonged(one, store) && Has(store, one)))
            {
                if (!ListObjects(store, content).Intersect(widened.SelectMany(one => ListObjects(store, one))).Any())
                    throw new ViolationException("a store has data of other stores", $"{store.Name}, {content}");
                _ = _carried.Add((content, store.Name));
            }
        }

        foreach (var (content, (until, _, path)) in Kept)
        {
            if (until > site.Scheduler.Now && !site.Stores.Exists(store => Has(store, content)))
                throw new ViolationException("a version expires before its rule allows", $"{path}, {content}");
        }
    }

    /// <summary>Fails unless some files are in all of their stores.</summary>
    public void RequirePlaced(IEnumerable<SimInode> files, string when)
    {
        foreach (var file in files.Where(file => !policy.IsExcluded(file)))
        {
            if (site.Stores.Find(one => StoresOf(file).Contains(one.Name) && !Has(one, file.Content!)) is { } store)
                throw new ViolationException($"a store lacks a file {when}", $"{store.Name}, inode {file.Ino}");
        }
    }

    private static IEnumerable<string> ListObjects(SimStore store, Content content) =>
        from one in store.Objects
        where ManualRecovery.IsFileData(one.Key) && one.Value.Bytes.AsSpan().IndexOf(content.Bytes.AsSpan(0, 500)) >= 0
        select one.Key;

    private bool HasBelonged(Content content, SimStore store) =>
        _carried.Contains((content, store.Name)) || _history[content].Exists(stores => stores.Contains(store.Name));
}
