using System;
using System.Collections.Generic;
using System.Linq;
using System.Numerics;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Leader;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Changes;

/// <summary>Adds, removes or readdresses one quorum slot that no node uses (docs/internals/online-changes.md).
/// </summary>
internal sealed class VoterChange(NodeEnvironment context, ulong term, Participants all)
{
    // Much longer than a node takes from its read of the slots to its BEGIN event, for which it needs no other node.
    private static readonly TimeSpan BeginTime = TimeSpan.FromSeconds(2);

    private readonly IReadOnlyList<QuorumSlot> _slots = QuorumSlot.Of(all.Leader.Super.QuorumConfig);

    /// <summary>Serves one of the three requests.</summary>
    public async Task<string> RunAsync(AdminMessage request)
    {
        var (removed, added) = Plan(request);
        var slots = _slots.Where(slot => slot != removed).Concat(added is { } one ? [one] : [])
            .OrderBy(static slot => slot.Nr).ToList();
        string list = string.Join(", ", slots);
        if (removed is null && request.Kind == AdminKind.RemoveVoter)
            return $"Nothing needs to change, because no slot has that address and port. The quorum slots are {list}.";
        if (removed == added)
            return $"Nothing needs to change. The quorum slots are {list}.";
        if ((QuorumSlot.FaultOf(slots) ?? added?.FaultBeside(slots)) is { } fault)
            throw Participants.Refusal(fault);
        _ = await all.AskAllAsync(new(AdminKind.ReadSlots, added?.Address ?? 0));
        using var records = context.OpenRecords();
        var (error, before) = await records.ReadAllAsync(skipUnreadable: false, CancellationToken.None);
        Require(error);
        int running = await CountRunningAsync(before, removed);
        int needed = QuorumMember.VotesNeeded(QuorumSlot.MaskOf(QuorumSlot.ConfigOf(slots, version: 0)));
        if (running < needed)
        {
            throw Participants.Refusal(
                $"With {slots.Count} slots an election needs {needed} votes, but the running nodes have {running}. "
                + "Start the nodes of the present slots first.");
        }

        if (request.IsDry)
            return $"The quorum slots would be {list}.";
        if (removed is null)
            Require(await records.ClearAsync(added!.Value.Nr));
        await all.CommitAsync(transaction => StoreAsync(transaction, slots));
        all.TellAll(new(AdminKind.ReadSlots));
        await AllowForLateVotersAsync(records, before, slots, (added ?? removed)!.Value);
        return $"The quorum slots are now {list}." + (added is { } vacant
            ? $" Slot {vacant.Nr} has no vote until a node at {vacant.AddressText} joins or restarts."
            : "");
    }

    private static void Require(FsError error)
    {
        if (error != FsError.None)
            throw Participants.Refusal($"The leader cannot use the quorum blocks: {FsErrorTable.TextOf(error)}.");
    }

    private static async ValueTask<FsError> StoreAsync(LeaderTransaction transaction, IReadOnlyList<QuorumSlot> slots)
    {
        var error = await transaction.OpenAsync();
        if (error == FsError.None)
            transaction.Super.QuorumConfig = QuorumSlot.ConfigOf(slots, transaction.Super.QuorumConfig.Version + 1);
        return error;
    }

    private static ulong RidOf(in QuorumBlock block) => QuorumSnapshot.Event(block, QuorumEventKind.Begin).Rid;

    private static QuorumSlot SlotAt(int nr, ulong endpoint, ushort usualPort) =>
        new(nr, (uint)(endpoint >> 16), (endpoint & 0xffff) is > 0 and var port ? (ushort)port : usualPort);

    private (QuorumSlot? Removed, QuorumSlot? Added) Plan(AdminMessage request)
    {
        var found = Find(request.First);
        if (request.Kind == AdminKind.RemoveVoter)
            return (found, null);
        if (request.Kind == AdminKind.MoveVoter)
        {
            return found is { } old ? (old, SlotAt(old.Nr, request.Second, old.Port))
                : Find(request.Second) is not null ? (null, null)
                : throw Participants.Refusal($"No slot has that address. The slots are {string.Join(", ", _slots)}.");
        }

        int free = BitOperations.TrailingZeroCount(~QuorumSlot.MaskOf(all.Leader.Super.QuorumConfig));
        return (null, found is null ? SlotAt(free, request.First, _slots[0].Port) : null);
    }

    private QuorumSlot? Find(ulong endpoint) =>
        _slots.Where(slot => slot == SlotAt(slot.Nr, endpoint, slot.Port)).ToArray() switch
        {
            [] => null,
            [var only] => only,
            var several => throw Participants.Refusal($"The slots {string.Join(", ", several)} match. Give the port."),
        };

    // The kernel module and earlier releases read the slots once, and vote and lead whether or not a leader admits
    // them. One that has begun during the change may have either version, so the volume keeps the slots that suit both.
    private async Task AllowForLateVotersAsync(
        QuorumRecords records, QuorumSnapshot before, List<QuorumSlot> slots, QuorumSlot changed)
    {
        if (!await context.Time.DelayAsync(BeginTime, all.Stopping))
            return;
        List<(QuorumSlot Slot, ulong Rid)> late = [];
        foreach (var slot in slots.UnionBy(_slots, static slot => slot.Nr))
        {
            var (error, block) = await records.ReadAsync(slot.Nr, CancellationToken.None);
            Require(error);
            ulong rid = RidOf(block);
            if (before.Slots.All(one => RidOf(one.Block) != rid)
                && (QuorumSnapshot.HasLinux(block) || all.IsUnable(rid)))
            {
                late.Add((slot, rid));
            }
        }

        if (late.Count == 0)
            return;

        // A node in the changed slot needs that slot. Any other is safe as long as it knows all slots that exist.
        ulong occupant = late.Find(one => one.Slot.Nr == changed.Nr).Rid;
        bool isAtNew = _slots.All(slot => slot.Nr != changed.Nr) || (slots.Contains(changed)
            && all.Leader.Commit.Stable.Clients.GetValueOrDefault(occupant).Address.Addr == changed.Address);
        IReadOnlyList<QuorumSlot> safe = occupant == 0 ? [.. slots.Intersect(_slots)] : isAtNew ? slots : _slots;
        if (!safe.SequenceEqual(slots))
        {
            Require(await all.Leader.Commit.RunAsync(transaction => StoreAsync(transaction, safe), all.Stopping));
            all.TellAll(new(AdminKind.ReadSlots));
        }
        else if (occupant == 0 || late.Count == 1)
        {
            return;
        }

        throw Participants.Refusal(
            "A node that runs the kernel module or an earlier release began to mount during the change, in slot "
            + $"{string.Join(" and ", late.Select(static one => one.Slot.Nr))}, so the quorum slots are now "
            + $"{string.Join(", ", safe)}. Unmount it, and then complete the change.");
    }

    private async Task<int> CountRunningAsync(QuorumSnapshot snapshot, QuorumSlot? removed)
    {
        // The removed slot may have the only other record that the leaders of earlier terms are fenced.
        if (snapshot.FencedTerm != term || snapshot.HasElectedAfter(term))
            throw new VolumeException(FsError.WouldBlock, "An election is in progress. Try again.");
        var reclaimed = await SmallBlocks.ReadReclaimedAsync(
            context.Meta.Open(), context.Super.Header.Fsid, CancellationToken.None);
        int running = 0;
        foreach (var (slot, block) in snapshot.Slots)
        {
            ulong rid = RidOf(block);
            bool isMounted = all.Mounts.ContainsKey(rid);
            if (isMounted && slot == removed)
                throw Participants.Refusal($"{all.NameOf(rid)} uses slot {slot.Nr}. Unmount the volume there first.");
            if (!isMounted && QuorumLiveness.MayLive(block, term, reclaimed))
            {
                throw new VolumeException(
                    FsError.WouldBlock,
                    $"The node of slot {slot} is mounting or unmounting. Try again. If it has crashed while it did "
                    + "that, start it again, or run \"scoutfs cluster move-leader\" first.");
            }

            running += isMounted ? 1 : 0;
        }

        return running;
    }
}
