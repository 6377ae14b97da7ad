using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;

namespace ScoutFs.Driver.Fuse;

/// <summary>What the kernel holds of files of a mount.</summary>
/// <remarks>
/// <para>The kernel lets one program at a time write to a file, from before it asks us until after it has used the
/// answer. Only there it shows what was written, size included. Whoever wants to know that all of it has happened goes
/// the same way: through an own file, for which the kernel asks us something, and gets its answer when the step is
/// done. For a hole it asks where contents become others, as it then takes the old ones from everybody.</para>
/// <para>A program that waits for the archive keeps the file meanwhile. Then the engine knows of it, and nobody else
/// writes.</para>
/// </remarks>
internal sealed class FuseFileCaches : IPageCacheControl
{
    // A program that changes a file through a mapping is taken to be at work with it for so long.
    private const int AtWorkMs = 10_000;

    // Files remembered, where no agent asks for them.
    private const int MaxInodes = 1 << 12;

    // How long a file that is being written to is waited for before the engine is asked whether its writer waits.
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(5);

    // So often, only those are looked for who are known to have the file.
    private const int MaxPolls = 4;

    // How long an agent waits until refused changes are out of sight; else it learns of no version.
    private static readonly TimeSpan RefusalTimeout = TimeSpan.FromSeconds(1);

    // A writeback that takes longer may be behind a writer that waits for the archive.
    private static readonly TimeSpan WriteBackTimeout = TimeSpan.FromSeconds(5);

    private readonly FileSystem _fs;
    private readonly SelfMountFiles _files;
    private readonly DeferredWriteback _parked;
    private readonly FuseNotifier _notifier;

    // Contents with refused changes that are being taken from everybody, or were since an agent asked, by inode.
    private readonly Dictionary<ulong, Task> _refusals = [];

    // When the kernel wrote out changes of mapped files last; locked by itself.
    private readonly Dictionary<ulong, long> _writtenBack = [];

    /// <summary>Creates it for a mount.</summary>
    public FuseFileCaches(FileSystem fs, SelfMountFiles files, DeferredWriteback parked, FuseNotifier notifier)
    {
        _fs = fs;
        _files = files;
        _parked = parked;
        _notifier = notifier;
    }

    /// <summary>Pages that the kernel has under locks; null: no other node has the volume.</summary>
    public PageCacheCoherence? Pages { get; init; }

    /// <inheritdoc/>
    public void DropAttributes(ulong ino) => _ = _notifier.DropAttributes(ino);

    /// <inheritdoc/>
    public async Task DropNameAsync(ulong directory, byte[] name)
    {
        // A directory that the kernel does not know has nothing cached.
        if (!_notifier.DropAttributes(directory))
            return;
        await _notifier.DropEntriesAsync([(directory, name)]);
        await _notifier.DropListingAsync(directory);
    }

    /// <inheritdoc/>
    public bool HasWaitingChanges(ulong ino) => _parked.Has(ino);

    /// <summary>Has the kernel hand over what programs have changed in a mapped file that a request keeps from being
    /// written to.</summary>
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

        // Closing the file writes out once more, which must not happen beside an append, and then waits for the end of
        // the request.
        if (hasChanges)
            _ = await Task.WhenAny(used, Task.Delay(closingMs));
    }

    /// <inheritdoc/>
    public async ValueTask<bool> HoldAsync(ulong ino, Func<ValueTask> step)
    {
        var result = await RunHeldAsync(ino, new WriteExclusion(async () =>
        {
            await SettleParkedAsync(ino);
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
        return await Task.WhenAny(written, Task.Delay(WriteBackTimeout)) == written && !inos.Any(_parked.Has);
    }

    /// <inheritdoc/>
    /// <remarks>Whoever is at work with the file through a mapping keeps what is cached, and does not have to wait for
    /// it.</remarks>
    public async ValueTask InvalidateAsync(ulong ino, ulong offset, ulong length, Func<ValueTask<bool>> step)
    {
        var (from, bytes) = RangeOf(offset, length);
        bool isSuperfluous = false;
        _ = await RunHeldAsync(ino, new WriteExclusion(async () =>
        {
            await SettleParkedAsync(ino);
            isSuperfluous = await (Pages is null ? step() : Pages.ReleaseAsync(ino, step))
                && !WasWrittenBackSince(ino, Environment.TickCount64 - AtWorkMs);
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
            await SettleParkedAsync(ino);
            await step();
        })
        {
            Range = RangeOf(offset, length),
        });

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

    /// <summary>Runs a step for which one of our own threads has the kernel ask, if the request is that; else
    /// null.</summary>
    public Task? TryRunHeldAsync(uint thread) => _files.TryRunHeldAsync(thread);

    /// <summary>The kernel has written out changes of a mapped file.</summary>
    public void OnWriteBack(ulong ino)
    {
        lock (_writtenBack)
        {
            if (_writtenBack.Count >= MaxInodes)
                _writtenBack.Clear();
            _writtenBack[ino] = Environment.TickCount64;
        }
    }

    /// <summary>Changes that the kernel wrote out, or showed to others, are refused: takes them from everybody, as soon
    /// as the kernel has the answer.</summary>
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

    /// <summary>A program has added to a file from the middle of its last page on. If the kernel was writing that page
    /// out meanwhile, because it was changed through a mapping, it has cleared in it what was being added.</summary>
    /// <remarks>All filesystems on FUSE have this. Here the page is soon right again, unless the kernel has cleared it
    /// before it handed over what was added.</remarks>
    /// <param name="ino">Inode number.</param>
    /// <param name="offset">Where the program's bytes begin.</param>
    /// <param name="startedMs">When it began to write.</param>
    public void OnAdded(ulong ino, ulong offset, long startedMs)
    {
        const int leewayMs = 100;
        if (WasWrittenBackSince(ino, startedMs - leewayMs))
            ReadAgain(ino, offset, 1);
    }

    /// <summary>The kernel has contents that are not right: soon it will have read them again.</summary>
    public void ReadAgain(ulong ino, ulong offset, ulong length) => _ = ReadAgainAsync(ino, offset, length);

    private bool WasWrittenBackSince(ulong ino, long timeMs)
    {
        lock (_writtenBack)
            return _writtenBack.TryGetValue(ino, out long last) && last > timeMs;
    }

    // Whole blocks, to any end.
    private static (long Offset, long Length) RangeOf(ulong offset, ulong length)
    {
        const ulong block = FormatConstants.SmallBlockBytes;
        const ulong most = long.MaxValue - block + 1;
        ulong from = Math.Min(offset, most) / block * block;
        ulong end = length > most - from ? most : Math.Min(most, (offset + length + block - 1) / block * block);
        return ((long)from, (long)(Math.Max(end, from + block) - from));
    }

    private Task<bool> ReadAgainAsync(ulong ino, ulong offset, ulong length)
    {
        var (from, bytes) = RangeOf(offset, length);
        return _files.UseAsync(
            ino,
            handle => FuseNative.Refresh(handle, from, bytes),
            FuseNative.ReadWrite | FuseNative.Direct);
    }

    private async ValueTask SettleParkedAsync(ulong ino)
    {
        if (_parked.Has(ino))
            _ = await _parked.TryDrainAsync(ino);
    }

    private async ValueTask<HoldResult> RunHeldAsync(ulong ino, WriteExclusion hold)
    {
        ulong waiter = FindWaiter(ino, hold.IsOfWriters);
        if (waiter != 0 && hold.TryBegin())
            return await RunBesideAsync(ino, hold, waiter);
        var used = _files.UseAsync(
            ino,
            handle => _files.Hold(handle, hold),
            hold.Range is null ? 0 : FuseNative.ReadWrite);
        for (int looks = 0; !hold.HasBegun && await Task.WhenAny(used, Task.Delay(PollInterval)) != used; looks++)
        {
            // Whoever has the file may wait for the archive, and that for this very call. Or he waits for a page,
            // before he asks us for anything, which is being read for somebody who waits for the archive.
            hold.IsOfWriters &= looks < MaxPolls;
            waiter = FindWaiter(ino, hold.IsOfWriters);
            if (waiter != 0 && hold.TryBegin())
                return await RunBesideAsync(ino, hold, waiter);
        }

        // What cannot be opened, nobody has open either; or the mount has ended.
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
        return FindWaiter(ino, hold.IsOfWriters) == waiter ? HoldResult.Beside : HoldResult.Disturbed;
    }

    private ulong FindWaiter(ulong ino, bool isWriter) => _parked.FindWaiter(ino) is var waiter and not 0
        ? waiter
        : _fs.FindWaiting(ino, isWriter);

    private async ValueTask EndRefusalsAsync(ulong ino)
    {
        Task? ended;
        lock (_refusals)
            ended = _refusals.GetValueOrDefault(ino);
        if (ended is not null)
            _ = await Task.WhenAny(ended, Task.Delay(RefusalTimeout));
    }

    private enum HoldResult
    {
        // The whole time.
        Held,

        // Whoever had the file waited for the archive.
        Beside,

        // He waited no more in the end.
        Disturbed,
    }
}
