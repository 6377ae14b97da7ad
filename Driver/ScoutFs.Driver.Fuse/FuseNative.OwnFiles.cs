using System;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Runtime.InteropServices;
using System.Text;
using System.Threading;
using Microsoft.Win32.SafeHandles;

namespace ScoutFs.Driver.Fuse;

/// <content>Calls on files of our own mount; all of them may wait for requests to it.</content>
internal static unsafe partial class FuseNative
{
    /// <summary>O_PATH: the filesystem gets no OPEN request, and closing writes nothing back.</summary>
    public const int PathOnly = 0x200000;

    // Processors differ about which is which.
    public static readonly int OpenDirectory = IsArm ? 0x4000 : 0x10000;
    public static readonly int Direct = IsArm ? 0x10000 : 0x4000;

    private const int UnreadableBytes = 1 << 20;

    private const int EmptyPath = 0x1000;
    private const int SeekData = 3;
    private const int Forget = 4;

    // Write what is dirty, and wait for it, and for what was on its way before.
    private const uint WriteAndWait = 7;

    private static readonly nint Unreadable = ReserveMemory();

    private static bool IsArm => RuntimeInformation.ProcessArchitecture is Architecture.Arm64 or Architecture.Arm;

    [LibraryImport("libc", EntryPoint = "gettid")]
    public static partial int CurrentThread();

    [LibraryImport("libc", EntryPoint = "close")]
    public static partial int Close(int handle);

    [LibraryImport("libc", EntryPoint = "open", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int OpenHandle(string path, int flags);

    [LibraryImport("libc", EntryPoint = "open")]
    public static partial int OpenHandle(byte* path, int flags);

    [LibraryImport("libc", EntryPoint = "openat", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int OpenIn(int directory, string path, int flags);

    [LibraryImport("libc", EntryPoint = "openat")]
    public static partial int OpenIn(int directory, byte* path, int flags);

    /// <summary>Gives the calling thread a table of open files of its own, with nothing but the standard
    /// ones.</summary>
    /// <remarks>A thread that waits inside the system for requests to a mount would otherwise keep the mount's
    /// connection open after its process was killed, so that nobody ever ended the wait.</remarks>
    /// <param name="kept">Those that stay; 0: none.</param>
    public static bool LeaveHandles(int[] kept)
    {
        const nint closeRange = 436;
        const nuint ownTable = 2;
        const int lastStandard = 2;

        // From the top: the kernel copies only what lies below the first range.
        nuint last = uint.MaxValue;
        foreach (int handle in kept.Where(static one => one > lastStandard).OrderDescending().Append(lastStandard))
        {
            if ((nuint)handle < last && SystemCall(closeRange, (nuint)handle + 1, last, ownTable) != 0)
                return false;
            last = (nuint)handle - 1;
        }

        return true;
    }

    /// <summary>Finds the memory file through which .NET writes the code that it compiles, on whichever thread; 0: it
    /// has none.</summary>
    public static int FindCodeHandle()
    {
        foreach (string handle in Directory.EnumerateFileSystemEntries("/proc/self/fd"))
        {
            if (new FileInfo(handle).LinkTarget?.StartsWith("/memfd:doublemapper", StringComparison.Ordinal) == true)
                return int.Parse(Path.GetFileName(handle), CultureInfo.InvariantCulture);
        }

        return 0;
    }

    /// <summary>Opens a mount once more, for this use alone: whoever unmounts it is not told that it is busy.</summary>
    /// <param name="path">Where it is mounted.</param>
    /// <returns>A handle that leads there; negative: not possible.</returns>
    public static int OpenMount(string path)
    {
        const nint openTree = 428;
        const nuint clone = 1;
        byte[] name = [.. Encoding.UTF8.GetBytes(path), 0];
        fixed (byte* start = name)
            return (int)SystemCall(openTree, CurrentDirectory, (nuint)start, clone | CloseOnExec);
    }

    /// <summary>Opens a file of a mount by its number.</summary>
    /// <param name="root">Any open file of the mount.</param>
    /// <param name="ino">Inode number, known to the kernel.</param>
    /// <param name="flags">How.</param>
    /// <returns>A handle; negative: not possible.</returns>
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
        return OpenByHandle(root, &handle, flags);
    }

    /// <summary>Whether an open file lies on a device.</summary>
    public static bool IsOn(int handle, (uint Major, uint Minor) device)
    {
        var status = default(ExtendedStatus);
        return GetStatus(handle, "", DontSync | EmptyPath, WantsIno, &status) == 0
            && (status.DeviceMajor, status.DeviceMinor) == device;
    }

    /// <summary>Returns the size that the kernel has cached for an open file, or null.</summary>
    /// <param name="handle">The file.</param>
    /// <param name="refreshes">Makes the kernel request the attributes first. It may discard the reply.</param>
    public static ulong? GetCachedSize(int handle, bool refreshes)
    {
        const int forceSync = 0x2000;
        const uint wantsSize = 1 << 9;
        var status = default(ExtendedStatus);
        if (refreshes && GetStatus(handle, "", forceSync | EmptyPath, wantsSize, &status) != 0)
            return null;
        return GetStatus(handle, "", DontSync | EmptyPath, wantsSize, &status) == 0 ? status.Size : null;
    }

    /// <summary>Whether programs have changed something in a mapped file that was not written out yet; where the kernel
    /// does not tell, they may have.</summary>
    public static bool HasChanges(int handle) =>
        !TryGetStatus(handle, 0, 0, out var status) || status.Changed + status.BeingWritten > 0;

    /// <summary>Writes out what programs have changed in a mapped file, without a lock of it.</summary>
    /// <remarks>Only while nobody can write to the file: beside an append the kernel takes what is being added to the
    /// last page for rubbish behind the end, and clears it. Closing a file does the same.</remarks>
    public static void WriteOut(int handle) => _ = SyncRange(handle, 0, 0, WriteAndWait);

    /// <summary>Has the kernel ask for data, for which it waits until nobody writes to the file.</summary>
    public static void AskForData(int handle) => _ = Seek(handle, 0, SeekData);

    /// <summary>Has the kernel ask for a hole, for which it waits until nobody writes to the file, and take the range
    /// from everybody when it has the answer.</summary>
    public static void AskForHole(int handle, long offset, long length)
    {
        const int keepSizeAndPunchHole = 3;
        _ = Allocate(handle, keepSizeAndPunchHole, offset, length);
    }

    /// <summary>Has the kernel write out what was changed in a range, and take it from everybody, when nobody writes to
    /// the file otherwise.</summary>
    /// <remarks>As it does before it writes past its cache. It is given nothing to write: memory that cannot be
    /// read.</remarks>
    /// <param name="handle">A file that is open for direct writing.</param>
    /// <param name="offset">First byte, the start of a block.</param>
    /// <param name="length">Bytes, whole blocks.</param>
    public static void Refresh(int handle, long offset, long length)
    {
        // Errors of what was written out come first, and a page may be in use for a moment.
        const int tries = 10;
        for (long end = offset + length; offset < end; offset += UnreadableBytes)
        {
            long bytes = Math.Min(UnreadableBytes, end - offset);
            for (int i = 0; i < tries; i++)
            {
                _ = WriteAt(handle, Unreadable, (nuint)bytes, offset);
                if (!IsCached(handle, offset, bytes))
                    break;
                Thread.Sleep(1);
            }
        }
    }

    /// <summary>Writes a message in one call, perhaps with an end that the kernel cannot read.</summary>
    public static nint Write(SafeFileHandle handle, byte* message, int bytes, int unreadableBytes)
    {
        nint* parts = stackalloc nint[] { (nint)message, bytes, Unreadable, unreadableBytes };
        return WriteParts(handle, parts, unreadableBytes == 0 ? 1 : 2);
    }

    /// <summary>Whether a thread of this process sleeps as one does that waits for a page; where the system does not
    /// tell, it may.</summary>
    public static bool IsWaitingForPage(int thread)
    {
        try
        {
            string status = File.ReadAllText($"/proc/self/task/{thread.ToString(CultureInfo.InvariantCulture)}/stat");
            return status[status.LastIndexOf(')')..].StartsWith(") D", StringComparison.Ordinal);
        }
        catch (IOException)
        {
            return true;
        }
    }

    /// <summary>Whether the kernel has any page of a range cached; where it does not tell, it may have.</summary>
    /// <param name="handle">The file.</param>
    /// <param name="offset">First byte.</param>
    /// <param name="length">Bytes; 0: to the end.</param>
    public static bool IsCached(int handle, long offset, long length) =>
        !TryGetStatus(handle, offset, length, out var status) || status.Cached > 0;

    /// <summary>Drops cached pages that are neither changed nor in use; never waits.</summary>
    public static void DropUnused(int handle, long offset, long length) => _ = Advise(handle, offset, length, Forget);

    [LibraryImport("libc", EntryPoint = "syscall")]
    private static partial nint SystemCall(nint number, nuint first, nuint last, nuint flags);

    [LibraryImport("libc", EntryPoint = "syscall")]
    private static partial nint SystemCall(nint number, nint first, nuint second, nuint flags);

    // Older kernels do not tell.
    private static bool TryGetStatus(int handle, long offset, long length, out CacheStatus status)
    {
        const nint cacheStatus = 451;
        var range = (offset, length);
        CacheStatus found;
        bool isKnown = SystemCall(cacheStatus, handle, &range, &found, 0) == 0;
        status = isKnown ? found : default;
        return isKnown;
    }

    // Addresses without memory behind them.
    private static nint ReserveMemory()
    {
        const int privateAndNameless = 0x22;
        return Map(0, UnreadableBytes, 0, privateAndNameless, -1, 0);
    }

    [LibraryImport("libc", EntryPoint = "mmap")]
    private static partial nint Map(nint address, nuint bytes, int protection, int flags, int handle, long offset);

    [LibraryImport("libc", EntryPoint = "writev", SetLastError = true)]
    private static partial nint WriteParts(SafeFileHandle handle, nint* parts, int count);

    [LibraryImport("libc", EntryPoint = "pwrite")]
    private static partial nint WriteAt(int handle, nint buffer, nuint bytes, long offset);

    [LibraryImport("libc", EntryPoint = "syscall")]
    private static partial nint SystemCall(
        nint number, nint handle, (long Offset, long Length)* range, CacheStatus* status, nuint flags);

    [LibraryImport("libc", EntryPoint = "open_by_handle_at")]
    private static partial int OpenByHandle(int mount, InodeHandle* handle, int flags);

    [LibraryImport("libc", EntryPoint = "sync_file_range")]
    private static partial int SyncRange(int handle, long offset, long length, uint flags);

    [LibraryImport("libc", EntryPoint = "lseek")]
    private static partial long Seek(int handle, long offset, int whence);

    [LibraryImport("libc", EntryPoint = "fallocate")]
    private static partial int Allocate(int handle, int mode, long offset, long length);

    [LibraryImport("libc", EntryPoint = "posix_fadvise")]
    private static partial int Advise(int handle, long offset, long length, int advice);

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
}
