using System;
using System.Globalization;
using System.Linq;
using ScoutFs.Platform.Text;
using ScoutFs.WebConsole.Models;
using ScoutFs.WebConsole.Readings;
using ScoutFs.WebConsole.Sources;

namespace ScoutFs.WebConsole.Parts;

/// <summary>The rows of <c>usage</c>, for the page and for its CSV export.</summary>
public static class UsageTable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    /// <summary>The key that a request has chosen.</summary>
    public static string KeyOf(PageRequest request) => request.Choice("by", "folder", "owner", "state", "store");

    public static Source<Usage> SourceOf(VolumeView volume, string key) =>
        volume.ArchiverCommand("usage", "--by", key).AsDocument<Usage>(Interval);

    /// <summary>The folder above another; null for the root.</summary>
    public static string? ParentOf(string folder) =>
        folder == "/" ? null : folder.LastIndexOf('/') is > 0 and int end ? folder[..end] : "/";

    /// <summary>All rows in the format of RFC 4180, with the field names of <c>--json</c>.</summary>
    public static string ToCsv(Usage usage) => string.Concat(
        usage.Rows.Select(row => string.Create(
                CultureInfo.InvariantCulture,
                $"{Quote(row.Name)},{row.Files},{row.Bytes},{row.OnlineBytes},{row.PartialBytes},{row.ReleasedBytes},"
                + $"{row.ExcludedBytes},{row.UncopiedBytes}\r\n"))
            .Prepend("name,files,bytes,online_bytes,partial_bytes,released_bytes,excluded_bytes,uncopied_bytes\r\n"));

    // A spreadsheet runs a cell that begins like a formula, even a quoted one. One that expects semicolons also
    // begins a cell after each of them.
    private static string Quote(string name)
    {
        var cells = NameText.Escape(name).Split(';').Select(
            cell => cell.TrimStart(' ', '"') is ['=' or '+' or '-' or '@', ..] ? $"'{cell}" : cell);
        return $"\"{string.Join(';', cells).Replace("\"", "\"\"", StringComparison.Ordinal)}\"";
    }
}
