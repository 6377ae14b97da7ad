using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Transactions;

/// <summary>The time until which no other node can be given this mount's locks. While the lease is expired, the mount
/// is suspended: it keeps its locks and changes, and operations wait (docs/internals/leases.md).</summary>
/// <remarks>Thread-safe; may be called with any lock held. The lease of a standalone mount never expires.</remarks>
/// <param name="time">Clock.</param>
public sealed class MountLease(TimeProvider time) : IPrerequisite
{
    private const long Unlimited = long.MaxValue;

    // Guarded by _mutex; _endsAt may be read without it.
    private readonly Lock _mutex = new();
    private long _endsAt = Unlimited;
    private TaskCompletionSource<FsError>? _extended;
    private bool _isClosed;

    /// <summary>The timestamp at which the lease expires, or has expired.</summary>
    public long EndsAt => Volatile.Read(ref _endsAt);

    /// <summary>Whether the lease has expired.</summary>
    /// <remarks>Reads the clock, because a process that was paused may serve requests before its timers fire.</remarks>
    public bool IsExpired => EndsAt is not Unlimited and var endsAt && time.GetTimestamp() >= endsAt;

    /// <summary>Makes the mount depend on <see cref="Extend"/>. Call it before the first operation.</summary>
    public void Require() => Volatile.Write(ref _endsAt, time.GetTimestamp());

    /// <summary>Extends the lease, and resumes the operations that wait.</summary>
    /// <param name="endsAt">The timestamp of its new end. One that has passed, or is not later, is ignored.</param>
    public void Extend(long endsAt)
    {
        lock (_mutex)
        {
            if (endsAt <= _endsAt || endsAt <= time.GetTimestamp())
                return;
            Volatile.Write(ref _endsAt, endsAt);
            _extended?.SetResult(FsError.None);
            _extended = null;
        }
    }

    /// <summary>Fails all present and future waits with Isolated, because the mount is isolated or unmounted.</summary>
    public void Close()
    {
        lock (_mutex)
        {
            _isClosed = true;
            _extended?.SetResult(FsError.Isolated);
            _extended = null;
        }
    }

    /// <summary>Waits until the lease ends later than a timestamp.</summary>
    /// <returns>None; Isolated; Cancelled.</returns>
    public ValueTask<FsError> WaitForExtensionAsync(long endsAt, CancellationToken cancellationToken)
    {
        Task<FsError> extended;
        lock (_mutex)
        {
            if (_isClosed || _endsAt > endsAt)
                return new(_isClosed ? FsError.Isolated : FsError.None);
            extended = (_extended ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        }

        return extended.OrCancelledAsync(cancellationToken);
    }

    /// <summary>Waits until it is certain that the mount still had its locks at the time of the call.</summary>
    /// <returns>None; Isolated; Cancelled.</returns>
    public ValueTask<FsError> ResolveAsync(CancellationToken cancellationToken)
    {
        long endsAt = EndsAt;
        return IsExpired ? WaitForExtensionAsync(endsAt, cancellationToken) : new(FsError.None);
    }
}
