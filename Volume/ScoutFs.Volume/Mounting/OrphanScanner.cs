using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Forest;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Mounting;

/// <summary>Finds inodes without links in the committed orphan items of all mounts
/// (docs/internals/storage.md).</summary>
/// <remarks>It reads without cluster locks, so its results are only hints: <see cref="InodeDeletion"/> decides under
/// the write lock. Thread-safe.</remarks>
/// <param name="mount">The mount.</param>
internal sealed class OrphanScanner(Mount mount)
{
    private const int BatchItems = 1024;
    private const int StaleAttempts = 3;

    // A watched group is read once a second for 12 s: a kernel-module node commits its unlink within 10 s.
    private const int WatchTicks = 60;
    private const int TicksPerRead = 5;
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(200);

    private static readonly TimeSpan EvictionTime = TimeSpan.FromSeconds(1);

    // Guarded by the mount-wide lock. Remaining ticks by inode group, and unlinked inodes that the front end should
    // evict.
    private readonly SortedDictionary<ulong, int> _watched = [];
    private readonly HashSet<ulong> _toEvict = [];
    private TaskCompletionSource? _idle;

    // The greatest seq of an orphan item in the previous scan.
    private ulong _scannedSeq;

    // State of DeleteNewAsync: the logs root that it last read, and the orphans in it.
    private BlockRef _triedLogs;
    private HashSet<ulong> _tried = [];

    // Guarded by the mount-wide lock.
    private long _postponedAt;

    /// <summary>A deletion was postponed so recently that the OS may be about to drop its reference: a FUSE FORGET or a
    /// Windows Close arrives after the application's call has returned.</summary>
    public bool IsEvicting
    {
        get
        {
            lock (mount.Gate)
                return mount.OpenInodes.UnlinkedCount > 0 && mount.Time.GetElapsedTime(_postponedAt) < EvictionTime;
        }
    }

    /// <summary>Another mount wants to delete inodes of a group in which this mount uses some.</summary>
    public void Watch(ulong group)
    {
        lock (mount.Gate)
        {
            _watched[group] = WatchTicks;
            _ = _idle?.TrySetResult();
        }
    }

    /// <summary>Defers the deletion of an inode until this mount drops its last reference, and has the front end evict
    /// the inode if it is only cached.</summary>
    /// <returns>False if this mount does not use the inode.</returns>
    public bool PostponeIfInUse(ulong ino)
    {
        lock (mount.Gate)
        {
            int count = mount.OpenInodes.UnlinkedCount;
            if (!mount.OpenInodes.Defer(ino))
                return false;
            if (mount.OpenInodes.UnlinkedCount > count)
                _postponedAt = mount.Time.GetTimestamp();
            if (mount.InodeCaches is not null && _toEvict.Add(ino))
                _ = _idle?.TrySetResult();
            return true;
        }
    }

    /// <summary>Reads the watched groups and evicts unlinked inodes, until canceled.</summary>
    public async Task WatchAsync(CancellationToken cancellationToken)
    {
        var orphans = new List<Orphan>();
        while (await WaitForWorkAsync().OrCancelledAsync(cancellationToken) == FsError.None
            && await mount.Time.DelayAsync(Tick, cancellationToken) && !mount.Transaction.IsIsolated)
        {
            foreach (ulong group in TakeDueGroups())
            {
                ulong first = group * FormatConstants.LockGroupSize;
                _ = await ReadAsync(first, first + (FormatConstants.LockGroupSize - 1), orphans, cancellationToken);
                foreach (var orphan in orphans)
                    _ = PostponeIfInUse(orphan.Ino);
            }

            ulong[] inos;
            lock (mount.Gate)
            {
                inos = [.. _toEvict.Where(mount.OpenInodes.IsOpen).Order()];
                _toEvict.Clear();
            }

            if (inos.Length > 0)
                await mount.InodeCaches!.EvictAsync(inos, cancellationToken);
        }
    }

    /// <summary>Deletes the orphans that no mount uses or is about to delete. One caller at a time.</summary>
    public async ValueTask ScanAsync(CancellationToken cancellationToken)
    {
        var counters = mount.Counters;
        counters.Add(Counter.OrphanScan);
        ulong oldSeq = _scannedSeq;
        var orphans = new List<Orphan>();
        for (ulong from = 0; !cancellationToken.IsCancellationRequested;)
        {
            bool isRead = await ReadAsync(from, ulong.MaxValue, orphans, cancellationToken) == FsError.None;
            counters.Add(Counter.OrphanScanItem, orphans.Count);
            if (!isRead || (orphans.Count == 0 && from == 0))
                counters.Add(isRead ? Counter.OrphanScanEmpty : Counter.OrphanScanError);
            if (!isRead || orphans.Count == 0)
                return;
            from = orphans[^1].Ino + 1;
            var candidates = new List<ulong>();
            foreach (var orphan in orphans)
            {
                _scannedSeq = Math.Max(_scannedSeq, orphan.Seq);

                // The mount that wrote a recent item is deleting that inode; taking its lock would only slow it down.
                if (PostponeIfInUse(orphan.Ino))
                    counters.Add(Counter.OrphanScanCached);
                else if (!orphan.IsInOpenLog || orphan.Seq <= oldSeq)
                    candidates.Add(orphan.Ino);
            }

            if (!await DeleteUnusedAsync(candidates, cancellationToken) || from == 0)
                return;
        }
    }

    /// <summary>Starts deleting orphans without waiting for their removers, because an operation needs the space. One
    /// caller at a time.</summary>
    /// <remarks>Tries each orphan once, so those that stay open do not delay every ENOSPC.</remarks>
    public async ValueTask DeleteNewAsync(CancellationToken cancellationToken)
    {
        var (error, roots) = await mount.Leader.GetRootsAsync(cancellationToken);
        if (error != FsError.None || _triedLogs.SameAs(roots.LogsRoot.Ref))
            return;
        var orphans = new List<Orphan>();
        if (await ReadAsync(0, ulong.MaxValue, orphans, cancellationToken) != FsError.None)
            return;
        _triedLogs = roots.LogsRoot.Ref;
        var tried = _tried;
        _tried = [.. orphans.Select(static orphan => orphan.Ino)];
        lock (mount.Gate)
        {
            foreach (var orphan in orphans.Where(orphan => !tried.Contains(orphan.Ino)))
            {
                if (!PostponeIfInUse(orphan.Ino))
                    mount.Deletion.Start(orphan.Ino);
                else if (mount.InodeCaches is not null)
                    _postponedAt = mount.Time.GetTimestamp();
            }
        }
    }

    private async ValueTask<bool> DeleteUnusedAsync(List<ulong> inos, CancellationToken cancellationToken)
    {
        var (error, unused) = await mount.Deletion.ListUnusedByPeersAsync(inos, cancellationToken);
        if (error != FsError.None)
        {
            mount.Counters.Add(Counter.OrphanScanError);
            return false;
        }

        mount.Counters.Add(Counter.OrphanScanOmapSet, inos.Count - unused.Count);
        mount.Counters.Add(Counter.OrphanScanAttempts, unused.Count);
        unused.ForEach(mount.Deletion.Start);
        return unused.Count == 0
            || await mount.Deletion.DrainAsync().AsTask().OrCancelledAsync(cancellationToken) == FsError.None;
    }

    private Task WaitForWorkAsync()
    {
        lock (mount.Gate)
        {
            _idle = _watched.Count + _toEvict.Count > 0
                ? null
                : new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return _idle?.Task ?? Task.CompletedTask;
        }
    }

    private List<ulong> TakeDueGroups()
    {
        var due = new List<ulong>();
        lock (mount.Gate)
        {
            foreach (var (group, ticks) in _watched.ToArray())
            {
                if (ticks % TicksPerRead == 0)
                    due.Add(group);
                if (ticks == 0)
                    _ = _watched.Remove(group);
                else
                    _watched[group] = ticks - 1;
            }
        }

        return due;
    }

    // Other mounts reuse the blocks of their log trees, so a stale block is no sign of corruption.
    private async ValueTask<FsError> ReadAsync(
        ulong first, ulong last, List<Orphan> orphans, CancellationToken cancellationToken)
    {
        var error = FsError.Stale;
        for (int attempt = 0; attempt < StaleAttempts && error == FsError.Stale; attempt++)
            error = await ReadOnceAsync(first, last, orphans, cancellationToken);
        return error;
    }

    private async ValueTask<FsError> ReadOnceAsync(
        ulong first, ulong last, List<Orphan> orphans, CancellationToken cancellationToken)
    {
        orphans.Clear();
        var (error, roots) = await mount.Leader.GetRootsAsync(cancellationToken);
        if (error != FsError.None)
            return error;
        (var forest, error, _) = await ForestRoots.LoadAsync(
            mount.Cache, roots.FsRoot, roots.LogsRoot, default, cancellationToken);
        if (forest is null)
            return error;
        var openLogs = forest.Logs.Where(static log => !log.IsFinalized)
            .Select(static log => (log.Rid.Value, log.Nr.Value)).ToHashSet();
        using var cursor = new ForestCursor(mount.Cache, forest);
        var status = await cursor.SeekAsync(Keys.Orphan(first), Keys.Orphan(last), cancellationToken);
        while (status == BtreeStatus.Found && orphans.Count < BatchItems)
        {
            var source = cursor.Source;
            orphans.Add(new Orphan(cursor.Key.Second, cursor.Seq, openLogs.Contains((source.Rid, source.Nr))));
            status = await cursor.MoveNextAsync(cancellationToken);
        }

        return status == BtreeStatus.Corrupt ? cursor.Error : FsError.None;
    }

    private readonly record struct Orphan(ulong Ino, ulong Seq, bool IsInOpenLog);
}
