using System;

namespace ScoutFs.Volume.Offline.Repair;

/// <summary>The xattr that a repair or the archiver puts on regular files whose data may be wrong.</summary>
/// <remarks>Administrators can search for it, and the archiver does not copy a file that has it.</remarks>
public static class DamageMark
{
    /// <summary>The kinds of damage that get the mark.</summary>
    public const FileDamage Kinds = FileDamage.DataLost | FileDamage.Outdated | FileDamage.Unverified
        | FileDamage.AttributesLost | FileDamage.DataUnverified;

    /// <summary>The name. A repair leaves the value empty.</summary>
    public static ReadOnlySpan<byte> Name => "scoutfs.hide.srch.damaged"u8;
}
