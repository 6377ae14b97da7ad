using System;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Service.Observability;

/// <summary>Reads a value from a source that may hang, and falls back to the previous value.</summary>
/// <remarks>At most one read runs at a time, so a hung source occupies one thread however often it is polled.
/// Thread-safe.</remarks>
/// <param name="initial">The value until a read has completed.</param>
/// <param name="read">Reads the source; it may block its thread.</param>
/// <param name="timeout">How long after the start of a read its callers stop waiting.</param>
/// <param name="time">Clock.</param>
internal sealed class BoundedRefresh<T>(T initial, Func<Task<T>> read, TimeSpan timeout, TimeProvider time)
    where T : class
{
    private readonly Lock _mutex = new();
    private volatile T _value = initial;
    private Task _running = Task.CompletedTask;
    private long _startedAt;

    /// <summary>The result of the last read that completed.</summary>
    public T Value => _value;

    /// <summary>Starts a read unless one is running, and waits for it until its timeout.</summary>
    /// <returns>Zero if <see cref="Value"/> is current; otherwise how long the read has been running.</returns>
    public async Task<TimeSpan> RefreshAsync(CancellationToken cancellationToken)
    {
        Task running;
        long startedAt;
        lock (_mutex)
        {
            if (_running.IsCompleted)
            {
                _startedAt = time.GetTimestamp();
                _running = Task.Run(async () => _value = await read(), CancellationToken.None);
            }

            (running, startedAt) = (_running, _startedAt);
        }

        try
        {
            var left = timeout - time.GetElapsedTime(startedAt);
            await running.WaitAsync(left > TimeSpan.Zero ? left : TimeSpan.Zero, time, cancellationToken);
            return TimeSpan.Zero;
        }
        catch (TimeoutException)
        {
            return time.GetElapsedTime(startedAt);
        }
    }
}
