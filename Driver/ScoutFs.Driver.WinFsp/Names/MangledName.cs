using System;
using ScoutFs.Volume.Format;

namespace ScoutFs.Driver.WinFsp.Names;

/// <summary>Aliases for names that differ from an older entry only in case: "read~0000C.me" is the name "read.me" at
/// position 12 of its directory.</summary>
/// <remarks>Positions are stored on disk and never change, so all nodes produce the same alias, and it resolves to its
/// entry without a search. Stateless and thread-safe.</remarks>
internal static class MangledName
{
    private const string Digits = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";
    private const int MinDigits = 5;
    private const int MaxExtensionUnits = 32;

    /// <summary>Builds the alias of a name.</summary>
    /// <param name="spelling">The unmangled Windows name.</param>
    /// <param name="pos">Its position.</param>
    /// <param name="tildes">Number of tildes: 1, or more if the alias collides with a real name.</param>
    public static string Write(ReadOnlySpan<char> spelling, ulong pos, int tildes)
    {
        Span<char> number = stackalloc char[13];
        int first = number.Length;
        for (ulong rest = pos; rest != 0 || number.Length - first < MinDigits; rest >>= 5)
            number[--first] = Digits[(int)(rest & 31)];
        int dot = spelling.LastIndexOf('.');
        if (dot <= 0 || spelling.Length - dot > MaxExtensionUnits)
            dot = spelling.Length;
        var extension = spelling[dot..];
        int capacity = FormatConstants.MaxNameBytes - tildes - (number.Length - first) - extension.Length;
        var stem = spelling[..Math.Min(dot, capacity)];

        // Do not split a surrogate pair.
        if (stem.Length < dot && char.IsHighSurrogate(stem[^1]))
            stem = stem[..^1];
        return $"{stem}{new string('~', tildes)}{number[first..]}{extension}";
    }

    /// <summary>Extracts the position from a name that has the form of an alias.</summary>
    public static bool TryRead(ReadOnlySpan<char> spelling, out ulong pos, out int tildes)
    {
        pos = 0;
        tildes = 0;
        int at = spelling.LastIndexOf('~') + 1;
        if (at == 0)
            return false;
        int digits = 0;
        for (; at + digits < spelling.Length && spelling[at + digits] != '.'; digits++)
        {
            int digit = Digits.IndexOf(char.ToUpperInvariant(spelling[at + digits]), StringComparison.Ordinal);
            if (digit < 0 || pos >> 59 != 0)
                return false;
            pos = (pos << 5) | (uint)digit;
        }

        while (at > tildes && spelling[at - tildes - 1] == '~')
            tildes++;
        return digits >= MinDigits;
    }
}
