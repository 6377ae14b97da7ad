using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Archiver.Primitives;

/// <summary>Limits concurrent work.</summary>
internal static class Concurrency
{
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
