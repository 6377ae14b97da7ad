using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;

namespace ScoutFs.Cluster.Nodes;

/// <summary>Why a mount must be cut off from the devices (cluster §11).</summary>
public enum FenceReason
{
    /// <summary>It led before, and did not say that it has stopped.</summary>
    FormerLeader,

    /// <summary>It did not greet a new leader in time.</summary>
    MissedRecovery,

    /// <summary>It lost its connection and did not come back in time.</summary>
    LostConnection,
}

/// <summary>A mount that must be cut off before anybody takes what it had.</summary>
/// <param name="Rid">The mount.</param>
/// <param name="Address">Where it was seen last.</param>
/// <param name="Reason">Why.</param>
public sealed record FenceRequest(ulong Rid, InetAddress Address, FenceReason Reason)
{
    /// <summary>The address: "10.0.0.1".</summary>
    public string AddressText => QuorumSlot.TextOf(Address.Addr);
}

/// <summary>Cuts mounts off from the devices. Port: reservations of the disks, a program, or a person.</summary>
public interface IFencing
{
    /// <summary>Whether a mount is known to be dead already, so that nobody need wait for it. Returns at once.
    /// </summary>
    bool IsDead(ulong rid) => false;

    /// <summary>Like <see cref="IsDead"/>, but a <see cref="DeathClaim"/> alone does not count.</summary>
    bool IsProvenDead(ulong rid) => IsDead(rid);

    /// <summary>A mount was alive <paramref name="age"/> ago, which refutes an earlier confirmation. Must not block.
    /// </summary>
    void OnAlive(ulong rid, TimeSpan age)
    {
    }

    /// <summary>This node has connected to a leader on another node. That leader decides who is fenced, so the
    /// confirmations of a take-over expire. Must not block.</summary>
    void OnFollowing()
    {
    }

    /// <summary>Makes sure that a mount can never write to either device again; idempotent.</summary>
    /// <returns>True when that is certain; false when it failed. Whoever asks gives up by cancelling.</returns>
    ValueTask<bool> FenceAsync(FenceRequest request, CancellationToken cancellationToken);
}
