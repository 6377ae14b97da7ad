using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.TapeStores;

namespace ScoutFs.Archiver.Simulation.Models;

/// <summary>The medium of a store. A change is durable only after a flush.</summary>
internal sealed class SimStore(string name)
{
    /// <summary>The folder in the cache of a tape store that names the current write of each object.</summary>
    public const string Pointers = "tape/pointers/";

    // For each key with changes since the last flush: what a power failure may bring back.
    private SortedList<string, SimObject?> _durable = new(StringComparer.Ordinal);

    public string Name { get; } = name;

    public string Location { get; set; } = name;

    public bool IsBucket { get; set; }

    /// <summary>It is configured as cold, although it serves every read.</summary>
    public bool IsGateway { get; set; }

    public bool IsDirectory => !IsBucket && Tier is null;

    public LifecycleRule? Rule { get; set; }

    /// <summary>The credentials may not read the rule. Only the responses for its objects announce it.</summary>
    public bool HidesRule { get; set; }

    /// <summary>Its intact copies will still be readable after the loss of all hosts.</summary>
    public bool IsRecoverable => MayBeProven || !IsEncrypted;

    public int NextVersion => History.Count + 1;

    public SortedList<string, SimObject> Objects { get; private set; } = new(StringComparer.Ordinal);

    /// <summary>Every change, with the object that it replaced.</summary>
    public List<(string Key, SimObject? Before)> History { get; private set; } = [];

    public bool IsDown { get; set; }

    /// <summary>All calls for this key fail, except those for its length.</summary>
    public string? FailingKey { get; set; }

    public bool IsEncrypted { get; set; }

    /// <summary>An administrator has tried to prove its recovery key.</summary>
    public bool MayBeProven { get; set; }

    /// <summary>The tier for file data if it is in Azure; otherwise null.</summary>
    public BlobTier? Tier { get; set; }

    /// <summary>By version, each object's last change of tier. Until then it is being rehydrated.</summary>
    public ImmutableDictionary<int, (BlobTier Tier, DateTimeOffset Since)> Tiers { get; set; } = [];

    /// <summary>The library if this is the cache of a tape store; otherwise null.</summary>
    public TapeSettings? Tape { get; set; }

    /// <summary>For a tape store: finds the key of an object on its tapes that has some data.</summary>
    public Func<Content, string?>? SearchTapes { get; set; }

    /// <summary>For a tape store: returns the objects that its pointers name, from the cache or from tape.</summary>
    public Func<SimStore>? Assemble { get; set; }

    /// <summary>Its file data, maps, indexes and forwards, under their keys in the archive.</summary>
    public SimStore Data => Assemble?.Invoke() ?? this;

    public int ChangeCount { get; private set; }

    public long UsedBytes { get; private set; }

    /// <summary>Null: unlimited.</summary>
    public long? CapacityBytes { get; set; }

    public SimObject? this[string key] => Objects.GetValueOrDefault(key);

    public SimStore Copy()
    {
        var copy = (SimStore)MemberwiseClone();
        copy.Objects = new(Objects, StringComparer.Ordinal);
        copy._durable = new(_durable, StringComparer.Ordinal);
        copy.History = [.. History];
        return copy;
    }

    public IEnumerable<KeyValuePair<string, SimObject>> List(string prefix)
    {
        var (keys, at) = (Objects.Keys, 0);
        for (int end = keys.Count; at < end;)
        {
            int middle = (at + end) / 2;
            (at, end) = string.CompareOrdinal(keys[middle], prefix) < 0 ? (middle + 1, end) : (at, middle);
        }

        for (; at < keys.Count && keys[at].StartsWith(prefix, StringComparison.Ordinal); at++)
            yield return new(keys[at], Objects.GetValueAtIndex(at));
    }

    public bool IsCold(string key) => this[key] is { } found && Tiers.GetValueOrDefault(found.Version).Tier != default;

    /// <summary>Whether an object needs a restore, or is still being restored at some time.</summary>
    public bool IsFrozen(SimObject found, DateTimeOffset time) =>
        Tiers.TryGetValue(found.Version, out var last) && (last.Tier == BlobTier.Archive || last.Since > time);

    /// <remarks>The file of a pointer is deleted after the run that replaces it is durable.</remarks>
    public bool IsDurable(string key) => !_durable.ContainsKey(key)
        && (Assemble is null || !_durable.ContainsKey(Pointers + key) || this[Pointers + key] is null);

    /// <summary>Writes an object, or deletes it if it is null.</summary>
    public void Write(string key, SimObject? value)
    {
        if (this[key] == value)
            return;
        _ = _durable.TryAdd(key, this[key]);
        History.Add((key, this[key]));
        Replace(key, value);
        if (!IsDirectory)
            Flush();
    }

    /// <summary>Changes the medium without a call, as a fault does.</summary>
    public void Replace(string key, SimObject? value)
    {
        ChangeCount++;
        UsedBytes += (value?.Stored.Length ?? 0) - (this[key]?.Stored.Length ?? 0);
        if (value is null)
            _ = Objects.Remove(key);
        else
            Objects[key] = value;
    }

    public void Flush() => _durable.Clear();

    public override string ToString() =>
        $"{Name} ({(IsEncrypted ? "encrypted " : "")}{(IsGateway ? "cold " : "")}"
        + $"{(IsBucket ? "bucket" : Tier is null ? "directory" : "container")}{(Tape is null ? "" : " and tape")})";

    /// <summary>Undoes the unflushed changes of some keys.</summary>
    public void LosePower(Func<string, bool> isUndone)
    {
        foreach (var (key, value) in _durable.Where(entry => isUndone(entry.Key)))
            Replace(key, value);
        Flush();
    }
}
