using System;
using System.IO;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cli.Mounts;
using ScoutFs.Cli.Shared;

namespace ScoutFs.Cli.Archive.Calls;

/// <summary>Opens files on mounted volumes for archive calls.</summary>
/// <remarks>On Linux the calls are ioctls, so they also work on kernel-module mounts. An unprivileged user who runs the
/// daemon uses its admin socket instead, because an ioctl would carry only ordinary user privileges.</remarks>
internal static class ArchiveFile
{
    /// <summary>Opens a file to stage it. Linux refuses to open a program for writing while execve(2) waits for its
    /// recall, so that case uses the admin socket.</summary>
    /// <exception cref="LinuxFailureException">It cannot be opened.</exception>
    public static async Task<IArchiveFile> OpenForStagingAsync(string path, CancellationToken cancellationToken)
    {
        try
        {
            return await OpenAsync(path, isWriting: true, cancellationToken);
        }
        catch (LinuxFailureException failure) when (failure.Errno == CliErrno.TextBusy)
        {
            if (await NodeArchiveFile.TryOpenAsync(path, cancellationToken) is { } node)
                return node;
            throw;
        }
    }

    /// <summary>Opens a file or directory.</summary>
    /// <param name="path">The path as the user gave it.</param>
    /// <param name="isWriting">Whether the call modifies the file.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <exception cref="LinuxFailureException">It cannot be opened.</exception>
    public static async Task<IArchiveFile> OpenAsync(string path, bool isWriting, CancellationToken cancellationToken)
    {
        await StatusCommand.RequireNotStoppedAsync(path, cancellationToken);
        try
        {
            if (OperatingSystem.IsLinux() && Environment.IsPrivilegedProcess)
                return KernelArchiveFile.Open(path, isWriting);
            var node = await NodeArchiveFile.TryOpenAsync(path, cancellationToken);
            if (node is not null)
                return node;
            return OperatingSystem.IsLinux()
                ? KernelArchiveFile.Open(path, isWriting)
                : throw new ArchiveCallException(
                    File.Exists(path) || Directory.Exists(path) ? CliErrno.NotTty : CliErrno.NoEntry,
                    "The path is not on a volume that you can administer. \"scoutfs status\" lists those volumes.");
        }
        catch (ArchiveCallException exception)
        {
            throw new LinuxFailureException(
                exception.Errno,
                $"failed to open '{path}': {CliErrno.Describe(exception.Errno)}",
                exception.Message);
        }
    }
}
