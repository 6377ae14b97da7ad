using System;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Archiver.Stores;

/// <summary>Lets the response to the read of a whole object answer its assessment, which saves a request. Thread-safe.
/// </summary>
/// <remarks>It is ambient, so that it passes through all wrappers of a store, and each of them still adjusts the
/// assessment.</remarks>
internal sealed class ReadWitness
{
    private static readonly AsyncLocal<ReadWitness?> Current = new();

    private readonly string _key;
    private Assessment? _seen;
    private int _readCount;

    private ReadWitness(string key) => _key = key;

    /// <summary>Runs a read of an object, and returns the assessment of exactly the version that it has read.</summary>
    /// <returns>Null unless it has taken one request for the whole object, which the medium has reported.</returns>
    public static async Task<Assessment?> RunAsync(
        IObjectStore store, string key, Func<Task> read, CancellationToken cancellationToken)
    {
        var witness = Current.Value = new ReadWitness(key);
        try
        {
            await read();
            return Find(key) is null ? null : await store.AssessAsync(key, cancellationToken);
        }
        finally
        {
            // Tasks that the read has started may outlive it.
            _ = Interlocked.Increment(ref witness._readCount);
            witness._seen = null;
        }
    }

    /// <summary>Called by a medium for each read.</summary>
    /// <param name="key">The object.</param>
    /// <param name="seen">What the response says of it; null if it is not for the whole object.</param>
    public static void OnRead(string key, Assessment? seen)
    {
        if (Current.Value is { } witness && witness._key == key)
            witness._seen = Interlocked.Increment(ref witness._readCount) == 1 ? seen : null;
    }

    /// <summary>Called by a medium before it assesses an object; null: it must ask the service.</summary>
    public static Assessment? Find(string key) =>
        Current.Value is { } witness && witness._key == key ? witness._seen : null;
}
