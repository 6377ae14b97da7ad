using System;
using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Unicode;

namespace ScoutFs.Platform.Text;

/// <summary>Converts between file names, which are bytes in no particular encoding, and text.</summary>
/// <remarks>
/// The lossless form decodes valid UTF-8 and maps every other byte to the lone surrogate U+DC00 + byte, like Python's
/// surrogateescape and the Windows front end. The printable form is for display: it writes unprintable bytes and
/// terminal control characters as <c>\xNN</c>. Stateless and thread-safe.
/// </remarks>
public static class NameText
{
    private const char EscapeFirst = '\udc80';
    private const char EscapeLast = '\udcff';
    private const char EscapeOffset = '\udc00';

    /// <summary>Converts bytes to text losslessly.</summary>
    public static string Decode(ReadOnlySpan<byte> name)
    {
        if (Utf8.IsValid(name))
            return Encoding.UTF8.GetString(name);
        var text = new StringBuilder(name.Length);
        while (name.Length > 0)
        {
            bool isValid = Rune.DecodeFromUtf8(name, out var rune, out int consumed) == OperationStatus.Done;
            if (isValid)
                _ = text.Append(rune.ToString());
            for (int i = 0; i < consumed && !isValid; i++)
                _ = text.Append((char)(EscapeOffset + name[i]));
            name = name[consumed..];
        }

        return text.ToString();
    }

    /// <summary>Converts text to bytes; the inverse of <see cref="Decode"/>.</summary>
    /// <param name="text">Any text without lone surrogates other than U+DC80..U+DCFF.</param>
    /// <param name="name">The bytes; empty when false is returned.</param>
    /// <returns>False for other lone surrogates, and for escapes of bytes that are valid UTF-8 together.</returns>
    public static bool TryEncode(string text, out byte[] name)
    {
        if (Ascii.IsValid(text))
        {
            name = Encoding.ASCII.GetBytes(text);
            return true;
        }

        var bytes = new ArrayBufferWriter<byte>(text.Length + 16);
        for (int i = 0; i < text.Length;)
        {
            if (Rune.TryGetRuneAt(text, i, out var rune))
            {
                bytes.Advance(rune.EncodeToUtf8(bytes.GetSpan(4)));
                i += rune.Utf16SequenceLength;
                continue;
            }

            char unit = text[i++];
            if (unit is < EscapeFirst or > EscapeLast)
            {
                name = [];
                return false;
            }

            bytes.GetSpan(1)[0] = (byte)(unit - EscapeOffset);
            bytes.Advance(1);
        }

        name = bytes.WrittenSpan.ToArray();
        if (string.Equals(Decode(name), text, StringComparison.Ordinal))
            return true;
        name = [];
        return false;
    }

    /// <summary>Whether the text contains escapes of non-UTF-8 bytes, as produced by <see cref="Decode"/>.</summary>
    public static bool HasOtherBytes(ReadOnlySpan<char> text)
    {
        for (int i = 0; i < text.Length; i++)
        {
            if (text[i] is >= EscapeFirst and <= EscapeLast)
                return true;

            // The low half of a surrogate pair can look like an escape.
            if (char.IsHighSurrogate(text[i]) && i + 1 < text.Length && char.IsLowSurrogate(text[i + 1]))
                i++;
        }

        return false;
    }

    /// <summary>Makes a message that contains names displayable, by writing non-UTF-8 bytes as <c>\xNN</c>.</summary>
    public static string Readable(string text)
    {
        if (!HasOtherBytes(text))
            return text;
        var readable = new StringBuilder(text.Length + 16);
        for (int i = 0; i < text.Length; i++)
        {
            if (!HasOtherBytes(text.AsSpan(i, 1)) || (i > 0 && char.IsSurrogatePair(text[i - 1], text[i])))
                _ = readable.Append(text[i]);
            else
                _ = readable.Append(CultureInfo.InvariantCulture, $"\\x{text[i] - EscapeOffset:x2}");
        }

        return readable.ToString();
    }

    /// <summary>Escapes text that contains names as <see cref="Printable"/> does, producing a single line.</summary>
    public static string Escape(string text) => text.AsSpan().ContainsAnyExceptInRange(' ', '~')
        ? Printable(TryEncode(text, out byte[] bytes) ? bytes : Encoding.UTF8.GetBytes(text))
        : text;

    /// <summary>A message of several lines, escaped as by <see cref="Escape"/> except for line ends and tabs.</summary>
    public static string EscapeLines(string text)
    {
        var escaped = new StringBuilder(text.Length);
        for (int start = 0, i = 0; i <= text.Length; i++)
        {
            if (i < text.Length && text.AsSpan(i) is not (['\n' or '\t', ..] or ['\r', '\n', ..]))
                continue;
            _ = escaped.Append(Escape(text[start..i])).Append(text, i, Math.Min(1, text.Length - i));
            start = i + 1;
        }

        return escaped.ToString();
    }

    /// <summary>Formats bytes for display: UTF-8 unchanged, control characters and invalid bytes as
    /// <c>\xNN</c>.</summary>
    public static string Printable(ReadOnlySpan<byte> name)
    {
        var text = new StringBuilder(name.Length);
        while (name.Length > 0)
        {
            bool isValid = Rune.DecodeFromUtf8(name, out var rune, out int consumed) == OperationStatus.Done;
            bool isShown = isValid && IsShown(rune);
            if (isShown)
                _ = text.Append(rune.ToString());
            for (int i = 0; i < consumed && !isShown; i++)
                _ = text.Append(CultureInfo.InvariantCulture, $"\\x{name[i]:x2}");
            name = name[consumed..];
        }

        return text.ToString();
    }

    // Format characters (the bidirectional overrides among them) can make a name look like another one.
    private static bool IsShown(Rune rune) => Rune.GetUnicodeCategory(rune) switch
    {
        UnicodeCategory.Control or UnicodeCategory.Format or UnicodeCategory.LineSeparator
            or UnicodeCategory.ParagraphSeparator or UnicodeCategory.PrivateUse
            or UnicodeCategory.OtherNotAssigned => false,
        _ => true,
    };
}
