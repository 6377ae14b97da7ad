using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.TapeStores;
using ScoutFs.Tape.Cartridges;
using ScoutFs.Tape.Format;
using ScoutFs.Tape.Libraries;
using ScoutFs.Tape.Scsi;

namespace ScoutFs.Archiver.TapeMoving;

/// <summary>Serves the requests for evicted data: one task for each cartridge, in the order of the tape.</summary>
internal sealed class TapeRecalls(TapePool pool, CacheEvictor evictor)
{
    private const int MaxRequests = 100_000;

    // Each is two reads. The second attempt follows a new mount, in another drive if one is free.
    private const int MaxAttempts = 2;

    private static readonly TimeSpan MaxTurn = TimeSpan.FromHours(2);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan MinPoll = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan MaxBackoff = TimeSpan.FromMinutes(5);

    // The requests for a folder arrive one by one. A sweep that began with the first would pass over the others.
    private static readonly TimeSpan BatchGap = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan MaxBatchTime = TimeSpan.FromSeconds(3);

    // Requests that cannot be served are deleted after this time. Readers that still wait repeat theirs.
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(10);

    private readonly ConcurrentDictionary<string, Sweep> _sweeps = new();
    private readonly ConcurrentDictionary<string, bool> _known = new();
    private readonly Signal _served = new();
    private readonly List<(TapePlace Place, long At)> _batch = [];
    private long? _servedAt;

    /// <summary>The number of requests that wait.</summary>
    public int Count => _known.Count;

    /// <summary>The cartridges that requests wait for, and that are out of reach.</summary>
    public IReadOnlyList<string> Wanted =>
        [.. _sweeps.Keys.Where(barcode => !pool.Library.Has(barcode)).Order(StringComparer.Ordinal)];

    /// <summary>Takes up new requests. Not concurrently with itself.</summary>
    public async Task PollAsync(CancellationToken end)
    {
        foreach (var (barcode, sweep) in _sweeps.Where(one => one.Value.Serving.IsCompleted))
        {
            await sweep.Serving.WaitAsync(end);
            if (sweep.First(null) is null && _sweeps.TryRemove(barcode, out _))
                _ = pool.Problems.TryRemove(SubjectOf(barcode), out _);
        }

        int batchCount = _batch.Count;
        await foreach (var marker in pool.Cache.ListAsync(TapeKeys.Requests, end).TakeWhile(_ => Count < MaxRequests))
        {
            if (_known.ContainsKey(marker.Version))
                continue;
            if (await FindAsync(marker, end) is not { } place)
            {
                await pool.Cache.DeleteAsync(TapeKeys.Requests + TapeKeys.NameOf(marker), end);
                continue;
            }

            if (!_sweeps.ContainsKey(place.Barcode) && !pool.Library.Has(place.Barcode))
                await pool.Library.RefreshAsync(expectsChange: true, end);
            _known[marker.Version] = true;
            _batch.Add((place, pool.Time.GetTimestamp()));
        }

        if (_batch.Count > 0 && IsBatchComplete(hasGrown: _batch.Count > batchCount))
        {
            foreach (var (place, _) in _batch)
                _sweeps.GetOrAdd(place.Barcode, _ => new Sweep()).Add(place.Member);
            _batch.Clear();
        }

        var idle = _sweeps.Where(one => one.Value.Serving.IsCompleted);
        foreach (var (barcode, sweep) in idle.OrderBy(one => one.Key, StringComparer.Ordinal))
            sweep.Serving = Task.Run(() => ServeAsync(barcode, sweep, end), CancellationToken.None);
    }

    /// <summary>Waits until the next poll. A reader that has just got its file will soon request the next.</summary>
    public async Task PauseAsync(TimeSpan shortest, TimeSpan longest, CancellationToken end)
    {
        var served = _served.Next;
        var first = shortest > MinPoll ? shortest : MinPoll;
        var quiet = _batch.Count > 0 ? TimeSpan.Zero
            : _servedAt is { } at ? pool.Time.GetElapsedTime(at) / 4
            : longest;
        await Task.Delay(first, pool.Time, end);
        await Signal.WaitAsync(served, quiet < longest - first ? quiet : longest - first, pool.Time, end);
        _servedAt = served.IsCompleted ? pool.Time.GetTimestamp() : _servedAt;
    }

    /// <summary>Waits until each request that exists now is served, or needs a person.</summary>
    public async Task AwaitRequestedAsync(CancellationToken end)
    {
        foreach (var marker in await pool.Cache.ListAsync(TapeKeys.Requests, end).Take(MaxRequests).ToListAsync(end))
        {
            while (await pool.Cache.HasAsync(TapeKeys.Requests + TapeKeys.NameOf(marker), end)
                && await FindAsync(marker, end) is { Barcode: var barcode } && pool.Library.Has(barcode)
                && !pool.Problems.ContainsKey(SubjectOf(barcode)))
                await Signal.WaitAsync(_served.Next, Pause / 5, pool.Time, end);
        }
    }

    /// <summary>Waits for the tasks after their cancellation.</summary>
    public async Task DrainAsync() => await Task.WhenAll(_sweeps.Values.Select(sweep => sweep.Serving))
        .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private static string SubjectOf(string barcode) => $"{barcode} cannot be read";

    private bool IsBatchComplete(bool hasGrown) => pool.Time.GetElapsedTime(_batch[0].At) >= MaxBatchTime
        || (!hasGrown && (_batch.Count == 1 || pool.Time.GetElapsedTime(_batch[^1].At) >= BatchGap));

    // Null: there is nothing to read.
    private async Task<TapePlace?> FindAsync(BundleEntry entry, CancellationToken end) =>
        await pool.Cache.FindCurrentAsync(entry, end) is null || await pool.Cache.IsCachedAsync(entry, end)
            ? null
            : (await pool.Cache.LocateAsync(entry, end))?.Place;

    private async Task ServeAsync(string barcode, Sweep sweep, CancellationToken end)
    {
        var (since, backoff) = (pool.Time.GetTimestamp(), Pause / 2);
        while (sweep.First(null) is { } first)
        {
            bool isAbsent = !pool.Library.Has(barcode);
            if (await pool.TryAsync(SubjectOf(barcode), () => StepAsync(first, isAbsent)))
                continue;
            backoff = 2 * backoff < MaxBackoff ? 2 * backoff : MaxBackoff;
            await Task.Delay(backoff, pool.Time, end);
        }

        Task ReadAsync(MountedTape tape, Cartridge cartridge) => SweepAsync(tape, cartridge.Label, sweep, end);

        async Task StepAsync(BundleMember first, bool isAbsent)
        {
            if (pool.Time.GetElapsedTime(since) > MaxWait)
            {
                while (sweep.First(null) is { } expired)
                    await FinishAsync(sweep, expired, end);
                since = pool.Time.GetTimestamp();
                await Task.Delay(3 * Pause, pool.Time, end);
            }
            else if ((await FindAsync(first.Entry, end))?.Barcode != barcode)
            {
                Forget(sweep, first);
            }
            else if (isAbsent)
            {
                await Task.Delay(Pause / 5, pool.Time, end);
            }
            else
            {
                long began = pool.Time.GetTimestamp();
                try
                {
                    await pool.UseAsync(barcode, "reading", ReadAsync, end, TurnKind.Recall);
                    (since, backoff) = (began, Pause / 2);
                }
                finally
                {
                    // Only the pauses count as waiting.
                    since += pool.Time.GetTimestamp() - began;
                }
            }
        }
    }

    // Requests behind the head wait for the next turn, so that a stream of them cannot keep the drive.
    private async Task SweepAsync(MountedTape tape, TapeLabel label, Sweep sweep, CancellationToken end)
    {
        var (start, hasFailed) = (pool.Time.GetTimestamp(), false);
        while (sweep.First(sweep.Last) is { } member)
        {
            // Other sweeps wait for the end of this pass, which saves mounts.
            if (pool.Library.HasOtherWork && pool.Time.GetElapsedTime(start) > MaxTurn)
                return;
            if (await FindAsync(member.Entry, end) is not { } place
                || (place.LabelId, place.Member) != (label.Id, member))
            {
                Forget(sweep, member);
            }
            else if (await RestoreAsync(tape, place, end))
            {
                await FinishAsync(sweep, member, end);
            }
            else if ((sweep.Failures[member] = sweep.Failures.GetValueOrDefault(member) + 1) < MaxAttempts)
            {
                hasFailed = true;
            }
            else
            {
                await pool.CondemnAsync(label, member, end);
                await FinishAsync(sweep, member, end);
            }

            sweep.Last = member;
        }

        sweep.Last = null;
        if (hasFailed)
            throw new TapeException(TapeFault.Medium, "Some data has read errors. The mover tries once more.");
    }

    private async Task<bool> RestoreAsync(MountedTape tape, TapePlace place, CancellationToken end)
    {
        try
        {
            if (place.FileBlock is { } block)
                await tape.LocateAsync(place.Member, block);
            bool isRestored = await pool.RestoreAsync(tape, place.Member, end);
            if (isRestored)
                evictor.Protect(place.Member.Entry);
            return isRestored;
        }
        catch (StoreException exception) when (exception.IsFull)
        {
            await evictor.TrimAsync(isFull: true, end);
            throw;
        }
    }

    private async Task FinishAsync(Sweep sweep, BundleMember member, CancellationToken end)
    {
        await pool.Cache.DeleteAsync(TapeKeys.Requests + TapeKeys.NameOf(member.Entry), end);
        Forget(sweep, member);
        _served.Raise();
    }

    private void Forget(Sweep sweep, BundleMember member)
    {
        sweep.Remove(member);
        _ = _known.TryRemove(member.Entry.Version, out _);
    }

    // The requests for one cartridge.
    private sealed class Sweep
    {
        // Also the monitor.
        private readonly SortedSet<BundleMember> _members = new(Comparer<BundleMember>.Create(
            (one, other) =>
                (one.File, one.Offset, one.Entry.Version).CompareTo((other.File, other.Offset, other.Entry.Version))));

        public Task Serving { get; set; } = Task.CompletedTask;

        public BundleMember? Last { get; set; }

        public Dictionary<BundleMember, int> Failures { get; } = [];

        public void Add(BundleMember member)
        {
            lock (_members)
                _ = _members.Add(member);
        }

        public void Remove(BundleMember member)
        {
            lock (_members)
                _ = _members.Remove(member);
        }

        public BundleMember? First(BundleMember? after)
        {
            lock (_members)
            {
                return after is null
                    ? _members.Min
                    : _members.GetViewBetween(
                        after with { Offset = after.Offset + 1 }, after with { File = int.MaxValue }).Min;
            }
        }
    }
}
