using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Primitives;

/// <summary>A mover's metrics and log messages. Thread-safe.</summary>
internal sealed class MoverReport
{
    private static readonly TimeSpan Repeat = TimeSpan.FromMinutes(10);

    private readonly Lock _mutex = new();
    private readonly TimeProvider _time;
    private readonly Action<string> _warn;
    private readonly Action<string> _inform;
    private readonly ConcurrentDictionary<string, Metric> _metrics = new(StringComparer.Ordinal);
    private readonly Metric _seen;
    private readonly Metric _copied;
    private readonly Metric _copiedBytes;
    private readonly Metric _released;
    private readonly Metric _releasedBytes;
    private readonly Metric _recalled;
    private readonly Metric _recalledBytes;
    private readonly Metric _warnings;

    // Guarded by _mutex.
    private readonly Dictionary<string, long> _logged = new(StringComparer.Ordinal);

    /// <summary>Creates a report with all counters at zero.</summary>
    /// <param name="time">Clock.</param>
    /// <param name="warn">Logs a warning.</param>
    /// <param name="inform">Logs an ordinary event; null: as a warning.</param>
    public MoverReport(TimeProvider time, Action<string> warn, Action<string>? inform = null)
    {
        (_time, _warn, _inform) = (time, warn, inform ?? warn);
        _seen = Counter("changes", "Changes read from the volume's index.");
        _copied = Counter("copied_files", "Files whose data was copied to the archive.");
        _copiedBytes = Counter("copied_bytes", "Bytes copied to the archive.");
        _released = Counter("released_files", "Files released.");
        _releasedBytes = Counter("released_bytes", "Bytes freed by releasing.");
        _recalled = Counter("recalls", "Recalls served.");
        _recalledBytes = Counter("recalled_bytes", "Bytes recalled.");
        _warnings = Counter("warnings", "Warnings, including repetitions that were not logged.");
    }

    /// <summary>All metrics, by name.</summary>
    public IEnumerable<Metric> Metrics => _metrics.Values.OrderBy(metric => metric.Name, StringComparer.Ordinal);

    /// <summary>Changes that were read from the volume's index.</summary>
    public long SeenCount => _seen.Value;

    /// <summary>Files whose data was copied.</summary>
    public long CopiedCount => _copied.Value;

    /// <summary>Bytes that were copied.</summary>
    public long BytesCopied => _copiedBytes.Value;

    /// <summary>Files that were released.</summary>
    public long ReleasedCount => _released.Value;

    /// <summary>Bytes that became free.</summary>
    public long BytesReleased => _releasedBytes.Value;

    /// <summary>Recalls that were served.</summary>
    public long RecalledCount => _recalled.Value;

    /// <summary>Bytes that were recalled.</summary>
    public long BytesRecalled => _recalledBytes.Value;

    /// <summary>The counter of a name; the first call creates it.</summary>
    public Metric Counter(string name, string description) =>
        _metrics.GetOrAdd(name, static (key, text) => new Metric(key, text, isCounter: true), description);

    /// <summary>The gauge of a name; the first call creates it.</summary>
    public Metric Gauge(string name, string description) =>
        _metrics.GetOrAdd(name, static (key, text) => new Metric(key, text, isCounter: false), description);

    /// <summary>Counts changes that were read.</summary>
    public void See(int count) => _seen.Add(count);

    /// <summary>Counts bytes as they are copied.</summary>
    public void Copy(int bytes) => _copiedBytes.Add(bytes);

    /// <summary>The same for a whole copy.</summary>
    public void Copy(long bytes) => _copiedBytes.Add(bytes);

    /// <summary>Counts a file that was copied.</summary>
    public void FinishCopy() => _copied.Add(1);

    /// <summary>Counts a file that was released.</summary>
    public void Release(ulong bytes)
    {
        _released.Add(1);
        _releasedBytes.Add((long)bytes);
    }

    /// <summary>Counts a recall.</summary>
    public void Recall(ulong bytes)
    {
        _recalled.Add(1);
        _recalledBytes.Add((long)bytes);
    }

    /// <summary>Counts bytes that were recalled ahead of a reader.</summary>
    public void Prefetch(ulong bytes) => _recalledBytes.Add((long)bytes);

    /// <summary>Logs an ordinary event, with names escaped.</summary>
    public void Inform(string message) => _inform(NameText.Escape(message));

    /// <summary>Logs a warning, with names escaped; the same one once in ten minutes.</summary>
    public void Warn(string message)
    {
        _warnings.Add(1);
        lock (_mutex)
        {
            long now = _time.GetTimestamp();
            if (_logged.TryGetValue(message, out long last) && _time.GetElapsedTime(last, now) < Repeat)
                return;
            if (_logged.Count > 1000)
                _logged.Clear();
            _logged[message] = now;
        }

        _warn(NameText.Escape(message));
    }
}
