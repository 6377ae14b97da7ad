using System;
using System.Threading;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Testing.Simulation;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Testing.Windows.Crashes;

/// <summary>A clock that makes the volume commit now and then when it is read.</summary>
/// <remarks>The engine reads the time before each of its changes. So there are commits between any two changes that one
/// request of Windows makes, as there would be on a busy volume.</remarks>
internal sealed class CommittingTime(SimTime time, Prng random) : TimeProvider
{
    private const int CommitPerMille = 250;

    /// <summary>Node that commits; null: none.</summary>
    public StandaloneNode? Node { get; set; }

    /// <inheritdoc/>
    public override long TimestampFrequency => time.TimestampFrequency;

    /// <inheritdoc/>
    public override TimeZoneInfo LocalTimeZone => time.LocalTimeZone;

    /// <inheritdoc/>
    public override long GetTimestamp() => time.GetTimestamp();

    /// <inheritdoc/>
    public override DateTimeOffset GetUtcNow()
    {
        // With the gate somebody is in the middle of one change.
        bool mayCommit = Node is not null && !Node.Mount.Gate.IsHeldByCurrentThread;
        if (mayCommit && random.NextInt32(1000) < CommitPerMille)
            _ = Node!.Mount.Transaction.CommitAsync(CancellationToken.None).AsTask();
        return time.GetUtcNow();
    }

    /// <inheritdoc/>
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        time.CreateTimer(callback, state, dueTime, period);
}
