using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Srch;

namespace ScoutFs.Volume.Offline.Repair.Source;

/// <summary>Reads what the roots lead to, and records the gaps and the use of each metadata block.</summary>
/// <remarks>A block that is neither reachable nor free must be below a lost parent. This is what tells the current
/// leaves of a lost subtree from their older versions.</remarks>
internal sealed class VolumeSurvey
{
    // Enough for the blocks of several commits.
    private const int ProbedEntries = 48;

    private readonly RepairContext _context;
    private readonly SourceBlocks _blocks;
    private readonly Memory<byte> _buffer = AlignedBuffer.Create(FormatConstants.LargeBlockBytes);
    private readonly List<LogTrees> _logs = [];
    private LeafSummary _fs = new();
    private LeafSummary _logged = new();
    private ulong _mergeSeq;
    private long _blocksRead;

    private VolumeSurvey(RepairContext context, SourceBlocks blocks)
    {
        (_context, _blocks) = (context, blocks);
        Reachable = new BlockSet(blocks.TotalBlocks);
        Free = new BlockSet(blocks.TotalBlocks);
    }

    private delegate void ItemVisitor(in ItemKey key, ReadOnlySpan<byte> value);

    /// <summary>The fs root, then the log trees.</summary>
    public List<BtreeRoot> ItemTrees { get; } = [];

    /// <summary>The trees of free data extents.</summary>
    public List<BtreeRoot> FreeDataTrees { get; } = [];

    /// <summary>What is lost of the item trees.</summary>
    public ForestGaps Gaps { get; } = new();

    /// <summary>The gap that stands for log trees whose roots are unknown; null if all are known.</summary>
    public TreeGaps? UnknownLogs { get; private set; }

    /// <summary>The log trees items that the super block leads to.</summary>
    public IReadOnlyList<LogTrees> Logs => _logs;

    /// <summary>The height of logs_root; 0 if the roots are guessed.</summary>
    public int LogsHeight { get; private set; }

    /// <summary>Whether <see cref="Logs"/> has all log trees.</summary>
    public bool KnowsLogs => !IsGuessed && UnknownLogs is null;

    /// <summary>Valid blocks that are in use.</summary>
    public BlockSet Reachable { get; }

    /// <summary>Blocks that hold no current items, unless they are also reachable. A scan reads them.</summary>
    public BlockSet Free { get; }

    /// <summary>The blocks that the leader would have written next.</summary>
    public List<ulong> NextBlocks { get; } = [];

    /// <summary>Whether every free metadata block is known.</summary>
    public bool KnowsFreeBlocks { get; private set; } = true;

    /// <summary>The roots were found by a scan.</summary>
    public bool IsGuessed { get; private set; }

    /// <summary>Items with a greater seq were never committed.</summary>
    public ulong CommittedSeq { get; private set; }

    /// <summary>The greatest seq of a reachable item.</summary>
    public ulong MaxItemSeq => Math.Max(_fs.MaxSeq, _logged.MaxSeq);

    /// <summary>The number of reachable items, counting every version.</summary>
    public long Items => _fs.Items + _logged.Items;

    /// <summary>A lower bound of the space that the merged items take, in bytes.</summary>
    public long MinItemBytes =>
        Math.Max(0, _fs.Bytes - (_logged.Deletions * (FormatConstants.MaxValueBytes + Disk.SizeOf<BtreeItem>())));

    /// <summary>Surveys a volume from its super block.</summary>
    public static async ValueTask<VolumeSurvey> RunAsync(RepairContext context, SourceBlocks blocks, SuperBlock super)
    {
        blocks.Restart();
        var survey = new VolumeSurvey(context, blocks);
        await survey.ReadAllAsync(super);
        return survey;
    }

    /// <summary>Surveys the item trees that a scan has found. No allocator is known then.</summary>
    public static async ValueTask<VolumeSurvey> RunAsync(RepairContext context, SourceBlocks blocks, FoundRoots roots)
    {
        blocks.Restart();
        var survey = new VolumeSurvey(context, blocks)
        {
            IsGuessed = true,
            KnowsFreeBlocks = false,
            CommittedSeq = ulong.MaxValue,
        };
        await survey.ReadFsRootAsync(roots.FsRoot ?? default);
        if (roots.FsRoot is null)
            survey.Gaps.Fs.Add(KeyRange.All, isParent: true);
        foreach (var log in roots.Logs)
            await survey.ReadLogItemsAsync(log, mayBeMerging: log.IsFinalized);
        if (roots.MayHaveNewerLogs)
            survey.AddUnknownLogs(survey._fs.MaxSeq, ulong.MaxValue);
        return survey;
    }

    /// <summary>Whether a block is known to be reachable or free.</summary>
    public bool IsAccounted(ulong blkno) => Reachable.Contains(blkno) || Free.Contains(blkno);

    /// <summary>Finds the entries of a valid list block.</summary>
    /// <returns>False if they do not fit in the block.</returns>
    public static bool TryReadList(ReadOnlySpan<byte> block, out ReadOnlySpan<Le64> entries)
    {
        var list = Disk.Ref<AllocListBlock>(block);
        bool isValid = (ulong)list.Start.Value + list.Nr.Value <= FormatConstants.ListBlockEntries;
        var all = Disk.Slice<Le64>(block, Disk.SizeOf<AllocListBlock>(), FormatConstants.ListBlockEntries);
        entries = isValid ? all.Slice((int)list.Start.Value, (int)list.Nr.Value) : [];
        return isValid;
    }

    private static bool TryRead<T>(ReadOnlySpan<byte> value, out T item)
        where T : unmanaged
    {
        bool isWhole = value.Length == Disk.SizeOf<T>();
        item = isWhole ? Disk.Ref<T>(value) : default;
        return isWhole;
    }

    private static void Visit(BtreeBlock leaf, ItemVisitor visit)
    {
        for (int at = leaf.First(); at != 0; at = leaf.Next(at))
            visit(leaf.Item(at).Key, leaf.Value(leaf.Item(at)));
    }

    private async ValueTask ReadAllAsync(SuperBlock super)
    {
        await ReadFsRootAsync(super.FsRoot);
        await ReadLogMergeAsync(super.LogMerge);
        LogsHeight = super.LogsRoot.Height;
        bool areLogsWhole = true;
        bool areLogsKnown = await WalkAsync(super.LogsRoot, (in _, value) =>
        {
            if (TryRead(value, out LogTrees log))
                _logs.Add(log);
            else
                areLogsWhole = false;
        });
        areLogsKnown &= areLogsWhole;
        foreach (var log in _logs)
        {
            await ReadLogItemsAsync(log, log.IsInputOf(_mergeSeq));
            await ReadListsAsync(log.MetaAvail, log.MetaFreed);
            await ReadFreeDataAsync(log.DataAvail);
            await ReadFreeDataAsync(log.DataFreed);
            await ReadSrchAsync(log.SrchFile.Ref, log.SrchFile.Height);
        }

        // Log trees are newer than the fs root, so they bound the committed seqs even if that has gaps.
        CommittedSeq = areLogsKnown && _mergeSeq == 0 && _logs.Exists(static log => !log.ItemRoot.IsEmpty)
            ? Math.Max(MaxItemSeq, _logs.Max(static log => log.MaxItemSeq.Value))
            : Math.Max(MaxItemSeq, super.Seq);
        if (!areLogsKnown)
        {
            AddUnknownLogs(_mergeSeq == 0 ? _fs.MaxSeq : 0, CommittedSeq);
            KnowsFreeBlocks = false;
        }

        await ReadFreeDataAsync(super.DataAlloc);
        for (int i = 0; i < 2; i++)
        {
            await ReadListAsync(super.ServerMetaAvail[i], NextBlocks);
            await ReadListAsync(super.ServerMetaFreed[i], null);
            KnowsFreeBlocks &= await WalkAsync(super.MetaAlloc[i].Root, (in key, _) =>
            {
                if (key.Zone == KeyZone.FreeByLocation)
                    Free.Add(key.First - key.Second + 1, key.Second);
            });
        }

        _ = await WalkAsync(super.MountedClients, null);
        await ReadSrchRootAsync(super.SrchRoot);
        Free.Add(super.TotalMetaBlocks, ulong.MaxValue);

        // A truncated device may lack leaves that nothing accounts for.
        KnowsFreeBlocks &= super.TotalMetaBlocks <= _blocks.TotalBlocks;
    }

    private void AddUnknownLogs(ulong floorSeq, ulong maxSeq)
    {
        UnknownLogs = new TreeGaps { FloorSeq = floorSeq, MaxSeq = maxSeq };
        UnknownLogs.Add(KeyRange.All, isParent: true);
        Gaps.Logs.Add(UnknownLogs);
    }

    private async ValueTask ReadFsRootAsync(BtreeRoot root) => _fs = await ReadItemTreeAsync(root, Gaps.Fs);

    private async ValueTask ReadLogItemsAsync(LogTrees log, bool mayBeMerging)
    {
        var gaps = new TreeGaps
        {
            FloorSeq = mayBeMerging || log.Rid == LogTrees.CarriedRid ? 0 : _fs.MaxSeq,
            MaxSeq = log.MaxItemSeq.Value == 0 ? ulong.MaxValue : log.MaxItemSeq.Value,
        };
        _logged.Add(await ReadItemTreeAsync(log.ItemRoot, gaps));
        if (!IsGuessed)
            Free.Add(log.BloomRef.Blkno);
        if (gaps.IsEmpty)
            return;
        Gaps.Logs.Add(gaps);
        var bloom = log.BloomRef;
        if (!bloom.IsNone && await _blocks.ReadAsync(bloom, BlockMagic.Bloom, _buffer) == BlockState.Valid)
            gaps.Bloom = _buffer.ToArray();
    }

    private async ValueTask<LeafSummary> ReadItemTreeAsync(BtreeRoot root, TreeGaps gaps)
    {
        ItemTrees.Add(root);
        var summary = new LeafSummary();
        var cursor = new LeafCursor(_blocks, root);
        while (await MoveNextAsync(cursor, Reachable))
        {
            if (cursor.State == BlockState.Lost)
                gaps.Add(cursor.Range, isParent: cursor.Level > 0);
            if (!cursor.IsAtLeaf)
                continue;
            summary.Add(LeafSummary.Of(cursor.Block));
            if (cursor.State == BlockState.Corrected && cursor.Block.NrItems > 0)
                Gaps.Corrected.Add(LeafSummary.RangeOf(cursor.Block));
        }

        return summary;
    }

    private async ValueTask ReadFreeDataAsync(AllocRoot root)
    {
        FreeDataTrees.Add(root.Root);
        _ = await WalkAsync(root.Root, null);
    }

    private async ValueTask ReadLogMergeAsync(BtreeRoot root)
    {
        var requests = new List<LogMergeRequest>();
        var completions = new List<LogMergeComplete>();
        var freeings = new List<LogMergeFreeing>();
        bool isKnown = await WalkAsync(root, (in key, value) =>
        {
            if (key.Zone == KeyZone.MergeStatus)
                _mergeSeq = TryRead(value, out LogMergeStatus status) ? status.Seq.Value : ulong.MaxValue;
            else if (key.Zone == KeyZone.MergeRequest && TryRead(value, out LogMergeRequest request))
                requests.Add(request);
            else if (key.Zone == KeyZone.MergeComplete && TryRead(value, out LogMergeComplete completion))
                completions.Add(completion);
            else if (key.Zone == KeyZone.MergeFreeing && TryRead(value, out LogMergeFreeing freeing))
                freeings.Add(freeing);
        });
        if (!isKnown)
            (_mergeSeq, KnowsFreeBlocks) = (ulong.MaxValue, false);
        foreach (var request in requests)
            await ReadListsAsync(request.MetaAvail, request.MetaFreed);
        foreach (var freeing in freeings)
            KnowsFreeBlocks &= await WalkAsync(freeing.Root, null, Free, freeing.Key);
        foreach (var completion in completions.Where(static completion => !completion.IsSpliced))
        {
            // Its tree and its freed list share blocks with the fs root (format §14.3).
            if (Gaps.Fs.HasLostParent && Gaps.Fs.Overlaps(new KeyRange(completion.Start, completion.End)))
            {
                KnowsFreeBlocks = false;
                continue;
            }

            await ReadListsAsync(completion.MetaAvail, completion.MetaFreed);
            KnowsFreeBlocks &= await WalkAsync(completion.Root, null, Free);
        }
    }

    private async ValueTask ReadSrchRootAsync(BtreeRoot root)
    {
        var files = new List<SrchFile>();
        var compactions = new List<SrchCompact>();
        KnowsFreeBlocks &= await WalkAsync(root, (in _, value) =>
        {
            if (TryRead(value, out SrchFile file))
                files.Add(file);
            else if (TryRead(value, out SrchCompact compaction))
                compactions.Add(compaction);
        });
        foreach (var compaction in compactions)
        {
            await ReadListsAsync(compaction.MetaAvail, compaction.MetaFreed);
            files.Add(compaction.Out);
        }

        foreach (var file in files)
            await ReadSrchAsync(file.Ref, file.Height);
    }

    // The entries are derived from the xattrs again, so only the block numbers matter.
    private async ValueTask ReadSrchAsync(BlockRef reference, int height)
    {
        if (reference.IsNone || height > SrchRadix.MaxHeight || Reachable.Contains(reference.Blkno))
            return;
        Free.Add(reference.Blkno);
        if (height <= 1 || await _blocks.ReadAsync(reference, BlockMagic.SrchParent, _buffer) == BlockState.Lost)
            return;
        Reachable.Add(reference.Blkno);
        foreach (var child in SrchRadix.Refs(_buffer.Span).ToArray())
            await ReadSrchAsync(child, height - 1);
    }

    private async ValueTask ReadListsAsync(AllocListHead avail, AllocListHead freed)
    {
        await ReadListAsync(avail, null);
        await ReadListAsync(freed, null);
    }

    private async ValueTask ReadListAsync(AllocListHead head, List<ulong>? firstEntries)
    {
        var seen = new HashSet<ulong>();
        for (var next = head.Ref; !next.IsNone; firstEntries = null)
        {
            if (!seen.Add(next.Blkno)
                || await _blocks.ReadAsync(next, BlockMagic.AllocList, _buffer) == BlockState.Lost
                || !TryTakeList(firstEntries))
            {
                KnowsFreeBlocks = false;
                return;
            }

            (_blocks.IsMisplaced(next) ? Free : Reachable).Add(next.Blkno);
            next = Disk.Ref<AllocListBlock>(_buffer.Span).Next;
        }
    }

    private bool TryTakeList(List<ulong>? firstEntries)
    {
        if (!TryReadList(_buffer.Span, out var entries))
            return false;
        for (int i = 0; i < entries.Length; i++)
        {
            Free.Add(entries[i]);
            if (i < ProbedEntries)
                firstEntries?.Add(entries[i]);
        }

        return true;
    }

    // Returns false if a block is lost.
    private async ValueTask<bool> WalkAsync(
        BtreeRoot root, ItemVisitor? visit, BlockSet? into = null, ItemKey from = default)
    {
        bool isWhole = true;
        var cursor = new LeafCursor(_blocks, root, from);
        while (await MoveNextAsync(cursor, into ?? Reachable))
        {
            isWhole &= cursor.State != BlockState.Lost;
            if (cursor.IsAtLeaf && visit is not null)
                Visit(cursor.Block, visit);
        }

        return isWhole;
    }

    private async ValueTask<bool> MoveNextAsync(LeafCursor cursor, BlockSet into)
    {
        if (!await cursor.MoveNextAsync())
            return false;

        // What is in the place of a lost block may be an older version of something, or another lost block.
        (cursor.IsInPlace ? into : Free).Add(cursor.Blkno);
        _context.Progress("reading the trees", ++_blocksRead, 0);
        return true;
    }
}
