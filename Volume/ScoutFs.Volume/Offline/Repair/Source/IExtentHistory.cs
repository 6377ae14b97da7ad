using System;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline.Repair.Sorting;

namespace ScoutFs.Volume.Offline.Repair.Source;

/// <summary>Receives what unreachable blocks say about earlier uses of data blocks.</summary>
internal interface IExtentHistory
{
    /// <summary>The sorter that it fills.</summary>
    RecordSorter Sorter { get; }

    /// <summary>Takes an extent item of any age and any file, which proves that earlier owners have lost the blocks.
    /// </summary>
    void AddFormerOwner(in ItemKey key, ulong seq, ReadOnlySpan<byte> value);

    /// <summary>Takes blocks that were free after a seq, so that no extent item up to that seq still has them.
    /// </summary>
    void AddFormerlyFree(ulong first, ulong count, ulong seq);
}
