using System;
using System.Collections.Generic;
using System.Linq;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Files;

/// <summary>One data_version of one inode in the catalogue.</summary>
/// <param name="Record">The last record of that version.</param>
/// <param name="Time">When it was first recorded, in seconds since 1970.</param>
internal sealed record ArchivedVersion(InodeRecord Record, long Time)
{
    /// <summary>What <c>restore --version</c> takes. It never changes, and never names other data.</summary>
    public string Id => IdOf(Record);

    /// <summary>When a cleaning found the inode deleted, in seconds since 1970; null: none has.</summary>
    public long? DeletionTime { get; init; }

    /// <summary>The inode's type.</summary>
    public InodeState Inode => Record.ToState();

    /// <summary>False for a file whose data was not archived.</summary>
    public bool IsRestorable => !Inode.IsFile || Record.Size == 0 || Record.Copy is not null;

    /// <summary>The versions among the records of one inode that have a property, oldest first.</summary>
    public static IEnumerable<ArchivedVersion> Of(IReadOnlyList<InodeRecord> records, Func<InodeRecord, bool> counts) =>
        records.Where(record => !record.IsGone && counts(record)).GroupBy(IdOf).Select(
            same => new ArchivedVersion(same.Last(), same.First().Time) { DeletionTime = DeletionTimeOf(records) });

    /// <summary>The <see cref="DeletionTime"/> in the records of one inode.</summary>
    public static long? DeletionTimeOf(IReadOnlyList<InodeRecord> records) =>
        records[^1].IsGone ? records[^1].Time : null;

    /// <summary>The ID of a record's version: inode number and data_version, or 0 if it has no copy.</summary>
    public static string IdOf(InodeRecord record) =>
        $"{record.Ino}.{record.Copy?.Version ?? 0}";
}
