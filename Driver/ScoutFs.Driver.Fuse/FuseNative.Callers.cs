using System;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace ScoutFs.Driver.Fuse;

/// <content>Access to the memory and open files of calling processes.</content>
internal static unsafe partial class FuseNative
{
    private const int CurrentDirectory = -100;
    private const int DontSync = 0x4000;
    private const uint WantsIno = 1 << 8;

    [LibraryImport("libc", EntryPoint = "write", SetLastError = true)]
    public static partial nint Write(SafeFileHandle handle, byte* buffer, nint bytes);

    /// <summary>Reads the start of a file; returns the number of bytes, or a negative number.</summary>
    public static int ReadStart(SafeFileHandle handle, Span<byte> target)
    {
        fixed (byte* start = target)
            return (int)ReadAt(handle, start, target.Length, 0);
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
            ? WriteProcess((int)process, &here, 1, &there, 1, 0)
            : ReadProcess((int)process, &here, 1, &there, 1, 0);
        return copied == bytes;
    }

    /// <summary>Finds the inode of a path without calling its filesystem, which may be ours or hung.</summary>
    /// <param name="path">The path; links are followed.</param>
    /// <param name="device">Major and minor number, "0:57".</param>
    /// <param name="ino">Inode number.</param>
    public static bool TryFindInode(string path, out string device, out ulong ino)
    {
        var status = default(ExtendedStatus);
        bool isFound = GetStatus(CurrentDirectory, path, DontSync, WantsIno, &status) == 0;
        device = string.Create(
            System.Globalization.CultureInfo.InvariantCulture, $"{status.DeviceMajor}:{status.DeviceMinor}");
        ino = status.Ino;
        return isFound;
    }

    [LibraryImport("libc", EntryPoint = "pread")]
    private static partial nint ReadAt(SafeFileHandle handle, byte* buffer, nint bytes, long offset);

    [LibraryImport("libc", EntryPoint = "process_vm_readv", SetLastError = true)]
    private static partial nint ReadProcess(
        int process, IoVector* local, nuint localCount, IoVector* remote, nuint remoteCount, nuint flags);

    [LibraryImport("libc", EntryPoint = "process_vm_writev", SetLastError = true)]
    private static partial nint WriteProcess(
        int process, IoVector* local, nuint localCount, IoVector* remote, nuint remoteCount, nuint flags);

    [LibraryImport("libc", EntryPoint = "statx", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int GetStatus(int directory, string path, int flags, uint mask, ExtendedStatus* status);

    [StructLayout(LayoutKind.Explicit, Size = 256)]
    private struct ExtendedStatus
    {
        [FieldOffset(32)]
        public ulong Ino;

        [FieldOffset(40)]
        public ulong Size;

        [FieldOffset(136)]
        public uint DeviceMajor;

        [FieldOffset(140)]
        public uint DeviceMinor;
    }
}
