using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Testing.Synthetic;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;
using static ScoutFs.Testing.Scale.ScaleWorld;

namespace ScoutFs.Testing.Scale;

/// <summary>Measures each kind of operation on a follower of a three-node cluster, at one number of files.</summary>
/// <remarks>
/// "Cached" repeats an operation in one place. "Uncached" empties the block cache before each operation, and goes to a
/// random place. "Scattered" goes to random places and leaves the caches alone. An operation's bound is one block per
/// btree level for each path from a root to a leaf that it needs, plus up to one block, because a range may span two
/// leaves and a small volume finds more blocks cached. Mount and failover also fill lists of free blocks. Their bounds
/// allow for a large volume doing that entirely from fragments, which a small one has too few of.
/// </remarks>
/// <param name="world">A world with three voters.</param>
/// <param name="operations">Scattered operations of each kind; other counts are in proportion.</param>
public sealed class FileCountRun(ScaleWorld world, int operations)
{
    private const int Rounds = 9;
    private const int PageEntries = 100;

    private static readonly CancellationToken None = CancellationToken.None;

    private readonly SyntheticShape _shape = world.Volume.Shape;
    private readonly Prng _prng = new(2);
    private readonly HashSet<ulong> _used = [];
    private readonly List<ScaleFigure> _figures = [];
    private ClusterNode _node = null!;

    /// <summary>The most memory outside the managed heap that the measured mount and the leader had in use.</summary>
    public long PeakCacheBytes { get; private set; }

    private FileSystem Fs => _node.Fs;

    /// <summary>Runs all measurements, and leaves two nodes mounted.</summary>
    public async Task<IReadOnlyList<ScaleFigure>> RunAsync()
    {
        // Keeps periodic orphan scans out of the measurements.
        var options = new MountOptions { OrphanScanDelay = TimeSpan.FromMinutes(1) };
        await AddMountingAsync("mount three nodes", () => world.MountVotersAsync(options));
        _node = world.Nodes.Last(static node => !node.IsLeading);
        await MeasureQueriesAsync();
        await MeasureLocalChangesAsync();
        await MeasureScatteredChangesAsync();
        await MeasureOrphansAsync();
        await AddAsync("lookup, scattered", 2.75, 40 * operations, _ => world.LookUpAsync(_node, RandomFile()));
        await AddMountingAsync("failover", () => world.FailOverAsync(_node, RandomDirectory()));
        return _figures;
    }

    private async Task MeasureQueriesAsync()
    {
        await AddQueryAsync("lookup", 2.25, file => world.LookUpAsync(_node, file));
        var inodes = new List<IndexedInode>();
        await AddQueryAsync("change feed, 100 inodes", 1.5, async file =>
        {
            var first = new IndexedInode(SyntheticShape.SeqOf(file), SyntheticShape.InoOf(file));
            var last = new IndexedInode(ulong.MaxValue, ulong.MaxValue);
            Require(await Fs.WalkInodesAsync(InodeIndex.MetaSeq, first, last, inodes, PageEntries, None));
            Invariant.Require(inodes.Count == PageEntries && inodes[0] == first);
        });
        var totals = new List<XattrTotal>();
        await AddQueryAsync("totals, 100", 1.5, async file =>
        {
            var first = new TotalName(1, 0, file / SyntheticShape.FilesPerTotal / 2);
            Require(await Fs.ListTotalsAsync(first, totals, PageEntries, None));
            Invariant.Require(totals.Count == PageEntries && totals[0].Name == first);
        });

        // The parent blocks of a srch file have no keys, so this is a binary search: ten more probes, and their
        // parents, for each btree level.
        var inos = new List<ulong>();
        byte[] name = SyntheticShape.SrchName.ToArray();
        await AddUncachedAsync("xattr search, 100 inodes", 20, async () =>
        {
            ulong first = _shape.Locate(RandomFile() / 2).Ino;
            Require((await Fs.SearchXattrsAsync(name, first, ulong.MaxValue, inos, PageEntries, None)).Error);
            Invariant.Require(inos.Count == PageEntries && inos[0] - first < SyntheticShape.TaggedEvery);
        });
        await AddQueryAsync("statfs", 0, async _ =>
        {
            var (error, space) = await Fs.GetSpaceAsync(None);
            Invariant.Require(error == FsError.None && space.Inodes == _shape.Inodes);
        });
    }

    private async Task MeasureLocalChangesAsync()
    {
        ulong directory = RandomDirectory();
        var created = new Queue<(byte[] Name, ulong Ino)>();
        await AddCachedAsync("create", async () => created.Enqueue(await world.CreateAsync(_node, directory)));
        Require(await Fs.SyncAsync(None));
        await AddAsync("commit of one create", 2, 10, async _ =>
        {
            created.Enqueue(await world.CreateAsync(_node, directory));
            Require(await Fs.SyncAsync(None));
        });
        await AddMergeAsync("log merge, per cached create", 0.1, created.Count);
        await AddCachedAsync("unlink", () =>
        {
            var (name, ino) = created.Dequeue();
            return UnlinkAsync(directory, name, ino);
        });
        await world.MergeAsync(_node);
    }

    private async Task MeasureScatteredChangesAsync()
    {
        await AddUncachedAsync("create", 2, () => world.CreateAsync(_node, RandomDirectory()));
        await AddUncachedAsync("unlink", 2.25, UnlinkRandomAsync);
        await world.MergeAsync(_node);
        await AddAsync("create, scattered", 1.5, operations, _ => world.CreateAsync(_node, RandomDirectory()));
        await AddAsync("unlink, scattered", 3, operations, _ => UnlinkRandomAsync());

        // A create changes a directory and its index item. An unlink also changes a file and its two index items.
        // Each replaced block then goes into the two indexes of free space, which costs up to three more paths.
        await AddMergeAsync("log merge, per scattered change", 16, 2 * operations);
    }

    private async Task MeasureOrphansAsync()
    {
        await AddUncachedAsync("orphan scan", 1.5, () => _node.Mount.Orphans.ScanAsync(None).AsTask());

        // A mount that is killed while it has unlinked files open leaves orphans.
        int count = operations / 4;
        var other = await world.MountAsync(new MountOptions { OrphanScanDelay = TimeSpan.FromMinutes(1) });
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
        Add(new ScaleFigure("orphan scan, per scattered orphan", cost.Per(count), 1.5));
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

    private async Task AddQueryAsync(string name, double paths, Func<ulong, Task> query)
    {
        await AddCachedAsync(name, () => query(_shape.Files / 2));
        await AddUncachedAsync(name, paths, () => query(RandomFile()));
    }

    // The cheapest round is the one that the host disturbed least.
    private async Task AddCachedAsync(string name, Func<Task> operation)
    {
        var rounds = new List<Cost>();
        for (int round = 0; round < Rounds; round++)
            rounds.Add(await world.MeasureAsync(4 * operations, _ => operation()));
        var mean = rounds.Skip(1).Aggregate(static (sum, cost) => sum.Plus(cost)).Per(Rounds - 1);
        double cpu = rounds.Min(static cost => cost.CpuMicroseconds);
        Add(new ScaleFigure(name + ", cached", mean with { CpuMicroseconds = cpu }, 0, IsCached: true));
    }

    private Task AddUncachedAsync(string name, double paths, Func<Task> operation) =>
        AddAsync(name + ", uncached", paths, operations / 4, _ =>
        {
            _node.Mount.Cache.DropClean();
            return operation();
        });

    private async Task AddMountingAsync(string name, Func<Task> operation) =>
        Add(new ScaleFigure(name, await world.MeasureAsync(1, _ => operation()), 12) { BlocksOnce = 140 });

    private async Task AddMergeAsync(string name, double paths, int changes) => Add(new ScaleFigure(
        name, (await world.MeasureAsync(1, _ => world.MergeAsync(_node))).Per(changes), paths));

    private async Task AddAsync(string name, double paths, int count, Func<int, Task> operation) =>
        Add(new ScaleFigure(name, await world.MeasureAsync(count, operation), paths));

    private void Add(ScaleFigure figure)
    {
        _figures.Add(figure);
        var use = _node?.Mount.Memory ?? default;
        long leader = world.Leader.Commit.Cache.MemoryBytes;
        PeakCacheBytes = Math.Max(PeakCacheBytes, use.Blocks + use.Writes + use.Data + leader);
    }
}
