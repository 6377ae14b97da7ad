using System;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.InteropServices;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Devices;

/// <summary>Decides which Windows disks may be written: only those that Windows itself does not write to.</summary>
/// <remarks>
/// Windows may write volumes, partition tables and signatures to an online disk at any time. It also rejects writes
/// into mounted volumes, which would surface only in the middle of a commit.
/// </remarks>
internal static class DiskRules
{
    /// <summary>The environment variable that allows opening disks under any SAN policy.</summary>
    public const string AnyPolicyVariable = "SCOUTFS_ANY_SAN_POLICY";

    /// <summary>Why a disk without partitions must not be online.</summary>
    public const string OnlineRisk = "Windows treats an online disk without partitions as uninitialized, and Disk "
        + "Management or a provisioning script can then overwrite the volume.";

    private const int OnlineAll = 1;

    /// <summary>The PowerShell command that takes a disk offline.</summary>
    public static string OfflineCommand(int number) =>
        FormattableString.Invariant($"Set-Disk -Number {number} -IsOffline $true");

    /// <summary>Finds the first reason not to write to a disk.</summary>
    /// <param name="disk">Name of the disk, for messages.</param>
    /// <param name="props">Its properties, which must include its number.</param>
    /// <param name="windows">This host.</param>
    /// <returns>Null, or an error that names the command that fixes the problem.</returns>
    public static DeviceOpenResult? FindFault(string disk, DiskProperties props, IWindowsDisks windows)
    {
        if (props.SectorBytes is { } sectorBytes and > RawBlockDevice.Alignment)
            return RawBlockDevice.SectorsTooLarge(disk, sectorBytes);
        var volumes = DiskVolumes.Find(windows, props.Number!.Value);
        if (volumes.Contains(windows.WindowsDrive, StringComparer.OrdinalIgnoreCase))
        {
            return DeviceOpenResult.Failed(
                FsError.DeviceBusy, $"{disk} is the disk that Windows runs from. Specify another disk.");
        }

        return FindForeignWriter(disk, props, volumes)
            ?? FindProtection(disk, props)
            ?? FindPolicyFault(disk, windows.SanPolicy);
    }

    private static DeviceOpenResult? FindForeignWriter(
        string disk, DiskProperties props, IReadOnlyList<string> volumes)
    {
        string names = string.Join(", ", volumes.Select(volume => volume.TrimEnd('\\')));
        string takeOffline = $"take the disk offline: \"{OfflineCommand(props.Number!.Value)}\".";
        if (props.IsOffline != true && props.PartitionCount > 0)
        {
            string what = props.PartitionCount == 1 ? "a partition" : $"{props.PartitionCount} partitions";
            string which = volumes.Count > 0 ? $" ({names})" : "";
            return DeviceOpenResult.Failed(
                FsError.DeviceBusy,
                $"{disk} is online and has {what}{which}, where Windows may write at any time. If its data is no "
                + $"longer needed, {takeOffline}");
        }

        if (volumes.Count > 0)
        {
            // mountvol can dismount a volume only by its mount point.
            string? place = volumes.FirstOrDefault(volume => !volume.StartsWith(@"\\", StringComparison.Ordinal));
            string fix = place is null ? takeOffline : $"dismount it: \"mountvol {place} /P\".";
            return DeviceOpenResult.Failed(
                FsError.DeviceBusy,
                $"{disk} has a volume that Windows has mounted: {names}. If its data is no longer needed, {fix}");
        }

        if (props.IsOffline != true && props.Failure != 0)
        {
            string why = Marshal.GetPInvokeErrorMessage(props.Failure).Trim().TrimEnd('.');
            return DeviceOpenResult.Failed(
                FsError.Io,
                $"Windows cannot tell whether {disk} is offline or has partitions ({why}). Check the disk and its "
                + $"cables; if it is healthy, {takeOffline}");
        }

        if (props.IsOffline != false)
            return null;
        string makeWritable = props.IsReadOnly == true
            ? FormattableString.Invariant($"; Set-Disk -Number {props.Number} -IsReadOnly $false")
            : "";
        return DeviceOpenResult.Failed(
            FsError.DeviceBusy,
            $"{disk} is online. {OnlineRisk} Take it offline, in PowerShell as administrator: "
            + $"\"{OfflineCommand(props.Number.Value)}{makeWritable}\".");
    }

    private static DeviceOpenResult? FindProtection(string disk, DiskProperties props) => props.IsReadOnly != true
        ? null
        : DeviceOpenResult.Failed(
            FsError.ReadOnly,
            $"{disk} is read-only. Make it writable: "
            + FormattableString.Invariant($"\"Set-Disk -Number {props.Number} -IsReadOnly $false\"."));

    private static DeviceOpenResult? FindPolicyFault(string disk, int? policy) => policy != OnlineAll
        ? null
        : DeviceOpenResult.Failed(
            FsError.NotPermitted,
            $"Cannot open {disk} for writing, because the SAN policy of this host is OnlineAll: Windows brings every "
            + "new disk online, including disks shared with other hosts. Change the policy with "
            + $"\"Set-StorageSetting -NewDiskPolicy OfflineShared\", or set {AnyPolicyVariable}=1 in the environment "
            + "to open the disk anyway.");
}
