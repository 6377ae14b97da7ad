using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Runtime.Fencing;
using ScoutFs.Cluster.Runtime.Network;
using ScoutFs.Cluster.Runtime.Transport;
using ScoutFs.Cluster.Runtime.Wire;
using ScoutFs.Hosting;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;

namespace ScoutFs.Service.Fencing;

/// <summary>Asks every node that can lead whether it could fence each other host. Nothing is fenced.</summary>
internal sealed class FenceSurvey
{
    private const int MaxConcurrentChecks = 8;

    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(2);

    private readonly FenceCoordinator _fences;
    private readonly GrpcNodeNetwork _network;
    private readonly IBlockDevice _meta;
    private readonly Func<TimeSpan> _timeout;

    /// <summary>Starts to answer other nodes.</summary>
    /// <param name="fences">Has this node's agent.</param>
    /// <param name="network">The node's network; owned by the caller.</param>
    /// <param name="meta">Metadata device; only read.</param>
    /// <param name="timeout">Returns the timeout of one check.</param>
    public FenceSurvey(FenceCoordinator fences, GrpcNodeNetwork network, IBlockDevice meta, Func<TimeSpan> timeout)
    {
        _fences = fences;
        _network = network;
        _meta = meta;
        _timeout = timeout;
        network.FenceCheckHandler = (request, token) => CheckAsync(fences.Agent, request.Targets, token);
    }

    /// <summary>Says why an agent of this node could not fence another host; null if no cause is found.</summary>
    public static async Task<string?> FindFaultAsync(
        IFenceAgent agent, GrpcNodeNetwork network, IBlockDevice meta, CancellationToken cancellationToken)
    {
        if (network.OwnSlot is not { } slot
            || (await StandaloneOwnership.InspectAsync(meta, cancellationToken)).Use is not { } use)
            return null;
        var hosts = FenceTargets.Of(use.Quorum.Slots.Select(static one => one.Slot), use.Holders);
        var others = hosts.Where(host => host.Address != slot.Address).ToList();
        foreach (var (host, reported) in others.Zip(ChecksOf(await CheckAsync(agent, others, cancellationToken))))
        {
            bool isWrong = reported.IsReportedOff && await IsRunningAsync(host.Address);
            if ((isWrong ? reported.OfRunningHost() : reported) is { Verdict: >= FenceVerdict.Failed } failed)
                return failed.Text;
        }

        return null;

        // A voter answers an empty request without using its agent.
        async Task<bool> IsRunningAsync(uint address) =>
            use.Quorum.Slots.Where(one => one.Slot.Address == address && !QuorumSnapshot.HasLinux(one.Block))
                .Select(static one => one.Slot).ToList() is [var voter, ..]
            && await network.CheckFencesAsync(voter, new FenceCheckRequest(), ProbeTimeout) is not null;
    }

    /// <summary>Returns a result for each pair of a quorum slot and another host.</summary>
    /// <exception cref="NodeException">The volume cannot be read.</exception>
    public async Task<FencingReply> RunAsync(CancellationToken cancellationToken)
    {
        var use = (await StandaloneOwnership.InspectAsync(_meta, cancellationToken)).Use ?? throw new NodeException(
            $"The mounts of the volume on {_meta.Name} cannot be read at the moment. Try again.");
        var hosts = FenceTargets.Of(use.Quorum.Slots.Select(static slot => slot.Slot), use.Holders);
        var answers = await Task.WhenAll(use.Quorum.Slots.Select(async voter =>
        {
            var request = new FenceCheckRequest();
            request.Targets.AddRange(hosts.Where(host => host.Address != voter.Slot.Address));
            var (hasReplied, checks) = await AskAsync(voter.Slot, voter.Block, request, cancellationToken);
            return (voter.Slot, HasReplied: hasReplied, Checks: request.Targets.Zip(checks));
        }));
        HashSet<string> running =
        [
            .. HostAddresses.Others(),
            .. answers.Where(static answer => answer.HasReplied).Select(static answer => answer.Slot.AddressText),
        ];
        var reply = new FencingReply();
        foreach (var (source, _, checks) in answers)
        {
            foreach (var (target, reported) in checks)
            {
                string address = QuorumSlot.TextOf(target.Address);
                var check = running.Contains(address) ? reported.OfRunningHost() : reported;
                reply.Checks.Add(new FencingCheck
                {
                    Source = source.AddressText,
                    Target = address,
                    Verdict = check.Verdict switch
                    {
                        FenceVerdict.Verified => FencingVerdict.Verified,
                        FenceVerdict.Failed or FenceVerdict.Inaccessible => FencingVerdict.Failed,
                        _ => FencingVerdict.NotVerified,
                    },
                    Text = check.Text,
                });
            }
        }

        return reply;
    }

    private static async Task<FenceCheckReply> CheckAsync(
        IFenceAgent agent, IEnumerable<FenceTarget> targets, CancellationToken cancellationToken)
    {
        var reply = new FenceCheckReply();
        foreach (var batch in targets.Chunk(MaxConcurrentChecks))
        {
            var checks = await Task.WhenAll(batch.Select(
                target => agent.CheckAsync(target.Rid, QuorumSlot.TextOf(target.Address), cancellationToken)));
            reply.Results.AddRange(checks.Select(static check => new FenceCheckResult
            {
                Verdict = check.Verdict,
                Text = check.Text,
                IsReportedOff = check.IsReportedOff,
            }));
        }

        return reply;
    }

    private static IEnumerable<FenceCheck> ChecksOf(FenceCheckReply reply) => reply.Results.Select(
        static result => new FenceCheck(result.Verdict, result.Text) { IsReportedOff = result.IsReportedOff });

    private async Task<(bool HasReplied, IEnumerable<FenceCheck> Checks)> AskAsync(
        QuorumSlot slot, QuorumBlock block, FenceCheckRequest request, CancellationToken cancellationToken)
    {
        int count = request.Targets.Count;
        FenceCheckReply? reply = null;
        string reason = "its node does not respond, or runs an earlier release";
        if (slot == _network.OwnSlot)
            reply = await CheckAsync(_fences.Agent, request.Targets, cancellationToken);
        else if (QuorumSnapshot.HasLinux(block))
            reason = "it runs the kernel module, which has its own fence agents";
        else if (!QuorumSnapshot.HasNode(block))
            reason = "no node is running there";
        else if (count > 0)
            reply = await _network.CheckFencesAsync(slot, request, _timeout() * (2 + (count / MaxConcurrentChecks)));
        return reply?.Results.Count == count
            ? (true, ChecksOf(reply))
            : (false, Enumerable.Repeat(new FenceCheck(FenceVerdict.NotVerified, $"Not verified: {reason}."), count));
    }
}
