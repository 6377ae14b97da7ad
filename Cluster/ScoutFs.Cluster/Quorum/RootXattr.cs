using System.Text;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline;
using ScoutFs.Volume.Offline.Read;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Quorum;

/// <summary>Reads xattrs of the root directory, where a volume stores what nodes need before they mount.</summary>
public static class RootXattr
{
    private const long CacheBytes = 4L << 20;
    private const int MaxAttempts = 20;

    /// <summary>Reads one as last committed, without a lock. Other nodes may have the volume mounted.</summary>
    /// <returns>Null if it does not exist.</returns>
    /// <exception cref="VolumeException">The volume cannot be read.</exception>
    public static async ValueTask<byte[]?> ReadAsync(
        IBlockDevice meta, string name, CancellationToken cancellationToken)
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                return await ReadOnceAsync(meta, name, cancellationToken);
            }
            catch (VolumeException exception)
                when (exception.Error is FsError.Stale or FsError.Corrupt && attempt < MaxAttempts)
            {
                // A busy leader reuses the blocks that are being read.
            }
        }
    }

    private static async ValueTask<byte[]?> ReadOnceAsync(
        IBlockDevice meta, string name, CancellationToken cancellationToken)
    {
        using var volume = await OfflineVolume.OpenAsync(meta, data: null, CacheBytes, cancellationToken);
        using var reader = new VolumeReader(volume);
        return await reader.FindXattrAsync(FormatConstants.RootIno, Encoding.ASCII.GetBytes(name), cancellationToken);
    }
}
