using System;
using System.Globalization;
using System.Text;

namespace ScoutFs.Volume.Offline.Repair;

/// <summary>The xattr that a repair or the archiver puts on regular files whose data may be wrong.</summary>
/// <remarks>Administrators can search for it, and the archiver does not copy a file that has it.</remarks>
public static class DamageMark
{
    /// <summary>The kinds of damage that get the mark.</summary>
    public const FileDamage Kinds = FileDamage.DataLost | FileDamage.Outdated | FileDamage.Unverified
        | FileDamage.AttributesLost | FileDamage.DataUnverified;

    /// <summary>Added to the data_version of a marked file that is online. Archives name copies by version, and may
    /// hold this version and later ones with other data.</summary>
    public const ulong VersionStep = 1UL << 32;

    /// <summary>The name. A repair leaves the value empty.</summary>
    public static ReadOnlySpan<byte> Name => "scoutfs.hide.srch.damaged"u8;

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
