using System;
using System.Collections.Generic;
using System.IO;
using System.IO.Enumeration;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace ScoutFs.Cli.SelfTest.Harness;

/// <summary>How a file is opened. The default is buffered reading and writing.</summary>
[Flags]
internal enum OpenOptions
{
    None = 0,
    ReadOnly = 1,

    /// <summary>Write-only; the OS ignores the offset of writes.</summary>
    Append = 2,

    /// <summary>O_DIRECT or FILE_FLAG_NO_BUFFERING.</summary>
    Unbuffered = 4,

    /// <summary>O_DSYNC or FILE_FLAG_WRITE_THROUGH.</summary>
    WriteThrough = 8,

    /// <summary>FILE_FLAG_OPEN_NO_RECALL. Linux has no such flag.</summary>
    NoRecall = 16,
}

/// <summary>File calls that both systems have, each as one native call.</summary>
/// <remarks>
/// System.IO is avoided where it would hide the filesystem's response: on Linux it takes locks when opening, emulates
/// renames and ignores some errors of fsync. Methods that return bool leave the error for <see cref="Expect"/>.
/// </remarks>
internal static class OsFiles
{
    /// <summary>The alignment of unbuffered I/O that suits every sector size.</summary>
    public const int BlockBytes = 4096;

    /// <summary>ENOENT and ERROR_FILE_NOT_FOUND.</summary>
    public const int NotFound = 2;

    private static readonly EnumerationOptions Everything = new() { AttributesToSkip = 0, IgnoreInaccessible = false };

    /// <summary>The errors for a name that exists.</summary>
    public static int[] Exists => OperatingSystem.IsWindows() ? [Win32.FileExists, Win32.AlreadyExists] : [Libc.Exists];

    /// <summary>The errors for a directory that is not empty.</summary>
    public static int[] NotEmpty => OperatingSystem.IsWindows() ? [Win32.NotEmpty] : [Libc.NotEmpty, Libc.Exists];

    /// <summary>Opens a file, sharing everything. The handle is invalid on failure.</summary>
    public static SafeFileHandle TryOpen(string path, FileMode mode, OpenOptions options = OpenOptions.None)
    {
        if (OperatingSystem.IsWindows())
        {
            uint access = options.HasFlag(OpenOptions.Append) ? Win32.AppendData
                : options.HasFlag(OpenOptions.ReadOnly) ? Win32.Read
                : Win32.ReadWrite;
            uint flags = (options.HasFlag(OpenOptions.Unbuffered) ? Win32.NoBuffering : 0)
                | (options.HasFlag(OpenOptions.NoRecall) ? Win32.NoRecall : 0)
                | (options.HasFlag(OpenOptions.WriteThrough) ? Win32.WriteThrough : 0);
            return Win32.Open(path, access, Win32.ShareAll, mode, flags);
        }

        int use = options.HasFlag(OpenOptions.Append) ? Libc.WriteOnly | Libc.Append
            : options.HasFlag(OpenOptions.ReadOnly) ? 0
            : Libc.ReadWrite;
        int caching = (options.HasFlag(OpenOptions.Unbuffered) ? Libc.Direct : 0)
            | (options.HasFlag(OpenOptions.WriteThrough) ? Libc.DataSync : 0);
        int creation = mode switch
        {
            FileMode.CreateNew => Libc.Create | Libc.Exclusive,
            FileMode.Create => Libc.Create | Libc.Truncate,
            FileMode.OpenOrCreate => Libc.Create,
            FileMode.Truncate => Libc.Truncate,
            _ => 0,
        };
        return Libc.Open(path, use | caching | creation);
    }

    /// <summary>Opens a file, or fails the check.</summary>
    public static SafeFileHandle Open(
        string path, FileMode mode = FileMode.Open, OpenOptions options = OpenOptions.None)
    {
        var file = TryOpen(path, mode, options);
        if (!file.IsInvalid)
            return file;
        if (options.HasFlag(OpenOptions.Unbuffered) && OperatingSystem.IsLinux() && Expect.LastErrorIs(Libc.Invalid))
            throw CheckStoppedException.Skip("the filesystem does not support O_DIRECT");
        string error = Expect.LastError();
        throw CheckStoppedException.Fail($"open ({mode}) of {path}: {error}");
    }

    /// <summary>Creates or overwrites a file, and closes it.</summary>
    public static void Put(string path, ReadOnlySpan<byte> bytes)
    {
        using var file = Open(path, FileMode.Create);
        RandomAccess.Write(file, bytes, 0);
    }

    /// <summary>Reads this many bytes, or up to EOF.</summary>
    public static byte[] Read(SafeFileHandle file, long offset, int count)
    {
        byte[] bytes = new byte[count];

        // Not zeros, so that a read which skips a hole cannot pass for one that filled it.
        bytes.AsSpan().Fill(0xa5);
        int done = 0;
        while (done < count && RandomAccess.Read(file, bytes.AsSpan(done), offset + done) is > 0 and int read)
            done += read;
        return done == count ? bytes : bytes[..done];
    }

    /// <summary>A buffer for unbuffered I/O.</summary>
    public static Memory<byte> AlignedBuffer(int count)
    {
        byte[] bytes = GC.AllocateArray<byte>(count + BlockBytes, pinned: true);
        return bytes.AsMemory((int)(-Marshal.UnsafeAddrOfPinnedArrayElement(bytes, 0) & (BlockBytes - 1)), count);
    }

    public static void Flush(SafeFileHandle file) =>
        Expect.Succeeds(OperatingSystem.IsWindows() ? Win32.FlushFileBuffers(file) : Libc.Sync(file) == 0, "flush");

    /// <summary>Renames, replacing a file of the new name.</summary>
    public static bool Rename(string from, string to) => OperatingSystem.IsWindows()
        ? Win32.MoveFile(from, to, Win32.ReplaceExisting)
        : Libc.Rename(Libc.Text(from), Libc.Text(to)) == 0;

    /// <summary>Renames unless the new name exists.</summary>
    public static bool RenameWithoutReplacing(string from, string to) => OperatingSystem.IsWindows()
        ? Win32.MoveFile(from, to, 0)
        : Libc.Rename(from, to, Libc.NoReplace) == 0;

    public static bool Link(string existing, string name) => OperatingSystem.IsWindows()
        ? Win32.CreateHardLink(name, existing, 0)
        : Libc.Link(Libc.Text(existing), Libc.Text(name)) == 0;

    public static bool Delete(string path) =>
        OperatingSystem.IsWindows() ? Win32.DeleteFile(path) : Libc.Unlink(Libc.Text(path)) == 0;

    public static bool RemoveDirectory(string path) =>
        OperatingSystem.IsWindows() ? Win32.RemoveDirectory(path) : Libc.RemoveDirectory(Libc.Text(path)) == 0;

    public static bool TryMakeDirectory(string path) => OperatingSystem.IsWindows()
        ? Win32.CreateDirectory(path, 0)
        : Libc.MakeDirectory(Libc.Text(path), Libc.OwnerOnly) == 0;

    /// <summary>Creates a directory that other users cannot enter.</summary>
    public static bool TryMakePrivateDirectory(string path) =>
        OperatingSystem.IsWindows() ? WindowsSecurity.TryMakePrivateDirectory(path) : TryMakeDirectory(path);

    public static void MakeDirectory(string path) => Expect.Succeeds(TryMakeDirectory(path), $"mkdir of {path}");

    /// <summary>The names in a directory, read as the caller advances.</summary>
    public static IEnumerable<string> Enumerate(string directory) => new FileSystemEnumerable<string>(
        directory, static (ref FileSystemEntry entry) => entry.FileName.ToString(), Everything);

    public static List<string> List(string directory) => [.. Enumerate(directory)];

    /// <summary>The space that the caller may use.</summary>
    public static long FreeBytes(string directory)
    {
        if (!OperatingSystem.IsWindows())
            return new DriveInfo(directory).AvailableFreeSpace;
        Expect.Succeeds(Win32.GetDiskFreeSpace(directory + '\\', out long free, out _, out _), "GetDiskFreeSpaceEx");
        return free;
    }
}
