using System;
using System.Collections.Generic;
using System.IO;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Leader;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Runtime.Fencing.Redfish;
using ScoutFs.Cluster.Runtime.KernelPeers;
using ScoutFs.Cluster.Runtime.Liveness;
using ScoutFs.Cluster.Runtime.Network;
using ScoutFs.Cluster.Runtime.Transport;
using ScoutFs.Devices;
using ScoutFs.Hosting;
using ScoutFs.Platform.Hosts;
using ScoutFs.Platform.Text;
using ScoutFs.Service.Changes;
using ScoutFs.Service.Clusters;
using ScoutFs.Service.Configuration;
using ScoutFs.Service.Fencing;
using ScoutFs.Service.Logging;
using ScoutFs.Service.Scrub;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Lifecycle;

/// <summary>Claims a volume, standalone or in a cluster, and recovers it from holders that are proven dead.</summary>
/// <remarks>Owns what other nodes rely on while the mount exists: its record on this host, and its fencing.</remarks>
internal sealed class MountClaim(
    MountConfiguration plan, LocalMountRegistry records, MountState state, TimeProvider time, ILogger log)
    : IAsyncDisposable
{
    private readonly NodeOptions _options = plan.Options;
    private readonly List<ulong> _recovered = [];
    private readonly QuorumUdpTransport _datagrams = new(log);
    private IDisposable? _record;
    private IMountedNode? _node;
    private ClusterNode? _clusterNode;
    private FenceCoordinator? _fences;
    private FenceExchange? _exchange;

    /// <summary>The mount ID; 0 before <see cref="ClaimAsync"/>.</summary>
    public ulong Rid { get; private set; }

    /// <summary>The filesystem has been attached to its mount point, so the mount can no longer fail.</summary>
    public bool HasMounted { get; set; }

    /// <summary>The requests to the metadata device and to the data device.</summary>
    public DeviceHealth[] DeviceHealth { get; } = [new("meta", time), new("data", time)];

    /// <summary>The mounted node; null until the volume is claimed.</summary>
    public IMountedNode? Node => Volatile.Read(ref _node);

    /// <summary>The cluster node, from the moment it starts to join; null in standalone mode.</summary>
    public ClusterNode? JoiningNode => Volatile.Read(ref _clusterNode);

    /// <summary>Fences other nodes' mounts; null in standalone mode or before the start.</summary>
    public FenceCoordinator? Fences => _fences;

    /// <summary>Checks that the nodes could fence each other; null in standalone mode or before the start.</summary>
    public FenceSurvey? Survey { get; private set; }

    /// <summary>Applies new certificates and settings; null in standalone mode or before the mount.</summary>
    public NodeUpkeep? Upkeep { get; private set; }

    /// <summary>Watches the free space.</summary>
    public SpaceMonitor Space { get; } = new(plan.Meta, plan.Data, log);

    /// <summary>The corrupt blocks that the node has met.</summary>
    public CorruptionReport Corruption { get; } = new(log);

    /// <summary>Claims the volume and mounts the engine.</summary>
    /// <exception cref="NodeException">The mount failed and was rolled back.</exception>
    /// <exception cref="OperationCanceledException">The mount was canceled and rolled back.</exception>
    public async Task ClaimAsync(IBlockDevice meta, IBlockDevice data, CancellationToken cancellationToken)
    {
        string? copyNote = plan.IsTakeOver && RunningNodes.IsCopy
            && await SmallBlocks.ReadSuperAsync(meta, cancellationToken) is { Error: FsError.None, Super: var super }
            ? RootNotes.OfCopy(super.Header.Fsid, super.Seq)
            : null;
        Rid = GenerateRid();
        _record = records.Record(Rid);
        bool areLocalImages =
            LocalMountRegistry.IsLocalImage(plan.Meta) && LocalMountRegistry.IsLocalImage(plan.Data);
        var prng = new Prng(BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(8)));
        var proof = new DeadMountProof(records, meta, areLocalImages, time, OnRebootCheck);
        var leader = new LeaderOptions { CorruptLeaf = Corruption.OnCorruptItem };
        FsError error;
        IMountedNode? node;
        string message;
        if (_options.IsCluster)
        {
            var agent = CreateAgent(_options, meta, data);
            var bootWait = _options.FenceBootWait;
            _fences = new FenceCoordinator(records, areLocalImages, agent, time, log) { BootWait = bootWait };
            var (network, slot) = await PrepareToJoinAsync(meta, data, proof, _fences, cancellationToken);
            (error, node, message) = await ClusterMount.StartAsync(
                plan, Rid, meta, data, DeviceHealth, network, slot, _fences, state.SetMessage, OnJoining, leader, time,
                prng, log, cancellationToken);
            var method = new FenceMethod(plan, _fences, network, meta, log)
            {
                CreateAgent = options => CreateAgent(options, meta, data),
            };
            if (node is ClusterNode member)
                Upkeep = new NodeUpkeep(plan, member, network, meta, time, log) { Fence = method };
        }
        else
        {
            var addresses = HostAddresses.Others();
            var options = new StandaloneNodeOptions
            {
                Rid = Rid,
                Slot = _options.QuorumSlot,
                Mount = _options.Engine with { KeepsReadData = false },
                Leader = leader,
                StampsDisks = true,
                MetaHealth = DeviceHealth[0],
                DataHealth = DeviceHealth[1],
                AcceptsOlderDisk = RunningNodes.IsCopy,
                Fencing = (holder, token) => IsDeadAsync(holder, proof, token),
                IsSlotHere = slot => addresses.Contains(slot.AddressText),
                SendHeartbeat = (to, heartbeat, fsid) => _datagrams.Send(to, heartbeat, fsid),
            };
            (error, node, message) =
                await StandaloneNode.StartAsync(meta, data, options, time, prng, cancellationToken);
        }

        if (node is null)
        {
            if (_fences is not null)
                await _fences.Agent.LeaveAsync(HasMounted);
            _record?.Dispose();
            _record = null;

            // Other failures may leave state on disk, like a crash, so their record must remain.
            if (error is FsError.VolumeInUse or FsError.Invalid)
                records.Forget(Rid);
            if (error == FsError.Cancelled)
                throw new OperationCanceledException(cancellationToken);
            if (proof.TakeOverRefusal.Length > 0)
                throw new NodeException(proof.TakeOverRefusal);
            string join = _options.IsCluster ? "" : " To join a running cluster, mount with -o cluster.";
            bool offersTakeOver = message.EndsWith(StandaloneNode.TakeOverAdvice, StringComparison.Ordinal);
            throw new NodeException(
                offersTakeOver ? message + " (Use --take-over. Taking over from a running holder corrupts the "
                    + "volume.)" + join + proof.Refusal
                    : message + RawBlockDevice.ReasonOf(meta, data));
        }

        Volatile.Write(ref _node, node);
        node.Mount.AddLoop(token => Space.RunAsync(node.Fs, time, token));
        node.Mount.CorruptItem = Corruption.OnCorruptItem;
        node.Mount.AddLoop(token => Corruption.RunAsync(meta, time, token));
        if (Upkeep is not null)
        {
            node.Mount.AddLoop(token => Upkeep.Fence.WatchAsync(node.Mount.Isolate, token));
            node.Mount.AddLoop(Upkeep.RunAsync);
        }

        _recovered.ForEach(records.Forget);
        if (copyNote is not null)
            await NoteCopyAsync(node.Fs, copyNote, cancellationToken);
    }

    /// <summary>Records an administrator's confirmation that another node's mount is fenced.</summary>
    /// <exception cref="NodeException">The confirmation is rejected.</exception>
    public async Task ConfirmFenceAsync(ulong rid, CancellationToken cancellationToken)
    {
        if (_fences is null)
        {
            throw new NodeException(
                $"{plan.MountPoint} is mounted without -o cluster, so there are no other nodes to fence.");
        }

        if (rid == Rid)
            throw new NodeException($"Mount {rid:x16} is the one at {plan.MountPoint} itself and is still running.");

        // A mistyped rid must not mark a running node as fenced, now or later.
        var node = JoiningNode
            ?? throw new NodeException($"{plan.MountPoint} has not joined its cluster yet; try again in a moment.");
        await ClusterView.ConfirmAsync(node, _fences, _exchange!, rid, cancellationToken);
    }

    /// <summary>Ends fencing and deletes the mount's record, after a clean unmount.</summary>
    public async Task ReleaseAsync()
    {
        if (_fences is not null)
            await _fences.Agent.LeaveAsync(HasMounted);
        _record?.Dispose();
        _record = null;
        records.Forget(Rid);
    }

    /// <summary>Makes the mount count as live until the process exits.</summary>
    public void HoldUntilExit()
    {
        _ = GCHandle.Alloc(_record);
        _record = null;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (_exchange is not null)
            await _exchange.DisposeAsync();
        if (_fences is not null)
            await _fences.DisposeAsync();
        _record?.Dispose();
        _datagrams.Dispose();
    }

    private static ulong GenerateRid()
    {
        ulong rid;
        do
            rid = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(8));
        while (rid is 0 or ulong.MaxValue);
        return rid;
    }

    // Otherwise an archiver could mistake the copy for the original, and clean data that the original needs.
    private async Task NoteCopyAsync(FileSystem fs, string xattr, CancellationToken cancellationToken)
    {
        byte[] name = Encoding.ASCII.GetBytes(xattr), empty = [];
        var error = await fs.SetXattrAsync(FormatConstants.RootIno, name, empty, XattrMode.Any, cancellationToken);
        if ((error = error.Or(await fs.SyncAsync(cancellationToken))) != FsError.None)
            log.CopyUnmarked(FsErrorTable.TextOf(error));
    }

    // Everything that precedes the first write. The agent comes last: a reservation would fence nodes that use another.
    private async Task<(GrpcNodeNetwork Network, int? Slot)> PrepareToJoinAsync(
        IBlockDevice meta,
        IBlockDevice data,
        DeadMountProof proof,
        FenceCoordinator fences,
        CancellationToken cancellationToken)
    {
        GrpcNodeNetwork? network = null;
        try
        {
            if (!plan.IsTakeOver)
                await ConfirmRebootedAsync(proof, fences, cancellationToken);
            state.SetMessage("Waiting for the cluster's leader.");
            (network, int? slot) = await ClusterMount.ListenAsync(
                plan, meta, fences.Agent.Name, log, cancellationToken);
            bool isTakenOver = plan.IsTakeOver
                && await TakeOver.ConfirmHoldersAsync(meta, network, fences, time, log, cancellationToken);
            _exchange = new FenceExchange(Rid, fences, network, meta, time);
            await _exchange.JoinAsync(cancellationToken);
            var others = isTakenOver ? [] : await ClusterMount.FindLinuxClusterAsync(meta, cancellationToken);
            await fences.Agent.JoinAsync(others, cancellationToken);
            Survey = new FenceSurvey(fences, network, meta, () => (Upkeep?.Fence.Options ?? _options).FenceTimeout);
            return (network, slot);
        }
        catch (Exception exception)
        {
            if (network is not null)
                await network.DisposeAsync();
            _record?.Dispose();
            _record = null;
            records.Forget(Rid);
            if (exception is VolumeException)
                throw new NodeException(exception.Message + RawBlockDevice.ReasonOf(meta, data), inner: exception);
            throw;
        }
    }

    private IFenceAgent CreateAgent(NodeOptions options, IBlockDevice meta, IBlockDevice data) => options.Fence switch
    {
        FenceKind.Scsi => ReservationFence.Open(meta, data, Rid, time, log),
        FenceKind.Program => new ProgramFence(
            options.FenceProgram!, options.FenceTimeout, time, log, Path.GetDirectoryName(plan.ConfigurationFile)),
        FenceKind.Redfish => new RedfishFence(
            options.RedfishFile ?? StateDirectory.DefaultRedfishFile(plan.ConfigurationFile),
            new RedfishPower(options.FenceTimeout, time),
            time,
            log),
        FenceKind.None => NoFence.Create(),
        _ => new ManualFence(),
    };

    private async ValueTask<bool> IsDeadAsync(
        VolumeHolder holder, DeadMountProof proof, CancellationToken cancellationToken)
    {
        var verdict = plan.IsTakeOver
            ? await proof.CheckTakeOverAsync(holder.Rid, cancellationToken)
            : await proof.EvaluateAsync(holder.Rid, cancellationToken);
        if (!verdict.IsDead)
            return false;
        log.TakingOver(holder.ToString(), verdict.Reason);
        _recovered.Add(holder.Rid);
        return true;
    }

    // A cluster whose only node lost power has no other node that could fence it. The records stay, because the leader
    // reclaims these mounts later and may crash before it does.
    private async Task ConfirmRebootedAsync(
        DeadMountProof proof, FenceCoordinator fences, CancellationToken cancellationToken)
    {
        foreach (var holder in await proof.FindRebootedAsync(cancellationToken))
        {
            log.TakingOver(holder.ToString(), (await proof.EvaluateAsync(holder.Rid, cancellationToken)).Reason);
            fences.MarkDead(holder.Rid);
        }

        fences.TrustsHostIdentity = proof.Refusal.Length == 0;
    }

    private void OnJoining(ClusterNode node)
    {
        _exchange!.Start(node, log.Fault);
        Volatile.Write(ref _clusterNode, node);
    }

    private void OnRebootCheck(string message)
    {
        log.CheckingForWriters(message);
        state.SetMessage(message);
    }
}
