using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Recalling;

/// <summary>Has <see cref="RecallServer"/> recall data that must be online all at once.</summary>
internal static class WholeRecall
{
    /// <summary>The errno for data that is lost or unreadable.</summary>
    public const int Eio = 5;

    /// <summary>The errno for data that does not fit on the volume.</summary>
    public const int Enospc = 28;

    private const ulong BlockBytes = 4096;

    // On a full volume, the start of a file is released again to make space for its end.
    private const int MaxAttempts = 3;

    /// <summary>Recalls a file from its start up to an offset or EOF.</summary>
    /// <returns>0, or the Linux errno that says why the data is not online.</returns>
    public static async Task<int> RunAsync(
        IArchiveVolume volume, IRecallRequests requests, ulong ino, ulong end, CancellationToken cancellationToken)
    {
        try
        {
            for (int attempts = 0; ; attempts++)
            {
                if (await volume.PeekAsync([ino], cancellationToken) is not [{ Inode: var inode }])
                    return Eio;
                ulong length = Math.Min(end, inode.Size);
                if (length == 0 || inode.OfflineBlocks == 0)
                    return 0;
                var extents = await volume.ListExtentsAsync(ino, 0, length, cancellationToken);
                if (!extents.Any(extent => extent.IsOffline && extent.Offset < length))
                    return 0;
                double bytes = extents.Sum(extent => (double)Math.Min(extent.End, length) - extent.Offset);
                if (attempts == MaxAttempts
                    || bytes / BlockBytes > (await volume.GetSpaceAsync(cancellationToken)).TotalBlocks)
                    return Enospc;
                if (await requests.RecallAsync(ino, 0, length, cancellationToken) is not 0 and var errno)
                    return errno;
            }
        }
        catch (VolumeCallException exception) when (VolumeCallException.IsOfInode(exception))
        {
            return Eio;
        }
    }
}
