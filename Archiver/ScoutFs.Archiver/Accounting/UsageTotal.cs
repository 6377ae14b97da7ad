using ScoutFs.Archiver.Format;

namespace ScoutFs.Archiver.Accounting;

/// <summary>One of the archiver's totals.</summary>
/// <param name="Kind">What it counts.</param>
/// <param name="Id">The inode of a folder, or the ID that a quota limits.</param>
/// <param name="Uid">The owner, if the kind is a state.</param>
/// <param name="Files">The number of files.</param>
/// <param name="Bytes">The sum of their lengths.</param>
internal readonly record struct UsageTotal(TotalKind Kind, ulong Id, uint Uid, long Files, long Bytes);
