using System;
using System.Globalization;

namespace ScoutFs.Platform.Text;

/// <summary>The xattr of the root directory with which a mount shows other nodes that its operations wait for offline
/// data. The value is the start of the oldest wait, in decimal milliseconds since 1970.</summary>
/// <remarks>A mount that has ended may leave its notice behind, so only those of current mounts count.</remarks>
public static class WaitNotice
{
    private const string Prefix = "scoutfs.hide.waiting.";

    /// <summary>The name of a mount's xattr.</summary>
    public static string NameOf(ulong rid) => string.Create(CultureInfo.InvariantCulture, $"{Prefix}{rid:x16}");

    /// <summary>The mount ID in such a name; null for any other xattr.</summary>
    public static ulong? RidOf(string name) =>
        name.StartsWith(Prefix, StringComparison.Ordinal) && ulong.TryParse(
            name.AsSpan(Prefix.Length), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out ulong rid)
            ? rid
            : null;
}
