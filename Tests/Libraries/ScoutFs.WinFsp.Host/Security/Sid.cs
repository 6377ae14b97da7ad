using System;
using System.Buffers.Binary;
using System.Globalization;
using System.Linq;

namespace ScoutFs.WinFsp.Host.Security;

/// <summary>A user or group, as text: "S-1-5-18".</summary>
public readonly record struct Sid(string Text)
{
    public static Sid Everyone { get; } = new("S-1-1-0");
    public static Sid CreatorOwner { get; } = new("S-1-3-0");
    public static Sid CreatorGroup { get; } = new("S-1-3-1");

    /// <summary>Entries for it say what an owner may do, whoever it is.</summary>
    public static Sid OwnerRights { get; } = new("S-1-3-4");

    public static Sid AuthenticatedUsers { get; } = new("S-1-5-11");
    public static Sid System { get; } = new("S-1-5-18");
    public static Sid Administrators { get; } = new("S-1-5-32-544");

    /// <summary>Bytes of the binary form.</summary>
    public int Length => 8 + 4 * (Parts.Length - 3);

    private string[] Parts => Text.Split('-');

    /// <summary>Reads the binary form.</summary>
    public static Sid Read(ReadOnlySpan<byte> bytes)
    {
        ulong authority = BinaryPrimitives.ReadUInt64BigEndian(bytes) & 0xFFFF_FFFF_FFFF;
        string text = $"S-{bytes[0]}-{authority}";
        for (int i = 0; i < bytes[1]; i++)
            text += "-" + BinaryPrimitives.ReadUInt32LittleEndian(bytes[(8 + 4 * i)..]).ToString(
                CultureInfo.InvariantCulture);
        return new Sid(text);
    }

    /// <summary>Writes the binary form.</summary>
    public void Write(Span<byte> bytes)
    {
        ulong[] numbers = [.. Parts.Skip(1).Select(part => ulong.Parse(part, CultureInfo.InvariantCulture))];
        BinaryPrimitives.WriteUInt64BigEndian(bytes, numbers[1]);
        bytes[0] = (byte)numbers[0];
        bytes[1] = (byte)(numbers.Length - 2);
        for (int i = 2; i < numbers.Length; i++)
            BinaryPrimitives.WriteUInt32LittleEndian(bytes[(4 * i)..], (uint)numbers[i]);
    }
}
