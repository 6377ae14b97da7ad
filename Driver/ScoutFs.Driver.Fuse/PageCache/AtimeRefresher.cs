using System;
using System.Collections.Generic;
using System.Threading.Tasks;
using ScoutFs.Platform.Threading;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Fuse.PageCache;

/// <summary>Keeps atime current for files whose reads are all served from the page cache.</summary>
/// <remarks>
/// The kernel does not report cache hits. A file that is read every day would look unused, and a policy that releases
/// cold files would pick it. This class therefore periodically drops the cached pages of files whose next read would
/// update atime, so that the read reaches the daemon.
/// </remarks>
/// <param name="fs">The filesystem.</param>
/// <param name="files">Opens files of the mount.</param>
internal sealed class AtimeRefresher(FileSystem fs, SelfMountFiles files)
{
    // This is background work: small batches with pauses give other requests priority.
    private const int BatchInodes = 256;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    private readonly TaskCompletionSource _end = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Scans periodically until the connection ends.</summary>
    /// <param name="interval">Time between scans.</param>
    public async Task WatchAsync(TimeSpan interval)
    {
        while (await PauseAsync(interval))
            await PollAsync();
    }

    /// <summary>Stops scanning; called when the kernel has closed the connection.</summary>
    public void End() => _end.TrySetResult();

    private async Task PollAsync()
    {
        var due = new List<ulong>();
        ulong[] inos = fs.ListOpen();
        for (int i = 0; i < inos.Length; i++)
        {
            var (error, item) = await fs.GetAttributesAsync(inos[i], default);
            if (error == FsError.None && fs.WouldMoveAccessTime(item))
                due.Add(inos[i]);
            if (i % BatchInodes != BatchInodes - 1 && i != inos.Length - 1)
                continue;
            if (due.Count > 0)
                await files.DropCachedAsync([.. due]);
            due.Clear();
            if (!await PauseAsync(Pause))
                return;
        }
    }

    // Returns false once scanning has been stopped.
    private async Task<bool> PauseAsync(TimeSpan time) =>
        !await _end.Task.EndsWithinAsync(time);
}
