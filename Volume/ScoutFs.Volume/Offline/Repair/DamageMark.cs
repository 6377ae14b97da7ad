using System;

namespace ScoutFs.Volume.Offline.Repair;

/// <summary>The xattr that a repair puts on regular files whose data may be wrong.</summary>
/// <remarks>Administrators can search for it, and the archiver does not copy a file that has it.</remarks>
internal static class DamageMark
{
    /// <summary>The kinds of damage that get the mark.</summary>
    public const FileDamage Kinds = FileDamage.DataLost | FileDamage.Outdated | FileDamage.Unverified
        | FileDamage.AttributesLost | FileDamage.DataUnverified;

    /// <summary>Added to the data_version of a marked file that is online. Archives name copies by version, and may
    /// hold this version and later ones with other data.</summary>
    public const ulong VersionStep = 1UL << 32;

    /// <summary>The name. The value is empty.</summary>
    public static ReadOnlySpan<byte> Name => "scoutfs.hide.srch.damaged"u8;
}
