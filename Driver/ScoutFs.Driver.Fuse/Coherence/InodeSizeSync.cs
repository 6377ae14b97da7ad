using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.Fuse.Callers;
using ScoutFs.Driver.Fuse.PageCache;
using ScoutFs.Driver.Fuse.Primitives;
using ScoutFs.Driver.Fuse.Protocol;
using ScoutFs.Platform.Linux;
using ScoutFs.Platform.Threading;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Fuse.Coherence;

/// <summary>Corrects the size that the kernel has cached for an open file after other nodes have changed it.</summary>
/// <remarks>The kernel never requests the size for a page fault, and discards replies that crossed an invalidation,
/// although their callers still see them. An access past the cached size gets SIGBUS, and the kernel zeroes the tail of
/// the last page. A read(2) returns the zeros of a page up to the cached size. So the kernel gets the page at EOF only
/// while no size that it has, or is about to get, exceeds the true one. Thread-safe.</remarks>
/// <param name="fs">The filesystem.</param>
/// <param name="notifier">Sends notifications to the kernel.</param>
/// <param name="files">Opens files of this mount.</param>
/// <param name="open">Files that are open.</param>
/// <param name="pages">Their pages.</param>
internal sealed class InodeSizeSync(
    FileSystem fs, FuseNotifier notifier, SelfMountFiles files, OpenFileTable open, PageCacheCoherence pages)
{
    private const int FewInodes = 1024;

    // The kernel may block our stat(2) on a page or a directory that waits for the request that we are handling.
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    // For the same reason, other nodes wait no longer than this for a lock that is kept for such a call.
    private static readonly TimeSpan LongestLoan = TimeSpan.FromMilliseconds(500);

    // And a file that has grown waits no longer than this for one, which is less than a notice may take.
    private static readonly TimeSpan LongestRefresh = TimeSpan.FromSeconds(2);

    // Inodes that may be longer than the kernel knows. The set is the lock for itself and for the limit.
    private readonly HashSet<ulong> _stale = [];
    private int _limit = FewInodes;

    // Inodes whose cached size may be wrong in either direction, with the serial of their last MarkStale. Same lock.
    private readonly Dictionary<ulong, long> _unverified = [];
    private long _countDoubts;

    // Sizes that a reply or a notification is about to give to the kernel. Same lock.
    private readonly List<Resize> _resizes = [];

    /// <summary>Our stat(2) calls in progress.</summary>
    public SizeRefreshes Refreshes { get; } = new();

    /// <summary>Records that the sizes of inodes may change without the kernel's knowledge.</summary>
    public void MarkStale(params ReadOnlySpan<ulong> inos)
    {
        lock (_stale)
        {
            foreach (ulong ino in inos)
            {
                _ = _stale.Add(ino);
                _unverified[ino] = ++_countDoubts;
            }

            if (_unverified.Count < _limit)
                return;
            foreach (ulong ino in _unverified.Keys)
            {
                if (!fs.IsInUse(ino) && _unverified.Remove(ino))
                    _ = _stale.Remove(ino);
            }

            _limit = Math.Max(FewInodes, 2 * _unverified.Count);
        }
    }

    /// <summary>Whether the kernel's size of a file may differ from the true one.</summary>
    public bool IsUnverified(ulong ino) => LastDoubtOf(ino) != 0;

    /// <summary>Whether the kernel's size of an open file may be too large.</summary>
    public bool MayBeTooLarge(OpenFileState file) =>
        LastDoubtOf(file) is not 0 and var doubt && doubt != file.CheckedDoubt;

    /// <summary>Records that the kernel's size of a file lags behind the true one, until the result is disposed.
    /// </summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="sizeBytes">The size that the kernel will get; 0 while the file does not have it yet.</param>
    public Resize BeginResize(ulong ino, ulong sizeBytes = 0)
    {
        var resize = new Resize(this, ino, sizeBytes);
        lock (_stale)
            _resizes.Add(resize);
        return resize;
    }

    /// <summary>Records that a write is about to be answered. With an end of 0, records a request whose caller holds
    /// the inode lock, so that all earlier writes have returned.</summary>
    public void SetAnsweredWrite(OpenFileState file, uint thread = 0, ulong end = 0)
    {
        lock (_stale)
            file.AnsweredWrite = (thread, end, Environment.TickCount64);
    }

    /// <summary>Gives the kernel the current attributes of an open file before a reply has them.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="thread">The caller of the request.</param>
    /// <param name="interrupted">Cancels a wait.</param>
    public async ValueTask PrepareReplyAsync(ulong ino, uint thread, CancellationToken interrupted)
    {
        if (open.FindOpen(ino) is not { } file || Refreshes.Find(ino, thread) is not null)
            return;
        long doubt = LastDoubtOf(file);
        await SettleAsync(file, interrupted);
        if (!file.ShowsPages || !MayBeTooLarge(file) || files.IsOwn(thread) || interrupted.IsCancellationRequested)
            return;
        var refreshed = StatAsync(ino);
        if (await Task.WhenAny(refreshed, Task.Delay(LongestLoan, interrupted)) != refreshed)
            return;
        if (await refreshed is not { } cached
            || (fs.TryGetAttributes(ino, out var item) && item.Size == cached && AnsweredWriteOf(file).End <= cached))
        {
            file.CheckedDoubt = doubt;
        }

        await AwaitOvertakenWriteAsync(file);
    }

    /// <summary>Makes the kernel discard a reply that could change its size of a file, unless the caller is one of
    /// <see cref="Refreshes"/>. Nothing would tell when another caller has zeroed the rest of the page.</summary>
    public void OnReplying(ulong ino, uint thread, ulong sizeBytes)
    {
        if (open.FindOpen(ino) is not { } file)
            return;
        file.OnSizeGiven(sizeBytes);
        bool isDiscarded = Refreshes.Find(ino, thread) is { } own
            ? !Refreshes.TryReply(own, sizeBytes)
            : file.ShowsPages && MayDiffer(file);
        if (isDiscarded)
            _ = notifier.DropAttributes(ino);
    }

    /// <summary>Records the open of a file that was closed, and whose lock has not been lost recently. The kernel has
    /// refreshed the attributes for its permission check, and no notification can have crossed that reply.</summary>
    public void OnFirstOpen(OpenFileState file) => file.CheckedDoubt = LastDoubtOf(file);

    /// <summary>Ensures that the kernel's size of a file is at most the true one, while a READ of it is pending.
    /// </summary>
    /// <remarks>The caller holds a lease, so the true size is stable. The stat(2) that lowers the size then blocks on
    /// the pages of that READ, so a second call observes the result.</remarks>
    /// <returns>None; Stale during a resize, which may need the lock, or after a timeout, so that the caller returns
    /// its lease; FileInUse if a writer will raise the size past EOF as soon as the READ ends.</returns>
    public async ValueTask<FsError> LowerAsync(OpenFileState file)
    {
        const int blockedMs = 2;
        ulong? pending = PendingSizeOf(file.Ino);
        long doubt = LastDoubtOf(file);
        if ((pending is null && !MayBeTooLarge(file))
            || await fs.GetAttributesAsync(file.Ino, default) is not (FsError.None, var item))
        {
            return FsError.None;
        }

        if (pending > item.Size.Value)
            return FsError.Stale;
        var timeout = Task.Delay(LongestLoan);
        var write = AnsweredWriteOf(file);
        while (true)
        {
            var peeked = PeekCachedAsync(file.Ino);
            if (await Task.WhenAny(peeked, timeout) == timeout)
                return FsError.Stale;
            if (await peeked is not { } cached || cached <= item.Size.Value)
                break;
            if (PendingSizeOf(file.Ino) is not null)
                return FsError.Stale;
            _ = await StatAsync(file.Ino, isUrgent: true).EndsWithinAsync(blockedMs);
            if (timeout.IsCompleted)
                return FsError.Stale;
        }

        // An append that a truncate has overtaken is about to raise the size, unless it waits for these pages.
        if (write.End > item.Size)
        {
            return !FuseNative.IsWaitingForPage((int)write.Thread, "/proc") ? FsError.Stale
                : CallerStack.IsLockingPage(write.Thread) ? FsError.FileInUse
                : FsError.None;
        }

        file.CheckedDoubt = doubt;
        return FsError.None;
    }

    /// <summary>Returns the kernel's size of a file, or null if it is not available.</summary>
    /// <remarks>Only for requests during which the kernel holds the inode lock.</remarks>
    public async ValueTask<ulong?> PeekAsync(ulong ino)
    {
        long doubt = LastDoubtOf(ino);
        ulong? cached = await ReadCachedAsync(ino, refreshes: false);
        if (await IsTrueAsync(ino, cached))
            MarkVerified(ino, doubt);
        return cached;
    }

    /// <summary>Makes the kernel's size of a file equal to the true one, which may be smaller.</summary>
    /// <remarks>No notification lowers a size. So we call stat(2) until the kernel has accepted a reply.</remarks>
    /// <param name="ino">Inode number.</param>
    /// <param name="isLocked">The kernel holds the inode lock, so no write has taken its offset from the old size.
    /// </param>
    public async ValueTask CorrectAsync(ulong ino, bool isLocked)
    {
        long start = Stopwatch.GetTimestamp();
        bool isDone = await CompareAsync(ino, isLocked, refreshes: false);
        while (!isDone && Stopwatch.GetElapsedTime(start) < Timeout)
        {
            if (fs.TryGetAttributes(ino, out var item))
                await Refreshes.AdmitAsync(ino, item.Size);

            // While the lease keeps the lock on this node, no invalidation can cross a reply.
            var (_, lease) = await fs.BorrowAsync(ino, LockMode.Read, pages, default);
            var refreshed = CompareAsync(ino, isLocked, refreshes: true);
            _ = await refreshed.EndsWithinAsync(LongestLoan);
            if (lease is not null)
                fs.EndFetch(lease);
            isDone = await refreshed;
        }
    }

    /// <summary>Raises the kernel's size of a file to one that another node has reported.</summary>
    public async Task OnReportedAsync(OpenFileState file, ulong sizeBytes)
    {
        // First, because a refresh may wait for a READ, and a READ for this resize.
        await Refreshes.AdmitAsync(file.Ino, sizeBytes);
        using (BeginResize(file.Ino, sizeBytes))
        {
            // Leased pages are newer than any notice, and so is the size that comes with them.
            if (file.HasStalePages || !file.HasPages)
            {
                await RaiseAsync(file.Ino, sizeBytes);
                return;
            }
        }

        // A refresh may have kept that size from the kernel.
        if (IsStale(file.Ino))
            await SettleAsync(file, CancellationToken.None);
    }

    /// <summary>Raises the kernel's size of a file to one that it has had.</summary>
    public async Task RaiseAsync(ulong ino, ulong sizeBytes)
    {
        open.FindOpen(ino)?.OnSizeGiven(sizeBytes);

        // The file may have been truncated since.
        MarkStale(ino);
        if (sizeBytes != 0)
            await notifier.RaiseSizeAsync(ino, sizeBytes, HasOnlyReadPages(open.FindOpen(ino)));
        MarkStale(ino);
    }

    /// <summary>Raises the kernel's size of a file to at least its current size, unless that cannot be read.</summary>
    public async ValueTask SettleAsync(OpenFileState file, CancellationToken interrupted)
    {
        while (await TrySettleAsync(file, suppliesPages: false, interrupted) is { } blocker)
            await blocker;
    }

    /// <summary>Like <see cref="SettleAsync"/> for a READ, which a refresh may be waiting for. If one prevents the
    /// raise, it drops the pages when it ends.</summary>
    /// <param name="file">The file; the caller shares its page lock.</param>
    /// <param name="offset">The start of the READ.</param>
    /// <param name="dataEnd">The end of the data in the reply; 0 if it has none.</param>
    /// <returns>False if the kernel must not get the data yet.</returns>
    public async ValueTask<bool> TrySettleForReadAsync(OpenFileState file, ulong offset, ulong dataEnd)
    {
        if (!Refreshes.TrySupply(file.Ino, offset, dataEnd))
            return false;
        _ = await TrySettleAsync(file, suppliesPages: true, CancellationToken.None);
        return true;
    }

    /// <summary>Waits for a raise that has read the size before a truncate, and must not follow the reply.</summary>
    public async ValueTask AwaitRaiseAsync(ulong ino)
    {
        if (open.FindOpen(ino) is { } file && await file.Sizing.EnterAsync(default) == FsError.None)
            file.Sizing.Leave();
    }

    private static bool HasOnlyReadPages(OpenFileState? file) => file is { CachedReaderCount: > 0, WriterCount: 0 };

    // An append that a truncate has overtaken raises the kernel's size past EOF. A reader must wait for that here: once
    // it has locked a page, the writer waits for the reader instead.
    private async ValueTask AwaitOvertakenWriteAsync(OpenFileState file)
    {
        Task? timeout = null;
        while (timeout?.IsCompleted != true && fs.TryGetAttributes(file.Ino, out var item)
            && (PendingSizeOf(file.Ino) > item.Size.Value || AnsweredWriteOf(file).End > item.Size))
        {
            _ = await Task.WhenAny(PeekCachedAsync(file.Ino), timeout ??= Task.Delay(LongestLoan));
            await Task.Delay(1);
        }
    }

    // Returns null, or what to wait for before the next attempt.
    private async ValueTask<Task?> TrySettleAsync(OpenFileState file, bool suppliesPages, CancellationToken interrupted)
    {
        if (await file.Sizing.EnterAsync(interrupted) != FsError.None)
            return null;
        try
        {
            lock (_stale)
            {
                bool isResized = file.ShowsPages
                    && (file.SettledResize != file.LastResize || PendingSizeOf(file.Ino) is not null);
                file.SettledResize = file.LastResize;
                if (!_stale.Remove(file.Ino) && !isResized)
                    return null;
            }

            var (error, item) = await fs.GetAttributesAsync(file.Ino, interrupted);
            file.OnSizeGiven(item.Size);
            var blocker = Refreshes.Admit(file.Ino, item.Size, suppliesPages)?.Ended;
            if (error != FsError.None || blocker is not null)
                MarkStale(file.Ino);
            else if (item.Size != 0UL)
                await notifier.RaiseSizeAsync(file.Ino, item.Size, HasOnlyReadPages(file));
            return blocker;
        }
        finally
        {
            file.Sizing.Leave();
        }
    }

    // Returns the kernel's size of a file; null if the file cannot be opened.
    private async Task<ulong?> PeekCachedAsync(ulong ino)
    {
        ulong? size = null;
        _ = await files.UseAsync(ino, handle => size = Peek(ino, handle), FuseNative.PathOnly);
        return size;
    }

    // The same, after the kernel has requested the attributes. It may discard the reply.
    private async Task<ulong?> StatAsync(ulong ino, bool isUrgent = false)
    {
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var refresh = Refreshes.Begin(ino, ended.Task, isUrgent);
        _ = WatchAsync();
        ulong? size = null;
        _ = await files.UseAsync(ino, Stat, FuseNative.PathOnly);

        // The caller may hold the page lock or a lease.
        _ = EndAsync();
        return size;

        void Stat(int handle)
        {
            _ = Peek(ino, handle);
            refresh.Thread = (uint)Libc.CurrentThread();
            size = FuseNative.GetCachedSize(handle, refreshes: true);
            refresh.Thread = null;
        }

        async Task EndAsync()
        {
            if (!Refreshes.TryEnd(refresh, arePagesDropped: false))
                await pages.DropAndRunAsync(ino, () => Refreshes.TryEnd(refresh, arePagesDropped: true));
            _ = ended.TrySetResult();
        }

        async Task WatchAsync()
        {
            if (await ended.Task.EndsWithinAsync(LongestRefresh))
                return;
            if (Refreshes.MarkOverdue(refresh))
                await pages.DropAndRunAsync(ino, static () => { });
            _ = ended.TrySetResult();
        }
    }

    private ulong? Peek(ulong ino, int handle)
    {
        var file = open.FindOpen(ino);
        var write = file is null ? default : AnsweredWriteOf(file);
        ulong? size = FuseNative.GetCachedSize(handle, refreshes: false);
        lock (_stale)
        {
            if (file is not null && size >= write.End && file.AnsweredWrite == write)
                file.AnsweredWrite = default;
        }

        return size;
    }

    // A refresh can undo the write's raise before any peek has seen it, so an old record needs other evidence.
    private (uint Thread, ulong End, long AtMs) AnsweredWriteOf(OpenFileState file)
    {
        lock (_stale)
        {
            var write = file.AnsweredWrite;
            if (write.End != 0 && Environment.TickCount64 - write.AtMs >= LongestLoan.TotalMilliseconds)
            {
                // A unique time that never comes, so that the record is confirmed only once.
                file.AnsweredWrite = write with { AtMs = long.MaxValue - write.AtMs };
                ConfirmReturn(file, file.AnsweredWrite.AtMs);
            }

            return file.AnsweredWrite;
        }
    }

    // lseek(SEEK_END) takes the inode lock, which a write holds until it has raised the size.
    private void ConfirmReturn(OpenFileState file, long atMs) => _ = Task.Run(async () =>
    {
        const int readOnly = 0, fromEnd = 2;
        _ = await files.UseAsync(file.Ino, static handle => _ = Libc.Seek(handle, 0, fromEnd), readOnly);
        lock (_stale)
        {
            if (file.AnsweredWrite.AtMs == atMs)
                file.AnsweredWrite = default;
        }
    });

    private bool IsStale(ulong ino)
    {
        lock (_stale)
            return _stale.Contains(ino);
    }

    private bool MayDiffer(OpenFileState file)
    {
        lock (_stale)
            return IsStale(file.Ino) || PendingSizeOf(file.Ino) is not null || MayBeTooLarge(file);
    }

    private void End(Resize resize)
    {
        var file = open.FindOpen(resize.Ino);
        lock (_stale)
        {
            file?.LastResize = ++_countDoubts;
            _ = _resizes.Remove(resize);
        }
    }

    // The largest size among the resizes of a file; null if it has none.
    private ulong? PendingSizeOf(ulong ino)
    {
        ulong? largest = null;
        lock (_stale)
        {
            foreach (var resize in _resizes)
                largest = resize.Ino == ino ? Math.Max(largest ?? 0, resize.SizeBytes) : largest;
        }

        return largest;
    }

    // False: the kernel has a wrong size.
    private async Task<bool> CompareAsync(ulong ino, bool isLocked, bool refreshes)
    {
        long doubt = LastDoubtOf(ino);
        if (await ReadCachedAsync(ino, refreshes) is not { } cached)
            return true;
        if (!await IsTrueAsync(ino, cached))
            return false;
        if (isLocked)
            MarkVerified(ino, doubt);
        return true;
    }

    private long LastDoubtOf(OpenFileState file)
    {
        lock (_stale)
            return Math.Max(LastDoubtOf(file.Ino), file.LastResize);
    }

    private long LastDoubtOf(ulong ino)
    {
        lock (_stale)
            return _unverified.GetValueOrDefault(ino);
    }

    private void MarkVerified(ulong ino, long doubt)
    {
        lock (_stale)
        {
            if (_unverified.GetValueOrDefault(ino) == doubt && _unverified.Remove(ino))
                _ = _stale.Remove(ino);
        }
    }

    private async ValueTask<bool> IsTrueAsync(ulong ino, ulong? sizeBytes) =>
        await fs.GetAttributesAsync(ino, default) is (FsError.None, var item) && item.Size.Value == sizeBytes;

    private async Task<ulong?> ReadCachedAsync(ulong ino, bool refreshes)
    {
        try
        {
            return await (refreshes ? StatAsync(ino) : PeekCachedAsync(ino)).WaitAsync(Timeout);
        }
        catch (TimeoutException)
        {
            return null;
        }
    }

    /// <summary>See <see cref="BeginResize"/>. The default value stands for none.</summary>
    internal readonly record struct Resize(InodeSizeSync? Owner, ulong Ino, ulong SizeBytes) : IDisposable
    {
        /// <inheritdoc/>
        public void Dispose() => Owner?.End(this);
    }
}
