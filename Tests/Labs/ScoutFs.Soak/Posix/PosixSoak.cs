using System;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Devices;
using ScoutFs.Soak.Mounted;

namespace ScoutFs.Soak.Posix;

/// <summary>Sets up three mounts of one volume and an ext4 filesystem, and runs <see cref="RandomCalls"/> on both.
/// </summary>
internal sealed class PosixSoak
{
    private const long ReferenceBytes = 4L << 30;
    private const int HangMs = 120_000;
    private const int ProgressCalls = 50_000;

    private readonly PosixSoakOptions _options;
    private readonly Programs _programs = new();
    private readonly string _place;
    private readonly string _reference;
    private readonly SoakVolume[] _nodes;
    private bool _isReferenceMounted;
    private volatile bool _isStopped;

    private PosixSoak(PosixSoakOptions options)
    {
        _options = options;
        _place = Path.Combine(options.Directory, $"scoutfs-posix-{Environment.ProcessId}");
        _reference = Path.Combine(_place, "ext4");
        _nodes = [.. Enumerable.Range(0, Side.Nodes).Select(node =>
            new SoakVolume(_place, $"node{node}", options.Program)
            {
                Options = $"cluster,quorum_slot_nr={node}{options.MountOptions}",
            })];
    }

    /// <summary>Runs the test, and returns the exit code.</summary>
    public static int Run(PosixSoakOptions options)
    {
        try
        {
            new PosixSoak(options).Run();
            return 0;
        }
        catch (Exception failure) when (failure is SoakFailure or ProgramFailure or IOException)
        {
            Console.Error.WriteLine(failure.Message);
            return 1;
        }
    }

    private void Run()
    {
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
        _ = Directory.CreateDirectory(_reference);
        bool isUnmounted = false;
        try
        {
            Mount();
            if (_options.IsCrosswise)
                Race();
            else
                Compare();
            OnAllNodes(static node => node.Unmount());
            isUnmounted = true;
            _nodes[0].Check();
            Console.WriteLine("No difference; the volume is consistent.");
        }
        finally
        {
            if (!isUnmounted)
                OnAllNodes(static node => node.Abandon());
            if (_isReferenceMounted)
                _ = _programs.Run("umount", "-l", _reference);
            Directory.Delete(_place, recursive: true);
        }
    }

    private void Stop(PosixSignalContext signal) => _isStopped = signal.Cancel = true;

    private void Mount()
    {
        string image = _reference + ".img";
        BlockDevices.CreateImage(image, ReferenceBytes);
        _ = _programs.Run("mkfs.ext4", "-q", "-b", "4096", "-I", "256", "-O", "^has_journal", image);
        _ = _programs.Run("mount", "-o", "loop,nobarrier", image, _reference);
        _isReferenceMounted = true;
        foreach (var node in _nodes)
            _ = Directory.CreateDirectory(node.MountPoint);
        _nodes[0].Create([.. FindFreePorts().Select(static (port, slot) => $"{slot},127.0.0.1,{port}")]);
        OnAllNodes(static node => node.Mount());
    }

    private void Compare()
    {
        const string top = "top";
        _ = Directory.CreateDirectory(Path.Combine(_reference, top));
        _ = Directory.CreateDirectory(Path.Combine(_nodes[0].MountPoint, top));
        using var expected = new Side([.. _nodes.Select(_ => Path.Combine(_reference, top))]);
        using var actual = new Side([.. _nodes.Select(node => Path.Combine(node.MountPoint, top))]);
        var comparison = new Comparison(expected, actual);
        bool isOlderKernel = Environment.OSVersion.Version < new Version(6, 6)
            || _options.MountOptions.Contains("max_fuse_minor=38", StringComparison.Ordinal)
            || _options.MountOptions.Contains("max_fuse_minor=37", StringComparison.Ordinal);
        var calls = new RandomCalls(comparison, _options.Seed, mapsAppendFiles: !isOlderKernel);
        using var watchdog = new Timer(OnHang);
        Console.WriteLine($"Seed {_options.Seed}");
        var clock = Stopwatch.StartNew();
        long reported = 0;
        try
        {
            while (comparison.CallCount < _options.CallCount && clock.Elapsed < _options.Limit && !_isStopped)
            {
                _ = watchdog.Change(HangMs, Timeout.Infinite);
                calls.MakeNext();
                if (comparison.CallCount - reported >= ProgressCalls)
                    Console.WriteLine($"{reported = comparison.CallCount} calls in {clock.Elapsed.TotalSeconds:F0} s");
            }
        }
        catch (SoakFailure difference)
        {
            string program = _options.Program is { } path ? $" --program {path}" : "";
            string mountOptions = _options.MountOptions is [_, .. var list] ? $" --options {list}" : "";
            throw new SoakFailure($"{difference.Message}\nTo reproduce: "
                + $"soak posix --seed {_options.Seed} --calls {comparison.CallCount}{program}{mountOptions}");
        }

        Console.WriteLine($"{comparison.CallCount} calls in {clock.Elapsed.TotalSeconds:F0} s; succeeded/made:");
        Console.WriteLine(comparison.Summarize());
        if (_isStopped)
            throw new SoakFailure("Stopped by a signal.");
    }

    private void Race()
    {
        var calls = new CrosswiseCalls([.. _nodes.Select(static node => node.MountPoint)], _options.Seed);
        using var watchdog = new Timer(OnHang);
        calls.Prepare();
        var clock = Stopwatch.StartNew();
        while (calls.StepCount < _options.CallCount && clock.Elapsed < _options.Limit && !_isStopped)
        {
            _ = watchdog.Change(HangMs, Timeout.Infinite);
            calls.RunBurst();
        }

        Console.WriteLine(
            $"{calls.StepCount} steps in {clock.Elapsed.TotalSeconds:F0} s; the slowest took {calls.LongestMs} ms.");
        if (_isStopped)
            throw new SoakFailure("Stopped by a signal.");
    }

    // Killing the daemons ends a call that hangs, with an error that ext4 does not return.
    private void OnHang(object? state)
    {
        Console.Error.WriteLine($"A call has not returned within {HangMs / 1000} s; killing the nodes.");
        OnAllNodes(static node => node.Abandon());
    }

    // A mount waits for a majority, and the last unmounts wait for each other.
    private void OnAllNodes(Action<SoakVolume> action)
    {
        try
        {
            Parallel.ForEach(_nodes, action);
        }
        catch (AggregateException failure)
        {
            throw new SoakFailure(failure.Message);
        }
    }

    /// <summary>Finds a loopback port for each of three nodes.</summary>
    public static int[] FindFreePorts()
    {
        TcpListener[] listeners =
            [.. Enumerable.Range(0, Side.Nodes).Select(static _ => new TcpListener(IPAddress.Loopback, 0))];
        Array.ForEach(listeners, static listener => listener.Start());
        int[] ports = [.. listeners.Select(static listener => ((IPEndPoint)listener.LocalEndpoint).Port)];
        Array.ForEach(listeners, static listener => listener.Dispose());
        return ports;
    }
}
