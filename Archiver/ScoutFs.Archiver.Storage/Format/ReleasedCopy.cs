using System;
using System.Globalization;

namespace ScoutFs.Archiver.Format;

/// <summary>The release note, which records the copy that has a file's released blocks. It is a hidden xattr for each
/// data_version, with a <see cref="FileTag"/> as its value.</summary>
internal static class ReleasedCopy
{
    private const string Prefix = "scoutfs.hide.archiver.";

    /// <summary>Name of the attribute of a version.</summary>
    public static string AttributeOf(ulong version) =>
        $"{Prefix}{version:x}";

    /// <summary>The data_version of a release note; null for any other xattr.</summary>
    public static ulong? VersionOf(string name) =>
        name.StartsWith(Prefix, StringComparison.Ordinal) && ulong.TryParse(
            name.AsSpan(Prefix.Length), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out ulong version)
            ? version
            : null;
}
