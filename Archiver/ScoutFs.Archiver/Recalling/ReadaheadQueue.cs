using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Recalling;

/// <summary>Recalls the files that <see cref="FolderReadahead"/> has planned, in the store's order. Thread-safe.
/// </summary>
/// <remarks>It occupies no slot of the recall queue and reports no failure: a reader that needs the data gets a recall
/// of its own.</remarks>
/// <param name="recall">From <see cref="ContentsRecall.ForReadahead"/>.</param>
/// <param name="settings">Its concurrency.</param>
/// <param name="staged">Receives the inode number of each file.</param>
/// <param name="time">The clock.</param>
internal sealed class ReadaheadQueue(
    ContentsRecall recall, RecallSettings settings, Action<ulong> staged, TimeProvider time)
{
    // One object in so many is checked for a retrieval fee.
    private const int SampleInterval = 16;

    private static readonly TimeSpan MaxRestoreTime = TimeSpan.FromHours(1);

    // Bounds the rate at which objects on tape are polled.
    private static readonly TimeSpan PausePerJob = TimeSpan.FromMilliseconds(5);

    private readonly Signal _changed = new();
    private readonly Lock _mutex = new();

    // Guarded by _mutex.
    private readonly Queue<Job> _ready = new();
    private readonly List<Job> _running = [];
    private readonly List<Job> _restoring = [];
    private (long Since, TimeSpan Length) _pause;
    private ulong _pendingBytes;

    /// <summary>Whether other readers wait, so that only one object is read at a time.</summary>
    public Func<bool> MustYield { get; set; } = () => false;

    /// <summary>The data comes from tape.</summary>
    public bool IsSequential => recall.Sources.Preferred.Traits.IsSequential;

    /// <summary>The most that is read ahead of one reader.</summary>
    public ulong MaxBytes =>
        IsSequential ? Math.Min(64UL << 30, (ulong)recall.Sources.Preferred.CacheBytes / 4) : 4UL << 30;

    /// <summary>The bytes that are still to be staged.</summary>
    public ulong PendingBytes
    {
        get
        {
            lock (_mutex)
                return _pendingBytes;
        }
    }

    /// <summary>Queues the first bytes of files.</summary>
    public void Add(FolderReader reader, IEnumerable<(InodeDescription File, ulong Bytes)> files)
    {
        var jobs = from file in files
                   let copy = OfflineCopy.Of(file.File)
                   where copy is not null
                   group file by copy.Key into same
                   select new Job(reader, same.Key, [.. same]) { Since = time.GetTimestamp() };
        lock (_mutex)
        {
            foreach (var (index, job) in jobs.OrderBy(job => job.Key, StringComparer.Ordinal).Index())
            {
                _ready.Enqueue(job with { IsSample = index % SampleInterval == 0 });
                _pendingBytes += job.Bytes;
                _ = Interlocked.Increment(ref reader.PendingCount);
            }
        }

        _changed.Raise();
    }

    /// <summary>Runs until it is canceled, and then forgets its jobs.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var tasks = new List<Task>();
        try
        {
            while (true)
            {
                var changed = _changed.Next;
                _ = tasks.RemoveAll(task => task.IsCompletedSuccessfully);
                if (tasks.Find(task => task.IsFaulted) is { } failed)
                    await failed;
                while (await TakeAsync(cancellationToken) is { } job)
                    tasks.Add(Task.Run(() => RunAsync(job, cancellationToken), CancellationToken.None));
                await Signal.WaitAsync(changed, FindTimeout(), time, cancellationToken);
            }
        }
        finally
        {
            await Task.WhenAll(tasks).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            lock (_mutex)
            {
                foreach (var job in _ready.Concat(_running).Concat(_restoring))
                    End(job);
                _ready.Clear();
                _running.Clear();
                _restoring.Clear();
            }
        }
    }

    private TimeSpan FindTimeout()
    {
        lock (_mutex)
            return _restoring.Count > 0 ? _pause.Length : Timeout.InfiniteTimeSpan;
    }

    private async Task<Job?> TakeAsync(CancellationToken cancellationToken)
    {
        while (Take(MustYield()) is { } job)
        {
            // The sample comes first, so that no job after it pays.
            if (job is { IsSample: true, Reader.IsBilled: false } && !IsSequential)
                job.Reader.IsBilled = await IsBilledAsync(job.Files[0].File, cancellationToken);
            if (!job.Reader.IsBilled)
                return job;
            Finish(job, null);
        }

        return null;
    }

    private Job? Take(bool yields)
    {
        lock (_mutex)
        {
            if (_ready.Count == 0 && time.GetElapsedTime(_pause.Since) >= _pause.Length)
            {
                _restoring.ForEach(_ready.Enqueue);
                _restoring.Clear();
            }

            if (!_ready.TryPeek(out var job))
                return null;
            var sizes = _running.Append(job).Select(one => one.Bytes);
            int limit = yields ? 1 : settings.CountFor(recall.Sources.Preferred.Latency, sizes);
            if (_running.Count >= limit)
                return null;
            _running.Add(_ready.Dequeue());
            return job;
        }
    }

    private async Task<bool> IsBilledAsync(InodeDescription file, CancellationToken cancellationToken)
    {
        var store = recall.Sources.Preferred;
        bool isCold = store.IsCold;
        _ = await Attempt.CatchAsync(
            async () => isCold = isCold
                || (store.MayBeCold && await recall.Sources.IsColdAsync(OfflineCopy.Of(file)!, cancellationToken)),
            exception => exception is StoreException or DamagedCopyException);
        return isCold;
    }

    private async Task RunAsync(Job job, CancellationToken cancellationToken)
    {
        StoreException? restore = null;
        try
        {
            await new BulkRecall(recall).RecallObjectAsync(
                job.Files.Select(one => one.File), job.Files.Max(one => one.Bytes), OnDone, cancellationToken);
        }
        catch (Exception exception) when (exception is VolumeCallException or OperationCanceledException)
        {
            restore = null;
        }
        finally
        {
            Finish(job, restore);
        }

        void OnDone(RecallOutcome outcome)
        {
            if (outcome.Bytes > 0)
                staged(outcome.Ino);
            if (outcome.Failure is StoreException { RetryAfter: not null, NeedsOperator: false } cold)
                restore = cold;
            job.Reader.IsBilled |= outcome.Failure is StoreException { IsCold: true, RetryAfter: null };
        }
    }

    private void Finish(Job job, StoreException? restore)
    {
        lock (_mutex)
        {
            _ = _running.Remove(job);
            var waited = time.GetElapsedTime(job.Since);
            if (restore is null || waited > MaxRestoreTime)
            {
                End(job);
            }
            else
            {
                _restoring.Add(job);
                _pause = (time.GetTimestamp(), restore.PauseAfter(waited) + (PausePerJob * _restoring.Count));
            }
        }

        _changed.Raise();
    }

    private void End(Job job)
    {
        _pendingBytes -= job.Bytes;
        _ = Interlocked.Decrement(ref job.Reader.PendingCount);
    }

    // The files of one object.
    private sealed record Job(FolderReader Reader, string Key, List<(InodeDescription File, ulong Bytes)> Files)
    {
        public ulong Bytes { get; } = Files.Aggregate(0UL, (sum, file) => sum + file.Bytes);

        public long Since { get; init; }

        public bool IsSample { get; init; }
    }
}
