using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.TapeStores;
using ScoutFs.Tape.Format;

namespace ScoutFs.Archiver.TapeMoving;

/// <summary>Removes the oldest file data from the cache. Only this class removes intact data that is in use, and only
/// after its place on tape is durable. Thread-safe.</summary>
internal sealed class CacheEvictor(TapePool pool)
{
    private const int MaxRemembered = 100_000;

    // A reader has this long to find its data.
    private static readonly TimeSpan Hold = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<string, DateTimeOffset> _restored = new();

    /// <summary>Notes an object that is restored for a reader.</summary>
    public void Protect(BundleEntry entry)
    {
        if (_restored.Count > MaxRemembered)
            _restored.Clear();
        _restored[entry.Version] = pool.Time.GetUtcNow();
    }

    /// <summary>Evicts down to the configured size. If the medium is full before that, half of the data goes.</summary>
    public async Task TrimAsync(bool isFull, CancellationToken end)
    {
        long used = await pool.Cache.Medium.ListAsync(TapeKeys.Data, end).Select(found => found.Bytes).SumAsync(end);
        isFull = isFull || await pool.Cache.IsFullAsync(end);
        long excess = used - Math.Min(pool.Settings.CacheBytes, isFull ? used / 2 : used);
        if ((excess == 0 || await EvictAsync(excess, sparesHeld: true, end) > 0) && isFull)
            await pool.Cache.DeleteAsync(TapeKeys.Full, end);
    }

    /// <summary>Evicts up to so many bytes, and returns how many it has.</summary>
    public async Task<long> EvictAsync(long bytes, bool sparesHeld, CancellationToken end)
    {
        using var oldest = new ScratchSort<(long Time, long Bytes, string Key)>(
            Comparer<(long Time, long Bytes, string Key)>.Create((one, other) => one.Time.CompareTo(other.Time)),
            (writer, item) =>
            {
                writer.Write(item.Time);
                writer.Write(item.Bytes);
                writer.Write(item.Key);
            },
            reader => (reader.ReadInt64(), reader.ReadInt64(), reader.ReadString()));
        await foreach (var (key, length) in pool.Cache.Medium.ListAsync(TapeKeys.Data, end))
        {
            if (TapeKeys.TryParse(key) is not { } entry)
                continue;
            bool isRestored = _restored.TryGetValue(entry.Version, out var used);
            if (!sparesHeld || (pool.Time.GetUtcNow() - used).Duration() > Hold)
                oldest.Add(((isRestored ? used : TapeKeys.TimeOf(entry)).UtcTicks, length, key), 2 * key.Length);
        }

        long freed = 0;
        foreach (var (_, length, key) in oldest.Read().TakeWhile(_ => freed < bytes))
        {
            var entry = TapeKeys.TryParse(key)! with { Bytes = length };
            if (await pool.Cache.HasAsync(TapeKeys.Queue + TapeKeys.NameOf(entry), end))
                continue;
            if (await pool.Cache.IsSettledAsync(entry, end) || await pool.Cache.IsDeadAsync(entry, end))
            {
                await pool.Cache.DeleteAsync(key, end);
                _ = _restored.TryRemove(entry.Version, out _);
                freed += length;
            }
            else if (await pool.Cache.FindCurrentAsync(entry, end) is { } current)
            {
                _ = await pool.RequeueAsync(current, end);
            }
        }

        return freed;
    }
}
