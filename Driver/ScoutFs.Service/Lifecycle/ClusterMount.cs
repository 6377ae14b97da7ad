using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Leader;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Runtime.Liveness;
using ScoutFs.Cluster.Runtime.Network;
using ScoutFs.Cluster.Runtime.Security;
using ScoutFs.Cluster.Runtime.Transport;
using ScoutFs.Hosting;
using ScoutFs.Service.Changes;
using ScoutFs.Service.Clusters;
using ScoutFs.Service.Configuration;
using ScoutFs.Service.Logging;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Lifecycle;

/// <summary>Mounts a volume in cluster mode.</summary>
internal static class ClusterMount
{
    // After an election, mounts must first notice that their leader has failed.
    private static readonly TimeSpan LeaderSearchTime = TimeSpan.FromSeconds(10);

    /// <summary>Creates the node's network, which listens at its quorum slot.</summary>
    /// <param name="plan">What to mount.</param>
    /// <param name="meta">Metadata device; only read.</param>
    /// <param name="fence">The mount option <c>fence</c>.</param>
    /// <param name="log">Log.</param>
    /// <param name="cancellationToken">Cancels it.</param>
    /// <returns>The network and the slot number, or null for a node without a slot.</returns>
    /// <exception cref="VolumeException">The superblock or certificates cannot be read, or listening fails.</exception>
    public static async Task<(GrpcNodeNetwork Network, int? Slot)> ListenAsync(
        MountConfiguration plan, IBlockDevice meta, string fence, ILogger log, CancellationToken cancellationToken)
    {
        var super = await OfflineVolume.ReadSuperAsync(
            meta, isMeta: true, AlignedBuffer.Create(FormatConstants.SmallBlockBytes), cancellationToken);
        var slots = QuorumSlot.Of(super.QuorumConfig);
        var credentials = CertificateUpkeep.FilesOf(plan, super.Header.Fsid).Load(super.Header.Fsid);
        credentials?.Revoked = await RevokedHosts.ReadAsync(meta, cancellationToken);
        if (credentials?.FaultOf(credentials.Certificate, address: null) is { } fault)
            throw new VolumeException(FsError.AccessDenied, fault);
        int? slot = plan.Options.QuorumSlot
            ?? SlotOfMachine(slots, plan.Options.CertificatePath is null ? credentials : null);
        QuorumSlot? own = slots.Where(configured => configured.Nr == slot).Cast<QuorumSlot?>().FirstOrDefault();
        var network = new GrpcNodeNetwork(own, super.Header.Fsid, credentials, log) { Fence = fence };
        try
        {
            await network.ListenAsync(cancellationToken);
            return (network, slot);
        }
        catch
        {
            await network.DisposeAsync();
            throw;
        }
    }

    /// <summary>Joins or starts the cluster of a volume. The node takes ownership of the network.</summary>
    /// <returns>None and the node, or an error and its message.</returns>
    public static async Task<(FsError Error, ClusterNode? Node, string Message)> StartAsync(
        MountConfiguration plan,
        ulong rid,
        IBlockDevice meta,
        IBlockDevice data,
        DeviceHealth[] health,
        GrpcNodeNetwork network,
        int? slot,
        IFencing fencing,
        Action<string> waiting,
        Action<ClusterNode> joining,
        LeaderOptions leader,
        TimeProvider time,
        Prng prng,
        ILogger log,
        CancellationToken cancellationToken)
    {
        var options = new ClusterNodeOptions
        {
            Rid = rid,
            Slot = slot,
            MountPoint = plan.MountPoint,
            Mount = plan.Options.Engine,
            Leader = leader,
            MetaHealth = health[0],
            DataHealth = health[1],
            Waiting = waiting,
            Joining = joining,
            RequiresClusterFileLocks = plan.Options.FileLocks == FileLockScope.Cluster,
            FileLocksLimited = limitation => FileLockStatus.Log(log, plan.Options, limitation),
            AcceptsOlderDisk = RunningNodes.IsCopy,
            DisksCompared = (isProven, message) =>
            {
                if (isProven)
                    log.DisksProven(message);
                else
                    log.DisksUnproven(message);
            },
            Report = change => Log(log, change),
            Timing = new NodeTiming
            {
                Heartbeat = TimeSpan.FromMilliseconds(plan.Options.HeartbeatTimeoutMs),
                Exit = TimeSpan.FromMilliseconds(plan.Options.ExitTimeoutMs),
                Storage = TimeSpan.FromMilliseconds(plan.Options.StorageTimeoutMs),
                Reconnect = TimeSpan.FromMilliseconds(plan.Options.ReconnectTimeoutMs),
                Recovery = TimeSpan.FromMilliseconds(plan.Options.ReconnectTimeoutMs) + LeaderSearchTime,
            },
        };
        var refusal = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        network.FenceRefused = message => refusal.TrySetResult(message);
        using var abort = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var starting = ClusterNode.StartAsync(meta, data, options, network, fencing, time, prng, abort.Token).AsTask();
        if (await Task.WhenAny(starting, refusal.Task) == starting)
            return await starting;
        await abort.CancelAsync();
        var started = await starting;
        return started.Node is null ? (FsError.Io, null, await refusal.Task) : started;
    }

    /// <summary>Returns all mounts of the volume if it has kernel-module members, and otherwise none.</summary>
    public static async Task<IReadOnlyList<VolumeHolder>> FindLinuxClusterAsync(
        IBlockDevice meta, CancellationToken cancellationToken)
    {
        // If the volume is unreadable, the mount reports the reason later.
        var (_, use) = await StandaloneOwnership.InspectAsync(meta, cancellationToken);
        if (use is null || !use.Quorum.Slots.Any(static slot => QuorumSnapshot.HasLinux(slot.Block)))
            return [];
        return use.IsComplete ? use.Holders : throw new NodeException(
            $"The mounts of the volume on {meta.Name} cannot be read. If a retry fails too, run \"scoutfs check\".");
    }

    private static void Log(ILogger log, ClusterEvent change)
    {
        switch (change.Kind)
        {
            case ClusterEventKind.Candidate:
                log.ElectionStarted(change.Term, change.Detail);
                break;
            case ClusterEventKind.Elected:
                log.Elected(change.Term, change.Detail);
                break;
            case ClusterEventKind.Recovery:
                log.Recovering(change.Term, change.Detail);
                break;
            case ClusterEventKind.SteppedDown:
                log.SteppedDown(change.Term, change.Detail);
                break;
            case ClusterEventKind.Following:
                log.Following(change.Term, change.Detail);
                break;
            case ClusterEventKind.Storage when change.Detail.Length > 0:
                log.StorageFails(change.Detail);
                break;
            case ClusterEventKind.Storage:
                log.StorageFailureEnded();
                break;
            case ClusterEventKind.Partitioned:
                log.Partitioned(change.Term, change.Detail);
                break;
            case ClusterEventKind.Suspended:
                log.Suspended(change.Detail);
                break;
            case ClusterEventKind.Resumed:
                log.Resumed(change.Detail);
                break;
        }
    }

    // If several slots match this host, as in a test setup, each node must specify its slot. A booting host may not
    // have its address yet, and must not mount without its vote: "cluster join" has put the address in its certificate.
    private static int? SlotOfMachine(IReadOnlyList<QuorumSlot> slots, ClusterCredentials? installed)
    {
        var own = HostAddresses.All();
        var matching = slots.Where(slot => own.Contains(slot.AddressText)).ToArray();
        if (matching.Length == 0 && installed is not null)
            matching = [.. slots.Where(slot => installed.FaultOf(installed.Certificate, slot.AddressText) is null)];
        return matching.Length == 1 ? matching[0].Nr : null;
    }
}
