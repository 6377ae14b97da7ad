using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Primitives;

namespace ScoutFs.Archiver.Recalling;

/// <summary>Lets a recall that got ENOSPC wake the releaser, and the releaser wake that recall. Thread-safe.</summary>
internal sealed class SpaceRequests
{
    private const int MaxRecalled = 100_000;

    private readonly Lock _mutex = new();
    private readonly Signal _freed = new();

    // Guarded by _mutex.
    private readonly Queue<ulong> _recalled = new();
    private readonly List<(ulong Ino, ulong Blocks)> _held = [];
    private TaskCompletionSource _requested = NewSignal();
    private long _exhaustedCount;
    private int _waitingCount;

    /// <summary>Whether a recall waits for space.</summary>
    public bool IsWanted => Volatile.Read(ref _waitingCount) > 0;

    /// <summary>How often the releaser has found that it cannot free anything, now or soon.</summary>
    public long ExhaustedCount => Interlocked.Read(ref _exhaustedCount);

    /// <summary>Whether any file is held.</summary>
    public bool HasHeld
    {
        get
        {
            lock (_mutex)
                return _held.Count > 0;
        }
    }

    /// <summary>Keeps a file from being released, if it is the only one or fits beside those that are held.</summary>
    public bool TryHold(ulong ino, ulong blocks, ulong freeBlocks)
    {
        lock (_mutex)
        {
            if (_held.Count > 0 && _held.Aggregate(blocks, (sum, held) => sum + held.Blocks) >= freeBlocks)
                return false;
            _held.Add((ino, blocks));
            return true;
        }
    }

    /// <summary>Ends the hold on a file, if there is one, and makes the file a candidate for release.</summary>
    public void EndHold(ulong ino)
    {
        lock (_mutex)
        {
            if (_held.RemoveAll(held => held.Ino == ino) > 0)
                AddRecalled(ino);
        }
    }

    /// <summary>Whether a file must not be released, because a blocked change needs its data.</summary>
    public bool IsHeld(ulong ino)
    {
        lock (_mutex)
            return _held.Exists(held => held.Ino == ino);
    }

    /// <summary>Whether a file has been held longer than all others.</summary>
    public bool IsHeldLongest(ulong ino)
    {
        lock (_mutex)
            return _held.Count > 0 && _held[0].Ino == ino;
    }

    /// <summary>Increments <see cref="ExhaustedCount"/>.</summary>
    public void NotifyExhausted() => Interlocked.Increment(ref _exhaustedCount);

    /// <summary>Remembers a recalled file. It returns to the release index only after its quiet time, which is too late
    /// when recalls fill the volume.</summary>
    public void AddRecalled(ulong ino)
    {
        lock (_mutex)
        {
            if (IsHeld(ino))
                return;
            if (_recalled.Count == MaxRecalled)
                _ = _recalled.Dequeue();
            _recalled.Enqueue(ino);
        }
    }

    /// <summary>Wakes the releaser.</summary>
    public void Wake()
    {
        lock (_mutex)
            _ = _requested.TrySetResult();
    }

    /// <summary>Wakes the releaser, and waits until it has freed space or the timeout expires.</summary>
    public async Task RequestAsync(TimeSpan timeout, TimeProvider time, CancellationToken cancellationToken)
    {
        var freed = _freed.Next;
        Wake();
        _ = Interlocked.Increment(ref _waitingCount);
        try
        {
            await Signal.WaitAsync(freed, timeout, time, cancellationToken);
        }
        finally
        {
            _ = Interlocked.Decrement(ref _waitingCount);
        }
    }

    /// <summary>Waits until there is a request or the timeout expires.</summary>
    public Task WaitForRequestAsync(TimeSpan timeout, TimeProvider time, CancellationToken cancellationToken)
    {
        lock (_mutex)
            return Signal.WaitAsync(_requested.Task, timeout, time, cancellationToken);
    }

    /// <summary>Accepts the pending requests.</summary>
    /// <returns>The files that were recalled since the previous request; null if there is no request.</returns>
    public IReadOnlySet<ulong>? TakeRequest()
    {
        lock (_mutex)
        {
            if (!_requested.Task.IsCompleted)
                return null;
            _requested = NewSignal();
            HashSet<ulong> recalled = [.. _recalled];
            _recalled.Clear();
            return recalled;
        }
    }

    /// <summary>Wakes the recalls that wait for space.</summary>
    public void NotifyFreed() => _freed.Raise();

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
