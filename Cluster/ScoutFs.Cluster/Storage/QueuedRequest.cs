using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Storage;

/// <summary>Holds a failed read or write until the device is reachable again, as multipath does with
/// <c>queue_if_no_path</c>. An outage then blocks calls instead of failing them, however the host is configured.
/// </summary>
/// <remarks>A flush is never repeated, because its failure may have lost earlier writes.</remarks>
internal static class QueuedRequest
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>Repeats a request that has failed with <see cref="FsError.Io"/>.</summary>
    /// <param name="device">The device.</param>
    /// <param name="submit">Submits the request again.</param>
    /// <param name="isIsolated">Returns whether the node may no longer use the device.</param>
    /// <param name="time">Clock.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>The request's result. It is Io only if the superblock was readable before and after the failure, which
    /// is then one of these blocks and not of the paths.</returns>
    public static async ValueTask<FsError> RetryAsync(
        IBlockDevice device,
        Func<ValueTask<FsError>> submit,
        Func<bool> isIsolated,
        TimeProvider time,
        CancellationToken cancellationToken)
    {
        var block = AlignedBuffer.Create(FormatConstants.SmallBlockBytes);
        bool wasReachable = false;
        while (!isIsolated())
        {
            var error = await SmallBlocks.ReadAsync(device, FormatConstants.SuperBlkno, block, CancellationToken.None);
            if (error == FsError.Io)
            {
                wasReachable = false;
                if (!await time.DelayAsync(RetryInterval, cancellationToken))
                    return FsError.Cancelled;
                continue;
            }

            if (error != FsError.None || wasReachable)
                return error == FsError.Isolated ? error : FsError.Io;
            if (isIsolated())
                break;
            error = await submit();
            if (error != FsError.Io)
                return error;
            wasReachable = true;
        }

        return FsError.Isolated;
    }
}
