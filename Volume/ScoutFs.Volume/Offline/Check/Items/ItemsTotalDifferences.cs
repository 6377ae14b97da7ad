using System;
using ScoutFs.Volume.Format;

namespace ScoutFs.Volume.Offline.Check.Items;

/// <summary>The name of a total.</summary>
internal readonly record struct TotalId(ulong A, ulong B, ulong C) : IComparable<TotalId>
{
    /// <summary>Uses a per-process seed, so that a crafted volume cannot cause collisions.</summary>
    public override int GetHashCode() => HashCode.Combine(A, B, C);

    /// <inheritdoc/>
    public int CompareTo(TotalId other) => (A, B, C).CompareTo((other.A, other.B, other.C));
}

/// <summary>Finds totals that differ from the sums of the xattrs tagged totl (I90).</summary>
internal sealed class ItemsTotalDifferences
{
    private readonly ItemsDifferenceTable<TotalId, TotalState> _table;

    /// <summary>Creates an instance.</summary>
    public ItemsTotalDifferences(ItemsBuckets buckets) => _table = new(buckets);

    /// <summary>Returns true if the current round collects this bucket.</summary>
    public bool IsSelected(int bucket) => _table.IsSelected(bucket);

    /// <summary>Records an existing total.</summary>
    public void AddItem(in TotalId id, ulong total, ulong count)
    {
        ref var state = ref _table.At(id);
        state.ItemTotal += total;
        state.ItemCount += count;
    }

    /// <summary>Records an xattr that contributes to a total.</summary>
    public void AddNeed(in TotalId id, ulong value)
    {
        ref var state = ref _table.At(id);
        state.XattrTotal += value;
        state.XattrCount++;
    }

    /// <summary>Keeps the inconsistent totals.</summary>
    public void EndRound()
    {
        foreach (var (id, state) in _table.States)
        {
            if (state.ItemTotal != state.XattrTotal || state.ItemCount != state.XattrCount)
                _table.Keep(id, state);
        }

        _table.EndRound();
    }

    /// <summary>Reports all inconsistent totals, except where another finding is the cause.</summary>
    public void Evaluate(ItemsFindings findings)
    {
        _table.Finish();
        ulong unknownXattrs = findings.UnknownXattrs;
        foreach (var (id, state) in _table.Kept)
        {
            // Unreadable xattrs may account for the difference.
            ulong lacking = state.ItemCount - state.XattrCount;
            if (lacking != 0 && lacking <= unknownXattrs)
            {
                unknownXattrs -= lacking;
                continue;
            }

            findings.Report(
                "I90",
                "xattr totals",
                Keys.XattrTotal(id.A, id.B, id.C).ToString(),
                $"The total {id.A}.{id.B}.{id.C} is {state.ItemTotal} with a count of {state.ItemCount}, but "
                + $"{state.XattrCount} xattrs tagged totl add up to {state.XattrTotal}.");
        }

        if (_table.IsIncomplete)
        {
            findings.Report(
                "I90", "xattr totals", string.Empty, "More totals than are listed differ from the xattrs.");
        }
    }

    private struct TotalState
    {
        public ulong ItemTotal;
        public ulong ItemCount;
        public ulong XattrTotal;
        public ulong XattrCount;
    }
}
