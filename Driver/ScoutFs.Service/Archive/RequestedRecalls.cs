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

namespace ScoutFs.Service.Archive;

/// <summary>Recalls that were requested before any application needs the data. Thread-safe.</summary>
/// <remarks>Each recall acts as a reader without a process that waits for one offline block after another. It occupies
/// no thread while it waits.</remarks>
/// <param name="calls">Keeps the volume mounted while a recall runs, and cancels the recall at unmount.</param>
internal sealed class RequestedRecalls(InFlightAdminCalls calls)
{
    private const ulong BlockBytes = FormatConstants.SmallBlockBytes;
    private const int MaxExtents = 256;

    private readonly Lock _mutex = new();

    // Guarded by _mutex.
    private readonly Dictionary<(ulong Ino, ulong Offset, ulong End), Task<FsError>> _running = [];

    /// <summary>Starts a recall of a range, or joins the one in progress for the same range.</summary>
    /// <param name="fs">The volume.</param>
    /// <param name="ino">The file.</param>
    /// <param name="offset">First byte.</param>
    /// <param name="end">End offset, exclusive.</param>
    /// <returns>None once the whole range is online; otherwise the error that ended the wait.</returns>
    public Task<FsError> RequestAsync(FileSystem fs, ulong ino, ulong offset, ulong end)
    {
        var range = (ino, offset, end);
        lock (_mutex)
        {
            if (_running.TryGetValue(range, out var running))
                return running;
            if (!calls.TryBegin())
                return Task.FromResult(FsError.Cancelled);
            running = Task.Run(() => RunAsync(fs, range));
            _running.Add(range, running);
            return running;
        }
    }

    private async Task<FsError> RunAsync(FileSystem fs, (ulong Ino, ulong Offset, ulong End) range)
    {
        try
        {
            return await RecallAsync(fs, range.Ino, range.Offset, range.End, calls.Ending);
        }
        finally
        {
            lock (_mutex)
                _ = _running.Remove(range);
            calls.End();
        }
    }

    private static async Task<FsError> RecallAsync(
        FileSystem fs, ulong ino, ulong offset, ulong end, CancellationToken cancellationToken)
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

    // Returns the first offline extent, or an empty extent if there is none.
    private static async Task<(FsError Error, DataExtent Extent)> FindOfflineAsync(
        FileSystem fs, ulong ino, ulong offset, ulong end, CancellationToken cancellationToken)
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
