using System;
using System.Globalization;
using System.Text;

namespace ScoutFs.Platform.Text;

/// <summary>The data_version of a file that a repair or the archiver has marked as damaged, and the value of that
/// xattr.</summary>
public static class DamagedVersion
{
    /// <summary>Added to the data_version of a marked file that is online. Archives name copies by version, and may
    /// hold this version and later ones with other data.</summary>
    public const ulong VersionStep = 1UL << 32;

    /// <summary>The value which says that the data of a data_version differs from the archive's checksum.</summary>
    public static byte[] ValueFor(ulong corruptVersion) =>
        Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"corrupt {corruptVersion}"));

    /// <summary>Whether a value says that the data of a data_version is corrupt, also after later repairs.</summary>
    public static bool SaysCorrupt(ReadOnlySpan<byte> value, ulong version) =>
        value.StartsWith("corrupt "u8)
        && ulong.TryParse(value["corrupt "u8.Length..], CultureInfo.InvariantCulture, out ulong corrupt)
        && IsSameVersion(version, corrupt);

    /// <summary>Whether only repairs have raised a data_version since it was that of a copy.</summary>
    public static bool IsSameVersion(ulong version, ulong copied) =>
        version >= copied && (version - copied) % VersionStep == 0;
}
