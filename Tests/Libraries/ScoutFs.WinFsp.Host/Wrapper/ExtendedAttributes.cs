using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.Text;

namespace ScoutFs.WinFsp.Host.Wrapper;

/// <summary>Lists of extended attributes, in the form that Windows has for them.</summary>
public static class ExtendedAttributes
{
    private const int HeaderLength = 8;
    private const byte NeedFlag = 0x80;

    /// <summary>Bytes of one attribute without what aligns the next.</summary>
    public static int LengthOf(string name, ReadOnlySpan<byte> value) => HeaderLength + name.Length + 1 + value.Length;

    /// <summary>Appends an attribute behind the one at <paramref name="last"/>; false when there is no room.</summary>
    /// <param name="last">Where the last attribute begins; -1 before the first.</param>
    public static bool TryAdd(
        Span<byte> buffer, ref int last, ref uint used, string name, ReadOnlySpan<byte> value, bool isNeeded)
    {
        int at = ((int)used + 3) & ~3;
        int length = LengthOf(name, value);
        if (at + length > buffer.Length)
            return false;
        if (last >= 0)
            BinaryPrimitives.WriteInt32LittleEndian(buffer[last..], at - last);
        Span<byte> entry = buffer.Slice(at, length);
        entry.Clear();
        entry[4] = isNeeded ? NeedFlag : (byte)0;
        entry[5] = (byte)name.Length;
        BinaryPrimitives.WriteUInt16LittleEndian(entry[6..], (ushort)value.Length);
        Encoding.Latin1.GetBytes(name, entry[HeaderLength..]);
        value.CopyTo(entry[(HeaderLength + name.Length + 1)..]);
        last = at;
        used = (uint)(at + length);
        return true;
    }

    /// <summary>Writes a whole list.</summary>
    public static byte[] ToBytes(IEnumerable<(string Name, byte[] Value)> attributes)
    {
        byte[] buffer = new byte[ushort.MaxValue * 2];
        int last = -1;
        uint used = 0;
        foreach ((string name, byte[] value) in attributes)
            TryAdd(buffer, ref last, ref used, name, value, isNeeded: false);
        return buffer[..(int)used];
    }

    public static List<(string Name, byte[] Value, bool IsNeeded)> Read(ReadOnlySpan<byte> buffer)
    {
        List<(string, byte[], bool)> attributes = [];
        for (int at = 0; at + HeaderLength < buffer.Length;)
        {
            ReadOnlySpan<byte> entry = buffer[at..];
            int nameLength = entry[5];
            int valueLength = BinaryPrimitives.ReadUInt16LittleEndian(entry[6..]);
            attributes.Add((
                Encoding.Latin1.GetString(entry.Slice(HeaderLength, nameLength)),
                entry.Slice(HeaderLength + nameLength + 1, valueLength).ToArray(),
                (entry[4] & NeedFlag) != 0));
            int next = BinaryPrimitives.ReadInt32LittleEndian(entry);
            if (next == 0)
                break;
            at += next;
        }

        return attributes;
    }
}
