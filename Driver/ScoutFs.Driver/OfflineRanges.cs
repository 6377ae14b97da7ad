using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver;

/// <summary>Finds and recalls the offline data in a byte range of a file.</summary>
public static class OfflineRanges
{
    private const ulong BlockBytes = FormatConstants.SmallBlockBytes;
    private const int MaxExtents = 256;

    /// <summary>Waits as a reader for one offline block after another, so that archive agents stage them.</summary>
    /// <returns>None once each has been online; otherwise the error that ended the wait.</returns>
    public static async Task<FsError> RecallAsync(
        this FileSystem fs, ulong ino, ulong offset, ulong end, CancellationToken cancellationToken)
    {
        var (error, _) = await fs.OpenForAgentAsync(ino, cancellationToken);
        if (error != FsError.None)
            return error;
        try
        {
            var block = AlignedBuffer.Create((int)BlockBytes);
            while (true)
            {
                (error, var offline) = await FindOfflineAsync(fs, ino, offset, end, cancellationToken);
                if (error != FsError.None || offline.Count == 0)
                    return error;
                offset = Math.Max(offset, offline.Start * BlockBytes);
                (error, int read) = await fs.ReadStagedAsync(ino, offset, block, cancellationToken);

                // Offline blocks past EOF hold no file data.
                if (error != FsError.None || read == 0)
                    return error;
            }
        }
        finally
        {
            fs.CloseForAgent(ino, hasNoLinks: false);
        }
    }

    /// <summary>Returns the first offline extent, or an empty extent if there is none.</summary>
    public static async Task<(FsError Error, DataExtent Extent)> FindOfflineAsync(
        this FileSystem fs, ulong ino, ulong offset, ulong end, CancellationToken cancellationToken)
    {
        var extents = new List<DataExtent>();
        bool isLast = false;
        while (offset < end && !isLast)
        {
            (var error, isLast) = await fs.ListExtentsAsync(
                ino, offset, end - offset, extents, MaxExtents, cancellationToken);
            if (error != FsError.None || extents.Count == 0)
                return (error, default);
            var offline = extents.FirstOrDefault(static extent => extent.IsOffline);
            if (offline.Count > 0)
                return (FsError.None, offline);
            offset = extents[^1].End * BlockBytes;
        }

        return (FsError.None, default);
    }
}
