using System;
using System.Collections.Generic;
using System.Linq;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Devices;

/// <summary>Stands between the name of a disk of Windows and the disk: finds it by its unique id, and lets nobody write
/// where Windows writes.</summary>
internal sealed class WindowsDiskGuard(IWindowsDisks windows)
{
    private const string DiskPath = @"\\.\PhysicalDrive";

    /// <summary>True for the path of a whole disk.</summary>
    public static bool IsDisk(string path) => path.StartsWith(DiskPath, StringComparison.OrdinalIgnoreCase);

    /// <summary>The path of a disk, by its number.</summary>
    public static string PathOf(int number) => FormattableString.Invariant($"{DiskPath}{number}");

    /// <summary>Finds what a name means now.</summary>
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
                $"There is no disk {name} on this machine now. Check that it is connected, and its id: "
                + "\"scoutfs disks\" shows those that are there.")
            : DeviceOpenResult.Failed(FsError.Invalid, $"{name} means several disks. {SeveralText(numbers)}");
    }

    /// <summary>Asks all disks of this machine.</summary>
    /// <param name="read">What: <see cref="DiskProperties.Read"/> or less.</param>
    public IReadOnlyList<DiskProperties> ReadDisks(Func<IDiskIoctls, DiskProperties> read)
    {
        var disks = new List<DiskProperties>();
        foreach (string path in windows.FindDisks())
        {
            using var disk = windows.TryOpen(path);
            if (disk is not null && read(disk) is { Number: not null } facts)
                disks.Add(facts);
        }

        return disks;
    }

    /// <summary>Refuses a disk before it is opened.</summary>
    /// <param name="name">As the user has named it.</param>
    /// <param name="path">Its path.</param>
    /// <param name="options">What it is to be opened for.</param>
    public DeviceOpenResult? Check(string name, string path, DeviceOpenOptions options)
    {
        if (!IsChecked(name, options))
            return null;

        // What cannot be opened here is told by the attempt to open it in earnest.
        using var disk = windows.TryOpen(path);
        return disk is null ? null : Check(name, disk, options);
    }

    /// <summary>Refuses a disk that is open.</summary>
    public DeviceOpenResult? Check(string name, IDiskIoctls disk, DeviceOpenOptions options)
    {
        if (!IsChecked(name, options))
            return null;
        bool isId = DiskId.IsId(name);
        var facts = options.Access == DeviceAccess.Read ? DiskProperties.ReadIdentity(disk) : DiskProperties.Read(disk);

        // Numbers go from one disk to another when disks come and go.
        if (isId && !HasId(facts, name))
        {
            return DeviceOpenResult.Failed(
                FsError.DeviceNotFound, $"The disk {name} went away while it was being opened. Try again.");
        }

        if (facts.Number is not { } number || options.Access == DeviceAccess.Read)
            return null;
        return DiskRules.FindFault(
            isId ? FormattableString.Invariant($"{name} (disk {number})") : name, facts, windows);
    }

    /// <summary>Why several disks with one id cannot be told apart, and what to do.</summary>
    public static string SeveralText(IReadOnlyList<int> numbers) =>
        $"Disks {string.Join(" and ", numbers)} have the same id. If they are paths to one disk, let MPIO make one of "
        + "them (\"Install-WindowsFeature Multipath-IO\", then \"mpiocpl\"). If one is a copy of another virtual disk, "
        + "remove it, or give it an id of its own.";

    /// <summary>Whoever only reads may read anything, but the right disk.</summary>
    private static bool IsChecked(string name, DeviceOpenOptions options) =>
        options.Access != DeviceAccess.Read || DiskId.IsId(name);

    private static bool HasId(DiskProperties disk, string id) => disk.Ids.Any(own => DiskId.AreSame(own, id));
}
