using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.Runtime.InteropServices;
using FileInfo = Fsp.Interop.FileInfo;

namespace ScoutFs.WinFsp.Host.Wrapper;

/// <summary>The form in which a listing goes from the file system to the driver.</summary>
internal static class DirectoryEntries
{
    /// <summary>Bytes before the name.</summary>
    public const int HeaderLength = 104;

    private const int EndLength = 2;

    /// <summary>Appends an entry; false when there is no room.</summary>
    public static bool TryAdd(Span<byte> buffer, ref uint used, string name, in FileInfo info)
    {
        int length = HeaderLength + name.Length * sizeof(char);
        if (used + length > buffer.Length)
            return false;
        Span<byte> entry = buffer.Slice((int)used, length);
        entry.Clear();
        BinaryPrimitives.WriteUInt16LittleEndian(entry, (ushort)length);
        MemoryMarshal.Write(entry[8..], in info);
        MemoryMarshal.AsBytes(name.AsSpan()).CopyTo(entry[HeaderLength..]);
        used = Math.Min((uint)buffer.Length, (used + (uint)length + 7) & ~7u);
        return true;
    }

    /// <summary>Appends the mark that says that the directory has no more entries.</summary>
    public static void TryEnd(Span<byte> buffer, ref uint used)
    {
        if (used + EndLength > buffer.Length)
            return;
        buffer.Slice((int)used, EndLength).Clear();
        used += EndLength;
    }

    /// <summary>Reads what a callback filled in.</summary>
    /// <param name="isComplete">True when the mark was there.</param>
    public static List<(string Name, FileInfo Info)> Read(ReadOnlySpan<byte> buffer, out bool isComplete)
    {
        List<(string, FileInfo)> entries = [];
        isComplete = false;
        for (int at = 0; at + EndLength <= buffer.Length;)
        {
            int length = BinaryPrimitives.ReadUInt16LittleEndian(buffer[at..]);
            if (length == 0)
            {
                isComplete = true;
                break;
            }

            ReadOnlySpan<byte> entry = buffer.Slice(at, length);
            entries.Add((
                MemoryMarshal.Cast<byte, char>(entry[HeaderLength..]).ToString(),
                MemoryMarshal.Read<FileInfo>(entry[8..])));
            at += (length + 7) & ~7;
        }

        return entries;
    }
}
