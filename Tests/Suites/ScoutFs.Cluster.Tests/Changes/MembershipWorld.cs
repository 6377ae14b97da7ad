using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Cluster.Tests.Clusters;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Tests.Changes;

/// <summary>Changes the voters of a simulated cluster, with a crash, partition, stall or mount during each change.
/// </summary>
/// <remarks>Two leaders show as writes of the superblock whose terms go back, or as two writers in one term.</remarks>
internal sealed class MembershipWorld(ulong seed) : IFencing
{
    private const int Rounds = 4;

    private static readonly CancellationToken None = CancellationToken.None;

    private static readonly NodeTiming Timing = new()
    {
        Heartbeat = TimeSpan.FromSeconds(2),
        Reconnect = TimeSpan.FromSeconds(3),
        Recovery = TimeSpan.FromSeconds(4),
    };

    private readonly SimCluster _cluster = new(seed, slots: 1 + (int)(seed % 3));
    private readonly Prng _prng = new Prng(seed).Fork("membership");

    // The rid of a member is its index plus one.
    private readonly List<SimMember> _members = [];
    private readonly List<string> _violations = [];
    private (ulong Term, SimMember? Leader) _committer;
    private uint _address = 0x0a000010;

    private SimMember[] Living => [.. _members.Where(static member => !member.IsDead)];

    /// <summary>Returns how many changes were committed.</summary>
    public ulong Run()
    {
        ulong version = 0;
        _cluster.Run(async () =>
        {
            await _cluster.FormatAsync();
            await SettleAsync();
            for (int round = 0; round < Rounds; round++)
            {
                var writer = Pick(Living);
                _ = await writer.CreateAsync($"{round}");
                Assert.That(await writer.Node.Fs.SyncAsync(None), Is.EqualTo(FsError.None));
                await ChangeAsync();
                await SettleAsync();
            }

            for (int round = 0; round < Rounds; round++)
                Assert.That(await Pick(Living).LookUpAsync($"{round}"), Is.Not.Zero);
            version = (await ReadConfigAsync()).Version;
            await _cluster.UnmountAsync();
        });
        Assert.That(_violations, Is.Empty);
        return version - 1;
    }

    bool IFencing.IsDead(ulong rid) => _members[(int)rid - 1].IsDead && seed % 2 == 0;

    async ValueTask<bool> IFencing.FenceAsync(FenceRequest request, CancellationToken cancellationToken)
    {
        await Task.Delay(_cluster.FenceTime, _cluster.Time, cancellationToken);
        Kill(_members[(int)request.Rid - 1]);
        return true;
    }

    private static void Kill(SimMember member)
    {
        member.Meta.Fence();
        member.Data.Fence();
        member.Kill();
        member.Node?.Isolate("killed");
    }

    private async Task ChangeAsync()
    {
        var slots = QuorumSlot.Of(await ReadConfigAsync());
        bool adds = slots.Count == 1 || _prng.NextInt32(4) >= slots.Count - 1;
        var leaving = adds ? null : Pick(Living);
        ulong next = (ulong)++_address << 16, old = (ulong)(leaving?.Network.Slot!.Value.Address ?? 0) << 16;
        if (leaving is not null)
        {
            _ = await leaving.Node.UnmountAsync();
            Kill(leaving);
            await SettleAsync(starts: false);
        }

        var (caller, victim, other) = (Pick(Living), Pick(Living), Pick(Living));
        _ = adds ? caller.ChangeAsync(AdminKind.AddVoter, next)
            : caller.ChangeAsync(_prng.NextInt32(4) == 0 ? AdminKind.MoveVoter : AdminKind.RemoveVoter, old, next);
        if (leaving is not null && _prng.NextInt32(3) == 0)
            _ = StartAsync(leaving.Network.Slot!.Value);
        await Task.Delay(TimeSpan.FromMicroseconds(_prng.NextInt32(30_000)), _cluster.Time);
        int fault = _prng.NextInt32(7);
        if (fault == 0)
            Kill(victim);
        if (fault == 1)
            Array.ForEach(Living, Kill);
        if (fault is 2 or 3)
            _cluster.Network.CutOff(victim.Network);
        if (fault is 3 or 4)
            _cluster.Stall(victim, TimeSpan.FromMilliseconds(_prng.NextInt32(6000)));
        if (fault == 5)
            _cluster.Network.Cut(victim.Network, other.Network);

        // The new voter may lead before the victim has learned of it.
        await PauseAsync(100);
        await StartMissingAsync();
        await PauseAsync(_prng.NextInt32(500));
        if (Array.Find(Living, static one => one.Node?.IsLeading == true) is { } leader && _prng.NextInt32(2) == 0)
            _ = leader.Node.HandOverAsync(Living[^1].Network.Slot!.Value.Nr, None).AsTask();
        await PauseAsync(fault is >= 2 and <= 5 ? 1 + _prng.NextInt32(7000) : 100);
        _cluster.Network.Heal();
    }

    // Waits until the same leader has served exactly the living nodes for a while.
    private async Task SettleAsync(bool starts = true)
    {
        for (int polls = 0, calm = 0; calm < 3; polls++)
        {
            Assert.That(_violations, Is.Empty);
            if (polls > 600)
                Assert.Fail(string.Join('\n', _members.Select(one => $"{one} {string.Join(' ', one.Events)}")));
            if (starts)
                await StartMissingAsync();
            var living = Living;
            bool isCalm = living.All(member => member.Node is { LeaderSlot: not null, Mount.Lease.IsExpired: false }
                    && member.Meta.StalledUntilTicks <= _cluster.Time.GetTimestamp())
                && living.Any(member => member.Node.LedMembers?.Count == living.Length);
            calm = isCalm ? calm + 1 : 0;
            await PauseAsync(200);
        }
    }

    private async Task StartMissingAsync()
    {
        foreach (var member in Living.Where(static member => member.Node?.IsolationReason.Length > 0))
            Stop(member, member.Node.IsolationReason);
        foreach (var slot in QuorumSlot.Of(await ReadConfigAsync()))
        {
            if (Living.All(member => member.Network.Slot!.Value.Nr != slot.Nr))
                _ = StartAsync(slot);
        }
    }

    private async Task StartAsync(QuorumSlot slot)
    {
        var member = _cluster.JoinAt(slot);
        _members.Add(member);
        member.Meta.Writing = (offset, _) => OnWrite(member, offset);
        var options = new ClusterNodeOptions
        {
            Slot = slot.Nr,
            Rid = (ulong)_members.Count,
            Timing = Timing,
            Report = member.Events.Add,
        };
        var (_, node, message) = await ClusterNode.StartAsync(
            member.Meta, member.Data, options, member.Network, this, _cluster.Time, _prng.Fork($"{options.Rid}"), None);
        if (node is null)
            Stop(member, message);
        else
            member.Node = node;
    }

    private void Stop(SimMember member, string reason)
    {
        if (!member.IsDead && !reason.Contains("uorum slot", StringComparison.Ordinal))
            _violations.Add($"{member}: {reason}");
        Kill(member);
    }

    private void OnWrite(SimMember member, long offset)
    {
        if (offset != (long)FormatConstants.SuperBlkno * FormatConstants.SmallBlockBytes || member.IsDead)
            return;
        ulong term = member.Events.Last(static change => change.Kind == ClusterEventKind.Elected).Term;
        if ((member != _committer.Leader && term <= _committer.Term)
            || Living.Any(other => other != member && other.Node?.IsLeading == true))
            _violations.Add($"Two leaders: {member} commits in term {term}, after {_committer}.");
        _committer = (term, member);
    }

    private async Task<QuorumConfig> ReadConfigAsync() =>
        (await SmallBlocks.ReadSuperAsync(_cluster.OpenMeta(), None)).Super.QuorumConfig;

    private Task PauseAsync(int milliseconds) => Task.Delay(TimeSpan.FromMilliseconds(milliseconds), _cluster.Time);

    private SimMember Pick(SimMember[] members) => members[_prng.NextInt32(members.Length)];
}
