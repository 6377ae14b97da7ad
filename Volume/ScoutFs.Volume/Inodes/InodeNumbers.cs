using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Inodes;

/// <summary>A pool of free inode numbers. A mount has one for directories and one for all other inodes.</summary>
/// <remarks>Guarded by the mount-wide lock. As a prerequisite, it requests more numbers from the leader, with one
/// request for all waiters.</remarks>
public sealed class InodeNumbers : IPrerequisite
{
    private const ulong RequestCount = 10240;

    // Each request costs the leader a commit, which should not happen for every tenth inode.
    private const ulong SpreadRequestCount = 64 * FormatConstants.LockGroupSize;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private readonly Lock _gate;
    private readonly ILeader _leader;
    private ulong _next;
    private ulong _end;
    private ulong _previous;
    private bool _hasSpread;
    private Task<FsError>? _request;

    /// <summary>Creates an empty pool.</summary>
    /// <param name="gate">The mount-wide lock.</param>
    /// <param name="leader">The leader, which allocates the numbers.</param>
    /// <param name="perLock">How many numbers to use in each lock group of 1024, 1..1024.</param>
    public InodeNumbers(Lock gate, ILeader leader, ulong perLock)
    {
        Invariant.Require(perLock is >= 1 and <= FormatConstants.LockGroupSize);
        _gate = gate;
        _leader = leader;
        PerLock = perLock;
    }

    /// <summary>How many numbers to use in each lock group of 1024, 1..1024. May change at any time.</summary>
    public ulong PerLock { get; set; }

    /// <summary>Decides when to start a new lock group early; null: never.</summary>
    public InodeSpreading? Spreading { get; init; }

    /// <summary>The clock with which a request is repeated after an I/O error of the leader, whose host may have lost
    /// its storage; null: the caller gets the error.</summary>
    public TimeProvider? RetryClock { get; init; }

    /// <summary>Takes a number. If it returns false, the operation must wait on this pool as its
    /// prerequisite.</summary>
    public bool TryTake(out ulong ino)
    {
        const ulong lastInGroup = FormatConstants.LockGroupSize - 1;
        if (_previous != 0 && _next < _end && (_next | lastInGroup) == (_previous | lastInGroup)
            && Spreading?.TryLeaveGroupOf(_previous) == true)
        {
            _next = Math.Min(_next | lastInGroup, _end - 1) + 1;
            (_previous, _hasSpread) = (0, true);
        }

        while (_next < _end && (_next & (FormatConstants.LockGroupSize - 1)) >= PerLock)
            _next = (_next | (FormatConstants.LockGroupSize - 1)) + 1;
        ino = _next;
        if (_next >= _end)
            return false;
        _previous = _next++;
        return true;
    }

    /// <inheritdoc/>
    public async ValueTask<FsError> ResolveAsync(CancellationToken cancellationToken)
    {
        Task<FsError> request;
        lock (_gate)
        {
            if (_next < _end)
                return FsError.None;
            request = _request ??= RequestAsync(_hasSpread ? SpreadRequestCount : RequestCount);
            _hasSpread = false;
        }

        var error = await request.OrCancelledAsync(cancellationToken);
        if (error != FsError.Io || RetryClock is null)
            return error;
        return await RetryClock.DelayAsync(RetryDelay, cancellationToken) ? FsError.None : FsError.Cancelled;
    }

    private async Task<FsError> RequestAsync(ulong count)
    {
        await Task.Yield();
        var (error, range) = await _leader.AllocateInodesAsync(count, CancellationToken.None);
        lock (_gate)
        {
            _request = null;
            if (error != FsError.None)
                return error;
            if (range.Nr == 0UL)
                return FsError.NoSpace;
            _next = range.Ino;
            _end = range.Ino.Value + range.Nr.Value;
            return FsError.None;
        }
    }
}
