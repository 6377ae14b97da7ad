using System;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Platform.Linux;

namespace ScoutFs.Driver.Fuse.Primitives;

/// <content>Access to the memory and open files of calling processes.</content>
internal static unsafe partial class FuseNative
{
    private const int CurrentDirectory = -100;
    private const int DontSync = 0x4000;
    private const uint WantsIno = 1 << 8;

    /// <summary>Whether no thread has an ID.</summary>
    public static bool HasExited(uint thread)
    {
        const int noSuchProcess = 3;
        return GetScheduler((int)thread) < 0 && Marshal.GetLastPInvokeError() == noSuchProcess;
    }

    /// <summary>Reads the start of a file; returns the number of bytes, or a negative number.</summary>
    public static int ReadStart(SafeFileHandle handle, Span<byte> target)
    {
        fixed (byte* start = target)
            return (int)Libc.ReadAt(handle, start, target.Length, 0);
    }

    /// <summary>Reads part of a file; returns false unless all bytes were read.</summary>
    public static bool TryReadAt(int handle, Span<byte> target, long offset)
    {
        using var file = new SafeFileHandle(handle, ownsHandle: false);
        fixed (byte* start = target)
            return Libc.ReadAt(file, start, target.Length, offset) == target.Length;
    }

    /// <summary>Takes or releases a shared OFD lock on one byte, without waiting.</summary>
    public static void SetByteLock(SafeFileHandle handle, long offset, bool isLocked)
    {
        const int setLock = 37;
        _ = ControlByteLock(handle, setLock, isLocked ? ByteLock.Read : ByteLock.Unlock, offset);
    }

    /// <summary>Whether another open file has a lock on one byte.</summary>
    public static bool IsByteLocked(SafeFileHandle handle, long offset)
    {
        const int getLock = 36;
        return ControlByteLock(handle, getLock, ByteLock.Write, offset) != ByteLock.Unlock;
    }

    /// <summary>Copies from or to another process; returns false unless all bytes were copied.</summary>
    /// <param name="process">ID of the process or one of its threads.</param>
    /// <param name="address">Address in that process.</param>
    /// <param name="local">Address in this process.</param>
    /// <param name="bytes">Number of bytes.</param>
    /// <param name="isWrite">True to write to the other process, false to read from it.</param>
    public static bool CopyMemory(uint process, ulong address, byte* local, int bytes, bool isWrite)
    {
        var here = new IoVector { Base = local, Bytes = (nuint)bytes };
        var there = new IoVector { Base = (byte*)address, Bytes = (nuint)bytes };
        nint copied = isWrite
            ? Libc.WriteProcess((int)process, &here, 1, &there, 1, 0)
            : Libc.ReadProcess((int)process, &here, 1, &there, 1, 0);
        return copied == bytes;
    }

    /// <summary>Finds the inode of a path without calling its filesystem, which may be ours or hung.</summary>
    /// <param name="path">The path; links are followed.</param>
    /// <param name="device">Major and minor number, "0:57".</param>
    /// <param name="ino">Inode number.</param>
    public static bool TryFindInode(string path, out string device, out ulong ino)
    {
        bool isFound = Libc.GetStatus(CurrentDirectory, Libc.ToCString(path), DontSync, WantsIno, out var status) == 0;
        device = string.Create(
            System.Globalization.CultureInfo.InvariantCulture, $"{status.FsMajor}:{status.FsMinor}");
        ino = status.Ino;
        return isFound;
    }

    private static short ControlByteLock(SafeFileHandle handle, int command, short type, long offset)
    {
        var range = new ByteLock { Type = type, Start = offset, Length = 1 };
        _ = Libc.ControlLock(handle, command, &range);
        return range.Type;
    }

    // struct flock
    [StructLayout(LayoutKind.Sequential)]
    private struct ByteLock
    {
        public const short Read = 0;
        public const short Write = 1;
        public const short Unlock = 2;

        public short Type;
        public short Whence;
        public long Start;
        public long Length;
        public int Pid;
    }

    [LibraryImport("libc", EntryPoint = "sched_getscheduler", SetLastError = true)]
    private static partial int GetScheduler(int thread);
}
