using System.Collections.Generic;
using System.Globalization;
using System.Text;

namespace ScoutFs.Archiver.Volumes;

/// <summary>The xattr that has a file's <see cref="GatewayFlags"/> as a decimal number.</summary>
internal static class GatewayXattr
{
    /// <summary>Its name.</summary>
    public const string Name = "scoutfs.hide.sam_flags";

    /// <summary>The flags among the xattrs of a file. An invalid value has none.</summary>
    public static GatewayFlags FlagsOf(IReadOnlyDictionary<string, byte[]> xattrs) =>
        xattrs.TryGetValue(Name, out byte[]? value)
        && ulong.TryParse(value, NumberStyles.Integer, CultureInfo.InvariantCulture, out ulong flags)
            ? (GatewayFlags)flags
            : GatewayFlags.None;

    /// <summary>The value for some flags, including unknown ones.</summary>
    public static byte[] Format(GatewayFlags flags) =>
        Encoding.ASCII.GetBytes(((ulong)flags).ToString(CultureInfo.InvariantCulture));
}
