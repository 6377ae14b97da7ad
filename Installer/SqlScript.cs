using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text;

namespace ScoutFs.Installer;

/// <summary>Parses a script of Windows Installer SQL. A statement ends with a semicolon at the end of a line, and lines
/// that begin with -- are comments. A string literal that spans lines is joined without whitespace.</summary>
internal static class SqlScript
{
    /// <summary>Reads a script.</summary>
    public static IEnumerable<string> Read(string path)
    {
        var statement = new StringBuilder();
        foreach (string line in File.ReadLines(path).Select(line => line.Trim()))
        {
            if (line.Length == 0 || line.StartsWith("--", StringComparison.Ordinal))
                continue;
            _ = statement.Append(line);
            bool isInString = statement.ToString().Count(letter => letter == '\'') % 2 == 1;
            if (isInString)
                continue;
            if (line.EndsWith(';'))
            {
                statement.Length--;
                yield return statement.ToString();
                _ = statement.Clear();
            }
            else
            {
                _ = statement.Append(' ');
            }
        }
    }
}
