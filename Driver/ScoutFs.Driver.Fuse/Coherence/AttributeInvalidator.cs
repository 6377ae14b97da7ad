using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.Fuse.Dentries;
using ScoutFs.Driver.Fuse.Protocol;
using ScoutFs.Driver.Fuse.Threads;
using ScoutFs.Platform.Threading;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Fuse.Coherence;

/// <summary>Invalidates the kernel's cached attributes, ACLs and directory listings before another node can change
/// them.</summary>
/// <remarks>
/// <para>The kernel discards replies that were in flight when their inode was invalidated. An inode that the kernel
/// does not know yet can be invalidated only after the reply has arrived, so the notification is repeated until the
/// kernel knows the inode or has forgotten it.</para>
/// <para>A notification blocks only on an inode that the kernel is evicting. Eviction can wait for page reads, which
/// need the very lock that is being released. No process can see such an inode, so after one second it counts as
/// invalidated. Thread-safe.</para>
/// </remarks>
/// <param name="fs">The filesystem.</param>
/// <param name="notifier">Sends notifications to the kernel.</param>
/// <param name="pages">Pages of mapped files.</param>
/// <param name="names">Directory entries that the kernel has cached.</param>
/// <param name="leases">Directory entries that the kernel may use without a request.</param>
/// <param name="listings">Directories whose listings the kernel may have cached.</param>
internal sealed class AttributeInvalidator(
    FileSystem fs,
    FuseNotifier notifier,
    PageCacheCoherence pages,
    KernelNames names,
    DentryLeases leases,
    DirectoryListings listings)
    : IInodeCaches
{
    private const int TimeoutMs = 1000;

    private readonly BlockingThreads _threads = new();

    /// <inheritdoc/>
    public async Task InvalidateAsync(ulong[] inos)
    {
        if (inos.Length == 0)
            return;
        pages.Sizes.MarkStale(inos);
        leases.OnLockLost(inos);

        // Before a lock is released, its pages have already been dropped.
        if (fs.IsIsolated)
            _ = pages.FlushAndDropAsync(inos);
        else if (fs.IsSuspended)
            _ = pages.DropWhileSuspendedAsync(inos);

        // If one worker blocks, another continues with the remaining inodes.
        int next = -1;
        var workers = new List<Task>();
        Task ended;
        do
        {
            workers.Add(_threads.RunAsync(() => Forget(inos, ref next)));
            ended = Task.WhenAll(workers);
        }
        while (!await ended.EndsWithinAsync(TimeoutMs) && Volatile.Read(ref next) < inos.Length - 1);
    }

    /// <inheritdoc/>
    public async Task EvictAsync(ulong[] inos, CancellationToken cancellationToken)
    {
        // A temporary file may have been linked since, and its entries are valid.
        var unlinked = new List<ulong>();
        foreach (ulong ino in Array.FindAll(inos, names.Contains))
        {
            var (error, item) = await fs.GetAttributesAsync(ino, cancellationToken);
            if (error == FsError.None && item.Nlink == 0U)
                unlinked.Add(ino);
        }

        if (unlinked.Count > 0)
            await notifier.DropEntriesAsync(TakeEntries(unlinked)).WaitAsync(cancellationToken);
    }

    // Lazy: a name that a lookup has since bound to another inode must not be invalidated.
    private IEnumerable<(ulong Directory, byte[] Name)> TakeEntries(List<ulong> inos)
    {
        foreach (ulong ino in inos)
        {
            while (names.Take(ino) is { } entry)
                yield return entry;
        }
    }

    private bool Forget(ulong[] inos, ref int next)
    {
        for (int i; (i = Interlocked.Increment(ref next)) < inos.Length;)
            Forget(inos[i]);
        return true;
    }

    private void Forget(ulong ino)
    {
        if (listings.OnExposed(ino) && notifier.DropListing(ino))
            return;

        // Spin while the kernel processes the reply that introduces the inode, or we process its FORGET.
        var pause = default(SpinWait);
        long start = Environment.TickCount64;
        while (!notifier.DropAttributes(ino) && fs.IsInUse(ino) && Environment.TickCount64 - start < TimeoutMs)
            pause.SpinOnce();
    }
}
