using System;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Threading;
using ScoutFs.Devices;

namespace ScoutFs.Soak.Mounted;

/// <summary>What dies.</summary>
internal enum CrashKind
{
    /// <summary>The node program alone: programs that use the mount get errors.</summary>
    Node,

    /// <summary>Everything at once: the volume is what its devices hold at that instant.</summary>
    Machine,
}

/// <summary>A volume in image files, mounted by the programs that people use.</summary>
internal sealed class SoakVolume
{
    private const int SigKill = 9;
    private const int SigStop = 19;
    private const long MetaBytes = 10L << 30;
    private const long DataBytes = 8L << 30;

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(2);

    private readonly string _directory;
    private readonly Programs _programs = new();
    private readonly string _scoutfs;
    private int _node;

    /// <summary>A volume in a directory of its own; <see cref="Create"/> makes it.</summary>
    /// <param name="directory">The directory.</param>
    /// <param name="mountName">Name of the mount point in it.</param>
    /// <param name="program">The scoutfs to use; null: the one built with this program.</param>
    public SoakVolume(string directory, string mountName = "mnt", string? program = null)
    {
        _scoutfs = program ?? Programs.Find("ScoutFs.Cli", "scoutfs");
        _directory = directory;
        MountPoint = Path.Combine(directory, mountName);
    }

    /// <summary>Where it is mounted.</summary>
    public string MountPoint { get; }

    /// <summary>Mount options.</summary>
    public string Options { get; init; } = "rw";

    /// <summary>Its metadata image.</summary>
    public string Meta => Path.Combine(_directory, "meta.img");

    /// <summary>Its data image.</summary>
    public string Data => Path.Combine(_directory, "data.img");

    /// <summary>Makes an empty volume.</summary>
    /// <param name="slots">Its quorum slots as mkfs takes them; none: one on this machine.</param>
    public void Create(params string[] slots)
    {
        _ = Directory.CreateDirectory(MountPoint);
        BlockDevices.CreateImage(Meta, MetaBytes);
        BlockDevices.CreateImage(Data, DataBytes);
        var quorum = slots.DefaultIfEmpty("0,127.0.0.1,5000").SelectMany(static slot => new[] { "-Q", slot });
        _ = _programs.Run(_scoutfs, ["mkfs", "-A", .. quorum, Meta, Data]);
    }

    /// <summary>Mounts it as after a start of the machine: nobody says that the last mount is dead.</summary>
    public void Mount()
    {
        _ = _programs.Run(_scoutfs, "mount", "-o", Options, Meta, Data, MountPoint);
        _node = FindNode();
    }

    /// <summary>Mounts it and kills the node somewhere in between, or soon after.</summary>
    public void MountAndKill(TimeSpan after)
    {
        var mounting = new Thread(() =>
        {
            try
            {
                _ = _programs.Run(_scoutfs, "mount", "-o", Options, Meta, Data, MountPoint);
            }
            catch (ProgramFailure)
            {
                // Its node was killed.
            }
        });
        mounting.Start();
        WaitUntil(() => (_node = FindNode()) != 0, "no node starts");
        Thread.Sleep(after);
        KillNode();
        mounting.Join();
    }

    /// <summary>Lets the node die, or everything.</summary>
    /// <param name="kind">What dies.</param>
    /// <param name="users">Programs that use the mount.</param>
    /// <remarks>The images as the crash left them stay in "crashed-meta.img" and "crashed-data.img".</remarks>
    public void Crash(CrashKind kind, Programs users)
    {
        if (kind == CrashKind.Node)
        {
            KillNode();
        }
        else
        {
            // It stands still as soon as the writes that it waits for are done, and so do its users: what they were
            // told before counts, and nobody is told anything later.
            _ = Programs.Kill(_node, SigStop);
            WaitUntil(() => AreAllThreadsIn("T"), "the node does not stop");
            users.KillAll();
        }

        foreach (string path in new[] { Meta, Data })
            _ = _programs.Run("cp", "--sparse=auto", path, path + ".copy");
        if (kind == CrashKind.Machine)
            KillNode();
        foreach (string path in new[] { Meta, Data })
        {
            File.Move(path, Path.Combine(_directory, "crashed-" + Path.GetFileName(path)), overwrite: true);
            File.Move(path + ".copy", path);
        }
    }

    /// <summary>Kills the node, and waits until it is dead.</summary>
    public void KillNode()
    {
        _ = Programs.Kill(_node, SigKill);

        // A thread that waits for the disk outlives the main thread, and keeps the files and locks of the process.
        WaitUntil(() => AreAllThreadsIn("ZX"), "the node is not dead");
    }

    /// <summary>Unmounts it.</summary>
    public void Unmount() => _ = _programs.Run(_scoutfs, "umount", MountPoint);

    /// <summary>Ends whatever is left of a mount.</summary>
    public void Abandon()
    {
        if (FindNode() is var node and not 0)
            _ = Programs.Kill(node, SigKill);
        try
        {
            _ = _programs.Run("umount", "-l", MountPoint);
        }
        catch (ProgramFailure)
        {
            // It was not mounted.
        }
    }

    /// <summary>Checks all invariants, also with the independent checker.</summary>
    public void Check()
    {
        _ = _programs.Run(_scoutfs, "check", Meta, Data);
        _ = _programs.Run("python3", "-B", Path.Combine(AppContext.BaseDirectory, "volcheck.py"), Meta, Data);
    }

    private static bool IsIn(string task, string states)
    {
        try
        {
            // 4711 (scoutfsd) T 1 …
            string status = File.ReadAllText(Path.Combine(task, "stat"));
            return states.Contains(status[status.LastIndexOf(')') + 2], StringComparison.Ordinal);
        }
        catch (IOException)
        {
            // It has ended meanwhile.
            return true;
        }
    }

    private static void WaitUntil(Func<bool> isSo, string otherwise)
    {
        long end = Environment.TickCount64 + (long)WaitTimeout.TotalMilliseconds;
        while (!isSo())
        {
            if (Environment.TickCount64 > end)
                throw new SoakFailure($"After {WaitTimeout.TotalSeconds} s {otherwise}.");
            Thread.Sleep(5);
        }
    }

    private bool AreAllThreadsIn(string states)
    {
        try
        {
            return Directory.GetDirectories($"/proc/{_node}/task").All(task => IsIn(task, states));
        }
        catch (IOException)
        {
            // The process is gone.
            return true;
        }
    }

    private int FindNode() =>
        Directory.GetDirectories("/proc")
            .Select(path => int.TryParse(Path.GetFileName(path), CultureInfo.InvariantCulture, out int id) ? id : 0)
            .FirstOrDefault(id => id != 0 && IsNode(id));

    // The node of this mount point, and no other's.
    private bool IsNode(int process)
    {
        try
        {
            string[] arguments = File.ReadAllText($"/proc/{process}/cmdline").Split('\0');
            return Path.GetFileName(arguments[0]) == "scoutfsd" && arguments.Contains(MountPoint);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
