using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging.Abstractions;
using ScoutFs.Devices;
using ScoutFs.Driver.WinFsp.Mounting;
using ScoutFs.Driver.WinFsp.Settings;
using ScoutFs.Testing.Nodes;
using ScoutFs.Testing.Windows.Drives;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;
using ScoutFs.WinFsp.Host;
using ScoutFs.WinFsp.Host.Calls;

namespace ScoutFs.Benchmarks.Latency;

/// <summary>The measuring half of <c>Benchmarks/compare/run --latency</c>: runs the same workloads on a mounted
/// filesystem, or on the Windows front end in this process.</summary>
internal static class LatencyRates
{
    /// <summary>The command-line verb that selects this benchmark.</summary>
    public const string Verb = "latency";

    private const int ClusterNodes = 3;

    private static readonly CancellationToken None = CancellationToken.None;

    /// <summary>Runs <c>latency prepare|measure DIR...</c> or <c>latency windows|windows-cluster META DATA</c>,
    /// which formats the devices.</summary>
    public static async Task<int> RunAsync(string[] args)
    {
        try
        {
            return await DispatchAsync(args);
        }
        catch (Exception exception) when (exception is IOException or InvalidDataException)
        {
            // The report quotes the last line of the log.
            await Console.Error.WriteLineAsync($"{exception}\n{exception.Message}");
            return 1;
        }
    }

    private static async Task<int> DispatchAsync(string[] args)
    {
        switch (args)
        {
            case ["prepare", string directory]:
                await new WorkloadRunner([new LinuxFiles(directory)], null).PrepareAsync();
                return 0;
            case ["measure", _, ..]:
                IMeasuredFiles[] nodes = [.. args.Skip(1).Select(static mount => new LinuxFiles(mount))];
                _ = await new WorkloadRunner(nodes, null).MeasureAsync();
                return 0;
            case ["windows" or "windows-cluster", string meta, string data]:
                await RunOnWindowsAsync(meta, data, isCluster: args[0] != "windows");
                return 0;
            default:
                await Console.Error.WriteLineAsync("This verb is a part of Benchmarks/compare/run --latency.");
                return 2;
        }
    }

    private static async Task RunOnWindowsAsync(string metaPath, string dataPath, bool isCluster)
    {
        await using var meta = Open(metaPath);
        await using var data = Open(dataPath);
        var volume = await ClusterInProcess.FormatAsync(meta, data);
        SimulatedHost.Install(waitLimit: TimeSpan.FromMinutes(5));
        await WithMountAsync(static (runner, _, _) => runner.PrepareAsync());
        await WithMountAsync(MeasureAsync);

        async Task WithMountAsync(Func<WorkloadRunner, WinFspMount, FileSystem, Task> work)
        {
            // The defaults of the daemon.
            var options = new MountOptions { FileCacheBytes = 96 << 20, KeepsReadData = isCluster };
            if (isCluster)
            {
                await using var cluster = await ClusterInProcess.MountAsync(volume, ClusterNodes, mount: options);
                await WithDrivesAsync([.. cluster.Nodes.Reverse().Select(static one => one.Mount)], work);
                return;
            }

            var node = await TestNode.StartAsync(meta, data, options: options);
            await WithDrivesAsync([node.Mount], work);
            await node.UnmountAsync();
        }
    }

    // Windows opens all disks write-through.
    private static RawBlockDevice Open(string path)
    {
        var opened = BlockDevices.Open(path, DeviceOpenOptions.ForWriting with { HasOtherWriters = true });
        return opened.Device ?? throw new IOException(opened.Message);
    }

    private static async Task WithDrivesAsync(Mount[] mounts, Func<WorkloadRunner, WinFspMount, FileSystem, Task> work)
    {
        var fs = mounts[0].FileSystem;
        _ = await fs.SetAttributesAsync(FormatConstants.RootIno, new AttributeChanges { Permissions = 0x1ff }, None);
        List<WinFspMount> drives = [];
        List<IMeasuredFiles> nodes = [];
        try
        {
            foreach (var (mount, letter) in mounts.Zip(["X:", "Y:", "Z:"]))
            {
                var options = new WinFspOptions { MountPoint = letter, IsShared = mounts.Length > 1 };
                drives.Add(await SimulatedDrive.MountAsync(mount.FileSystem, options, NullLogger.Instance));
                nodes.Add(new WindowsFiles(new NtCalls(drives[^1].Host) { Caller = SimulatedDrive.System }, letter));
            }

            // The workloads block, which a continuation of the engine must not do.
            await Task.Run(() => work(new WorkloadRunner(nodes, mounts[0].Gate), drives[0], fs));
        }
        finally
        {
            foreach (var drive in drives)
                await drive.DisposeAsync();
        }
    }

    private static async Task MeasureAsync(WorkloadRunner runner, WinFspMount drive, FileSystem fs)
    {
        var (paths, gib) = await runner.MeasureAsync();
        List<DataExtent> extents = [];
        long count = 0;
        foreach (string path in paths)
        {
            var (error, ino) = await drive.FindAsync(path, None);
            if (error == FsError.None)
                (error, _) = await fs.ListExtentsAsync(ino, 0, ulong.MaxValue, extents, int.MaxValue, None);
            if (error != FsError.None)
                throw new IOException($"Cannot list the extents of {path}: {error}");
            count += extents.Count;
        }

        if (paths.Length > 0)
            Figures.Print($"extents {count / gib:f3} each");
    }
}
