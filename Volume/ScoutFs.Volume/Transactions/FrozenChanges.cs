using System.Collections.Generic;
using ScoutFs.Volume.Allocation;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Items;

namespace ScoutFs.Volume.Transactions;

/// <summary>The changes of the generation that a commit is writing; reused from commit to commit.</summary>
/// <remarks>Filled under the mount lock. After that, only the commit accesses it.</remarks>
internal sealed class FrozenChanges
{
    /// <summary>The dirty items.</summary>
    public DirtyItems Items { get; } = new();

    /// <summary>Entries for the srch log.</summary>
    public List<SrchEntry> SrchEntries { get; set; } = [];

    /// <summary>Data blocks that files no longer reference.</summary>
    public ExtentSet FreedData { get; set; } = new();

    /// <summary>Data blocks that were taken from the data_avail tree and not allocated.</summary>
    public List<FreeExtent> UnusedData { get; } = [];
}
