namespace ScoutFs.Platform.Hosts;

/// <summary>Identifies a host by values that survive a reboot and that a clone of its system disk does not share.
/// </summary>
/// <remarks>Host names, machine IDs and iSCSI initiator names are stored on the system disk, so a clone has them too.
/// A copied or restored virtual machine can even keep its SMBIOS values; only its VM generation ID must change.
/// </remarks>
/// <param name="Value">Equal only on the same host; empty: the identity is unknown.</param>
/// <param name="WhyUnknown">A clause that says why the identity is unknown; otherwise empty.</param>
public sealed record HostIdentity(string Value, string WhyUnknown = "")
{
    /// <summary>Reads the identity of this host.</summary>
    public static HostIdentity Read() => Of(
        HostFirmware.ReadSmbios(), HostFirmware.IsGuest(), HostFirmware.ReadGenerationId());

    /// <summary>Derives the identity.</summary>
    /// <param name="smbios">The SMBIOS structure table; empty: it is not readable.</param>
    /// <param name="isGuest">The CPU reports that this system is a guest of a hypervisor.</param>
    /// <param name="generationId">The VM generation ID; empty: none.</param>
    internal static HostIdentity Of(byte[] smbios, bool isGuest, string generationId)
    {
        if (smbios.Length == 0)
            return new("", "this host has no SMBIOS table that this user can read");
        var system = SmbiosSystem.Parse(smbios);
        if (system.Uuid.Length == 0)
            return new("", "this host's SMBIOS UUID is missing or a placeholder");
        if (generationId.Length == 0 && (isGuest || system.IsVirtual))
            return new("", "this host is a virtual machine without a readable VM generation ID");
        if (generationId.Length == 0 && system.Serial.Length == 0 && system.BoardSerial.Length == 0)
            return new("", "this host's SMBIOS serial numbers are missing or placeholders");
        return new(
            $"uuid={system.Uuid}\nserial={system.Serial}\nboard={system.BoardSerial}\ngeneration={generationId}\n");
    }
}
