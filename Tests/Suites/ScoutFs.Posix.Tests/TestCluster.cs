using System;
using System.IO;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Devices;
using ScoutFs.Testing;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Posix.Tests;

/// <summary>A new volume in image files, mounted by several nodes of this machine at the same time.</summary>
internal sealed class TestCluster : IAsyncDisposable
{
    /// <summary>Nodes; each may vote.</summary>
    public const int Nodes = 3;

    // Sparse.
    private const long ImageBytes = 24L << 30;
    private const uint Loopback = 0x7f000001;

    private readonly string _folder = Directory.CreateTempSubdirectory("scoutfs-cluster-").FullName;
    private readonly NodeProcess?[] _nodes = new NodeProcess?[Nodes];
    private bool _mayTrace;

    /// <summary>Makes a volume and mounts it.</summary>
    /// <param name="options">Further mount options, each with a comma before it.</param>
    /// <param name="count">How many of the nodes start; at least a majority.</param>
    /// <param name="mayTrace">The nodes can identify the system calls of the tests.</param>
    public static async Task<TestCluster> MountAsync(string options = "", int count = Nodes, bool mayTrace = true)
    {
        var cluster = new TestCluster { _mayTrace = mayTrace };
        try
        {
            await cluster.FormatAsync();
            await Task.WhenAll(Enumerable.Range(0, count).Select(node => cluster.StartAsync(node, options)));
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>Directory that a node serves.</summary>
    public string PlaceOf(int node) => Path.Combine(_folder, $"node{node}");

    /// <summary>Starts a node that has ended.</summary>
    /// <param name="node">Its number.</param>
    /// <param name="options">Further mount options, each with a comma before it.</param>
    public async Task StartAsync(int node, string options = "") => _nodes[node] = await NodeProcess.StartAsync(
        // Longer than a busy machine keeps a program from running: others would take it for dead, and end it.
        _folder,
        PlaceOf(node),
        $"allow_other,cluster,quorum_slot_nr={node},quorum_heartbeat_timeout_ms=10000,ino_spread_count=0{options}",
        _mayTrace);

    /// <summary>What the nodes have logged last.</summary>
    public string ReadLog() => NodeProcess.ReadLog(_folder);

    /// <summary>Stops or continues the daemon of a node.</summary>
    public void SetStopped(int node, bool isStopped) => _nodes[node]!.SetStopped(isStopped);

    /// <summary>Kills a node.</summary>
    public async Task CrashAsync(int node)
    {
        using NodeProcess process = _nodes[node]!;
        _nodes[node] = null;
        await process.CrashAsync();
    }

    /// <summary>Unmounts on a node.</summary>
    public async Task EndAsync(int node)
    {
        if (_nodes[node] is not { } process)
            return;
        _nodes[node] = null;
        using (process)
            await process.EndAsync(mustBeClean: true);
    }

    /// <summary>Unmounts on all nodes and looks at what the tests have left.</summary>
    /// <exception cref="InvalidOperationException">It was not left cleanly, or is not sound.</exception>
    public async Task CheckAsync()
    {
        await Task.WhenAll(Enumerable.Range(0, Nodes).Select(EndAsync));
        await NodeProcess.CheckAsync(_folder);
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(Enumerable.Range(0, Nodes).Select(EndAsync));
        Directory.Delete(_folder, recursive: true);
    }

    private async Task FormatAsync()
    {
        for (int node = 0; node < Nodes; node++)
            _ = Directory.CreateDirectory(PlaceOf(node));
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(_folder, (UnixFileMode)0b111_101_101);
        await NodeProcess.ConfigureAsync(_folder);
        DeviceOpenOptions creating = DeviceOpenOptions.ForWriting with { CreateSizeBytes = ImageBytes };
        await using RawBlockDevice meta = NodeProcess.Open(_folder, "meta", creating);
        await using RawBlockDevice data = NodeProcess.Open(_folder, "data", creating);
        ushort[] ports = LoopbackPorts.Reserve(Nodes);
        QuorumSlot[] slots = [.. ports.Select((port, nr) => new QuorumSlot(nr, Loopback, port))];
        _ = await TestNode.FormatAsync(meta, data, slots, new Prng(1));
    }
}
