using System;
using System.IO;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace ScoutFs.Cli.SelfTest.Harness;

/// <summary>File calls of Windows that Win32 does not expose. Failures set the last error as Win32 would.</summary>
internal static class Ntdll
{
    /// <summary>FILE_NO_EA_KNOWLEDGE.</summary>
    public const uint NoEaKnowledge = 0x200;

    private const string Library = "ntdll.dll";

    /// <summary>Opens or creates a file for reading and writing. The handle is invalid on failure.</summary>
    /// <remarks>With a directory handle, the path is relative to it.</remarks>
    public static SafeFileHandle Open(
        string path, bool creates, long allocationBytes = 0, uint options = 0, SafeFileHandle? directory = null)
    {
        const uint Synchronize = 0x100000;
        const uint SynchronousFile = 0x60;
        const int CaseInsensitive = 0x40;
        string name = directory is null ? Win32.NtPath(path) : path;
        nint root = directory?.DangerousGetHandle() ?? 0;
        nint text = Marshal.StringToHGlobalUni(name);

        // UNICODE_STRING and OBJECT_ATTRIBUTES, as 64-bit Windows lays them out.
        nint[] unicode = GC.AllocateArray<nint>(2, pinned: true);
        (unicode[0], unicode[1]) = ((nint)(name.Length * 2L * 0x10001), text);
        nint[] attributes = [48, root, Marshal.UnsafeAddrOfPinnedArrayElement(unicode, 0), CaseInsensitive, 0, 0];
        int status = CreateFile(
            out nint handle,
            Win32.ReadWrite | Synchronize,
            attributes,
            new nint[2],
            in allocationBytes,
            FileAttributes.Normal,
            Win32.ShareAll,
            creates ? 2 : 1,
            options | SynchronousFile,
            0,
            0);
        GC.KeepAlive(unicode);
        Marshal.FreeHGlobal(text);
        return new SafeFileHandle(Succeeded(status) ? handle : -1, ownsHandle: true);
    }

    /// <summary>Sets extended attributes from a list of FILE_FULL_EA_INFORMATION.</summary>
    public static bool SetEas(SafeFileHandle file, byte[] list) =>
        Succeeded(SetEaFile(file, new nint[2], list, list.Length));

    /// <summary>Reads all extended attributes as a list of FILE_FULL_EA_INFORMATION.</summary>
    public static bool GetEas(SafeFileHandle file, byte[] list) =>
        Succeeded(QueryEaFile(file, new nint[2], list, list.Length, 0, 0, 0, 0, 1));

    /// <summary>Enables SeCreateSymbolicLinkPrivilege, as CreateSymbolicLink does, if the user holds it.</summary>
    public static bool EnableSymbolicLinks() => Succeeded(AdjustPrivilege(35, 1, 0, out _));

    [DllImport(Library, EntryPoint = "RtlMoveMemory")]
    public static extern void MoveMemory(nint to, nint from, nint count);

    private static bool Succeeded(int status)
    {
        Marshal.SetLastPInvokeError(ErrorOf(status));
        return status >= 0;
    }

    [DllImport(Library, EntryPoint = "NtCreateFile")]
    private static extern int CreateFile(
        out nint handle,
        uint access,
        nint[] objectAttributes,
        nint[] ioStatus,
        in long allocationBytes,
        FileAttributes attributes,
        FileShare share,
        int disposition,
        uint options,
        nint eas,
        int eaSize);

    [DllImport(Library, EntryPoint = "NtSetEaFile")]
    private static extern int SetEaFile(SafeFileHandle file, nint[] ioStatus, byte[] list, int size);

    [DllImport(Library, EntryPoint = "NtQueryEaFile")]
    private static extern int QueryEaFile(
        SafeFileHandle file,
        nint[] ioStatus,
        byte[] list,
        int size,
        byte single,
        nint names,
        int namesSize,
        nint index,
        byte restarts);

    [DllImport(Library, EntryPoint = "RtlAdjustPrivilege")]
    private static extern int AdjustPrivilege(int privilege, byte enables, byte forThread, out byte wasEnabled);

    [DllImport(Library, EntryPoint = "RtlNtStatusToDosError")]
    private static extern int ErrorOf(int status);
}
