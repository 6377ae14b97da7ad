using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.Fuse.PageCache;
using ScoutFs.Driver.Fuse.Protocol;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Fuse.Coherence;

/// <summary>Corrects the size that the kernel has cached for an open file after other nodes have changed it.</summary>
/// <remarks>The kernel never requests the size for a page fault, and discards replies that crossed an invalidation,
/// although their callers still see them. An access past the cached size gets SIGBUS, and the kernel zeroes the tail of
/// the last page. Thread-safe.</remarks>
/// <param name="fs">The filesystem.</param>
/// <param name="notifier">Sends notifications to the kernel.</param>
/// <param name="files">Opens files of this mount.</param>
internal sealed class InodeSizeSync(FileSystem fs, FuseNotifier notifier, SelfMountFiles files)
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
    public bool MayBeTooLarge(OpenFileState file) => LastDoubtOf(file.Ino) is not 0 and var doubt
        && doubt != file.CheckedDoubt;

    /// <summary>Records the open of a file that was closed, and whose lock has not been lost recently. The kernel has
    /// refreshed the attributes for its permission check, and no notification can have crossed that reply.</summary>
    public void OnFirstOpen(OpenFileState file) => file.CheckedDoubt = LastDoubtOf(file.Ino);

    /// <summary>Ensures that the kernel's size of a file is at most the true one, while a READ of it is pending.
    /// </summary>
    /// <remarks>The caller holds a lease, so the true size is stable. The stat(2) that lowers the size then blocks on
    /// the pages of that READ, so a second call observes the result.</remarks>
    /// <returns>False after a timeout, so that the caller returns its lease.</returns>
    public async ValueTask<bool> TryLowerAsync(OpenFileState file)
    {
        const int blockedMs = 2;
        long doubt = LastDoubtOf(file.Ino);
        if (!MayBeTooLarge(file) || await fs.GetAttributesAsync(file.Ino, default) is not (FsError.None, var item))
            return true;
        var timeout = Task.Delay(LongestLoan);
        while (true)
        {
            var peeked = files.GetCachedSizeAsync(file.Ino, refreshes: false);
            if (await Task.WhenAny(peeked, timeout) == timeout)
                return false;
            if (await peeked is not { } cached || cached <= item.Size.Value)
                break;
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
                if (!_stale.Remove(file.Ino))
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
}
