using System;
using System.Collections.Generic;
using System.Runtime.InteropServices;

namespace ScoutFs.Volume.Offline.Check.Items;

/// <summary>Collects the state of the objects in the selected buckets and keeps the inconsistent ones.</summary>
/// <remarks>
/// Memory is bounded: a round tracks only the first <see cref="ItemsBuckets.MaxObjects"/> objects. An object is tracked
/// from its first item or not at all, so the state of every tracked object is complete.
/// </remarks>
internal sealed class ItemsDifferenceTable<TKey, TState>
    where TKey : struct, IEquatable<TKey>, IComparable<TKey>
    where TState : struct
{
    /// <summary>Maximum number of objects that are reported individually.</summary>
    public const int MaxKept = 4096;

    private readonly ItemsBuckets _buckets;
    private readonly Dictionary<TKey, TState> _states = [];
    private readonly List<(TKey Key, TState State)> _kept = [];
    private TState _untaken;

    /// <summary>Creates an empty table.</summary>
    public ItemsDifferenceTable(ItemsBuckets buckets) => _buckets = buckets;

    /// <summary>The inconsistent objects, in ascending order after <see cref="Finish"/>.</summary>
    public IReadOnlyList<(TKey Key, TState State)> Kept => _kept;

    /// <summary>Objects in the current round.</summary>
    public IReadOnlyDictionary<TKey, TState> States => _states;

    /// <summary>There may be inconsistent objects that are not in <see cref="Kept"/>.</summary>
    public bool IsIncomplete { get; private set; }

    /// <summary>Returns true if the current round collects this bucket.</summary>
    public bool IsSelected(int bucket) => _buckets.IsSelected(bucket);

    /// <summary>Returns a reference to an object's state for the caller to update.</summary>
    public ref TState At(in TKey key)
    {
        if (_states.Count < ItemsBuckets.MaxObjects)
            return ref CollectionsMarshal.GetValueRefOrAddDefault(_states, key, out _);
        if (_states.ContainsKey(key))
            return ref CollectionsMarshal.GetValueRefOrAddDefault(_states, key, out _);
        IsIncomplete = true;
        _untaken = default;
        return ref _untaken;
    }

    /// <summary>Keeps an object of the current round.</summary>
    public void Keep(in TKey key, in TState state)
    {
        if (_kept.Count < MaxKept)
            _kept.Add((key, state));
        else
            IsIncomplete = true;
    }

    /// <summary>Clears the objects of the current round.</summary>
    public void EndRound() => _states.Clear();

    /// <summary>Sorts the results after the last round.</summary>
    public void Finish()
    {
        _kept.Sort(static (left, right) => left.Key.CompareTo(right.Key));
        if (_buckets.Remaining > 0)
            IsIncomplete = true;
    }
}
