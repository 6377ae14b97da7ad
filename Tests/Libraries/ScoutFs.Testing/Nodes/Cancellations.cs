using System.Threading;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Testing.Nodes;

/// <summary>Cancels operations of a simulated cluster at any of their awaits, as a signal or CancelIoEx would.
/// </summary>
/// <remarks>An operation that waits for nothing cannot be canceled, so it first starts commits and freezes for some to
/// wait for. Elections and fences come from the faults of <see cref="ClusterMachine"/>.</remarks>
/// <param name="world">The cluster.</param>
/// <param name="prng">Chooses the operations and the moments.</param>
internal sealed class Cancellations(ClusterWorld world, Prng prng)
{
    // From before the first await to the end of an election, with each power of two equally likely.
    private const int MaxStepBits = 13;

    /// <summary>Whether operations may be made to wait for a freeze.</summary>
    public bool MayFreeze { get; set; }

    /// <summary>Prepares the next operation of a node, and returns its token.</summary>
    public CancellationToken Arm(ClusterMember member)
    {
        if (prng.NextInt32(3) != 0)
            return CancellationToken.None;
        if (prng.NextInt32(2) == 0)
            _ = member.Node!.Fs.SyncAsync(CancellationToken.None).AsTask();
        if (prng.NextInt32(20) == 0 && MayFreeze)
        {
            world.Note($"{member.Name} requests a freeze");
            _ = member.Node!.Changes.RequestAsync(
                new AdminMessage(AdminKind.Freeze, 1 + prng.NextUInt64(3)), CancellationToken.None);
        }

        int steps = prng.NextInt32(2 << prng.NextInt32(MaxStepBits));
        if (steps == 0)
            return new CancellationToken(canceled: true);
        var source = new CancellationTokenSource();
        world.Scheduler.AfterSteps(steps, source.Cancel);
        return source.Token;
    }
}
