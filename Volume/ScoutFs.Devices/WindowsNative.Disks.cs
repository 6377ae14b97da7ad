using System;
using System.Collections.Generic;
using System.Runtime.InteropServices;

namespace ScoutFs.Devices;

/// <content>Lists of disks and volumes.</content>
internal static unsafe partial class WindowsNative
{
    private const int MaxVolumePath = 64;

    /// <summary>GUID_DEVINTERFACE_DISK.</summary>
    private static readonly Guid DiskInterface = new("53f56307-b6bf-11d0-94f2-00a0c91efb8b");

    /// <summary>Returns a path to each disk that is present.</summary>
    public static IReadOnlyList<string> FindDisks()
    {
        const int BufferSmall = 26; // CR_BUFFER_SMALL

        // A disk may be added between the two calls.
        for (int tries = 0; tries < 10; tries++)
        {
            if (GetInterfacesLength(out int length, in DiskInterface, 0, 0) != 0 || length <= 0)
                return [];
            char[] paths = new char[length];
            int result;
            fixed (char* at = paths)
                result = GetInterfaces(in DiskInterface, 0, at, length, 0);
            if (result != BufferSmall)
                return result == 0 ? Split(paths) : [];
        }

        return [];
    }

    /// <summary>All volumes, as <c>\\?\Volume{…}\</c>.</summary>
    public static IReadOnlyList<string> FindVolumes()
    {
        var volumes = new List<string>();
        char* name = stackalloc char[MaxVolumePath];
        nint search = FindFirstVolume(name, MaxVolumePath);
        if (search == -1)
            return volumes;
        do
            volumes.Add(new string(name));
        while (FindNextVolume(search, name, MaxVolumePath));
        _ = EndFindVolume(search);
        return volumes;
    }

    /// <summary>Where a volume is mounted.</summary>
    public static IReadOnlyList<string> FindMountPoints(string volume)
    {
        char[] paths = new char[1024];
        while (true)
        {
            int length;
            fixed (char* at = paths)
            {
                if (GetMountPoints(volume, at, paths.Length, out length))
                    return Split(paths);
            }

            if (Marshal.GetLastPInvokeError() != ErrorMoreData || length <= paths.Length)
                return [];
            paths = new char[length];
        }
    }

    /// <summary>Splits a multi-string: NUL-terminated strings followed by a final NUL.</summary>
    private static string[] Split(ReadOnlySpan<char> texts) =>
        texts.ToString().Split('\0', StringSplitOptions.RemoveEmptyEntries);

    [LibraryImport("cfgmgr32.dll", EntryPoint = "CM_Get_Device_Interface_List_SizeW")]
    private static partial int GetInterfacesLength(out int length, in Guid kind, nint device, uint flags);

    [LibraryImport("cfgmgr32.dll", EntryPoint = "CM_Get_Device_Interface_ListW")]
    private static partial int GetInterfaces(in Guid kind, nint device, char* paths, int length, uint flags);

    [LibraryImport("kernel32.dll", EntryPoint = "FindFirstVolumeW", SetLastError = true)]
    private static partial nint FindFirstVolume(char* name, int length);

    [LibraryImport("kernel32.dll", EntryPoint = "FindNextVolumeW", SetLastError = true)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool FindNextVolume(nint search, char* name, int length);

    [LibraryImport("kernel32.dll", EntryPoint = "FindVolumeClose")]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool EndFindVolume(nint search);

    [LibraryImport(
        "kernel32.dll",
        EntryPoint = "GetVolumePathNamesForVolumeNameW",
        SetLastError = true,
        StringMarshalling = StringMarshalling.Utf16)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool GetMountPoints(string volume, char* paths, int length, out int neededLength);
}
