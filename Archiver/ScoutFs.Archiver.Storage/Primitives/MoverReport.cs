using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Primitives;

/// <summary>A mover's metrics and log messages. Thread-safe.</summary>
/// <param name="time">Clock.</param>
/// <param name="warn">Logs a warning.</param>
/// <param name="inform">Logs an ordinary event; null: as a warning.</param>
internal sealed class MoverReport(TimeProvider time, Action<string> warn, Action<string>? inform = null)
{
    private static readonly TimeSpan Repeat = TimeSpan.FromMinutes(10);

    private readonly Lock _mutex = new();
    private readonly ConcurrentDictionary<string, Metric> _metrics = new(StringComparer.Ordinal);
    private readonly Metric _warnings =
        Metric.Counter("warnings", "Warnings, including repetitions that were not logged.");

    // Guarded by _mutex.
    private readonly Dictionary<string, long> _logged = new(StringComparer.Ordinal);

    /// <summary>All metrics, by name.</summary>
    public IEnumerable<Metric> Metrics => _metrics.Values
        .Concat([Seen, Copied, BytesCopied, Released, BytesReleased, Recalled, BytesRecalled, _warnings])
        .Concat(ReadLabeled())
        .OrderBy(metric => metric.Name, StringComparer.Ordinal);

    /// <summary>Returns the series that come and go.</summary>
    public Func<IEnumerable<Metric>> ReadLabeled { get; set; } = () => [];

    /// <summary>Changes that were read from the volume's index.</summary>
    public Metric Seen { get; } = Metric.Counter("changes", "Changes read from the volume's index.");

    /// <summary>Files whose data was copied.</summary>
    public Metric Copied { get; } = Metric.Counter("copied_files", "Files whose data was copied to the archive.");

    /// <summary>Bytes that were copied.</summary>
    public Metric BytesCopied { get; } = Metric.Counter("copied_bytes", "Bytes copied to the archive.");

    /// <summary>Files that were released.</summary>
    public Metric Released { get; } = Metric.Counter("released_files", "Files released.");

    /// <summary>Bytes that became free.</summary>
    public Metric BytesReleased { get; } = Metric.Counter("released_bytes", "Bytes freed by releasing.");

    /// <summary>Recalls that were served.</summary>
    public Metric Recalled { get; } = Metric.Counter("recalls", "Recalls served.");

    /// <summary>Bytes that were recalled.</summary>
    public Metric BytesRecalled { get; } = Metric.Counter("recalled_bytes", "Bytes recalled.");

    /// <summary>The counter of a name; the first call creates it.</summary>
    public Metric Counter(string name, string description) =>
        _metrics.GetOrAdd(name, Metric.Counter, description);

    /// <summary>The gauge of a name; the first call creates it.</summary>
    public Metric Gauge(string name, string description) =>
        _metrics.GetOrAdd(name, static (key, text) => new Metric(key, text, isCounter: false), description);

    /// <summary>Counts a file that was released.</summary>
    public void Release(ulong bytes)
    {
        Released.Add(1);
        BytesReleased.Add((long)bytes);
    }

    /// <summary>Counts a recall.</summary>
    public void Recall(ulong bytes)
    {
        Recalled.Add(1);
        BytesRecalled.Add((long)bytes);
    }

    /// <summary>Logs an ordinary event, with names escaped.</summary>
    public void Inform(string message) => (inform ?? warn)(NameText.Escape(message));

    /// <summary>Logs a warning, with names escaped; the same one once in ten minutes.</summary>
    public void Warn(string message)
    {
        _warnings.Add(1);
        lock (_mutex)
        {
            long now = time.GetTimestamp();
            if (_logged.TryGetValue(message, out long last) && time.GetElapsedTime(last, now) < Repeat)
                return;
            if (_logged.Count > 1000)
                _logged.Clear();
            _logged[message] = now;
        }

        warn(NameText.Escape(message));
    }
}
