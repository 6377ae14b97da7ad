using System;
using System.Collections.Concurrent;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Archiver.Stores;

/// <summary>Bounds the calls to a store that may hang, such as a directory on a dead file server. Thread-safe.
/// </summary>
/// <remarks>A blocked system call cannot be canceled, so each call runs on a pool thread and is abandoned there. A slow
/// call is abandoned early only if the store also fails its health check: a tape may take minutes to seek.</remarks>
/// <param name="name">The store, for messages.</param>
/// <param name="check">The health check. It returns the fault, or null.</param>
/// <param name="time">The clock.</param>
internal sealed class StoreWatchdog(string name, Func<Task<string?>> check, TimeProvider time)
{
    private const int MaxAbandoned = 16;
    private const int MaxLatencies = 32;

    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(10);

    // Counted in polls. Writes get longer: an upload can saturate the link that the health check needs.
    private static readonly (int IfFaulty, int Always) ReadPolls = (1, 30);
    private static readonly (int IfFaulty, int Always) WritePolls = (6, 360);

    // After these times a call to an only store is reported. It is not abandoned.
    private static readonly TimeSpan SlowRead = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan SlowWrite = TimeSpan.FromHours(1);

    private readonly ConcurrentDictionary<long, (long Start, TimeSpan Limit)> _pending = new();
    private readonly ConcurrentQueue<TimeSpan> _latencies = new();

    // Interlocked.
    private int _abandonedCount;
    private long _callCount;
    private string? _stall;

    /// <summary>The store, for messages.</summary>
    public string Name => name;

    /// <summary>The shortest time that one of the last reads has taken to begin; zero until there was one.</summary>
    public TimeSpan Latency => _latencies.DefaultIfEmpty().Min();

    /// <summary>How the watched calls have ended.</summary>
    public RequestOutcomes Outcomes { get; } = new(time);

    /// <summary>There is no other store to use, so calls are only timed, without a thread switch.</summary>
    public bool IsOnlyStore { get; init; }

    /// <summary>A warning while a call to an only store seems to hang; otherwise null.</summary>
    public string? Hang => _pending.Any(call => time.GetElapsedTime(call.Value.Start) > call.Value.Limit)
        ? $"A request to {name} does not return. Recalls and copies that need it keep waiting. Check the store."
        : null;

    /// <summary>The store has failed its last health check.</summary>
    public bool IsFaulty { get; set; }

    /// <summary>An abandoned call is still blocked.</summary>
    public bool IsHung => Volatile.Read(ref _abandonedCount) > 0;

    /// <summary>Runs the request that begins a read, for <see cref="Latency"/>.</summary>
    public async Task MeasureAsync(Func<Task> open)
    {
        long start = time.GetTimestamp();
        try
        {
            await open();
        }
        finally
        {
            // Before its transfers, a command may only have asked for objects that do not exist.
            _latencies.Enqueue(time.GetElapsedTime(start));
            if (_latencies.Count > MaxLatencies)
                _ = _latencies.TryDequeue(out _);
        }
    }

    /// <summary>Returns, once, why the latest call was abandoned.</summary>
    public string? TakeStall() => Interlocked.Exchange(ref _stall, null);

    /// <summary>Runs a call to an only store, which shows in <see cref="Hang"/> if it takes too long.</summary>
    public async Task TimeAsync(Func<CancellationToken, Task> call, bool isWrite, CancellationToken cancellationToken)
    {
        long id = Interlocked.Increment(ref _callCount);
        _pending[id] = (time.GetTimestamp(), isWrite ? SlowWrite : SlowRead);
        try
        {
            await call(cancellationToken);
        }
        finally
        {
            _ = _pending.TryRemove(id, out _);
        }
    }

    /// <summary>Fails while further calls would only block more threads.</summary>
    public void RequireResponsive()
    {
        if (Volatile.Read(ref _abandonedCount) >= (IsFaulty ? 1 : MaxAbandoned))
            throw new StoreException($"{name} does not respond.");
    }

    /// <summary>Waits for a call that runs on another thread.</summary>
    /// <param name="call">The call. It is still running if this method abandons it.</param>
    /// <param name="isWrite">It sends data, or may take long for another reason.</param>
    /// <param name="cancellationToken">The call's own token. A call that ignores it is abandoned.</param>
    /// <exception cref="StoreException">The call was abandoned.</exception>
    public async Task WaitAsync(Task call, bool isWrite, CancellationToken cancellationToken)
    {
        var (ifFaulty, always) = isWrite ? WritePolls : ReadPolls;
        for (int polls = 1; ; polls++)
        {
            await call.WaitAsync(PollInterval, time, CancellationToken.None)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            bool isOver = polls >= always || cancellationToken.IsCancellationRequested;
            if (!call.IsCompleted && !isOver && polls >= ifFaulty)
            {
                var checking = check();
                isOver = await Task.WhenAny(call, checking) == checking && await checking is not null;
            }

            if (call.IsCompleted)
                return;
            if (isOver)
                break;
        }

        _ = Interlocked.Increment(ref _abandonedCount);
        _ = call.ContinueWith(_ => Interlocked.Decrement(ref _abandonedCount), TaskScheduler.Default);
        cancellationToken.ThrowIfCancellationRequested();
        string stall = $"{name} does not respond. A request was abandoned.";
        Volatile.Write(ref _stall, stall);
        throw new StoreException(stall);
    }
}
