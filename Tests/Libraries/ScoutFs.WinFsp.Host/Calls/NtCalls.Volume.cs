using System;
using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Fsp;
using Fsp.Interop;
using static Fsp.FileSystemBase;

namespace ScoutFs.WinFsp.Host.Calls;

/// <summary>Information classes of the volume.</summary>
public sealed partial class NtCalls
{
    private const uint DiskDeviceType = 7;

    /// <summary>NtQueryVolumeInformationFile.</summary>
    /// <param name="buffer">Filled as Windows lays the class out; must have room for the longest names.</param>
    public IoResult QueryVolume(uint informationClass, Span<byte> buffer)
    {
        using var call = Activity.Enter();
        FileSystemHost host = _volume.Host;
        switch (informationClass)
        {
            case 4:
                BinaryPrimitives.WriteUInt32LittleEndian(buffer, DiskDeviceType);
                return new IoResult(STATUS_SUCCESS, 8);
            case 5:
                BinaryPrimitives.WriteUInt32LittleEndian(buffer, Attributes(host));
                BinaryPrimitives.WriteUInt32LittleEndian(buffer[4..], host.MaxComponentLength);
                int length = WriteText(buffer[8..], buffer[12..], host.FileSystemName ?? "");
                return new IoResult(STATUS_SUCCESS, 8 + length);
            case 11:
                BinaryPrimitives.WriteUInt32LittleEndian(buffer, host.SectorSize);
                return new IoResult(STATUS_SUCCESS, 28);
            default:
                int status = _volume.Information.Get(out VolumeInfo info);
                return status < 0 ? new IoResult(status) : WriteSizes(informationClass, info, buffer);
        }
    }

    /// <summary>Sets FileFsLabelInformation.</summary>
    public IoResult SetLabel(string label)
    {
        using var call = Activity.Enter();
        return new IoResult(_volume.Information.SetLabel(label));
    }

    private IoResult WriteSizes(uint informationClass, VolumeInfo info, Span<byte> buffer)
    {
        FileSystemHost host = _volume.Host;
        ulong total = info.TotalSize / _volume.AllocationUnit;
        ulong free = info.FreeSize / _volume.AllocationUnit;
        switch (informationClass)
        {
            case 1:
                BinaryPrimitives.WriteUInt64LittleEndian(buffer, host.VolumeCreationTime);
                BinaryPrimitives.WriteUInt32LittleEndian(buffer[8..], host.VolumeSerialNumber);
                return new IoResult(STATUS_SUCCESS, 14 + WriteText(buffer[12..], buffer[18..], info.VolumeLabel));
            case 3:
                BinaryPrimitives.WriteUInt64LittleEndian(buffer, total);
                BinaryPrimitives.WriteUInt64LittleEndian(buffer[8..], free);
                BinaryPrimitives.WriteUInt32LittleEndian(buffer[16..], host.SectorsPerAllocationUnit);
                BinaryPrimitives.WriteUInt32LittleEndian(buffer[20..], host.SectorSize);
                return new IoResult(STATUS_SUCCESS, 24);
            case 7:
                BinaryPrimitives.WriteUInt64LittleEndian(buffer, total);
                BinaryPrimitives.WriteUInt64LittleEndian(buffer[8..], free);
                BinaryPrimitives.WriteUInt64LittleEndian(buffer[16..], free);
                BinaryPrimitives.WriteUInt32LittleEndian(buffer[24..], host.SectorsPerAllocationUnit);
                BinaryPrimitives.WriteUInt32LittleEndian(buffer[28..], host.SectorSize);
                return new IoResult(STATUS_SUCCESS, 32);
            default:
                return new IoResult(STATUS_INVALID_PARAMETER);
        }
    }

    /// <summary>What the file system can do, in the bits of GetVolumeInformation.</summary>
    private static uint Attributes(FileSystemHost host)
        => (host.CaseSensitiveSearch ? 0x1u : 0) | (host.CasePreservedNames ? 0x2u : 0) |
            (host.UnicodeOnDisk ? 0x4u : 0) | (host.PersistentAcls ? 0x8u : 0) | (host.ReparsePoints ? 0x80u : 0) |
            (host.SupportsPosixUnlinkRename ? 0x400u : 0) | (host.NamedStreams ? 0x40000u : 0) |
            (host.ExtendedAttributes ? 0x800000u : 0);

    /// <summary>Writes a text and the number of its bytes, and gives both lengths together.</summary>
    private static int WriteText(Span<byte> lengthAt, Span<byte> textAt, string text)
    {
        ReadOnlySpan<byte> bytes = MemoryMarshal.AsBytes(text.AsSpan());
        BinaryPrimitives.WriteInt32LittleEndian(lengthAt, bytes.Length);
        bytes.CopyTo(textAt);
        return sizeof(int) + bytes.Length;
    }
}
