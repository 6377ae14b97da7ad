using System;
using System.Collections.Concurrent;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Archiver.Primitives;

/// <summary>An asynchronous mutex for each key. Thread-safe.</summary>
internal sealed class KeyedLock<TKey>
    where TKey : notnull
{
    private readonly ConcurrentDictionary<TKey, TaskCompletionSource> _held = new();

    /// <summary>Takes the lock if it is free. Disposing the result releases it.</summary>
    public IDisposable? TryEnter(TKey key)
    {
        var released = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        return _held.TryAdd(key, released) ? new Holder(this, key, released) : null;
    }

    /// <summary>Waits for the lock. Disposing the result releases it.</summary>
    public async Task<IDisposable> EnterAsync(TKey key, CancellationToken cancellationToken)
    {
        while (true)
        {
            if (TryEnter(key) is { } holder)
                return holder;
            if (_held.TryGetValue(key, out var released))
                await released.Task.WaitAsync(cancellationToken);
        }
    }

    private sealed class Holder(KeyedLock<TKey> owner, TKey key, TaskCompletionSource released) : IDisposable
    {
        public void Dispose()
        {
            if (owner._held.TryRemove(new(key, released)))
                released.SetResult();
        }
    }
}
