using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Offline.Repair.Source;

/// <summary>The newest item trees on a device.</summary>
/// <param name="FsRoot">The fs root; null if the current one is lost too.</param>
/// <param name="Logs">The log trees items.</param>
/// <param name="MayHaveNewerLogs">Other blocks may hold later changes, or the last one may not be committed.</param>
/// <param name="MaxSeq">The greatest seq that was seen; 0 if the device has no items of the volume.</param>
internal sealed record FoundRoots(BtreeRoot? FsRoot, IReadOnlyList<LogTrees> Logs, bool MayHaveNewerLogs, ulong MaxSeq);

/// <summary>Finds the roots of a volume whose super block is lost. It keeps a summary of every btree block.</summary>
/// <remarks>Block headers have no order, so the items decide. A log tree that changes the root directory also deletes
/// its previous index item. A tree with that directory's index item and without deletions is therefore a version of
/// the fs root.</remarks>
internal sealed class RootSearch
{
    private readonly ulong _firstSeq;
    private readonly Dictionary<(ulong Blkno, ulong Seq), Node> _nodes = [];
    private readonly Dictionary<(ulong Rid, ulong Nr), LogTrees> _logs = [];

    private RootSearch(ulong firstSeq) => _firstSeq = firstSeq;

    /// <summary>Scans the device.</summary>
    /// <param name="blocks">The device.</param>
    /// <param name="firstSeq">Blocks with lower seqs are from before the last repair.</param>
    /// <param name="isInUse">Whether the volume may have crashed during a commit.</param>
    public static async ValueTask<FoundRoots> RunAsync(SourceBlocks blocks, ulong firstSeq, bool isInUse)
    {
        var search = new RootSearch(firstSeq);
        await blocks.ScanAsync(null, search.Visit);
        return search.Choose(isInUse);
    }

    /// <summary>The log trees items in a valid block of any kind.</summary>
    public static IReadOnlyList<LogTrees> LogsIn(ReadOnlySpan<byte> bytes)
    {
        if (!LeafSummary.IsLeafOf(bytes, KeyZone.LogTrees, KeyZone.LogTrees))
            return [];
        var logs = new List<LogTrees>();
        var leaf = new BtreeBlock(bytes);
        for (int at = leaf.First(); at != 0; at = leaf.Next(at))
        {
            if (leaf.Item(at).ValLen == Disk.SizeOf<LogTrees>())
                logs.Add(Disk.Ref<LogTrees>(leaf.Value(leaf.Item(at))));
        }

        return logs;
    }

    private static ulong SeqOf(LogTrees log) => Math.Max(log.GetTransSeq, log.FinalizeSeq);

    private static ulong SeqOf(IReadOnlyList<LogTrees> logs) => logs.Select(SeqOf).DefaultIfEmpty().Max();

    private static (ulong, ulong, ulong) AgeOf(LogTrees log) => (log.GetTransSeq, log.CommitTransSeq, log.FinalizeSeq);

    private static bool IsIn(List<LogTrees> logs, LogTrees log) =>
        logs.Exists(other => other.Rid == log.Rid && other.Nr == log.Nr);

    private static LeafSummary Sum(IEnumerable<Node> leaves)
    {
        var sum = new LeafSummary();
        foreach (var leaf in leaves)
            sum.Add(leaf.Summary);
        return sum;
    }

    // Two versions of a tree differ in the leaves that a merge rewrote, which gained later items or lost some.
    private static bool IsNewer(Tree tree, Tree other)
    {
        var own = Sum(tree.Leaves.Except(other.Leaves));
        var others = Sum(other.Leaves.Except(tree.Leaves));
        if (tree.Missing != other.Missing && own.MaxSeq == others.MaxSeq)
            return tree.Missing < other.Missing;
        var age = (own.MaxSeq, tree.Root.Level, -own.Items);
        return age.CompareTo((others.MaxSeq, other.Root.Level, -others.Items)) > 0;
    }

    private void Visit(ulong location, ReadOnlySpan<byte> bytes, BlockState state)
    {
        var header = Disk.Ref<BlockHeader>(bytes);
        if (header.Magic != (uint)BlockMagic.Btree)
            return;
        var block = new BtreeBlock(bytes);
        var node = new Node(new BlockRef(header.Blkno, header.Seq), block.Level);
        if (block.Level > 0)
            TakeParent(block, node);
        else if (LeafSummary.IsItemLeaf(bytes))
            TakeLeaf(block, node);
        else if (block.NrItems > 0)
            TakeLogs(LogsIn(bytes), node);
        if (node.Level > 0 || block.NrItems == 0 || node.Logs.Count > 0
            || (node.Summary.Items > 0 && node.Summary.MinSeq >= _firstSeq))
            _nodes[(header.Blkno, header.Seq)] = node;
    }

    private static void TakeParent(BtreeBlock block, Node node)
    {
        var range = LeafSummary.RangeOf(block);
        node.IsOfLogs = range.First.Zone == KeyZone.LogTrees;
        node.MayBeRoot = range.Last == ItemKey.Max;
        node.Children = new BlockRef[block.NrItems];
        for (int i = 0; i < block.NrItems; i++)
            node.Children[i] = Disk.Ref<BlockRef>(block.Value(block.Item(BtreeBlock.OffsetOf(i))));
    }

    private static void TakeLeaf(BtreeBlock leaf, Node node)
    {
        int indexed = 0;
        int inodes = 0;
        for (int i = 0; i < leaf.NrItems; i++)
        {
            ref readonly var key = ref leaf.Item(BtreeBlock.OffsetOf(i)).Key;
            bool isIndex = key.Zone == KeyZone.InodeIndex && key.Type == KeyType.MetaSeq;
            indexed += isIndex ? 1 : 0;
            inodes += key.Zone == KeyZone.Fs && key.Type == KeyType.Inode ? 1 : 0;
            node.HasRootIndex |= isIndex && key.Third == FormatConstants.RootIno;
        }

        node.Summary = LeafSummary.Of(leaf);
        node.MayBeRoot = node.HasRootIndex && indexed == inodes;
    }

    private void TakeLogs(IReadOnlyList<LogTrees> logs, Node node)
    {
        if (logs.Count == 0 || SeqOf(logs) < _firstSeq)
            return;
        (node.Logs, node.IsOfLogs) = (logs, true);
        foreach (var log in logs)
        {
            if (!_logs.TryGetValue((log.Rid, log.Nr), out var known) || AgeOf(log).CompareTo(AgeOf(known)) > 0)
                _logs[(log.Rid, log.Nr)] = log;
        }
    }

    private FoundRoots Choose(bool isInUse)
    {
        var fs = ChooseFsRoot();
        ulong mergedSeq = fs?.Summary.MaxSeq ?? 0;

        var (listed, isListWhole) = ChooseLogs();
        var logs = _logs.Values
            .Where(log => IsIn(listed, log) || (!isListWhole && log.MaxItemSeq > mergedSeq))
            .Where(log => !log.IsFinalized || log.MaxItemSeq > mergedSeq || Resolve(log.ItemRoot.Ref).Missing == 0)
            .ToList();
        var logged = Sum(logs.SelectMany(log => Resolve(log.ItemRoot.Ref).Leaves));
        ulong knownSeq = logs.Select(static log => log.MaxItemSeq.Value).Append(mergedSeq).Max();
        bool areLogsWhole = logs.TrueForAll(log => log.ItemRoot.IsEmpty || Resolve(log.ItemRoot.Ref).Missing == 0);

        // Items between the fs root and the log trees belong to a later fs root, which is lost.
        bool isSuperseded = areLogsWhole
            ? _nodes.Values.Any(node => node.Summary.MaxLiveSeq > mergedSeq && node.Summary.MaxSeq < logged.MinSeq
                && (logged.Items > 0 || node.Summary.Deletions == 0))
            : _logs.Values.Any(log => log.MaxItemSeq > mergedSeq && !IsIn(logs, log));
        ulong maxItemSeq = Sum(_nodes.Values).MaxSeq;
        return new FoundRoots(
            fs is null || isSuperseded ? null : new BtreeRoot { Ref = fs.Root.Ref, Height = (byte)(fs.Root.Level + 1) },
            logs,
            isInUse || !isListWhole || maxItemSeq > knownSeq,
            maxItemSeq == 0 ? 0 : Math.Max(maxItemSeq, SeqOf(listed)));
    }

    // The items of the newest version of logs_root, and whether all its blocks were found.
    private (List<LogTrees> Logs, bool IsWhole) ChooseLogs()
    {
        // A merge removes items without using a seq.
        var children = ListChildren();
        var versions = _nodes.Where(node => node.Value.IsOfLogs && !children.Contains(node.Key))
            .Select(node => Resolve(node.Value.Ref))
            .Select(tree => (Logs: tree.Leaves.SelectMany(static leaf => leaf.Logs).ToList(), Tree: tree))
            .OrderByDescending(version => (SeqOf(version.Logs), -version.Tree.Missing, -version.Logs.Count))
            .ToList();
        if (versions is not [var (logs, newest), ..])
            return ([], true);

        // A leaf without a parent may be only a part, if the tree has had more than one leaf.
        return (logs, newest.Missing == 0 && (newest.Root.Level > 0 || versions.TrueForAll(
            static version => version.Tree.Root.Level == 0)));
    }

    private HashSet<(ulong Blkno, ulong Seq)> ListChildren() => [.. _nodes.Values
        .SelectMany(static node => node.Children).Select(static child => (child.Blkno.Value, child.Seq.Value))];

    private Tree? ChooseFsRoot()
    {
        var children = ListChildren();
        Tree? best = null;
        foreach (var (identity, node) in _nodes)
        {
            // A leaf stays a candidate, because a tree that shrinks makes a child its root.
            if (!node.MayBeRoot || (node.Level > 0 && children.Contains(identity)))
                continue;
            var tree = Resolve(node.Ref);
            if (tree.Summary.Deletions > 0 || !tree.Leaves.Exists(static leaf => leaf.HasRootIndex))
                continue;
            if (best is null || tree.Summary.MaxSeq > best.Summary.MaxSeq
                || (tree.Summary.MaxSeq == best.Summary.MaxSeq && IsNewer(tree, best)))
            {
                best = tree;
            }
        }

        return best;
    }

    private Tree Resolve(BlockRef root)
    {
        var leaves = new List<Node>();
        var seen = new HashSet<Node>();
        int missing = 0;
        var pending = new Stack<BlockRef>([root]);
        while (pending.TryPop(out var next))
        {
            if (!_nodes.TryGetValue((next.Blkno, next.Seq), out var node) || (node.Level > 0 && !seen.Add(node)))
                missing++;
            else if (node.Level == 0)
                leaves.Add(node);
            else
                Array.ForEach(node.Children, pending.Push);
        }

        return new Tree(_nodes.GetValueOrDefault((root.Blkno, root.Seq))!, leaves, Sum(leaves), missing);
    }

    private sealed record Tree(Node Root, List<Node> Leaves, LeafSummary Summary, int Missing);

    private sealed class Node(BlockRef reference, int level)
    {
        public BlockRef Ref => reference;

        public int Level => level;

        public BlockRef[] Children { get; set; } = [];

        public LeafSummary Summary { get; set; } = new();

        public IReadOnlyList<LogTrees> Logs { get; set; } = [];

        public bool IsOfLogs { get; set; }

        public bool HasRootIndex { get; set; }

        public bool MayBeRoot { get; set; }
    }
}
