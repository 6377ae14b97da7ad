using System;
using System.IO;
using System.Linq;

namespace ScoutFs.Platform.Permissions;

/// <summary>Files with secrets, which only their owner and administrators can read.</summary>
public static class PrivateFile
{
    /// <summary>Creates a file.</summary>
    /// <exception cref="IOException">It exists, or cannot be written.</exception>
    public static void Create(string path, ReadOnlySpan<byte> contents)
    {
        var file = OperatingSystem.IsWindows()
            ? PrivateAcl.CreateFile(path)
            : new FileStream(path, new FileStreamOptions
            {
                Mode = FileMode.CreateNew,
                Access = FileAccess.Write,
                UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
            });
        try
        {
            using (file)
            {
                file.Write(contents);
                file.Flush(flushToDisk: true);
            }
        }
        catch (IOException)
        {
            File.Delete(path);
            throw;
        }
    }

    /// <summary>Checks that other accounts cannot read an existing file.</summary>
    /// <param name="path">The file.</param>
    /// <param name="role">What it is for.</param>
    /// <exception cref="UntrustedPathException">They can.</exception>
    public static void Require(string path, string role)
    {
        string refusal = $"Refusing to use the {role} {path}: it contains passwords, and";
        if (!OperatingSystem.IsWindows())
        {
            if ((File.GetUnixFileMode(path) & (UnixFileMode.GroupRead | UnixFileMode.OtherRead)) != 0)
                throw new UntrustedPathException($"{refusal} other users can read it. Run: chmod 600 '{path}'");
        }
        else if (new WindowsEntries().FindReaders(path) is [var first, ..] readers)
        {
            throw new UntrustedPathException(
                $"{refusal} {WindowsEntries.NameOf(first)} can read it. Run: icacls \"{path}\" /inheritance:r /grant "
                + $"*{WindowsAcl.LocalSystem}:F *{WindowsAcl.Administrators}:F /remove "
                + string.Join(' ', readers.Select(static sid => $"*{sid}")));
        }
    }
}
