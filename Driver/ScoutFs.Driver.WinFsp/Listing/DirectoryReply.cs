using System;
using System.Buffers.Binary;
using System.Runtime.InteropServices;
using ScoutFs.Driver.WinFsp.Attributes;
using ScoutFs.Volume.Format;

namespace ScoutFs.Driver.WinFsp.Listing;

/// <summary>Writes a directory listing in WinFsp's format. Each entry is a 104-byte header and a name, aligned to 8
/// bytes. Two zero bytes mark the end of the directory.</summary>
internal sealed class DirectoryReply(Memory<byte> buffer)
{
    /// <summary>Maximum size of an entry.</summary>
    public const int MaxEntryBytes = HeaderBytes + (FormatConstants.MaxNameBytes * sizeof(char)) + Alignment;

    private const int HeaderBytes = 104;
    private const int Alignment = 8;

    /// <summary>Bytes written.</summary>
    public int Bytes { get; private set; }

    /// <summary>Bytes remaining in the buffer.</summary>
    public int RoomBytes => buffer.Length - Bytes;

    /// <summary>Adds an entry; false when it does not fit.</summary>
    public bool TryAdd(ReadOnlySpan<char> name, in FileStat stat)
    {
        int length = HeaderBytes + (name.Length * sizeof(char));
        int aligned = (length + Alignment - 1) & -Alignment;
        if (aligned > buffer.Length - Bytes)
            return false;
        var entry = buffer.Span.Slice(Bytes, aligned);
        entry.Clear();
        BinaryPrimitives.WriteUInt16LittleEndian(entry, (ushort)length);
        BinaryPrimitives.WriteUInt32LittleEndian(entry[8..], (uint)stat.Attributes);
        BinaryPrimitives.WriteUInt32LittleEndian(entry[12..], stat.ReparseTag);
        BinaryPrimitives.WriteUInt64LittleEndian(entry[16..], stat.AllocatedBytes);
        BinaryPrimitives.WriteUInt64LittleEndian(entry[24..], stat.SizeBytes);
        BinaryPrimitives.WriteUInt64LittleEndian(entry[32..], stat.CreationTime);
        BinaryPrimitives.WriteUInt64LittleEndian(entry[40..], stat.AccessTime);
        BinaryPrimitives.WriteUInt64LittleEndian(entry[48..], stat.WriteTime);
        BinaryPrimitives.WriteUInt64LittleEndian(entry[56..], stat.ChangeTime);
        BinaryPrimitives.WriteUInt64LittleEndian(entry[64..], stat.Ino);
        BinaryPrimitives.WriteUInt32LittleEndian(entry[72..], stat.Links);
        BinaryPrimitives.WriteUInt32LittleEndian(entry[76..], stat.EaBytes);
        MemoryMarshal.AsBytes(name).CopyTo(entry[HeaderBytes..]);
        Bytes += aligned;
        return true;
    }

    /// <summary>Writes the end marker. If it does not fit, the next reply carries it.</summary>
    public void End()
    {
        if (buffer.Length - Bytes < sizeof(ushort))
            return;
        buffer.Span.Slice(Bytes, sizeof(ushort)).Clear();
        Bytes += sizeof(ushort);
    }
}
