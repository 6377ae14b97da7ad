using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using ScoutFs.Platform.Linux;
using ScoutFs.Platform.Text;

namespace ScoutFs.Driver.Fuse.Mounting;

/// <summary>Finds out who keeps a mounted filesystem in use, for a sentence, from what the kernel shows in /proc and
/// /sys.</summary>
/// <remarks>Besides programs, the kernel itself has files open: for what is mounted in the tree or on top of it, and
/// for loop devices. No process stands for these.</remarks>
internal sealed class MountUsers
{
    private const int MaxNamed = 5;

    private readonly string _directory;
    private readonly string _proc;
    private readonly string _blockDevices;

    /// <summary>Looks for users of a mount point.</summary>
    /// <param name="directory">Absolute, without symbolic links.</param>
    /// <param name="proc">Where the kernel shows processes.</param>
    /// <param name="blockDevices">Where it shows block devices.</param>
    public MountUsers(string directory, string proc = "/proc", string blockDevices = "/sys/block")
    {
        _directory = directory;
        _proc = proc;
        _blockDevices = blockDevices;
    }

    /// <summary>All of them, with what ends their use where it is no program; empty when none is found.</summary>
    public string Describe() => Join(Mounts().Concat(LoopDevices()).Concat(Processes(Uses)));

    /// <summary>Names processes.</summary>
    /// <param name="isMeant">Gets the directory of each.</param>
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

    // What it is used for has to end first; one that mount(8) has set up goes then by itself.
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

    // Whether it is in the tree or has files of it open.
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

    // All of it comes and goes with what it describes.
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
