using System;
using System.IO.Enumeration;
using System.Linq;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Volumes;

/// <summary>Compares the names that a volume stores with those that people write. Immutable.</summary>
/// <param name="Map">How Windows shows the characters that it forbids; null: names are shown as stored.</param>
/// <param name="IgnoresCase">Names that differ only in case are the same.</param>
internal sealed record NameRules(NameMap? Map, bool IgnoresCase)
{
    /// <summary>The rules of Linux.</summary>
    public static NameRules Exact { get; } = new(Map: null, IgnoresCase: false);

    /// <summary>The form that all names have in common that differ only in case. It is the same on all hosts.</summary>
    public static string Fold(string name) => name.ToUpperInvariant();

    /// <summary>Whether two stored names or paths are the same.</summary>
    public bool AreEqual(string one, string other) => one.Length == other.Length && KeyOf(one) == KeyOf(other);

    /// <summary>Whether a stored path begins with a prefix, which may be written as stored or as shown.</summary>
    public bool StartsWith(string path, string prefix) =>
        IsAnySpelling(path, spelling => KeyOf(spelling).StartsWith(KeyOf(prefix), StringComparison.Ordinal));

    /// <summary>Whether a stored name or path matches a pattern with * and ?, written in either way.</summary>
    public bool Matches(string path, string pattern) =>
        IsAnySpelling(path, spelling => FileSystemName.MatchesSimpleExpression(pattern, spelling, IgnoresCase));

    /// <summary>A stored name, or a path with "/", as the mount shows it.</summary>
    public string ToShown(string path) => Map is null
        ? path
        : string.Join('/', path.Split('/').Select(name =>
            NameText.TryEncode(name, out byte[] bytes) ? Map.Decode(bytes) : name));

    /// <summary>A name as it is stored. One that the mount would never show is taken literally.</summary>
    public string ToStored(string name)
    {
        Span<byte> bytes = stackalloc byte[NameMap.MaxNameBytes];
        return Map?.Encode(name, bytes) is > 0 and int length ? NameText.Decode(bytes[..length]) : name;
    }

    private string KeyOf(string text) => IgnoresCase ? Fold(text) : text;

    private bool IsAnySpelling(string path, Func<string, bool> test) =>
        test(path) || (Map is not null && test(ToShown(path)));
}
