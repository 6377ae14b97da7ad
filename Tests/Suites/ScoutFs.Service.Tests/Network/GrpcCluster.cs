using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Runtime.Network;
using ScoutFs.Cluster.Runtime.Security;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Testing;
using ScoutFs.Testing.Linux;
using ScoutFs.Testing.Model;
using ScoutFs.Testing.Nodes;
using ScoutFs.Testing.Time;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Offline.Check;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Tests.Network;

/// <summary>Several nodes of this process on one volume in memory, with real connections between them.</summary>
internal sealed class GrpcCluster : IFencing, IAsyncDisposable
{
    // Longer than nodes wait for one that is gone.
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(50);

    private readonly MemoryBlockDevice _meta = new("meta", 400_000L * FormatConstants.LargeBlockBytes);
    private readonly MemoryBlockDevice _data = new("data", 3_000_000L * FormatConstants.SmallBlockBytes);
    private readonly List<GrpcMember> _members = [];
    private readonly NodeTiming _timing;
    private int _mounts;
    private ulong _deadRid;

    private GrpcCluster(int slots, NodeTiming timing) => (Slots, _timing) = (new LoopbackSlots(slots), timing);

    /// <summary>Ends what hangs.</summary>
    public static CancellationToken Token => TestContext.CurrentContext.CancellationToken;

    public LoopbackSlots Slots { get; }

    public IBlockDevice Meta => _meta;

    public ulong Fsid { get; private set; }

    public ListLog Log { get; } = new();

    /// <summary>False: nodes that mount from now on cannot compare disks, like an earlier release.</summary>
    public bool ComparesDisks { get; set; } = true;

    public static async Task<GrpcCluster> CreateAsync(int slots, NodeTiming? timing = null)
    {
        var cluster = new GrpcCluster(slots, timing ?? Elections.Timing);
        cluster.Fsid = await TestNode.FormatAsync(
            cluster._meta, cluster._data, [.. cluster.Slots.All], new Prng(0));
        return cluster;
    }

    /// <summary>Waits until the election among all these voters is over, and returns the leader.</summary>
    public static Task<GrpcMember> SettleAsync(params GrpcMember[] voters) => Elections.SettleAsync(
        voters, static voter => voter.Node.IsLeading, static voter => voter.Node.Mount.Counters);

    /// <summary>Stops the leader without notice, and lets the others time out.</summary>
    public async Task FailAsync(GrpcMember leader)
    {
        leader.Node.Isolate("The test wants it so.");
        await leader.Network.DisposeAsync();
        await Elections.SkipTimeoutAsync(Clocks());
    }

    /// <summary>Spares the next leader the wait for a former one to step down.</summary>
    public void ConfirmDead(GrpcMember member) => Volatile.Write(ref _deadRid, member.Node.Rid);

    /// <summary>Mounts on one more node.</summary>
    /// <param name="slot">Its quorum slot; null: none.</param>
    /// <param name="credentials">Its certificate; null: plain text.</param>
    /// <param name="features">What its hello offers.</param>
    public async Task<GrpcMember> MountAsync(
        int? slot, ClusterCredentials? credentials = null, LinkFeatures features = LinkFeatures.All)
    {
        var (error, member, message) = await TryMountAsync(slot, slot, credentials, features);
        Assert.That(error, Is.EqualTo(FsError.None), () => message + "\n" + string.Join('\n', Log.Lines));
        return member!;
    }

    /// <summary>Mounts on a node that is, to all others, one with the Linux module.</summary>
    public async Task<GrpcMember> MountLinuxAsync(int slot)
    {
        var network = new LinuxNetwork(Slots.All[slot], Fsid, Log);
        var (error, member, message) = await TryMountAsync(new LinuxDress(_meta), network, slot);
        Assert.That(error, Is.EqualTo(FsError.None), () => message + "\n" + string.Join('\n', Log.Lines));
        return member!;
    }

    /// <summary>Tries to mount on one more node.</summary>
    /// <param name="address">Slot whose address it listens at; null: none.</param>
    /// <param name="slot">Its quorum slot; null: none.</param>
    /// <param name="credentials">Its certificate; null: plain text.</param>
    /// <param name="features">What its hello offers.</param>
    public async Task<(FsError Error, GrpcMember? Member, string Message)> TryMountAsync(
        int? address, int? slot, ClusterCredentials? credentials = null, LinkFeatures features = LinkFeatures.All)
    {
        var network = new GrpcNodeNetwork(address is { } nr ? Slots.All[nr] : null, Fsid, credentials, Log)
        {
            Features = features,
            ComparesDisks = ComparesDisks,
        };
        await network.ListenAsync(Token);
        return await TryMountAsync(_meta, network, slot);
    }

    /// <summary>Tries to mount with a clone of the data device.</summary>
    public async Task<(FsError Error, GrpcMember? Member, string Message)> TryMountCloneAsync(int? slot)
    {
        var network = new GrpcNodeNetwork(slot is { } nr ? Slots.All[nr] : null, Fsid, null, Log);
        await network.ListenAsync(Token);
        return await TryMountAsync(_meta, network, slot, await VolumeEditorDevice.CopyAsync(_data, Token));
    }

    private async Task<(FsError Error, GrpcMember? Member, string Message)> TryMountAsync(
        IBlockDevice meta, INodeNetwork network, int? slot, IBlockDevice? data = null)
    {
        var time = new AdjustableTime();
        var options = new ClusterNodeOptions
        {
            Slot = slot,
            Waiting = text => Log.Add($"node {slot} waits: {text}"),
            Report = change => Log.Add($"node {slot}: {change}"),
            DisksCompared = (_, text) => Log.Add($"node {slot}: {text}"),
            Timing = _timing,
        };
        var (error, node, message) = await ClusterNode.StartAsync(
            meta,
            data ?? _data,
            options,
            network,
            this,
            time,
            new Prng((ulong)Interlocked.Increment(ref _mounts)),
            Token);
        if (node is null)
            return (error, null, message);
        var member = new GrpcMember(network, node, time);
        lock (_members)
            _members.Add(member);
        return (error, member, message);
    }

    /// <summary>Unmounts all that live, together, and checks the volume.</summary>
    public async Task UnmountAsync()
    {
        var living = _members.Where(member => member.Node.IsolationReason.Length == 0).ToArray();
        var unmounts = Array.ConvertAll(living, static member => member.Node.UnmountAsync().AsTask());
        var all = Task.WhenAll(unmounts);
        if (await Task.WhenAny(all, Task.Delay(WaitTimeout, Token)) != all)
            Assert.Fail("Some node does not leave.\n" + Describe(living));
        Assert.That(await all, Is.All.EqualTo(FsError.None), () => Describe(living));
        await DisposeAsync();
        var report = await VolumeChecker.CheckAsync(_meta, _data, new CheckOptions(), null, Token);
        Assert.That(report.Findings.Select(static finding => finding.ToString()), Is.Empty);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var member in _members)
        {
            await member.Node.DisposeAsync();
            await member.Network.DisposeAsync();
        }

        _members.Clear();
        Slots.Dispose();
    }

    private AdjustableTime[] Clocks()
    {
        lock (_members)
            return [.. _members.Select(static member => member.Time)];
    }

    private string Describe(IEnumerable<GrpcMember> members) => string.Join('\n', members
        .Select(static member => member.Node)
        .Select(static node =>
            $"{node.Rid:x16}, {node.Role}: {node.IsolationReason} {node.LeaderFault} {node.UnmountStep}")
        .Concat(Log.Lines));

    bool IFencing.IsDead(ulong rid) => rid == Volatile.Read(ref _deadRid);

    bool IFencing.IsDeadWithoutClaim(ulong rid) => false;

    // All nodes live in this process, so that whoever is to be cut off can do it himself.
    ValueTask<bool> IFencing.FenceAsync(FenceRequest request, CancellationToken cancellationToken)
    {
        lock (_members)
            _members.Find(member => member.Node.Rid == request.Rid)?.Node.Isolate("It was fenced.");
        return new(true);
    }
}

/// <summary>One node of the cluster.</summary>
internal sealed record GrpcMember(INodeNetwork Network, ClusterNode Node, AdjustableTime Time)
{
    public async Task<ulong> CreateAsync(string name)
    {
        var (error, ino, _) = await Node.Fs.CreateAsync(
            FormatConstants.RootIno,
            ModelText.ToBytes(name),
            FileMode.Regular | 0x1a4,
            0,
            default,
            new Creator(0, 0, Node.Fs.Now),
            GrpcCluster.Token);
        Assert.That(error, Is.EqualTo(FsError.None), name);
        return ino;
    }

    /// <summary>Uses a file without sharing it, for good.</summary>
    public ValueTask<FsError> ClaimAsync(ulong ino) =>
        Node.Fs.Shares!.AcquireAsync(new ShareClaim(new ShareKey(ino), ShareBits.All), GrpcCluster.Token);

    /// <summary>Lets nodes with the Linux module in, from addresses of this machine.</summary>
    public async Task AllowLinuxAsync(params IEnumerable<QuorumSlot> slots)
    {
        string[] addresses = ["127.0.0.1", .. slots.Select(static slot => slot.AddressText)];
        var error = await Node.Fs.Settings.SetAsync(
            LinuxNodes.XattrName, ModelText.ToBytes("allow " + string.Join(' ', addresses)), GrpcCluster.Token);
        Assert.That(error, Is.EqualTo(FsError.None));
        Assert.That(await Node.Fs.SyncAsync(GrpcCluster.Token), Is.EqualTo(FsError.None));
    }

    public async Task<ulong> LookUpAsync(string name)
    {
        var (error, ino, _) = await Node.Fs.LookupAsync(
            FormatConstants.RootIno, ModelText.ToBytes(name), GrpcCluster.Token);
        Assert.That(error, Is.EqualTo(FsError.None).Or.EqualTo(FsError.NotFound), name);
        return ino;
    }
}
