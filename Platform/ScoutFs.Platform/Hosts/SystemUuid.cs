using System;

namespace ScoutFs.Platform.Hosts;

/// <summary>The UUID by which firmware and management controllers identify a host.</summary>
public static class SystemUuid
{
    /// <summary>Reads this host's UUID from its SMBIOS table; null if it is unreadable or a placeholder.</summary>
    public static Guid? Read() => Of(HostFirmware.ReadSmbios());

    /// <summary>Parses a UUID; null if the text is none, or a placeholder.</summary>
    public static Guid? Parse(string? text) =>
        Guid.TryParse(text, out var uuid) && SmbiosSystem.UuidOf(uuid.ToByteArray()).Length > 0 ? uuid : null;

    /// <summary>Whether two UUIDs name one host. Vendors disagree on the byte order of the first three fields.
    /// </summary>
    public static bool AreSame(Guid one, Guid? other) =>
        one == other || new Guid(one.ToByteArray(bigEndian: true)) == other;

    /// <summary>Finds the UUID in an SMBIOS table.</summary>
    internal static Guid? Of(byte[] smbios) =>
        SmbiosSystem.Parse(smbios).Uuid is { Length: > 0 } bytes ? new Guid(Convert.FromHexString(bytes)) : null;
}
