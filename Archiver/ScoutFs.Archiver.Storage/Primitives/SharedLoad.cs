using System;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Archiver.Primitives;

/// <summary>A value that is loaded once for all concurrent readers. A failure is not kept. Thread-safe.</summary>
internal sealed class SharedLoad<T>(Func<CancellationToken, Task<T>> load)
{
    private readonly Lock _lock = new();
    private volatile Task<T>? _task;

    /// <summary>Whether getting it costs nothing.</summary>
    public bool IsLoaded => _task is { IsCompletedSuccessfully: true };

    /// <summary>Returns the value.</summary>
    public async Task<T> GetAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            Task<T> task;
            bool isOwn;
            lock (_lock)
            {
                isOwn = _task is null or { IsFaulted: true } or { IsCanceled: true };
                _task = task = isOwn ? Task.Run(() => load(cancellationToken), cancellationToken) : _task!;
            }

            try
            {
                return await task.WaitAsync(cancellationToken);
            }
            catch (OperationCanceledException) when (!isOwn && !cancellationToken.IsCancellationRequested)
            {
                // The cancellation of the reader that began the load is no failure of the others.
            }
        }
    }
}
