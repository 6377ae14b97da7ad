using System;
using System.Text;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Inodes;

namespace ScoutFs.Driver.WinFsp.Attributes;

/// <summary>A file owner's hint to the archiver: keep the data online (pinned), or allow its release
/// (unpinned).</summary>
/// <remarks>Archive agents interpret it. The volume only stores it, in a hidden xattr.</remarks>
internal static class Pin
{
    private static readonly byte[] Name = Encoding.ASCII.GetBytes(PinNames.State);

    /// <summary>Name of the xattr. Its value is the pin state as a decimal digit.</summary>
    public static ReadOnlySpan<byte> XattrName => Name;

    /// <summary>Parses the xattr value. Unknown values mean no hint.</summary>
    public static WindowsAttributes Read(ReadOnlySpan<byte> value) => value switch
    {
        [(byte)'1'] => WindowsAttributes.Pinned,
        [(byte)'2'] => WindowsAttributes.Unpinned,
        _ => WindowsAttributes.None,
    };

    /// <summary>Returns the change that new attributes make to a pin state; null if there is none.</summary>
    /// <remarks><c>attrib +U</c> on a pinned file passes both attributes, and the new one wins.</remarks>
    public static XattrChange? Change(WindowsAttributes current, WindowsAttributes attributes)
    {
        const WindowsAttributes both = WindowsAttributes.Pinned | WindowsAttributes.Unpinned;
        var wanted = attributes & both;
        if (wanted == both)
            wanted = current == WindowsAttributes.Pinned ? WindowsAttributes.Unpinned : WindowsAttributes.Pinned;
        _ = TryMake(wanted == 0 ? 0UL : wanted == WindowsAttributes.Pinned ? 1UL : 2UL, out byte[]? value);
        return wanted == current ? null : new XattrChange(XattrName.ToArray(), value);
    }

    /// <summary>Builds the xattr value for a pin state: 0 none, 1 pinned, 2 unpinned.</summary>
    /// <returns>False for any other number. A null value means that the xattr must be removed.</returns>
    public static bool TryMake(ulong number, out byte[]? value)
    {
        value = number is 1 or 2 ? [(byte)('0' + number)] : null;
        return number <= 2;
    }
}
