using System;
using System.IO;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Platform.Linux;

namespace ScoutFs.Platform.Files;

/// <summary>Makes files and directory entries durable, and reports failures.</summary>
public static class DurableFiles
{
    private const int CloseOnExec = 0x80000;
    private const int ErrorNoEntry = 2;
    private const int ErrorExists = 17;

    /// <summary>Flushes the data written through a handle to stable storage.</summary>
    /// <exception cref="IOException">The flush failed, so data may be lost.</exception>
    public static void Flush(SafeFileHandle file)
    {
        // On Linux, .NET ignores some fsync errors, assuming that the device does not support flushing.
        if (OperatingSystem.IsWindows())
            RandomAccess.FlushToDisk(file);
        else if (Libc.Sync(file) != 0)
            throw new IOException(Marshal.GetPInvokeErrorMessage(Marshal.GetLastPInvokeError()));
    }

    /// <summary>Renames a file, replacing the target even if it is being read. Windows cannot flush a directory later,
    /// so there the new name is written through, and the call may wait a few seconds for the readers.</summary>
    /// <exception cref="IOException">The rename failed, or is not durable.</exception>
    public static void Rename(string from, string to)
    {
        if (OperatingSystem.IsWindows())
            WindowsRename.Replace(Path.GetFullPath(from), Path.GetFullPath(to));
        else
            File.Move(from, to, overwrite: true);
    }

    /// <summary>Renames a file unless the target exists. That is atomic on every filesystem that has exclusive renames
    /// or hard links, NFS and SMB included.</summary>
    /// <returns>False: the target exists, and nothing was changed.</returns>
    /// <exception cref="IOException">The rename failed, or is not durable.</exception>
    public static bool TryRenameNew(string from, string to)
    {
        const int CurrentDirectory = -100;
        const uint NoReplace = 1;
        if (OperatingSystem.IsWindows())
            return WindowsRename.TryMove(Path.GetFullPath(from), Path.GetFullPath(to));
        if (Libc.RenameAt(CurrentDirectory, from, CurrentDirectory, to, NoReplace) == 0)
            return true;
        if (Marshal.GetLastPInvokeError() == ErrorExists)
            return false;

        // NFS has no RENAME_NOREPLACE.
        if (Libc.Link(from, to) == 0)
        {
            File.Delete(from);
            return true;
        }

        // Some FUSE filesystems have neither. Any other error occurs again here, and is thrown.
        if (Marshal.GetLastPInvokeError() == ErrorExists || File.Exists(to))
            return false;
        File.Move(from, to, overwrite: false);
        return true;
    }

    /// <summary>Returns a full Windows path in the form that may be longer than 260 characters.</summary>
    public static string ToLongPath(string path) => path switch
    {
        ['\\', '\\', '?' or '.', '\\', ..] => path,
        ['\\', '\\', .. var share] => @"\\?\UNC\" + share,
        _ => @"\\?\" + path,
    };

    /// <summary>Calls fsync on a directory. Does nothing on Windows, where <see cref="Rename"/> writes
    /// through.</summary>
    /// <returns>Null, or an error message.</returns>
    public static string? TryFlushDirectory(string path)
    {
        if (OperatingSystem.IsWindows())
            return null;
        using var file = new SafeFileHandle(Libc.Open(path, CloseOnExec), ownsHandle: true);
        if (!file.IsInvalid && Libc.Sync(file) == 0)
            return null;

        // A directory that was deleted concurrently has no entries to flush.
        int errno = Marshal.GetLastPInvokeError();
        return errno == ErrorNoEntry ? null : $"{path}: {Marshal.GetPInvokeErrorMessage(errno)}";
    }
}
