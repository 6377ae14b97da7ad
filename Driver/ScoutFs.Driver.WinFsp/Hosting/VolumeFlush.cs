using System;
using System.IO;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Platform.Windows;

namespace ScoutFs.Driver.WinFsp.Hosting;

/// <summary>Flushes the system cache of a mounted volume. Windows cannot write dirty data after the unmount.</summary>
internal static unsafe partial class VolumeFlush
{
    private const uint OpenExisting = 3;
    private const uint BackupSemantics = 0x02000000;

    // FILE_NAME_OPENED and VOLUME_NAME_NT: the other forms need the mount manager to know the volume.
    private const uint OpenedNtName = 0x8 | 0x2;
    private const int MaxPathUnits = 1024;

    /// <summary>Flushes a volume through its device. Does nothing outside Windows.</summary>
    /// <param name="mountPoint">"X:", "\\.\X:" or a directory.</param>
    /// <exception cref="IOException">The flush failed.</exception>
    /// <exception cref="UnauthorizedAccessException">This account cannot open the volume.</exception>
    public static void Run(string mountPoint)
    {
        if (!OperatingSystem.IsWindows())
            return;
        using var handle = File.OpenHandle(
            DeviceOf(mountPoint, ResolveRoot), FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        RandomAccess.FlushToDisk(handle);
    }

    /// <summary>Returns the path of the volume device behind a mount point.</summary>
    /// <param name="mountPoint">"X:", "\\.\X:" or a directory.</param>
    /// <param name="resolve">Returns the NT path that a directory leads to.</param>
    /// <exception cref="IOException">The directory does not lead to the root of a volume.</exception>
    public static string DeviceOf(string mountPoint, Func<string, string> resolve)
    {
        if (mountPoint.EndsWith(':'))
            return @"\\.\" + mountPoint[^2..];

        // A directory mount point is a junction to the root directory of the device.
        string root = resolve(mountPoint);
        return root.Split('\\') is ["", "Device", var device, ""]
            ? @"\\?\GLOBALROOT\Device\" + device
            : throw new IOException($"it leads to {root}, which is not the root of a volume");
    }

    private static string ResolveRoot(string directory)
    {
        using var handle = Kernel32.CreateFile(
            directory, 0, (uint)(FileShare.ReadWrite | FileShare.Delete), 0, OpenExisting, BackupSemantics, 0);
        char* path = stackalloc char[MaxPathUnits];
        uint units = handle.IsInvalid ? 0 : GetFinalPathNameByHandleW(handle, path, MaxPathUnits, OpenedNtName);
        return units is > 0 and < MaxPathUnits
            ? new string(path, 0, (int)units)
            : throw new IOException($"its volume cannot be found ({Marshal.GetLastPInvokeErrorMessage()})");
    }

    [LibraryImport("kernel32.dll", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial uint GetFinalPathNameByHandleW(SafeFileHandle handle, char* path, uint units, uint flags);
}
