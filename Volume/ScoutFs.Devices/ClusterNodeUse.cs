using System.Linq;
using ScoutFs.Volume.Blocks;

namespace ScoutFs.Devices;

/// <summary>Finds devices that a cluster node on this host has open. An exclusive open does not, because such nodes
/// share their devices. Each result is an error message, or null.</summary>
public static class ClusterNodeUse
{
    /// <summary>For commands that overwrite a volume although it is marked as mounted.</summary>
    public static string? Find(params IBlockDevice?[] devices) =>
        devices.FirstOrDefault(static device => device is RawBlockDevice { HasSharedWriter: true }) is { } used
            ? $"{used.Name} is in use: a cluster node on this host has it open. Nothing was changed. Check the path, "
                + "or unmount that volume first; \"scoutfs status\" lists the mounts."
            : null;

    /// <summary>For commands that rely on the mounts that the metadata records. Those miss a node if the metadata is a
    /// copy, and are ignored if the volume is declared to be one.</summary>
    public static string? FindUnrecorded(IBlockDevice meta, IBlockDevice data, bool isDeclaredCopy) =>
        isDeclaredCopy ? Find(meta, data)
        : Find(data) is { } use && Find(meta) is null ? use
        : null;
}
