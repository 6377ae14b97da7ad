using System;
using System.Security.AccessControl;
using Fsp.Interop;

namespace Fsp;

/// <summary>
/// The functions that the winfsp.net package needs from WinFsp's native library. This reference assembly has no
/// implementation; tests install a simulated one.
/// </summary>
internal abstract class NativeSide
{
    private static NativeSide? _installed;

    /// <summary>The installed implementation.</summary>
    /// <exception cref="PlatformNotSupportedException">No implementation is installed.</exception>
    public static NativeSide Current
    {
        get => _installed ?? throw new PlatformNotSupportedException(
            "This winfsp-msil only declares the API. Load the one that WinFsp installs.");
        set => _installed = value;
    }

    public abstract Version Version { get; }

    public abstract int Preflight(string? mountPoint);

    public abstract int SetDebugLogFile(string fileName);

    /// <summary>Mounts a file system with the properties that its host has after Init.</summary>
    /// <param name="volume">The mounted volume; null when the status is an error.</param>
    public abstract int Mount(
        FileSystemHost host, string? mountPoint, uint threadCount, bool synchronized, out NativeVolume? volume);

    public abstract int ReadDirectory(
        FileSystemBase files, object? fileNode, object? fileDesc, string? pattern, string? marker, IntPtr buffer,
        uint length, out uint bytesTransferred);

    public abstract int ReadBufferedDirectory(
        FileSystemBase files, FileSystemBase.DirectoryBuffer listing, object? fileNode, object? fileDesc,
        string? pattern, string? marker, IntPtr buffer, uint length, out uint bytesTransferred);

    public abstract int GetStreamEntries(
        FileSystemBase files, object? fileNode, object? fileDesc, IntPtr buffer, uint length,
        out uint bytesTransferred);

    public abstract int GetEaEntries(
        FileSystemBase files, object? fileNode, object? fileDesc, IntPtr ea, uint eaLength, out uint bytesTransferred);

    public abstract int SetEaEntries(
        FileSystemBase files, object? fileNode, object? fileDesc, IntPtr ea, uint eaLength);

    public abstract bool FindReparsePoint(FileSystemBase files, string fileName, out uint reparsePointIndex);

    public abstract int ResolveReparsePoints(
        FileSystemBase files, string fileName, uint reparsePointIndex, bool resolveLastPathComponent,
        out IoStatusBlock ioStatus, IntPtr buffer, IntPtr size);

    public abstract int NtStatusFromWin32(uint error);

    public abstract uint Win32FromNtStatus(int status);

    public abstract int GetOperationProcessId();

    public abstract int ModifySecurityDescriptor(
        byte[] securityDescriptor, AccessControlSections sections, byte[] modification, ref byte[]? modified);

    public abstract byte[] MakeReparsePoint(IntPtr buffer, uint length);

    public abstract uint GetReparseTag(byte[] reparseData);

    public abstract int CanReplaceReparsePoint(byte[] currentReparseData, byte[] replaceReparseData);

    public abstract uint GetEaEntrySize(string eaName, byte[]? eaValue, bool needEa);
}
