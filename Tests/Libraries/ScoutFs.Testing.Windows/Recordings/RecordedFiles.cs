using System;
using System.Collections.Generic;
using System.IO;
using System.IO.Compression;
using System.Linq;

namespace ScoutFs.Testing.Windows.Recordings;

/// <summary>The recordings of WinFsp's behaviour, by file; README.md says how they are packed.</summary>
internal static class RecordedFiles
{
    private const string PackedName = "recordings.txt.br";
    private const string TreeName = "tree";
    private const string FileMark = "==== ";

    private static readonly Dictionary<string, string> Texts = Unpack();

    /// <summary>Names of the files with scenarios.</summary>
    public static IEnumerable<string> Groups
        => Texts.Keys.Where(name => name != TreeName).Order(StringComparer.Ordinal);

    /// <summary>What every scenario starts with, one file a line.</summary>
    public static string[] TreeLines() => Texts[TreeName].Split('\n', StringSplitOptions.RemoveEmptyEntries);

    public static IEnumerable<Scenario> Scenarios(string group) => Scenario.Parse(group, Texts[group]);

    private static Dictionary<string, string> Unpack()
    {
        using Stream packed = typeof(RecordedFiles).Assembly.GetManifestResourceStream(PackedName)!;
        using var reader = new StreamReader(new BrotliStream(packed, CompressionMode.Decompress));
        return reader.ReadToEnd().Split(FileMark, StringSplitOptions.RemoveEmptyEntries).ToDictionary(
            file => file[..file.IndexOf('\n', StringComparison.Ordinal)],
            file => file[(file.IndexOf('\n', StringComparison.Ordinal) + 1)..]);
    }
}
