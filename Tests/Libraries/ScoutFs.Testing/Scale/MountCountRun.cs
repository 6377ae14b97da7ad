using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Leader;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Testing.Synthetic;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;
using static ScoutFs.Testing.Scale.ScaleWorld;

namespace ScoutFs.Testing.Scale;

/// <summary>Measures operations on one node while a number of mounts each have an unmerged log tree.</summary>
/// <remarks>
/// <para>The voters and the measured node have the default caches. The others have the smallest, so that hundreds fit
/// in one process.</para>
/// <para>What all mounts do may cost in proportion to their number. What one mount does may grow only by reading the
/// list of log trees once, and by the bloom blocks if its cache is empty.</para>
/// </remarks>
/// <param name="mounts">Mounts in all, including the measured one; 1, or at least 4.</param>
public sealed class MountCountRun(int mounts)
{
    private const int FilesPerMount = 200;

    // A search of a mount's log tree reads the root, a leaf, and up to two more ahead.
    private const int LogSearchBlocks = 2 + 2;

    private static readonly CancellationToken None = CancellationToken.None;

    // Keeps periodic orphan scans out of the measurements.
    private static readonly MountOptions Default = new() { OrphanScanDelay = TimeSpan.FromMinutes(1) };
    private static readonly MountOptions Small = Default with { BlockCacheBytes = 4 << 20, DataBufferBytes = 4 << 20 };

    private readonly Prng _prng = new(3);
    private readonly List<ScaleFigure> _figures = [];
    private ClusterNode _node = null!;

    /// <summary>The cluster, on a volume of 10^9 files with free space for a thousand mounts.</summary>
    public ScaleWorld World { get; } = new(
        new SyntheticShape(1_000_000_000) { SpareMetaBlocks = 100_000_000, SpareDataBlocks = 2_000_000_000 },
        mounts == 1 ? 1 : 3);

    /// <summary>Free metadata that files cannot use: the reserve, and the lists that mounts hold.</summary>
    public ulong ReservedMetaBytes { get; private set; }

    /// <summary>Free data space that mounts hold.</summary>
    public ulong HeldDataBytes { get; private set; }

    // The blocks of logs_root, with one item per mount in leaves that are at least half full, and their parent.
    private int LogsRootBlocks => 1 + (int)SyntheticShape.DivideUp(
        (ulong)mounts, ItemRun.PerLeaf(Disk.SizeOf<BtreeItem>() + Disk.SizeOf<LogTrees>(), 50));

    // The leader may or may not move free blocks during a commit, which changes both indexes of an allocator tree.
    private int AllocatorBlocks => 2 * World.Volume.Super.MetaAlloc[0].Root.Height;

    /// <summary>Runs all measurements.</summary>
    public async Task<IReadOnlyList<ScaleFigure>> RunAsync()
    {
        await AddForAllAsync("mount all", mounts, MountAllAsync);
        ulong directory = await FillLogsAsync();
        var logs = World.Leader.Commit.Stable.Logs.Values.ToArray();
        ReservedMetaBytes = FormatConstants.LargeBlockBytes
            * logs.Aggregate(World.Leader.Commit.ReservedBlocks, static (sum, log) => sum + log.MetaAvail.TotalNr);
        HeldDataBytes = FormatConstants.SmallBlockBytes
            * logs.Aggregate(0UL, static (sum, log) => sum + log.DataAvail.TotalLen);
        await MeasureReadsAsync();
        await AddForAllAsync("change feed, all new files", mounts, ReadFeedAsync);
        await MeasureChangesAsync(directory);

        // Only the measured mount has anything to commit.
        var idle = await World.MeasureAsync(1, _ => Task.Delay(TimeSpan.FromSeconds(10), World.Time));
        _figures.Add(new ScaleFigure("10 s idle", idle) { Blocks = LogsRootBlocks, ChanceBlocks = AllocatorBlocks });
        await MeasureMergeAsync();
        if (mounts > 1)
            await AddForAllAsync("failover", mounts - 1, () => World.FailOverAsync(_node, RandomDirectory()));
        return _figures;
    }

    private async Task MountAllAsync()
    {
        await World.MountVotersAsync(Default);

        // The figures assume that these mount at the same instant, so that their periodic commits coincide. Comparisons
        // of disks would back off from each other and spread them out.
        await Task.WhenAll(
            Enumerable.Range(0, Math.Max(0, mounts - 4)).Select(_ => World.MountAsync(Small, comparesDisks: false)));
        _node = mounts == 1 ? World.Nodes.Single() : await World.MountAsync(Default);
    }

    // Each mount creates files in a directory of its own. Returns that of the measured node.
    private async Task<ulong> FillLogsAsync()
    {
        var directories = World.Nodes.ToDictionary(static node => node, _ => RandomDirectory());
        await Task.WhenAll(directories.Select(async pair =>
        {
            for (int i = 0; i < FilesPerMount; i++)
                _ = await World.CreateAsync(pair.Key, pair.Value);
        }));
        await AddForAllAsync("commit on all mounts at once", mounts, () => Task.WhenAll(
            World.Nodes.Select(static async node => Require(await node.Mount.Transaction.CommitAsync(None)))));
        return directories[_node];
    }

    private async Task MeasureReadsAsync()
    {
        // Depending on the place, a lookup also reads the next leaf.
        var cold = await MeasureOneAsync("lookup, cold", 5, _ =>
        {
            _node.Mount.Cache.DropClean();
            return World.LookUpAsync(_node, RandomFile());
        });
        _figures.Add(cold with { Blocks = cold.Blocks + mounts, ChanceBlocks = 1 });
        var uncached = await MeasureOneAsync("lookup, uncached", 100, _ => World.LookUpAsync(_node, RandomFile()));
        _figures.Add(uncached with { ChanceBlocks = 1 });
        await World.LookUpAsync(_node, 0);
        await AddAsync("lookup, cached", 10_000, _ => World.LookUpAsync(_node, 0));
        await AddAsync("orphan scan", 5, _ => _node.Mount.Orphans.ScanAsync(None).AsTask());
        await AddAsync("statfs", 20, async _ => Require((await _node.Fs.GetSpaceAsync(None)).Error));
    }

    // Writes are in proportion to the mounts, but reads grow faster for two reasons. The leader takes back and refills
    // every mount's list of free blocks, and with few mounts it has the leaves for one of the two in its cache. And a
    // follower that serves a request searches every log tree twice, for its next key and for its items.
    private async Task MeasureMergeAsync()
    {
        long before = Requests();
        var cost = await World.MeasureAsync(1, _ => World.MergeAsync(_node));
        long requests = Requests() - before;
        int listLeaves = World.Volume.LeavesOfList(LogTreesService.MetaTarget);
        _figures.Add(new ScaleFigure("log merge", cost)
        {
            Units = mounts,
            ExcessReads = mounts * (listLeaves + (requests * 2 * LogSearchBlocks)),
        });

        long Requests() => World.Nodes
            .Where(static node => !node.IsLeading).Sum(static node => node.Mount.Counters[Counter.BtreeMerge]);
    }

    private async Task MeasureChangesAsync(ulong directory)
    {
        var created = new List<(byte[] Name, ulong Ino)>();
        var commit = await MeasureOneAsync("commit of one create", 10, async _ =>
        {
            created.Add(await World.CreateAsync(_node, directory));
            Require(await _node.Fs.SyncAsync(None));
        });
        _figures.Add(commit with { ChanceBlocks = AllocatorBlocks });
        await AddAsync("unlink, with an open inode map", created.Count, async i =>
        {
            Require(await _node.Fs.UnlinkAsync(directory, created[i].Name, false, None));
            _node.Mount.Deletion.Start(created[i].Ino);
            Require(await _node.Mount.Deletion.DrainAsync());
        });

        // Every mount has read the root directory's inode, and still has its lock.
        await AddAsync(
            "create that revokes every mount's lock", 1, _ => World.CreateAsync(_node, FormatConstants.RootIno));
    }

    private async Task ReadFeedAsync()
    {
        var inodes = new List<IndexedInode>();
        var last = new IndexedInode(ulong.MaxValue, ulong.MaxValue);
        int count = 0;
        for (var at = new IndexedInode(World.Volume.Super.Seq, 0); ; at = inodes[^1] with { Ino = inodes[^1].Ino + 1 })
        {
            Require(await _node.Fs.WalkInodesAsync(InodeIndex.DataSeq, at, last, inodes, 1000, None));
            if (inodes.Count == 0)
                break;
            count += inodes.Count;
        }

        if (count != mounts * FilesPerMount)
            throw new InvalidOperationException($"The change feed lists {count} files of {mounts} mounts.");
    }

    private ulong RandomFile() => _prng.NextUInt64(World.Volume.Shape.Files);

    private ulong RandomDirectory() => World.Volume.Shape.Locate(RandomFile()).Directory;

    private async Task<ScaleFigure> MeasureOneAsync(string name, int count, Func<int, Task> operation) =>
        new(name, await World.MeasureAsync(count, operation)) { Blocks = (double)LogsRootBlocks / count };

    private async Task AddAsync(string name, int count, Func<int, Task> operation) =>
        _figures.Add(await MeasureOneAsync(name, count, operation));

    private async Task AddForAllAsync(string name, int participants, Func<Task> operation) =>
        _figures.Add(new ScaleFigure(name, await World.MeasureAsync(1, _ => operation())) { Units = participants });
}
