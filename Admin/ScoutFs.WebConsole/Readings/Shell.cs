using System;
using System.Collections.Generic;
using System.Linq;

namespace ScoutFs.WebConsole.Readings;

/// <summary>Formats command lines that an administrator can paste into sh, or on Windows into PowerShell.</summary>
public static class Shell
{
    /// <summary>Joins words, and quotes those that need it.</summary>
    public static string Join(params IEnumerable<string> words) => string.Join(' ', words.Select(Quote));

    // PowerShell also ends a string at typographic quotation marks.
    private static string Quote(string word) =>
        word.Length > 0 && word.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '/' or ':' or '.' or '_'
            or '-' || (letter == '\\' && OperatingSystem.IsWindows()))
            ? word
            : "'" + string.Concat(word.Select(letter => (letter, OperatingSystem.IsWindows()) switch
            {
                ('\'' or (>= '\u2018' and <= '\u201b'), true) => $"{letter}{letter}",
                ('\'', false) => @"'\''",
                _ => $"{letter}",
            })) + "'";
}
