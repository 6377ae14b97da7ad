using System;
using System.Collections.Generic;
using System.Linq;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Devices;

/// <summary>Resolves a Windows disk by its unique ID, and refuses write access to disks that Windows itself writes
/// to.</summary>
internal sealed class WindowsDiskGuard(IWindowsDisks windows)
{
    private const string DiskPath = @"\\.\PhysicalDrive";

    /// <summary>True for the path of a whole disk.</summary>
    public static bool IsDisk(string path) => path.StartsWith(DiskPath, StringComparison.OrdinalIgnoreCase);

    /// <summary>The path of a disk, by its number.</summary>
    public static string PathOf(int number) => FormattableString.Invariant($"{DiskPath}{number}");

    /// <summary>Resolves a name to the current device path.</summary>
    /// <param name="name">A unique id, or a path.</param>
    /// <param name="path">The path: of the disk with this id, or the name itself.</param>
    /// <returns>Null, or why there is no such disk.</returns>
    public DeviceOpenResult? Find(string name, out string path)
    {
        path = name;
        if (!DiskId.IsId(name))
            return null;
        int[] numbers = [.. ReadDisks(DiskProperties.ReadIdentity)
            .Where(disk => HasId(disk, name))
            .Select(disk => disk.Number!.Value)
            .Distinct()
            .Order()];
        if (numbers is [int number])
        {
            path = PathOf(number);
            return null;
        }

        return numbers.Length == 0
            ? DeviceOpenResult.Failed(
                FsError.DeviceNotFound,
                $"There is no disk {name} on this host. Check that it is connected and that the ID is correct: "
                + "\"scoutfs disks\" lists the available disks.")
            : DeviceOpenResult.Failed(FsError.Invalid, $"{name} matches several disks. {SeveralText(numbers)}");
    }

    /// <summary>Reads the properties of all disks on this host.</summary>
    /// <param name="read">The query: <see cref="DiskProperties.Read"/> or a cheaper one.</param>
    public IReadOnlyList<DiskProperties> ReadDisks(Func<IDiskIoctls, DiskProperties> read)
    {
        var disks = new List<DiskProperties>();
        foreach (string path in windows.FindDisks())
        {
            using var disk = windows.TryOpen(path);
            if (disk is not null && read(disk) is { Number: not null } props)
                disks.Add(props);
        }

        return disks;
    }

    /// <summary>Checks a disk before it is opened; returns the error, or null.</summary>
    /// <param name="name">The name that the user gave.</param>
    /// <param name="path">Its path.</param>
    /// <param name="options">The requested access.</param>
    public DeviceOpenResult? Check(string name, string path, DeviceOpenOptions options)
    {
        if (!IsChecked(name, options))
            return null;

        // If this open fails, the real open reports the error.
        using var disk = windows.TryOpen(path);
        return disk is null ? null : Check(name, disk, options);
    }

    /// <summary>Checks an open disk; returns the error, or null.</summary>
    public DeviceOpenResult? Check(string name, IDiskIoctls disk, DeviceOpenOptions options)
    {
        if (!IsChecked(name, options))
            return null;
        bool isId = DiskId.IsId(name);
        var props = options.Access == DeviceAccess.Read ? DiskProperties.ReadIdentity(disk) : DiskProperties.Read(disk);

        // Disk numbers are reassigned when disks are added and removed.
        if (isId && !HasId(props, name))
        {
            return DeviceOpenResult.Failed(
                FsError.DeviceNotFound, $"The disk {name} was removed while it was being opened. Try again.");
        }

        if (props.Number is not { } number || options.Access == DeviceAccess.Read)
            return null;
        return DiskRules.FindFault(
            isId ? FormattableString.Invariant($"{name} (disk {number})") : name, props, windows);
    }

    /// <summary>Returns the message for disks that share an ID.</summary>
    public static string SeveralText(IReadOnlyList<int> numbers) =>
        $"Disks {string.Join(" and ", numbers)} have the same ID. If they are paths to one disk, combine them with "
        + "MPIO (\"Install-WindowsFeature Multipath-IO\", then \"mpiocpl\"). If one is a copy of another virtual disk, "
        + "remove it or give it a new ID.";

    /// <summary>Read-only opens are unrestricted, but an ID must still match the disk.</summary>
    private static bool IsChecked(string name, DeviceOpenOptions options) =>
        options.Access != DeviceAccess.Read || DiskId.IsId(name);

    private static bool HasId(DiskProperties disk, string id) => disk.Ids.Any(own => DiskId.AreSame(own, id));
}
