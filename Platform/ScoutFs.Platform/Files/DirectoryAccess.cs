using System;
using System.IO;
using System.Linq;
using System.Security.Principal;

namespace ScoutFs.Platform.Files;

/// <summary>Explains why the account of this process cannot use a directory, which may be on a file server.</summary>
public static class DirectoryAccess
{
    /// <summary>The account of this process, as a file server knows it.</summary>
    public static string Account
    {
        get
        {
            if (!OperatingSystem.IsWindows())
                return Environment.UserName is { Length: > 0 } name ? name : "this user";
            using var identity = WindowsIdentity.GetCurrent();
            return identity.IsSystem
                ? $"SYSTEM (on a file server, the computer account {Environment.MachineName}$)"
                : $@"{Environment.UserDomainName}\{Environment.UserName}";
        }
    }

    /// <summary>Whether a path is on a drive letter that is mapped to a share.</summary>
    public static bool IsOnMappedDrive(string path) => DriveTypeOf(path) == DriveType.Network;

    /// <summary>Whether a full Windows path leads to a file server.</summary>
    public static bool IsOnShare(string path) => path is ['\\', '\\', '?' or '.', '\\', .. var rest]
        ? rest.StartsWith(@"UNC\", StringComparison.OrdinalIgnoreCase) || IsOnMappedDrive(rest)
        : path.StartsWith(@"\\", StringComparison.Ordinal) || IsOnMappedDrive(path);

    /// <summary>Why a directory cannot be reached, as a message; null if it can.</summary>
    public static string? FindFault(string path) =>
        Directory.Exists(path) ? null : FindFault(path, () => _ = Directory.EnumerateFileSystemEntries(path).Any());

    /// <summary>Lists a directory, and creates, renames, reads and deletes a file in it.</summary>
    /// <returns>Why that failed, as a message; null if it succeeded.</returns>
    public static string? FindWriteFault(string path) => FindFault(path, () =>
    {
        _ = Directory.EnumerateFileSystemEntries(path).Any();

        // An archive ignores files with this extension, and deletes those that are left behind.
        var (first, second) = (NewName(), NewName());
        File.WriteAllBytes(first, [0]);
        try
        {
            DurableFiles.Rename(first, second);
            _ = File.ReadAllBytes(second);
        }
        finally
        {
            File.Delete(first);
            File.Delete(second);
        }

        string NewName() => Path.Combine(path, $"probe-{Guid.NewGuid():n}.unfinished");
    });

    /// <summary>Describes an error of a file operation in a store. A denial names the account. An unprivileged one
    /// may be that of a user, who must get no access.</summary>
    public static string Describe(Exception exception) => exception switch
    {
        not UnauthorizedAccessException => exception.Message,
        _ when Environment.IsPrivilegedProcess =>
            $"{exception.Message} Give {Account} the right to read, change and delete files there.",
        _ => $"{exception.Message} It is closed to {Account}. Only the archiver's own account needs access, because a "
            + "store has the data of all users: run the command as that account.",
    };

    private static string? FindFault(string path, Action use)
    {
        try
        {
            use();
            return null;
        }
        catch (DirectoryNotFoundException) when (DriveTypeOf(path) == DriveType.NoRootDirectory)
        {
            return $"There is no drive {path[..2]} for {Account}. Mount its disk. If it is a mapped drive, which "
                + @"exists in only one logon session, name the share: \\SERVER\SHARE.";
        }
        catch (DirectoryNotFoundException)
        {
            return $"There is no directory {path}. Mount its disk. Create it only if it never existed.";
        }
        catch (UnauthorizedAccessException exception)
        {
            return Describe(exception);
        }
        catch (IOException exception)
        {
            // A file server that is down or rejects the logon, for example.
            return $"{path} is not accessible to {Account}: {exception.Message}";
        }
    }

    private static DriveType DriveTypeOf(string path) =>
        OperatingSystem.IsWindows() && path is [var letter, ':', ..] && char.IsAsciiLetter(letter)
            ? new DriveInfo(path[..2]).DriveType
            : DriveType.Unknown;
}
