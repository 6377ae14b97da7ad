using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Platform.Linux;

namespace ScoutFs.Devices;

/// <summary>Shows to other processes of this host how a device is open.</summary>
/// <remarks>A mark is a shared OFD lock on one byte, and lasts until its open file description is closed. It is not a
/// flock, which udev and exclusive opens use, so it blocks nobody. Where the filesystem has no locks, no mark is found.
/// </remarks>
internal static unsafe class LinuxDeviceMarks
{
    /// <summary>A writer that shares the device, as a cluster node does. All marks are beyond the end of any device,
    /// because SMB enforces locks on reads and writes. None are adjacent, because the kernel would merge them.
    /// </summary>
    public const long SharedWriter = 1L << 62;

    /// <summary>A writer that does not share the device.</summary>
    public const long ExclusiveWriter = SharedWriter + 2;

    /// <summary>The open file description of a <see cref="LinuxSharedClaim"/>.</summary>
    public const long Claim = SharedWriter + 4;

    /// <summary>The first of the marks that encode which process has that description under which descriptor.</summary>
    public const long FirstClaimAddress = SharedWriter + 6;

    private const int GetLock = 36; // F_OFD_GETLK
    private const int SetLock = 37; // F_OFD_SETLK
    private const short ReadLock = 0;
    private const short WriteLock = 1;

    /// <summary>Sets a mark.</summary>
    public static void Add(SafeFileHandle handle, long mark)
    {
        var range = new LockRange { Type = ReadLock, Start = mark, Length = 1 };
        _ = Libc.ControlLock(handle, SetLock, &range);
    }

    /// <summary>Whether another open file description has a mark.</summary>
    public static bool Has(SafeFileHandle handle, long mark) => Find(handle, mark, length: 1) == mark;

    /// <summary>Finds one mark of another open file description in a range; a length of 0 has no end.</summary>
    public static long? Find(SafeFileHandle handle, long start, long length)
    {
        var range = new LockRange { Type = WriteLock, Start = start, Length = length };
        return Libc.ControlLock(handle, GetLock, &range) == 0 && range.Type == ReadLock && range.Start >= start
            ? range.Start
            : null;
    }

    // struct flock
    [StructLayout(LayoutKind.Sequential)]
    private struct LockRange
    {
        public short Type;
        public short Whence;
        public long Start;
        public long Length;
        public int ProcessId;
    }
}
