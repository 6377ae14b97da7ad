using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.IO.Enumeration;
using System.Linq;
using System.Text;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Format;

namespace ScoutFs.Driver;

/// <summary>The names of the files that only one node at a time may have open for writing, because their applications
/// depend on byte-range locks that WinFsp keeps within a node.</summary>
/// <remarks>Stored in an xattr of the root directory, one pattern per line. Immutable.</remarks>
public sealed class SingleWriterPatterns
{
    /// <summary>The xattr. Without it, <see cref="Default"/> applies.</summary>
    public const string XattrName = SettingNames.SingleWriter;

    /// <summary>Maximum number of patterns. That many of the longest fit in an xattr.</summary>
    public const int MaxCount = 250;

    /// <summary>Creates a list without duplicates.</summary>
    public SingleWriterPatterns(IEnumerable<string> patterns) =>
        Patterns = [.. patterns.Distinct(StringComparer.OrdinalIgnoreCase)];

    /// <summary>The files of common databases, with their journals and lock files.</summary>
    public static SingleWriterPatterns Default { get; } = new(
    [
        // SQLite. Its journals are named after the database.
        "*.db", "*.db3", "*.sqlite", "*.sqlite3", "*-journal", "*-wal", "*-shm",

        // Access, Outlook, ESE and SQL Server.
        "*.mdb", "*.mde", "*.ldb", "*.accdb", "*.accde", "*.laccdb", "*.pst", "*.ost", "*.edb", "*.jfm", "*.jrs",
        "*.jtx", "edb*.log", "edb.chk", "*.mdf", "*.ndf", "*.ldf", "*.sdf",

        // QuickBooks, dBase and FoxPro, Firebird, LibreOffice Base, DuckDB.
        "*.qbw", "*.qbw.tlg", "*.dbf", "*.dbt", "*.mdx", "*.ndx", "*.cdx", "*.fpt", "*.dbc", "*.fdb", "*.odb",
        "*.duckdb", "*.duckdb.wal",
    ]);

    /// <summary>The patterns: file names in which * matches any text and ? one character.</summary>
    public ImmutableArray<string> Patterns { get; }

    /// <summary>Reads the xattr's value. Any value is valid; a line that is no pattern matches nothing.</summary>
    public static SingleWriterPatterns Parse(ReadOnlySpan<byte> value) => new(
        Encoding.UTF8.GetString(value).Split(['\n', '\r'], StringSplitOptions.RemoveEmptyEntries).Where(IsValid));

    /// <summary>Whether text is a pattern: 1 to 255 bytes, without path separators, colons and control
    /// characters.</summary>
    public static bool IsValid(string pattern) =>
        Encoding.UTF8.GetByteCount(pattern) is > 0 and <= FormatConstants.MaxNameBytes
        && !pattern.Any(static unit => unit is '/' or '\\' or ':' || char.IsControl(unit));

    /// <summary>Returns the xattr's value.</summary>
    public byte[] ToValue() => Encoding.UTF8.GetBytes(string.Join('\n', Patterns));

    /// <summary>Returns the first pattern that matches an on-disk name in any case; null if none does.</summary>
    public string? Find(ReadOnlySpan<byte> name)
    {
        Span<char> text = stackalloc char[FormatConstants.MaxNameBytes];
        text = text[..Encoding.UTF8.GetChars(name, text)];
        foreach (string pattern in Patterns)
        {
            // Nearly all names differ from a pattern in the last character.
            char last = pattern[^1];
            bool differs = last is not ('*' or '?') && char.IsAscii(last) && text is [.., < '\x80' and var unit]
                && (last | 0x20) != (unit | 0x20);
            if (!differs && FileSystemName.MatchesSimpleExpression(pattern, text))
                return pattern;
        }

        return null;
    }
}
