using System;
using System.Collections.Generic;
using System.Linq;
using System.Text.RegularExpressions;

namespace ScoutFs.Tidy;

/// <summary>Sources and scripts cite only documents that are in the repository.</summary>
public static partial class CitationRules
{
    /// <summary>Finds section numbers of unnamed documents, defect numbers, and pages that do not exist.</summary>
    /// <param name="file">Any text file.</param>
    /// <param name="exists">Whether a path, relative to the root of the repository, exists.</param>
    public static IEnumerable<Violation> Check(SourceFile file, Func<string, bool> exists)
    {
        bool isPage = file.Path.EndsWith(".md", StringComparison.Ordinal);
        for (int i = 0; i < file.Lines.Length; i++)
        {
            string line = file.Lines[i];
            if (External().Match(line) is { Success: true } external)
                yield return file.At(i + 1, $"\"{external.Value}\" is not in the repository; state the fact instead");

            // Pages link to each other by relative paths, which DocumentTests checks.
            if (isPage)
                continue;
            foreach (string page in Page().Matches(line).Select(match => match.Value).Where(page => !exists(page)))
                yield return file.At(i + 1, $"cites {page}, which does not exist; give the path from the root");
        }
    }

    [GeneratedRegex(@"\b(?i:engine|cluster|archive|windows)(\.md)? §|\bDEV-\d+|\bshared/(spec|notes|tools|golden)\b")]
    private static partial Regex External();

    /// <summary>A path below docs, or a bare file name in capitals.</summary>
    [GeneratedRegex(@"\bdocs/[\w/-]+\.md\b|(?<![\w/])[A-Z]{4,}\.md\b")]
    private static partial Regex Page();
}
