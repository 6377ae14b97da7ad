using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Context;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Testing.Simulation;

/// <summary>The calls with which nodes compare their disks.</summary>
public sealed partial class SimPeer
{
    /// <summary>It behaves like a release that cannot compare disks. Set it before the node starts.</summary>
    public bool IsEarlierRelease { get; set; }

    /// <inheritdoc/>
    public bool ComparesDisks => !IsLinux && !IsEarlierRelease;

    /// <inheritdoc/>
    public async ValueTask<DiskResponse?> CompareDisksAsync(
        QuorumSlot to, DiskChallenge challenge, CancellationToken cancellationToken)
    {
        var answered = new TaskCompletionSource<DiskResponse?>(TaskCreationOptions.RunContinuationsAsynchronously);
        _network.Schedule(SimNetwork.WaitTimeout.Ticks, () => answered.TrySetResult(null));
        _network.Schedule(_network.DrawDelay(), () => _ = DeliverAsync());
        return await answered.Task.OrCancelledAsync(cancellationToken) == FsError.None ? await answered.Task : null;

        async Task DeliverAsync()
        {
            if (_network.Find(to) is not { Receiver: { } receiver } peer || _network.IsRejected(this, peer))
            {
                _ = answered.TrySetResult(null);
                return;
            }

            if (!_network.Passes(this, peer) || !_network.Passes(peer, this))
                return;
            if (peer is { IsLinux: true, IsLeading: true })
                _network.Violation ??= $"slot {Slot?.Nr} compares disks with a leader with the Linux module";
            DiskResponse? response = peer.IsLinux ? null
                : peer.IsEarlierRelease ? default(DiskResponse)
                : await receiver.CompareDisksAsync(challenge);
            if (_network.Passes(peer, this))
                _network.Schedule(_network.DrawDelay(), () => answered.TrySetResult(response));
        }
    }
}
