using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using ScoutFs.Platform.Linux;
using ScoutFs.Platform.Text;

namespace ScoutFs.Driver.Fuse.Mounting;

/// <summary>Finds what keeps a mount busy, from /proc and /sys, for error messages.</summary>
/// <remarks>Besides processes, the kernel itself holds files open for submounts, overlays and loop devices. No process
/// represents those.</remarks>
internal sealed class MountUsers
{
    private const int MaxNamed = 5;

    private readonly string _directory;
    private readonly string _proc;
    private readonly string _blockDevices;

    /// <summary>Creates a finder for the users of a mount point.</summary>
    /// <param name="directory">Absolute, without symbolic links.</param>
    /// <param name="proc">Path of procfs.</param>
    /// <param name="blockDevices">The sysfs directory of block devices.</param>
    public MountUsers(string directory, string proc = "/proc", string blockDevices = "/sys/block")
    {
        _directory = directory;
        _proc = proc;
        _blockDevices = blockDevices;
    }

    /// <summary>Lists the users, with the command that releases each one that is not a process; empty if none is
    /// found.</summary>
    public string Describe() => Join(Mounts().Concat(LoopDevices()).Concat(Processes(Uses)));

    /// <summary>Lists the processes that match a filter.</summary>
    /// <param name="isMeant">The filter, called with each process's /proc directory.</param>
    public string DescribeProcesses(Func<string, bool> isMeant) => Join(Processes(isMeant));

    private static string Join(IEnumerable<string> users)
    {
        string[] first = [.. users.Take(MaxNamed + 1).Select(NameText.Escape)];
        return first.Length > MaxNamed
            ? string.Join(", ", first[..MaxNamed]) + " and others"
            : string.Join(", ", first);
    }

    private IEnumerable<string> Mounts()
    {
        foreach (var line in MountLines())
        {
            bool isOnTop = line.Options.Split(',').Any(option => option.IndexOf("dir=", StringComparison.Ordinal) is > 0
                and var at && option[(at + 4)..].Split(':').Any(layer => IsBelow(MountLine.Unescape(layer))));
            if (line.Path != _directory && (IsBelow(line.Path) || isOnTop))
                yield return $"what is mounted at {line.Path} (umount {line.Path})";
        }
    }

    private IEnumerable<string> LoopDevices()
    {
        foreach (string folder in Read(() => Directory.GetDirectories(_blockDevices, "loop*")).Order())
        {
            string? file = Read(() => File.ReadAllLines(Path.Combine(folder, "loop", "backing_file"))).FirstOrDefault();
            if (file is null || !IsBelow(file))
                continue;
            string device = $"/dev/{Path.GetFileName(folder)}";
            yield return $"{device}, which is set up on {file} ({EndOf(device)})";
        }
    }

    // The device's own user must stop first. A loop device that mount(8) set up then detaches automatically.
    private string EndOf(string device)
    {
        if (MountLines().FirstOrDefault(line => line.Source == device) is { } mounted)
            return $"umount {mounted.Path}";
        bool isSwap = Read(() => File.ReadAllLines(Path.Combine(_proc, "swaps")))
            .Any(line => line.Split([' ', '\t'], 2)[0] == device);
        return isSwap ? $"swapoff {device}, then losetup -d {device}" : $"losetup -d {device}";
    }

    private IEnumerable<MountLine> MountLines() =>
        Read(() => File.ReadAllLines(Path.Combine(_proc, "self", "mountinfo")))
            .Select(MountLine.TryParse)
            .OfType<MountLine>();

    private IEnumerable<string> Processes(Func<string, bool> isMeant) =>
        from process in Read(() => Directory.GetDirectories(_proc))
        let id = Path.GetFileName(process)
        where char.IsAsciiDigit(id[0]) && isMeant(process)
        select $"{NameOf(process)} (process {id})";

    private static string NameOf(string process) =>
        Read(() => [File.ReadAllText(Path.Combine(process, "comm")).Trim()]).FirstOrDefault() ?? "a program";

    // Whether the process has its working directory, root, executable, a descriptor or a mapping on the mount.
    private bool Uses(string process)
    {
        try
        {
            return LeadsBelow(Path.Combine(process, "cwd")) || LeadsBelow(Path.Combine(process, "root"))
                || LeadsBelow(Path.Combine(process, "exe"))
                || Directory.EnumerateFileSystemEntries(Path.Combine(process, "fd")).Any(LeadsBelow)
                || File.ReadLines(Path.Combine(process, "maps"))
                    .Any(line => line.Contains(" " + _directory + "/", StringComparison.Ordinal));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private bool LeadsBelow(string link) =>
        File.ResolveLinkTarget(link, returnFinalTarget: false)?.FullName is { } target && IsBelow(target);

    private bool IsBelow(string path) =>
        path == _directory || path.StartsWith(_directory + "/", StringComparison.Ordinal);

    // Entries in /proc and /sys can vanish at any time.
    private static string[] Read(Func<string[]> read)
    {
        try
        {
            return read();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
