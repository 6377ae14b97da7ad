using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Liveness;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Runtime.Network;
using ScoutFs.Cluster.Runtime.Wire;
using ScoutFs.Hosting;
using ScoutFs.Platform.Threading;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Fencing;

/// <summary>Exchanges fence reports with the nodes of all quorum slots, with or without a leader. A report lists the
/// mounts that are alive, claimed dead, or waiting to be fenced.</summary>
/// <remarks>Thread-safe. It only reads the metadata device, and stops when the network is closed.</remarks>
internal sealed class FenceExchange : IAsyncDisposable
{
    // A live node must report within FenceLedger.LivenessWindow during an incident, and FenceLedger.Silence otherwise.
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan IdleInterval = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(2);

    // Includes the first TLS handshake of the process.
    private static readonly TimeSpan JoinTimeout = TimeSpan.FromSeconds(5);

    private readonly ulong _rid;
    private readonly FenceCoordinator _fences;
    private readonly GrpcNodeNetwork _network;
    private readonly IBlockDevice _meta;
    private readonly TimeProvider _time;
    private readonly CancellationTokenSource _stop = new();
    private volatile ClusterNode? _node;
    private Task _running = Task.CompletedTask;

    /// <summary>Starts to answer other nodes.</summary>
    /// <param name="rid">The mount of this node.</param>
    /// <param name="fences">Receives what other nodes report.</param>
    /// <param name="network">The node's network; owned by the caller.</param>
    /// <param name="meta">Metadata device; owned by the caller.</param>
    /// <param name="time">Clock.</param>
    public FenceExchange(
        ulong rid, FenceCoordinator fences, GrpcNodeNetwork network, IBlockDevice meta, TimeProvider time)
    {
        _rid = rid;
        _fences = fences;
        _network = network;
        _meta = meta;
        _time = time;
        network.FenceReportHandler = report =>
        {
            Receive(report);
            return CreateReport();
        };
    }

    /// <summary>Sends the first report, before this node has written to the volume or reserved its disks.</summary>
    /// <exception cref="NodeException">Another node has a different <c>fence</c> option.</exception>
    public async Task JoinAsync(CancellationToken cancellationToken)
    {
        if (await InspectAsync(cancellationToken) is not { } use)
            return;
        foreach (var (slot, report) in await ExchangeAsync(use.Quorum, JoinTimeout).WaitAsync(cancellationToken))
        {
            if (report.Fence != _network.Fence)
                throw new NodeException(_network.DescribeMismatch(slot.AddressText, report.Fence));
        }
    }

    /// <summary>Starts periodic reports, which continue until the node stops. Call it once.</summary>
    /// <param name="node">The node, which may not have mounted yet.</param>
    /// <param name="onFault">Receives an internal error, after which reporting continues.</param>
    public void Start(ClusterNode node, Action<Exception> onFault)
    {
        _node = node;
        _running = Task.Run(() => RunAsync(node, onFault));
    }

    /// <summary>Exchanges reports now, and waits for the responses.</summary>
    public async Task<(QuorumSlot Slot, FenceReport Report)[]> RefreshAsync(CancellationToken cancellationToken) =>
        await ReadQuorumAsync(cancellationToken) is { } quorum ? await ExchangeAsync(quorum, CallTimeout) : [];

    /// <summary>Sends this node's claims now to slots that have just responded.</summary>
    public Task AnnounceAsync(IEnumerable<QuorumSlot> slots) =>
        Task.WhenAll(slots.Select(slot => ExchangeAsync(slot, CreateReport(), CallTimeout)));

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();

        // A device that hangs must not keep the process from exiting.
        if (await _running.EndsWithinAsync(CallTimeout, _time))
            _stop.Dispose();
    }

    private async Task RunAsync(ClusterNode node, Action<Exception> onFault)
    {
        bool hasAllHolders = false;
        while (!_stop.IsCancellationRequested && !_network.IsClosed)
        {
            bool isIdle = hasAllHolders && node.LeaderSlot is not null && _fences.Ledger.Announced.Count == 0
                && _fences.Pending.Count == 0;
            try
            {
                var use = isIdle ? null : await InspectAsync(_stop.Token);
                hasAllHolders |= use is { IsComplete: true };

                // Not awaited: a host that is down must not delay the reports to the others.
                if ((isIdle ? await ReadQuorumAsync(_stop.Token) : use?.Quorum) is { } quorum)
                    _ = ReportAsync(node, quorum);
            }
            catch (Exception exception)
            {
                if (!_stop.IsCancellationRequested)
                    onFault(exception);
            }

            _ = await _time.DelayAsync(isIdle ? IdleInterval : Interval, _stop.Token);
        }
    }

    private async Task ReportAsync(ClusterNode node, QuorumSnapshot quorum)
    {
        var leader = node.FollowedSlot;
        var replies = await ExchangeAsync(quorum, CallTimeout);

        // Only the leader's reports tell which mounts are connected, and could refute a confirmation.
        if (leader is not null && leader == node.FollowedSlot && replies.All(reply => reply.Slot != leader))
            _fences.Expire(DeathClaimKind.Confirmation);
    }

    private async Task<VolumeHolders?> InspectAsync(CancellationToken cancellationToken)
    {
        // A claim that is made during the read may be about a mount that the read missed.
        var claims = _fences.Ledger.Announced;
        var (_, use) = await StandaloneOwnership.InspectAsync(_meta, cancellationToken);
        if (use is null)
            return null;
        _fences.OnHolders([.. use.Holders.Where(holder => holder.Rid != _rid)]);
        if (use.IsComplete)
            _ = _fences.Ledger.Withdraw(one => claims.Contains(one) && use.Holders.All(held => held.Rid != one.Rid));
        return use;
    }

    private async Task<QuorumSnapshot?> ReadQuorumAsync(CancellationToken cancellationToken)
    {
        var (error, super, _) = await SmallBlocks.ReadSuperAsync(_meta, cancellationToken);
        if (error != FsError.None)
            return null;
        using var records = new QuorumRecords(_meta, super);
        (error, var quorum) = await records.ReadAllAsync(skipUnreadable: false, cancellationToken);
        return error == FsError.None ? quorum : null;
    }

    // A kernel-module leader fences a host that connects without a greeting, so only user-mode nodes are called.
    private async Task<(QuorumSlot Slot, FenceReport Report)[]> ExchangeAsync(QuorumSnapshot quorum, TimeSpan timeout)
    {
        QuorumSlot[] slots =
        [
            .. quorum.Slots.Where(slot => slot.Slot != _network.OwnSlot && QuorumSnapshot.HasNode(slot.Block))
                .Select(static slot => slot.Slot),
        ];
        _network.KeepFenceLines(slots);
        var report = CreateReport();
        var replies = await Task.WhenAll(slots.Select(slot => ExchangeAsync(slot, report, timeout)));
        return [.. slots.Zip(replies).Where(static pair => pair.Second is not null)
            .Select(static pair => (pair.First, pair.Second!))];
    }

    private async Task<FenceReport?> ExchangeAsync(QuorumSlot slot, FenceReport report, TimeSpan timeout)
    {
        var reply = await _network.ExchangeFenceReportsAsync(slot, report, timeout);
        if (reply is not null && reply.Fence == _network.Fence)
            Receive(reply);
        return reply;
    }

    private FenceReport CreateReport()
    {
        var report = new FenceReport { Rid = _rid, Fence = _network.Fence, ProbePort = (uint)_network.ProbePort };
        report.HostUuid = _fences.Agent.HostUuid?.ToString() ?? "";
        foreach (var claim in _fences.Ledger.Announced)
        {
            if (claim.Kind == DeathClaimKind.Vouch)
                report.Vouched.Add(claim.Rid);
            else
                report.Confirmed.Add(new ConfirmedMount { Rid = claim.Rid, Serial = claim.Serial });
        }

        report.Connected.AddRange(
            _node?.LedMembers?.Where(static member => member.IsConnected == true).Select(static member => member.Rid)
            ?? []);
        report.Waits.AddRange(_fences.OwnPending.Select(static wait => new AwaitedMount
        {
            Rid = wait.Request.Rid,
            Address = wait.Request.Address.Addr,
            Reason = (uint)wait.Request.Reason,
            SinceMs = wait.Since.ToUnixTimeMilliseconds(),
            Tries = (uint)wait.TryCount,
            LastResult = wait.Result,
        }));
        return report;
    }

    private void Receive(FenceReport report)
    {
        foreach (ulong rid in report.Connected.Append(report.Rid))
            _fences.OnAlive(rid, TimeSpan.Zero);
        if (Guid.TryParse(report.HostUuid, out var uuid))
            _fences.Agent.OnHostUuid(report.Rid, uuid);
        _fences.Ledger.Receive(
            report.Rid,
            report.Vouched.Select(static rid => new DeathClaim(rid, DeathClaimKind.Vouch, 0)).Concat(
                report.Confirmed.Select(static one => new DeathClaim(one.Rid, DeathClaimKind.Confirmation, one.Serial)))
                .Where(claim => claim.Rid != _rid));
        _fences.OnReported(report.Rid, [.. report.Waits.Where(wait => wait.Rid != _rid).Select(WaitOf)]);
    }

    private static FenceWait WaitOf(AwaitedMount wait)
    {
        var address = new InetAddress { Family = InetAddress.FamilyIPv4, Addr = wait.Address };
        long sinceMs = Math.Clamp(wait.SinceMs, 0, DateTimeOffset.MaxValue.ToUnixTimeMilliseconds());
        return new FenceWait(
            new FenceRequest(wait.Rid, address, (FenceReason)wait.Reason),
            DateTimeOffset.FromUnixTimeMilliseconds(sinceMs),
            (int)wait.Tries,
            wait.LastResult)
        {
            IsWanted = true,
        };
    }
}
