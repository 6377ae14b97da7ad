using System;
using System.Globalization;
using System.IO;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Cluster.Runtime.Liveness;
using ScoutFs.Cluster.Runtime.Network;
using ScoutFs.Devices.Reservations;
using ScoutFs.Service.Fencing;
using ScoutFs.Service.Tests.Network;
using ScoutFs.Testing.Time;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;
using FileMode = ScoutFs.Volume.Format.FileMode;

namespace ScoutFs.Service.Tests.Fencing;

/// <summary>A node with disks, network and fences of its own, as on a machine of its own.</summary>
internal sealed class IscsiNode : IAsyncDisposable
{
    private readonly FenceCoordinator _fences;
    private readonly GrpcNodeNetwork _network;
    private readonly FenceExchange? _exchange;

    private IscsiNode(
        IscsiDisk meta, IscsiDisk data, FenceCoordinator fences, GrpcNodeNetwork network, FenceExchange? exchange,
        ClusterNode node)
    {
        _exchange = exchange;
        Meta = meta;
        Data = data;
        _fences = fences;
        _network = network;
        Node = node;
    }

    public IscsiDisk Meta { get; }

    public IscsiDisk Data { get; }

    public ClusterNode Node { get; }

    public required AdjustableTime Time { get; init; }

    /// <summary>Mounts on a machine.</summary>
    /// <param name="target">Where its disks are.</param>
    /// <param name="slots">Quorum slots of the volume.</param>
    /// <param name="slot">The machine's.</param>
    /// <param name="fsid">The volume.</param>
    /// <param name="folder">For records of mounts.</param>
    /// <param name="log">Log.</param>
    /// <param name="detectsExits">True: the node finds a dead one by probing its port, and its timeouts are longer than
    /// a test. False: it has only timeouts, which expire when the test advances its clock.</param>
    public static async Task<IscsiNode> MountAsync(
        IscsiTarget target, LoopbackSlots slots, int slot, ulong fsid, DirectoryInfo folder, ListLog log,
        bool detectsExits)
    {
        string machine = "machine" + slot;
        ulong rid = 0x1000UL + (ulong)slot;
        var meta = target.Connect(machine, 1);
        var data = target.Connect(machine, 2);
        var agent = new ReservationFence(
            new DiskReservation(meta.Name, [meta], rid), new DiskReservation(data.Name, [data], rid),
            TimeProvider.System, log);
        await agent.JoinAsync([], CancellationToken.None);
        var records = new LocalMountRegistry(folder.CreateSubdirectory(machine).FullName, "boot");
        var fences = new FenceCoordinator(records, areLocalImages: false, agent, TimeProvider.System, log);
        var network = new GrpcNodeNetwork(slots.All[slot], fsid, credentials: null, log);
        await network.ListenAsync(GrpcCluster.Token);
        var exchange = detectsExits ? new FenceExchange(rid, fences, network, meta, TimeProvider.System) : null;
        var minute = TimeSpan.FromMinutes(1);
        var options = new ClusterNodeOptions
        {
            Rid = rid,
            Slot = slot,
            Waiting = text => log.Add($"{machine} waits: {text}"),
            Report = change => log.Add($"{machine}: {change.Kind} in term {change.Term}: {change.Detail}"),
            Joining = joining => exchange?.Start(joining, fault => log.Add($"{machine}: {fault}")),
            Timing = detectsExits
                ? new NodeTiming { Heartbeat = minute, Reconnect = minute, Recovery = minute }
                : Elections.Timing,
        };
        var time = new AdjustableTime();
        var (error, node, message) = await ClusterNode.StartAsync(
            meta, data, options, network, fences, time, new Prng(rid), GrpcCluster.Token);
        Assert.That(error, Is.EqualTo(FsError.None), () => message + "\n" + string.Join('\n', log.Lines));
        return new IscsiNode(meta, data, fences, network, exchange, node!) { Time = time };
    }

    /// <summary>The network of this machine fails; its disks do not.</summary>
    public void CutNetwork() => _network.Close();

    /// <summary>The process dies: it writes no more, and its host refuses connections.</summary>
    public void Kill()
    {
        Meta.StopTransfers();
        Data.StopTransfers();
        _network.Close();
    }

    public bool CanProbe(IscsiNode other) => _network.CanProbe(other.Node.Rid);

    public async Task<ulong> CreateAsync(string name)
    {
        var (error, ino, _) = await Node.Fs.CreateAsync(
            FormatConstants.RootIno, System.Text.Encoding.ASCII.GetBytes(name), FileMode.Regular | 0x1a4, 0, default,
            new Creator(0, 0, Node.Fs.Now), GrpcCluster.Token);
        Assert.That(error, Is.EqualTo(FsError.None), name);
        return ino;
    }

    public async Task<FsError> WriteAsync(ulong ino, ulong offsetBytes)
    {
        byte[] contents = new byte[FormatConstants.SmallBlockBytes];
        Array.Fill(contents, (byte)1);
        var (error, _) = await Node.Fs.WriteAsync(ino, offsetBytes, contents, false, false, GrpcCluster.Token);
        return error == FsError.None ? await Node.Fs.SyncAsync(GrpcCluster.Token) : error;
    }

    /// <summary>Leaves the volume, and the disks.</summary>
    public async Task UnmountAsync()
    {
        Assert.That(await Node.UnmountAsync().AsTask().WaitAsync(GrpcCluster.Token), Is.EqualTo(FsError.None));
        await _fences.Agent.LeaveAsync(hasMounted: true);
    }

    public async ValueTask DisposeAsync()
    {
        if (_exchange is not null)
            await _exchange.DisposeAsync();
        await Node.DisposeAsync();
        await _network.DisposeAsync();
        await _fences.DisposeAsync();
    }

    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"{Node.Rid:x}: {Node.Role}, {Node.IsolationReason} {Node.LeaderFault} {Node.UnmountStep}");
}
