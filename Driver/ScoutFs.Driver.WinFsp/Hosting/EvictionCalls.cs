using System;
using System.Buffers.Binary;
using System.IO;
using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Platform.Windows;

namespace ScoutFs.Driver.WinFsp.Hosting;

/// <summary>The Windows calls behind <see cref="Coherence.NameEvictions.EvictOnDrive"/>.</summary>
internal static partial class EvictionCalls
{
    private const uint DeleteAccess = 0x10000;
    private const uint OpenExisting = 3;
    private const uint BackupSemanticsAndOpenReparsePoint = 0x02200000;
    private const int FileDispositionInfoEx = 21;
    private const uint DeleteWithPosixSemanticsEvenIfReadOnly = 0x13;
    private const int FileRenameInfoEx = 22;
    private const uint RenameWithPosixSemantics = 0x2;

    // FILE_RENAME_INFO on 64-bit Windows.
    private const int NameLengthOffset = 16;
    private const int NameOffset = 20;

    /// <summary>Opens a path of a drive without following a link. If the caller then confirms, renames or deletes it
    /// with POSIX semantics. Blocks, ignores errors, and does nothing outside Windows.</summary>
    /// <param name="mountPoint">"X:", "\\.\X:" or a directory.</param>
    /// <param name="path">Path from the root of the drive.</param>
    /// <param name="targets">The new paths to try, until one is accepted; null stands for a delete.</param>
    /// <param name="isConfirmed">Called once the path is open.</param>
    public static void Evict(string mountPoint, string path, string?[] targets, Func<bool> isConfirmed)
    {
        if (!OperatingSystem.IsWindows())
            return;
        string root = mountPoint.EndsWith(':') ? mountPoint[^2..] : Path.GetFullPath(mountPoint);
        using var handle = Kernel32.CreateFile(
            @"\\?\" + root + path, DeleteAccess, (uint)(FileShare.ReadWrite | FileShare.Delete), 0, OpenExisting,
            BackupSemanticsAndOpenReparsePoint, 0);
        if (handle.IsInvalid || !isConfirmed())
            return;
        byte[] disposition = BitConverter.GetBytes(DeleteWithPosixSemanticsEvenIfReadOnly);
        _ = Array.Exists(targets, target => target is null
            ? SetFileInformationByHandle(handle, FileDispositionInfoEx, disposition, disposition.Length)
            : TryRename(handle, @"\\?\" + root + target));
    }

    private static bool TryRename(SafeFileHandle handle, string target)
    {
        byte[] name = Encoding.Unicode.GetBytes(target);
        byte[] rename = new byte[NameOffset + name.Length + sizeof(uint)];
        BinaryPrimitives.WriteUInt32LittleEndian(rename, RenameWithPosixSemantics);
        BinaryPrimitives.WriteInt32LittleEndian(rename.AsSpan(NameLengthOffset), name.Length);
        name.CopyTo(rename, NameOffset);
        return SetFileInformationByHandle(handle, FileRenameInfoEx, rename, rename.Length);
    }

    [LibraryImport("kernel32.dll")]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool SetFileInformationByHandle(
        SafeFileHandle handle, int informationClass, ReadOnlySpan<byte> information, int sizeBytes);
}
