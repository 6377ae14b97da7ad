using System;
using System.Linq;
using System.Text;

namespace ScoutFs.Platform.Hosts;

/// <summary>What the firmware's SMBIOS table says about the host. Missing and placeholder values are empty.</summary>
/// <param name="Uuid">System UUID, as hexadecimal bytes in table order.</param>
/// <param name="Serial">System serial number.</param>
/// <param name="BoardSerial">Serial number of the baseboard.</param>
/// <param name="IsVirtual">The table describes a virtual machine.</param>
internal sealed record SmbiosSystem(string Uuid, string Serial, string BoardSerial, bool IsVirtual)
{
    // Structure types and field offsets of DMTF DSP0134.
    private const byte BiosType = 0;
    private const byte SystemType = 1;
    private const byte BoardType = 2;
    private const byte EndType = 127;
    private const int HeaderBytes = 4;
    private const int ManufacturerOffset = 4;
    private const int ProductOffset = 5;
    private const int SerialOffset = 7;
    private const int UuidOffset = 8;
    private const int UuidBytes = 16;
    private const int BiosExtensionOffset = 0x13;
    private const int VirtualMachineFlag = 0x10;

    // A real UUID has more distinct bytes, and a real serial number more distinct characters.
    private const int MinUuidVariety = 6;
    private const int MinSerialVariety = 3;

    // Firmware defaults that many boards share, in both byte orders.
    private static readonly string[] PlaceholderUuids =
    [
        "00020003000400050006000700080009", "03000200040005000006000700080009",
        "12345678123456789", "7856341234127856", "0001020304050607", "0302010005040706",
        "0011223344556677", "3322110055447766",
    ];

    private static readonly string[] PlaceholderWords =
    [
        "serial", "default", "o.e.m", "oem", "filled", "specified", "applicable", "available", "unknown", "none",
        "empty", "invalid", "n/a", "123456",
    ];

    private static readonly string[] HypervisorNames =
    [
        "virtual", "vmware", "qemu", "kvm", "xen", "bochs", "bhyve", "parallels", "openstack", "ahv", "amazon ec2",
        "google compute",
    ];

    /// <summary>Parses the structure table; stops at the first malformed structure.</summary>
    public static SmbiosSystem Parse(ReadOnlySpan<byte> table)
    {
        var system = new SmbiosSystem("", "", "", IsVirtual: false);
        while (table.Length >= HeaderBytes && table[0] != EndType && table[1] >= HeaderBytes
            && table[1] <= table.Length)
        {
            var fields = table[..table[1]];
            int textBytes = table[fields.Length..].IndexOf("\0\0"u8);
            if (textBytes < 0)
                break;
            system = system.With(fields, Encoding.Latin1.GetString(table.Slice(fields.Length, textBytes)).Split('\0'));
            table = table[(fields.Length + textBytes + 2)..];
        }

        return system;
    }

    private SmbiosSystem With(ReadOnlySpan<byte> fields, string[] strings)
    {
        switch (fields[0])
        {
            case BiosType when fields.Length > BiosExtensionOffset:
                return this with { IsVirtual = IsVirtual || (fields[BiosExtensionOffset] & VirtualMachineFlag) != 0 };
            case SystemType when fields.Length >= UuidOffset + UuidBytes:
                string model = $"{StringOf(fields[ManufacturerOffset], strings)} "
                    + StringOf(fields[ProductOffset], strings);
                return this with
                {
                    Uuid = UuidOf(fields.Slice(UuidOffset, UuidBytes).ToArray()),
                    Serial = SerialOf(StringOf(fields[SerialOffset], strings)),
                    IsVirtual = IsVirtual || ContainsAny(model, HypervisorNames),
                };
            case BoardType when fields.Length > SerialOffset && BoardSerial.Length == 0:
                return this with { BoardSerial = SerialOf(StringOf(fields[SerialOffset], strings)) };
            default:
                return this;
        }
    }

    // Strings are numbered from 1; 0 means none.
    private static string StringOf(byte number, string[] strings) =>
        number >= 1 && number <= strings.Length ? strings[number - 1].Trim() : "";

    /// <summary>Formats the bytes of a UUID; empty for a placeholder.</summary>
    public static string UuidOf(byte[] bytes)
    {
        string text = Convert.ToHexString(bytes).ToLowerInvariant();
        return bytes.Distinct().Count() < MinUuidVariety || ContainsAny(text, PlaceholderUuids) ? "" : text;
    }

    private static string SerialOf(string text) =>
        text.Where(char.IsAsciiLetterOrDigit).Distinct().Count() < MinSerialVariety
            || ContainsAny(text, PlaceholderWords)
            ? ""
            : text;

    private static bool ContainsAny(string text, string[] words) =>
        words.Any(word => text.Contains(word, StringComparison.OrdinalIgnoreCase));
}
