using System;
using System.IO;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Platform.Windows;

namespace ScoutFs.Driver.WinFsp;

/// <summary>The Windows calls behind <see cref="NameEvictions.DeleteOnDrive"/>.</summary>
internal static partial class PosixDeletion
{
    private const uint DeleteAccess = 0x10000;
    private const uint OpenExisting = 3;
    private const uint BackupSemanticsAndOpenReparsePoint = 0x02200000;
    private const int FileDispositionInfoEx = 21;
    private const uint DeleteWithPosixSemanticsEvenIfReadOnly = 0x13;

    /// <summary>Opens a path of a drive, and deletes it if the caller confirms. Does nothing outside Windows.</summary>
    /// <param name="mountPoint">"X:", "\\.\X:" or a directory.</param>
    /// <param name="path">Path from the root of the drive.</param>
    /// <param name="isConfirmed">Called once the path is open.</param>
    public static void Delete(string mountPoint, string path, Func<bool> isConfirmed)
    {
        if (!OperatingSystem.IsWindows())
            return;
        string root = mountPoint.EndsWith(':') ? mountPoint[^2..] : Path.GetFullPath(mountPoint);
        using var handle = Kernel32.CreateFile(
            @"\\?\" + root + path, DeleteAccess, (uint)(FileShare.ReadWrite | FileShare.Delete), 0, OpenExisting,
            BackupSemanticsAndOpenReparsePoint, 0);
        uint flags = DeleteWithPosixSemanticsEvenIfReadOnly;
        if (!handle.IsInvalid && isConfirmed())
            _ = SetFileInformationByHandle(handle, FileDispositionInfoEx, in flags, sizeof(uint));
    }

    [LibraryImport("kernel32.dll")]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool SetFileInformationByHandle(
        SafeFileHandle handle, int informationClass, in uint information, uint sizeBytes);
}
