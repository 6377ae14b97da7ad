using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.Fuse.PageCache;
using ScoutFs.Driver.Fuse.Protocol;
using ScoutFs.Volume.Format;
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
internal sealed class InodeSizeSync(FileSystem fs, FuseNotifier notifier, SelfMountFiles files, OpenFileTable open)
{
    private const int FewInodes = 1024;

    // The kernel may block our stat(2) on a page or a directory that waits for the request that we are handling.
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    // For the same reason, other nodes wait no longer than this for a lock that is kept for such a call.
    private static readonly TimeSpan LongestLoan = TimeSpan.FromMilliseconds(500);

    // Inodes that may be longer than the kernel knows. The set is the lock for itself and for the limit.
    private readonly HashSet<ulong> _stale = [];
    private int _limit = FewInodes;

    // Inodes whose cached size may be wrong in either direction, with the serial of their last MarkStale. Same lock.
    private readonly Dictionary<ulong, long> _unverified = [];
    private long _countDoubts;

    // Sizes that a reply or a notification is about to give to the kernel. Same lock.
    private readonly List<Resize> _resizes = [];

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

    /// <summary>Records that a reply has the size of a file.</summary>
    public void OnReplying(ulong ino, ulong sizeBytes)
    {
        if (sizeBytes % FormatConstants.SmallBlockBytes != 0 && open.FindOpen(ino) is { ReaderCount: > 0 } file
            && (PendingSizeOf(ino) is not null || MayBeTooLarge(file)))
        {
            file.OnCut(sizeBytes);
        }
    }

    /// <summary>Records the open of a file that was closed, and whose lock has not been lost recently. The kernel has
    /// refreshed the attributes for its permission check, and no notification can have crossed that reply.</summary>
    public void OnFirstOpen(OpenFileState file) => file.CheckedDoubt = LastDoubtOf(file);

    /// <summary>Ensures that the kernel's size of a file is at most the true one, while a READ of it is pending.
    /// </summary>
    /// <remarks>The caller holds a lease, so the true size is stable. The stat(2) that lowers the size then blocks on
    /// the pages of that READ, so a second call observes the result.</remarks>
    /// <returns>False during a resize, which may need the lock, or after a timeout. The caller then returns its lease.
    /// </returns>
    public async ValueTask<bool> TryLowerAsync(OpenFileState file)
    {
        const int blockedMs = 2;
        ulong? pending = PendingSizeOf(file.Ino);
        long doubt = LastDoubtOf(file);
        if ((pending is null && !MayBeTooLarge(file))
            || await fs.GetAttributesAsync(file.Ino, default) is not (FsError.None, var item))
        {
            return true;
        }

        if (pending > item.Size.Value)
            return false;
        var timeout = Task.Delay(LongestLoan);
        while (true)
        {
            var peeked = files.GetCachedSizeAsync(file.Ino, refreshes: false);
            if (await Task.WhenAny(peeked, timeout) == timeout)
                return false;
            if (await peeked is not { } cached || cached <= item.Size.Value)
                break;
            if (PendingSizeOf(file.Ino) is not null)
                return false;
            _ = await Task.WhenAny(files.GetCachedSizeAsync(file.Ino, refreshes: true), Task.Delay(blockedMs));
            if (timeout.IsCompleted)
                return false;
        }

        file.CheckedDoubt = doubt;
        return true;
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
    /// <param name="borrower">The mount's holder of page cache leases.</param>
    public async ValueTask CorrectAsync(ulong ino, bool isLocked, IPageCacheLeaseHolder borrower)
    {
        long start = Stopwatch.GetTimestamp();
        bool isDone = await CompareAsync(ino, isLocked, refreshes: false);
        while (!isDone && Stopwatch.GetElapsedTime(start) < Timeout)
        {
            // While the lease keeps the lock on this node, no invalidation can cross a reply.
            var (_, lease) = await fs.BorrowAsync(ino, LockMode.Read, borrower, default);
            var refreshed = RefreshAsync(ino, isLocked);
            _ = await Task.WhenAny(refreshed, Task.Delay(LongestLoan));
            if (lease is not null)
                fs.EndFetch(lease);
            isDone = await refreshed;
        }
    }

    /// <summary>Raises the kernel's size of a file to one that another node has reported.</summary>
    public async Task OnReportedAsync(OpenFileState file, ulong sizeBytes)
    {
        using var resize = BeginResize(file.Ino, sizeBytes);

        // Leased pages are newer than any notice, and so is the size that came with them.
        if (file.HasStalePages || !file.HasPages)
            await RaiseAsync(file.Ino, sizeBytes);
    }

    /// <summary>Raises the kernel's size of a file to one that it has had.</summary>
    public async Task RaiseAsync(ulong ino, ulong sizeBytes)
    {
        // The file may have been truncated since.
        MarkStale(ino);
        if (sizeBytes != 0)
            await notifier.RaiseSizeAsync(ino, sizeBytes);
        MarkStale(ino);
    }

    /// <summary>Raises the kernel's size of a file to at least its current size, unless that cannot be read.</summary>
    public async ValueTask SettleAsync(OpenFileState file, CancellationToken interrupted)
    {
        if (await file.Sizing.EnterAsync(interrupted) != FsError.None)
            return;
        try
        {
            lock (_stale)
            {
                bool isResized = file.CachedReaderCount > 0
                    && (file.SettledResize != file.LastResize || PendingSizeOf(file.Ino) is not null);
                file.SettledResize = file.LastResize;
                if (!_stale.Remove(file.Ino) && !isResized)
                    return;
            }

            var (error, item) = await fs.GetAttributesAsync(file.Ino, interrupted);
            if (error != FsError.None)
                MarkStale(file.Ino);
            else if (item.Size != 0UL)
                await notifier.RaiseSizeAsync(file.Ino, item.Size);
        }
        finally
        {
            file.Sizing.Leave();
        }
    }

    /// <summary>Waits for a raise that has read the size before a truncate, and must not follow the reply.</summary>
    public async ValueTask AwaitRaiseAsync(ulong ino)
    {
        if (open.FindOpen(ino) is { } file && await file.Sizing.EnterAsync(default) == FsError.None)
            file.Sizing.Leave();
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

    // The first GETATTR after a lock handoff raises the size by a notification, so the kernel discards its reply.
    private async Task<bool> RefreshAsync(ulong ino, bool isLocked) =>
        await CompareAsync(ino, isLocked, refreshes: true) || await CompareAsync(ino, isLocked, refreshes: true);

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
            return await files.GetCachedSizeAsync(ino, refreshes).WaitAsync(Timeout);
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
