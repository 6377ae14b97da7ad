using System;
using System.Buffers.Binary;
using System.Runtime.InteropServices;
using ScoutFs.WinFsp.Host.Wrapper;
using FileInfo = Fsp.Interop.FileInfo;

namespace ScoutFs.WinFsp.Host.Kernel;

/// <summary>One of the forms in which programs get listings: an information class of NtQueryDirectoryFile.</summary>
/// <param name="NameAt">Bytes before the name.</param>
/// <param name="IdAt">Where the file's number stands; 0 if it does not.</param>
internal sealed record DirectoryFormat(int NameAt, int IdAt = 0)
{
    private const uint MaxTransfer = 65520;
    private const int GuessedNameLength = 48;
    private const int NamesOnlyLength = 12;
    private const int LongestName = 510;

    /// <summary>The form of an information class; null when there is none.</summary>
    public static DirectoryFormat? Of(uint informationClass) => informationClass switch
    {
        1 => new DirectoryFormat(64),
        2 => new DirectoryFormat(68),
        3 => new DirectoryFormat(94),
        12 => new DirectoryFormat(NamesOnlyLength),
        37 => new DirectoryFormat(104, 96),
        38 => new DirectoryFormat(80, 72),
        _ => null,
    };

    /// <summary>
    /// Bytes that the driver asks for to fill a program's buffer, when all names have 24 units; a single entry must
    /// fit.
    /// </summary>
    public uint RequestLength(uint length)
    {
        ulong asked = (ulong)length * (DirectoryEntries.HeaderLength + GuessedNameLength) /
            (ulong)(NameAt + GuessedNameLength);
        return (uint)Math.Clamp(
            OpenRequest.Round(asked, 8), OpenRequest.Round(DirectoryEntries.HeaderLength + LongestName, 8),
            MaxTransfer);
    }

    /// <summary>Bytes that the driver asks for to keep a whole directory.</summary>
    public static uint CacheLength => MaxTransfer;

    /// <summary>Appends an entry behind the last one; false when there is no room.</summary>
    public bool TryAdd(Span<byte> buffer, ref int last, ref int used, string name, in FileInfo info)
    {
        int at = (used + 7) & ~7;
        int length = NameAt + name.Length * sizeof(char);
        if (at + length > buffer.Length)
            return false;
        if (last >= 0)
            BinaryPrimitives.WriteInt32LittleEndian(buffer[last..], at - last);
        Span<byte> entry = buffer.Slice(at, length);
        entry.Clear();
        MemoryMarshal.AsBytes(name.AsSpan()).CopyTo(entry[NameAt..]);
        BinaryPrimitives.WriteInt32LittleEndian(
            entry[(NameAt == NamesOnlyLength ? 8 : 60)..], name.Length * sizeof(char));
        if (NameAt != NamesOnlyLength)
            Describe(entry, info);
        last = at;
        used = at + length;
        return true;
    }

    private void Describe(Span<byte> entry, in FileInfo info)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(entry[8..], info.CreationTime);
        BinaryPrimitives.WriteUInt64LittleEndian(entry[16..], info.LastAccessTime);
        BinaryPrimitives.WriteUInt64LittleEndian(entry[24..], info.LastWriteTime);
        BinaryPrimitives.WriteUInt64LittleEndian(entry[32..], info.ChangeTime);
        BinaryPrimitives.WriteUInt64LittleEndian(entry[40..], info.FileSize);
        BinaryPrimitives.WriteUInt64LittleEndian(entry[48..], info.AllocationSize);
        BinaryPrimitives.WriteUInt32LittleEndian(entry[56..], info.FileAttributes);
        if (NameAt > 64)
            BinaryPrimitives.WriteUInt32LittleEndian(entry[64..], info.ReparseTag == 0 ? info.EaSize : info.ReparseTag);
        if (IdAt > 0)
            BinaryPrimitives.WriteUInt64LittleEndian(entry[IdAt..], info.IndexNumber);
    }
}
