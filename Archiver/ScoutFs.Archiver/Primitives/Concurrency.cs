using System;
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

    private sealed class Permit(SemaphoreSlim semaphore) : IDisposable
    {
        public void Dispose() => semaphore.Release();
    }
}
