using System;
using System.Globalization;
using System.Security.Cryptography;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Grpc.Fencing;
using ScoutFs.Cluster.Grpc.Transport;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Devices;
using ScoutFs.Hosting;
using ScoutFs.Service.Clusters;
using ScoutFs.Service.Configuration;
using ScoutFs.Service.Fencing;
using ScoutFs.Service.Observability;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Lifecycle;

// Claims the volume, standalone or in a cluster, and recovers it from holders that are proven dead.
internal sealed partial class VolumeNode
{
    private static ulong GenerateRid()
    {
        ulong rid;
        do
            rid = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(8));
        while (rid is 0 or ulong.MaxValue);
        return rid;
    }

    private async Task ClaimAsync(IBlockDevice meta, IBlockDevice data, CancellationToken cancellationToken)
    {
        _rid = GenerateRid();
        _record = _records.Record(_rid);
        bool areLocalImages =
            LocalMountRegistry.IsLocalImage(_plan.Meta) && LocalMountRegistry.IsLocalImage(_plan.Data);
        var prng = new Prng(BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(8)));
        var proof = new DeadMountProof(_records, meta, areLocalImages, _time, OnRebootCheck);
        FsError error;
        IMountedNode? node;
        string message;
        if (_options.IsCluster)
        {
            var agent = CreateAgent(meta, data);
            var bootWait = TimeSpan.FromSeconds(_options.Fence == FenceKind.Program ? _options.FenceBootWaitSec : 0);
            _fences = new FenceCoordinator(_records, areLocalImages, agent, _time, _log) { BootWait = bootWait };
            var (network, slot) = await PrepareToJoinAsync(meta, data, proof, _fences, cancellationToken);
            (error, node, message) = await ClusterMount.StartAsync(
                _plan, _rid, meta, data, network, slot, _fences, SetMessage, OnJoining, _time, prng, _log,
                cancellationToken);
        }
        else
        {
            var addresses = MachineAddresses.Others();
            var options = new StandaloneNodeOptions
            {
                Rid = _rid,
                Slot = _options.QuorumSlot,
                Mount = _options.Engine,
                Fencing = (holder, token) => IsDeadAsync(holder, proof, token),
                IsSlotHere = slot => addresses.Contains(slot.AddressText),
                SendHeartbeat = (to, heartbeat, fsid) => _datagrams.Send(to, heartbeat, fsid),
            };
            (error, node, message) =
                await StandaloneNode.StartAsync(meta, data, options, _time, prng, cancellationToken);
        }

        if (node is null)
        {
            if (_fences is not null)
                await _fences.Agent.LeaveAsync();
            _record?.Dispose();
            _record = null;

            // Other failures may leave state on disk, like a crash, so their record must remain.
            if (error is FsError.VolumeInUse or FsError.Invalid)
                _records.Forget(_rid);
            if (error == FsError.Cancelled)
                throw new OperationCanceledException(cancellationToken);
            if (proof.TakeOverRefusal.Length > 0)
                throw new NodeException(proof.TakeOverRefusal);
            string join = _options.IsCluster ? "" : " To join a running cluster, mount with -o cluster.";
            bool offersTakeOver = message.EndsWith("take it over.", StringComparison.Ordinal);
            throw new NodeException(
                offersTakeOver ? message + " (Use --take-over. Taking over from a running holder corrupts the "
                    + "volume.)" + join + proof.Refusal
                    : message + RawBlockDevice.ReasonOf(meta, data));
        }

        Id = string.Create(
            CultureInfo.InvariantCulture, $"f.{node.Fs.Fsid >> 40:x6}.r.{_rid >> 40:x6}");
        Volatile.Write(ref _node, node);
        node.Mount.AddLoop(token => new SpaceWatch(_plan.Meta, _plan.Data, _log).RunAsync(node.Fs, _time, token));
        if (_fences is not null)
            node.Mount.AddLoop(token => _fences.Agent.WatchAsync(node.Mount.Isolate, token));
        _recovered.ForEach(_records.Forget);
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
            if (!_plan.IsTakeOver)
                await ConfirmRebootedAsync(proof, fences, cancellationToken);
            SetMessage("Waiting for the cluster's leader.");
            (network, int? slot) = await ClusterMount.ListenAsync(
                _plan, meta, fences.Agent.Name, _log, cancellationToken);
            bool isTakenOver = _plan.IsTakeOver
                && await TakeOver.ConfirmHoldersAsync(meta, network, fences, _time, _log, cancellationToken);
            _exchange = new FenceExchange(_rid, fences, network, meta, _time);
            await _exchange.JoinAsync(cancellationToken);
            var others = isTakenOver ? [] : await ClusterMount.FindLinuxClusterAsync(meta, cancellationToken);
            await fences.Agent.JoinAsync(others, cancellationToken);
            return (network, slot);
        }
        catch (Exception exception)
        {
            if (network is not null)
                await network.DisposeAsync();
            _record?.Dispose();
            _record = null;
            _records.Forget(_rid);
            if (exception is VolumeException)
                throw new NodeException(exception.Message + RawBlockDevice.ReasonOf(meta, data), inner: exception);
            throw;
        }
    }

    private IFenceAgent CreateAgent(IBlockDevice meta, IBlockDevice data) => _options.Fence switch
    {
        FenceKind.Scsi => ReservationFence.Open(meta, data, _rid, _time, _log),
        FenceKind.Program => new ProgramFence(
            _options.FenceProgram!, TimeSpan.FromSeconds(_options.FenceTimeoutSec), _time, _log),
        FenceKind.None => NoFence.Create(),
        _ => new ManualFence(),
    };

    private async ValueTask<bool> IsDeadAsync(
        VolumeHolder holder, DeadMountProof proof, CancellationToken cancellationToken)
    {
        var verdict = _plan.IsTakeOver
            ? await proof.JudgeTakeOverAsync(holder.Rid, cancellationToken)
            : await proof.JudgeAsync(holder.Rid, cancellationToken);
        if (!verdict.IsDead)
            return false;
        _log.TakingOver(holder.ToString(), verdict.Reason);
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
            _log.TakingOver(holder.ToString(), (await proof.JudgeAsync(holder.Rid, cancellationToken)).Reason);
            fences.MarkDead(holder.Rid);
        }

        fences.TrustsHostIdentity = proof.Refusal.Length == 0;
    }

    private void OnJoining(ClusterNode node)
    {
        _exchange!.Start(node, _log.Fault);
        Volatile.Write(ref _clusterNode, node);
    }

    private void OnRebootCheck(string message)
    {
        _log.CheckingForWriters(message);
        SetMessage(message);
    }
}
