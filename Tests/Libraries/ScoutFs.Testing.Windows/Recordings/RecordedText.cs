using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Reflection;
using System.Text;
using Fsp;
using ScoutFs.WinFsp.Host.Security;

namespace ScoutFs.Testing.Windows.Recordings;

/// <summary>How recordings write values: without blanks, statuses by name, their two times as T0 and T1.</summary>
internal static class RecordedText
{
    public const long T0 = 125911584000000000;
    public const long T1 = 129067776000000000;

    private const int LongestData = 48;

    private static readonly Dictionary<int, string> StatusNames = typeof(FileSystemBase)
        .GetFields(BindingFlags.Public | BindingFlags.Static)
        .Where(field => field.Name.StartsWith("STATUS_", StringComparison.Ordinal))
        .ToDictionary(field => (int)field.GetRawConstantValue()!, field => field.Name["STATUS_".Length..]);

    public static string Status(int status) => StatusNames.GetValueOrDefault(status, $"0x{status:X8}");

    public static int ParseStatus(string name) => StatusNames.First(pair => pair.Value == name).Key;

    public static string Hex(uint value) => $"0x{value:x}";

    public static string Flag(bool value) => value ? "true" : "false";

    /// <summary>%XX for every byte that is no printable ASCII, and for blank and percent.</summary>
    public static string Text(string? value)
    {
        if (value is null)
            return "null";
        if (value.Length == 0)
            return "empty";
        var text = new StringBuilder();
        foreach (byte unit in Encoding.UTF8.GetBytes(value))
        {
            if (unit is <= (byte)' ' or >= 0x7F or (byte)'%')
                text.Append(CultureInfo.InvariantCulture, $"%{unit:X2}");
            else
                text.Append((char)unit);
        }

        return text.ToString();
    }

    public static string? ParseText(string text)
    {
        if (text is "null")
            return null;
        if (text is "empty")
            return "";
        List<byte> bytes = [];
        for (int i = 0; i < text.Length; i++)
        {
            if (text[i] != '%')
            {
                bytes.Add((byte)text[i]);
                continue;
            }

            bytes.Add(byte.Parse(text.AsSpan(i + 1, 2), NumberStyles.HexNumber, CultureInfo.InvariantCulture));
            i += 2;
        }

        return Encoding.UTF8.GetString([.. bytes]);
    }

    /// <summary>Contents as text, or only how long they are.</summary>
    public static string Data(ReadOnlySpan<byte> data)
        => data.Length > LongestData ? $"({data.Length}bytes)" : Text(Encoding.Latin1.GetString(data));

    /// <summary>Contents for a text; where it gives only the length, any will do.</summary>
    public static byte[] ParseData(string text)
    {
        string digits = text.Trim('(', ')');
        return digits.EndsWith("bytes", StringComparison.Ordinal)
            ? [.. Enumerable.Repeat((byte)'x', int.Parse(digits[..^5], CultureInfo.InvariantCulture))]
            : Encoding.Latin1.GetBytes(ParseText(text) ?? "");
    }

    public static string Time(long time) => time switch
    {
        T0 => "T0",
        T1 => "T1",
        _ => time.ToString(CultureInfo.InvariantCulture),
    };

    /// <summary>The same for callbacks, whose times have no sign.</summary>
    public static string Time(ulong time)
        => time > long.MaxValue ? time.ToString(CultureInfo.InvariantCulture) : Time((long)time);

    public static long ParseTime(string text) => text switch
    {
        "T0" => T0,
        "T1" => T1,
        _ => long.Parse(text, CultureInfo.InvariantCulture),
    };

    public static string Descriptor(byte[]? descriptor)
        => descriptor is null ? "null"
            : descriptor.Length == 0 ? "empty"
            : Text(Sddl.Format(SecurityDescriptor.Read(descriptor)));
}
