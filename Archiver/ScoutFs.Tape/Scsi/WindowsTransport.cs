using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Text.RegularExpressions;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Platform.Windows;

namespace ScoutFs.Tape.Scsi;

/// <summary>A device of the tape or changer class driver, or a changer without a driver, used through
/// IOCTL_SCSI_PASS_THROUGH_DIRECT.</summary>
[SupportedOSPlatform("windows")]
internal sealed unsafe partial class WindowsTransport : IScsiTransport
{
    private const int PageBytes = 4096;
    private const int BlockBytes = 256 << 10;

    // A protected block ends with its checksum.
    private const int BufferBytes = BlockBytes + PageBytes;
    private const byte MaxSenseBytes = 252;
    private const uint ReadWrite = 0xc0000000, ShareReadWrite = 3, OpenExisting = 3;

    private readonly SafeFileHandle _handle;

    // A class driver fills in the address of its device.
    private readonly PortAddress? _address;

    // Adapters require aligned data, and some accept no more pages than an aligned block has.
    private readonly byte[] _buffer = GC.AllocateArray<byte>(BufferBytes + PageBytes, pinned: true);

    private WindowsTransport(SafeFileHandle handle, PortAddress? address)
    {
        (_handle, _address) = (handle, address);
        MaxTransferBytes = ReadTransferLimit(handle);
    }

    /// <inheritdoc/>
    public int MaxTransferBytes { get; }

    [GeneratedRegex(@"^\\\\[.?]\\(Tape|Changer)[0-9]+\z", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex DevicePath { get; }

    [GeneratedRegex(@"^\\\\\.\\Scsi[0-9]+:\z", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex PortPath { get; }

    /// <summary>All drives and changers. Their numbers need not be small or consecutive.</summary>
    public static IEnumerable<string> List()
    {
        const int InsufficientBuffer = 122;
        for (int capacity = 1 << 16; ; capacity *= 2)
        {
            fixed (char* names = new char[capacity])
            {
                if (QueryDosDevice(null, names, capacity) is > 0 and int length)
                {
                    var paths = new string(names, 0, length).Split('\0').Select(static name => @"\\.\" + name).ToList();
                    return paths.FindAll(DevicePath.IsMatch)
                        .Concat(paths.FindAll(PortPath.IsMatch).SelectMany(ListUnclaimedChangers));
                }
            }

            if (Marshal.GetLastPInvokeError() != InsufficientBuffer)
                throw new TapeException(TapeFault.Device, $"Cannot list the devices: {LastError()}.");
        }
    }

    /// <summary>Opens <c>\\.\TapeN</c>, <c>\\.\ChangerN</c> or a <see cref="PortAddress"/>.</summary>
    public static WindowsTransport Open(string path, bool isExclusive)
    {
        const int AccessDenied = 5, SharingViolation = 32;
        const string Advice = "Install its driver, and list the devices with \"scoutfs-archiver tape discover\".";
        var address = PortAddress.TryParse(path);
        if (address is not null && isExclusive)
            throw SystemScsiBus.CannotOpen(path, $"only a changer can be used without a driver. {Advice}");
        if (address is null && !DevicePath.IsMatch(path))
            throw SystemScsiBus.CannotOpen(path, @"it is not a tape drive or changer, such as \\.\Tape0.");
        var handle = Kernel32.CreateFile(
            address?.Port ?? path, ReadWrite, isExclusive ? 0 : ShareReadWrite, 0, OpenExisting, 0, 0);
        if (!handle.IsInvalid)
            return new WindowsTransport(handle, address);
        using (handle)
        {
            throw Marshal.GetLastPInvokeError() switch
            {
                SharingViolation => SystemScsiBus.InUse(path),
                AccessDenied => SystemScsiBus.CannotOpen(
                    path, "access is denied. Run as an administrator, and stop other applications that use it."),
                _ => SystemScsiBus.CannotOpen(path, $"{LastError()}. {Advice}"),
            };
        }
    }

    /// <inheritdoc/>
    public ScsiResult Execute(ReadOnlySpan<byte> cdb, ReadOnlySpan<byte> dataOut, Span<byte> dataIn, TimeSpan timeout)
    {
        const uint PassThroughDirect = 0x4d014;
        const byte ToDevice = 0, FromDevice = 1, NoData = 2;
        int dataBytes = dataOut.Length + dataIn.Length;
        if (dataBytes > MaxTransferBytes)
            throw new TapeException(TapeFault.Device, $"The adapter transfers at most {MaxTransferBytes} bytes.");
        Span<byte> packet = stackalloc byte[sizeof(PassThrough) + MaxSenseBytes];
        packet.Clear();
        fixed (byte* buffer = _buffer, packetAt = packet)
        {
            byte* aligned = buffer + (-(nint)buffer & (PageBytes - 1));
            var data = new Span<byte>(aligned, dataBytes);

            // An adapter that overstates a transfer must not pass the previous block off as this one.
            data[..dataIn.Length].Clear();
            dataOut.CopyTo(data);
            var request = (PassThrough*)packetAt;
            request->Length = (ushort)sizeof(PassThrough);
            if (_address is not null)
                (_, request->PathId, request->TargetId, request->Lun) = _address;
            request->CdbBytes = (byte)cdb.Length;
            request->SenseBytes = MaxSenseBytes;
            request->Direction = dataBytes == 0 ? NoData : dataIn.IsEmpty ? ToDevice : FromDevice;
            request->DataBytes = dataBytes;
            request->TimeoutSeconds = (uint)timeout.TotalSeconds;
            request->Data = dataBytes == 0 ? null : aligned;
            request->SenseOffset = (uint)sizeof(PassThrough);
            cdb.CopyTo(new Span<byte>(request->Cdb, 16));
            if (!Kernel32.DeviceIoControl(_handle, PassThroughDirect, packet, packet, out _))
            {
                throw new TapeException(
                    TapeFault.Device, $"{LastError()}. Check the cable, the adapter and the System event log.");
            }

            data[..dataIn.Length].CopyTo(dataIn);
            int senseBytes = request->Status == 0 ? 0 : Math.Min(request->SenseBytes, MaxSenseBytes);
            return new ScsiResult(
                request->Status, packet.Slice(sizeof(PassThrough), senseBytes).ToArray(), request->DataBytes);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _handle.Dispose();

    // An adapter that cannot be opened or asked has none.
    private static IEnumerable<string> ListUnclaimedChangers(string port)
    {
        const uint GetInquiryData = 0x4100c;
        byte[] buses = new byte[64 << 10];
        using var handle = Kernel32.CreateFile(port, ReadWrite, ShareReadWrite, 0, OpenExisting, 0, 0);
        return !handle.IsInvalid && Kernel32.DeviceIoControl(handle, GetInquiryData, [], buses, out _)
            ? PortAddress.ListChangers(port, buses).Select(address => address.ToString())
            : [];
    }

    // If the adapter states no limit, blocks get no checksum, and a transfer that is too long fails by itself.
    private static int ReadTransferLimit(SafeFileHandle handle)
    {
        const uint QueryProperty = 0x2d1400;
        const int AdapterProperty = 1, QueryBytes = 12, DescriptorBytes = 32, MaxLengthAt = 8, MaxPagesAt = 12;
        byte[] query = new byte[QueryBytes], adapter = new byte[DescriptorBytes];
        query[0] = AdapterProperty;
        if (!Kernel32.DeviceIoControl(handle, QueryProperty, query, adapter, out _))
            return BlockBytes;
        long limitBytes = Math.Min(
            BinaryPrimitives.ReadUInt32LittleEndian(adapter.AsSpan(MaxLengthAt)),
            BinaryPrimitives.ReadUInt32LittleEndian(adapter.AsSpan(MaxPagesAt)) * (long)PageBytes);
        return limitBytes > 0 ? (int)Math.Min(limitBytes, BufferBytes) : BlockBytes;
    }

    private static string LastError() => Marshal.GetLastPInvokeErrorMessage().TrimEnd('.');

    [LibraryImport("kernel32.dll", EntryPoint = "QueryDosDeviceW", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial int QueryDosDevice(char* name, char* targets, int capacity);

    /// <summary>SCSI_PASS_THROUGH_DIRECT.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct PassThrough
    {
        public ushort Length;
        public byte Status;
        public byte PathId;
        public byte TargetId;
        public byte Lun;
        public byte CdbBytes;
        public byte SenseBytes;
        public byte Direction;
        public int DataBytes;
        public uint TimeoutSeconds;
        public byte* Data;
        public uint SenseOffset;
        public fixed byte Cdb[16];
    }
}
