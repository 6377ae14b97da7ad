using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Offline;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Offline.Files;

/// <summary>The commit that a command reads. File data has no checksums, and any later commit may reuse its blocks.
/// </summary>
/// <param name="Meta">The metadata device.</param>
/// <param name="Crc">The checksum of its super block; 0: that is invalid; null: a read error hides it.</param>
internal sealed record VolumeCommit(IBlockDevice Meta, uint? Crc)
{
    /// <summary>Reads the last commit.</summary>
    public static async Task<VolumeCommit> ReadAsync(IBlockDevice meta, CancellationToken cancellationToken)
    {
        using var pool = new BlockPool(1);
        var block = pool.TryRent()!;
        try
        {
            var super = await OfflineVolume.ReadSuperAsync(meta, isMeta: true, block.Memory, cancellationToken);
            return new(meta, super.Header.Crc.Value);
        }
        catch (VolumeException exception)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return new(meta, exception.Error == FsError.Io ? null : 0);
        }
        finally
        {
            pool.Return(block);
        }
    }

    /// <summary>Call this after reading file data.</summary>
    /// <exception cref="VolumeException">The volume has committed since.</exception>
    public async Task RequireCurrentAsync(CancellationToken cancellationToken)
    {
        // A salvage from a failing disk must not be discarded.
        if (Crc is not null && (await ReadAsync(Meta, cancellationToken)).Crc is { } now && now != Crc)
        {
            throw new VolumeException(
                FsError.Stale,
                $"The volume on {Meta.Name} changed during the command, so the data that was read may be wrong. "
                + "Unmount it on all nodes and repeat the command, or read a snapshot of its devices.");
        }
    }
}
