using System;
using System.Globalization;
using System.Text;

namespace ScoutFs.Tape.Format;

/// <summary>The three tar records before a member: an extended header, its attributes, and a ustar header.</summary>
/// <remarks>System.Formats.Tar varies their length, whereas offsets must follow from a bundle's index.</remarks>
internal static class PaxHeader
{
    /// <summary>The unit of a tar file.</summary>
    public const int RecordBytes = 512;

    /// <summary>Their length.</summary>
    public const int Bytes = 3 * RecordBytes;

    /// <summary>The longest name whose attributes fit in one record.</summary>
    public const int MaxNameBytes = 400;

    private const long MaxUstarBytes = (8L << 30) - 1;

    /// <summary>The space of a member, with its header and padding.</summary>
    public static long SpaceOf(long bytes) => Bytes + ((bytes + RecordBytes - 1) / RecordBytes * RecordBytes);

    /// <summary>The header of a regular file.</summary>
    public static byte[] Of(string name, long bytes, long mtime)
    {
        byte[] header = new byte[Bytes];
        int length = Encoding.UTF8.GetBytes(
            Attribute($" path={name}\n") + Attribute($" size={bytes}\n"), header.AsSpan(RecordBytes, RecordBytes));
        WriteUstar(header, "PaxHeader", length, mtime, 'x');
        WriteUstar(header.AsSpan(2 * RecordBytes), name, bytes > MaxUstarBytes ? 0 : bytes, mtime, '0');
        return header;
    }

    /// <summary>The length in a header; null unless it is that of a member with this name.</summary>
    public static long? TryReadLength(ReadOnlySpan<byte> header, string name) =>
        Encoding.UTF8.GetString(header.Slice(RecordBytes, RecordBytes)).Split('\n') is [var path, var size, _]
        && path.EndsWith($" path={name}", StringComparison.Ordinal)
        && long.TryParse(size.Split('=')[^1], NumberStyles.None, CultureInfo.InvariantCulture, out long bytes)
            ? bytes
            : null;

    // The length in front includes its own digits.
    private static string Attribute(string text)
    {
        int bytes = Encoding.UTF8.GetByteCount(text);
        return $"{bytes + (bytes < 9 ? 1 : bytes < 98 ? 2 : 3)}{text}";
    }

    private static void WriteUstar(Span<byte> record, string name, long bytes, long mtime, char type)
    {
        _ = Encoding.ASCII.GetBytes(name.AsSpan(0, Math.Min(name.Length, 100)), record);
        string modeAndOwner = Octal(0b110_000_000, 7) + Octal(0, 7) + Octal(0, 7);
        _ = Encoding.ASCII.GetBytes($"{modeAndOwner}{Octal(bytes, 11)}{Octal(mtime, 11)}{type,9}", record[100..]);
        "ustar\u000000"u8.CopyTo(record[257..]);
        int sum = 0;
        foreach (byte value in record[..RecordBytes])
            sum += value;
        _ = Encoding.ASCII.GetBytes(Octal(sum, 6), record[148..]);
    }

    private static string Octal(long value, int digits) =>
        Convert.ToString(value, 8).PadLeft(digits, '0')[^digits..] + "\0";
}
