using System;
using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Linq;

namespace ScoutFs.WinFsp.Host.Security;

/// <summary>A security descriptor; in memory and in its self-relative form.</summary>
public sealed record SecurityDescriptor
{
    private const int HeaderLength = 20;

    public DescriptorControl Control { get; init; }

    public Sid? Owner { get; init; }

    public Sid? Group { get; init; }

    /// <summary>Null gives everything to everybody, if the control word says that there is a list.</summary>
    public ImmutableArray<Ace>? Dacl { get; init; }

    public ImmutableArray<Ace>? Sacl { get; init; }

    /// <summary>Reads the self-relative form.</summary>
    public static SecurityDescriptor Read(ReadOnlySpan<byte> bytes)
    {
        var control = (DescriptorControl)BinaryPrimitives.ReadUInt16LittleEndian(bytes[2..]);
        return new SecurityDescriptor
        {
            Control = control & ~DescriptorControl.SelfRelative,
            Owner = OffsetAt(bytes, 4) is var owner and > 0 ? Sid.Read(bytes[owner..]) : null,
            Group = OffsetAt(bytes, 8) is var group and > 0 ? Sid.Read(bytes[group..]) : null,
            Sacl = OffsetAt(bytes, 12) is var sacl and > 0 ? ReadList(bytes[sacl..]) : null,
            Dacl = OffsetAt(bytes, 16) is var dacl and > 0 ? ReadList(bytes[dacl..]) : null,
        };
    }

    /// <summary>The self-relative form.</summary>
    public byte[] ToBytes()
    {
        int length = HeaderLength + (Owner?.Length ?? 0) + (Group?.Length ?? 0) + LengthOf(Sacl) + LengthOf(Dacl);
        byte[] bytes = new byte[length];
        bytes[0] = 1;
        BinaryPrimitives.WriteUInt16LittleEndian(
            bytes.AsSpan(2), (ushort)(Control | DescriptorControl.SelfRelative));
        int at = HeaderLength;
        Place(4, Owner?.Length ?? 0, part => Owner!.Value.Write(part));
        Place(8, Group?.Length ?? 0, part => Group!.Value.Write(part));
        Place(12, LengthOf(Sacl), part => WriteList(part, Sacl!.Value));
        Place(16, LengthOf(Dacl), part => WriteList(part, Dacl!.Value));
        return bytes;

        void Place(int offsetAt, int partLength, SpanWriter write)
        {
            if (partLength == 0)
                return;
            BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(offsetAt), at);
            write(bytes.AsSpan(at, partLength));
            at += partLength;
        }
    }

    private delegate void SpanWriter(Span<byte> part);

    private static int OffsetAt(ReadOnlySpan<byte> bytes, int at)
        => BinaryPrimitives.ReadInt32LittleEndian(bytes[at..]);

    private static int LengthOf(ImmutableArray<Ace>? list) => list is { } aces ? 8 + aces.Sum(LengthOf) : 0;

    private static int LengthOf(Ace ace) => 8 + ace.Sid.Length;

    private static ImmutableArray<Ace> ReadList(ReadOnlySpan<byte> bytes)
    {
        var aces = ImmutableArray.CreateBuilder<Ace>();
        int at = 8;
        for (int left = BinaryPrimitives.ReadUInt16LittleEndian(bytes[4..]); left > 0; left--)
        {
            uint mask = BinaryPrimitives.ReadUInt32LittleEndian(bytes[(at + 4)..]);
            aces.Add(new Ace(bytes[at], (AceFlags)bytes[at + 1], mask, Sid.Read(bytes[(at + 8)..])));
            at += BinaryPrimitives.ReadUInt16LittleEndian(bytes[(at + 2)..]);
        }

        return aces.ToImmutable();
    }

    private static void WriteList(Span<byte> bytes, ImmutableArray<Ace> aces)
    {
        bytes[0] = 2;
        BinaryPrimitives.WriteUInt16LittleEndian(bytes[2..], (ushort)LengthOf(aces));
        BinaryPrimitives.WriteUInt16LittleEndian(bytes[4..], (ushort)aces.Length);
        int at = 8;
        foreach (Ace ace in aces)
        {
            bytes[at] = ace.Type;
            bytes[at + 1] = (byte)ace.Flags;
            BinaryPrimitives.WriteUInt16LittleEndian(bytes[(at + 2)..], (ushort)LengthOf(ace));
            BinaryPrimitives.WriteUInt32LittleEndian(bytes[(at + 4)..], ace.Mask);
            ace.Sid.Write(bytes[(at + 8)..]);
            at += LengthOf(ace);
        }
    }
}
