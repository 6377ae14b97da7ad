using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Forest;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Leader;

/// <summary>Carries the items that a merge cannot store, because their leaf of fs_root is corrupt, over to the next
/// merge in a finalized log tree. The leaf stays as it is, for a repair.</summary>
/// <remarks>Their ranges stay in the log merge tree until the commit that ends the merge, so a new leader finds them
/// again. Holder only.</remarks>
internal sealed class CarriedItems
{
    // A failed attempt rolls back other holders too, so it is repeated only after this many polls of the mounts.
    private const int RetryPolls = 100;

    private readonly List<LogMergeRange> _corrupt = [];
    private ulong _inputSeq;
    private int _polls;

    /// <summary>The items of this merge did not fit into one commit, so it cannot end yet.</summary>
    public bool HasOverflowed { get; private set; }

    /// <summary>Selects the running merge. Each tries the leaves again.</summary>
    public void Select(ulong inputSeq)
    {
        if (inputSeq == _inputSeq && (!HasOverflowed || ++_polls % RetryPolls != 0))
            return;
        (_inputSeq, HasOverflowed) = (inputSeq, false);
        _corrupt.Clear();
    }

    /// <summary>Notes keys of a corrupt leaf.</summary>
    public void Add(LogMergeRange range) => _corrupt.Add(range);

    /// <summary>Whether a range has only such keys.</summary>
    public bool Contains(LogMergeRange range) =>
        _corrupt.Exists(corrupt => corrupt.Start <= range.Start && range.End <= corrupt.End);

    /// <summary>Stores the new log tree, in the open transaction that removes the inputs.</summary>
    public async ValueTask<FsError> StoreAsync(
        LeaderTransaction transaction, List<LogTrees> inputs, List<LogMergeRange> ranges)
    {
        ulong seq = transaction.NextSeq();
        var log = new LogTrees
        {
            Rid = LogTrees.CarriedRid,
            Nr = seq,
            Flags = LogTrees.FlagFinalized,
            FinalizeSeq = seq,
            GetTransSeq = seq,
            CommitTransSeq = seq,
            MaxItemSeq = inputs.Max(static input => input.MaxItemSeq.Value),
        };
        _ = transaction.Writer.Create(ref log.BloomRef, BlockMagic.Bloom, transaction.Allocator);
        using var merge = new BtreeMerge(transaction.Cache, transaction.Writer, transaction.Allocator);
        foreach (var range in ranges)
        {
            (var error, log.ItemRoot) = await merge.CopyAsync(
                inputs.Select(static input => input.ItemRoot), log.ItemRoot, range, AddToBloom);
            if (error == FsError.None && transaction.RemainingBlocks < inputs.Count)
                error = FsError.NoSpace;
            HasOverflowed = error == FsError.NoSpace;
            if (error != FsError.None)
                return error;
        }

        return await transaction.StoreLogTreesAsync(log);

        void AddToBloom(ItemKey key)
        {
            Invariant.Require(transaction.Writer.TryGet(log.BloomRef, out var bloom));
            new BloomProbe(LockRange.Covering(key).Start).AddTo(bloom);
        }
    }
}
