using System;
using System.Text;
using ScoutFs.Volume.Format;

namespace ScoutFs.Driver.WinFsp.Names;

/// <summary>Maps alternate data streams to "user.DosStream.NAME:$DATA" xattrs, as Samba does. Stateless.</summary>
/// <remarks>Linux allows no user xattrs on symlinks and special files, so their streams start with "trusted.".
/// </remarks>
internal static class StreamNames
{
    /// <summary>Maximum size of a stream: the maximum xattr value, less the NUL that Samba appends.</summary>
    public const int MaxBytes = FormatConstants.MaxXattrValueBytes - 1;

    private static ReadOnlySpan<byte> Prefix => "user.DosStream."u8;

    private static ReadOnlySpan<byte> TrustedPrefix => "trusted.DosStream."u8;

    private static ReadOnlySpan<byte> Suffix => ":$DATA"u8;

    /// <summary>Whether an xattr is a stream.</summary>
    public static bool Matches(ReadOnlySpan<byte> xattrName) =>
        (xattrName.Length > Prefix.Length && xattrName.StartsWith(Prefix))
        || (xattrName.Length > TrustedPrefix.Length && xattrName.StartsWith(TrustedPrefix));

    /// <summary>Name of the xattr for the same stream on an inode of another mode.</summary>
    public static byte[] MoveTo(uint mode, ReadOnlySpan<byte> xattrName) =>
        [.. PrefixFor(mode), .. WithoutPrefix(xattrName)];

    /// <summary>Returns the stream name for an xattr name.</summary>
    public static string NameOf(ReadOnlySpan<byte> xattrName)
    {
        var name = WithoutPrefix(xattrName);
        return Encoding.UTF8.GetString(name.EndsWith(Suffix) ? name[..^Suffix.Length] : name);
    }

    /// <summary>Returns the xattr name for a stream; empty if the name cannot be stored.</summary>
    public static byte[] XattrNameOf(ReadOnlySpan<char> name, uint mode)
    {
        byte[] text = new byte[Encoding.UTF8.GetByteCount(name)];
        _ = Encoding.UTF8.GetBytes(name, text);
        byte[] xattrName = [.. PrefixFor(mode), .. text, .. Suffix];
        return xattrName.Length <= FormatConstants.MaxNameBytes && name.SequenceEqual(NameOf(xattrName))
            ? xattrName
            : [];
    }

    private static ReadOnlySpan<byte> PrefixFor(uint mode) =>
        (mode & FileMode.TypeMask) is FileMode.Regular or FileMode.Directory ? Prefix : TrustedPrefix;

    private static ReadOnlySpan<byte> WithoutPrefix(ReadOnlySpan<byte> xattrName) =>
        xattrName[(xattrName.StartsWith(Prefix) ? Prefix.Length : TrustedPrefix.Length)..];
}
