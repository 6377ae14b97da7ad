using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Platform.Linux;

namespace ScoutFs.Devices;

/// <summary>Shows to other processes of this host that a device is open for writing without exclusion, as by a cluster
/// node.</summary>
/// <remarks>Each such writer holds a shared OFD lock on one byte. It does not use flock, which udev and exclusive opens
/// use, so the lock blocks nobody. Where the filesystem has no locks, no writer is found.</remarks>
internal static unsafe class LinuxSharedWriters
{
    private const int GetLock = 36; // F_OFD_GETLK
    private const int SetLock = 37; // F_OFD_SETLK
    private const short ReadLock = 0;
    private const short WriteLock = 1;

    // Beyond the end of any device, because SMB enforces locks on reads and writes.
    private const long LockedByte = 1L << 62;

    /// <summary>Registers a writer until its handle is closed.</summary>
    public static void Add(SafeFileHandle handle)
    {
        var range = new LockRange { Type = ReadLock, Start = LockedByte, Length = 1 };
        _ = Libc.ControlLock(handle, SetLock, &range);
    }

    /// <summary>Whether a writer other than this handle is registered.</summary>
    public static bool Any(SafeFileHandle handle)
    {
        var range = new LockRange { Type = WriteLock, Start = LockedByte, Length = 1 };
        return Libc.ControlLock(handle, GetLock, &range) == 0 && range is { Type: ReadLock, Start: LockedByte };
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
