using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Fuse;

/// <summary>Has the kernel forget attributes and ACLs of inodes before another node can change them.</summary>
/// <remarks>
/// <para>The kernel drops answers that were on their way when it was told of an inode. Of an inode that it does not
/// know yet it can be told only once its answer has arrived: then it is told again, until it knows the inode, or has
/// forgotten it for good.</para>
/// <para>Telling waits for nothing but an inode that the kernel is just giving up. That may take until pages of it were
/// read, for which we need the very lock that is to go. Nobody can see such an inode any more, so after a second it
/// counts as forgotten. Any thread.</para>
/// </remarks>
/// <param name="fs">The filesystem.</param>
/// <param name="notifier">Way to the kernel.</param>
/// <param name="pages">Pages of mapped files.</param>
/// <param name="names">Directory entries that the kernel has cached.</param>
internal sealed class AttributeInvalidator(FileSystem fs, FuseNotifier notifier, PageCacheCoherence pages, KernelNames names)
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

        // Otherwise they have gone before.
        if (fs.IsIsolated)
            _ = pages.GiveBackAsync(inos);

        // Where one waits, another goes on with the rest.
        int next = -1;
        var workers = new List<Task>();
        Task ended;
        do
        {
            workers.Add(_threads.RunAsync(() => Forget(inos, ref next)));
            ended = Task.WhenAll(workers);
        }
        while (await Task.WhenAny(ended, Task.Delay(TimeoutMs)) != ended && Volatile.Read(ref next) < inos.Length - 1);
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

    // Lazy: a name that a lookup has meanwhile given to another inode must not be invalidated.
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
        // The kernel is at work with the answer, or we with what it says about the inode's end.
        var pause = default(SpinWait);
        long start = Environment.TickCount64;
        while (!notifier.DropAttributes(ino) && fs.IsInUse(ino) && Environment.TickCount64 - start < TimeoutMs)
            pause.SpinOnce();
    }
}
