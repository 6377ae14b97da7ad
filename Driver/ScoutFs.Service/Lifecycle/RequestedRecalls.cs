using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Lifecycle;

/// <summary>Recalls that were requested before any application needs the data. Thread-safe.</summary>
/// <remarks>Each recall acts as a reader without a process that waits for one offline block after another. It occupies
/// no thread while it waits.</remarks>
/// <param name="calls">Keeps the volume mounted while a recall runs, and cancels the recall at unmount.</param>
internal sealed class RequestedRecalls(InFlightAdminCalls calls)
{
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
            return await fs.RecallAsync(range.Ino, range.Offset, range.End, calls.Ending);
        }
        finally
        {
            lock (_mutex)
                _ = _running.Remove(range);
            calls.End();
        }
    }
}
