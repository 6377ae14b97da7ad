using System;
using System.Buffers.Binary;
using System.IO;
using System.Runtime.InteropServices;
using System.Threading;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Platform.Windows;

namespace ScoutFs.Platform.Files;

/// <summary>Durably replaces a file on Windows, even while other processes read it.</summary>
/// <remarks>MoveFileEx fails while the target is open, even with delete sharing. Local NTFS volumes can rename with
/// POSIX semantics instead. Elsewhere, as on a share, the readers must finish first.</remarks>
internal static class WindowsRename
{
    private const int ErrorAccessDenied = 5;
    private const int ErrorSharingViolation = 32;
    private const int ErrorFileExists = 80;
    private const int ErrorAlreadyExists = 183;

    // About 5 seconds. The short interval finds the gaps between frequent readers.
    private const int MaxAttempts = 250;
    private const int RetryMs = 20;

    /// <summary>Renames a file, replacing the target. Both paths are absolute.</summary>
    /// <exception cref="IOException">The rename failed, or could not be flushed.</exception>
    public static void Replace(string from, string to)
    {
        // MOVEFILE_REPLACE_EXISTING and MOVEFILE_WRITE_THROUGH.
        const uint ReplaceAndWriteThrough = 0x1 | 0x8;
        var (source, target) = (DurableFiles.ToLongPath(from), DurableFiles.ToLongPath(to));
        for (int attempt = 1; MoveFile(source, target, ReplaceAndWriteThrough) == 0; attempt++)
        {
            int error = Marshal.GetLastPInvokeError();
            int result = Marshal.GetHRForLastWin32Error();
            bool mayBeOpen = error is ErrorAccessDenied or ErrorSharingViolation;
            if (mayBeOpen && TryReplaceOpenFile(source, target))
                return;
            if (!mayBeOpen || attempt == MaxAttempts)
            {
                throw new IOException(
                    $"Cannot replace {to}: {Marshal.GetPInvokeErrorMessage(error).TrimEnd()}"
                    + (mayBeOpen ? " Check its permissions, and close the programs that have it open." : ""),
                    result);
            }

            Thread.Sleep(RetryMs);
        }
    }

    /// <summary>Renames a file unless the target exists. Both paths are absolute.</summary>
    /// <exception cref="IOException">The rename failed for another reason.</exception>
    public static bool TryMove(string from, string to)
    {
        const uint MoveWriteThrough = 0x8;
        var (source, target) = (DurableFiles.ToLongPath(from), DurableFiles.ToLongPath(to));
        for (int attempt = 1; MoveFile(source, target, MoveWriteThrough) == 0; attempt++)
        {
            int error = Marshal.GetLastPInvokeError();
            int result = Marshal.GetHRForLastWin32Error();
            if (error is ErrorFileExists or ErrorAlreadyExists)
                return false;

            // A virus scanner may have the source open, or a reader a target that was just deleted.
            if (error is not (ErrorAccessDenied or ErrorSharingViolation) || attempt == MaxAttempts)
                throw new IOException($"Cannot create {to}: {Marshal.GetPInvokeErrorMessage(error).TrimEnd()}", result);
            Thread.Sleep(RetryMs);
        }

        return true;
    }

    private static bool TryReplaceOpenFile(string source, string target)
    {
        const uint DeleteAndWrite = 0x1_0000 | 0x4000_0000;
        const uint ShareAll = 7;
        const uint OpenExisting = 3;
        const uint WriteThrough = 0x8000_0000;
        const int FileRenameInfoEx = 22;
        const uint ReplaceWithPosixSemantics = 0x1 | 0x2;

        // FILE_RENAME_INFO of 64-bit Windows. The name needs both its length and a terminator.
        const int LengthOffset = 16;
        const int NameOffset = 20;
        var name = MemoryMarshal.AsBytes(target.AsSpan());
        byte[] info = new byte[NameOffset + name.Length + sizeof(char)];
        BinaryPrimitives.WriteUInt32LittleEndian(info, ReplaceWithPosixSemantics);
        BinaryPrimitives.WriteInt32LittleEndian(info.AsSpan(LengthOffset), name.Length);
        name.CopyTo(info.AsSpan(NameOffset));

        using var file = Kernel32.CreateFile(source, DeleteAndWrite, ShareAll, 0, OpenExisting, WriteThrough, 0);
        if (file.IsInvalid || SetFileInformationByHandle(file, FileRenameInfoEx, info, info.Length) == 0)
            return false;
        DurableFiles.Flush(file);
        return true;
    }

    [DllImport("kernel32", EntryPoint = "MoveFileExW", CharSet = CharSet.Unicode, SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int MoveFile(string from, string to, uint flags);

    [DllImport("kernel32")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int SetFileInformationByHandle(SafeFileHandle file, int kind, byte[] info, int infoBytes);
}
