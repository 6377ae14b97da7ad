using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Platform.Linux;
using ScoutFs.Platform.Text;
using static ScoutFs.AdminApi.ModeBits;

namespace ScoutFs.AdminApi;

/// <summary>Lists files and trees with the permissions of this process. Names are as <see cref="NameText"/> has them.
/// </summary>
public static class UserTree
{
    private const int NoAutomount = 0x800;
    private const int ErrorNoEntry = 2;

    private static readonly EnumerationOptions AllEntries = new() { AttributesToSkip = 0, IgnoreInaccessible = false };

    /// <summary>A path and the regular files and directories below it. It follows no links or mounts below it.
    /// </summary>
    /// <param name="path">A file or directory.</param>
    /// <param name="fail">Receives each path that cannot be examined, with the reason.</param>
    public static IEnumerable<(string Path, bool IsDirectory)> Walk(string path, Action<string, string> fail)
    {
        var top = default(Statx);
        if (OperatingSystem.IsLinux() && !TryStat(path, 0, out top))
        {
            fail(path, $"{Marshal.GetLastPInvokeErrorMessage()}.");
            yield break;
        }

        if (OperatingSystem.IsLinux() && (top.Mode & TypeMask) is not (FileType or DirectoryType))
        {
            fail(path, "It is neither a regular file nor a directory.");
            yield break;
        }

        bool isTree = OperatingSystem.IsLinux() ? (top.Mode & TypeMask) == DirectoryType : Directory.Exists(path);
        var pending = new Stack<(string Path, bool IsDirectory)>([(path, isTree)]);
        while (pending.TryPop(out var entry))
        {
            yield return entry;
            try
            {
                var below = !entry.IsDirectory ? []
                    : OperatingSystem.IsLinux() ? ListOnLinux(entry.Path, top, fail)
                    : List(entry.Path);
                foreach (var child in below.OrderByDescending(child => child.Path, StringComparer.Ordinal))
                    pending.Push(child);
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                fail(entry.Path, $"The folder cannot be listed: {exception.Message}");
            }
        }
    }

    /// <summary>Opens a file or directory for reading, on Linux.</summary>
    /// <exception cref="IOException">It cannot be opened. <see cref="Exception.HResult"/> is the errno.</exception>
    public static SafeFileHandle Open(string path)
    {
        int file = Libc.Open(Encode(path), ExportNative.OpenCloseOnExec | ImportNative.OpenNonBlocking);
        return file >= 0 ? new SafeFileHandle(file, ownsHandle: true) : throw Failure();
    }

    /// <summary>Calls statx(2) with some flags, on Linux.</summary>
    public static bool TryStat(string path, int flags, out Statx status) =>
        Libc.GetStatus(ExportNative.AtWorkingDirectory, Encode(path), flags, ImportNative.BasicStatus, out status) == 0;

    private static IEnumerable<(string Path, bool IsDirectory)> List(string directory) =>
        from entry in new DirectoryInfo(directory).EnumerateFileSystemInfos("*", AllEntries)
        where !entry.Attributes.HasFlag(FileAttributes.ReparsePoint)
        select (Path.Join(directory, entry.Name), entry is DirectoryInfo);

    private static IEnumerable<(string Path, bool IsDirectory)> ListOnLinux(
        string directory, Statx top, Action<string, string> fail)
    {
        foreach (string path in ReadNames(directory).Select(name => Path.Join(directory, name)))
        {
            if (!TryStat(path, ExportNative.AtNoFollow | NoAutomount, out var status))
            {
                if (Marshal.GetLastPInvokeError() != ErrorNoEntry)
                    fail(path, $"{Marshal.GetLastPInvokeErrorMessage()}.");
            }
            else if ((status.FsMajor, status.FsMinor) == (top.FsMajor, top.FsMinor)
                && (status.Mode & TypeMask) is FileType or DirectoryType)
            {
                yield return (path, (status.Mode & TypeMask) == DirectoryType);
            }
        }
    }

    // .NET would replace the bytes of a name that are not UTF-8.
    private static List<string> ReadNames(string directory)
    {
        using var file = Open(directory);
        nint stream = ImportNative.OpenStream((int)file.DangerousGetHandle());
        if (stream == 0)
            throw Failure();
        file.SetHandleAsInvalid();
        var names = new List<string>();
        byte[] name = new byte[1024];
        for (nint entry; (entry = ImportNative.ReadStream(stream)) != 0;)
        {
            int length = 0;
            while (length < name.Length
                && (name[length] = Marshal.ReadByte(entry, ImportNative.EntryNameOffset + length)) != 0)
                length++;
            if (NameText.Decode(name.AsSpan(0, length)) is not ("." or "..") and var text)
                names.Add(text);
        }

        var failure = Marshal.GetLastPInvokeError() == 0 ? null : Failure();
        _ = ImportNative.CloseStream(stream);
        return failure is null ? names : throw failure;
    }

    private static byte[] Encode(string path) => NameText.TryEncode(path + '\0', out byte[] bytes) ? bytes : [0];

    private static IOException Failure()
    {
        int errno = Marshal.GetLastPInvokeError();
        return new IOException($"{Marshal.GetPInvokeErrorMessage(errno)}.", errno);
    }
}
