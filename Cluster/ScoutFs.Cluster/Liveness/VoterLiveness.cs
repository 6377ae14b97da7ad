using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Storage;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Liveness;

/// <summary>When each quorum slot last sent an election message. Thread-safe.</summary>
/// <param name="context">The node.</param>
/// <param name="storage">Its storage monitor.</param>
internal sealed class VoterLiveness(NodeEnvironment context, StorageMonitor storage)
{
    // Guarded by _mutex.
    private readonly Lock _mutex = new();
    private readonly long?[] _heardAt = new long?[FormatConstants.QuorumSlots];
    private long _listeningSince;

    /// <summary>Records a message from a slot.</summary>
    public void OnMessage(int slot)
    {
        lock (_mutex)
            _heardAt[slot] = context.Time.GetTimestamp();
    }

    /// <summary>The voter has started, or resumed after a stall. Earlier silence does not count.</summary>
    public void OnListening()
    {
        lock (_mutex)
            _listeningSince = context.Time.GetTimestamp();
    }

    /// <summary>For how long the running voter has received nothing from a slot.</summary>
    public TimeSpan SilenceOf(int slot)
    {
        lock (_mutex)
            return context.Time.GetElapsedTime(Math.Max(_heardAt[slot] ?? long.MinValue, _listeningSince));
    }

    /// <summary>Whether a slot was silent for a heartbeat timeout without an outage of the array.</summary>
    public bool IsSilent(int slot) =>
        !storage.HadOutageWithin(context.Timing.Heartbeat) && SilenceOf(slot) >= context.Timing.Heartbeat;

    /// <summary>Reads all quorum blocks, and reports each mount that has sent messages as alive.</summary>
    /// <returns>The blocks, and the age of the last message from each of those mounts.</returns>
    public async ValueTask<(FsError Error, QuorumSnapshot Snapshot, Dictionary<ulong, TimeSpan> Ages)> ReadAsync(
        QuorumRecords records, CancellationToken cancellationToken)
    {
        // A voter writes its block before it sends. Copying the times first therefore never credits a message to the
        // previous, dead owner of the slot.
        long?[] heardAt;
        lock (_mutex)
            heardAt = [.. _heardAt];
        var (error, snapshot) = await records.ReadAllAsync(skipUnreadable: false, cancellationToken);
        var ages = new Dictionary<ulong, TimeSpan>();
        if (error != FsError.None)
            return (error, snapshot, ages);
        foreach (var (slot, block) in snapshot.Slots)
        {
            if (heardAt[slot.Nr] is not { } at)
                continue;
            ulong rid = QuorumSnapshot.Event(block, QuorumEventKind.Begin).Rid;
            ages[rid] = context.Time.GetElapsedTime(at);
            context.Fencing.OnAlive(rid, ages[rid]);
        }

        return (error, snapshot, ages);
    }
}
