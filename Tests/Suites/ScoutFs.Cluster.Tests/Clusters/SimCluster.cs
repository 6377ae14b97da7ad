using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Testing.Linux;
using ScoutFs.Testing.Model;
using ScoutFs.Testing.Nodes;
using ScoutFs.Testing.Simulation;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Tests.Clusters;

/// <summary>Several nodes on one volume, in a simulated world.</summary>
internal sealed class SimCluster : IFencing
{
    private static readonly CancellationToken None = CancellationToken.None;

    private readonly SimScheduler _scheduler;
    private readonly SimTime _time;
    private readonly SimDisk _meta;
    private readonly SimDisk _data;
    private readonly Prng _prng;
    private readonly QuorumSlot[] _slots;
    private readonly List<SimMember> _members = [];

    public SimCluster(
        ulong seed, int slots = 3, long metaBlocks = 400_000, long dataBlocks = 3_000_000, SimLatency? latency = null)
    {
        _prng = new Prng(seed);
        _scheduler = new SimScheduler(_prng.Fork("order"))
        {
            MaxSteps = 30_000_000,
            MaxTime = TimeSpan.FromMinutes(30),
        };
        _time = new SimTime(_scheduler);
        var speed = latency ?? SimLatency.Usual;
        var faults = new SimFaults(seed);
        _meta = new SimDisk(
            "meta", metaBlocks * FormatConstants.LargeBlockBytes, faults, _scheduler, speed, seed);
        _data = new SimDisk(
            "data", dataBlocks * FormatConstants.SmallBlockBytes, faults, _scheduler, speed, seed);
        Network = new SimNetwork(_scheduler, _prng.Fork("network"));
        _slots = [.. Enumerable.Range(0, slots).Select(nr => new QuorumSlot(nr, 0x0a000001 + (uint)nr, 5000))];
    }

    public SimNetwork Network { get; }

    public TimeProvider Time => _time;

    /// <summary>How long a fence takes.</summary>
    public TimeSpan FenceTime { get; set; } = TimeSpan.FromMilliseconds(50);

    /// <summary>Options of the nodes that mount from now on; the slot is ignored.</summary>
    public ClusterNodeOptions Options { get; set; } = new();

    /// <summary>Fences so far, in order.</summary>
    public List<FenceRequest> Fences { get; } = [];

    /// <summary>Mounts that an administrator has declared dead, and that have shown no sign of life since.</summary>
    public HashSet<ulong> Confirmed { get; } = [];

    /// <summary>False: a fence succeeds without stopping the node, as a wrong confirmation does.</summary>
    public bool FencesDisks { get; set; } = true;

    public void Run(Func<Task> main)
    {
        try
        {
            _scheduler.Run(main);
        }
        catch (SimStalledException stalled)
        {
            throw new SimStalledException(string.Join("\n", _members) + "\n" + stalled.Message, stalled);
        }
    }

    public Task FormatAsync() =>
        TestNode.FormatAsync(_meta.Open("mkfs"), _data.Open("mkfs"), _slots, _prng.Fork("format"));

    /// <summary>Mounts on one more node.</summary>
    /// <param name="slot">Its quorum slot; null: none.</param>
    public async Task<SimMember> MountAsync(int? slot)
    {
        var member = Join(slot);
        var (error, message) = await StartAsync(member, slot);
        Assert.That(error, Is.EqualTo(FsError.None), message);
        return member;
    }

    /// <summary>Adds a machine that has not mounted yet.</summary>
    public SimMember Join(int? slot, bool isLinux = false) => JoinAt(slot is { } nr ? _slots[nr] : null, isLinux);

    /// <summary>The same at any address.</summary>
    public SimMember JoinAt(QuorumSlot? slot, bool isLinux = false)
    {
        string name = $"node {_members.Count}";
        var member = new SimMember(_meta.Open(name), _data.Open(name), Network.Join(slot, isLinux))
        {
            Time = new SimTime(_scheduler),
        };
        _members.Add(member);
        return member;
    }

    /// <summary>Mounts on a machine that has joined.</summary>
    public async Task<(FsError Error, string Message)> StartAsync(SimMember member, int? slot)
    {
        var options = Options with { Slot = slot, Report = member.Events.Add };
        IBlockDevice meta = member.Network.IsLinux ? new LinuxDress(member.Meta) : member.Meta;
        var (error, node, message) = await ClusterNode.StartAsync(
            meta, member.Data, options, member.Network, this, member.Time,
            _prng.Fork($"node {_members.IndexOf(member)}"), None);
        member.Node = node!;
        return (error, message);
    }

    /// <summary>Tries to mount on one more node, which must fail.</summary>
    public async Task<(FsError Error, string Message)> TryMountAsync(int slot)
    {
        var (error, node, message) = await ClusterNode.StartAsync(
            _meta.Open("refused"), _data.Open("refused"), new ClusterNodeOptions { Slot = slot },
            Network.Join(_slots[slot]), this, _time, _prng.Fork("refused"), None);
        Assert.That(node, Is.Null);
        return (error, message);
    }

    /// <summary>Tries a standalone mount, which must fail.</summary>
    public async Task<(FsError Error, string Message)> TryMountAloneAsync()
    {
        var (error, node, message) = await StandaloneNode.StartAsync(
            _meta.Open("alone"), _data.Open("alone"), new StandaloneNodeOptions(), _time, _prng.Fork("alone"), None);
        Assert.That(node, Is.Null);
        return (error, message);
    }

    /// <summary>Mounts on a node that has the volume alone.</summary>
    public async Task<StandaloneNode> MountAloneAsync(StandaloneNodeOptions? options = null)
    {
        var (error, node, message) = await StandaloneNode.StartAsync(
            _meta.Open("alone"),
            _data.Open("alone"),
            options ?? new StandaloneNodeOptions(),
            _time,
            _prng.Fork("alone"),
            None);
        Assert.That(error, Is.EqualTo(FsError.None), message);
        return node!;
    }

    /// <summary>Both disks do not answer a machine for a while.</summary>
    public void Stall(SimMember member, TimeSpan length) =>
        member.Meta.StalledUntilTicks = member.Data.StalledUntilTicks = _scheduler.NowTicks + length.Ticks;

    /// <summary>No timer of a machine fires for a while.</summary>
    public void Pause(SimMember member, TimeSpan length) =>
        member.Time.PausedUntilTicks = _scheduler.NowTicks + length.Ticks;

    /// <inheritdoc cref="SimScheduler.AfterSteps"/>
    public void AfterSteps(long steps, Action action) => _scheduler.AfterSteps(steps, action);

    /// <summary>The metadata disk as a machine sees it that has not joined.</summary>
    public IBlockDevice OpenMeta() => _meta.Open("other");

    /// <summary>The quorum blocks as they are now.</summary>
    public async Task<QuorumSnapshot> ReadRecordsAsync()
    {
        var (_, use) = await StandaloneOwnership.InspectAsync(OpenMeta(), None);
        return use!.Quorum;
    }

    /// <summary>Unmounts all that live, together, and checks the volume.</summary>
    public async Task UnmountAsync()
    {
        var living = _members.Where(member => !member.IsDead).ToArray();
        var errors = await Task.WhenAll(living.Select(member => member.Node.UnmountAsync().AsTask()));
        Assert.That(errors, Is.All.EqualTo(FsError.None));
        foreach (var member in living)
            await member.Node.DisposeAsync();
        await MountedFixture.CheckAsync(_meta.Open("check"), _data.Open("check"));
    }

    bool IFencing.IsDead(ulong rid) => Confirmed.Contains(rid);

    bool IFencing.IsDeadWithoutClaim(ulong rid) => false;

    void IFencing.OnAlive(ulong rid, TimeSpan age) => Confirmed.Remove(rid);

    async ValueTask<bool> IFencing.FenceAsync(FenceRequest request, CancellationToken cancellationToken)
    {
        await Task.Delay(FenceTime, _time, cancellationToken);
        Fences.Add(request);
        if (FencesDisks && _members.Find(member => member.Node?.Rid == request.Rid) is { IsDead: false } member)
        {
            member.Meta.Fence();
            member.Data.Fence();
        }

        return true;
    }
}

/// <summary>One node of the cluster.</summary>
internal sealed class SimMember(SimDiskView meta, SimDiskView data, SimPeer network)
{
    private static readonly CancellationToken None = CancellationToken.None;

    public SimDiskView Meta { get; } = meta;

    public SimDiskView Data { get; } = data;

    public SimPeer Network { get; } = network;

    public required SimTime Time { get; init; }

    public ClusterNode Node { get; set; } = null!;

    public List<ClusterEvent> Events { get; } = [];

    public bool IsDead { get; private set; }

    public override string ToString() => IsDead
        ? $"{Meta.Name}: dead"
        : $"{Meta.Name}: mount {Node?.Rid:x16}, {Node?.Role}, leads: {Node?.IsLeading}, {Node?.UnmountStep} "
            + $"{Node?.LeaderFault} {Node?.IsolationReason}";

    /// <summary>The machine loses its power.</summary>
    public void Kill()
    {
        IsDead = true;
        Meta.Kill();
        Data.Kill();
        Network.Close();
    }

    public async Task<ulong> CreateAsync(string name, uint mode = FileMode.Regular | 0x1a4)
    {
        var (error, ino, _) = await Node.Fs.CreateAsync(
            FormatConstants.RootIno, ModelText.ToBytes(name), mode, 0, default, new Creator(0, 0, Node.Fs.Now), None);
        Assert.That(error, Is.EqualTo(FsError.None), name);
        return ino;
    }

    /// <summary>Fills the first blocks of a file.</summary>
    public async Task<FsError> WriteAsync(ulong ino, byte value)
    {
        byte[] bytes = new byte[10_000];
        Array.Fill(bytes, value);
        var (error, _) = await Node.Fs.WriteAsync(ino, 0, bytes, isAppend: false, clearsSetId: false, None);
        return error;
    }

    /// <summary>Sets and commits the volume's list of allowed Linux nodes.</summary>
    public async Task AllowLinuxAsync(string addresses)
    {
        var error = await Node.Fs.Settings.SetAsync(
            LinuxNodes.XattrName, ModelText.ToBytes("allow " + addresses), None);
        Assert.That(error.Or(await Node.Fs.SyncAsync(None)), Is.EqualTo(FsError.None));
    }

    public Task<AdminMessage> ChangeAsync(AdminKind kind, ulong first = 0, ulong second = 0) =>
        Node.Changes.RequestAsync(new(kind, first, second), None);

    public async Task<ulong> LookUpAsync(string name)
    {
        var (error, ino, _) = await Node.Fs.LookupAsync(FormatConstants.RootIno, ModelText.ToBytes(name), None);
        Assert.That(error, Is.EqualTo(FsError.None).Or.EqualTo(FsError.NotFound), name);
        return ino;
    }
}
