using System;
using System.Linq;
using System.Text;
using System.Text.Unicode;

namespace ScoutFs.Soak.Archiver.Property;

/// <summary>Strings with one character for each byte, which can hold any name that Linux allows.</summary>
internal static class ByteStrings
{
    /// <summary>The UTF-8 bytes of a text.</summary>
    public static string Of(string text) => Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(text));

    /// <summary>Whether the bytes are valid UTF-8, as arguments of .NET programs must be.</summary>
    public static bool IsText(string bytes) => Utf8.IsValid(Encoding.Latin1.GetBytes(bytes));

    /// <summary>A word of bash that stands for these bytes, and is safe to print.</summary>
    public static string Quote(string bytes) => bytes.Length > 0 && bytes.All(IsPlain)
        ? bytes
        : $"$'{string.Concat(bytes.Select(static one => IsPlain(one) ? $"{one}" : $"\\x{(int)one:x2}"))}'";

    private static bool IsPlain(char one) =>
        char.IsAsciiLetterOrDigit(one) || "/.-_".Contains(one, StringComparison.Ordinal);
}
