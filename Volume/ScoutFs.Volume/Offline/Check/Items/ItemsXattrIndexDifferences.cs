using System;
using ScoutFs.Volume.Format;

namespace ScoutFs.Volume.Offline.Check.Items;

/// <summary>The key of an xattr index item.</summary>
internal readonly record struct XattrIndexId(ulong Ino, ulong Id, byte Major, ulong Minor) : IComparable<XattrIndexId>
{
    /// <summary>Uses a per-process seed, so that a crafted volume cannot cause collisions.</summary>
    public override int GetHashCode() => HashCode.Combine(Ino, Id, Major, Minor);

    /// <inheritdoc/>
    public int CompareTo(XattrIndexId other)
    {
        int order = (Ino, Id).CompareTo((other.Ino, other.Id));
        return order != 0 ? order : (Major, Minor).CompareTo((other.Major, other.Minor));
    }
}

/// <summary>Finds xattr index items that are missing or that have no xattr tagged indx (I95).</summary>
internal sealed class ItemsXattrIndexDifferences
{
    private readonly ItemsDifferenceTable<XattrIndexId, XattrIndexState> _table;

    /// <summary>Creates an instance.</summary>
    public ItemsXattrIndexDifferences(ItemsBuckets buckets) => _table = new(buckets);

    /// <summary>Returns true if the current round collects this bucket.</summary>
    public bool IsSelected(int bucket) => _table.IsSelected(bucket);

    /// <summary>Records an existing index item.</summary>
    public void AddItem(in XattrIndexId id) => _table.At(id).HasItem = true;

    /// <summary>Records an xattr that requires an index item.</summary>
    public void AddNeed(in XattrIndexId id) => _table.At(id).IsNeeded = true;

    /// <summary>Keeps the inconsistent keys.</summary>
    public void EndRound()
    {
        foreach (var (id, state) in _table.States)
        {
            if (state.HasItem != state.IsNeeded)
                _table.Keep(id, state);
        }

        _table.EndRound();
    }

    /// <summary>Reports all inconsistent keys, except where another finding is the cause.</summary>
    public void Evaluate(ItemsFindings findings)
    {
        _table.Finish();
        foreach (var (id, state) in _table.Kept)
        {
            if (!findings.HasFault(id.Ino, KnownInodeDefects.XattrUnknown))
                Report(findings, id, state.HasItem);
        }

        if (_table.IsIncomplete)
        {
            findings.Report(
                "I95", "xattr index", string.Empty, "More items of the index than are listed differ from the xattrs.");
        }
    }

    private static void Report(ItemsFindings findings, in XattrIndexId id, bool hasItem)
    {
        string where = Keys.XattrIndex(id.Major, id.Minor, id.Ino, id.Id).ToString();
        if (hasItem)
        {
            // Linux scoutfs may leave the item behind when it deletes a file, or deletes an xattr on a different mount
            // than the one that created it. Readers of such an index must verify the xattr itself.
            findings.Report(
                "I95",
                "xattr index",
                where,
                $"The index has inode {id.Ino} at {id.Major}.{id.Minor} for xattr id {id.Id}, but the inode has no "
                + "such xattr; Linux is known to leave such items behind.",
                FindingSeverity.Warning);
            return;
        }

        findings.Report(
            "I95",
            $"inode {id.Ino}",
            where,
            $"The xattr with id {id.Id} is tagged indx, but the index lacks the inode at {id.Major}.{id.Minor}.");
    }

    private struct XattrIndexState
    {
        public bool HasItem;
        public bool IsNeeded;
    }
}
