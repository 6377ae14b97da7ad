using System;
using System.Collections.Generic;
using System.IO;
using System.Text;

namespace ScoutFs.Devices;

/// <summary>Reads /proc, /sys and /dev. I/O errors give an empty result, because these files disappear when their
/// device or process does.</summary>
internal static class KernelFiles
{
    /// <summary>The target of a symlink, or null.</summary>
    public static string? LinkTarget(string path) => Try(() => new DirectoryInfo(path).LinkTarget, null);

    /// <summary>The paths of the subdirectories.</summary>
    public static IReadOnlyList<string> Folders(string path) =>
        Try<IReadOnlyList<string>>(() => Directory.GetDirectories(path), []);

    /// <summary>The paths of all entries of a directory.</summary>
    public static IReadOnlyList<string> Entries(string path) =>
        Try<IReadOnlyList<string>>(() => Directory.GetFileSystemEntries(path), []);

    /// <summary>The bytes of a file.</summary>
    public static byte[] Bytes(string path) => Try(
        () =>
        {
            // The size of a sysfs file is not that of its data.
            using var file = File.OpenRead(path);
            using var bytes = new MemoryStream();
            file.CopyTo(bytes);
            return bytes.ToArray();
        },
        []);

    /// <summary>The lines of a file.</summary>
    public static IReadOnlyList<string> Lines(string path, Encoding? encoding = null) =>
        Try<IReadOnlyList<string>>(() => File.ReadAllLines(path, encoding ?? Encoding.UTF8), []);

    /// <summary>The trimmed first line of a file, or null.</summary>
    public static string? FirstLine(string path, Encoding? encoding = null) =>
        Lines(path, encoding) is [var line, ..] ? line.Trim() : null;

    private static T Try<T>(Func<T> read, T otherwise)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return otherwise;
        }
    }
}
