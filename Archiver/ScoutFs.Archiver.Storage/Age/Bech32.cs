using System;
using System.Linq;

namespace ScoutFs.Archiver.Age;

/// <summary>The text encoding of age's keys (BIP 173).</summary>
internal static class Bech32
{
    private const string Digits = "qpzry9x8gf2tvdw0s3jn54khce6mua7l";
    private const int ChecksumDigits = 6;

    private static readonly int[] Generator = [0x3b6a57b2, 0x26508e6d, 0x1ea119fa, 0x3d4233dd, 0x2a1462b3];

    /// <summary>Encodes bytes, in lower case.</summary>
    public static string Encode(string prefix, byte[] bytes)
    {
        int[] digits = Regroup([.. bytes], 8, 5);
        int[] checkedDigits =
            [.. prefix.Select(one => one >> 5), 0, .. prefix.Select(one => one & 31), .. digits, 0, 0, 0, 0, 0, 0];
        int checksum = checkedDigits.Aggregate(1, Step) ^ 1;
        return $"{prefix}1{string.Concat(digits.Concat(Regroup([checksum], 30, 5)).Select(digit => Digits[digit]))}";
    }

    /// <summary>Decodes a number of bytes; null if the text has another prefix, length or checksum.</summary>
    public static byte[]? TryDecode(string prefix, string text, int length)
    {
        int[] digits = [.. text.Skip(prefix.Length + 1).SkipLast(ChecksumDigits)
            .Select(letter => Digits.IndexOf(letter, StringComparison.OrdinalIgnoreCase))];
        byte[] bytes = [.. Regroup(digits, 5, 8).Take(length).Select(value => (byte)value)];
        return bytes.Length == length && Encode(prefix, bytes).Equals(text, StringComparison.OrdinalIgnoreCase)
            ? bytes
            : null;
    }

    private static int Step(int state, int digit)
    {
        int next = ((state & 0x1ffffff) << 5) ^ digit;
        for (int bit = 0; bit < Generator.Length; bit++)
            next ^= ((state >> (25 + bit)) & 1) * Generator[bit];
        return next;
    }

    // The last group is padded with zeros.
    private static int[] Regroup(int[] values, int fromBits, int toBits)
    {
        int[] groups = new int[((values.Length * fromBits) + toBits - 1) / toBits];
        for (int at = 0; at < values.Length * fromBits; at++)
        {
            int bit = (values[at / fromBits] >> (fromBits - 1 - (at % fromBits))) & 1;
            groups[at / toBits] |= bit << (toBits - 1 - (at % toBits));
        }

        return groups;
    }
}
