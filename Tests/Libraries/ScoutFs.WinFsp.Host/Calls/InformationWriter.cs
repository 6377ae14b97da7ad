using System;
using System.Buffers.Binary;
using System.Runtime.InteropServices;
using ScoutFs.WinFsp.Host.Kernel;
using ScoutFs.WinFsp.Host.Wrapper;
using static Fsp.FileSystemBase;
using FileInfo = Fsp.Interop.FileInfo;

namespace ScoutFs.WinFsp.Host.Calls;

/// <summary>Lays out what is known of a file as the information classes of Windows have it.</summary>
internal sealed class InformationWriter(SimulatedVolume volume, OpenFile file)
{
    public const uint NetworkOpenClass = 34;

    private const uint StreamClass = 22;
    private const int AllFixedLength = 100;
    private const int AllMinimum = 104;

    /// <summary>The size that OS/2 gave to a list of extended attributes counts the list's own length.</summary>
    private const uint EaListHeader = 4;

    private delegate void Layout(Span<byte> buffer, in FileInfo info);

    /// <summary>Fills a buffer; BUFFER_OVERFLOW when only a part of a name fits.</summary>
    public int Write(uint informationClass, Span<byte> buffer, out int length)
    {
        length = 0;
        return informationClass switch
        {
            4 => WriteFixed(buffer, 40, WriteBasic, out length),
            5 => WriteFixed(buffer, 24, WriteStandard, out length),
            6 => WriteNumber(buffer, 8, file.Node.IndexNumber, out length),
            7 => WriteFixed(
                buffer, 4, (Span<byte> to, in FileInfo info) => Put32(to, EaSizeOf(info)), out length),
            8 => WriteNumber(buffer, 4, file.GrantedAccess, out length),
            9 or 48 => WriteName(buffer, out length),
            14 => WriteNumber(buffer, 8, (ulong)file.Position, out length),
            16 => WriteNumber(buffer, 4, file.Options & ModeOptions, out length),
            17 => WriteNumber(buffer, 4, 0, out length),
            18 => WriteAll(buffer, out length),
            StreamClass => WriteStreams(buffer, out length),
            NetworkOpenClass => WriteFixed(buffer, 56, WriteNetworkOpen, out length),
            35 => WriteFixed(buffer, 8, WriteAttributeTag, out length),
            46 => STATUS_NOT_SUPPORTED,
            68 => WriteStat(buffer, 72, hasLinuxPart: false, out length),
            70 => WriteStat(buffer, 96, hasLinuxPart: true, out length),
            _ => STATUS_INVALID_PARAMETER,
        };
    }

    private const uint ModeOptions = FILE_WRITE_THROUGH | FILE_SEQUENTIAL_ONLY | FILE_NO_INTERMEDIATE_BUFFERING |
        FILE_SYNCHRONOUS_IO_ALERT | FILE_SYNCHRONOUS_IO_NONALERT | FILE_DELETE_ON_CLOSE;

    private static uint EaSizeOf(in FileInfo info) => info.EaSize == 0 ? 0 : info.EaSize + EaListHeader;

    private static void Put32(Span<byte> buffer, uint value)
        => BinaryPrimitives.WriteUInt32LittleEndian(buffer, value);

    private static void Put64(Span<byte> buffer, ulong value)
        => BinaryPrimitives.WriteUInt64LittleEndian(buffer, value);

    private static int WriteNumber(Span<byte> buffer, int size, ulong value, out int length)
    {
        length = 0;
        if (buffer.Length < size)
            return STATUS_BUFFER_TOO_SMALL;
        if (size == 4)
            Put32(buffer, (uint)value);
        else
            Put64(buffer, value);
        length = size;
        return STATUS_SUCCESS;
    }

    private int WriteFixed(Span<byte> buffer, int size, Layout layout, out int length)
    {
        length = 0;
        if (buffer.Length < size)
            return STATUS_BUFFER_TOO_SMALL;
        int status = volume.Queries.GetInfo(file, out FileInfo info);
        if (status < 0)
            return status;
        layout(buffer, info);
        length = size;
        return STATUS_SUCCESS;
    }

    private static void WriteBasic(Span<byte> buffer, in FileInfo info)
    {
        WriteTimes(buffer, info);
        Put32(buffer[32..], info.FileAttributes);
    }

    private static void WriteTimes(Span<byte> buffer, in FileInfo info)
    {
        Put64(buffer, info.CreationTime);
        Put64(buffer[8..], info.LastAccessTime);
        Put64(buffer[16..], info.LastWriteTime);
        Put64(buffer[24..], info.ChangeTime);
    }

    private void WriteStandard(Span<byte> buffer, in FileInfo info)
    {
        Put64(buffer, info.AllocationSize);
        Put64(buffer[8..], info.FileSize);
        Put32(buffer[16..], 1);
        buffer[20] = file.Node.WaitsForDeletion ? (byte)1 : (byte)0;
        buffer[21] = file.Node.IsDirectory ? (byte)1 : (byte)0;
    }

    private static void WriteNetworkOpen(Span<byte> buffer, in FileInfo info)
    {
        WriteTimes(buffer, info);
        Put64(buffer[32..], info.AllocationSize);
        Put64(buffer[40..], info.FileSize);
        Put32(buffer[48..], info.FileAttributes);
    }

    private static void WriteAttributeTag(Span<byte> buffer, in FileInfo info)
    {
        Put32(buffer, info.FileAttributes);
        Put32(buffer[4..], info.ReparseTag);
    }

    private int WriteName(Span<byte> buffer, out int length)
    {
        length = 0;
        if (buffer.Length < sizeof(uint))
            return STATUS_BUFFER_TOO_SMALL;
        ReadOnlySpan<byte> name = MemoryMarshal.AsBytes(file.Node.Path.AsSpan());
        Put32(buffer, (uint)name.Length);
        int fits = Math.Min(name.Length, buffer.Length - sizeof(uint));
        name[..fits].CopyTo(buffer[sizeof(uint)..]);
        length = sizeof(uint) + fits;
        return fits < name.Length ? STATUS_BUFFER_OVERFLOW : STATUS_SUCCESS;
    }

    private int WriteAll(Span<byte> buffer, out int length)
    {
        length = 0;
        if (buffer.Length < AllMinimum)
            return STATUS_BUFFER_TOO_SMALL;
        int status = volume.Queries.GetInfo(file, out FileInfo info);
        if (status < 0)
            return status;
        WriteBasic(buffer, info);
        WriteStandard(buffer[40..], info);
        Put64(buffer[64..], file.Node.IndexNumber);
        Put32(buffer[72..], EaSizeOf(info));
        Put32(buffer[76..], file.GrantedAccess);
        Put64(buffer[80..], (ulong)file.Position);
        Put32(buffer[88..], file.Options & ModeOptions);
        status = WriteName(buffer[(AllFixedLength - sizeof(uint))..], out int nameLength);
        length = AllFixedLength - sizeof(uint) + nameLength;
        return status;
    }

    private int WriteStreams(Span<byte> buffer, out int length)
    {
        const int HeaderLength = 24;
        length = 0;
        int status = volume.Queries.GetStreams(file, out byte[] list);
        if (status < 0)
            return status;
        int last = -1;
        foreach ((string name, ulong size, ulong allocationSize) in StreamEntries.Read(list))
        {
            int at = (length + 7) & ~7;
            ReadOnlySpan<byte> text = MemoryMarshal.AsBytes($":{name}:$DATA".AsSpan());
            if (at + HeaderLength > buffer.Length)
                return STATUS_BUFFER_OVERFLOW;
            if (last >= 0)
                BinaryPrimitives.WriteInt32LittleEndian(buffer[last..], at - last);
            Span<byte> entry = buffer[at..];
            Put32(entry, 0);
            Put32(entry[4..], (uint)text.Length);
            Put64(entry[8..], size);
            Put64(entry[16..], allocationSize);
            int fits = Math.Min(text.Length, entry.Length - HeaderLength);
            text[..fits].CopyTo(entry[HeaderLength..]);
            last = at;
            length = at + HeaderLength + fits;
            if (fits < text.Length)
                return STATUS_BUFFER_OVERFLOW;
        }

        return STATUS_SUCCESS;
    }

    /// <summary>All of a file at once, with what its caller may do, and what Linux programs stored.</summary>
    private int WriteStat(Span<byte> buffer, int size, bool hasLinuxPart, out int length)
    {
        length = 0;
        if (buffer.Length < size)
            return STATUS_BUFFER_TOO_SMALL;
        int status = volume.Queries.GetSecurity(file, out _);
        if (status >= 0 && hasLinuxPart)
            status = volume.Queries.GetEas(file, out _);
        FileInfo info = default;
        if (status >= 0)
            status = volume.Queries.GetInfo(file, out info);
        if (status < 0)
            return status;
        buffer[..size].Clear();
        Put64(buffer, file.Node.IndexNumber);
        WriteTimes(buffer[8..], info);
        Put64(buffer[40..], info.AllocationSize);
        Put64(buffer[48..], info.FileSize);
        Put32(buffer[56..], info.FileAttributes);
        Put32(buffer[60..], info.ReparseTag);
        Put32(buffer[64..], 1);
        Put32(buffer[68..], file.GrantedAccess);
        length = size;
        return STATUS_SUCCESS;
    }
}
