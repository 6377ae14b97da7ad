using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.TapeStores;

/// <summary>Reads the runs in a cache. Thread-safe.</summary>
/// <remarks>The loss of a run never has <see cref="StoreException.IsLoss"/>: a caller would take that for the loss of
/// the object that it has asked for.</remarks>
internal sealed class RunReader(IObjectStore medium)
{
    private const int MaxCachedBytes = 16 << 20;
    private const int MaxWindowBytes = 2 << 20;

    private readonly ConcurrentDictionary<(string Run, long Offset), RunRecord[]> _blocks = new();
    private long _cachedBytes;

    /// <summary>The value of a key; null if the run lacks it.</summary>
    public async Task<byte[]?> FindAsync(SortedRun run, string key, CancellationToken end)
    {
        var block = run.Root;
        for (int height = run.Height; ; height--)
        {
            var records = await ReadCachedAsync(run, block, end);
            int at = Seek(records, key);
            if (at == records.Length || height == 0)
                return at < records.Length && records[at].Key == key ? records[at].Value : null;
            block = SortedRun.Block.Parse(records[at].Value);
        }
    }

    /// <summary>The records of several runs from a key on. Of those with the same key, that of the first run counts.
    /// </summary>
    public async IAsyncEnumerable<(RunRecord Record, SortedRun Run)> ScanAsync(
        IReadOnlyList<SortedRun> runs, string from, [EnumeratorCancellation] CancellationToken end)
    {
        var cursors = runs.Select(run => ScanAsync(run, run.Root, run.Height, from, new(), end).GetAsyncEnumerator(end))
            .ToList();
        var heads = new PriorityQueue<int, (string Key, int Index)>(Comparer<(string Key, int Index)>.Create(
            (one, other) => string.CompareOrdinal(one.Key, other.Key) is not 0 and int order
                ? order
                : one.Index - other.Index));
        try
        {
            for (int index = 0; index < cursors.Count; index++)
                await AdvanceAsync(index);
            for (string? last = null; heads.TryDequeue(out int index, out var head); last = head.Key)
            {
                if (head.Key != last)
                    yield return (cursors[index].Current, runs[index]);
                await AdvanceAsync(index);
            }
        }
        finally
        {
            foreach (var cursor in cursors)
                await cursor.DisposeAsync();
        }

        async ValueTask AdvanceAsync(int index)
        {
            if (await cursors[index].MoveNextAsync())
                heads.Enqueue(index, (cursors[index].Current.Key, index));
        }
    }

    /// <summary>The failure for a run that cannot be used.</summary>
    public StoreException Damaged(SortedRun run) => new(
        $"{run.Key} in {medium.Name} is missing or damaged. Run \"scoutfs-archiver tape recover\", which restores it.");

    // The first record whose key is not less.
    private static int Seek(RunRecord[] records, string key)
    {
        int low = 0;
        for (int high = records.Length; low < high;)
        {
            int middle = (low + high) / 2;
            (low, high) = string.CompareOrdinal(records[middle].Key, key) < 0 ? (middle + 1, high) : (low, middle);
        }

        return low;
    }

    private async IAsyncEnumerable<RunRecord> ScanAsync(
        SortedRun run,
        SortedRun.Block block,
        int height,
        string from,
        Window window,
        [EnumeratorCancellation] CancellationToken end)
    {
        // Only the first block of a long scan enters the cache, which lookups need.
        var records = height > 0 || window.BlockCount++ == 0
            ? await ReadCachedAsync(run, block, end)
            : await ReadAsync(run, block, window, end);
        foreach (var record in records.Skip(Seek(records, from)))
        {
            if (height == 0)
            {
                yield return record;
                continue;
            }

            var child = SortedRun.Block.Parse(record.Value);
            await foreach (var found in ScanAsync(run, child, height - 1, from, window, end))
                yield return found;
        }
    }

    private async ValueTask<RunRecord[]> ReadCachedAsync(SortedRun run, SortedRun.Block block, CancellationToken end)
    {
        if (_blocks.TryGetValue((run.Key, block.Offset), out var records))
            return records;
        records = await ReadAsync(run, block, new(), end);
        if (Interlocked.Add(ref _cachedBytes, records.Sum(record => record.Bytes)) > MaxCachedBytes)
        {
            _blocks.Clear();
            Volatile.Write(ref _cachedBytes, 0);
        }

        return _blocks[(run.Key, block.Offset)] = records;
    }

    private async Task<RunRecord[]> ReadAsync(
        SortedRun run, SortedRun.Block block, Window window, CancellationToken end)
    {
        if (block.Offset < window.Offset || block.Offset + block.Bytes > window.Offset + window.Count)
        {
            byte[] bytes = new byte[Math.Max(block.Bytes, Math.Min(2 * window.Bytes.Length, MaxWindowBytes))];
            (window.Offset, window.Bytes) = (block.Offset, bytes);
            window.Count = await Attempt.OrDefaultAsync(
                async () =>
                {
                    long length = Math.Min(bytes.Length, Math.Max(1, run.Bytes - block.Offset));
                    await using var stream = await medium.OpenAsync(run.Key, block.Offset, length, end);
                    return await stream.ReadAtLeastAsync(bytes, bytes.Length, throwOnEndOfStream: false, end);
                },
                exception => exception is StoreException { IsLoss: true });
        }

        int start = (int)(block.Offset - window.Offset);
        return SortedRun.Block.Of(block.Offset, window.Bytes.AsSpan(start, block.Bytes)) == block
            ? RunRecord.Expand(window.Bytes, start, block.Bytes)
            : throw Damaged(run);
    }

    // The bytes that a scan has read ahead. Each request is twice as long as the last.
    private sealed class Window
    {
        public long Offset { get; set; }

        public byte[] Bytes { get; set; } = [];

        public int Count { get; set; }

        public long BlockCount { get; set; }
    }
}
