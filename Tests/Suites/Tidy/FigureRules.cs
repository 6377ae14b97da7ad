using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Text.RegularExpressions;

namespace ScoutFs.Tidy;

/// <summary>The figures in the README's Performance table are those of the pages that record the measurements.
/// </summary>
internal static partial class FigureRules
{
    private const string Heading = "## Performance";

    private const string SourceList = "Tests/Suites/Tidy/FigureRulesTests.cs";

    /// <summary>Finds figures that have no source or differ from it, and sources that have no figure.</summary>
    /// <remarks>Every number after the first cell of a row is a figure. It may omit decimals of its source, by
    /// rounding. Units are not compared.</remarks>
    /// <param name="readme">The page with the Performance table.</param>
    /// <param name="sources">One source for each figure; those of a row in the order of its figures.</param>
    /// <param name="find">Returns the page of a path, or null.</param>
    public static IEnumerable<Violation> Check(
        SourceFile readme, IReadOnlyList<FigureSource> sources, Func<string, SourceFile?> find)
    {
        List<FigureSource> unused = [.. sources];
        foreach (var (line, _, _, cells) in Rows(readme).Where(row => row.Section == Heading))
        {
            foreach (decimal figure in cells.Skip(1).SelectMany(Numbers))
            {
                var source = unused.Find(one => cells[0].StartsWith(one.Workload, StringComparison.Ordinal));
                if (source is null)
                {
                    yield return readme.At(line, $"{Text(figure)} has no source; add one to {SourceList}");
                    continue;
                }

                _ = unused.Remove(source);
                if (Compare(figure, source, find(source.Page)) is { } difference)
                    yield return readme.At(line, difference);
            }
        }

        foreach (FigureSource source in unused)
            yield return readme.At(0, $"no figure of \"{source.Workload}\" is left for a source in {SourceList}");
    }

    private static string? Compare(decimal figure, FigureSource source, SourceFile? page)
    {
        decimal[] measured = page is null ? [] : [.. Measurements(page, source)];
        string place = $"{source.Page}, row \"{source.Row}\", column \"{source.Column}\"";
        if (measured.Length != 1)
            return $"{place} must be one cell with a number; correct {SourceList}";
        return Math.Round(measured[0], figure.Scale, MidpointRounding.AwayFromZero) == figure
            ? null
            : $"{Text(figure)} differs from {Text(measured[0])} in {place}";
    }

    private static IEnumerable<decimal> Measurements(SourceFile page, FigureSource source) => Rows(page)
        .Where(row => string.Join(" | ", row.Cells).StartsWith(source.Row, StringComparison.Ordinal))
        .Select(row => row.Cells.ElementAtOrDefault(Array.IndexOf(row.Header, source.Column)) ?? "")
        .SelectMany(cell => Numbers(cell).Take(1));

    /// <summary>The rows of all tables of a page, without their headers.</summary>
    private static IEnumerable<(int Line, string Section, string[] Header, string[] Cells)> Rows(SourceFile page)
    {
        string section = "";
        string[] header = [];
        string above = "";
        for (int i = 0; i < page.Lines.Length; i++)
        {
            string line = page.Lines[i];
            if (!line.StartsWith('|'))
            {
                section = line.StartsWith("## ", StringComparison.Ordinal) ? line : section;
                header = [];
                above = "";
                continue;
            }

            string[] cells = line.Trim('|').Split('|', StringSplitOptions.TrimEntries);
            if (header.Length == 0)
            {
                header = cells;
            }
            else if (!line.StartsWith("|---", StringComparison.Ordinal))
            {
                above = cells[0].Length > 0 ? cells[0] : above;
                cells[0] = above;
                yield return (i + 1, section, header, cells);
            }
        }
    }

    private static IEnumerable<decimal> Numbers(string cell) => Number().Matches(cell).Select(
        match => decimal.Parse(match.Value.Replace(' ', ','), NumberStyles.Number, CultureInfo.InvariantCulture));

    private static string Text(decimal number) => number.ToString(CultureInfo.InvariantCulture);

    /// <summary>A number with commas or spaces between thousands, unless it is part of a name such as ext4.</summary>
    [GeneratedRegex(@"(?<![\w.])[0-9]+([, ][0-9]{3}(?![0-9]))*(\.[0-9]+)?")]
    private static partial Regex Number();
}
