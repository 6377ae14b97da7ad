using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Testing.Archive;

/// <summary>The medium of a store. A change of a directory is durable only after a flush. Not thread-safe.</summary>
internal class StoreModel(string name)
{
    // For each key with changes since the last flush: what a power failure may bring back.
    private SortedList<string, SimObject?> _durable = new(StringComparer.Ordinal);

    public string Name { get; } = name;

    public bool IsBucket { get; set; }

    /// <summary>The tier for file data if it is in Azure; otherwise null.</summary>
    public BlobTier? Tier { get; set; }

    public bool IsDirectory => !IsBucket && Tier is null;

    public LifecycleRule? Rule { get; set; }

    /// <summary>The credentials may not read the rule. Only the responses for its objects announce it.</summary>
    public bool HidesRule { get; set; }

    public int NextVersion { get; private set; } = 1;

    public SortedList<string, SimObject> Objects { get; private set; } = new(StringComparer.Ordinal);

    /// <summary>By version, each object's last change of tier. Until then it is being rehydrated.</summary>
    public ImmutableDictionary<int, (BlobTier Tier, DateTimeOffset Since)> Tiers { get; set; } = [];

    public int ChangeCount { get; private set; }

    public long UsedBytes { get; private set; }

    /// <summary>Null: unlimited.</summary>
    public long? CapacityBytes { get; set; }

    /// <summary>Longer objects are refused.</summary>
    public long MaxObjectBytes { get; set; } = long.MaxValue;

    public SimObject? this[string key] => Objects.GetValueOrDefault(key);

    public virtual StoreModel Copy()
    {
        var copy = (StoreModel)MemberwiseClone();
        copy.Objects = new(Objects, StringComparer.Ordinal);
        copy._durable = new(_durable, StringComparer.Ordinal);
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

    public virtual bool IsDurable(string key) => !_durable.ContainsKey(key);

    /// <summary>Writes an object, or deletes it if it is null.</summary>
    public virtual void Write(string key, SimObject? value)
    {
        if (this[key] == value)
            return;
        _ = _durable.TryAdd(key, this[key]);
        NextVersion++;
        Replace(key, value);
        if (!IsDirectory)
            Flush();
    }

    /// <summary>Changes the medium without a call, as a fault does.</summary>
    public virtual void Replace(string key, SimObject? value)
    {
        ChangeCount++;
        UsedBytes += (value?.Stored.Length ?? 0) - (this[key]?.Stored.Length ?? 0);
        if (value is null)
            _ = Objects.Remove(key);
        else
            Objects[key] = value;
    }

    /// <summary>Replaces all objects with those of a backup.</summary>
    public void Restore(StoreModel backup)
    {
        foreach (string key in Objects.Keys.Union(backup.Objects.Keys).ToList())
            Replace(key, backup[key]);
    }

    public void Flush() => _durable.Clear();

    /// <summary>Undoes the unflushed changes of some keys.</summary>
    public void LosePower(Func<string, bool> isUndone)
    {
        foreach (var (key, value) in _durable.Where(entry => isUndone(entry.Key)))
            Replace(key, value);
        Flush();
    }
}
