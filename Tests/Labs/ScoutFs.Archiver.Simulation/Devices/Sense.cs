using System;
using System.Buffers.Binary;

namespace ScoutFs.Archiver.Simulation.Devices;

/// <summary>The sense data of a CHECK CONDITION.</summary>
/// <param name="Key">The sense key.</param>
/// <param name="Code">The additional sense code and its qualifier.</param>
internal sealed record Sense(byte Key, ushort Code)
{
    public const byte NoSense = 0;
    public const byte NotReady = 2;
    public const byte MediumError = 3;
    public const byte HardwareError = 4;
    public const byte IllegalRequest = 5;
    public const byte UnitAttention = 6;
    public const byte DataProtect = 7;
    public const byte BlankCheck = 8;
    public const byte VolumeOverflow = 13;

    private const byte FileMarkBit = 0x80;
    private const byte EndOfMediumBit = 0x40;
    private const byte IncorrectLengthBit = 0x20;

    public static Sense FileMark { get; } = new(NoSense, 0x0001) { Flags = FileMarkBit };

    public static Sense EarlyWarning { get; } = new(NoSense, 0x0002) { Flags = EndOfMediumBit };

    public static Sense Beginning { get; } = new(NoSense, 0x0004) { Flags = EndOfMediumBit };

    public static Sense IncorrectLength { get; } = new(NoSense, 0) { Flags = IncorrectLengthBit };

    public static Sense Overflow { get; } = new(VolumeOverflow, 0x0002) { Flags = EndOfMediumBit };

    public static Sense EndOfData { get; } = new(BlankCheck, 0x0005);

    public static Sense EndOfDataNotFound { get; } = new(MediumError, 0x1403);

    public static Sense ReadError { get; } = new(MediumError, 0x1100);

    public static Sense WriteError { get; } = new(MediumError, 0x0c00);

    public static Sense InternalFailure { get; } = new(HardwareError, 0x4400);

    public static Sense LoadFailure { get; } = new(NotReady, 0x5300);

    public static Sense IncompatibleMedium { get; } = new(MediumError, 0x3000);

    public static Sense PositioningError { get; } = new(HardwareError, 0x1501);

    public static Sense BecomingReady { get; } = new(NotReady, 0x0401);

    public static Sense NeedsLoad { get; } = new(NotReady, 0x0402);

    public static Sense Cleaning { get; } = new(NotReady, 0x3003);

    public static Sense NoMedium { get; } = new(NotReady, 0x3a00);

    public static Sense InvalidOperation { get; } = new(IllegalRequest, 0x2000);

    public static Sense InvalidElement { get; } = new(IllegalRequest, 0x2101);

    public static Sense InvalidField { get; } = new(IllegalRequest, 0x2400);

    public static Sense InvalidParameter { get; } = new(IllegalRequest, 0x2600);

    public static Sense DestinationFull { get; } = new(IllegalRequest, 0x3b0d);

    public static Sense SourceEmpty { get; } = new(IllegalRequest, 0x3b0e);

    /// <summary>A vendor's code: the drive has not ejected its cartridge.</summary>
    public static Sense NotEjected { get; } = new(IllegalRequest, 0x3b90);

    public static Sense RemovalPrevented { get; } = new(IllegalRequest, 0x5302);

    public static Sense MediumChanged { get; } = new(UnitAttention, 0x2800);

    public static Sense PortAccessed { get; } = new(UnitAttention, 0x2801);

    public static Sense Reset { get; } = new(UnitAttention, 0x2900);

    public static Sense ModeChanged { get; } = new(UnitAttention, 0x2a01);

    public static Sense Preempted { get; } = new(UnitAttention, 0x2a05);

    public static Sense WriteProtected { get; } = new(DataProtect, 0x2700);

    public static Sense WormOverwrite { get; } = new(DataProtect, 0x300c);

    public static Sense NotAppending { get; } = new(DataProtect, 0x5a02);

    public static Sense CannotDecrypt { get; } = new(DataProtect, 0x7401);

    public static Sense WrongPosition { get; } = new(IllegalRequest, 0x3b00);

    public static Sense WrongBlockChecksum { get; } = new(HardwareError, 0x1001);

    public byte Flags { get; init; }

    /// <summary>The INFORMATION field: the requested minus the actual length or count.</summary>
    public int? Residue { get; init; }

    /// <summary>It is about an earlier command, and this one was not executed.</summary>
    public bool IsDeferred { get; init; }

    public byte[] Encode(bool usesDescriptors)
    {
        byte[] bytes = new byte[24];
        (bytes[0], bytes[7]) = ((byte)((usesDescriptors ? 0x72 : 0x70) + (IsDeferred ? 1 : 0)), 16);
        BinaryPrimitives.WriteUInt16BigEndian(bytes.AsSpan(usesDescriptors ? 2 : 12), Code);
        bytes[usesDescriptors ? 10 : 0] |= (byte)(Residue is null ? 0 : 0x80);
        if (usesDescriptors)
        {
            // An information descriptor, then a stream commands descriptor.
            (bytes[1], bytes[9], bytes[20], bytes[21], bytes[23]) = (Key, 10, 4, 2, Flags);
            BinaryPrimitives.WriteInt64BigEndian(bytes.AsSpan(12), Residue ?? 0);
        }
        else
        {
            bytes[2] = (byte)(Key | Flags);
            BinaryPrimitives.WriteInt32BigEndian(bytes.AsSpan(3), Residue ?? 0);
        }

        return bytes;
    }

    public override string ToString() => $"{(IsDeferred ? "deferred " : "")}{Key:x}/{Code:x4}";
}
