using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Quorum;

/// <summary>The log trees items of a volume, as read from the device by a node that is not the leader.</summary>
internal static class RecordedLogTrees
{
    // Enough for any path through the tree.
    private const int CacheBlocks = 64;

    /// <summary>Whether a leader has committed a transaction and opened the mount's next one in the same log tree.
    /// </summary>
    /// <remarks>GetLogTrees cannot answer this: it may finalize the tree, after which a repeated commit
    /// fails.</remarks>
    /// <returns>False also if the item cannot be read, for example because the leader is replacing it.</returns>
    public static async ValueTask<bool> IsCommittedAsync(
        IBlockDevice meta, LogTrees sent, CancellationToken cancellationToken)
    {
        var (error, super, _) = await SmallBlocks.ReadSuperAsync(meta, cancellationToken);
        if (error != FsError.None)
            return false;
        using var cache = new BlockCache(
            meta, CacheBlocks, super.Header.Fsid, super.TotalMetaBlocks, BtreeShape.Verify);
        using var cursor = new BtreeCursor(cache);
        cursor.SetRoot(super.LogsRoot);
        var key = Keys.LogTrees(sent.Rid, sent.Nr);
        if (await cursor.SeekAsync(key, cancellationToken) != BtreeStatus.Found || cursor.Key != key
            || cursor.Value.Length != Disk.SizeOf<LogTrees>())
        {
            return false;
        }

        // Reclaiming a fenced mount also sets commit_trans_seq, but leaves no transaction open.
        var stored = Disk.Ref<LogTrees>(cursor.Value);
        return stored.CommitTransSeq == sent.GetTransSeq && stored.GetTransSeq > stored.CommitTransSeq;
    }
}
