using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Leases;

/// <summary>A leader's upper bounds for the leases of all mounts (docs/internals/leases.md).</summary>
/// <remarks>Create it after the leader has recorded its election, which ends all renewals under earlier leaders.
/// Thread-safe.</remarks>
/// <param name="context">The node.</param>
internal sealed class GrantedLeases(NodeEnvironment context)
{
    private readonly long _electedAt = context.Time.GetTimestamp();

    // Guarded by _mutex: the latest start of each mount's lease. Without an entry it is _electedAt.
    private readonly Lock _mutex = new();
    private readonly Dictionary<ulong, long> _renewedAt = [];

    /// <summary>Records a greeting or a renewal. Call it before the response is sent.</summary>
    public void OnRenewed(ulong rid)
    {
        lock (_mutex)
        {
            if (!_renewedAt.ContainsKey(rid))
                ForgetExpired();
            _renewedAt[rid] = context.Time.GetTimestamp();
        }
    }

    /// <summary>Shortens the wait for a former leader that has not answered this node's challenge. Call it before the
    /// leader accepts connections.</summary>
    /// <param name="former">The mounts of the former leaders.</param>
    /// <param name="snapshot">The quorum blocks, read after the election was recorded.</param>
    public void OnFormerLeaders(IReadOnlySet<ulong> former, QuorumSnapshot snapshot)
    {
        if (context.Challenge is not { } challenge || !former.Contains(challenge.Rid)
            || !snapshot.Slots.Any(one => one.Slot.Nr == challenge.Slot && one.Block.WriteNr == challenge.WriteNr))
        {
            return;
        }

        lock (_mutex)
            _renewedAt[challenge.Rid] = Math.Min(challenge.At, _electedAt);
    }

    /// <summary>Waits until a mount has stopped using its locks. Its session must be closed.</summary>
    /// <returns>False if the wait was canceled.</returns>
    public async ValueTask<bool> WaitForExpiryAsync(ulong rid, CancellationToken cancellationToken)
    {
        long renewedAt;
        lock (_mutex)
            renewedAt = _renewedAt.GetValueOrDefault(rid, _electedAt);
        while (!HasPassed(renewedAt) && !context.Fencing.HasProcessExited(rid))
        {
            var left = LeaseTiming.ReclaimDelay - context.Time.GetElapsedTime(renewedAt);
            long ticks = Math.Clamp(left.Ticks, TimeSpan.TicksPerMillisecond, LeaseTiming.Renewal.Ticks);
            if (!await context.Time.DelayAsync(TimeSpan.FromTicks(ticks), cancellationToken))
                return false;
        }

        return true;
    }

    private bool HasPassed(long renewedAt) => context.Time.GetElapsedTime(renewedAt) >= LeaseTiming.ReclaimDelay;

    private void ForgetExpired()
    {
        foreach (var (rid, renewedAt) in _renewedAt)
        {
            if (HasPassed(Math.Max(renewedAt, _electedAt)))
                _ = _renewedAt.Remove(rid);
        }
    }
}
