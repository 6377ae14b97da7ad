using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Driver.Fuse.Primitives;
using ScoutFs.Driver.Fuse.Protocol;
using ScoutFs.Driver.Fuse.Settings;
using ScoutFs.Platform.Linux;

namespace ScoutFs.Driver.Fuse.Mounting;

/// <summary>Attaches a FUSE connection to a directory, and detaches it.</summary>
/// <remarks>Root calls mount(2); other users go through fusermount3.</remarks>
internal sealed class FuseMountPoint
{
    // MNT_FORCE aborts the connection even if fusectl is not mounted.
    private const int EndConnection = 1;

    private static readonly (string Name, nuint Flag)[] GeneralFlags =
    [
        ("ro", 1), ("nosuid", 2), ("nodev", 4), ("noexec", 8), ("sync", 16), ("dirsync", 128), ("noatime", 1024),
        ("nodiratime", 2048), ("relatime", 1 << 21), ("strictatime", 1 << 24), ("lazytime", 1 << 25),
    ];

    // The flags that fusermount3 accepts. The daemon implements the others; the kernel ignores them for FUSE.
    private static readonly string[] UserFlags =
        ["ro", "nosuid", "nodev", "noexec", "sync", "dirsync", "noatime"];

    // Options that select the default behavior.
    private static readonly string[] Defaults = ["rw", "suid", "dev", "exec", "async", "atime", "diratime", "defaults"];

    private readonly FuseOptions _options;
    private readonly MountUsers _users;
    private SafeFileHandle? _connection;

    /// <summary>Creates a mount point that is not yet attached.</summary>
    public FuseMountPoint(FuseOptions options)
    {
        _options = options;
        _users = new MountUsers(options.MountPoint);
    }

    private string Directory => _options.MountPoint;

    /// <summary>True if the daemon can call mount(2) directly.</summary>
    public bool IsRoot { get; } = Libc.EffectiveUser() == 0;

    /// <summary>Device number of this mount, such as "0:57". It tells the mount from later ones on its
    /// directory.</summary>
    public string Device { get; private set; } = "";

    /// <summary>The daemon is not in the first PID namespace, to which the kernel gives a fixed number.</summary>
    public static bool IsInPidNamespace =>
        new FileInfo("/proc/self/ns/pid").LinkTarget is not (null or "pid:[4026531836]");

    /// <summary>The mount has the type fuseblk.</summary>
    public bool IsBlockMount { get; private set; }

    /// <summary>Why the mount's type does not make the kernel pass sync(2) on; null if it does.</summary>
    public string? SyncObstacle { get; private set; }

    /// <summary>False once the filesystem has been detached from its directory.</summary>
    public bool IsAttached => IsMounted(out _);

    /// <summary>Mounts the filesystem, after which INIT can be read.</summary>
    /// <returns>The connection.</returns>
    /// <exception cref="FuseException">The mount failed.</exception>
    public SafeFileHandle Mount()
    {
        RemoveDead();
        if (!System.IO.Directory.Exists(Directory))
            throw new FuseException($"The mount point {Directory} does not exist. Create it first.");
        if (_options.IsBlockMount == true && !IsRoot)
            throw new FuseException("The mount option fuseblk requires root. Mount as root, or without that option.");
        SyncObstacle = FindSyncObstacle();
        _connection = IsRoot ? MountAsRoot() : MountAsUser();
        _ = IsMounted(out string device);
        Device = device;
        return _connection;
    }

    /// <summary>Detaches the filesystem from its directory.</summary>
    /// <param name="isForced">Detach even if the mount is busy.</param>
    /// <exception cref="FuseException">The mount is busy; the message names its users.</exception>
    public void Unmount(bool isForced)
    {
        if (isForced)
            Abort();

        // Already detached, though possibly still in use. Anything mounted there now is not ours.
        if (Device.Length > 0 && !IsMounted(out _))
            return;
        string? failure = IsRoot ? UnmountAsRoot(isForced) : UnmountAsUser(isForced);
        if (failure is null || !IsMounted(out _))
            return;
        string users = _users.Describe();
        throw new FuseException(users.Length > 0
            ? $"{Directory} is in use by {users}. Stop them first, or force the unmount."
            : $"{Directory} cannot be unmounted: {failure}.");
    }

    /// <summary>Returns the path of the connection's abort file, which may not exist.</summary>
    public string FindAbortPath()
    {
        const string connections = "/sys/fs/fuse/connections";
        const int minorBits = 20;
        uint number = Device.Split(':', StringSplitOptions.RemoveEmptyEntries)
            .Aggregate(0U, static (high, part) => (high << minorBits) | uint.Parse(part, CultureInfo.InvariantCulture));
        string folder = string.Create(CultureInfo.InvariantCulture, $"{connections}/{number}");

        // Without systemd, fusectl may not be mounted.
        if (IsRoot && !System.IO.Directory.Exists(folder))
            _ = Libc.Mount("fusectl", connections, "fusectl", 0, "");
        return folder + "/abort";
    }

    /// <summary>Explains what keeps the filesystem in use after it was detached.</summary>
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
            : $"It is still mounted in the mount namespace (such as a container) of {users}. Stop that, or unmount "
                + "it there.";
    }

    /// <summary>Raises the readahead window to several full requests. The kernel's default is sized for
    /// disks.</summary>
    /// <returns>False if that is not permitted.</returns>
    public bool TryRaiseReadAhead()
    {
        if (!IsRoot || !IsMounted(out string device))
            return false;
        try
        {
            const int readAheadKiB = 4 * FuseWire.MaxTransferBytes / 1024;
            string name = IsBlockMount ? device + "-fuseblk" : device;
            File.WriteAllText(
                $"/sys/class/bdi/{name}/read_ahead_kb", readAheadKiB.ToString(CultureInfo.InvariantCulture));
            return true;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    // A killed daemon leaves a stale mount on which every call fails.
    private void RemoveDead()
    {
        string? failure = null;
        while (failure is null && IsMounted(out _) && IsDead())
            failure = IsRoot ? UnmountAsRoot(isForced: true) : UnmountAsUser(isForced: true);
    }

    // Probe with statfs, which always reaches the daemon. Other calls may be served from the kernel's caches.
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

    private string? FindSyncObstacle() => _options.IsBlockMount switch
    {
        _ when Environment.OSVersion.Version < new Version(6, 18) => "These calls need Linux 6.18.",
        true => null,
        false => "These calls need a mount without fuseblk=0.",
        _ when !IsRoot => "These calls need a mount by root.",

        // Later kernels offer FUSE_HAS_SYNCFS. A killed container takes the watchdog with it, and its last process
        // could then wait forever for the reply to DESTROY.
        _ when Environment.OSVersion.Version >= new Version(7, 4) || IsInPidNamespace =>
            "These calls need the mount option fuseblk=1 here.",
        _ => null,
    };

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
        if (_options.IsBlockMount ?? SyncObstacle is null)
        {
            try
            {
                using var placeholder = PlaceholderDevice.Create();
                placeholder.Mount(_options.Source, Directory, flags, options);
                IsBlockMount = true;
                return device;
            }
            catch (FuseException refusal)
            {
                SyncObstacle = refusal.Message;
                if (_options.IsBlockMount == true)
                {
                    device.Dispose();
                    throw;
                }
            }
        }

        if (Libc.Mount(_options.Source, Directory, "fuse.scoutfs", flags, options) == 0)
            return device;
        string failure = Marshal.GetPInvokeErrorMessage(Marshal.GetLastPInvokeError());
        device.Dispose();
        throw new FuseException($"Cannot mount on {Directory}: {failure}.");
    }

    private SafeFileHandle MountAsUser()
    {
        if (!FuseNative.TryCreatePair(out var mine, out var theirs))
            throw new FuseException("Cannot create a socket pair for fusermount3: too many open files.");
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
            string stderr = helper.StandardError.ReadToEnd().Trim();
            helper.WaitForExit();
            throw new FuseException($"Cannot mount on {Directory}. {stderr}".TrimEnd());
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
        if (Libc.Unmount(Directory, isForced ? EndConnection | FuseNative.DetachLazily : 0) == 0)
            return null;
        return Marshal.GetPInvokeErrorMessage(Marshal.GetLastPInvokeError());
    }

    private string? UnmountAsUser(bool isForced)
    {
        string[] arguments = isForced ? ["-u", "-z", "--", Directory] : ["-u", "--", Directory];
        using var helper = StartHelper(new ProcessStartInfo("fusermount3", arguments) { RedirectStandardError = true });
        string stderr = helper.StandardError.ReadToEnd().Trim();
        helper.WaitForExit();
        return helper.ExitCode == 0 ? null : stderr;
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

    // Files stay open after a lazy unmount, so abort the connection as well.
    private void Abort()
    {
        // The number of a closed connection may have been reused by another mount.
        if (Device.Length == 0 || _connection is null || FuseNative.HasEnded(_connection))
            return;
        try
        {
            File.WriteAllText(FindAbortPath(), "1");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The connection then closes when its last user does.
        }
    }

    // Whether this mount is on the directory or, before this one is mounted, any scoutfs. Returns its device number.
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

    // Returns the process's mount namespace if the filesystem is mounted in it.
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
