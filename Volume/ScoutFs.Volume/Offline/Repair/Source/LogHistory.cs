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

/// <summary>What a version of a log trees item says about a leaf.</summary>
internal enum LeafPast
{
    /// <summary>None refers to it.</summary>
    Unknown,

    /// <summary>It was written for a log tree.</summary>
    Logged,

    /// <summary>That log tree has freed it since.</summary>
    Freed,
}

/// <summary>The newest version of logs_root that is left.</summary>
/// <param name="Logs">Its items.</param>
/// <param name="IsWhole">Whether it certainly has no others.</param>
/// <param name="MergeEndSeq">A log tree that it lacks was merged, if the leader last changed it before this seq.
/// </param>
internal sealed record LogList(IReadOnlyList<LogTrees> Logs, bool IsWhole, ulong MergeEndSeq);

/// <summary>Draws evidence from all versions of logs_root on the device. They date the blocks that they refer to,
/// which have no age of their own.</summary>
internal sealed class LogHistory(SourceBlocks blocks, VolumeSurvey survey, ScratchSpace scratch) : IDisposable
{
    // Older versions of a log tree are ever less likely to be whole.
    private const int TriedVersions = 4;

    private readonly Memory<byte> _buffer = AlignedBuffer.Create(FormatConstants.LargeBlockBytes);
    private readonly BlockSet _visited = new(blocks.TotalBlocks);

    // By metadata block, log tree and version: the seq in a reference to a leaf, or nothing if the block was freed.
    private readonly RecordSorter _uses = new(scratch);
    private RecordReader? _reader;

    /// <summary>No current log tree has an item up to this seq.</summary>
    public ulong MergedSeq { get; private set; }

    /// <summary>Reads the versions.</summary>
    /// <param name="context">The repair.</param>
    /// <param name="leaves">The locations of the unreachable leaves of logs_root.</param>
    /// <param name="list">The newest version.</param>
    /// <param name="extents">Receives the free data extents of all versions.</param>
    public async ValueTask LoadAsync(RepairContext context, BlockSet leaves, LogList list, IExtentHistory extents)
    {
        using var sorter = await SortAsync(leaves);
        using var versions = await RecordReader.OpenAsync(scratch, sorter);
        bool hasLostParent = survey.Gaps.Trees.Any(static tree => tree.HasLostParent);
        var listed = list.Logs.ToLookup(LogVersions.IdentityOf);
        var recent = new Queue<LogTrees>();
        ulong floorSeq = ulong.MaxValue;
        for (ulong number = 0, version = 0; versions.HasRecord; version++)
        {
            context.Progress("reading earlier commits", versions.Position, sorter.Count);
            var (key, log) = (versions.Key, versions.Head<LogTrees>());
            while (versions.HasRecord && versions.Key == key)
                await versions.AdvanceAsync();

            // An open transaction allocates with its own seq, that of its last checkpoint, or a later one.
            ulong freeSeq = LogVersions.LastSeqOf(log) - (log.CommitTransSeq < log.GetTransSeq ? 1UL : 0);
            await ReadFreeDataAsync(log.DataAvail.Root, freeSeq, extents);
            await ReadFreeDataAsync(log.DataFreed.Root, freeSeq, extents);
            if (hasLostParent)
            {
                await ReadItemTreeAsync(log.ItemRoot, number, version);
                await ReadFreedListAsync(log.MetaFreed.Ref, number, version);
            }

            recent.Enqueue(log);
            if (recent.Count > TriedVersions)
                _ = recent.Dequeue();
            if (!LogVersions.IsLast(log, versions))
                continue;

            // Every item of a later log tree is newer than all inputs of a merge (format §9.6).
            if (!listed.Contains(LogVersions.IdentityOf(log)))
                MergedSeq = Math.Max(MergedSeq, LogVersions.SeqOf(log) < list.MergeEndSeq ? log.MaxItemSeq.Value : 0);
            else if (hasLostParent && list.IsWhole)
                floorSeq = Math.Min(floorSeq, await FindFloorAsync(recent));
            recent.Clear();
            number++;
        }

        // A log tree that the list does not have yet starts with a later transaction.
        if (floorSeq != ulong.MaxValue)
            MergedSeq = Math.Max(MergedSeq, floorSeq);
        if (list.Logs.Any(static log => log.Rid == LogTrees.CarriedRid))
            MergedSeq = 0;
        _reader = await RecordReader.OpenAsync(scratch, _uses);
    }

    /// <summary>Looks up a leaf. The block numbers must ascend from call to call.</summary>
    public async ValueTask<LeafPast> FindAsync(BlockRef leaf)
    {
        var past = LeafPast.Unknown;
        ItemKey first = default;
        for (var uses = _reader!; uses.HasRecord && uses.Key.First <= leaf.Blkno; await uses.AdvanceAsync())
        {
            if (uses.Key.First != leaf.Blkno)
                continue;
            if (past == LeafPast.Unknown && !uses.Value.IsEmpty && uses.Head<ulong>() == leaf.Seq)
                (past, first) = (LeafPast.Logged, uses.Key);

            // The commits of different mounts are not ordered by their seqs.
            if (past == LeafPast.Logged && uses.Value.IsEmpty && uses.Key.Second == first.Second
                && uses.Key.Third > first.Third)
            {
                past = LeafPast.Freed;
            }
        }

        return past;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _reader?.Dispose();
        _uses.Dispose();
    }

    private async ValueTask<RecordSorter> SortAsync(BlockSet leaves)
    {
        var sorter = new RecordSorter(scratch);
        var committed = new Dictionary<(ulong, ulong), ItemKey>();
        foreach (var log in survey.Logs)
        {
            sorter.AddStruct(LogVersions.KeyOf(log), log);
            committed[LogVersions.IdentityOf(log)] = LogVersions.KeyOf(log);
        }

        foreach (ulong location in leaves.List())
        {
            if (await blocks.ReadAtAsync(location, _buffer) == BlockState.Lost)
                continue;

            // A crash can leave a version that was never committed.
            foreach (var log in LogVersions.In(_buffer.Span))
            {
                var key = LogVersions.KeyOf(log);
                if (!committed.TryGetValue(LogVersions.IdentityOf(log), out var last) || key < last)
                    sorter.AddStruct(key, log);
            }

            await sorter.SpillAsync();
        }

        return sorter;
    }

    // A seq below all items of a log tree. Any whole version tells, because the tree only gains newer items.
    private async ValueTask<ulong> FindFloorAsync(IEnumerable<LogTrees> versions)
    {
        foreach (var log in versions.Reverse())
        {
            ulong minSeq = log.GetTransSeq;
            bool isWhole = true;
            var cursor = new LeafCursor(blocks, log.ItemRoot) { IsOld = true };
            while (isWhole && await cursor.MoveNextAsync())
            {
                isWhole = cursor.State != BlockState.Lost;
                if (cursor.IsAtLeaf)
                    minSeq = Math.Min(minSeq, LeafSummary.Of(cursor.Block).MinSeq);
            }

            if (isWhole)
                return Math.Max(minSeq, 1) - 1;
        }

        return 0;
    }

    // Versions share most blocks, and the first version that has one says all that the others do.
    private async ValueTask<bool> TryVisitAsync(BlockRef block, BlockMagic magic)
    {
        if (block.IsNone || _visited.Contains(block.Blkno)
            || await blocks.ProbeAsync(block, magic, _buffer) == BlockState.Lost)
        {
            return false;
        }

        _visited.Add(block.Blkno);
        return true;
    }

    private async ValueTask ReadFreeDataAsync(BtreeRoot root, ulong seq, IExtentHistory extents)
    {
        var pending = new Stack<BlockRef>([root.Ref]);
        while (pending.TryPop(out var next))
        {
            if (!await TryVisitAsync(next, BlockMagic.Btree))
                continue;
            var block = new BtreeBlock(_buffer.Span);
            for (int at = block.First(); at != 0; at = block.Next(at))
            {
                var key = block.Item(at).Key;
                if (block.Level > 0)
                    pending.Push(Disk.Ref<BlockRef>(block.Value(block.Item(at))));
                else if (key.Zone == KeyZone.FreeByLocation && key.Second > 0 && key.Second <= key.First)
                    extents.AddFormerlyFree(key.First - key.Second + 1, key.Second, seq);
            }

            await extents.Sorter.SpillAsync();
        }
    }

    private async ValueTask ReadItemTreeAsync(BtreeRoot root, ulong number, ulong version)
    {
        var pending = new Stack<(BlockRef Ref, int Height)>([(root.Ref, root.Height)]);
        while (pending.TryPop(out var next))
        {
            if (next.Height == 1)
                _uses.AddStruct(new ItemKey(0, next.Ref.Blkno, 0, number, version), next.Ref.Seq.Value);
            await _uses.SpillAsync();
            if (next.Height <= 1 || !await TryVisitAsync(next.Ref, BlockMagic.Btree))
                continue;
            var block = new BtreeBlock(_buffer.Span);
            for (int at = block.Level > 0 ? block.First() : 0; at != 0; at = block.Next(at))
                pending.Push((Disk.Ref<BlockRef>(block.Value(block.Item(at))), block.Level));
        }
    }

    private async ValueTask ReadFreedListAsync(BlockRef next, ulong number, ulong version)
    {
        while (await TryVisitAsync(next, BlockMagic.AllocList)
            && VolumeSurvey.TryReadList(_buffer.Span, out var entries))
        {
            foreach (ulong blkno in entries)
                _uses.Add(new ItemKey(0, blkno, 0, number, version));
            next = Disk.Ref<AllocListBlock>(_buffer.Span).Next;
            await _uses.SpillAsync();
        }
    }
}
