using System;
using System.Globalization;
using System.IO;
using System.Linq;
using ScoutFs.Driver.WinFsp.Mounting;

namespace ScoutFs.Cli.Mounts;

/// <summary>Checks the host's prerequisites for mounting, and explains how to install missing ones.</summary>
internal static class FuseSupport
{
    private const string Device = "/dev/fuse";
    private const string MountProgram = "fusermount3";

    // Bit number of CAP_SYS_ADMIN, which mount(2) requires.
    private const int MountCapability = 21;

    private const string InContainer =
        $"A container must be started with \"--device {Device} --cap-add SYS_ADMIN\".";

    // Keyed by ID or ID_LIKE in os-release.
    private static readonly (string Id, string Command)[] Installers =
    [
        ("debian", "sudo apt-get install fuse3"),
        ("ubuntu", "sudo apt-get install fuse3"),
        ("fedora", "sudo dnf install fuse3"),
        ("rhel", "sudo dnf install fuse3"),
        ("suse", "sudo zypper install fuse3"),
        ("arch", "sudo pacman -S fuse3"),
        ("alpine", "sudo apk add fuse3"),
    ];

    /// <summary>Returns a message that names the missing prerequisite and the fix, or null if none is
    /// missing.</summary>
    public static string? FindFault()
    {
        if (OperatingSystem.IsWindows())
        {
            return WinFspInstallation.FindFolder() is null
                ? "WinFsp is required for mounting and is not installed. Install it from https://winfsp.dev"
                : null;
        }

        if (!OperatingSystem.IsLinux())
        {
            return "Volumes can be mounted on Linux and Windows only. Use \"scoutfs volume\" to read and change them "
                + "without mounting.";
        }

        if (!File.Exists(Device))
        {
            return $"{Device} does not exist. Load the FUSE module with \"sudo modprobe fuse\". {InContainer}";
        }

        if (!CanOpenDevice())
        {
            return $"Cannot open {Device}. Run this as root, or grant access with \"sudo chmod 666 {Device}\". "
                + InContainer;
        }

        if (Environment.IsPrivilegedProcess)
            return MayMount() ? null : $"Mounting requires CAP_SYS_ADMIN, which this process lacks. {InContainer}";
        return HasMountProgram() ? null : MissingMountProgram(ReadText("/etc/os-release"));
    }

    /// <summary>Explains how to install fusermount3, which unprivileged mounts need.</summary>
    /// <param name="osRelease">Contents of /etc/os-release.</param>
    public static string MissingMountProgram(string osRelease)
    {
        string[] ids = [.. osRelease.Split('\n')
            .Where(line => line.StartsWith("ID=", StringComparison.Ordinal)
                || line.StartsWith("ID_LIKE=", StringComparison.Ordinal))
            .SelectMany(line => line[(line.IndexOf('=', StringComparison.Ordinal) + 1)..].Trim('"', '\r').Split(' '))];
        string command = Installers.FirstOrDefault(installer => ids.Contains(installer.Id)).Command
            ?? $"your distribution's fuse3 package";
        command = command.StartsWith("sudo", StringComparison.Ordinal) ? $"\"{command}\"" : command;
        return $"Users other than root need {MountProgram} to mount. Install it with {command}, or run this as root.";
    }

    private static bool CanOpenDevice()
    {
        try
        {
            // Opening the device has no effect until it is passed to mount(2).
            using var device = File.OpenHandle(Device, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
            return true;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private static bool MayMount()
    {
        const string Label = "CapEff:";
        string? line = ReadText("/proc/self/status").Split('\n')
            .FirstOrDefault(line => line.StartsWith(Label, StringComparison.Ordinal));
        bool isKnown = ulong.TryParse(
            line.AsSpan(line is null ? 0 : Label.Length).Trim(),
            NumberStyles.AllowHexSpecifier,
            CultureInfo.InvariantCulture,
            out ulong capabilities);
        return !isKnown || (capabilities & (1UL << MountCapability)) != 0;
    }

    private static bool HasMountProgram() => (Environment.GetEnvironmentVariable("PATH") ?? "")
        .Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries)
        .Any(directory => File.Exists(Path.Combine(directory, MountProgram)));

    private static string ReadText(string path)
    {
        try
        {
            return File.ReadAllText(path);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }
}
