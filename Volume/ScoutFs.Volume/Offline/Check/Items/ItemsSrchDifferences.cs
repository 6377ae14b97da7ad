using System;
using ScoutFs.Volume.Format;

namespace ScoutFs.Volume.Offline.Check.Items;

/// <summary>A srch entry.</summary>
internal readonly record struct SrchId(ulong Hash, ulong Ino, ulong Id) : IComparable<SrchId>
{
    /// <summary>Uses a per-process seed, so that a crafted volume cannot cause collisions.</summary>
    public override int GetHashCode() => HashCode.Combine(Hash, Ino, Id);

    /// <inheritdoc/>
    public int CompareTo(SrchId other) => (Ino, Id, Hash).CompareTo((other.Ino, other.Id, other.Hash));
}

/// <summary>Finds srch entries that occur an odd number of times but have no xattr tagged srch, and vice versa
/// (I79).</summary>
internal sealed class ItemsSrchDifferences
{
    private readonly ItemsDifferenceTable<SrchId, SrchState> _table;

    /// <summary>Creates an instance.</summary>
    public ItemsSrchDifferences(ItemsBuckets buckets) => _table = new(buckets);

    /// <summary>Returns true if the current round collects this bucket.</summary>
    public bool IsSelected(int bucket) => _table.IsSelected(bucket);

    /// <summary>Records an existing entry.</summary>
    public void AddEntry(in SrchId id) => _table.At(id).Entries++;

    /// <summary>Records an xattr that requires an entry.</summary>
    public void AddNeed(in SrchId id) => _table.At(id).IsNeeded = true;

    /// <summary>Keeps the inconsistent entries.</summary>
    public void EndRound()
    {
        foreach (var (id, state) in _table.States)
        {
            if (((state.Entries & 1) != 0) != state.IsNeeded)
                _table.Keep(id, state);
        }

        _table.EndRound();
    }

    /// <summary>Reports all inconsistent entries, except where another finding is the cause.</summary>
    public void Evaluate(ItemsFindings findings)
    {
        _table.Finish();
        foreach (var (id, state) in _table.Kept)
        {
            if (!findings.HasFault(id.Ino, KnownInodeDefects.XattrUnknown))
                Report(findings, id, state);
        }

        if (_table.IsIncomplete)
        {
            findings.Report(
                "I79", "srch files", string.Empty, "More srch entries than are listed differ from the xattrs.");
        }
    }

    private static void Report(ItemsFindings findings, in SrchId id, in SrchState state)
    {
        string entry = new SrchEntry(id.Hash, id.Ino, id.Id).ToString();
        string times = state.Entries == 1 ? "once" : $"{state.Entries} times";
        if (state.IsNeeded)
        {
            string found = state.Entries == 0 ? "is not in the srch files" : $"is there {times}, which cancels out";
            findings.Report(
                "I79",
                $"inode {id.Ino}",
                $"entry {entry}",
                $"The xattr with id {id.Id} is tagged srch, but its entry {found}: a search does not find the inode.");
            return;
        }

        findings.Report(
            "I79",
            "srch files",
            $"entry {entry}",
            $"The entry is there {times}, but inode {id.Ino} has no such xattr: a search finds the inode by mistake.");
    }

    private struct SrchState
    {
        public uint Entries;
        public bool IsNeeded;
    }
}
