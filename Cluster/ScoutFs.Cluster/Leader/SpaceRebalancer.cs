using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Cluster.Leader;

/// <summary>Moves free blocks from mounts that hold them to a mount that has run out; see
/// docs/internals/protocol.md.</summary>
/// <remarks>The leader owns a mount's allocators only between two of its transactions. So it asks the holders to
/// commit, and delays the next transaction of the mount that is short until they have.</remarks>
/// <param name="peers">Sends the requests to commit.</param>
/// <param name="time">Clock.</param>
internal sealed class SpaceRebalancer(ILeaderPeers peers, TimeProvider time)
{
    // Less than this is not split: neither half would be enough for the largest operation.
    private const ulong MinSplitBlocks = 2 * DataSpace.RefillThreshold;

    // A mount ignores a request that arrives while its previous commit is ending.
    private const int PollsPerRequest = 20;

    // For a holder of blocks that an operation waits for: its commit may have much file data to write.
    private static readonly TimeSpan LongTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ShortTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    // Guarded by _mutex: a wait can end outside the leader's transaction. Mounts that wait for data blocks.
    private readonly Lock _mutex = new();
    private readonly Dictionary<ulong, Shortage> _waiting = [];

    // Owned by the holder. The transaction that each mount was last asked to commit, and when.
    private readonly Dictionary<ulong, (ulong Seq, long Time)> _asked = [];

    private enum Shortage
    {
        None,

        /// <summary>The mount would get the low flag for metadata.</summary>
        Meta,

        /// <summary>The mount has no data blocks, and has not asked for any.</summary>
        Data,

        /// <summary>An operation of the mount waits for data blocks.</summary>
        UrgentData,
    }

    /// <summary>Whether a mount's list of metadata blocks should be replaced by a shorter one.</summary>
    public static bool HasSurplusMeta(LeaderTransaction transaction, in LogTrees log)
    {
        ulong share = (ulong)transaction.MountListBlocks;
        return transaction.Clients.Count > 1 && log.MetaAvail.TotalNr > share + (share / 4)
            && transaction.MetaAvail.TotalLen >= 2 * share;
    }

    /// <summary>Whether <see cref="CollectAsync"/> would ask another mount to commit.</summary>
    public static bool IsDue(LeaderTransaction transaction, ulong rid) =>
        ShortageOf(transaction, rid) is var shortage and not Shortage.None
        && Donors(transaction, rid, shortage).Count > 0;

    /// <summary>Waits until other mounts have returned blocks, if this one is short of them.</summary>
    /// <param name="transaction">The transaction; may be restarted.</param>
    /// <param name="rid">The mount that requests its next transaction.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>None, whether or not blocks were returned; or an error that ends the transaction.</returns>
    public async ValueTask<FsError> CollectAsync(
        LeaderTransaction transaction, ulong rid, CancellationToken cancellationToken)
    {
        var shortage = ShortageOf(transaction, rid);
        if (shortage == Shortage.None)
            return FsError.None;
        var donors = Donors(transaction, rid, shortage);
        NoteAsked(transaction, donors);
        try
        {
            lock (_mutex)
                _waiting[rid] = shortage;
            for (int poll = 0; ShortageOf(transaction, rid) == shortage; poll++)
            {
                _ = donors.RemoveAll(donor => !IsExpected(transaction, donor, shortage));
                if (donors.Count == 0)
                    break;
                if (poll % PollsPerRequest == 0)
                    RequestCommits(transaction, donors);
                var error = await transaction.PauseAsync(PollInterval, time, cancellationToken);
                if (error != FsError.None)
                    return error;
            }

            return FsError.None;
        }
        finally
        {
            lock (_mutex)
                _ = _waiting.Remove(rid);
        }
    }

    /// <summary>Maximum data blocks for a mount's next transaction, while other mounts are waiting for some.</summary>
    public ulong DataLimitOf(LeaderTransaction transaction, in LogTrees log)
    {
        bool isUrgent;
        lock (_mutex)
        {
            isUrgent = _waiting.ContainsValue(Shortage.UrgentData);
            if (!isUrgent && !_waiting.ContainsValue(Shortage.Data))
                return ulong.MaxValue;
        }

        ulong free = log.DataAvail.TotalLen.Value + transaction.Super.DataAlloc.TotalLen.Value;
        return free >= MinSplitBlocks ? free / 2 : isUrgent ? 0 : free;
    }

    private static ulong DataOf(in LogTrees log) => log.DataAvail.TotalLen.Value + log.DataFreed.TotalLen.Value;

    private static Shortage ShortageOf(LeaderTransaction transaction, ulong rid)
    {
        if (transaction.Clients.Count < 2)
            return Shortage.None;
        bool hasLog = transaction.TryLastLogTrees(rid, out var log);
        if (DataOf(log) + transaction.Super.DataAlloc.TotalLen.Value >= DataSpace.RefillThreshold)
            return transaction.WillBeMetaLow(log) ? Shortage.Meta : Shortage.None;

        // Finalizing a log tree clears the flag too. That counts as a request, because it may have erased one.
        return hasLog && (log.DataAvail.Flags.Value & AllocRoot.FlagLow) == 0 ? Shortage.UrgentData : Shortage.Data;
    }

    // For an urgent request every mount commits: any of them may have freed blocks in its open transaction.
    private static List<LogTrees> Donors(LeaderTransaction transaction, ulong rid, Shortage shortage) =>
    [
        .. LeaderState.LastOfEach(transaction.Logs).Where(log =>
            log.Rid != rid && !log.IsFinalized && transaction.Clients.ContainsKey(log.Rid) && shortage switch
            {
                Shortage.Meta => HasSurplusMeta(transaction, log),
                Shortage.Data => DataOf(log) >= 2 * MinSplitBlocks,
                _ => true,
            }),
    ];

    private void RequestCommits(LeaderTransaction transaction, List<LogTrees> donors)
    {
        foreach (var donor in donors)
        {
            if (transaction.TryLastLogTrees(donor.Rid, out var log) && log.GetTransSeq > log.CommitTransSeq)
                peers.SendSyncLogTrees(donor.Rid);
        }
    }

    private void NoteAsked(LeaderTransaction transaction, List<LogTrees> donors)
    {
        foreach (ulong gone in _asked.Keys.Where(rid => !transaction.Clients.ContainsKey(rid)).ToArray())
            _ = _asked.Remove(gone);
        foreach (var donor in donors)
        {
            if (!_asked.TryGetValue(donor.Rid, out var asked) || asked.Seq != donor.GetTransSeq)
                _asked[donor.Rid] = (donor.GetTransSeq, time.GetTimestamp());
        }
    }

    // The timeout runs from the first request for a transaction, so an unresponsive mount delays others only once.
    private bool IsExpected(LeaderTransaction transaction, LogTrees donor, Shortage shortage)
    {
        lock (_mutex)
        {
            if (_waiting.GetValueOrDefault(donor.Rid) >= shortage)
                return false;
        }

        var timeout = shortage == Shortage.UrgentData && DataOf(donor) > 0 ? LongTimeout : ShortTimeout;
        return transaction.Clients.ContainsKey(donor.Rid)
            && transaction.TryLastLogTrees(donor.Rid, out var log) && !log.IsFinalized
            && log.GetTransSeq.Value == donor.GetTransSeq.Value
            && _asked.TryGetValue(donor.Rid, out var asked) && time.GetElapsedTime(asked.Time) < timeout;
    }
}
