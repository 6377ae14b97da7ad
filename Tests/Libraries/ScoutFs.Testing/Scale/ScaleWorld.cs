using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Leader;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Testing.Simulation;
using ScoutFs.Testing.Synthetic;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Testing.Scale;

/// <summary>A simulated cluster of real nodes on a synthetic volume, which meters what they spend.</summary>
/// <remarks>Every disk request takes 100 µs, however many are in flight. Any failure throws.</remarks>
public sealed class ScaleWorld : IFencing
{
    private static readonly CancellationToken None = CancellationToken.None;
    private static readonly TimeSpan DiskLatency = TimeSpan.FromMicroseconds(100);

    private readonly Prng _prng = new(1);
    private readonly SimNetwork _network;
    private readonly List<(ClusterNode Node, SimPeer Peer)> _nodes = [];
    private readonly MeteredDevice _meta;
    private readonly MeteredDevice _data;
    private int _mounts;
    private int _names;
    private long _renewalBytes;

    /// <summary>Creates a world without nodes.</summary>
    /// <param name="shape">The volume; its slots are replaced.</param>
    /// <param name="voters">Quorum slots.</param>
    public ScaleWorld(SyntheticShape shape, int voters)
    {
        Volume = new SyntheticVolume(shape with
        {
            Slots = [.. Enumerable.Range(0, voters).Select(nr => new QuorumSlot(nr, 0x0a000001 + (uint)nr, 5000))],
        });
        _meta = new MeteredDevice(Volume.Meta);
        _data = new MeteredDevice(Volume.Data);
        Time = new SimTime(Scheduler);
        _network = new SimNetwork(Scheduler, _prng.Fork("network"));
    }

    /// <summary>The volume.</summary>
    public SyntheticVolume Volume { get; }

    /// <summary>The world's thread.</summary>
    public SimScheduler Scheduler { get; } = new() { MaxTime = TimeSpan.FromMinutes(30) };

    /// <summary>Its clock.</summary>
    public SimTime Time { get; }

    /// <summary>The nodes that are mounted.</summary>
    public IEnumerable<ClusterNode> Nodes =>
        _nodes.Where(static one => one.Peer.IsThere).Select(static one => one.Node);

    internal LeaderServer Leader => Nodes.First(static node => node.IsLeading).Leader!;

    private Cost Spent => Cost.OfProcess().Minus(_meta.Spent).Minus(_data.Spent) with
    {
        Reads = (double)(Volume.Meta.BytesRead - _renewalBytes) / FormatConstants.LargeBlockBytes,
        Writes = (double)Volume.Meta.BytesWritten / FormatConstants.LargeBlockBytes,
        Milliseconds = (double)Scheduler.NowTicks / TimeSpan.TicksPerMillisecond,
    };

    /// <summary>Throws for an error.</summary>
    public static void Require(FsError error)
    {
        if (error != FsError.None)
            throw new VolumeException(error, $"An operation on the synthetic volume failed: {error}.");
    }

    /// <summary>The middle value, or the upper of the two.</summary>
    public static double Median(IEnumerable<double> values)
    {
        double[] sorted = [.. values.Order()];
        return sorted[sorted.Length / 2];
    }

    /// <summary>Mounts a node in every quorum slot.</summary>
    public Task MountVotersAsync(MountOptions options) =>
        Task.WhenAll(Volume.Shape.Slots.Select(slot => MountAsync(options, slot)));

    /// <summary>Mounts one more node.</summary>
    public async Task<ClusterNode> MountAsync(MountOptions options, QuorumSlot? slot = null, bool comparesDisks = true)
    {
        var peer = _network.Join(slot);
        peer.IsEarlierRelease = !comparesDisks;
        var (error, node, message) = await ClusterNode.StartAsync(
            new NodeDevice(this, _meta, peer),
            new NodeDevice(this, _data, peer),
            new ClusterNodeOptions { Slot = slot?.Nr, Mount = options },
            peer,
            this,
            Time,
            _prng.Fork(string.Create(CultureInfo.InvariantCulture, $"node {_mounts++}")),
            None);
        _nodes.Add((node ?? throw new VolumeException(error, message), peer));
        return node;
    }

    /// <summary>Runs an operation a number of times, and returns the mean cost.</summary>
    public async Task<Cost> MeasureAsync(int count, Func<int, Task> operation)
    {
        var before = Spent;
        for (int i = 0; i < count; i++)
            await operation(i);
        return Spent.Minus(before).Per(count);
    }

    /// <summary>Creates an empty file or directory with a new name.</summary>
    public async Task<(byte[] Name, ulong Ino)> CreateAsync(
        ClusterNode node, ulong directory, uint type = FileMode.Regular)
    {
        byte[] name = Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"Added-{_names++:d8}"));
        var (error, ino, _) = await node.Fs.CreateAsync(
            directory, name, type | 0x1ed, 0, default, new Creator(0, 0, node.Fs.Now, 0), None);
        Require(error);
        return (name, ino);
    }

    /// <summary>Looks up a file of the synthetic volume in its directory.</summary>
    public async Task LookUpAsync(ClusterNode node, ulong file)
    {
        var (directory, name, ino) = Volume.Shape.Locate(file);
        var found = await node.Fs.LookupAsync(directory, name, None);
        Require(found.Error);
        Invariant.Require(found.Ino == ino);
    }

    /// <summary>Merges all log trees into fs_root, and frees them.</summary>
    public async Task MergeAsync(ClusterNode node)
    {
        var leader = Leader;
        long start = Time.GetTimestamp();
        ulong seq = leader.Commit.Seq;
        Require(await node.Mount.Transaction.CommitAsync(None));
        leader.MergeStart.ForceFinalize = true;
        Require(await node.Mount.Transaction.CommitAsync(None));
        while (!leader.Super.LogMerge.IsEmpty
            || leader.Commit.Stable.Logs.Values.Any(log => log.IsFinalized || log.GetTransSeq <= seq))
        {
            if (Time.GetElapsedTime(start) > TimeSpan.FromMinutes(2))
            {
                var logs = leader.Commit.Stable.Logs.Values.Select(static log => (log.Nr.Value, log.IsFinalized));
                throw new TimeoutException(
                    $"The merge does not end. Timeouts: {leader.Commit.Cache.Counters[Counter.LogMergeWaitTimeout]}; "
                    + $"running: {!leader.Super.LogMerge.IsEmpty}; log trees: {string.Join(' ', logs)}.");
            }

            await Task.Delay(TimeSpan.FromMilliseconds(20), Time);
        }
    }

    /// <summary>Ends a node's process: its connections close, and its disk requests never complete.</summary>
    public void Kill(ClusterNode node) => _nodes.Find(one => one.Node == node).Peer.Close();

    /// <summary>Kills the leader, and waits until a node has created and committed a file in a directory.</summary>
    public async Task FailOverAsync(ClusterNode node, ulong directory)
    {
        Kill(Nodes.First(static one => one.IsLeading));
        _ = await CreateAsync(node, directory);
        Require(await node.Fs.SyncAsync(None));
    }

    /// <inheritdoc/>
    public ValueTask<bool> FenceAsync(FenceRequest request, CancellationToken cancellationToken) =>
        Nodes.Any(node => node.Rid == request.Rid)
            ? throw new VolumeException(FsError.Isolated, $"A running mount was to be fenced: {request.Reason}.")
            : new(true);

    private sealed class NodeDevice(ScaleWorld world, IBlockDevice device, SimPeer peer) : PassingDevice(device)
    {
        public override ValueTask<FsError> ReadAsync(
            long offsetBytes, Memory<byte> buffer, CancellationToken cancellationToken) =>
            RunAsync(() =>
            {
                // Only lease renewals read on past the superblock. They follow the clock, not an operation.
                const long superBytes = (long)FormatConstants.SuperBlkno * FormatConstants.SmallBlockBytes;
                if (Inner == world._meta && offsetBytes == superBytes
                    && buffer.Length > FormatConstants.SmallBlockBytes)
                {
                    world._renewalBytes += buffer.Length;
                }

                return Inner.ReadAsync(offsetBytes, buffer, cancellationToken);
            });

        public override ValueTask<FsError> ReadAsync(
            long offsetBytes, IReadOnlyList<Memory<byte>> buffers, CancellationToken cancellationToken) =>
            RunAsync(() => Inner.ReadAsync(offsetBytes, buffers, cancellationToken));

        public override ValueTask<FsError> WriteAsync(
            long offsetBytes, ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken) =>
            RunAsync(() => Inner.WriteAsync(offsetBytes, buffer, cancellationToken));

        public override ValueTask<FsError> WriteAsync(
            long offsetBytes, IReadOnlyList<ReadOnlyMemory<byte>> buffers, CancellationToken cancellationToken) =>
            RunAsync(() => Inner.WriteAsync(offsetBytes, buffers, cancellationToken));

        public override ValueTask<FsError> FlushAsync(CancellationToken cancellationToken) =>
            RunAsync(() => Inner.FlushAsync(cancellationToken));

        private async ValueTask<FsError> RunAsync(Func<ValueTask<FsError>> request)
        {
            var done = new TaskCompletionSource();
            if (peer.IsThere)
                _ = world.Scheduler.Schedule(DiskLatency.Ticks, done.SetResult);
            await done.Task;
            return await request();
        }
    }
}
