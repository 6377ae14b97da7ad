using System;
using System.Collections.Generic;
using System.Linq;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Format;

namespace ScoutFs.Archiver.Planning;

/// <summary>Chooses the runs of a catalogue to merge next.</summary>
/// <remarks>A lookup reads from every run, so an indexed catalogue has few: each is 64 times as large as the next.
/// While changes arrive quickly, that would rewrite too much, so a large run rests between its merges.</remarks>
internal static class MergePolicy
{
    /// <summary>Without an index, the number of runs on one level that are merged into the next.</summary>
    public const int RunsOfLevel = 32;

    /// <summary>With an index, the number of batches that are merged.</summary>
    public const int MinBatches = 8;

    /// <summary>A run is merged with the smaller ones when it is at most so many times as large as they are.</summary>
    public const int Ratio = 64;

    private const int MaxBatches = 256;
    private const long SmallBytes = 1 << 20;

    // About a tenth of the speed of a merge.
    private const double RestBytesPerSecond = 500_000;

    /// <summary>The runs to merge in a catalogue without an index.</summary>
    public static IReadOnlyList<CatalogueRun> SelectLevel(IEnumerable<CatalogueRun> runs) =>
        runs.Where(run => run.Name.Level < PartName.WholeLevel).GroupBy(run => run.Name.Level)
            .MaxBy(level => level.Count()) is { } fullest && fullest.Count() >= RunsOfLevel
            ? [.. fullest.Take(RunsOfLevel * 4)]
            : [];

    /// <summary>The indexed runs to merge.</summary>
    public static IReadOnlyList<CatalogueRun> Select(IEnumerable<CatalogueRun> runs, DateTimeOffset now)
    {
        var isBatch = runs.ToLookup(run => run.Name.Level <= PartName.ExpiryLevel);
        if (isBatch[true].Count() >= MinBatches)
            return [.. isBatch[true].Take(MaxBatches)];
        var merged = isBatch[false].OrderBy(run => run.Bytes).ToList();
        for (int first = 0; first < merged.Count; first++)
        {
            int end = first + 1;
            for (long bytes = merged[first].Bytes; end < merged.Count && IsDue(merged[end], bytes); end++)
                bytes += merged[end].Bytes;

            // The smaller runs add little. Only a merge of all runs can drop expired lines.
            if (end > first + 1)
                return [.. isBatch[true], .. merged[..end]];
        }

        return [];

        bool IsDue(CatalogueRun run, long smallerBytes) => run.Bytes <= Math.Max(SmallBytes, 2 * smallerBytes)
            || (run.Bytes <= Ratio * smallerBytes
                && (now - run.Name.Time).Duration().TotalSeconds >= run.Bytes / RestBytesPerSecond);
    }
}
