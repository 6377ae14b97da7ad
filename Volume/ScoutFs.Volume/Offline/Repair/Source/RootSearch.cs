using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline.Repair.Sorting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Offline.Repair.Source;

/// <summary>The newest item trees on a device.</summary>
/// <param name="FsRoot">The fs root; null if the current one is lost too.</param>
/// <param name="Logs">The log trees items.</param>
/// <param name="MayHaveNewerLogs">Other blocks may hold later changes, or the last one may not be committed.</param>
/// <param name="MaxSeq">The greatest seq that was seen; 0 if the device has no items of the volume.</param>
internal sealed record FoundRoots(BtreeRoot? FsRoot, IReadOnlyList<LogTrees> Logs, bool MayHaveNewerLogs, ulong MaxSeq);

/// <summary>Finds the roots of a volume whose super block is lost.</summary>
/// <remarks>Block headers have no order, so the items decide. A log tree that changes the root directory also deletes
/// its previous index item. A tree with that directory's index item and without deletions is therefore a version of
/// the fs root.</remarks>
internal sealed class RootSearch : IDisposable
{
    // The seq of the items that mkfs writes.
    private const ulong InitialSeq = 1;

    private readonly SourceBlocks _blocks;
    private readonly ScratchSpace _scratch;
    private readonly ulong _firstSeq;
    private readonly TreeSums _sums;
    private readonly RecordSorter _logVersions;
    private readonly RecordSorter _freedRoots;
    private readonly Memory<byte> _buffer = AlignedBuffer.Create(FormatConstants.LargeBlockBytes);
    private ulong _maxItemSeq;
    private Tree? _fs;
    private Tree? _logsRoot;
    private bool _hasLogsParent;

    private RootSearch(SourceBlocks blocks, ScratchSpace scratch, ulong firstSeq)
    {
        (_blocks, _scratch, _firstSeq) = (blocks, scratch, firstSeq);
        (_sums, _logVersions, _freedRoots) = (new(scratch), new(scratch), new(scratch));
    }

    /// <summary>Scans the device.</summary>
    /// <param name="context">The repair.</param>
    /// <param name="blocks">The device.</param>
    /// <param name="scratch">Where to sort. Nothing is left in it.</param>
    /// <param name="devices">The devices of the repair.</param>
    public static async ValueTask<FoundRoots> RunAsync(
        RepairContext context, SourceBlocks blocks, ScratchSpace scratch, RepairDevices devices)
    {
        using var search = new RootSearch(blocks, scratch, devices.FirstSeq);
        await blocks.ScanAsync(
            null, search.Visit, [search._sums.Leaves, search._sums.Edges, search._logVersions, search._freedRoots]);
        await search._sums.VisitAsync(context, search.ConsiderAsync);
        return await search.ChooseAsync(devices);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _sums.Dispose();
        _logVersions.Dispose();
        _freedRoots.Dispose();
    }

    private static (ulong, ulong) IdentityOf(BlockRef block) => (block.Blkno, block.Seq);

    private static TreeSum SumOfItems(BtreeBlock leaf)
    {
        var sum = new TreeSum { Items = LeafSummary.Of(leaf) };
        int indexed = 0;
        int inodes = 0;
        for (int i = 0; i < leaf.NrItems; i++)
        {
            ref readonly var key = ref leaf.Item(BtreeBlock.OffsetOf(i)).Key;
            bool isIndex = key.Zone == KeyZone.InodeIndex && key.Type == KeyType.MetaSeq;
            indexed += isIndex ? 1 : 0;
            inodes += key.Zone == KeyZone.Fs && key.Type == KeyType.Inode ? 1 : 0;
            sum.HasRootIndex |= isIndex && key.Third == FormatConstants.RootIno;
        }

        sum.MayBeRoot = sum.HasRootIndex && indexed == inodes;
        return sum;
    }

    private void Visit(ulong location, ReadOnlySpan<byte> bytes, BlockState state)
    {
        if (Disk.Ref<BlockHeader>(bytes).Magic != (uint)BlockMagic.Btree)
            return;
        var block = new BtreeBlock(bytes);
        if (block.NrItems == 0)
        {
            if (block.Level == 0)
                _sums.AddLeaf(block, new TreeSum());
        }
        else if (block.Level > 0)
        {
            _sums.AddParent(block);
        }
        else if (LeafSummary.IsItemLeaf(bytes))
        {
            TakeItems(block);
        }
        else
        {
            TakeLogs(block, LogVersions.In(bytes));
            foreach (var freeing in LogVersions.FreeingsIn(bytes))
                _freedRoots.Add(new ItemKey(0, freeing.Root.Ref.Blkno, 0, freeing.Root.Ref.Seq));
        }
    }

    private void TakeItems(BtreeBlock leaf)
    {
        var sum = SumOfItems(leaf);
        if (sum.Items.MinSeq < _firstSeq)
            return;
        _maxItemSeq = Math.Max(_maxItemSeq, sum.Items.MaxSeq);
        _sums.AddLeaf(leaf, sum);
    }

    private void TakeLogs(BtreeBlock leaf, IReadOnlyList<LogTrees> logs)
    {
        if (logs.Count == 0 || LogVersions.SeqOf(logs) < _firstSeq)
            return;
        _sums.AddLeaf(leaf, LogVersions.SumOf(logs));
        foreach (var log in logs)
            _logVersions.AddStruct(LogVersions.KeyOf(log), log);
    }

    private async ValueTask ConsiderAsync(BtreeRoot root, TreeSum sum, bool isChild)
    {
        var tree = new Tree(root, sum);
        if (sum.IsOfLogs && !isChild)
        {
            _hasLogsParent |= root.Height > 1;
            if (_logsRoot is null || LogVersions.IsNewer(sum, _logsRoot.Sum))
                _logsRoot = tree;
        }

        // A leaf stays a candidate, because a tree that shrinks makes a child its root.
        if (!sum.MayBeRoot || (isChild && root.Height > 1) || sum.Items.Deletions > 0 || !sum.HasRootIndex)
            return;
        if (_fs is null || sum.Items.MaxSeq > _fs.Sum.Items.MaxSeq
            || (sum.Items.MaxSeq == _fs.Sum.Items.MaxSeq && await IsNewerAsync(tree, _fs)))
        {
            _fs = tree;
        }
    }

    // Two versions of a tree differ in the leaves that a merge rewrote, which gained later items or lost some.
    private async ValueTask<bool> IsNewerAsync(Tree tree, Tree other)
    {
        HashSet<(ulong, ulong)> ownBlocks = [IdentityOf(tree.Root.Ref)];
        HashSet<(ulong, ulong)> otherBlocks = [IdentityOf(other.Root.Ref)];
        var (own, others) = (new LeafSummary(), new LeafSummary());
        for (int height = Math.Max(tree.Root.Height, other.Root.Height); height > 0; height--)
        {
            var shared = ownBlocks.Intersect(otherBlocks).ToList();
            ownBlocks.ExceptWith(shared);
            otherBlocks.ExceptWith(shared);
            if (height <= tree.Root.Height)
                (ownBlocks, own) = await DescendAsync(ownBlocks);
            if (height <= other.Root.Height)
                (otherBlocks, others) = await DescendAsync(otherBlocks);
        }

        if (tree.Sum.Missing != other.Sum.Missing && own.MaxSeq == others.MaxSeq)
            return tree.Sum.Missing < other.Sum.Missing;
        var age = (own.MaxSeq, tree.Root.Height, -own.Items);
        return age.CompareTo((others.MaxSeq, other.Root.Height, -others.Items)) > 0;
    }

    // The children of parents, or the items of leaves.
    private async ValueTask<(HashSet<(ulong, ulong)> Children, LeafSummary Items)> DescendAsync(
        HashSet<(ulong, ulong)> blocks)
    {
        var (children, items) = (new HashSet<(ulong, ulong)>(), new LeafSummary());
        foreach (var (blkno, seq) in blocks)
        {
            if (await _blocks.ProbeAsync(new BlockRef(blkno, seq), BlockMagic.Btree, _buffer) == BlockState.Lost)
                continue;
            var block = new BtreeBlock(_buffer.Span);
            if (block.Level == 0)
                items.Add(LeafSummary.Of(block));
            for (int i = 0; block.Level > 0 && i < block.NrItems; i++)
                _ = children.Add(IdentityOf(Disk.Ref<BlockRef>(block.Value(block.Item(BtreeBlock.OffsetOf(i))))));
        }

        return (children, items);
    }

    private async ValueTask<FoundRoots> ChooseAsync(RepairDevices devices)
    {
        ulong mergedSeq = _fs?.Sum.Items.MaxSeq ?? 0;

        // A leaf without a parent may be only a part, if the tree has had more than one leaf. And only a log tree can
        // have added items, so if no version of logs_root is left, it is lost.
        bool isListWhole = _logsRoot is null
            ? _maxItemSeq <= Math.Max(_firstSeq, InitialSeq)
            : _logsRoot.Sum.Missing == 0 && (_logsRoot.Root.Height > 1 || !_hasLogsParent);
        var (logs, hasUnlisted) = await ListLogsAsync(mergedSeq, isListWhole);
        await RemoveMergedAsync(logs, mergedSeq);
        var logged = new LeafSummary();
        bool areLogsWhole = true;
        foreach (var log in logs)
        {
            for (var cursor = new LeafCursor(_blocks, log.ItemRoot); await cursor.MoveNextAsync();)
            {
                areLogsWhole &= cursor.State != BlockState.Lost;
                if (cursor.IsAtLeaf)
                    logged.Add(LeafSummary.Of(cursor.Block));
            }
        }

        bool isSuperseded = areLogsWhole ? await HasItemsBetweenAsync(mergedSeq, logged) : hasUnlisted;
        ulong knownSeq = logs.Select(static log => log.MaxItemSeq.Value).Append(mergedSeq).Max();
        ulong? finalSeq = logs.TrueForAll(static log => log.IsFinalized) ? _logsRoot?.Sum.LogSeq ?? 0 : null;
        return new FoundRoots(
            isSuperseded ? null : _fs?.Root,
            logs,
            !devices.IsLastCommit(finalSeq) || !isListWhole || _maxItemSeq > knownSeq,
            _maxItemSeq == 0 ? 0 : Math.Max(_maxItemSeq, _logsRoot?.Sum.LogSeq ?? 0));
    }

    // The last version of each log tree that may be current, and whether another one has items that the fs root lacks.
    private async ValueTask<(List<LogTrees> Logs, bool HasUnlisted)> ListLogsAsync(ulong mergedSeq, bool isListWhole)
    {
        var listed = new HashSet<(ulong, ulong)>();
        for (var cursor = new LeafCursor(_blocks, _logsRoot?.Root ?? default); await cursor.MoveNextAsync();)
        {
            if (cursor.IsAtLeaf)
                listed.UnionWith(LogVersions.In(cursor.Block).Select(LogVersions.IdentityOf));
        }

        var logs = new List<LogTrees>();
        bool hasUnlisted = false;
        using var versions = await RecordReader.OpenAsync(_scratch, _logVersions);
        while (versions.HasRecord)
        {
            var log = versions.Head<LogTrees>();
            await versions.AdvanceAsync();
            if (!LogVersions.IsLast(log, versions))
                continue;
            if (listed.Contains(LogVersions.IdentityOf(log)) || (!isListWhole && log.MaxItemSeq > mergedSeq))
                logs.Add(log);
            else
                hasUnlisted |= log.MaxItemSeq > mergedSeq;
        }

        return (logs, hasUnlisted);
    }

    // The merge that empties logs_root leaves no block of it. Seqs do not show that a merge has finished, because it
    // takes one range of keys at a time, but a freeing item does, and for all inputs.
    private async ValueTask RemoveMergedAsync(List<LogTrees> logs, ulong mergedSeq)
    {
        var inputs = logs.Where(MayBeMerged).ToLookup(static log => IdentityOf(log.ItemRoot.Ref));
        ulong finalizeSeq = 0;
        using var roots = await RecordReader.OpenAsync(_scratch, _freedRoots);
        for (; roots.HasRecord; await roots.AdvanceAsync())
        {
            foreach (var log in inputs[(roots.Key.First, roots.Key.Second)])
                finalizeSeq = Math.Max(finalizeSeq, log.FinalizeSeq);
        }

        _ = logs.RemoveAll(log => MayBeMerged(log) && log.FinalizeSeq <= finalizeSeq);

        bool MayBeMerged(LogTrees log) => log.IsFinalized && !log.ItemRoot.IsEmpty && log.MaxItemSeq <= mergedSeq;
    }

    // Items between the fs root and the log trees belong to a later fs root, which is lost.
    private async ValueTask<bool> HasItemsBetweenAsync(ulong mergedSeq, LeafSummary logged)
    {
        using var leaves = await RecordReader.OpenAsync(_scratch, _sums.Leaves);
        for (; leaves.HasRecord; await leaves.AdvanceAsync())
        {
            var leaf = leaves.Head<TreeSum>().Items;
            if (leaf.MaxLiveSeq > mergedSeq && leaf.MaxSeq < logged.MinSeq && (logged.Items > 0 || leaf.Deletions == 0))
                return true;
        }

        return false;
    }

    private sealed record Tree(BtreeRoot Root, TreeSum Sum);
}
