using System;
using System.ComponentModel;
using System.Diagnostics;
using System.IO;
using System.Linq;
using ScoutFs.Platform.Linux;

namespace ScoutFs.Driver.Fuse.Mounting;

/// <summary>Has umount(8) start <c>/sbin/umount.fuse.scoutfs</c>, which returns when the volume was left.</summary>
/// <remarks>
/// umount(8) asks the kernel what is mounted on a directory, hears "fuse", and unmounts it by itself. Only where
/// mount(8) has noted something about the directory does it look for the whole type. So mount(8) is made to note the
/// helper, and umount(8) to forget it. Neither is a reason for a mount to fail.
/// </remarks>
/// <param name="options">What is mounted where.</param>
/// <param name="notes">Where mount(8) keeps its notes, a line each.</param>
/// <param name="helper">The helper; without it nothing is noted.</param>
internal sealed class UtabEntry(
    FuseOptions options, string notes = "/run/mount/utab", string helper = "/sbin/umount.fuse.scoutfs")
{
    private const string Option = "helper=fuse.scoutfs";

    // Each killed node may have left one.
    private const int MaxLines = 16;

    // Two milliseconds are usual.
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Notes the helper, once; after the mount serves requests.</summary>
    public void Leave()
    {
        if (!File.Exists(helper))
            return;
        Remove();

        // Whoever calls mount(8) with _netdev has it noted by that, but not beside our note.
        string list = options.NeedsNetwork ? "_netdev," + Option : Option;
        _ = Run("mount", "-c", "-f", "-i", "-t", "fuse.scoutfs", "-o", list, "--", options.Source, options.MountPoint);
    }

    /// <summary>Forgets it.</summary>
    public void Remove()
    {
        for (int i = 0; i < MaxLines && IsNoted(); i++)
        {
            if (!Run("umount", "-c", "-i", "--fake", "--", options.MountPoint))
                return;
        }
    }

    private bool IsNoted()
    {
        try
        {
            return File.ReadLines(notes).Select(line => line.Split(' ')).Any(fields =>
                fields.Any(field => field.StartsWith("TARGET=", StringComparison.Ordinal)
                    && MountLine.Unescape(field["TARGET=".Length..]) == options.MountPoint)
                && fields.Any(field => field.StartsWith("OPTS=", StringComparison.Ordinal)
                    && field["OPTS=".Length..].Split(',').Contains(Option)));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private static bool Run(string program, params string[] arguments)
    {
        try
        {
            var start = new ProcessStartInfo(program, arguments)
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            };
            using var process = Process.Start(start)!;
            if (process.WaitForExit(WaitTimeout))
                return process.ExitCode == 0;
            process.Kill();
        }
        catch (Exception failure) when (failure is Win32Exception or InvalidOperationException)
        {
            // There is no such program here, or it has just ended.
        }

        return false;
    }
}
