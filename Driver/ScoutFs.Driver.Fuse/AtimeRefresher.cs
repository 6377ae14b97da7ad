using System;
using System.Collections.Generic;
using System.Threading.Tasks;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Fuse;

/// <summary>Keeps times of access from growing old where the kernel answers all reads from its cache.</summary>
/// <remarks>
/// The kernel tells of no read that it can answer by itself. A file that is read every day would look unused, and
/// whoever releases what nobody reads would release just that. So now and then the kernel has to drop what it has
/// cached of files whose time the next read would move, and asks us for it again.
/// </remarks>
/// <param name="fs">The filesystem.</param>
/// <param name="files">Opens files of the mount.</param>
internal sealed class AtimeRefresher(FileSystem fs, SelfMountFiles files)
{
    // Nobody waits for this: what others want goes first.
    private const int BatchInodes = 256;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    private readonly TaskCompletionSource _end = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Looks again and again until the end.</summary>
    /// <param name="interval">Time between two looks.</param>
    public async Task WatchAsync(TimeSpan interval)
    {
        while (await PauseAsync(interval))
            await PollAsync();
    }

    /// <summary>The kernel has ended the connection.</summary>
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

    // False: it is over.
    private async Task<bool> PauseAsync(TimeSpan time) =>
        await Task.WhenAny(_end.Task, Task.Delay(time)) != _end.Task;
}
