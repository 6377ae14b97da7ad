using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Archiver.Primitives;

/// <summary>Limits concurrent work.</summary>
internal static class Concurrency
{
    private const int MaxTransfers = 32;

    // Each multiple of this latency adds as many transfers as a local store gets.
    private static readonly TimeSpan LatencyStep = TimeSpan.FromMilliseconds(5);

    /// <summary>The number of concurrent transfers that fills the link to a store.</summary>
    /// <param name="count">The number for a local store, which is the least.</param>
    /// <param name="latency">The store's latency.</param>
    /// <param name="sizes">The lengths of the transfers.</param>
    /// <param name="memoryBytes">What the buffers of the largest ones may take together.</param>
    public static int Widen(int count, TimeSpan latency, IEnumerable<ulong> sizes, long memoryBytes)
    {
        int wanted = (int)Math.Min(MaxTransfers, count * (1 + Math.Floor(latency / LatencyStep)));
        int fitting = wanted <= count ? 0 : sizes.OrderDescending().Take(wanted)
            .TakeWhile(size => (memoryBytes -= BufferPool.CapacityFor(size)) >= 0).Count();
        return Math.Max(count, memoryBytes >= 0 ? wanted : fitting);
    }

    /// <summary>The options of a parallel loop with at most so many items in progress.</summary>
    public static ParallelOptions Of(int count, CancellationToken cancellationToken) =>
        new() { MaxDegreeOfParallelism = count, CancellationToken = cancellationToken };

    /// <summary>Waits for a semaphore. Disposing the result releases it.</summary>
    public static async Task<IDisposable> HoldAsync(this SemaphoreSlim semaphore, CancellationToken cancellationToken)
    {
        await semaphore.WaitAsync(cancellationToken);
        return new Permit(semaphore);
    }

    /// <summary>Runs tasks until one ends, cancels the others, and throws the first one's failure.</summary>
    public static async Task RaceAsync(IEnumerable<Func<CancellationToken, Task>> tasks, CancellationToken end)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(end);
        var running = tasks.Select(task => Task.Run(() => task(stop.Token), CancellationToken.None)).ToList();
        var first = await Task.WhenAny(running);
        await stop.CancelAsync();
        await Task.WhenAll(running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await first;
    }

    private sealed class Permit(SemaphoreSlim semaphore) : IDisposable
    {
        public void Dispose() => semaphore.Release();
    }
}
