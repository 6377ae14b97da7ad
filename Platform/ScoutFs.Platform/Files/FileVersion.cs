using System;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Platform.Linux;
using ScoutFs.Platform.Windows;

namespace ScoutFs.Platform.Files;

/// <summary>Distinguishes a file from its copies and its earlier states, without reading it.</summary>
public static class FileVersion
{
    /// <summary>The file's ID and change time; null if the filesystem does not report them. Copy programs preserve
    /// the mtime, so it would not do.</summary>
    /// <param name="path">An absolute path.</param>
    public static string? Find(string path) => OperatingSystem.IsWindows() ? FindOnWindows(path) : FindOnLinux(path);

    private static string? FindOnLinux(string path)
    {
        // AT_FDCWD; AT_STATX_FORCE_SYNC, which makes an NFS client ask its server; STATX_CTIME and STATX_INO.
        const int CurrentDirectory = -100;
        const int ForceSync = 0x2000;
        const uint Fields = 0x80 | 0x100;
        if (Libc.GetStatus(CurrentDirectory, Libc.ToCString(path), ForceSync, Fields, out var status) != 0
            || (status.Mask & Fields) != Fields)
            return null;

        // In the unit of Windows, so that the NFS and SMB clients of one server can agree.
        long ticks = (status.Ctime.Seconds * TimeSpan.TicksPerSecond) + (status.Ctime.Nanoseconds / 100);
        return $"{status.Ino:x}.{DateTime.UnixEpoch.ToFileTimeUtc() + ticks:x}";
    }

    private static string? FindOnWindows(string path)
    {
        const uint ReadAttributes = 0x80;
        const uint ShareAll = 7;
        const uint OpenExisting = 3;
        const uint OpenNoRecall = 0x10_0000;
        const int FileBasicInfo = 0;
        using var file = Kernel32.CreateFile(
            DurableFiles.ToLongPath(path), ReadAttributes, ShareAll, 0, OpenExisting, OpenNoRecall, 0);

        // BY_HANDLE_FILE_INFORMATION ends with the halves of the ID. ChangeTime is the fourth field of FILE_BASIC_INFO.
        var (general, basic) = (new uint[13], new long[5]);
        return !file.IsInvalid && GetFileInformationByHandle(file, general) != 0
            && GetFileInformationByHandleEx(file, FileBasicInfo, basic, basic.Length * sizeof(long)) != 0
            && basic[3] != 0
                ? $"{((ulong)general[^2] << 32) | general[^1]:x}.{basic[3]:x}"
                : null;
    }

    [DllImport("kernel32")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int GetFileInformationByHandle(SafeFileHandle file, [Out] uint[] info);

    [DllImport("kernel32")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int GetFileInformationByHandleEx(SafeFileHandle file, int kind, [Out] long[] info, int bytes);
}
