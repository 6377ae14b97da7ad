using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Liveness;

namespace ScoutFs.Testing.Nodes;

/// <summary>Fencing of a simulated node that takes confirmations and vouches: the real <see cref="FenceLedger"/>, with
/// reports over the simulated network and the world's fence agent.</summary>
/// <param name="world">The world.</param>
/// <param name="member">The node.</param>
internal sealed class SimFencing(ClusterWorld world, ClusterMember member) : IFencing
{
    private static readonly TimeSpan BootWait = TimeSpan.FromSeconds(60);

    public FenceLedger Ledger { get; } = new(member.Time);

    public bool IsDead(ulong rid) => Ledger.IsDead(rid);

    public bool IsDeadWithoutClaim(ulong rid) => false;

    public void OnAlive(ulong rid, TimeSpan age) => _ = Ledger.OnAlive(rid, age);

    public void OnFollowing()
    {
        Ledger.OnQuorum();
        _ = Ledger.Withdraw(static claim => claim.Kind == DeathClaimKind.TakeOver);
    }

    public async ValueTask<bool> FenceAsync(FenceRequest request, CancellationToken cancellationToken)
    {
        Ledger.OnQuorum();
        while (!Ledger.IsDead(request.Rid))
        {
            if (!Ledger.IsVouchedFor(request.Rid) && !Ledger.MayBeBooting(request.Rid, BootWait))
                return await world.FenceAsync(member, request, cancellationToken);
            await Task.Delay(TimeSpan.FromMilliseconds(100), member.Time, cancellationToken);
        }

        world.RequireDead(member, request.Rid);
        return true;
    }

    /// <summary>Exchanges reports with the user-mode nodes of all slots until the node ends.</summary>
    public async Task ReportAsync()
    {
        while (member.Network.IsThere)
        {
            var peers = world.Members.Where(peer => peer != member && peer is { Slot: not null, Fencing: not null }
                && world.Network.Passes(member.Network, peer.Network)).ToArray();
            foreach (var peer in peers)
                peer.Fencing!.Receive(member);
            peers = [.. peers.Where(peer => world.Network.Passes(peer.Network, member.Network))];
            foreach (var peer in peers)
                Receive(peer);
            if (member.Node?.FollowedSlot is { } leader && peers.All(peer => peer.Slot != leader.Nr))
                _ = Ledger.Withdraw(static claim => claim.Kind == DeathClaimKind.Confirmation);
            await Task.Delay(TimeSpan.FromSeconds(1), member.Time);
        }
    }

    private void Receive(ClusterMember sender)
    {
        OnAlive(sender.Rid, TimeSpan.Zero);
        foreach (var mount in sender.Node?.LedMembers?.Where(static mount => mount.IsConnected == true) ?? [])
            OnAlive(mount.Rid, TimeSpan.Zero);
        Ledger.Receive(sender.Rid, sender.Fencing!.Ledger.Announced.Where(claim => claim.Rid != member.Rid));
    }
}
