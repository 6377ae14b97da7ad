using System;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Runtime.InteropServices;
using System.Text;
using System.Threading;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Platform.Linux;

namespace ScoutFs.Driver.Fuse.Primitives;

/// <content>System calls on files of our own mount. Any of them may block on a request to it.</content>
internal static unsafe partial class FuseNative
{
    /// <summary>O_PATH: the filesystem gets no OPEN request, and closing writes nothing back.</summary>
    public const int PathOnly = 0x200000;

    // The values of O_DIRECTORY and O_DIRECT depend on the architecture.
    public static readonly int OpenDirectory = IsArm ? 0x4000 : 0x10000;
    public static readonly int Direct = IsArm ? 0x10000 : 0x4000;

    private const int UnreadableBytes = 1 << 20;

    private const int EmptyPath = 0x1000;
    private const int SeekData = 3;
    private const int Forget = 4;

    // SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER.
    private const uint WriteAndWait = 7;

    private static readonly nint Unreadable = ReserveMemory();

    private static bool IsArm => RuntimeInformation.ProcessArchitecture is Architecture.Arm64 or Architecture.Arm;

    /// <summary>Gives the calling thread a private descriptor table with only the standard descriptors.</summary>
    /// <remarks>Otherwise a thread that is blocked in the kernel on a request to the mount would keep the FUSE
    /// connection open after its process is killed, and its wait would never end.</remarks>
    /// <param name="kept">Further descriptors to keep; 0 is ignored.</param>
    public static bool LeaveHandles(int[] kept)
    {
        const nint closeRange = 436;
        const nint ownTable = 2;
        const int lastStandard = 2;
        BlockProcessSignals();

        // Close from the top down, so that the kernel copies only the descriptors below the first range.
        nuint last = uint.MaxValue;
        foreach (int handle in kept.Where(static one => one > lastStandard).OrderDescending().Append(lastStandard))
        {
            if ((nuint)handle < last && Libc.SystemCall(closeRange, (nint)handle + 1, (nint)last, ownTable) != 0)
                return false;
            last = (nuint)handle - 1;
        }

        return true;
    }

    /// <summary>Finds the memfd through which the JIT writes code, on any thread; returns 0 if there is none.</summary>
    public static int FindCodeHandle()
    {
        foreach (string handle in Directory.EnumerateFileSystemEntries("/proc/self/fd"))
        {
            if (new FileInfo(handle).LinkTarget?.StartsWith("/memfd:doublemapper", StringComparison.Ordinal) == true)
                return int.Parse(Path.GetFileName(handle), CultureInfo.InvariantCulture);
        }

        return 0;
    }

    /// <summary>Clones a mount with open_tree(2), so that using it does not make the original busy.</summary>
    /// <param name="path">The mount point.</param>
    /// <returns>A descriptor of the clone's root, or a negative number on failure.</returns>
    public static int OpenMount(string path)
    {
        const nint openTree = 428;
        const nint clone = 1;
        byte[] name = [.. Encoding.UTF8.GetBytes(path), 0];
        fixed (byte* start = name)
            return (int)Libc.SystemCall(openTree, CurrentDirectory, (nint)start, clone | CloseOnExec);
    }

    /// <summary>Opens a file of a mount by inode number.</summary>
    /// <param name="root">Any open file of the mount.</param>
    /// <param name="ino">Inode number, known to the kernel.</param>
    /// <param name="flags">Flags of open(2).</param>
    /// <returns>A descriptor, or a negative number on failure.</returns>
    public static int OpenInode(int root, ulong ino, int flags)
    {
        const int fuseKind = 0x81;
        var handle = new InodeHandle
        {
            Bytes = 12,
            Kind = fuseKind,
            High = (uint)(ino >> 32),
            Low = (uint)ino,
        };
        return Libc.OpenByHandle(root, &handle, flags);
    }

    /// <summary>Whether an open file is on the given device.</summary>
    public static bool IsOn(int handle, (uint Major, uint Minor) device)
    {
        return Libc.GetStatus(handle, "\0"u8, DontSync | EmptyPath, WantsIno, out var status) == 0
            && (status.FsMajor, status.FsMinor) == device;
    }

    /// <summary>Whether an open file has the given inode number.</summary>
    public static bool Is(int handle, ulong ino) =>
        Libc.GetStatus(handle, "\0"u8, DontSync | EmptyPath, WantsIno, out var status) == 0 && status.Ino == ino;

    /// <summary>Returns the size that the kernel has cached for an open file, or null.</summary>
    /// <param name="handle">The file.</param>
    /// <param name="refreshes">Makes the kernel request the attributes first. It may discard the reply.</param>
    public static ulong? GetCachedSize(int handle, bool refreshes)
    {
        const int forceSync = 0x2000;
        const uint wantsSize = 1 << 9;
        if (refreshes && Libc.GetStatus(handle, "\0"u8, forceSync | EmptyPath, wantsSize, out _) != 0)
            return null;
        return Libc.GetStatus(handle, "\0"u8, DontSync | EmptyPath, wantsSize, out var status) == 0
            ? status.Size
            : null;
    }

    /// <summary>Whether a file has pages that are dirty or under writeback; true if cachestat(2) is
    /// unavailable.</summary>
    public static bool HasChanges(int handle) =>
        !TryGetStatus(handle, 0, 0, out var status) || status.Changed + status.BeingWritten > 0;

    /// <summary>Writes back the dirty mmap pages of a file, without taking its inode lock.</summary>
    /// <remarks>Call it only while writers are excluded. During an append, the kernel treats the new bytes in the last
    /// page as past EOF and zeroes them. Closing a file has the same effect.</remarks>
    public static void WriteOut(int handle) => _ = Libc.SyncRange(handle, 0, 0, WriteAndWait);

    /// <summary>Calls lseek(SEEK_DATA), whose request the kernel sends with the inode lock held.</summary>
    public static void SeekToData(int handle) => _ = Libc.Seek(handle, 0, SeekData);

    /// <summary>Punches a hole. The kernel sends the request with the inode lock held, and drops the range from the
    /// page cache and all mappings after the reply.</summary>
    public static void PunchHole(int handle, long offset, long length)
    {
        const int keepSizeAndPunchHole = 3;
        _ = Libc.Allocate(handle, keepSizeAndPunchHole, offset, length);
    }

    /// <summary>Writes back a range and drops it from the page cache and all mappings, with other writers
    /// excluded.</summary>
    /// <remarks>The kernel does this before a direct write. The write's buffer is unreadable, so nothing is
    /// written.</remarks>
    /// <param name="handle">A file that is open for writing with O_DIRECT.</param>
    /// <param name="offset">First byte, the start of a block.</param>
    /// <param name="length">Bytes, whole blocks.</param>
    public static void Refresh(int handle, long offset, long length)
    {
        // Retry, because a pending writeback error is reported first, and a page may be busy briefly.
        const int tries = 10;
        for (long end = offset + length; offset < end; offset += UnreadableBytes)
        {
            long bytes = Math.Min(UnreadableBytes, end - offset);
            for (int i = 0; i < tries; i++)
            {
                _ = Libc.WriteAt(handle, Unreadable, (nuint)bytes, offset);
                if (!IsCached(handle, offset, bytes))
                    break;
                Thread.Sleep(1);
            }
        }
    }

    /// <summary>Writes a message in one call, optionally followed by bytes that the kernel cannot read.</summary>
    public static nint Write(SafeFileHandle handle, byte* message, int bytes, int unreadableBytes)
    {
        nint* parts = stackalloc nint[] { (nint)message, bytes, Unreadable, unreadableBytes };
        return Libc.WriteParts(handle, parts, unreadableBytes == 0 ? 1 : 2);
    }

    /// <summary>Whether a thread is in uninterruptible sleep, as when it waits for a page; true if /proc does
    /// not say.</summary>
    /// <param name="thread">Its ID.</param>
    /// <param name="folder">"/proc" for a thread of another process.</param>
    public static bool IsWaitingForPage(int thread, string folder = "/proc/self/task")
    {
        try
        {
            string status = File.ReadAllText($"{folder}/{thread.ToString(CultureInfo.InvariantCulture)}/stat");
            return status[status.LastIndexOf(')')..].StartsWith(") D", StringComparison.Ordinal);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return true;
        }
    }

    /// <summary>Whether any page of a range is cached; true if cachestat(2) is unavailable.</summary>
    /// <param name="handle">The file.</param>
    /// <param name="offset">First byte.</param>
    /// <param name="length">Bytes; 0 means up to EOF.</param>
    public static bool IsCached(int handle, long offset, long length) =>
        !TryGetStatus(handle, offset, length, out var status) || status.Cached > 0;

    /// <summary>Drops cached pages that are neither dirty nor in use. Never blocks.</summary>
    public static void DropUnused(int handle, long offset, long length) =>
        _ = Libc.Advise(handle, offset, length, Forget);

    // Older kernels lack cachestat(2).
    private static bool TryGetStatus(int handle, long offset, long length, out CacheStatus status)
    {
        const nint cacheStatus = 451;
        var range = (offset, length);
        CacheStatus found;
        bool isKnown = Libc.SystemCall(cacheStatus, handle, (nint)(&range), (nint)(&found)) == 0;
        status = isKnown ? found : default;
        return isKnown;
    }

    // A PROT_NONE mapping, which faults on any access.
    private static nint ReserveMemory()
    {
        const int privateAndNameless = 0x22;
        return Libc.Map(0, UnreadableBytes, 0, privateAndNameless, -1, 0);
    }

    [StructLayout(LayoutKind.Sequential)]
    private struct CacheStatus
    {
        public ulong Cached;
        public ulong Changed;
        public ulong BeingWritten;
        public ulong Evicted;
        public ulong RecentlyEvicted;
    }

    [StructLayout(LayoutKind.Sequential)]
    private struct InodeHandle
    {
        public uint Bytes;
        public int Kind;
        public uint High;
        public uint Low;
        public uint Generation;
    }

    // .NET's handler writes each signal to a pipe, and aborts the process if the thread has no descriptor for that.
    // Faults stay unblocked, and so do the real-time signals with which the runtime suspends threads.
    private static void BlockProcessSignals()
    {
        const int block = 0;
        const int setWords = 16;
        const ulong standard = (1UL << 31) - 1;

        // SIGILL, SIGTRAP, SIGABRT, SIGBUS, SIGFPE and SIGSEGV. Signal N has bit N - 1.
        const ulong faults = 0b100_1111_1000;
        ulong* set = stackalloc ulong[setWords];
        new Span<ulong>(set, setWords).Clear();
        set[0] = standard & ~faults;
        _ = SetSignalMask(block, set, null);
    }

    [LibraryImport("libc", EntryPoint = "pthread_sigmask")]
    private static partial int SetSignalMask(int how, ulong* set, ulong* oldSet);
}
