using System;
using ScoutFs.Volume.Format;

namespace ScoutFs.Volume.Offline.Check;

/// <summary>The severity of a finding.</summary>
public enum FindingSeverity
{
    /// <summary>Harmless, or a known deviation in volumes written by Linux scoutfs. No action is needed.</summary>
    Warning,

    /// <summary>The volume violates the format. Data may be lost or wrong.</summary>
    Error,
}

/// <summary>One problem that the checker found.</summary>
/// <param name="Invariant">ID of the invariant (format §18), such as "I25".</param>
/// <param name="Severity">Error or warning.</param>
/// <param name="Structure">The affected structure: "fs_root", "log_trees 1f3a….2 item_root", "inode 1042".</param>
/// <param name="Where">The block, item, key or entry. Empty if the structure is specific enough.</param>
/// <param name="What">A message that describes the problem, with expected and actual values.</param>
/// <param name="Meaning">A message that describes the impact and the next step.</param>
public sealed record Finding(
    string Invariant,
    FindingSeverity Severity,
    string Structure,
    string Where,
    string What,
    string Meaning);

/// <summary>Receives findings. The report counts them and limits how many it keeps.</summary>
public interface IFindingSink
{
    /// <summary>Reports a finding. Its meaning is looked up in the catalog of invariants.</summary>
    /// <param name="invariant">"I25".</param>
    /// <param name="structure">See <see cref="Finding.Structure"/>.</param>
    /// <param name="where">See <see cref="Finding.Where"/>.</param>
    /// <param name="what">See <see cref="Finding.What"/>.</param>
    /// <param name="severity">Error, or Warning for the cases marked W in format §18.</param>
    void Report(
        string invariant,
        string structure,
        string where,
        string what,
        FindingSeverity severity = FindingSeverity.Error);
}

/// <summary>Receives the items of the merged view in ascending key order, with deletions omitted and totals
/// summed.</summary>
public interface IItemSink
{
    /// <summary>One live item. The spans are valid during the call only.</summary>
    /// <param name="key">Its key.</param>
    /// <param name="seq">Seq of the winning version.</param>
    /// <param name="value">Its value.</param>
    void OnItem(in ItemKey key, ulong seq, ReadOnlySpan<byte> value);
}
