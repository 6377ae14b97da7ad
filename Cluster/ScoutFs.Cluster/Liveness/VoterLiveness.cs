using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Liveness;

/// <summary>Turns election messages, which name only a quorum slot, into signs of life of mounts. Thread-safe.
/// </summary>
/// <param name="fencing">Receives the signs of life.</param>
/// <param name="time">Clock.</param>
internal sealed class VoterLiveness(IFencing fencing, TimeProvider time)
{
    private readonly Lock _mutex = new();
    private readonly long?[] _heardAt = new long?[FormatConstants.QuorumSlots];

    /// <summary>Records a message from a slot.</summary>
    public void OnMessage(int slot)
    {
        lock (_mutex)
            _heardAt[slot] = time.GetTimestamp();
    }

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
            ages[rid] = time.GetElapsedTime(at);
            fencing.OnAlive(rid, ages[rid]);
        }

        return (error, snapshot, ages);
    }
}
