using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Platform.Threading;

/// <summary>A fair asynchronous mutex for each key. Only waiting allocates. Thread-safe.</summary>
internal sealed class KeyedLock<TKey>
    where TKey : notnull
{
    // The keys that are held, with the number of the holder and the waiters. Also the monitor.
    private readonly Dictionary<TKey, (long Ticket, Queue<TaskCompletionSource<Holder>>? Waiters)> _held = [];
    private long _lastTicket;

    /// <summary>Takes the lock if it is free.</summary>
    public Holder? TryEnter(TKey key)
    {
        lock (_held)
            return _held.TryAdd(key, (++_lastTicket, null)) ? new Holder(this, key, _lastTicket) : null;
    }

    /// <summary>Waits for the lock.</summary>
    public async ValueTask<Holder> EnterAsync(TKey key, CancellationToken cancellationToken)
    {
        TaskCompletionSource<Holder> turn;
        lock (_held)
        {
            if (TryEnter(key) is { } holder)
                return holder;
            var (ticket, waiters) = _held[key];
            (waiters ??= []).Enqueue(turn = new(TaskCreationOptions.RunContinuationsAsynchronously));
            _held[key] = (ticket, waiters);
        }

        using var registration = cancellationToken.Register(
            static (state, token) => ((TaskCompletionSource<Holder>)state!).TrySetCanceled(token), turn);
        return await turn.Task;
    }

    /// <summary>Waits for the lock; null if the wait is canceled.</summary>
    public async ValueTask<Holder?> TryEnterAsync(TKey key, CancellationToken cancellationToken)
    {
        try
        {
            return await EnterAsync(key, cancellationToken);
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }

    private void Exit(TKey key, long ticket)
    {
        lock (_held)
        {
            if (!_held.TryGetValue(key, out var held) || held.Ticket != ticket)
                return;
            while (held.Waiters?.TryDequeue(out var next) == true)
            {
                _held[key] = (++_lastTicket, held.Waiters);
                if (next.TrySetResult(new Holder(this, key, _lastTicket)))
                    return;
            }

            _ = _held.Remove(key);
        }
    }

    /// <summary>A held lock.</summary>
    internal readonly struct Holder(KeyedLock<TKey> owner, TKey key, long ticket) : IDisposable
    {
        /// <summary>Releases it. Idempotent.</summary>
        public void Dispose() => owner.Exit(key, ticket);
    }
}
