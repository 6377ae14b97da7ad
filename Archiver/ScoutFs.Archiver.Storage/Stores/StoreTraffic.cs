using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Primitives;

namespace ScoutFs.Archiver.Stores;

/// <summary>Counts the requests and bytes of one store's medium, by the work that causes them. Thread-safe.</summary>
/// <param name="store">The store's name.</param>
internal sealed class StoreTraffic(string store = "")
{
    private static readonly AsyncLocal<string?> Purpose = new();

    private readonly ConcurrentDictionary<string, (Metric Requests, Metric Read, Metric Written)> _counts = new();

    /// <summary>The series of all purposes so far.</summary>
    public IEnumerable<Metric> Metrics =>
        _counts.Values.SelectMany(one => (Metric[])[one.Requests, one.Read, one.Written]);

    private (Metric Requests, Metric Read, Metric Written) Current =>
        _counts.GetOrAdd(Purpose.Value ?? "other", Create, store);

    /// <summary>Makes the traffic of some work, and of the tasks that it starts, count for a purpose.</summary>
    public static Func<CancellationToken, Task> For(string purpose, Func<CancellationToken, Task> work) => async end =>
    {
        Purpose.Value = purpose;
        await work(end);
    };

    /// <summary>Counts a request.</summary>
    public void CountRequest() => Current.Requests.Add(1);

    /// <summary>Counts bytes that are sent.</summary>
    public void CountWritten(long bytes) => Current.Written.Add(bytes);

    /// <summary>Counts the bytes that are read from a stream.</summary>
    public Stream CountReads(Stream stream)
    {
        var read = Current.Read;
        return ReadOnlyStream.Of(stream, async (buffer, end) =>
        {
            int count = await stream.ReadAsync(buffer, end);
            read.Add(count);
            return count;
        });
    }

    private static (Metric, Metric, Metric) Create(string purpose, string store)
    {
        return (
            Counter("store_requests", "Requests, by store and purpose."),
            Counter("store_read_bytes", "Bytes of objects downloaded, by store and purpose."),
            Counter("store_written_bytes", "Bytes of objects uploaded, by store and purpose."));

        Metric Counter(string name, string description) =>
            new(name, description, isCounter: true) { Labels = [new("store", store), new("purpose", purpose)] };
    }
}
