using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Platform.Linux;

namespace ScoutFs.Driver.Fuse;

/// <summary>Puts a connection to the kernel on a directory, and takes it off again.</summary>
/// <remarks>Root mounts by system call, others through fusermount3.</remarks>
internal sealed class FuseMountPoint
{
    // MNT_FORCE: ends the connection, also where the kernel's directory of connections is not mounted.
    private const int EndConnection = 1;

    private static readonly (string Name, nuint Flag)[] GeneralFlags =
    [
        ("ro", 1), ("nosuid", 2), ("nodev", 4), ("noexec", 8), ("sync", 16), ("dirsync", 128), ("noatime", 1024),
        ("nodiratime", 2048), ("relatime", 1 << 21), ("strictatime", 1 << 24), ("lazytime", 1 << 25),
    ];

    // Of these fusermount3 knows not all. The others are ours to keep: the kernel does nothing for them here.
    private static readonly string[] UserFlags =
        ["ro", "nosuid", "nodev", "noexec", "sync", "dirsync", "noatime"];

    // What is so anyway.
    private static readonly string[] Defaults = ["rw", "suid", "dev", "exec", "async", "atime", "diratime", "defaults"];

    private readonly FuseOptions _options;
    private readonly MountUsers _users;
    private SafeFileHandle? _connection;

    /// <summary>Describes where to mount.</summary>
    public FuseMountPoint(FuseOptions options)
    {
        _options = options;
        _users = new MountUsers(options.MountPoint);
    }

    private string Directory => _options.MountPoint;

    /// <summary>It is mounted by system call.</summary>
    public bool IsRoot { get; } = FuseNative.EffectiveUser() == 0;

    /// <summary>Device number of what was mounted, "0:57"; others may be mounted on the same directory later.</summary>
    public string Device { get; private set; } = "";

    /// <summary>False once an unmount has taken the filesystem off its directory.</summary>
    public bool IsAttached => IsMounted(out _);

    /// <summary>Mounts; the kernel's first request can be read then.</summary>
    /// <returns>The connection.</returns>
    /// <exception cref="FuseException">It cannot be mounted there.</exception>
    public SafeFileHandle Mount()
    {
        RemoveDead();
        if (!System.IO.Directory.Exists(Directory))
            throw new FuseException($"There is no directory {Directory} to mount on. Create it first.");
        _connection = IsRoot ? MountAsRoot() : MountAsUser();
        _ = IsMounted(out string device);
        Device = device;
        return _connection;
    }

    /// <summary>Takes the filesystem off its directory.</summary>
    /// <param name="isForced">Also while it is in use.</param>
    /// <exception cref="FuseException">It is in use; the message says by whom.</exception>
    public void Unmount(bool isForced)
    {
        if (isForced)
            Abort();

        // Taken off already, though others may still have it. What is mounted there now is not ours.
        if (Device.Length > 0 && !IsMounted(out _))
            return;
        string? failure = IsRoot ? UnmountAsRoot(isForced) : UnmountAsUser(isForced);
        if (failure is null || !IsMounted(out _))
            return;
        string users = _users.Describe();
        throw new FuseException(users.Length > 0
            ? $"{Directory} is in use by {users}. End that first, or force the unmount."
            : $"{Directory} cannot be unmounted: {failure}.");
    }

    /// <summary>The kernel's file that ends the connection; it may not be there.</summary>
    public string FindAbortPath()
    {
        const string connections = "/sys/fs/fuse/connections";
        string folder = $"{connections}/{Device[(Device.IndexOf(':', StringComparison.Ordinal) + 1)..]}";

        // Systems without systemd may not have it there.
        if (IsRoot && !System.IO.Directory.Exists(folder))
            _ = FuseNative.Mount("fusectl", connections, "fusectl", 0, "");
        return folder + "/abort";
    }

    /// <summary>Says in a sentence what keeps the filesystem alive after it was taken off its directory.</summary>
    public string ExplainRemaining()
    {
        if (MountLines("/proc/self/mountinfo").FirstOrDefault(line => line.Device == Device) is { } other)
            return $"It is also mounted at {other.Path}; unmount it there, too.";
        var namespaces = new HashSet<string>();
        string users = _users.DescribeProcesses(
            process => FindNamespace(process) is { } mounts && namespaces.Add(mounts));
        return users.Length == 0
            ? "Either applications still have files open after a lazy unmount, or a copy of the mount remains in a "
                + "mount namespace that this node cannot inspect (see lsns -t mnt). Close the files or unmount the "
                + "copy, or force the unmount."
            : $"It is still mounted in the mount namespace (a container, say) of {users}; it ends with that, or when "
                + "it is unmounted there.";
    }

    /// <summary>Lets the kernel read ahead as far as one request reaches, and beyond: its default is made for
    /// disks.</summary>
    public void RaiseReadAhead()
    {
        if (!IsRoot || !IsMounted(out string device))
            return;
        try
        {
            const int readAheadKiB = 4 * FuseWire.MaxTransferBytes / 1024;
            File.WriteAllText(
                $"/sys/class/bdi/{device}/read_ahead_kb", readAheadKiB.ToString(CultureInfo.InvariantCulture));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // Reads are slower then, nothing else.
        }
    }

    // A node that was killed leaves a mount behind on which every call fails.
    private void RemoveDead()
    {
        string? failure = null;
        while (failure is null && IsMounted(out _) && IsDead())
            failure = IsRoot ? UnmountAsRoot(isForced: true) : UnmountAsUser(isForced: true);
    }

    // The kernel goes on to tell what it has cached; how much space there is, only the node knew.
    private bool IsDead()
    {
        try
        {
            _ = new DriveInfo(Directory).TotalSize;
            return false;
        }
        catch (IOException failure)
        {
            return failure.HResult is ErrnoMap.NotConnected or ErrnoMap.ConnectionAborted;
        }
        catch (UnauthorizedAccessException)
        {
            return false;
        }
    }

    private SafeFileHandle MountAsRoot()
    {
        var device = FuseNative.Open("/dev/fuse", FuseNative.ReadWrite | FuseNative.CloseOnExec);
        if (device.IsInvalid)
        {
            string reason = Marshal.GetPInvokeErrorMessage(Marshal.GetLastPInvokeError());
            throw new FuseException(
                $"/dev/fuse cannot be opened ({reason}). Load the kernel module: modprobe fuse. In a container, pass "
                + "the device in.");
        }

        nuint flags = 0;
        foreach (string name in GeneralNames())
            flags |= GeneralFlags.First(flag => flag.Name == name).Flag;
        string options = string.Create(
            CultureInfo.InvariantCulture,
            $"fd={device.DangerousGetHandle()},rootmode=40000,user_id=0,group_id=0,{CommonOptions()}");
        if (FuseNative.Mount(_options.Source, Directory, "fuse.scoutfs", flags, options) == 0)
            return device;
        string failure = Marshal.GetPInvokeErrorMessage(Marshal.GetLastPInvokeError());
        device.Dispose();
        throw new FuseException($"{Directory} cannot be mounted on: {failure}.");
    }

    private SafeFileHandle MountAsUser()
    {
        if (!FuseNative.TryCreatePair(out var mine, out var theirs))
            throw new FuseException("No socket can be made to talk to fusermount3: too many files are open.");
        using (mine)
        using (theirs)
        {
            string general = string.Concat(GeneralNames().Where(UserFlags.Contains).Select(name => "," + name));
            string options = $"fsname={_options.Source.Replace(",", "\\,", StringComparison.Ordinal)},subtype=scoutfs,"
                + CommonOptions() + general;
            var start = new ProcessStartInfo("fusermount3", ["-o", options, "--", Directory])
            {
                RedirectStandardError = true,
            };
            start.Environment["_FUSE_COMMFD"] =
                theirs.DangerousGetHandle().ToString(CultureInfo.InvariantCulture);
            using var helper = StartHelper(start);
            theirs.Dispose();
            var device = FuseNative.ReceiveHandle(mine);
            if (!device.IsInvalid)
                return device;
            string said = helper.StandardError.ReadToEnd().Trim();
            helper.WaitForExit();
            throw new FuseException($"{Directory} cannot be mounted on. {said}".TrimEnd());
        }
    }

    private string CommonOptions()
    {
        string options = string.Create(
            CultureInfo.InvariantCulture, $"default_permissions,max_read={FuseWire.MaxTransferBytes}");
        return _options.AllowsOthers ? "allow_other," + options : options;
    }

    /// <exception cref="FuseException">An option is not known.</exception>
    private IEnumerable<string> GeneralNames()
    {
        foreach (string name in _options.GeneralOptions.Split(',', StringSplitOptions.RemoveEmptyEntries))
        {
            if (Defaults.Contains(name))
                continue;
            if (!GeneralFlags.Any(flag => flag.Name == name))
                throw new FuseException($"There is no mount option {name}. See scoutfs mount --help.");
            yield return name;
        }
    }

    private string? UnmountAsRoot(bool isForced)
    {
        if (FuseNative.Unmount(Directory, isForced ? EndConnection | FuseNative.DetachLazily : 0) == 0)
            return null;
        return Marshal.GetPInvokeErrorMessage(Marshal.GetLastPInvokeError());
    }

    private string? UnmountAsUser(bool isForced)
    {
        string[] arguments = isForced ? ["-u", "-z", "--", Directory] : ["-u", "--", Directory];
        using var helper = StartHelper(new ProcessStartInfo("fusermount3", arguments) { RedirectStandardError = true });
        string said = helper.StandardError.ReadToEnd().Trim();
        helper.WaitForExit();
        return helper.ExitCode == 0 ? null : said;
    }

    private static Process StartHelper(ProcessStartInfo start)
    {
        try
        {
            return Process.Start(start)!;
        }
        catch (System.ComponentModel.Win32Exception failure)
        {
            throw new FuseException(
                "Only root can mount without the program fusermount3, which is not installed (Debian: apt install "
                + "fuse3).",
                failure);
        }
    }

    // Files stay open after a lazy unmount; this ends the connection under them.
    private void Abort()
    {
        // The number of one that has ended may be another's by now.
        if (Device.Length == 0 || _connection is null || FuseNative.HasEnded(_connection))
            return;
        try
        {
            File.WriteAllText(FindAbortPath(), "1");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The last user ends it.
        }
    }

    // Whether it is mounted there, or any scoutfs before this one was, and its device number.
    private bool IsMounted(out string device)
    {
        device = MountLines("/proc/self/mountinfo")
            .LastOrDefault(line => line.Path == Directory && line.FsType == "fuse.scoutfs"
                && (Device.Length == 0 || line.Device == Device))
            ?.Device ?? "";
        return device.Length > 0;
    }

    private static IEnumerable<MountLine> MountLines(string path) =>
        File.ReadLines(path).Select(MountLine.TryParse).OfType<MountLine>();

    // The process's namespace of mounts if the filesystem is in it.
    private string? FindNamespace(string process)
    {
        try
        {
            return MountLines(Path.Combine(process, "mountinfo")).Any(line => line.Device == Device)
                ? File.ResolveLinkTarget(Path.Combine(process, "ns/mnt"), returnFinalTarget: false)?.Name
                : null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
