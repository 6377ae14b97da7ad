using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Text;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Platform.Linux;
using ScoutFs.Platform.Text;

namespace ScoutFs.Devices;

/// <summary>Derives a <see cref="DiskFingerprint"/> from statx and sysfs, without I/O to the disk.</summary>
/// <param name="host">Identifies this host.</param>
/// <param name="sysFolder">/sys.</param>
internal sealed class LinuxFingerprints(string host, string sysFolder = "/sys")
{
    private const int SysfsSectorBytes = 512;
    private const int OpenPath = 0x200000; // O_PATH

    // Filesystems whose inode numbers survive a remount: ext4, XFS, Btrfs, ZFS, F2FS, tmpfs, overlayfs and NFS.
    private static readonly uint[] StableInodes =
        [0xef53, 0x58465342, 0x9123683e, 0x2fc12fc1, 0xf2f52010, 0x01021994, 0x794c7630, 0x6969];

    // The path of a backing file can lead back to its loop device, if that is mounted over it.
    private readonly HashSet<string> _enteredLoops = [];

    /// <summary>For an open image file or block device; null if statx fails.</summary>
    public DiskFingerprint? Of(SafeFileHandle handle)
    {
        if (!LinuxNative.TryGetStatus(handle, out var status))
            return null;
        if (status.IsBlockDevice)
            return OfDevice($"{sysFolder}/dev/block/{status.OwnNumber}");

        // A snapshot of a filesystem has the same UUID, inode numbers and birth times, so its disk identifies it.
        _ = Libc.GetFileSystemStatus(handle, out var fs);
        string disk = $"{sysFolder}/dev/block/{status.FsNumber}";
        var holder = Directory.Exists(disk)
            ? OfDevice(disk)
            : DiskFingerprint.OfUnstable(host, fs.Id != 0 ? $"{fs.Id:x}" : MountSourceOf(status.FsNumber));
        string scope = $"{host}\nfile {status.BirthTime is not null}\n{holder.Scope}";
        string id = $"{holder.Id}\n{status.Ino} {status.BirthTime}";
        return StableInodes.Contains((uint)fs.Type) ? new(scope, id) : DiskFingerprint.OfUnstable(scope, id);
    }

    /// <summary>For a block device, given its directory in sysfs or a link to that.</summary>
    public DiskFingerprint OfDevice(string folder)
    {
        folder = Resolve(folder);
        if (Read(folder, "partition").Length > 0)
            return OfDevice(Path.GetDirectoryName(folder)!).At(NumberIn(folder, "start") * SysfsSectorBytes);
        if (KernelFiles.FirstLine($"{folder}/loop/backing_file", Encoding.Latin1) is { } image)
            return OfBackingFile(folder, image).At(NumberIn(folder, "loop/offset"));
        if (DesignatorOf(folder) is { } designator)
            return DiskFingerprint.OfDesignator(designator);
        if (IsMultipath(folder))
            return DiskFingerprint.OfUnstable(host, Read(folder, "dm/uuid"));
        if (SlavesOf(folder).Count == 0)
            return OfLocalDisk(folder);

        // The UUID of a logical volume or array is copied with its disks, and the set of those disks can change.
        string disks = string.Join(' ', DisksBelow(folder).Distinct().Order(StringComparer.Ordinal));
        string name = FirstOf(folder, "dm/uuid", "dm/name", "md/uuid", "dev");
        return name.StartsWith("LVM-", StringComparison.Ordinal)
            ? new(disks, name)
            : DiskFingerprint.OfUnstable(disks, name);
    }

    private static string? DesignatorOf(string folder)
    {
        if (IsMultipath(folder))
        {
            // A map can be without paths. Its UUID then gives the designator; "3" is the type NAA.
            const string Naa = "mpath-3";
            string uuid = Read(folder, "dm/uuid");
            return SlavesOf(folder).Select(DesignatorOf).FirstOrDefault(static id => id is not null)
                ?? (uuid.StartsWith(Naa, StringComparison.Ordinal) ? $"naa.{uuid[Naa.Length..]}" : null);
        }

        if (DiskId.OfVpdPage(KernelFiles.Bytes($"{folder}/device/vpd_pg83")) is [var id, ..])
            return id;
        string nvme = string.Concat(FirstOf(folder, "nguid", "eui").Where(char.IsAsciiHexDigit));
        if (nvme.AsSpan().ContainsAnyExcept('0'))
            return $"eui.{nvme}";
        return Read(folder, "wwid") is var wwid && wwid.StartsWith("uuid.", StringComparison.Ordinal) ? wwid : null;
    }

    // The source follows the separator and the filesystem type: "… - nfs4 server:/export rw".
    private static string MountSourceOf(string number) => KernelFiles.Lines("/proc/self/mountinfo")
        .Select(static line => line.Split(' '))
        .Where(fields => fields.ElementAtOrDefault(2) == number)
        .Select(static fields => fields.SkipWhile(static field => field != "-").ElementAtOrDefault(2))
        .FirstOrDefault() ?? number;

    private static bool IsMultipath(string folder) =>
        Read(folder, "dm/uuid").StartsWith("mpath-", StringComparison.Ordinal);

    private static IReadOnlyList<string> SlavesOf(string folder) => KernelFiles.Folders($"{Resolve(folder)}/slaves");

    private static string SerialOf(string folder) => FirstOf(folder, "serial", "wwid", "device/wwid", "device/serial");

    private static string Resolve(string folder) =>
        KernelFiles.LinkTarget(folder) is { } to ? Path.GetFullPath(to, Path.GetDirectoryName(folder)!) : folder;

    private static long NumberIn(string folder, string file) =>
        long.TryParse(Read(folder, file), CultureInfo.InvariantCulture, out long number) ? number : 0;

    private static string FirstOf(string folder, params string[] files) =>
        files.Select(file => Read(folder, file)).FirstOrDefault(static text => text.Length > 0, "");

    private static string Read(string folder, string file) => KernelFiles.FirstLine($"{folder}/{file}") ?? "";

    // Skips intermediate maps, which LVM inserts when it takes a snapshot.
    private IEnumerable<string> DisksBelow(string folder) => SlavesOf(folder).SelectMany(
        slave => IsMultipath(slave) || SlavesOf(slave).Count == 0 ? [OfDevice(slave).ToString()] : DisksBelow(slave));

    private DiskFingerprint OfBackingFile(string loop, string path)
    {
        using var file = LinuxNative.Open(
            NameText.Decode(Encoding.Latin1.GetBytes(path)), OpenPath | LinuxNative.OpenCloseOnExec);
        var found = !file.IsInvalid && _enteredLoops.Add(loop) ? Of(file) : null;
        _ = _enteredLoops.Remove(loop);
        return found ?? DiskFingerprint.OfUnstable(host, path);
    }

    // Without a unique serial number, only the port that a disk is attached to distinguishes it.
    private DiskFingerprint OfLocalDisk(string folder)
    {
        string serial = SerialOf(folder);
        bool isUnique = serial.Length > 0
            && KernelFiles.Folders($"{sysFolder}/block").Count(disk => SerialOf(disk) == serial) == 1;
        string port = Directory.Exists($"{folder}/device") ? Resolve($"{folder}/device") : folder;
        return DiskFingerprint.OfUnstable(host, isUnique ? serial : $"{serial}\n{port} {Read(folder, "nsid")}");
    }
}
