using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.Runtime.InteropServices;

namespace ScoutFs.WinFsp.Host.Wrapper;

/// <summary>The form in which a list of streams goes from the file system to the driver.</summary>
internal static class StreamEntries
{
    private const int HeaderLength = 24;

    /// <summary>Appends a stream; false when there is no room.</summary>
    public static bool TryAdd(Span<byte> buffer, ref uint used, string name, ulong size, ulong allocationSize)
    {
        int length = HeaderLength + name.Length * sizeof(char);
        if (used + length > buffer.Length)
            return false;
        Span<byte> entry = buffer.Slice((int)used, length);
        BinaryPrimitives.WriteUInt64LittleEndian(entry, (ulong)length);
        BinaryPrimitives.WriteUInt64LittleEndian(entry[8..], size);
        BinaryPrimitives.WriteUInt64LittleEndian(entry[16..], allocationSize);
        MemoryMarshal.AsBytes(name.AsSpan()).CopyTo(entry[HeaderLength..]);
        used = Math.Min((uint)buffer.Length, (used + (uint)length + 7) & ~7u);
        return true;
    }

    public static List<(string Name, ulong Size, ulong AllocationSize)> Read(ReadOnlySpan<byte> buffer)
    {
        List<(string, ulong, ulong)> streams = [];
        for (int at = 0; at + HeaderLength <= buffer.Length;)
        {
            int length = BinaryPrimitives.ReadUInt16LittleEndian(buffer[at..]);
            if (length == 0)
                break;
            ReadOnlySpan<byte> entry = buffer.Slice(at, length);
            streams.Add((
                MemoryMarshal.Cast<byte, char>(entry[HeaderLength..]).ToString(),
                BinaryPrimitives.ReadUInt64LittleEndian(entry[8..]),
                BinaryPrimitives.ReadUInt64LittleEndian(entry[16..])));
            at += (length + 7) & ~7;
        }

        return streams;
    }
}
