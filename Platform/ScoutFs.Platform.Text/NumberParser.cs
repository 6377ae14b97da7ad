using System;
using System.Globalization;

namespace ScoutFs.Platform.Text;

/// <summary>Parses numbers and sizes from command lines and configuration files.</summary>
public static class NumberParser
{
    private const string Suffixes = "KMGTP";

    /// <summary>Parses a decimal, hexadecimal (0x) or octal (0) number. Negative numbers wrap, so -1 is the
    /// maximum.</summary>
    /// <param name="text">The input.</param>
    /// <param name="value">The number.</param>
    /// <returns>Null, or an error message.</returns>
    public static string? TryParse(string text, out ulong value)
    {
        bool isNegative = text.StartsWith('-');
        var digits = text.AsSpan(isNegative ? 1 : 0);
        bool isValid = digits.Length > 0 && char.IsAsciiHexDigit(digits[0]) && TryParseDigits(digits, out value);
        value = 0;
        if (isValid)
            _ = TryParseDigits(digits, out value);

        // The minimum in two's complement is -2^63.
        if (!isValid || (isNegative && value > 1UL << 63))
            return $"invalid 64bit value: '{text}'";
        if (isNegative)
            value = unchecked(0 - value);
        return null;
    }

    /// <summary>Parses a size: a number with at most one suffix K, M, G, T or P (powers of 1024).</summary>
    /// <param name="text">The input.</param>
    /// <param name="value">The number multiplied by its suffix.</param>
    /// <returns>Null, or an error message.</returns>
    public static string? TryParseSize(string text, out ulong value)
    {
        value = 0;
        if (text.Length == 0 || char.IsAsciiDigit(text[^1]) || IsHexadecimal(text))
            return TryParse(text, out value);
        int power = Suffixes.IndexOf(char.ToUpperInvariant(text[^1]), StringComparison.Ordinal) + 1;
        if (power == 0)
            return $"unknown suffix: '{text[^1]}'";
        string? fault = TryParse(text[..^1], out ulong number);
        if (fault is not null)
            return fault;
        if (number > ulong.MaxValue >> (10 * power))
            return $"invalid 64bit value: '{text}'";
        value = number << (10 * power);
        return null;
    }

    private static bool IsHexadecimal(string text) =>
        text.StartsWith("0x", StringComparison.OrdinalIgnoreCase) && char.IsAsciiHexDigit(text[^1]);

    private static bool TryParseDigits(ReadOnlySpan<char> digits, out ulong value)
    {
        if (digits.StartsWith("0x", StringComparison.OrdinalIgnoreCase))
            return ulong.TryParse(digits[2..], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out value);
        if (digits[0] != '0')
            return ulong.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out value);
        value = 0;
        foreach (char digit in digits)
        {
            if (digit is < '0' or > '7' || value > ulong.MaxValue >> 3)
                return false;
            value = (value << 3) | (uint)(digit - '0');
        }

        return true;
    }
}
