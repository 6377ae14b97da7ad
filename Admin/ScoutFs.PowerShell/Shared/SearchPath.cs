using System.Collections.Generic;
using System.Linq;

namespace ScoutFs.PowerShell.Shared;

/// <summary>Parses the environment variable PATH.</summary>
internal static class SearchPath
{
    /// <summary>Returns its directories.</summary>
    /// <remarks>On Windows an entry may be quoted, and may then contain semicolons. Path.Combine of .NET Framework
    /// throws on quotes and on other characters that no path can have, so entries with those are skipped.</remarks>
    public static IEnumerable<string> Split(string value, bool isWindows)
    {
        if (!isWindows)
            return value.Split(':').Where(entry => entry.Length > 0);
        var entries = new List<string> { "" };
        bool isQuoted = false;
        foreach (char letter in value)
        {
            if (letter == '"')
                isQuoted = !isQuoted;
            else if (letter == ';' && !isQuoted)
                entries.Add("");
            else
                entries[entries.Count - 1] += letter;
        }

        return entries.Where(entry => entry.Length > 0 && !entry.Any(letter => letter is < ' ' or '<' or '>' or '|'));
    }
}
