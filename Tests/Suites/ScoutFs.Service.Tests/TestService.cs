using System;
using System.IO;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging.Abstractions;
using ScoutFs.AdminApi;
using ScoutFs.Cluster.Runtime.Liveness;
using ScoutFs.Service.Admin;
using ScoutFs.Service.Configuration;
using ScoutFs.Service.FrontEnds;
using ScoutFs.Service.Lifecycle;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Mounting;

namespace ScoutFs.Service.Tests;

/// <summary>A node with a volume in memory, a mount point in memory and a real socket.</summary>
internal sealed class TestService : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly CancellationTokenSource _force = new();
    private readonly CancellationTokenSource _hostShutdown = new();
    private readonly DirectoryInfo _directory;
    private readonly LocalMountRegistry _records;

    private TestService(
        DirectoryInfo directory,
        IBlockDevice meta,
        IBlockDevice data,
        TimeSpan timeout,
        TimeProvider time,
        string? mountPoint)
    {
        _directory = directory;
        _records = new LocalMountRegistry(Path.Combine(directory.FullName, "mounts"), "a boot");
        Meta = meta;
        Data = data;
        Plan = new MountConfiguration
        {
            Name = "test",
            Meta = "meta",
            Data = "data",
            MountPoint = mountPoint ?? "/mnt/test",
            Options = NodeOptionTable.Parse(["noatime,lock_idle_count=500"]),
            SocketPath = mountPoint is null
                ? Path.Combine(directory.FullName, "test.sock")
                : NodeSockets.PathOf(NodeSockets.NameOf(mountPoint)),
            UnmountTimeout = timeout,
        };
        Node = new VolumeNode(Plan, _records, time, NullLogger.Instance);
        Client = NodeAdminClient.Connect(Plan.SocketPath);
    }

    public IBlockDevice Meta { get; }

    public IBlockDevice Data { get; }

    public MountConfiguration Plan { get; }

    public VolumeNode Node { get; }

    public LocalMountRegistry Records => _records;

    public TestFrontEnd FrontEnd { get; } = new();

    public NodeAdminClient Client { get; }

    /// <summary>What the program would end with.</summary>
    public Task<int> ExitCode { get; private set; } = Task.FromResult(-1);

    private AdminServer? Host { get; set; }

    /// <summary>Makes a volume and listens; nothing is mounted yet.</summary>
    /// <param name="timeout">How long users may take to end.</param>
    /// <param name="time">Clock of the node; null: the real one.</param>
    /// <param name="volume">Devices of a volume that exists; null: a new one.</param>
    /// <param name="adminTime">Clock of the admin server; null: the real one.</param>
    /// <param name="mountPoint">A directory by which other programs find the node; null: they do not.</param>
    public static async Task<TestService> ListenAsync(
        TimeSpan? timeout = null,
        TimeProvider? time = null,
        (IBlockDevice Meta, IBlockDevice Data)? volume = null,
        TimeProvider? adminTime = null,
        string? mountPoint = null)
    {
        var (meta, data) = volume ?? await TestNode.FormatAsync();
        var service = new TestService(
            Directory.CreateTempSubdirectory("scoutfs-"),
            meta,
            data,
            timeout ?? TimeSpan.FromMinutes(1),
            time ?? TimeProvider.System,
            mountPoint);
        service.Host = await AdminServer.StartAsync(
            service.Plan,
            service.Node,
            adminTime ?? TimeProvider.System,
            NullLoggerProvider.Instance,
            CancellationToken.None);
        return service;
    }

    /// <summary>Makes a volume, listens and mounts.</summary>
    public static async Task<TestService> StartAsync(TimeSpan? timeout = null)
    {
        var service = await ListenAsync(timeout);
        await service.MountAsync();
        return service;
    }

    public Task MountAsync() => MountAsync(Data);

    /// <summary>Mounts with another data device in front of the volume's own.</summary>
    public Task MountAsync(IBlockDevice data) => MountAsync(data, fs =>
    {
        FrontEnd.Fs = fs;
        return Task.FromResult<IFrontEnd>(FrontEnd);
    });

    /// <summary>Mounts with another front end than <see cref="FrontEnd"/>.</summary>
    public async Task MountAsync(IBlockDevice data, Func<FileSystem, Task<IFrontEnd>> startFrontEnd)
    {
        await Node.StartAsync(Meta, data, startFrontEnd, CancellationToken.None);
        ExitCode = Node.ServeAsync(_stop.Token, _force.Token, _hostShutdown.Token);
    }

    /// <summary>Sends the program a signal.</summary>
    public void Signal()
    {
        var source = _stop.IsCancellationRequested ? _force : _stop;
        source.Cancel();
    }

    /// <summary>Does what the service does when Windows shuts down.</summary>
    public void ShutDownHost()
    {
        _hostShutdown.Cancel();
        _stop.Cancel();
    }

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        if (Host is not null)
            await Host.DisposeAsync();

        // Disposing of the node would wake its serving loop, and run concurrently with the unmount.
        await _force.CancelAsync();
        _ = await ExitCode;
        await Node.DisposeAsync();
        await Meta.DisposeAsync();
        await Data.DisposeAsync();
        _stop.Dispose();
        _force.Dispose();
        _hostShutdown.Dispose();
        _directory.Delete(recursive: true);
    }
}
