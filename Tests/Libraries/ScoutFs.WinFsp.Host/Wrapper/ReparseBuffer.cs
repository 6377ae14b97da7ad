using System;
using System.Buffers.Binary;
using System.Runtime.InteropServices;
using static Fsp.FileSystemBase;

namespace ScoutFs.WinFsp.Host.Wrapper;

/// <summary>The data of reparse points, in the form that Windows has for them.</summary>
public static class ReparseBuffer
{
    public const uint SymbolicLinkTag = 0xA000000C;
    public const uint JunctionTag = 0xA0000003;

    private const int HeaderLength = 8;
    private const int GuidLength = 16;
    private const int LinkPathAt = 20;
    private const int JunctionPathAt = 16;
    private const int UnparsedLengthAt = 6;

    public static uint TagOf(ReadOnlySpan<byte> buffer) => BinaryPrimitives.ReadUInt32LittleEndian(buffer);

    /// <summary>A tag that is not Microsoft's comes with a GUID.</summary>
    public static bool HasGuid(uint tag) => (tag & 0x80000000) == 0;

    /// <summary>SUCCESS when the header describes a buffer of this length.</summary>
    public static int Check(ReadOnlySpan<byte> buffer)
    {
        if (buffer.Length < HeaderLength)
            return STATUS_IO_REPARSE_DATA_INVALID;
        int header = HasGuid(TagOf(buffer)) ? HeaderLength + GuidLength : HeaderLength;
        return buffer.Length == header + BinaryPrimitives.ReadUInt16LittleEndian(buffer[4..])
            ? STATUS_SUCCESS
            : STATUS_IO_REPARSE_DATA_INVALID;
    }

    /// <summary>Says whether one reparse point may take the place of another, or delete it.</summary>
    public static int CanReplace(ReadOnlySpan<byte> current, ReadOnlySpan<byte> replacement)
    {
        if (TagOf(current) != TagOf(replacement))
            return STATUS_IO_REPARSE_TAG_MISMATCH;
        bool isSame = !HasGuid(TagOf(current)) ||
            current.Slice(HeaderLength, GuidLength).SequenceEqual(replacement.Slice(HeaderLength, GuidLength));
        return isSame ? STATUS_SUCCESS : STATUS_REPARSE_ATTRIBUTE_CONFLICT;
    }

    /// <summary>Where a symbolic link leads.</summary>
    public static string LinkTarget(ReadOnlySpan<byte> buffer, out bool isRelative)
    {
        isRelative = (BinaryPrimitives.ReadUInt32LittleEndian(buffer[16..]) & 1) != 0;
        int offset = BinaryPrimitives.ReadUInt16LittleEndian(buffer[8..]);
        int length = BinaryPrimitives.ReadUInt16LittleEndian(buffer[10..]);
        return MemoryMarshal.Cast<byte, char>(buffer.Slice(LinkPathAt + offset, length)).ToString();
    }

    /// <summary>Copies reparse data and adds how many characters of the path follow the reparse point.</summary>
    public static byte[] WithUnparsedLength(byte[] buffer, int length)
    {
        byte[] copy = [.. buffer];
        BinaryPrimitives.WriteUInt16LittleEndian(copy.AsSpan(UnparsedLengthAt), (ushort)(length * sizeof(char)));
        return copy;
    }

    /// <summary>The target of a junction, followed by the unparsed rest of the path that led to it.</summary>
    public static string JunctionTarget(ReadOnlySpan<byte> buffer, string path)
    {
        int rest = BinaryPrimitives.ReadUInt16LittleEndian(buffer[UnparsedLengthAt..]) / sizeof(char);
        int offset = BinaryPrimitives.ReadUInt16LittleEndian(buffer[8..]);
        int length = BinaryPrimitives.ReadUInt16LittleEndian(buffer[10..]);
        string target = MemoryMarshal.Cast<byte, char>(buffer.Slice(JunctionPathAt + offset, length)).ToString();
        return rest == 0 ? target : target.TrimEnd('\\') + path[^rest..];
    }

    /// <summary>Makes the data of a symbolic link.</summary>
    public static byte[] MakeLink(string target, bool isRelative)
    {
        ReadOnlySpan<byte> path = MemoryMarshal.AsBytes(target.AsSpan());
        byte[] buffer = new byte[LinkPathAt + 2 * path.Length];
        BinaryPrimitives.WriteUInt32LittleEndian(buffer, SymbolicLinkTag);
        BinaryPrimitives.WriteUInt16LittleEndian(buffer.AsSpan(4), (ushort)(buffer.Length - HeaderLength));
        BinaryPrimitives.WriteUInt16LittleEndian(buffer.AsSpan(10), (ushort)path.Length);
        BinaryPrimitives.WriteUInt16LittleEndian(buffer.AsSpan(12), (ushort)path.Length);
        BinaryPrimitives.WriteUInt16LittleEndian(buffer.AsSpan(14), (ushort)path.Length);
        buffer[16] = isRelative ? (byte)1 : (byte)0;
        path.CopyTo(buffer.AsSpan(LinkPathAt));
        path.CopyTo(buffer.AsSpan(LinkPathAt + path.Length));
        return buffer;
    }
}
