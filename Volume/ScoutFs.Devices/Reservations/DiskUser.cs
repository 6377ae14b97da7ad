namespace ScoutFs.Devices.Reservations;

/// <summary>A mount that a volume knows, and by which keys it may write to reserved disks.</summary>
/// <remarks>Nodes of this product register the number of their mount. The Linux module registers nothing, and draws
/// that number only when it must write already. So its machine is registered before: the lower half of such a key is
/// the machine's address. The upper half is that of the mount which the machine had until it crashed, so that the key
/// stays when that one is fenced.</remarks>
/// <param name="Rid">Number of the mount.</param>
/// <param name="Address">IPv4 address at which it was seen; 0: unknown.</param>
public readonly record struct DiskUser(ulong Rid, uint Address)
{
    /// <summary>Key of its machine once it is known to have ended.</summary>
    internal ulong SuccessorKey => (Rid & ~(ulong)uint.MaxValue) | Address;

    /// <summary>Whether a key is one of its machine.</summary>
    internal bool IsMachineKey(ulong key) => Address != 0 && (uint)key == Address;

    /// <summary>Whether it may write while a key is registered.</summary>
    internal bool MayWriteBy(ulong key) => key == Rid || (IsMachineKey(key) && key != SuccessorKey);
}
