using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Leader;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Testing.Synthetic;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;
using static ScoutFs.Testing.Scale.ScaleWorld;

namespace ScoutFs.Testing.Scale;

/// <summary>Measures each kind of operation on a follower of a three-node cluster, at one number of files.</summary>
/// <remarks>
/// <para>"Cached" repeats an operation in one place. "Uncached" goes to random places and leaves the caches alone, as
/// on a mount that is in use. "Cold" also empties the block cache before each operation, roots included, which a real
/// mount sees only once.</para>
/// <para>Each bound counts the paths from a root to a leaf that the operation needs, and allows one block per path for
/// each level that the tree has gained.</para>
/// </remarks>
/// <param name="world">A world with three voters.</param>
/// <param name="operations">Scattered operations of each kind; other counts are in proportion.</param>
public sealed class FileCountRun(ScaleWorld world, int operations)
{
    private const int Rounds = 9;
    private const int PageEntries = 100;

    // One search finds the directory and the entry next to it, and one the inode.
    private const int LookupPaths = 2;

    // New files are four runs of items: entries, inodes and two indexes. A merge makes a request for each.
    private const int CreatedRuns = 4;

    // An allocator tree has two indexes, by location and by size, and each change updates both.
    private const int AllocatorPaths = 2;

    private static readonly CancellationToken None = CancellationToken.None;

    // Keeps periodic orphan scans and commits out of the measurements. Each has a figure of its own.
    private static readonly MountOptions Options =
        new() { OrphanScanDelay = TimeSpan.FromMinutes(1), CommitInterval = TimeSpan.FromMinutes(5) };

    private readonly SyntheticShape _shape = world.Volume.Shape;
    private readonly Prng _prng = new(2);
    private readonly HashSet<ulong> _used = [];
    private readonly List<ScaleFigure> _figures = [];
    private readonly Queue<(byte[] Name, ulong Ino)> _created = [];
    private readonly List<IndexedInode> _inodes = [];
    private readonly List<XattrTotal> _totals = [];
    private ClusterNode _node = null!;
    private ulong _directory;

    /// <summary>The most memory outside the managed heap that the measured mount and the leader had in use.</summary>
    public long PeakCacheBytes { get; private set; }

    private FileSystem Fs => _node.Fs;

    private int Height => world.Volume.Super.FsRoot.Height;

    private int AllocatorHeight => world.Volume.Super.MetaAlloc[0].Root.Height;

    // Blocks that a merge rewrites for a path of fs_root that shares only its top two levels. Each of the path's n
    // other blocks is also freed. The leaf's free extent has n - 1 unshared levels in each of the allocator's two
    // indexes, its parent's n - 2, and so on. With the path itself that is n * n, which grows faster than the height.
    private int MergedPathBlocks => (Height - 2) * (Height - 2);

    /// <summary>Runs all measurements, and leaves two nodes mounted.</summary>
    public async Task<IReadOnlyList<ScaleFigure>> RunAsync()
    {
        // Each mount gets a list of free blocks, and the leader fills two of its own.
        await AddMountingAsync("mount three nodes", lists: 3 + 2, MountAsync);
        await MeasureQueriesAsync();
        await MeasureLocalChangesAsync();
        await MeasureScatteredChangesAsync();
        await MeasureOrphansAsync();
        await AddUncachedAsync("lookup", LookupPaths, 40 * operations, () => LookUpAsync(RandomFile()));

        // The failed mount's list is returned, and the new leader fills its two.
        await AddMountingAsync("failover", lists: 1 + 2, () => world.FailOverAsync(_node, RandomDirectory()));
        return _figures;
    }

    /// <summary>Only mounts the nodes, for a caller that times the cached operations itself.</summary>
    /// <returns>The operations. The last unlinks the files that the one before it created.</returns>
    public async Task<IReadOnlyList<CachedOperation>> MountForCachedAsync()
    {
        await MountAsync();
        _directory = RandomDirectory();
        ulong file = _shape.Files / 2;
        return
        [
            new("lookup", _ => LookUpAsync(file)),
            new("change feed, 100 inodes", _ => ReadFeedAsync(file)),
            new("totals, 100", _ => ListTotalsAsync(file)),
            new("statfs", _ => StatFsAsync()),
            new("create", _ => CreateNextAsync()),
            new("unlink", _ => UnlinkNextAsync()),
        ];
    }

    private async Task MountAsync()
    {
        await world.MountVotersAsync(Options);
        _node = world.Nodes.Last(static node => !node.IsLeading);
    }

    private async Task MeasureQueriesAsync()
    {
        await AddQueryAsync("lookup", LookupPaths, LookUpAsync);
        await AddQueryAsync("change feed, 100 inodes", 1, ReadFeedAsync);
        await AddQueryAsync("totals, 100", 1, ListTotalsAsync);

        // Two paths of the srch file: to the middle leaf, and to the one that is extrapolated from it. That suffices
        // because the entries are evenly spread; SrchLeafSearchTests covers other files.
        var inos = new List<ulong>();
        byte[] name = SyntheticShape.SrchName.ToArray();
        await AddColdAsync("xattr search, 100 inodes", 2 * world.Volume.Srch.Height, async () =>
        {
            ulong first = _shape.Locate(RandomFile() / 2).Ino;
            Require((await Fs.SearchXattrsAsync(name, first, ulong.MaxValue, inos, PageEntries, None)).Error);
            Invariant.Require(inos.Count == PageEntries && inos[0] - first < SyntheticShape.TaggedEvery);
        });
        await AddQueryAsync("statfs", 0, _ => StatFsAsync());
    }

    private async Task MeasureLocalChangesAsync()
    {
        _directory = RandomDirectory();
        await AddCachedAsync("create", CreateNextAsync);
        Require(await Fs.SyncAsync(None));

        // A commit replaces about a dozen blocks, and the leader moves 64 at a time into one allocator tree and out of
        // another. On average, that is less than one change of an allocator tree.
        var commit = await world.MeasureAsync(10, async _ =>
        {
            await CreateNextAsync();
            Require(await Fs.SyncAsync(None));
        });
        Add(new ScaleFigure("commit of one create", commit) { Blocks = AllocatorPaths * AllocatorHeight });
        await AddMergeAsync("log merge, per cached create", CreatedRuns, _created.Count);
        await AddCachedAsync("unlink", UnlinkNextAsync);
        await world.MergeAsync(_node);
    }

    private async Task MeasureScatteredChangesAsync()
    {
        await AddColdAsync("create", Height, () => world.CreateAsync(_node, RandomDirectory()));
        await AddColdAsync("unlink", LookupPaths * Height, UnlinkRandomAsync);
        await world.MergeAsync(_node);
        await AddUncachedAsync("create", 1, operations, () => world.CreateAsync(_node, RandomDirectory()));
        await AddUncachedAsync("unlink", LookupPaths, operations, UnlinkRandomAsync);

        // A create changes a directory and its index item. An unlink also changes a file and its two index items.
        await AddMergeAsync("log merge, per scattered change", paths: (2 + 5) * operations, 2 * operations);
    }

    private async Task MeasureOrphansAsync()
    {
        await AddColdAsync("orphan scan", Height, () => _node.Mount.Orphans.ScanAsync(None).AsTask());

        // A mount that is killed while it has unlinked files open leaves orphans.
        int count = operations / 4;
        var other = await world.MountAsync(Options);
        for (int i = 0; i < count; i++)
        {
            var (directory, name, ino) = _shape.Locate(RandomFile());
            other.Fs.Open(ino);
            Require(await other.Fs.UnlinkAsync(directory, name, false, None));
        }

        Require(await other.Fs.SyncAsync(None));
        ulong inodes = (await Fs.GetSpaceAsync(None)).Space.Inodes;
        world.Kill(other);
        Require(await world.Leader.ReclaimAsync(other.Rid));
        await world.MergeAsync(_node);
        _node.Mount.Cache.DropClean();
        var cost = await world.MeasureAsync(1, _ => _node.Mount.Orphans.ScanAsync(None).AsTask());
        Invariant.Require((await Fs.GetSpaceAsync(None)).Space.Inodes == inodes - (ulong)count);

        // One search for each orphan, and one for the orphan items.
        Add(new ScaleFigure("orphan scan, per scattered orphan", cost.Per(count))
        {
            Blocks = Height + ((double)Height / count),
            ChanceBlocks = 1,
        });
    }

    private Task LookUpAsync(ulong file) => world.LookUpAsync(_node, file);

    private async Task ReadFeedAsync(ulong file)
    {
        var first = new IndexedInode(SyntheticShape.SeqOf(file), SyntheticShape.InoOf(file));
        var last = new IndexedInode(ulong.MaxValue, ulong.MaxValue);
        Require(await Fs.WalkInodesAsync(InodeIndex.MetaSeq, first, last, _inodes, PageEntries, None));
        Invariant.Require(_inodes.Count == PageEntries && _inodes[0] == first);
    }

    private async Task ListTotalsAsync(ulong file)
    {
        var first = new TotalName(1, 0, file / SyntheticShape.FilesPerTotal / 2);
        Require(await Fs.ListTotalsAsync(first, _totals, PageEntries, None));
        Invariant.Require(_totals.Count == PageEntries && _totals[0].Name == first);
    }

    private async Task StatFsAsync()
    {
        var (error, space) = await Fs.GetSpaceAsync(None);
        Invariant.Require(error == FsError.None && space.Inodes == _shape.Inodes);
    }

    private async Task CreateNextAsync() => _created.Enqueue(await world.CreateAsync(_node, _directory));

    private Task UnlinkNextAsync()
    {
        var (name, ino) = _created.Dequeue();
        return UnlinkAsync(_directory, name, ino);
    }

    private ulong RandomFile()
    {
        while (true)
        {
            ulong file = _prng.NextUInt64(_shape.Files);
            if (_used.Add(file))
                return file;
        }
    }

    private ulong RandomDirectory() => _shape.Locate(RandomFile()).Directory;

    private Task UnlinkRandomAsync()
    {
        var (directory, name, ino) = _shape.Locate(RandomFile());
        return UnlinkAsync(directory, name, ino);
    }

    // Includes the deletion of the inode.
    private async Task UnlinkAsync(ulong directory, byte[] name, ulong ino)
    {
        Require(await Fs.UnlinkAsync(directory, name, false, None));
        _node.Mount.Deletion.Start(ino);
        Require(await _node.Mount.Deletion.DrainAsync());
    }

    private async Task AddQueryAsync(string name, int paths, Func<ulong, Task> query)
    {
        await AddCachedAsync(name, () => query(_shape.Files / 2));
        await AddColdAsync(name, paths * Height, () => query(RandomFile()));
    }

    // The first round fills the caches. A later one may enter another group of inodes, and read one path for it.
    private async Task AddCachedAsync(string name, Func<Task> operation)
    {
        int count = 4 * operations;
        _ = await world.MeasureAsync(count, _ => operation());
        var cost = await world.MeasureAsync((Rounds - 1) * count, _ => operation());
        Add(new ScaleFigure(name + ", cached", cost) { Blocks = (double)Height / count });
    }

    private Task AddColdAsync(string name, int blocks, Func<Task> operation) =>
        AddRandomAsync(name + ", cold", blocks, operations / 4, () =>
        {
            _node.Mount.Cache.DropClean();
            return operation();
        });

    private Task AddUncachedAsync(string name, int paths, int count, Func<Task> operation) =>
        AddRandomAsync(name + ", uncached", paths * Height, count, operation);

    // Depending on the place, the items that an operation needs continue in the next leaf.
    private async Task AddRandomAsync(string name, int blocks, int count, Func<Task> operation)
    {
        var costs = new List<Cost>(count);
        while (costs.Count < count)
            costs.Add(await world.MeasureAsync(1, _ => operation()));
        Add(new ScaleFigure(name, costs.Aggregate(static (sum, cost) => sum.Plus(cost)).Per(count))
        {
            Blocks = blocks,
            ChanceBlocks = 1,
            MedianReads = Median(costs.Select(static cost => cost.Reads)),
        });
    }

    private async Task AddMountingAsync(string name, int lists, Func<Task> operation) =>
        Add(new ScaleFigure(name, await world.MeasureAsync(1, _ => operation())) { Blocks = AllocatorBlocks(lists) });

    // A merge starts by returning and refilling the lists of three mounts. Each request gets and returns a shorter one.
    private async Task AddMergeAsync(string name, int paths, int changes)
    {
        int requestLeaves = 2 * world.Volume.LeavesOfList(LogMergeCoordinator.RequestBlocks);
        int blocks = (paths * MergedPathBlocks) + AllocatorBlocks(lists: 2 * 3) + (CreatedRuns * requestLeaves);
        var cost = await world.MeasureAsync(1, _ => world.MergeAsync(_node));
        Add(new ScaleFigure(name, cost.Per(changes)) { Blocks = (double)blocks / changes });
    }

    // A change of both allocator trees of metadata and the one of data, and the moves of a number of full lists.
    private int AllocatorBlocks(int lists) =>
        (3 * AllocatorPaths * AllocatorHeight) + (lists * world.Volume.LeavesOfList(LogTreesService.MetaTarget));

    private void Add(ScaleFigure figure)
    {
        _figures.Add(figure);
        var use = _node?.Mount.Memory ?? default;
        long leader = world.Leader.Commit.Cache.MemoryBytes;
        PeakCacheBytes = Math.Max(PeakCacheBytes, use.Blocks + use.Writes + use.Data + leader);
    }
}
