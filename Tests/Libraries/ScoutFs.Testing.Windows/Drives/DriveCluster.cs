using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Cluster.Runtime.Network;
using ScoutFs.Driver.WinFsp.Mounting;
using ScoutFs.Driver.WinFsp.Settings;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline.Check;
using ScoutFs.Volume.Primitives;
using ScoutFs.WinFsp.Host;
using ScoutFs.WinFsp.Host.Calls;

namespace ScoutFs.Testing.Windows.Drives;

/// <summary>A node of a <see cref="DriveCluster"/>, with its drive X:.</summary>
internal sealed record ClusterDrive(ClusterNode Node, GrpcNodeNetwork Network, WinFspMount Mount, NtCalls Kernel);

/// <summary>Windows nodes in this process that share a volume in memory, in real time and over real connections.
/// </summary>
internal sealed class DriveCluster : IFencing, IAsyncDisposable
{
    private const uint Loopback = 0x7f000001;

    private static readonly CancellationToken None = CancellationToken.None;

    // That of WinFsp's driver.
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(300);

    private readonly MemoryBlockDevice _meta = new("meta", 400_000L * FormatConstants.LargeBlockBytes);
    private readonly MemoryBlockDevice _data = new("data", 3_000_000L * FormatConstants.SmallBlockBytes);

    private DriveCluster()
    {
    }

    /// <summary>The nodes that are running.</summary>
    public List<ClusterDrive> Drives { get; } = [];

    /// <summary>The cluster events so far, for the report of a failure.</summary>
    public ConcurrentQueue<string> Events { get; } = new();

    /// <summary>Formats a volume and mounts it on all nodes.</summary>
    /// <param name="nodes">The number of nodes.</param>
    /// <param name="voters">How many of them have a quorum slot.</param>
    /// <param name="log">Receives the messages of the front ends.</param>
    /// <param name="wrap">Returns the device through which a node reaches a disk.</param>
    /// <param name="usesNotifySessions">False for the behavior on WinFsp 2.1.</param>
    /// <param name="time">The clock of the front ends.</param>
    public static async Task<DriveCluster> StartAsync(
        int nodes, int voters, ILogger log, Func<IBlockDevice, IBlockDevice>? wrap = null,
        bool usesNotifySessions = false,
        TimeProvider? time = null)
    {
        var cluster = new DriveCluster();
        QuorumSlot[] slots =
            [.. LoopbackPorts.Reserve(voters).Select(static (port, nr) => new QuorumSlot(nr, Loopback, port))];
        ulong fsid = await TestNode.FormatAsync(cluster._meta, cluster._data, slots, new Prng(0));
        var options = new WinFspOptions
        {
            MountPoint = "X:",
            IsShared = true,
            UsesNotifySessions = usesNotifySessions,
            AlwaysRecallPrograms = [SimulatedDrive.Program],
        };
        wrap ??= static device => device;
        SimulatedHost.Install(waitLimit: RequestTimeout);
        cluster.Drives.AddRange(await Task.WhenAll(Enumerable.Range(0, nodes).Select(async nr =>
        {
            var network = new GrpcNodeNetwork(nr < voters ? slots[nr] : null, fsid, null, NullLogger.Instance);
            await network.ListenAsync(None);
            var nodeOptions = new ClusterNodeOptions
            {
                Slot = nr < voters ? nr : null,
                Waiting = text => cluster.Note(nr, text),
                Report = change => cluster.Note(nr, change.ToString()),
            };
            var (_, node, message) = await ClusterNode.StartAsync(
                wrap(cluster._meta), wrap(cluster._data), nodeOptions, network, cluster, TimeProvider.System,
                new Prng((ulong)nr + 1), None);
            var mount = await SimulatedDrive.MountAsync(node?.Fs ?? throw new IOException(message), options, log, time);
            if (!usesNotifySessions)
                SimulatedHost.AddNotifyDeadlock(mount.Host);
            return new ClusterDrive(node, network, mount, new NtCalls(mount.Host) { Caller = SimulatedDrive.System });
        })));
        return cluster;
    }

    /// <summary>Stops a node without notice.</summary>
    public async Task KillAsync(ClusterDrive drive)
    {
        _ = Drives.Remove(drive);
        drive.Node.Isolate("The test has stopped this node.");
        await drive.Network.DisposeAsync();
        await drive.Mount.DisposeAsync();
    }

    /// <inheritdoc/>
    public ValueTask<bool> FenceAsync(FenceRequest request, CancellationToken cancellationToken) =>
        new(!Drives.Exists(drive => drive.Node.Rid == request.Rid));

    /// <summary>Unmounts all nodes and checks the volume.</summary>
    /// <exception cref="InvalidDataException">An unmount or the check has failed.</exception>
    public async ValueTask DisposeAsync()
    {
        string[] faults = await Task.WhenAll(Drives.Select(static async drive =>
        {
            drive.Kernel.Activity.WaitUntilSettled();
            await drive.Mount.DisposeAsync();
            var error = await drive.Node.UnmountAsync();
            await drive.Node.DisposeAsync();
            return error == FsError.None ? "" : $"Unmount: {error} {drive.Node.IsolationReason}";
        }));
        var report = await VolumeChecker.CheckAsync(_meta, _data, new CheckOptions(), null, None);
        await _meta.DisposeAsync();
        await _data.DisposeAsync();
        if ((string.Concat(faults) + string.Join("; ", report.Findings.Take(5))) is { Length: > 0 } text)
            throw new InvalidDataException(text);
    }

    private void Note(int node, string text) =>
        Events.Enqueue(FormattableString.Invariant($"{DateTime.UtcNow:HH:mm:ss} node {node}: {text}"));
}
