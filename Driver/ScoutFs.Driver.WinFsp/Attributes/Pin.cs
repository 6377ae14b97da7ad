using System;

namespace ScoutFs.Driver.WinFsp.Attributes;

/// <summary>A file owner's hint to the archiver: keep the data online (pinned), or allow its release
/// (unpinned).</summary>
/// <remarks>Archive agents interpret it. The volume only stores it, in a hidden xattr.</remarks>
internal static class Pin
{
    /// <summary>Name of the xattr. Its value is the pin state as a decimal digit.</summary>
    public static ReadOnlySpan<byte> XattrName => "scoutfs.hide.pin"u8;

    /// <summary>Parses the xattr value. Unknown values mean no hint.</summary>
    public static WindowsAttributes Read(ReadOnlySpan<byte> value) => value switch
    {
        [(byte)'1'] => WindowsAttributes.Pinned,
        [(byte)'2'] => WindowsAttributes.Unpinned,
        _ => WindowsAttributes.None,
    };

    /// <summary>Builds the xattr value for a pin state: 0 none, 1 pinned, 2 unpinned.</summary>
    /// <returns>False for any other number. A null value means that the xattr must be removed.</returns>
    public static bool TryMake(ulong number, out byte[]? value)
    {
        value = number is 1 or 2 ? [(byte)('0' + number)] : null;
        return number <= 2;
    }
}
