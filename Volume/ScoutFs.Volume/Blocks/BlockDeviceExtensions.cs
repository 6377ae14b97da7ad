using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Blocks;

/// <summary>Operations that are the same for every <see cref="IBlockDevice"/>.</summary>
public static class BlockDeviceExtensions
{
    /// <summary>Like <see cref="IBlockDevice.FlushAsync"/>, but only for the writes that were made through this
    /// instance.</summary>
    public static ValueTask<FsError> FlushOwnWritesAsync(
        this IBlockDevice device, CancellationToken cancellationToken) =>
        device.IsWriteThrough ? new(FsError.None) : device.FlushAsync(cancellationToken);
}
