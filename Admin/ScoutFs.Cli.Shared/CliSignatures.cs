using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Devices;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Shared;

/// <summary>Detects existing signatures on a device before a command overwrites it.</summary>
internal static class CliSignatures
{
    /// <summary>How to erase partition tables and other filesystems on this operating system.</summary>
    public static string EraseAdvice => OperatingSystem.IsWindows()
        ? "bring the disk online, run \"Clear-Disk -Number N -RemoveData -RemoveOEM\", and take it offline again"
        : "run \"wipefs -a\"";

    /// <summary>Probes a device for known signatures.</summary>
    /// <exception cref="VolumeException">It cannot be read.</exception>
    public static async Task<IReadOnlyList<DeviceSignature>> FindAsync(
        IBlockDevice device, CancellationToken cancellationToken)
    {
        var probed = await DeviceProbe.FindAsync(device, cancellationToken);
        return probed.Error == FsError.None
            ? probed.Found
            : throw new VolumeException(
                probed.Error,
                $"Cannot read {device.Name} to check for existing data: {FsErrorTable.TextOf(probed.Error)}.");
    }

    /// <summary>True for the signature of a scoutfs metadata or data device.</summary>
    public static bool IsScoutFs(DeviceSignature signature) =>
        signature.Name.StartsWith("scoutfs ", System.StringComparison.Ordinal);

    /// <summary>Formats signatures for a message.</summary>
    public static string TextOf(IEnumerable<DeviceSignature> found) =>
        string.Join(", ", found.Select(signature => string.Create(
            CultureInfo.InvariantCulture, $"{signature.Name} at byte {signature.OffsetBytes}")));
}
