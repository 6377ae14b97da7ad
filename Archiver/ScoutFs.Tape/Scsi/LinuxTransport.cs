using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Platform.Linux;

namespace ScoutFs.Tape.Scsi;

/// <summary>A device of the sg driver.</summary>
/// <remarks>An exclusive open of sg does not cover st, through which even "mt status" rewinds. Since st admits one
/// user for all nodes of a drive, the node that does not rewind is held open, and never used.</remarks>
internal sealed unsafe class LinuxTransport(string path, SafeFileHandle handle, int maxTransferBytes) : IScsiTransport
{
    private const int ReadWrite = 2, Exclusive = 0x80, NonBlocking = 0x800, CloseOnExec = 0x80000, Ebusy = 16;
    private const string ClassDirectory = "/sys/class/scsi_generic";
    private const string Advice = "Run \"modprobe sg\", and list the devices with \"scoutfs-archiver tape discover\".";

    private SafeFileHandle? _tapeNode;

    /// <inheritdoc/>
    public int MaxTransferBytes => maxTransferBytes;

    /// <summary>The sg devices that are drives or changers.</summary>
    public static IEnumerable<string> List(string classDirectory = ClassDirectory) =>
        ListNames(classDirectory).Where(name => IsTape(classDirectory, name)).Select(name => "/dev/" + name);

    /// <summary>Opens an sg device, or the one that belongs to a device of st or ch.</summary>
    public static LinuxTransport Open(string path, bool isExclusive)
    {
        const int SetFlags = 4;
        const uint SetReservedSize = 0x2275; // SG_SET_RESERVED_SIZE
        const uint GetMaxTransfer = 0x1267; // BLKSECTGET, which sg reports in bytes

        // Without O_NONBLOCK, open(2) would wait until other processes close the device.
        int descriptor = Libc.Open(
            FindGeneric(path), ReadWrite | NonBlocking | CloseOnExec | (isExclusive ? Exclusive : 0));
        if (descriptor < 0)
        {
            throw Marshal.GetLastPInvokeError() == Ebusy
                ? SystemScsiBus.InUse(path)
                : SystemScsiBus.CannotOpen(path, $"{Marshal.GetLastPInvokeErrorMessage()}. Tape devices need root.");
        }

        // With a reserved buffer, the kernel allocates none for each block. Only sg accepts this ioctl.
        var handle = new SafeFileHandle(descriptor, ownsHandle: true);
        int reservedBytes = 256 << 10, maxBytes = 0;
        if (Libc.Control(handle, SetReservedSize, &reservedBytes) == 0
            && Libc.Control(handle, GetMaxTransfer, &maxBytes) == 0
            && Libc.ControlFile(handle, SetFlags, 0) == 0)
            return new LinuxTransport(path, handle, maxBytes);
        using (handle)
            throw SystemScsiBus.CannotOpen(path, $"{Marshal.GetLastPInvokeErrorMessage()}. {Advice}");
    }

    /// <inheritdoc/>
    public ScsiResult Execute(ReadOnlySpan<byte> cdb, ReadOnlySpan<byte> dataOut, Span<byte> dataIn, TimeSpan timeout)
    {
        const int TimedOut = 3, DriverErrors = 7;
        Span<byte> sense = stackalloc byte[252];
        uint timeoutMs = (uint)timeout.TotalMilliseconds;
        if (!ScsiGeneric.TrySend(handle, cdb, dataOut, dataIn, sense, timeoutMs, out var reply, isQueued: true))
            throw Failure(Marshal.GetLastPInvokeErrorMessage());

        // Older kernels also set the host status when the device itself reports an error.
        if (reply.Status == 0 && (reply.HostStatus != 0 || (reply.DriverStatus & DriverErrors) != 0))
        {
            throw Failure(reply.HostStatus == TimedOut
                ? $"No response within {timeout.TotalSeconds:0} s"
                : $"Host status {reply.HostStatus:x2}h, driver status {reply.DriverStatus:x2}h");
        }

        return new ScsiResult(
            reply.Status, sense[..reply.SenseBytes].ToArray(), dataOut.Length + dataIn.Length - reply.MissingBytes);

        static TapeException Failure(string reason) =>
            new(TapeFault.Device, $"{reason}. Check the cable, the adapter and the kernel log.");
    }

    /// <inheritdoc/>
    public bool TryExcludeOthers()
    {
        string? node = Array.Find(
            ListNames($"{FindInSysfs(path)}/scsi_tape"), name => name is ['n', 's', 't', .., >= '0' and <= '9']);
        if (_tapeNode is not null || node is null)
            return true;

        // With O_NONBLOCK, st also opens an empty drive.
        int descriptor = Libc.Open("/dev/" + node, NonBlocking | CloseOnExec);
        if (descriptor < 0)
            return Marshal.GetLastPInvokeError() == Ebusy ? throw SystemScsiBus.InUse("/dev/" + node) : false;
        _tapeNode = new SafeFileHandle(descriptor, ownsHandle: true);
        return true;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _tapeNode?.Dispose();
        handle.Dispose();
    }

    private static string FindGeneric(string path)
    {
        const int GenericMajor = 21;
        return ReadNumbers(path).Major == GenericMajor ? path
            : ListNames($"{FindInSysfs(path)}/scsi_generic") is [var name] ? "/dev/" + name
            : throw NotTape(path);
    }

    private static string FindInSysfs(string path)
    {
        var (major, minor) = ReadNumbers(path);
        return $"/sys/dev/char/{major}:{minor}/device";
    }

    private static (long Major, long Minor) ReadNumbers(string path)
    {
        const int CurrentDirectory = -100, WantsType = 1, TypeMask = 0xf000, Character = 0x2000;
        if (Libc.GetStatus(CurrentDirectory, Libc.ToCString(path), 0, WantsType, out var status) != 0)
            throw SystemScsiBus.CannotOpen(path, $"{Marshal.GetLastPInvokeErrorMessage()}. {Advice}");
        return (status.Mode & TypeMask) == Character ? (status.OwnMajor, status.OwnMinor) : throw NotTape(path);
    }

    private static TapeException NotTape(string path) =>
        SystemScsiBus.CannotOpen(path, $"it is not a tape drive or changer with an sg device. {Advice}");

    private static string[] ListNames(string directory) =>
        Directory.Exists(directory) ? [.. Directory.GetDirectories(directory).Select(Path.GetFileName)!] : [];

    private static bool IsTape(string classDirectory, string name)
    {
        try
        {
            return File.ReadAllText($"{classDirectory}/{name}/device/type").Trim() is "1" or "8";
        }
        catch (IOException)
        {
            // The device was removed after it was listed.
            return false;
        }
    }
}
