using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Quorum;

/// <summary>Confirms that a holder can never write to either device again; false if it may be running.</summary>
public delegate ValueTask<bool> HolderFencing(VolumeHolder holder, CancellationToken cancellationToken);

/// <summary>Exclusive ownership of a volume by a standalone node, recorded like the term of a cluster leader.</summary>
/// <remarks>
/// <para>There is no election: the node takes a volume that has no holders, or whose holders are confirmed dead. It
/// writes BEGIN, TERM and ELECT for a new term before it reads anything that it will change, so all other nodes,
/// including Linux scoutfs, see a leader. It then rereads the quorum blocks, so that of two nodes that start together
/// at least one sees the other and backs out. Two nodes with the same slot, which a cluster forbids, write the same
/// block. The reread therefore follows a delay longer than one read-modify-write cycle, so that the earlier writer sees
/// that it was overwritten.</para>
/// <para>Call order: <see cref="TakeAsync"/>; start the leader; <see cref="RecordServingAsync"/>; periodically
/// <see cref="CheckAsync"/>; stop the leader; <see cref="ReleaseAsync"/>. After a crash the records remain and mark the
/// volume as in use. <see cref="CheckAsync"/> may run concurrently with anything but <see cref="Dispose"/>.</para>
/// </remarks>
public sealed class StandaloneOwnership : IDisposable
{
    /// <summary>A delay far longer than a read-modify-write cycle on a healthy device.</summary>
    public static readonly TimeSpan DefaultSettle = TimeSpan.FromMilliseconds(100);

    private readonly QuorumRecords _records;
    private readonly TimeProvider _time;
    private readonly int _slot;
    private readonly ulong _rid;
    private bool _isReleased;

    private StandaloneOwnership(
        QuorumRecords records, TimeProvider time, int slot, ulong rid, ulong term, VolumeHolders formerUse)
    {
        _records = records;
        _time = time;
        _slot = slot;
        _rid = rid;
        Term = term;
        FormerUse = formerUse;
    }

    /// <summary>The term in which the node is the leader.</summary>
    public ulong Term { get; }

    /// <summary>
    /// The previous holders, all confirmed dead. The leader must reclaim those with IsClient set.
    /// </summary>
    public VolumeHolders FormerUse { get; }

    /// <summary>Finds the holders of a volume without writing to it.</summary>
    /// <returns>None; Corrupt or Stale if the metadata cannot be traversed; or the device's error.</returns>
    public static async ValueTask<(FsError Error, VolumeHolders? Use)> InspectAsync(
        IBlockDevice meta, CancellationToken cancellationToken)
    {
        // A busy leader may overwrite the blocks being read.
        const int MaxReads = 20;
        for (int attempt = 1; ; attempt++)
        {
            var (error, super, _) = await SmallBlocks.ReadSuperAsync(meta, cancellationToken);
            if (error != FsError.None)
                return (error, null);
            using var records = new QuorumRecords(meta, super);
            var found = await InspectAsync(meta, super, records, cancellationToken);
            if (found.Use is not { IsComplete: false } || attempt == MaxReads)
                return found;
        }
    }

    /// <summary>Takes ownership of a volume.</summary>
    /// <param name="meta">Writable metadata device; the caller keeps ownership.</param>
    /// <param name="slot">A configured quorum slot, whose block the node writes.</param>
    /// <param name="rid">Mount ID: never used before, and neither 0 nor all ones.</param>
    /// <param name="fencing">Called for every holder before anything is written; null refuses a volume in use.</param>
    /// <param name="settle">Delay before the reread; <see cref="DefaultSettle"/> unless no other node can have the
    /// slot.</param>
    /// <param name="time">Clock for the records and the delay.</param>
    /// <param name="cancellationToken">Honored until the first write.</param>
    /// <returns>None and the claim; VolumeInUse and the holders; Invalid for a slot that is not configured; or a device
    /// error.</returns>
    public static async ValueTask<(FsError Error, StandaloneOwnership? Claim, VolumeHolders? Use)> TakeAsync(
        IBlockDevice meta,
        int slot,
        ulong rid,
        HolderFencing? fencing,
        TimeSpan settle,
        TimeProvider time,
        CancellationToken cancellationToken)
    {
        Invariant.Require(rid is not 0 and not ulong.MaxValue);
        var (error, super, _) = await SmallBlocks.ReadSuperAsync(meta, cancellationToken);
        if (error != FsError.None)
            return (error, null, null);
        var records = new QuorumRecords(meta, super) { IsStandalone = true };
        StandaloneOwnership? claim = null;
        try
        {
            if (records.Slots.All(configured => configured.Nr != slot))
                return (FsError.Invalid, null, null);
            (error, var use) = await InspectAsync(meta, super, records, cancellationToken);
            if (use is null)
                return (error, null, null);
            foreach (var holder in use.Holders)
            {
                if (fencing is null || !await fencing(holder, cancellationToken))
                    return (FsError.VolumeInUse, null, use);
            }

            cancellationToken.ThrowIfCancellationRequested();
            var taken = new StandaloneOwnership(records, time, slot, rid, use.Quorum.MaxTerm + 1, use);
            (error, var rivals) = await taken.RecordElectionAsync(settle);
            if (error == FsError.None)
                claim = taken;
            return (error, claim, rivals);
        }
        catch (OperationCanceledException)
        {
            return (FsError.Cancelled, null, null);
        }
        finally
        {
            if (claim is null)
                records.Dispose();
        }
    }

    /// <summary>Records FENCE once the leader is up, so that earlier leaders need never be fenced again.</summary>
    public ValueTask<FsError> RecordServingAsync() => WriteAsync(QuorumEventKind.Fence, Term);

    /// <summary>Checks that this node still owns the volume.</summary>
    /// <returns>None; Isolated if another mount has taken the slot or is the leader, so that all writes must stop; or
    /// the device's error, which leaves ownership unknown.</returns>
    public async ValueTask<FsError> CheckAsync(CancellationToken cancellationToken)
    {
        var (error, snapshot) = await _records.ReadAllAsync(skipUnreadable: false, cancellationToken);
        if (error != FsError.None)
            return error;

        // A leader of the same term started concurrently; it has seen this node and is backing out.
        bool isLed = snapshot.TryFindLeader(out var leader) && leader.Term > Term;
        return IsOwnSlotOurs(snapshot) && !isLed ? FsError.None : FsError.Isolated;
    }

    /// <summary>Releases the volume. The leader's last write must already be durable.</summary>
    /// <returns>None; or an error, after which the records remain and mark the volume as in use.</returns>
    public async ValueTask<FsError> ReleaseAsync()
    {
        Invariant.Require(!_isReleased);
        _isReleased = true;
        var error = await WriteAsync(QuorumEventKind.Stop, Term);
        return error == FsError.None ? await WriteAsync(QuorumEventKind.End, Term) : error;
    }

    /// <inheritdoc/>
    public void Dispose() => _records.Dispose();

    private static async ValueTask<(FsError Error, VolumeHolders? Use)> InspectAsync(
        IBlockDevice meta, SuperBlock super, QuorumRecords records, CancellationToken cancellationToken)
    {
        var (error, quorum) = await records.ReadAllAsync(skipUnreadable: false, cancellationToken);
        if (error != FsError.None)
            return (error, null);
        var reclaimed = quorum.Slots.Any(static slot => QuorumLiveness.IsTaken(slot.Block))
            ? await SmallBlocks.ReadReclaimedAsync(meta, super.Header.Fsid, cancellationToken)
            : default;
        (error, var clients) = await RecordedClients.ReadAsync(meta, super, cancellationToken);
        if (clients is not null)
            return (FsError.None, VolumeHolders.Of(quorum, clients, reclaimed));

        // A busy leader overwrites the blocks being read. Its quorum block then suffices to show that it is there.
        var use = VolumeHolders.Of(quorum, [], reclaimed) with { IsComplete = false };
        return use.IsInUse && error != FsError.Cancelled ? (FsError.None, use) : (error, null);
    }

    /// <summary>Writes BEGIN, TERM and ELECT, then checks for nodes that did so concurrently.</summary>
    private async ValueTask<(FsError Error, VolumeHolders? Use)> RecordElectionAsync(TimeSpan settle)
    {
        // Do not write BEGIN if another node has written the slot since it was inspected.
        ulong seen = FormerUse.Quorum.Slots.First(slot => slot.Slot.Nr == _slot).Block.WriteNr;
        var error = await _records.WriteAsync(
            _slot, _rid, QuorumEventKind.Begin, Term - 1, _time.GetElapsedTime(0), seen);
        if (error == FsError.None)
            error = await WriteAsync(QuorumEventKind.Term, Term);
        if (error == FsError.None)
            error = await WriteAsync(QuorumEventKind.Elect, Term);
        if (error != FsError.None)
            return (error, null);
        if (settle > TimeSpan.Zero)
            await Task.Delay(settle, _time, CancellationToken.None);
        (error, var snapshot) = await _records.ReadAllAsync(skipUnreadable: false, CancellationToken.None);
        if (error != FsError.None)
            return (error, null);
        if (IsOwnSlotOurs(snapshot) && IsUnchangedElsewhere(snapshot))
            return (FsError.None, FormerUse);

        // If another mount has taken the slot, ReleaseAsync leaves its records unchanged.
        _ = await ReleaseAsync();
        var use = VolumeHolders.Of(snapshot, []);
        return (FsError.VolumeInUse, use with { Holders = [.. use.Holders.Where(holder => holder.Rid != _rid)] });
    }

    private bool IsOwnSlotOurs(QuorumSnapshot snapshot)
    {
        foreach (var (slot, block) in snapshot.Slots)
        {
            if (slot.Nr != _slot)
                continue;
            var elect = QuorumSnapshot.Event(block, QuorumEventKind.Elect);
            return QuorumSnapshot.Event(block, QuorumEventKind.Begin).Rid == _rid
                && elect.Rid == _rid && elect.Term == Term;
        }

        return false;
    }

    private bool IsUnchangedElsewhere(QuorumSnapshot snapshot)
    {
        var before = FormerUse.Quorum.Slots;
        for (int i = 0; i < before.Count; i++)
        {
            if (before[i].Slot.Nr != _slot && snapshot.Slots[i].Block.WriteNr != before[i].Block.WriteNr)
                return false;
        }

        return true;
    }

    private ValueTask<FsError> WriteAsync(QuorumEventKind kind, ulong term) =>
        _records.WriteAsync(_slot, _rid, kind, term, _time.GetElapsedTime(0));
}
