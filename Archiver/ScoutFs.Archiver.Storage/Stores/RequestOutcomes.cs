using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;

namespace ScoutFs.Archiver.Stores;

/// <summary>How this process's requests to one store have ended, by verb and kind of object. Thread-safe.</summary>
internal sealed class RequestOutcomes(TimeProvider time)
{
    // A service repeats all failed work within this time.
    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(15);

    private readonly Lock _lock = new();

    // Both guarded by _lock. A success is noted with its greatest length.
    private readonly Dictionary<(string, ObjectKind?), Failure> _failures = [];
    private readonly Dictionary<(string, ObjectKind?), long> _successes = [];

    /// <summary>Whether the store has failed. Other exceptions describe an object, and callers act on them.</summary>
    public static bool IsFailure(Exception exception) =>
        exception is StoreException { IsLoss: false, IsCold: false, IsConflict: false, IsTooLarge: false };

    /// <summary>Notes a failed request.</summary>
    public void Fail(StoreRequest request, StoreException cause)
    {
        // The reserve grows only if it can.
        if (!IsFailure(cause) || ObjectKind.Reserve.Has(request.Key))
            return;
        var slot = SlotOf(request);
        request = request.IsQuery() || cause.IsFull ? request : request with { Bytes = 0 };
        lock (_lock)
        {
            int count = _failures.GetValueOrDefault(slot)?.Count ?? 0;
            _failures[slot] = new Failure(request, cause, time.GetTimestamp(), count + 1);
            _ = _successes.Remove(slot);
        }
    }

    /// <summary>Notes a request that has changed the store.</summary>
    public void Succeed(StoreRequest request)
    {
        var slot = SlotOf(request);
        lock (_lock)
        {
            _successes[slot] = Math.Max(request.Bytes, _successes.GetValueOrDefault(slot));
            if (_failures.GetValueOrDefault(slot) is not { } failure)
                return;
            if (failure.Request.Key == request.Key)
                _ = _failures.Remove(slot);
            else if (request.Bytes >= failure.Request.Bytes)
                _failures[slot] = failure with { Count = 0 };
        }
    }

    /// <summary>Whether a request like a failed one has succeeded since <see cref="ForgetSuccesses"/>.</summary>
    public bool HasSucceeded(StoreRequest request)
    {
        lock (_lock)
            return _successes.TryGetValue(SlotOf(request), out long bytes) && bytes >= request.Bytes;
    }

    /// <summary>The last failure of each kind, oldest first; or only those that keep recurring.</summary>
    public List<(StoreRequest Request, StoreException Cause)> List(bool isRecurring)
    {
        lock (_lock)
        {
            return [.. _failures.Values
                .Where(one => !isRecurring || (one.Count > 1 && time.GetElapsedTime(one.Time) < Lifetime))
                .OrderBy(one => one.Time).Select(one => (one.Request, one.Cause))];
        }
    }

    /// <summary>Forgets a failure.</summary>
    public void Forget(StoreRequest request)
    {
        lock (_lock)
            _ = _failures.Remove(SlotOf(request));
    }

    /// <summary>Forgets the successes, which say nothing about later failures of other processes.</summary>
    public void ForgetSuccesses()
    {
        lock (_lock)
            _successes.Clear();
    }

    private static (string, ObjectKind?) SlotOf(StoreRequest request) => (request.Verb, ObjectKind.Find(request.Key));

    private sealed record Failure(StoreRequest Request, StoreException Cause, long Time, int Count);
}
