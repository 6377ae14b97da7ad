using System;
using System.ComponentModel;
using System.Diagnostics;
using System.IO;
using System.Linq;
using ScoutFs.Driver.Fuse.Settings;
using ScoutFs.Platform.Linux;

namespace ScoutFs.Driver.Fuse.Mounting;

/// <summary>Makes umount(8) run <c>/sbin/umount.fuse.scoutfs</c>, which waits until the volume is released.</summary>
/// <remarks>
/// umount(8) normally gets the type "fuse" from the kernel and unmounts the directory itself. It looks up the subtype
/// only if utab has an entry for the directory. This class therefore runs mount(8) to record the helper there, and
/// umount(8) to remove the entry. A failure of either does not fail the mount.
/// </remarks>
/// <param name="options">The source and mount point.</param>
/// <param name="notes">Path of utab, which has one line per entry.</param>
/// <param name="helper">Path of the helper; no entry is made if it is missing.</param>
internal sealed class UtabEntry(
    FuseOptions options, string notes = "/run/mount/utab", string helper = "/sbin/umount.fuse.scoutfs")
{
    private const string Option = "helper=fuse.scoutfs";

    // Each killed daemon may have left a stale entry.
    private const int MaxLines = 16;

    // A run normally takes 2 ms, but a busy host can delay it by seconds.
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Adds the entry, replacing stale ones. Call it after the mount serves requests.</summary>
    public void Leave()
    {
        if (!File.Exists(helper))
            return;
        Remove();

        // mount(8) records _netdev itself, but not when our entry exists, so include it here.
        string list = options.NeedsNetwork ? "_netdev," + Option : Option;
        _ = Run("mount", "-c", "-f", "-i", "-t", "fuse.scoutfs", "-o", list, "--", options.Source, options.MountPoint);
    }

    /// <summary>Removes the entry.</summary>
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
            // The program is not installed, or has just exited.
        }

        return false;
    }
}
