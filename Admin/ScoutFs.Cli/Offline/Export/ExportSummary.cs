using System.Collections.Generic;
using System.Globalization;
using ScoutFs.Cli.Offline.Files;
using ScoutFs.Cli.Shared;
using ScoutFs.Volume.Offline.Read;

namespace ScoutFs.Cli.Offline.Export;

/// <summary>What an export did, and what it could not copy.</summary>
internal sealed class ExportSummary
{
    // What could not be copied, by kind: a volume can hold it a million times.
    private readonly SortedDictionary<string, long> _losses = new(System.StringComparer.Ordinal);

    /// <summary>Paths that were made.</summary>
    public long PathCount { get; set; }

    /// <summary>Bytes of contents that were written.</summary>
    public long ByteCount { get; set; }

    /// <summary>Paths that were left out.</summary>
    public long SkippedCount { get; set; }

    /// <summary>Counts something that this system or user cannot copy.</summary>
    public void AddLoss(string kind) => _losses[kind] = _losses.GetValueOrDefault(kind) + 1;

    /// <summary>Prints what was lost, then the sum.</summary>
    public void Print(CliConsole console, string destination, bool isJson)
    {
        foreach (var (kind, count) in _losses)
            console.Note(string.Create(CultureInfo.InvariantCulture, $"note: not copied, {count} times: {kind}"));
        if (isJson)
        {
            var line = new JsonLine();
            line.BeginObject();
            line.Member("destination", destination);
            line.Member("paths", PathCount);
            line.Member("bytes", ByteCount);
            line.Member("skipped", SkippedCount);
            line.Name("not_copied");
            line.BeginObject();
            foreach (var (kind, count) in _losses)
                line.Member(kind, count);
            line.EndObject();
            line.EndObject();
            VolumeEntryText.Print(console, line);
            return;
        }

        string skipped = SkippedCount == 0
            ? string.Empty
            : string.Create(CultureInfo.InvariantCulture, $", {SkippedCount} left out");
        console.Print(string.Create(
            CultureInfo.InvariantCulture,
            $"Copied {PathCount} paths with {ByteCount} bytes to {destination}{skipped}."));
    }
}
