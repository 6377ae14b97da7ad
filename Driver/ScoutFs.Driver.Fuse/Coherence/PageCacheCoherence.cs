using System;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.InteropServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.Fuse.Callers;
using ScoutFs.Driver.Fuse.Dentries;
using ScoutFs.Driver.Fuse.PageCache;
using ScoutFs.Driver.Fuse.Protocol;
using ScoutFs.Platform.Threading;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Fuse.Coherence;

/// <summary>Lets the kernel cache pages while this node holds their cluster lock, and flushes and invalidates them
/// before the lock is released (see docs/internals/fuse.md).</summary>
/// <remarks>Thread-safe.</remarks>
/// <param name="fs">The filesystem.</param>
/// <param name="notifier">Sends notifications to the kernel.</param>
/// <param name="files">Opens files of this mount.</param>
/// <param name="open">Files that are open or have pages.</param>
internal sealed class PageCacheCoherence(
    FileSystem fs, FuseNotifier notifier, SelfMountFiles files, OpenFileTable open)
    : IPageCacheLeaseHolder
{
    private const int PollMs = 1;
    private const int BlockedPollMs = 10;

    // A READ fails after this time, because the call that it waits for may be waiting for its pages.
    private const int MaxSizeCheckMs = 10_000;

    // Writeback of a partly offline file would have to wait on this node while others make their own changes. Writable
    // pages are therefore handed out only for a file that is fully online.
    private const WriteFlags UntilAllIsThere = WriteFlags.IsWriteBack | WriteFlags.OnlyWaits;

    private readonly MappedHoles _holes = new(fs);
    private readonly SystemCalls _calls = new();

    /// <summary>Files that are open or have pages.</summary>
    public OpenFileTable Files { get; } = open;

    /// <summary>Keeps the kernel's file sizes current.</summary>
    public InodeSizeSync Sizes =>
        field ?? Interlocked.CompareExchange(ref field, new(fs, notifier, files, Files, this), null) ?? field;

    /// <summary>The kernel ignores the page cache in direct reads and writes; valid after INIT.</summary>
    public bool IsIgnoredByDirectIo { get; set; }

    /// <summary>Handles an open. The file can be mapped as soon as the reply is sent.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="access">What it is opened for.</param>
    /// <param name="interrupted">Cancels a wait.</param>
    /// <returns>None, or Cancelled, in which case the file is not open.</returns>
    public async ValueTask<FsError> OpenAsync(ulong ino, SharedAccess access, CancellationToken interrupted)
    {
        var file = Files.Open(ino, access);
        if (access.HasFlag(SharedAccess.IsQuiet) && file.OpenCount == 1)
            Sizes.OnFirstOpen(file);
        if (fs.TryGetAttributes(ino, out var item))
            file.OnSizeGiven(item.Size);
        await Sizes.SettleAsync(file, interrupted);
        bool changesPages = access.HasFlag(SharedAccess.ChangesPages);
        if (!changesPages && !(file.HasStalePages && access.HasFlag(SharedAccess.Reads)))
            return FsError.None;
        if (await file.PageLock.EnterAsync(interrupted) != FsError.None)
        {
            Files.Close(ino, access);
            return FsError.Cancelled;
        }

        if (file.HasStalePages || (changesPages && file.LeasedMode == LockMode.Read))
            await DropAllAsync(file);
        file.PageLock.Leave();
        return FsError.None;
    }

    /// <summary>See <see cref="InodeSizeSync.CorrectAsync"/>.</summary>
    public ValueTask CorrectSizeAsync(ulong ino, bool isLocked) => Sizes.CorrectAsync(ino, isLocked);

    /// <summary>Serves a READ for the page cache. Parameters and result are those of a normal read.</summary>
    public async ValueTask<(FsError Error, int Read)> ReadAsync(
        FuseRequest request, Memory<byte> target, bool waits, bool isAccess)
    {
        var (ino, interrupted) = (request.Header.Node, request.Interrupted);
        ulong offset = request.Arguments<FuseReadIn>().Offset;
        var file = Files.FindOpen(ino)!;
        var pages = OpenFileState.PagesOf(offset, (ulong)target.Length);
        file.OnReadBegun(pages);
        if (await _holes.IsRefusedAsync(request))
        {
            file.OnReadReady(pages);
            return (FsError.NoSpace, 0);
        }

        for (long? staleSinceMs = null; ;)
        {
            var (error, read) = await FetchAsync(request, file, offset, target, isAccess);
            if (error == FsError.None)
                return (error, read);
            request.Pinned?.Release();
            if (error == FsError.Stale && !(Environment.TickCount64 - staleSinceMs > MaxSizeCheckMs))
            {
                staleSinceMs ??= Environment.TickCount64;
                await Task.Delay(PollMs);
                continue;
            }

            if (error == FsError.WouldBlock || (error == FsError.Cancelled && !interrupted.IsCancellationRequested))
                continue;

            // Wait without a lease, because the agent that stages the file needs the lock.
            if (error == FsError.Offline && waits)
            {
                (error, _) = file.WriterCount > 0
                    ? await fs.WriteAsync(ino, offset, target, false, false, UntilAllIsThere, interrupted)
                    : await fs.ReadStagedAsync(ino, offset, target, interrupted);
            }

            if (error == FsError.None)
                continue;
            file.OnReadReady(pages);

            // The kernel repeats a failed readahead by itself, and programs repeat a call after EINTR.
            return (error == FsError.FileInUse ? FsError.Cancelled : error, 0);
        }
    }

    /// <summary>Runs a release of file data while the kernel has no writable pages of the file.</summary>
    /// <returns>The result of the step.</returns>
    public async ValueTask<bool> ReleaseAsync(ulong ino, Func<ValueTask<bool>> step)
    {
        var file = Files.Open(ino, SharedAccess.None);
        _ = await file.PageLock.EnterAsync(CancellationToken.None);
        try
        {
            if (file.LeasedMode == LockMode.Write)
                await DropAllAsync(file);
            return await step();
        }
        finally
        {
            file.PageLock.Leave();
            Files.Close(ino, SharedAccess.None);
        }
    }

    /// <summary>Drops all pages of a file, and runs a step before any is supplied again.</summary>
    public async Task DropAndRunAsync(ulong ino, Action step)
    {
        var file = Files.Open(ino, SharedAccess.None);
        _ = await file.PageLock.EnterAsync(CancellationToken.None);
        await DropAllAsync(file);
        step();
        file.PageLock.Leave();
        Files.Close(ino, SharedAccess.None);
    }

    /// <summary>Has the kernel write back and drop a byte range of a file, if it may have pages.</summary>
    /// <returns>None or Cancelled.</returns>
    public ValueTask<FsError> DropRangeAsync(ulong ino, ulong offset, ulong length, CancellationToken interrupted) =>
        LockAndDropAsync(ino, offset, length, isUnleased: false, interrupted);

    /// <summary>Drops a byte range of pages that the kernel has filled by itself, without a READ.</summary>
    public Task DropUnleasedAsync(ulong ino, ulong offset, ulong length) =>
        LockAndDropAsync(ino, offset, length, isUnleased: true, CancellationToken.None).AsTask();

    /// <summary>Returns how many bytes of a writeback lie before EOF. The kernel may not know yet that another node has
    /// truncated the file.</summary>
    public async ValueTask<int> CountWithinAsync(ulong ino, ulong offset, int bytes)
    {
        var (error, size) = await fs.GetSizeForWriteBackAsync(ino);
        return error == FsError.None ? (int)Math.Min((ulong)bytes, size - Math.Min(size, offset)) : bytes;
    }

    /// <inheritdoc/>
    public Task FlushAndDropAsync(LockRange range) => FlushAndDropAsync(
        Enumerable.Range(0, (int)FormatConstants.LockGroupSize).Select(nr => range.Start.First + (ulong)nr));

    /// <summary>Makes the kernel write back and drop all pages of the given files.</summary>
    public async Task FlushAndDropAsync(IEnumerable<ulong> inos)
    {
        try
        {
            foreach (var file in Files.SelectForDrop(inos))
                await DropAllAsync(file);
        }
        catch (Exception failure)
        {
            fs.Isolate($"Cannot invalidate the cached pages of mapped files: {failure.Message}");
        }
    }

    /// <summary>Makes the kernel write back and drop the pages of the given files, because the mount is suspended.
    /// </summary>
    /// <remarks>The mount may resume and supply new pages at any time, so the files stay recorded as having pages. A
    /// writeback may wait for the leader, and must not delay the other files.</remarks>
    public async Task DropWhileSuspendedAsync(ulong[] inos)
    {
        try
        {
            var writable = new List<Task>();
            foreach (var file in Files.SelectForDrop(inos))
            {
                if (!fs.IsSuspended)
                    break;
                if (file.WriterCount > 0)
                    writable.Add(DropAsync(file, (0, OpenFileState.End)));
                else
                    await DropAsync(file, (0, OpenFileState.End));
            }

            await Task.WhenAll(writable);
        }
        catch (Exception failure)
        {
            fs.Isolate($"Cannot invalidate the cached pages of mapped files: {failure.Message}");
        }
    }

    /// <summary>Has the kernel write back and drop pages, while no read of the file's pages can succeed.</summary>
    /// <remarks>The kernel would block on a page with a pending READ, so those are skipped. If a new READ arrives, the
    /// notification may already be blocked on its page, so another thread repeats it without that page.</remarks>
    /// <param name="file">The file.</param>
    /// <param name="pages">The range to drop.</param>
    /// <param name="skipped">A page to leave out, because a buffered WRITE may have locked it.</param>
    public async Task DropAsync(
        OpenFileState file, (ulong From, ulong To) pages, (ulong From, ulong To) skipped = default)
    {
        if (pages == skipped)
            return;
        int asked = file.ReadsBegun;
        var dropped = DropAnsweredAsync();
        while (!await dropped.EndsWithinAsync(PollMs))
        {
            // That WRITE may be waiting for this call.
            if (file.Buffered?.PartialPage is { To: > 0 } partial && partial != skipped
                && !await TryDropPartialPageAsync(file, partial))
            {
                skipped = partial;
            }
            else if (asked == file.ReadsBegun)
            {
                continue;
            }

            asked = file.ReadsBegun;
            dropped = DropAnsweredAsync();
        }

        Task DropAnsweredAsync() => notifier.DropPagesAsync(file.Ino, file.ListIdleRanges(pages, skipped));
    }

    /// <summary>Drops the last page of a buffered WRITE, unless it is locked and holds no valid data.</summary>
    /// <remarks>A notification that stays blocked although no writeback arrives is waiting for the writer.</remarks>
    /// <returns>False if the page is locked.</returns>
    public async Task<bool> TryDropPartialPageAsync(OpenFileState file, (ulong From, ulong To) page)
    {
        var (dropped, isBlocked) = notifier.BeginDrop(file.Ino, page);
        int? writebacks = file.WritebackCount;

        // Count polls, not time: while the daemon is not running, it cannot see a writeback either.
        for (int polls = 0; !await dropped.EndsWithinAsync(BlockedPollMs); polls++)
        {
            int? current = file.WritebackCount;
            if (current is null || current != writebacks || !isBlocked())
                (polls, writebacks) = (0, current);
            if (polls * BlockedPollMs >= DentryLeases.ReplyMarginMs || file.ListIdleRanges(page).Count == 0)
                return false;
        }

        return true;
    }

    // Stale: the kernel's size is too large or is changing, so a process could see zeros that are not in the file.
    // WouldBlock: the mount was suspended meanwhile, and its invalidation may have skipped these pages.
    // FileInUse: the READ must fail.
    private async ValueTask<(FsError Error, int Read)> FetchAsync(
        FuseRequest request, OpenFileState file, ulong offset, Memory<byte> target, bool isAccess)
    {
        var (pinned, interrupted) = (request.Pinned, request.Interrupted);
        if (await file.PageLock.EnterSharedAsync(interrupted) != FsError.None)
            return (FsError.Cancelled, 0);
        var mode = file.WriterCount > 0 ? LockMode.Write : LockMode.Read;
        var (error, lease) = await BorrowAsync(file, mode, interrupted);
        int read = 0;
        try
        {
            const WriteFlags isAllThere = UntilAllIsThere | WriteFlags.NeverWaits;
            if (error == FsError.None && mode == LockMode.Write)
                (error, _) = await fs.WriteAsync(file.Ino, offset, target, false, false, isAllThere, interrupted);
            if (error == FsError.None)
            {
                (error, read) = await fs.ReadAsync(
                    file.Ino, offset, target, waitsForStaging: false, interrupted, isAccess, isPaging: true, pinned);
            }

            if (error != FsError.None)
                return (error, 0);
            if (!await Sizes.TrySettleForReadAsync(file, offset, read == 0 ? 0 : offset + (ulong)read))
                return (FsError.Stale, 0);
            file.OnLeased(mode);
            if (file.CachedReaderCount > 0 && read < target.Length)
                error = await CheckLastPageAsync(file, request.Header.Pid, target.Length);
            if (error != FsError.None)
                return (error, 0);
            var pages = OpenFileState.PagesOf(offset, (ulong)target.Length);
            file.Buffered?.OnSupplied(pages);
            if (mode == LockMode.Write)
                Files.OnSupplying(file);
            file.OnReadReady(pages);
            if (!fs.IsSuspended)
                return (error, read);
            file.OnReadBegun(pages);
            return (FsError.WouldBlock, 0);
        }
        finally
        {
            if (lease is not null)
                fs.EndFetch(lease);
            file.PageLock.LeaveShared();
        }
    }

    // If a writer waits for the page, it may raise the size before read(2) looks at it. A page fault sees zeros past
    // EOF anyway, and a failure would raise SIGBUS.
    private async ValueTask<FsError> CheckLastPageAsync(OpenFileState file, uint reader, int bytes)
    {
        var error = await Sizes.LowerAsync(file);
        if (error != FsError.FileInUse)
            return error;
        if (_calls.TryRead(reader, MayBePageFault, out bool isFault))
            return isFault ? FsError.None : error;

        // The thread is running. It is about to wait, unless this is readahead.
        return bytes > Environment.SystemPageSize ? error : FsError.Stale;

        static bool MayBePageFault(ReadOnlySpan<byte> line, Architecture cpu) =>
            line.IsEmpty || SystemCalls.IsPageFault(line, cpu);
    }

    // A handoff that this call waits for may be blocked on the page of a buffered WRITE, which needs the page lock. So
    // the READ gives way to it, and starts again.
    private async ValueTask<(FsError Error, PageCacheLease? Lease)> BorrowAsync(
        OpenFileState file, LockMode mode, CancellationToken interrupted)
    {
        if (file.Buffered is not { } buffered)
            return await fs.BorrowAsync(file.Ino, mode, this, interrupted);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(interrupted, buffered.Arrival);
        return await fs.BorrowAsync(file.Ino, mode, this, either.Token);
    }

    private async ValueTask<FsError> LockAndDropAsync(
        ulong ino, ulong offset, ulong length, bool isUnleased, CancellationToken interrupted)
    {
        var file = Files.Open(ino, SharedAccess.None);
        var error = await file.PageLock.EnterAsync(interrupted);
        if (error == FsError.None)
        {
            if (isUnleased || file.HasPages)
                await DropAsync(file, OpenFileState.PagesOf(offset, length));
            file.PageLock.Leave();
        }

        Files.Close(ino, SharedAccess.None);
        return error;
    }

    private async Task DropAllAsync(OpenFileState file)
    {
        file.DropStartedMs = Environment.TickCount64;
        await DropAsync(file, (0, OpenFileState.End));
        file.DropStartedMs = 0;
        file.LeasedMode = LockMode.Null;
        file.HasStalePages = false;
        file.Buffered?.ForgetSupplied();
    }
}
