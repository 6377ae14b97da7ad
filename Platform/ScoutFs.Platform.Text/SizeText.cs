using System.Globalization;

namespace ScoutFs.Platform.Text;

/// <summary>Formats sizes as Linux scoutfs does: powers of 1024, with two decimals.</summary>
public static class SizeText
{
    private static readonly string[] Units = ["B", "KB", "MB", "GB", "TB", "PB", "EB"];

    /// <summary>Formats a byte count, for example <c>64.00 GB</c>.</summary>
    /// <param name="bytes">The size.</param>
    /// <param name="separator">Between number and unit.</param>
    public static string Of(ulong bytes, string separator = " ")
    {
        int unit = 0;
        decimal value = bytes;
        while (value >= 1024 && unit < Units.Length - 1)
        {
            value /= 1024;
            unit++;
        }

        return string.Create(CultureInfo.InvariantCulture, $"{value:F2}{separator}{Units[unit]}");
    }

    /// <summary>Formats a count and its total size, for example <c>1048576 (64.00 GB)</c>.</summary>
    /// <param name="count">Number of units.</param>
    /// <param name="unitBytes">Size of one unit. The product saturates.</param>
    public static string OfCount(ulong count, int unitBytes)
    {
        ulong bytes = count > ulong.MaxValue / (ulong)unitBytes ? ulong.MaxValue : count * (ulong)unitBytes;
        return string.Create(CultureInfo.InvariantCulture, $"{count} ({Of(bytes)})");
    }
}
