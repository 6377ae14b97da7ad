using System;
using System.IO;
using System.Linq;
using System.Security.AccessControl;

namespace ScoutFs.Platform.Permissions;

/// <summary>Files with secrets or with a volume's data, which only their owner and administrators can read.</summary>
/// <remarks>The creating call sets the permissions: a later change would not revoke an open handle.</remarks>
public static class PrivateFile
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>Opens a file for writing. It is private if this call creates it.</summary>
    /// <remarks>The parameters are those of <see cref="FileStream"/>. On Windows the stream has no name.</remarks>
    /// <exception cref="IOException">It cannot be created.</exception>
    public static FileStream Open(
        string path,
        FileMode mode = FileMode.CreateNew,
        FileAccess access = FileAccess.Write,
        FileShare share = FileShare.Read,
        int bufferSize = 4096,
        FileOptions options = FileOptions.None)
    {
        if (OperatingSystem.IsWindows())
        {
            var rights = FileSystemRights.Write | FileSystemRights.Synchronize
                | (access == FileAccess.Write ? FileSystemRights.ReadAttributes : FileSystemRights.Read);
            return new FileInfo(path).Create(
                mode, rights, share, Math.Max(1, bufferSize), options, PrivateAcl.CreateFor<FileSecurity>(path));
        }

        return new FileStream(path, new FileStreamOptions
        {
            Mode = mode,
            Access = access,
            Share = share,
            BufferSize = bufferSize,
            Options = options,
            UnixCreateMode = OwnerOnly,
        });
    }

    /// <summary>Creates a directory whose contents are private. An existing one is not changed.</summary>
    /// <exception cref="IOException">It cannot be created.</exception>
    public static void CreateDirectory(string path)
    {
        if (OperatingSystem.IsWindows())
            new DirectoryInfo(path).Create(PrivateAcl.CreateFor<DirectorySecurity>(path));
        else
            _ = Directory.CreateDirectory(path, OwnerOnly | UnixFileMode.UserExecute);
    }

    /// <summary>Creates a durable file with a secret.</summary>
    /// <exception cref="IOException">It exists, or cannot be written.</exception>
    public static void Create(string path, ReadOnlySpan<byte> contents)
    {
        var file = OperatingSystem.IsWindows() ? PrivateAcl.CreateFile(path) : Open(path);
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
