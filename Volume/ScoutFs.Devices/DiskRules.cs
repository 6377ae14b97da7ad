using System;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.InteropServices;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Devices;

/// <summary>Which disks of Windows may be written to: those that Windows itself leaves alone.</summary>
/// <remarks>
/// Windows writes to disks that are online whenever it likes: volumes, partition tables, signatures. And it refuses
/// writes into the volumes that it has mounted, which would show only in the middle of a commit.
/// </remarks>
internal static class DiskRules
{
    /// <summary>The setting that opens disks under any SAN policy.</summary>
    public const string AnyPolicyVariable = "SCOUTFS_ANY_SAN_POLICY";

    /// <summary>Why a disk without partitions must not be online.</summary>
    public const string OnlineRisk = "Windows treats an online disk without partitions as uninitialized, and Disk "
        + "Management or a provisioning script can then overwrite the volume.";

    private const int OnlineAll = 1;

    /// <summary>The PowerShell command that takes a disk offline.</summary>
    public static string OfflineCommand(int number) =>
        FormattableString.Invariant($"Set-Disk -Number {number} -IsOffline $true");

    /// <summary>Finds the first reason not to write to a disk.</summary>
    /// <param name="disk">What to call it.</param>
    /// <param name="facts">What it says of itself; its number is known.</param>
    /// <param name="windows">The machine.</param>
    /// <returns>Null, or a refusal that names the command that mends it.</returns>
    public static DeviceOpenResult? FindFault(string disk, DiskProperties facts, IWindowsDisks windows)
    {
        if (facts.SectorBytes is { } sectorBytes and > RawBlockDevice.Alignment)
            return RawBlockDevice.SectorsTooLarge(disk, sectorBytes);
        var volumes = DiskVolumes.Find(windows, facts.Number!.Value);
        if (volumes.Contains(windows.WindowsDrive, StringComparer.OrdinalIgnoreCase))
        {
            return DeviceOpenResult.Failed(
                FsError.DeviceBusy, $"{disk} is the disk that Windows runs from. Name another disk.");
        }

        return FindForeignWriter(disk, facts, volumes)
            ?? FindProtection(disk, facts)
            ?? FindPolicyFault(disk, windows.SanPolicy);
    }

    private static DeviceOpenResult? FindForeignWriter(
        string disk, DiskProperties facts, IReadOnlyList<string> volumes)
    {
        string names = string.Join(", ", volumes.Select(volume => volume.TrimEnd('\\')));
        string takeOffline = $"take the disk offline: \"{OfflineCommand(facts.Number!.Value)}\".";
        if (facts.IsOffline != true && facts.PartitionCount > 0)
        {
            string what = facts.PartitionCount == 1 ? "a partition" : $"{facts.PartitionCount} partitions";
            string which = volumes.Count > 0 ? $" ({names})" : "";
            return DeviceOpenResult.Failed(
                FsError.DeviceBusy,
                $"{disk} is online and has {what}{which}, where Windows may write at any time. If nobody needs what is "
                + $"there, {takeOffline}");
        }

        if (volumes.Count > 0)
        {
            // Only a volume that has a place somewhere can be dismounted by it.
            string? place = volumes.FirstOrDefault(volume => !volume.StartsWith(@"\\", StringComparison.Ordinal));
            string mend = place is null ? takeOffline : $"dismount it: \"mountvol {place} /P\".";
            return DeviceOpenResult.Failed(
                FsError.DeviceBusy,
                $"{disk} has a volume that Windows has mounted: {names}. If nobody needs what is there, {mend}");
        }

        if (facts.IsOffline != true && facts.Failure != 0)
        {
            string why = Marshal.GetPInvokeErrorMessage(facts.Failure).Trim().TrimEnd('.');
            return DeviceOpenResult.Failed(
                FsError.Io,
                $"Windows cannot tell whether {disk} is offline or has partitions ({why}). Check the disk and its "
                + $"cables; if it is well, {takeOffline}");
        }

        if (facts.IsOffline != false)
            return null;
        string makeWritable = facts.IsReadOnly == true
            ? FormattableString.Invariant($"; Set-Disk -Number {facts.Number} -IsReadOnly $false")
            : "";
        return DeviceOpenResult.Failed(
            FsError.DeviceBusy,
            $"{disk} is online. {OnlineRisk} Take it offline, in PowerShell as administrator: "
            + $"\"{OfflineCommand(facts.Number.Value)}{makeWritable}\".");
    }

    private static DeviceOpenResult? FindProtection(string disk, DiskProperties facts) => facts.IsReadOnly != true
        ? null
        : DeviceOpenResult.Failed(
            FsError.ReadOnly,
            $"{disk} is read-only: Windows lets nobody write to it. This makes it writable: "
            + FormattableString.Invariant($"\"Set-Disk -Number {facts.Number} -IsReadOnly $false\"."));

    private static DeviceOpenResult? FindPolicyFault(string disk, int? policy) => policy != OnlineAll
        ? null
        : DeviceOpenResult.Failed(
            FsError.NotPermitted,
            $"{disk} is not opened for writing, because the SAN policy of this machine is OnlineAll: Windows takes "
            + "every new disk online, also those that it shares with other machines. This changes it: "
            + $"\"Set-StorageSetting -NewDiskPolicy OfflineShared\". With {AnyPolicyVariable}=1 in the environment the "
            + "disk is opened all the same.");
}
