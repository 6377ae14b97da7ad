using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Testing.Synthetic;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;
using static ScoutFs.Testing.Scale.ScaleWorld;

namespace ScoutFs.Testing.Scale;

/// <summary>Measures operations on one node while a number of mounts each have an unmerged log tree.</summary>
/// <remarks>The voters and the measured node have the default caches. The others have the smallest, so that hundreds
/// fit in one process.</remarks>
/// <param name="mounts">Mounts in all, including the measured one; 1, or at least 4.</param>
public sealed class MountCountRun(int mounts)
{
    private const int FilesPerMount = 200;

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

    /// <summary>Runs all measurements.</summary>
    public async Task<IReadOnlyList<ScaleFigure>> RunAsync()
    {
        await AddAsync("mount all", 30, 1, _ => MountAllAsync());
        ulong directory = await FillLogsAsync();
        var logs = World.Leader.Commit.Stable.Logs.Values.ToArray();
        ReservedMetaBytes = FormatConstants.LargeBlockBytes
            * logs.Aggregate(World.Leader.Commit.ReservedBlocks, static (sum, log) => sum + log.MetaAvail.TotalNr);
        HeldDataBytes = FormatConstants.SmallBlockBytes
            * logs.Aggregate(0UL, static (sum, log) => sum + log.DataAvail.TotalLen);
        await MeasureReadsAsync();
        await AddAsync("change feed, all new files", 3, 1, _ => ReadFeedAsync());
        await MeasureChangesAsync(directory);
        await AddAsync("10 s idle", 4, 1, _ => Task.Delay(TimeSpan.FromSeconds(10), World.Time));

        // Each request searches every log tree, so this bound holds only up to about 500 mounts.
        await AddAsync("log merge", 150, 1, _ => World.MergeAsync(_node));
        if (mounts > 1)
            await AddAsync("failover", 50, 1, _ => World.FailOverAsync(_node, RandomDirectory()));
        return _figures;
    }

    private async Task MountAllAsync()
    {
        await World.MountVotersAsync(Default);
        await Task.WhenAll(Enumerable.Range(0, Math.Max(0, mounts - 4)).Select(_ => World.MountAsync(Small)));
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
        await AddAsync("commit on all mounts at once", 9, 1, _ => Task.WhenAll(
            World.Nodes.Select(static async node => Require(await node.Mount.Transaction.CommitAsync(None)))));
        return directories[_node];
    }

    private async Task MeasureReadsAsync()
    {
        await AddAsync("lookup, uncached", 1.1, 5, _ =>
        {
            _node.Mount.Cache.DropClean();
            return World.LookUpAsync(_node, RandomFile());
        });
        await AddAsync("lookup, scattered", 0.05, 100, _ => World.LookUpAsync(_node, RandomFile()));
        await World.LookUpAsync(_node, 0);
        await AddAsync("lookup, cached", 0, 10_000, _ => World.LookUpAsync(_node, 0));
        await AddAsync("orphan scan", 0.1, 5, _ => _node.Mount.Orphans.ScanAsync(None).AsTask());
        await AddAsync("statfs", 0.01, 20, async _ => Require((await _node.Fs.GetSpaceAsync(None)).Error));
    }

    private async Task MeasureChangesAsync(ulong directory)
    {
        var created = new List<(byte[] Name, ulong Ino)>();
        await AddAsync("commit of one create", 0.2, 10, async _ =>
        {
            created.Add(await World.CreateAsync(_node, directory));
            Require(await _node.Fs.SyncAsync(None));
        });
        await AddAsync("unlink, with an open inode map", 0.05, created.Count, async i =>
        {
            Require(await _node.Fs.UnlinkAsync(directory, created[i].Name, false, None));
            _node.Mount.Deletion.Start(created[i].Ino);
            Require(await _node.Mount.Deletion.DrainAsync());
        });

        // Every mount has read the root directory's inode, and still has its lock.
        await AddAsync(
            "create that revokes every mount's lock", 0.1, 1, _ => World.CreateAsync(_node, FormatConstants.RootIno));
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

    private async Task AddAsync(string name, double blocksPerMount, int count, Func<int, Task> operation) =>
        _figures.Add(new ScaleFigure(name, await World.MeasureAsync(count, operation), blocksPerMount));
}
