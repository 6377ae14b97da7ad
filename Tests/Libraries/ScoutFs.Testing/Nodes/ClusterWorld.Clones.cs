using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Testing.Simulation;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Testing.Nodes;

/// <summary>Nodes that are given clones of the disks. It is a violation if one mounts, fences or stays recorded.
/// </summary>
public sealed partial class ClusterWorld
{
    private (SimDisk Meta, SimDisk Data)? _earlierClones;
    private int _cloneMounts;

    /// <summary>Returns both disks: those that are named as clones of this moment, the other as it is.</summary>
    public (SimDisk Meta, SimDisk Data) Clone(VolumeDisks disks) => (
        disks.HasFlag(VolumeDisks.Meta) ? _meta.Fork(null, Scheduler, SimLatency.Usual) : _meta,
        disks.HasFlag(VolumeDisks.Data) ? _data.Fork(null, Scheduler, SimLatency.Usual) : _data);

    /// <summary>Mounts on a node of a release that cannot compare disks.</summary>
    public Task<ClusterMember> MountEarlierReleaseAsync(int? slot)
    {
        var mounting = MountAsync(slot);
        _members[^1].Network.IsEarlierRelease = true;
        return mounting;
    }

    /// <summary>Tries to mount with disks from <see cref="Clone"/>.</summary>
    /// <param name="slot">A free quorum slot; null: none.</param>
    /// <param name="disks">The disks.</param>
    /// <param name="timeout">The mount is canceled after this time.</param>
    /// <returns>The error message, or what the node was waiting for when it was canceled.</returns>
    public async Task<(FsError Error, string Message)> MountCloneAsync(
        int? slot, (SimDisk Meta, SimDisk Data) disks, TimeSpan timeout)
    {
        string name = $"clone {_cloneMounts++}";
        var prng = _prng.Fork(name);
        ulong rid = prng.Fork("rid").NextUInt64();
        string waiting = "";
        Note($"{name} mounts, {(slot is null ? "no slot" : $"slot {slot}")}");
        using var limit = new CancellationTokenSource(timeout, Time);
        var (error, node, message) = await ClusterNode.StartAsync(
            disks.Meta.Open(name),
            disks.Data.Open(name),
            _options with { Slot = slot, Waiting = text => waiting = text },
            Network.Join(slot is { } nr ? _slots[nr] : null),
            new CloneFencing(this, name),
            Time,
            prng,
            limit.Token);
        Note($"{name} ends: {error}");
        if (node is not null)
        {
            _violation ??= $"{name} has mounted with a clone";
            await node.DisposeAsync();
        }

        var (_, use) = await StandaloneOwnership.InspectAsync(_meta.Open(name), None);
        if (use?.Holders.Any(holder => holder.Rid == rid && (holder.IsClient || error == FsError.Invalid)) == true)
            _violation ??= $"{name} is recorded in the original volume";
        return (error, error == FsError.Cancelled ? waiting : message);
    }

    /// <summary>Before a node mounts, its administrator may first try a new or an earlier clone of either disk or both.
    /// </summary>
    /// <param name="slot">The node's quorum slot; null: none.</param>
    /// <param name="isCalm">There are no faults, so a running cluster must refuse the node.</param>
    internal async Task TryCloneFirstAsync(int? slot, bool isCalm)
    {
        if (_prng.NextInt32(2) == 0)
            return;
        var disks = (_prng.NextInt32(3) == 0 ? _earlierClones : null) ?? Clone((VolumeDisks)(1 + _prng.NextInt32(3)));

        // Nodes that share clones would be a cluster of their own.
        _earlierClones = null;
        bool isSeen = isCalm && Living.Any(static member => member.Slot is not null);

        // With one or two slots, a node that reaches no other elects itself: its disks become the volume.
        var (error, message) = await MountCloneAsync(
            _slots.Length > 2 || isSeen ? slot : null, disks, TimeSpan.FromSeconds(isSeen ? 60 : _prng.NextInt32(15)));
        _earlierClones = disks;
        if (isSeen && !message.Contains("(a clone or snapshot)", StringComparison.Ordinal))
            _violation ??= $"a node with a clone is not refused as such: {error}. {message}";
    }

    private sealed class CloneFencing(ClusterWorld world, string name) : IFencing
    {
        public ValueTask<bool> FenceAsync(FenceRequest request, CancellationToken cancellationToken)
        {
            world._violation ??= $"{name} fences {request.AddressText}";
            return new(false);
        }
    }
}
