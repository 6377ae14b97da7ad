namespace ScoutFs.Devices.Reservations;

/// <summary>A mount that the volume records, and the keys that allow it to write to reserved disks.</summary>
/// <remarks>A user-mode node registers its mount ID. The kernel module registers nothing, and chooses its mount ID only
/// when it already needs to write. So its host is registered beforehand, with a key whose lower half is the host's
/// address. The upper half comes from the host's previous, crashed mount, so that the key survives when that mount is
/// fenced.</remarks>
/// <param name="Rid">Mount ID.</param>
/// <param name="Address">IPv4 address at which it was seen; 0: unknown.</param>
public readonly record struct DiskUser(ulong Rid, uint Address)
{
    /// <summary>The key that its host registers once this mount is known to have ended.</summary>
    internal ulong SuccessorKey => (Rid & ~(ulong)uint.MaxValue) | Address;

    /// <summary>Whether a key belongs to this mount's host.</summary>
    internal bool IsHostKey(ulong key) => Address != 0 && (uint)key == Address;

    /// <summary>Whether a registered key allows this mount to write.</summary>
    internal bool MayWriteBy(ulong key) => key == Rid || (IsHostKey(key) && key != SuccessorKey);
}
