using System;
using System.Buffers.Binary;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Offline.Repair;

/// <summary>The uuid of a repaired volume: version 8 of RFC 9562, whereas mkfs makes version 4.</summary>
/// <remarks>Every implementation compares the uuids of the two devices, so a new one retires the old metadata device.
/// Every tool also preserves the uuid, so it carries what later repairs must know: bytes 0 to 5 are the first seq of
/// this generation divided by 256, and bytes 12 to 15 are a hash of the previous uuid. The rest is random.</remarks>
internal static class RepairUuid
{
    /// <summary>The first seq of a generation is a multiple of this.</summary>
    public const ulong SeqUnit = 256;

    private const int Version = 8;
    private const int ParentOffset = 12;

    /// <summary>Makes the successor of a uuid.</summary>
    /// <param name="parent">The volume's uuid so far.</param>
    /// <param name="firstSeq">A multiple of <see cref="SeqUnit"/> below 2^56.</param>
    /// <param name="random">Tells the results of different attempts apart.</param>
    public static UuidBytes Create(in UuidBytes parent, ulong firstSeq, Prng random)
    {
        UuidBytes uuid = default;
        Span<byte> bytes = uuid;
        BinaryPrimitives.WriteUInt64BigEndian(bytes, firstSeq << 8);
        random.Fill(bytes[6..ParentOffset]);
        bytes[6] = (byte)((bytes[6] & 0x0f) | (Version << 4));
        bytes[8] = (byte)((bytes[8] & 0x3f) | 0x80);
        BinaryPrimitives.WriteUInt32BigEndian(bytes[ParentOffset..], Fnv1a.Hash32(parent));
        return uuid;
    }

    /// <summary>The least seq that an item can have; 0 if the volume was never repaired. Blocks with lower ones are
    /// left over from an earlier use of the device.</summary>
    public static ulong FirstSeqOf(in UuidBytes uuid) =>
        IsRepaired(uuid) ? (BinaryPrimitives.ReadUInt64BigEndian(uuid) >> 16) * SeqUnit : 0;

    /// <summary>Whether a repair made this uuid.</summary>
    public static bool IsRepaired(in UuidBytes uuid) => uuid[6] >> 4 == Version;

    /// <summary>Whether a repair of the volume with the second uuid made the first.</summary>
    public static bool Succeeds(in UuidBytes uuid, in UuidBytes parent) => IsRepaired(uuid)
        && BinaryPrimitives.ReadUInt32BigEndian(((ReadOnlySpan<byte>)uuid)[ParentOffset..]) == Fnv1a.Hash32(parent);

    /// <summary>Whether two uuids are equal.</summary>
    public static bool AreEqual(in UuidBytes left, in UuidBytes right) =>
        Disk.Bytes(in left).SequenceEqual(Disk.Bytes(in right));
}
