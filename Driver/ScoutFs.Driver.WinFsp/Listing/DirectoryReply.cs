using System;
using System.Buffers.Binary;
using System.Runtime.InteropServices;
using ScoutFs.Driver.WinFsp.Attributes;
using ScoutFs.Volume.Format;

namespace ScoutFs.Driver.WinFsp.Listing;

/// <summary>Writes a directory listing in WinFsp's format. Each entry is a 104-byte header and a name, aligned to 8
/// bytes. Two zero bytes mark the end of the directory.</summary>
internal sealed class DirectoryReply(Memory<byte> room)
{
    /// <summary>Maximum size of an entry.</summary>
    public const int MaxEntryBytes = HeaderBytes + (FormatConstants.MaxNameBytes * sizeof(char)) + Alignment;

    private const int HeaderBytes = 104;
    private const int Alignment = 8;

    /// <summary>Bytes written.</summary>
    public int Bytes { get; private set; }

    /// <summary>Bytes remaining in the buffer.</summary>
    public int RoomBytes => room.Length - Bytes;

    /// <summary>Adds an entry; false when it does not fit.</summary>
    public bool TryAdd(ReadOnlySpan<char> name, in FileStat facts)
    {
        int length = HeaderBytes + (name.Length * sizeof(char));
        int aligned = (length + Alignment - 1) & -Alignment;
        if (aligned > room.Length - Bytes)
            return false;
        var entry = room.Span.Slice(Bytes, aligned);
        entry.Clear();
        BinaryPrimitives.WriteUInt16LittleEndian(entry, (ushort)length);
        BinaryPrimitives.WriteUInt32LittleEndian(entry[8..], (uint)facts.Attributes);
        BinaryPrimitives.WriteUInt32LittleEndian(entry[12..], facts.ReparseTag);
        BinaryPrimitives.WriteUInt64LittleEndian(entry[16..], facts.AllocatedBytes);
        BinaryPrimitives.WriteUInt64LittleEndian(entry[24..], facts.SizeBytes);
        BinaryPrimitives.WriteUInt64LittleEndian(entry[32..], facts.CreationTime);
        BinaryPrimitives.WriteUInt64LittleEndian(entry[40..], facts.AccessTime);
        BinaryPrimitives.WriteUInt64LittleEndian(entry[48..], facts.WriteTime);
        BinaryPrimitives.WriteUInt64LittleEndian(entry[56..], facts.ChangeTime);
        BinaryPrimitives.WriteUInt64LittleEndian(entry[64..], facts.Ino);
        BinaryPrimitives.WriteUInt32LittleEndian(entry[72..], facts.Links);
        BinaryPrimitives.WriteUInt32LittleEndian(entry[76..], facts.EaBytes);
        MemoryMarshal.AsBytes(name).CopyTo(entry[HeaderBytes..]);
        Bytes += aligned;
        return true;
    }

    /// <summary>Writes the end marker. If it does not fit, the next reply carries it.</summary>
    public void End()
    {
        if (room.Length - Bytes < sizeof(ushort))
            return;
        room.Span.Slice(Bytes, sizeof(ushort)).Clear();
        Bytes += sizeof(ushort);
    }
}
