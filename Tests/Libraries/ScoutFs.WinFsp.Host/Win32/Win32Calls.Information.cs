using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.IO.Enumeration;
using System.Runtime.InteropServices;
using ScoutFs.WinFsp.Host.Calls;
using ScoutFs.WinFsp.Host.Security;
using static Fsp.FileSystemBase;

namespace ScoutFs.WinFsp.Host.Win32;

/// <summary>What is known of files, directories and the volume.</summary>
public sealed partial class Win32Calls
{
    private const uint BothDirectoryClass = 3;
    private const uint AllInformationClass = 18;
    private const uint StreamClass = 22;
    private const uint NormalizedNameClass = 48;
    private const uint NormalAttribute = 0x80;
    private const uint ReparseAttribute = 0x400;
    private const int ListingLength = 4096;
    private const int StreamListLength = 65536;

    public uint GetFileInformationByHandle(NtFile file, out FileInformation facts)
    {
        // Longer than any name: only the numbers in front of it matter.
        Span<byte> buffer = stackalloc byte[128];
        IoResult result = calls.QueryInformation(file, AllInformationClass, buffer);
        bool hasAnswer = result.IsSuccess || result.Status == STATUS_BUFFER_OVERFLOW;
        facts = FileInformation.ReadTimes(buffer) with
        {
            Attributes = BinaryPrimitives.ReadUInt32LittleEndian(buffer[32..]),
            AllocationSize = BinaryPrimitives.ReadInt64LittleEndian(buffer[40..]),
            Size = BinaryPrimitives.ReadInt64LittleEndian(buffer[48..]),
            Index = BinaryPrimitives.ReadUInt64LittleEndian(buffer[64..]),
        };
        return hasAnswer ? 0 : Error(result);
    }

    /// <summary>GetFinalPathNameByHandle with VOLUME_NAME_NONE: the path by which the driver knows a handle.</summary>
    public uint GetFinalPathNameByHandle(NtFile file, out string path)
    {
        byte[] buffer = new byte[ListingLength];
        IoResult result = calls.QueryInformation(file, NormalizedNameClass, buffer);
        int length = result.IsSuccess ? BitConverter.ToInt32(buffer) : 0;
        path = MemoryMarshal.Cast<byte, char>(buffer.AsSpan(sizeof(int), length)).ToString();
        return Error(result);
    }

    /// <summary>GetFileAttributesEx: of a link itself, not of where it leads.</summary>
    public uint GetFileAttributesEx(string name, out FileInformation facts)
    {
        Span<byte> buffer = stackalloc byte[56];
        IoResult result = calls.QueryFullAttributes(Win32Names.ToKernel(name), buffer);
        facts = FileInformation.ReadTimes(buffer) with
        {
            AllocationSize = BinaryPrimitives.ReadInt64LittleEndian(buffer[32..]),
            Size = BinaryPrimitives.ReadInt64LittleEndian(buffer[40..]),
            Attributes = BinaryPrimitives.ReadUInt32LittleEndian(buffer[48..]),
        };
        return Error(result);
    }

    public uint SetFileAttributes(string name, uint attributes) => WithName(
        name, Rights.WriteAttributes | Rights.Synchronize, NameOptions,
        file => calls.SetBasic(file, attributes == 0 ? NormalAttribute : attributes));

    /// <summary>SetFileTime; 0 leaves a time as it is.</summary>
    public uint SetFileTime(NtFile file, long created, long accessed, long written)
        => Error(calls.SetBasic(file, 0, created, accessed, written));

    /// <summary>FindFirstFile, FindNextFile and FindClose in one.</summary>
    /// <param name="name">A directory and a pattern: "X:\dir\*.txt".</param>
    public uint FindFiles(string name, out List<(string Name, FileInformation Stat)> files)
    {
        int last = name.LastIndexOf('\\');
        string pattern = FileSystemName.TranslateWin32Expression(name[(last + 1)..]);
        List<(string, FileInformation)> found = [];
        files = found;
        IoResult result = Use(
            name[..(last + 1)], Rights.ReadContents | Rights.Synchronize,
            FILE_DIRECTORY_FILE | FILE_SYNCHRONOUS_IO_NONALERT | FILE_OPEN_FOR_BACKUP_INTENT,
            directory => List(directory, pattern, found));
        // What is missing is on the way to the files that were asked for.
        return Error(result.Status == STATUS_OBJECT_NAME_NOT_FOUND
            ? new IoResult(STATUS_OBJECT_PATH_NOT_FOUND)
            : result);
    }

    /// <summary>FindFirstStream, FindNextStream and FindClose in one. Names are like ":name:$DATA".</summary>
    public uint FindStreams(string name, out List<(string Name, long Size)> streams)
    {
        List<(string, long)> found = [];
        streams = found;
        return WithName(name, Rights.ReadAttributes | Rights.Synchronize, NameOptions, file =>
        {
            byte[] buffer = new byte[StreamListLength];
            IoResult result = calls.QueryInformation(file, StreamClass, buffer);
            if (result is not { IsSuccess: true, Information: > 0 })
                return result;
            foreach (int at in Chain(buffer))
            {
                found.Add((
                    Text(buffer, at + 24, BitConverter.ToInt32(buffer, at + 4)), BitConverter.ToInt64(buffer, at + 8)));
            }

            return result;
        });
    }

    /// <summary>GetFileSecurity.</summary>
    /// <param name="sections">1 owner, 2 group, 4 DACL.</param>
    public uint GetFileSecurity(string name, uint sections, out SecurityDescriptor? descriptor)
    {
        SecurityDescriptor? found = null;
        uint error = WithName(
            name, Rights.ReadControl | Rights.Synchronize, FILE_SYNCHRONOUS_IO_NONALERT | FILE_OPEN_FOR_BACKUP_INTENT,
            file => calls.QuerySecurity(file, sections, ushort.MaxValue, out found));
        descriptor = found;
        return error;
    }

    /// <summary>SetFileSecurity.</summary>
    /// <param name="sections">1 owner, 2 group, 4 DACL.</param>
    public uint SetFileSecurity(string name, uint sections, SecurityDescriptor descriptor)
    {
        uint access = Rights.Synchronize | ((sections & 3) != 0 ? Rights.WriteOwner : 0) |
            ((sections & 4) != 0 ? Rights.WriteDacl : 0);
        return WithName(
            name, access, FILE_SYNCHRONOUS_IO_NONALERT | FILE_OPEN_FOR_BACKUP_INTENT,
            file => calls.SetSecurity(file, sections, descriptor));
    }

    /// <summary>GetDiskFreeSpaceEx.</summary>
    public uint GetDiskFreeSpaceEx(out long totalBytes, out long freeBytes)
    {
        Span<byte> buffer = stackalloc byte[32];
        IoResult result = calls.QueryVolume(7, buffer);
        long unit = (long)BinaryPrimitives.ReadUInt32LittleEndian(buffer[24..]) *
            BinaryPrimitives.ReadUInt32LittleEndian(buffer[28..]);
        totalBytes = BinaryPrimitives.ReadInt64LittleEndian(buffer) * unit;
        freeBytes = BinaryPrimitives.ReadInt64LittleEndian(buffer[8..]) * unit;
        return Error(result);
    }

    /// <summary>GetVolumeInformation.</summary>
    public uint GetVolumeInformation(out VolumeInformation? facts)
    {
        byte[] volume = new byte[128];
        byte[] attributes = new byte[128];
        facts = null;
        IoResult result = calls.QueryVolume(1, volume);
        if (result.IsSuccess)
            result = calls.QueryVolume(5, attributes);
        if (!result.IsSuccess)
            return Error(result);
        facts = new VolumeInformation(
            Text(volume, 18, BitConverter.ToInt32(volume, 12)), BitConverter.ToUInt32(volume, 8),
            BitConverter.ToInt32(attributes, 4), BitConverter.ToUInt32(attributes),
            Text(attributes, 12, BitConverter.ToInt32(attributes, 8)));
        return 0;
    }

    public uint SetVolumeLabel(string label) => Error(calls.SetLabel(label));

    private IoResult List(NtFile directory, string pattern, List<(string Name, FileInformation Stat)> found)
    {
        while (true)
        {
            byte[] buffer = new byte[ListingLength];
            IoResult result = calls.QueryDirectory(
                directory, BothDirectoryClass, pattern, isSingle: found.Count == 0, restarts: false, buffer);
            if (!result.IsSuccess)
                return result.Status == STATUS_NO_MORE_FILES ? default : result;
            foreach (int at in Chain(buffer))
                found.Add((Text(buffer, at + 94, BitConverter.ToInt32(buffer, at + 60)), ReadEntry(buffer.AsSpan(at))));
        }
    }

    private static FileInformation ReadEntry(ReadOnlySpan<byte> entry)
    {
        uint attributes = BinaryPrimitives.ReadUInt32LittleEndian(entry[56..]);
        bool isLink = (attributes & ReparseAttribute) != 0;
        return FileInformation.ReadTimes(entry[8..]) with
        {
            Size = BinaryPrimitives.ReadInt64LittleEndian(entry[40..]),
            AllocationSize = BinaryPrimitives.ReadInt64LittleEndian(entry[48..]),
            Attributes = attributes,
            ReparseTag = isLink ? BinaryPrimitives.ReadUInt32LittleEndian(entry[64..]) : 0,
        };
    }

    /// <summary>Places of entries that begin with the distance to the next one.</summary>
    private static IEnumerable<int> Chain(byte[] buffer)
    {
        int at = 0;
        while (true)
        {
            yield return at;
            int next = BitConverter.ToInt32(buffer, at);
            if (next == 0)
                yield break;
            at += next;
        }
    }

    private static string Text(byte[] buffer, int at, int length)
        => MemoryMarshal.Cast<byte, char>(buffer.AsSpan(at, length)).ToString();
}
