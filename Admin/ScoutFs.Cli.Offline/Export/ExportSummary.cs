using System.Collections.Generic;
using System.Globalization;
using ScoutFs.Cli.Offline.Files;
using ScoutFs.Cli.Shared;
using ScoutFs.Volume.Offline.Read;

namespace ScoutFs.Cli.Offline.Export;

/// <summary>Totals of an export, including what it could not copy.</summary>
internal sealed class ExportSummary
{
    // Counted by kind, because the same loss can occur millions of times.
    private readonly SortedDictionary<string, long> _losses = new(System.StringComparer.Ordinal);

    /// <summary>Paths created.</summary>
    public long PathCount { get; set; }

    /// <summary>Bytes of file data written.</summary>
    public long ByteCount { get; set; }

    /// <summary>Paths skipped.</summary>
    public long SkippedCount { get; set; }

    /// <summary>Counts something that this OS or user cannot copy. The kind is a key in the JSON output.</summary>
    public void AddLoss(string kind) => _losses[kind] = _losses.GetValueOrDefault(kind) + 1;

    /// <summary>Prints the losses, then the totals.</summary>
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
            : string.Create(CultureInfo.InvariantCulture, $", {SkippedCount} skipped");
        console.Print(string.Create(
            CultureInfo.InvariantCulture,
            $"Copied {PathCount} paths with {ByteCount} bytes to {destination}{skipped}."));
    }
}
