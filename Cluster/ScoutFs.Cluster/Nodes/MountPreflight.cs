using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Identity;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Offline;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Nodes;

/// <summary>Checks that a node performs before it mounts.</summary>
internal static class MountPreflight
{
    /// <summary>Validates the options, reads both superblocks, and checks that the devices are a pair.</summary>
    /// <returns>None and the superblock; or the error and an error message.</returns>
    public static async ValueTask<(FsError Error, SuperBlock Super, string Message)> ReadAsync(
        IBlockDevice meta,
        IBlockDevice data,
        MountOptions options,
        bool acceptsOlderDisk,
        CancellationToken cancellationToken)
    {
        if (options.Validate() is { } fault)
            return (FsError.Invalid, default, fault);
        try
        {
            var super = await OfflineVolume.ReadSupersAsync(
                meta, data, AlignedBuffer.Create(FormatConstants.SmallBlockBytes), cancellationToken);
            var stamps = new PairStamps(meta, data, super.Header.Fsid);
            string mismatch = acceptsOlderDisk ? "" : await stamps.FindMismatchAsync();
            return (mismatch.Length == 0 ? FsError.None : FsError.Invalid, super, mismatch);
        }
        catch (VolumeException exception)
        {
            return (exception.Error, default, exception.Message);
        }
    }

    /// <summary>The error and the message for a mount that failed to start.</summary>
    /// <param name="name">Name of the metadata device.</param>
    /// <param name="error">The failure as the mount saw it.</param>
    /// <param name="damage">Corruption that the node's leader found, which takes precedence; may be empty.</param>
    /// <param name="detail">Further sentences; may be empty.</param>
    public static (FsError Error, string Message) DescribeFailure(
        string name, FsError error, string damage, string detail) => damage.Length > 0
        ? (FsError.Corrupt, $"The volume on {name} cannot be mounted. {damage}")
        : (error, $"The volume on {name} cannot be mounted: {FsErrorTable.TextOf(error)}. {detail}".TrimEnd()
            + (error == FsError.Corrupt ? " Run \"scoutfs check\" to find the block, and \"scoutfs repair\"." : ""));
}
