using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;

namespace ScoutFs.Volume.Offline.Check;

/// <summary>Receives the data extents of files for the accounting of the data device (I62).</summary>
public interface IExtentSink
{
    /// <summary>Receives a valid extent that has allocated blocks. Invalid extents are not delivered.</summary>
    /// <param name="ino">File.</param>
    /// <param name="firstBlock">First logical block, unit 4 KiB.</param>
    /// <param name="blkno">First block on the data device, unit 4 KiB.</param>
    /// <param name="count">Blocks, at least 1.</param>
    void OnDataExtent(ulong ino, ulong firstBlock, ulong blkno, ulong count);
}

/// <summary>Receives every srch entry of the volume, in no particular order.</summary>
public interface ISrchEntrySink
{
    /// <summary>One entry.</summary>
    void OnSrchEntry(in SrchEntry entry);
}

/// <summary>Runs additional passes over a volume, so that a check can identify a mismatch it has detected.</summary>
public interface ICheckPasses
{
    /// <summary>Delivers every item of the merged view, as in the first pass, without reporting findings.</summary>
    ValueTask PassItemsAsync(IItemSink sink, CancellationToken cancellationToken);

    /// <summary>Delivers every srch entry without reporting findings.</summary>
    ValueTask PassSrchEntriesAsync(ISrchEntrySink sink, CancellationToken cancellationToken);
}

/// <summary>Results of the structural checks that determine which item checks are possible.</summary>
/// <param name="ItemsComplete">Every block of every item tree was read.</param>
/// <param name="SrchEntriesComplete">Every srch block was read.</param>
/// <param name="ExpectedInodes">inode_count plus the deltas of all log trees, modulo 2^64 (I102).</param>
public readonly record struct CheckScope(bool ItemsComplete, bool SrchEntriesComplete, ulong ExpectedInodes);
