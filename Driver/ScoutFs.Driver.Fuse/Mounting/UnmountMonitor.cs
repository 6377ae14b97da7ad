using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.Fuse.Protocol;
using ScoutFs.Driver.Fuse.Transport;

namespace ScoutFs.Driver.Fuse.Mounting;

/// <summary>Breaks the deadlock between an unmount and page invalidation (see docs/internals/fuse.md).</summary>
/// <remarks>An unmount waits for the notifications in flight and blocks new ones. A notification may wait for a page
/// under readahead, whose READ waits for a recall or for a lock that only a new notification can release. No
/// application has a file open at that point, so the READs can fail.</remarks>
internal static class UnmountMonitor
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    /// <summary>Watches until the connection has ended.</summary>
    public static async Task RunAsync(FuseNotifier notifier, FuseMountPoint point, FuseConnection connection)
    {
        using var timer = new PeriodicTimer(Interval);
        while (await timer.WaitForNextTickAsync() && !connection.Completion.IsCompleted)
        {
            if (notifier.IsBusy)
                await notifier.ProbeAsync(Interval, OnBlocked);
        }

        // A probe can also sleep on a host that is short of memory.
        void OnBlocked()
        {
            if (!point.IsAttached)
                connection.InterruptReads();
        }
    }
}
