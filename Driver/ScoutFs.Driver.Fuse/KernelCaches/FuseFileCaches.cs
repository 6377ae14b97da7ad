using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Driver.Fuse.PageCache;
using ScoutFs.Driver.Fuse.Primitives;
using ScoutFs.Driver.Fuse.Protocol;
using ScoutFs.Driver.Fuse.Threads;
using ScoutFs.Platform.Threading;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Fuse.KernelCaches;

/// <summary>Controls the kernel's page cache for the files of a mount.</summary>
/// <remarks>
/// <para>The kernel holds the inode lock from before it sends a WRITE until it has processed the reply, and only then
/// are the data and the size visible. To exclude writers, the daemon takes the same lock: it opens the file through its
/// own mount, makes a call that sends a request with the lock held, and replies when the step is done. If the step
/// replaces file data, the call is a hole punch, after which the kernel drops the old pages from all mappings.</para>
/// <para>A writer that waits for a recall keeps the inode lock. The engine then knows about that writer, and no other
/// can run.</para>
/// </remarks>
internal sealed class FuseFileCaches : IPageCacheControl
{
    // A file counts as actively written through mmap for this long after a writeback.
    private const int ActiveMappingMs = 10_000;

    // Bounds the tracked inodes when no agent consumes the entries.
    private const int MaxInodes = 1 << 12;

    // How long to wait for the inode lock before asking the engine whether its holder waits for a recall.
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(5);

    // For this many polls, consider only waiters that are known to hold the inode lock.
    private const int MaxPolls = 4;

    // How long an agent waits for rejected writes to leave the page cache. After that it gets no data_version.
    private static readonly TimeSpan RefusalTimeout = TimeSpan.FromSeconds(1);

    // A writeback that takes longer may be behind a writer that waits for the archive.
    private static readonly TimeSpan WriteBackTimeout = TimeSpan.FromSeconds(5);

    private readonly FileSystem _fs;
    private readonly SelfMountFiles _files;
    private readonly DeferredWriteback _deferred;
    private readonly FuseNotifier _notifier;
    private readonly IKernelCaches _kernelCaches;

    // By inode: invalidations of rejected writes that are in progress, or have completed since an agent last asked.
    private readonly Dictionary<ulong, Task> _refusals = [];

    // Time of the last mmap writeback, by inode. The dictionary is its own lock.
    private readonly Dictionary<ulong, long> _writtenBack = [];

    /// <summary>Creates the cache control of a mount.</summary>
    public FuseFileCaches(
        FileSystem fs,
        SelfMountFiles files,
        DeferredWriteback deferred,
        FuseNotifier notifier,
        IKernelCaches kernelCaches)
    {
        _fs = fs;
        _files = files;
        _deferred = deferred;
        _notifier = notifier;
        _kernelCaches = kernelCaches;
    }

    /// <inheritdoc/>
    public void DropAttributes(ulong ino) => _ = _notifier.DropAttributes(ino);

    /// <inheritdoc/>
    public async Task DropNameAsync(ulong directory, byte[] name)
    {
        _kernelCaches.OnDirectoryChanged(directory);

        // A directory that the kernel does not know has nothing cached.
        if (!_notifier.DropAttributes(directory))
            return;
        await _notifier.DropEntriesAsync([(directory, name)]);
        await _notifier.DropListingAsync(directory);
    }

    /// <inheritdoc/>
    public bool HasWaitingChanges(ulong ino) => _deferred.Has(ino);

    /// <summary>Writes back the dirty mmap pages of a file whose inode lock the current request holds.</summary>
    public async ValueTask WriteOutHeldAsync(ulong ino)
    {
        const int closingMs = 2;
        bool hasChanges = false;
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var used = _files.UseAsync(ino, handle =>
        {
            hasChanges = FuseNative.HasChanges(handle);
            if (hasChanges)
                FuseNative.WriteOut(handle);
            CompletionThread.Post(done.SetResult);
        });
        _ = await Task.WhenAny(done.Task, used);

        // close(2) writes back again, which must not overlap an append, and then blocks until the current request ends.
        if (hasChanges)
            _ = await used.EndsWithinAsync(closingMs);
    }

    /// <inheritdoc/>
    public async ValueTask<bool> HoldAsync(ulong ino, Func<ValueTask> step)
    {
        var result = await RunHeldAsync(ino, new WriteExclusion(async () =>
        {
            await DrainDeferredAsync(ino);
            await step();
        }));
        await EndRefusalsAsync(ino);
        return result != HoldResult.Disturbed;
    }

    /// <inheritdoc/>
    public async ValueTask<bool> TryWriteBackAsync(ulong[] inos)
    {
        // The kernel has no pages of an inode that it does not know.
        var written = _files.WriteOutAsync([.. inos.Where(_notifier.DropAttributes)]);
        return await written.EndsWithinAsync(WriteBackTimeout) && !inos.Any(_deferred.Has);
    }

    /// <inheritdoc/>
    /// <remarks>A file that is being actively written through mmap keeps its cached pages, so that the writer does not
    /// have to wait for them.</remarks>
    public async ValueTask InvalidateAsync(ulong ino, ulong offset, ulong length, Func<ValueTask<bool>> step)
    {
        var (from, bytes) = RangeOf(offset, length);
        bool isSuperfluous = false;
        _ = await RunHeldAsync(ino, new WriteExclusion(async () =>
        {
            await DrainDeferredAsync(ino);
            isSuperfluous = await _kernelCaches.ReleaseDataAsync(ino, step)
                && !WasWrittenBackSince(ino, Environment.TickCount64 - ActiveMappingMs);

            // A release changes st_blocks: preallocated blocks do not count until they are offline.
            DropAttributes(ino);
        })
        {
            After = handle =>
            {
                if (isSuperfluous)
                    FuseNative.DropUnused(handle, from, bytes);
            },
        });
    }

    /// <inheritdoc/>
    public async ValueTask ReplaceAsync(ulong ino, ulong offset, ulong length, Func<ValueTask> step) =>
        _ = await RunHeldAsync(ino, new WriteExclusion(async () =>
        {
            await DrainDeferredAsync(ino);
            await RunExtendingAsync(ino, step);

            // The kernel does not see the hole punch if the step runs beside a blocked writer.
            DropAttributes(ino);
        })
        {
            Range = RangeOf(offset, length),
        });

    /// <inheritdoc/>
    /// <remarks>Also if the kernel does not know the inode: a lookup in progress could give it the old size.</remarks>
    public async ValueTask ExtendAsync(ulong ino, Func<ValueTask> step) =>
        _ = await HoldAsync(ino, () => RunExtendingAsync(ino, step));

    /// <inheritdoc/>
    public bool TakeWriteError(ulong ino)
    {
        lock (_refusals)
        {
            if (!_refusals.TryGetValue(ino, out var ended))
                return false;
            if (ended.IsCompleted)
                _ = _refusals.Remove(ino);
            return true;
        }
    }

    /// <summary>Whether a request comes from one of our own threads.</summary>
    public bool IsOwn(uint thread) => _files.IsOwn(thread);

    /// <summary>Runs the step that one of our own threads sent this request for; returns null for any other
    /// request.</summary>
    public Task? TryRunHeldAsync(uint thread) => _files.TryRunHeldAsync(thread);

    /// <summary>Records an mmap writeback of a file.</summary>
    public void OnWriteBack(ulong ino)
    {
        lock (_writtenBack)
        {
            if (_writtenBack.Count >= MaxInodes)
                _writtenBack.Clear();
            _writtenBack[ino] = Environment.TickCount64;
        }
    }

    /// <summary>Invalidates a range whose write was rejected but is visible in the page cache, as soon as the kernel
    /// has the reply.</summary>
    public void OnRefused(ulong ino, ulong offset, ulong length)
    {
        lock (_refusals)
        {
            if (_refusals.Count >= MaxInodes)
                _refusals.Clear();
            var before = _refusals.GetValueOrDefault(ino, Task.CompletedTask);
            _refusals[ino] = Task.WhenAll(before, ReadAgainAsync(ino, offset, length));
        }
    }

    /// <summary>Called after a write that extends a file from the middle of its last page. If an mmap writeback of that
    /// page ran concurrently, the kernel has zeroed the appended bytes in it.</summary>
    /// <remarks>All FUSE filesystems have this race. Rereading the page repairs it, unless the kernel zeroed the bytes
    /// before it sent them.</remarks>
    /// <param name="ino">Inode number.</param>
    /// <param name="offset">Offset of the write.</param>
    /// <param name="startedMs">Start time of the write.</param>
    public void OnAdded(ulong ino, ulong offset, long startedMs)
    {
        const int leewayMs = 100;
        if (WasWrittenBackSince(ino, startedMs - leewayMs))
            ReadAgain(ino, offset, 1);
    }

    /// <summary>Invalidates a range of stale pages in the background.</summary>
    public void ReadAgain(ulong ino, ulong offset, ulong length) => _ = ReadAgainAsync(ino, offset, length);

    private bool WasWrittenBackSince(ulong ino, long timeMs)
    {
        lock (_writtenBack)
            return _writtenBack.TryGetValue(ino, out long last) && last > timeMs;
    }

    // Rounds outward to whole blocks, and clamps to the largest offset.
    private static (long Offset, long Length) RangeOf(ulong offset, ulong length)
    {
        const ulong block = FormatConstants.SmallBlockBytes;
        const ulong max = long.MaxValue - block + 1;
        ulong from = Math.Min(offset, max) / block * block;
        ulong end = length > max - from ? max : Math.Min(max, (offset + length + block - 1) / block * block);
        return ((long)from, (long)(Math.Max(end, from + block) - from));
    }

    private Task ReadAgainAsync(ulong ino, ulong offset, ulong length)
    {
        if (_kernelCaches.TryDropPagesAsync(ino, offset, length) is { } dropped)
            return dropped;
        var (from, bytes) = RangeOf(offset, length);
        return _files.UseAsync(
            ino,
            handle => FuseNative.Refresh(handle, from, bytes),
            FuseNative.ReadWrite | FuseNative.Direct);
    }

    // The kernel places an append at its cached size even after an invalidation, and would overwrite the new data.
    private async ValueTask RunExtendingAsync(ulong ino, Func<ValueTask> step)
    {
        ulong before = await SizeOfAsync(ino);
        await step();
        if (await SizeOfAsync(ino) is var after && after > before && _notifier.DropAttributes(ino))
            await _kernelCaches.RaiseSizeAsync(ino, after);
    }

    private async ValueTask<ulong> SizeOfAsync(ulong ino) =>
        await _fs.GetAttributesAsync(ino, default) is (FsError.None, var item) ? item.Size.Value : 0;

    private async ValueTask DrainDeferredAsync(ulong ino)
    {
        if (_deferred.Has(ino))
            _ = await _deferred.TryDrainAsync(ino);
    }

    private async ValueTask<HoldResult> RunHeldAsync(ulong ino, WriteExclusion hold)
    {
        // An agent may name any inode. Opening a FIFO blocks, and opening a device may move a tape.
        bool isSpecial = await _fs.GetAttributesAsync(ino, default) is (FsError.None, var item)
            && !InodeAccess.IsRegular(item);
        ulong waiter = FindWaiter(ino, hold.OnlyWritersBlock);
        if ((isSpecial || waiter != 0) && hold.TryBegin())
            return await RunBesideAsync(ino, hold, waiter);
        var used = _files.UseAsync(
            ino,
            handle => _files.Hold(handle, hold),
            hold.Range is null ? 0 : FuseNative.ReadWrite);
        for (int polls = 0; !hold.HasBegun && !await used.EndsWithinAsync(PollInterval); polls++)
        {
            // The lock holder may be waiting for a recall that depends on this call. Or, before it sends any request,
            // it may be waiting for a page whose READ is blocked on a recall.
            hold.OnlyWritersBlock &= polls < MaxPolls;
            waiter = FindWaiter(ino, hold.OnlyWritersBlock);
            if (waiter != 0 && hold.TryBegin())
                return await RunBesideAsync(ino, hold, waiter);
        }

        // If the file cannot be opened, no process has it open either, or the mount has ended.
        _ = await used;
        if (hold.TryBegin())
            return await RunBesideAsync(ino, hold, waiter);
        await hold.Ended;
        return HoldResult.Held;
    }

    private async ValueTask<HoldResult> RunBesideAsync(ulong ino, WriteExclusion hold, ulong waiter)
    {
        await hold.RunAsync();
        await hold.Ended;
        return FindWaiter(ino, hold.OnlyWritersBlock) == waiter ? HoldResult.Beside : HoldResult.Disturbed;
    }

    /// <summary>Returns the ID of a wait on a file for a recall or for free space; 0 if there is none.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="isWriter">True to find only a wait that blocks all other writers of the file.</param>
    public ulong FindWaiter(ulong ino, bool isWriter) => _deferred.FindWaiter(ino) is var waiter and not 0
        ? waiter
        : _fs.FindWaiting(ino, isWriter);

    private async ValueTask EndRefusalsAsync(ulong ino)
    {
        Task? ended;
        lock (_refusals)
            ended = _refusals.GetValueOrDefault(ino);
        if (ended is not null)
            _ = await ended.EndsWithinAsync(RefusalTimeout);
    }

    private enum HoldResult
    {
        // The inode lock was held throughout the step.
        Held,

        // The step ran while the lock holder waited for a recall.
        Beside,

        // The lock holder stopped waiting before the step ended.
        Disturbed,
    }
}
