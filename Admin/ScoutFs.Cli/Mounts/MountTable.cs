using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.AdminApi;
using ScoutFs.Platform.Linux;

namespace ScoutFs.Cli.Mounts;

/// <summary>A file system in the system's table of mounts.</summary>
/// <param name="Path">Its mount point.</param>
/// <param name="FsType">Its type, "ext4", "fuse.scoutfs".</param>
internal readonly record struct MountedFs(string Path, string FsType)
{
    /// <summary>Served by a program, which may be gone.</summary>
    public bool IsFuse => FsType == "fuse" || FsType.StartsWith("fuse.", StringComparison.Ordinal);
}

/// <summary>What is mounted where, as this process sees it.</summary>
internal static class MountTable
{
    // "Software caused connection abort" and "Transport endpoint is not connected": the program that served a mount
    // ended while it was asked, or before.
    private const int ErrorAborted = 103;
    private const int ErrorNotConnected = 107;

    /// <summary>What is mounted on a directory, the topmost when there are several; null: nothing.</summary>
    /// <param name="mountPoint">Absolute, without symbolic links.</param>
    public static MountedFs? Find(string mountPoint)
    {
        try
        {
            return Parse(File.ReadLines("/proc/self/mountinfo"))
                .Where(mounted => mounted.Path == mountPoint)
                .Select(mounted => (MountedFs?)mounted)
                .LastOrDefault();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>The mount point of the scoutfs volume that holds a path, if this user is not root and another user
    /// has mounted it; else null.</summary>
    public static string? FindOfOtherUser(string path)
    {
        if (!OperatingSystem.IsLinux() || Environment.IsPrivilegedProcess)
            return null;
        try
        {
            string resolved = MountPointPath.Resolve(path);
            var nearest = File.ReadLines("/proc/self/mountinfo").Select(MountLine.TryParse).OfType<MountLine>()
                .Where(line => MountPointPath.Below(line.Path, resolved) is not null)
                .OrderBy(line => line.Path.Length)
                .LastOrDefault();
            string own = FormattableString.Invariant($"user_id={ExportNative.EffectiveUser()}");
            return nearest is { FsType: "fuse.scoutfs" } && !nearest.Options.Split(',').Contains(own)
                ? nearest.Path
                : null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Reads lines of /proc/self/mountinfo, in the order of mounting.</summary>
    public static IEnumerable<MountedFs> Parse(IEnumerable<string> lines) =>
        lines.Select(MountLine.TryParse).OfType<MountLine>().Select(line => new MountedFs(line.Path, line.FsType));

    /// <summary>True when the program that served a mount is gone, so that every use of it fails.</summary>
    /// <remarks>Asks the mount: not to be called when a program that hangs may serve it.</remarks>
    public static bool IsDead(string mountPoint)
    {
        try
        {
            // Names and attributes the system may still know; how much space there is, only the program does.
            _ = new DriveInfo(mountPoint).TotalSize;
            return false;
        }
        catch (IOException exception)
        {
            return exception.HResult is ErrorAborted or ErrorNotConnected;
        }
        catch (UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>Takes a dead mount out of the table, and others that are dead below it; nothing can be lost by
    /// that.</summary>
    /// <returns>Null, or what the system's program said against it.</returns>
    public static async Task<string?> RemoveDeadAsync(string mountPoint, CancellationToken cancellationToken)
    {
        string? fault;
        do
            fault = await RemoveTopAsync(mountPoint, cancellationToken);
        while (fault is null && Find(mountPoint) is { IsFuse: true } && IsDead(mountPoint));
        return fault;
    }

    private static async Task<string?> RemoveTopAsync(string mountPoint, CancellationToken cancellationToken)
    {
        string[] command = Environment.IsPrivilegedProcess
            ? ["umount", "-i", "-l", mountPoint]
            : ["fusermount3", "-u", "-z", mountPoint];
        var start = new ProcessStartInfo(command[0], command[1..])
        {
            RedirectStandardError = true,
            RedirectStandardOutput = true,
        };
        try
        {
            using var process = Process.Start(start)!;
            string said = await process.StandardError.ReadToEndAsync(cancellationToken);
            await process.WaitForExitAsync(cancellationToken);
            return process.ExitCode == 0 ? null : said.Trim();
        }
        catch (System.ComponentModel.Win32Exception exception)
        {
            return $"{command[0]}: {exception.Message}";
        }
    }
}
