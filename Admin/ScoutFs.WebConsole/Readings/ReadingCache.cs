using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.WebConsole.Readings;

/// <summary>The only place that reads sources. Callers get the last result at once, and so never hang. Thread-safe.
/// </summary>
/// <remarks>A source is read only while somebody asks for it, and by one read at a time.</remarks>
public sealed class ReadingCache(TimeProvider time) : IDisposable
{
    /// <summary>A read is canceled after this time.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    private const int MaxEntries = 64;
    private const int MaxRunning = 3;

    // An expensive source is read for at most a quarter of the time.
    private const int RestFactor = 3;

    private static readonly TimeSpan Unused = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Forgotten = TimeSpan.FromMinutes(10);

    private readonly SemaphoreSlim _slots = new(MaxRunning);
    private readonly Lock _mutex = new();

    // Guarded by _mutex, as are the entries.
    private readonly Dictionary<string, Entry> _entries = [];

    /// <summary>Returns what is known, and starts a read if one is due.</summary>
    public Reading<T> Get<T>(Source<T> source)
        where T : class
    {
        lock (_mutex)
        {
            var now = time.GetUtcNow();
            if (!_entries.TryGetValue(source.Name, out var entry))
                _entries[source.Name] = entry = new Entry(new Reading<T>(source.Name), source.IsVital);
            entry.UsedAt = time.GetTimestamp();
            var rest = source.IsVital || entry.Duration * RestFactor < source.Interval
                ? source.Interval
                : entry.Duration * RestFactor;
            if (entry.End is null && (entry.EndedAt is not { } ended || time.GetElapsedTime(ended) >= rest))
            {
                var end = entry.End = new CancellationTokenSource(Timeout, time);
                entry.Reading = entry.Reading with { RunningSince = now };
                entry.Running = Task.Run(() => ReadAsync(source, entry, end));
            }

            Evict();
            return (Reading<T>)entry.Reading;
        }
    }

    /// <summary>The same, after waiting for a first result until a deadline.</summary>
    public async Task<Reading<T>> GetAsync<T>(Source<T> source, Task deadline)
        where T : class
    {
        if (Get(source) is not { Time: null, Error: null })
            return Get(source);
        Task running;
        lock (_mutex)
            running = _entries.GetValueOrDefault(source.Name)?.Running ?? Task.CompletedTask;
        _ = await Task.WhenAny(running, deadline);
        return Get(source);
    }

    /// <summary>Cancels all reads.</summary>
    public void Dispose()
    {
        lock (_mutex)
        {
            foreach (var entry in _entries.Values.ToList())
                entry.End?.Cancel();
        }
    }

    // The reads of a page that was left must not occupy the slots, nor show old values on its next visit.
    private void Evict()
    {
        foreach (var (name, entry) in _entries.OrderBy(pair => pair.Value.UsedAt).ToList())
        {
            var age = time.GetElapsedTime(entry.UsedAt);
            bool isSurplus = !entry.IsVital && (_entries.Count > MaxEntries || age > Unused);
            if (!isSurplus && age < Forgotten)
                continue;
            _ = _entries.Remove(name);
            _ = entry.End?.CancelAsync();
        }
    }

    private async Task ReadAsync<T>(Source<T> source, Entry entry, CancellationTokenSource end)
        where T : class
    {
        var (began, start) = (time.GetUtcNow(), time.GetTimestamp());
        Answer<T> answer;
        bool hasSlot = false;
        try
        {
            hasSlot = !source.IsVital && await _slots.WaitAsync(System.Threading.Timeout.Infinite, end.Token);
            (began, start) = (time.GetUtcNow(), time.GetTimestamp());
            answer = await source.Read(Report, end.Token);
        }
        catch (Exception exception)
        {
            // The page shows every failure. One source must not end the console.
            answer = new(null, end.IsCancellationRequested
                ? $"There was no answer within {Timeout.TotalSeconds} seconds. {entry.Reading.Progress}".TrimEnd()
                : exception.Message);
        }

        if (hasSlot)
            _ = _slots.Release();
        lock (_mutex)
        {
            var old = (Reading<T>)entry.Reading;
            entry.Reading = new Reading<T>(source.Name)
            {
                Value = answer.Value ?? old.Value,
                Time = answer.Value is null ? old.Time : began,
                Error = answer.Error,
                HasFailed = answer.Value is null,
            };
            (entry.End, entry.EndedAt, entry.Duration) = (null, time.GetTimestamp(), time.GetElapsedTime(start));
        }

        end.Dispose();

        void Report(string progress)
        {
            lock (_mutex)
                entry.Reading = entry.Reading with { Progress = progress };
        }
    }

    private sealed class Entry(Reading reading, bool isVital)
    {
        public Reading Reading { get; set; } = reading;

        public bool IsVital => isVital;

        public long UsedAt { get; set; }

        public long? EndedAt { get; set; }

        public TimeSpan Duration { get; set; }

        public CancellationTokenSource? End { get; set; }

        public Task? Running { get; set; }
    }
}
