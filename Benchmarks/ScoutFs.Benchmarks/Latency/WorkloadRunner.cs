using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Benchmarks.Latency;

/// <summary>Runs the selected lines on a filesystem, and prints "figure value unit" for each result.</summary>
/// <remarks>Benchmarks/compare/run passes the settings in the environment; see Benchmarks/compare/latency.</remarks>
/// <param name="nodes">The mounts of the filesystem. A single one plays all nodes.</param>
/// <param name="mountLock">The mount-wide lock of the first, if it runs in this process.</param>
internal sealed class WorkloadRunner(IReadOnlyList<IMeasuredFiles> nodes, Lock? mountLock)
{
    private const string WarmUp = "warm-up";
    private const string Measured = "measured";
    private const double MiB = 1 << 20;

    private static readonly TimeSpan Unlimited = TimeSpan.FromDays(1);

    private readonly string[] _selected = Setting("FIGURES").Split(' ');
    private readonly long _bytes = (long)(Number("MIB") * MiB);
    private readonly int _smallFiles = Math.Max((int)Number("FILES") / 10, 1);
    private readonly TimeSpan _limit = TimeSpan.FromSeconds(Number("LIMIT"));
    private readonly DelayedDisks _disks = new(Setting("CONTROL"));

    /// <summary>Creates the files that the lines read. The caller then mounts again, to empty all caches.</summary>
    public async Task PrepareAsync()
    {
        foreach (string pass in (string[])[WarmUp, Measured])
        {
            nodes[0].CreateDirectory(pass);
            foreach (var workload in WorkloadsOf(pass))
            {
                nodes[0].CreateDirectory($"{pass}/{workload.Name}");
                if (workload.Input is { } input)
                    _ = await RunAsync(pass, input, Unlimited);
            }
        }

        SyncAll();
    }

    /// <summary>Measures the lines with latency, after a shorter pass on other files.</summary>
    /// <returns>The files whose extents the caller must count, and their total size.</returns>
    public async Task<(string[] Paths, double GiB)> MeasureAsync()
    {
        _disks.SetSpeed((int)Number("LATENCY"), (int)Number("BANDWIDTH"));
        foreach (var workload in WorkloadsOf(WarmUp))
            _ = await RunAsync(WarmUp, workload, _limit / 3);
        SyncAll();
        foreach (var workload in WorkloadsOf(Measured))
            await MeasureAsync(workload);

        long extentBytes = Math.Min(_bytes, 1 << 30);
        var extents = Workload.Extents(extentBytes);
        string[] paths = [];
        if (_selected.Contains(extents.Name))
        {
            nodes[0].CreateDirectory($"{Measured}/{extents.Name}");
            _ = await RunAsync(Measured, extents, Unlimited);
            paths = [.. Enumerable.Range(0, extents.Threads).Select(thread => PathOf(Measured, extents, thread))];
        }

        _disks.SetSpeed(0, 0);
        return (paths, paths.Length * extentBytes / MiB / 1024);
    }

    private static string Setting(string name) => Environment.GetEnvironmentVariable(name)
        ?? throw new InvalidOperationException($"{name} is not set. Use Benchmarks/compare/run --latency.");

    private static double Number(string name) => double.Parse(Setting(name), CultureInfo.InvariantCulture);

    private static string PathOf(string pass, Workload workload, int thread) =>
        FormattableString.Invariant($"{pass}/{workload.Name}/{thread}");

    // Of this process and the daemons, but not of the disks or the kernel's own threads.
    private static TimeSpan CpuTime()
    {
        var total = Environment.CpuUsage.TotalTime;
        string daemons = Environment.GetEnvironmentVariable("FSPIDS") ?? "";
        foreach (string id in daemons.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            using var daemon = Process.GetProcessById(int.Parse(id, CultureInfo.InvariantCulture));
            total += daemon.TotalProcessorTime;
        }

        return total;
    }

    private void SyncAll()
    {
        foreach (var node in nodes)
            node.Sync();
    }

    private Workload[] WorkloadsOf(string pass)
    {
        int divisor = pass == WarmUp ? 8 : 1;
        var all = Workload.Timed(Math.Max(_bytes / divisor, 8 << 20), Math.Max(_smallFiles / divisor, 1));
        return Array.FindAll(all, workload => _selected.Contains(workload.Name));
    }

    private async Task MeasureAsync(Workload workload)
    {
        if (workload.IsStream)
            nodes[0].PrepareCache(_bytes);
        long[] before = _disks.CountRequests();
        var sampler = mountLock is null ? null : new LockSampler(mountLock);
        var cpu = CpuTime();
        var result = await RunAsync(Measured, workload, _limit);
        double? held = sampler?.Stop();

        // Deferred writes count as requests of this line, and must not slow the next one.
        SyncAll();
        cpu = CpuTime() - cpu;
        long[] after = _disks.CountRequests();

        string name = workload.Name;
        double amount = result.Amount;
        result.Print();
        if (workload.IsStream)
            Figures.Print($"{name}.cpu {cpu.TotalMilliseconds * 1024 / amount:f3} ms");
        else
            Figures.Print($"{name}.cpu {cpu.TotalMicroseconds / amount:f3} us");
        for (int kind = 0; kind < before.Length; kind++)
            Figures.Print($"{name}.{DelayedDisks.RequestKinds[kind]} {(after[kind] - before[kind]) / amount:f4} each");
        if (held is not null)
            Figures.Print($"{name}.lock {held * 100:f3} %");
        if (held is not null && workload.IsStream)
            Figures.Print($"{name}.lock_gib {held * result.Seconds * 1e3 / (amount / 1024):f3} ms");
        if (sampler is not null && held is null)
            Figures.Print($"# note: the lock was not sampled in {name}, which needs a real-time thread");
    }

    private async Task<LineResult> RunAsync(string pass, Workload workload, TimeSpan limit)
    {
        Worker[] workers =
        [
            .. Enumerable.Range(0, workload.Threads).Select(
                thread => new Worker(nodes[workload.IsDistributed ? thread % nodes.Count : 0], workload.Bytes)),
        ];
        using var companion = workload.Companion == Companion.Loop
            ? new Worker(nodes[0], Worker.SmallBytes)
            : new Worker(nodes[1 % nodes.Count], Worker.StreamBytes);
        long start = Stopwatch.GetTimestamp();
        var accompanying = companion.Start(Unlimited, workload.Companion switch
        {
            Companion.Loop => one => one.CreateFiles($"{pass}/{workload.Name}-", long.MaxValue, syncs: true),
            Companion.Reader => one => one.Follow(PathOf(pass, workload, 0)),
            Companion.Stat => one => one.Watch(PathOf(pass, workload, 0)),
            Companion.Opener => one => one.KeepOpen(PathOf(pass, workload, 0)),
            _ => static one => one.Stop(),
        });
        await Task.WhenAll(workers.Select(
            (worker, thread) => worker.Start(limit, one => workload.Run(one, PathOf(pass, workload, thread)))));
        long end = Stopwatch.GetTimestamp();
        companion.Stop();
        await accompanying;
        Array.ForEach(workers, static worker => worker.Dispose());
        return new LineResult(workload, workers, companion, start, end);
    }
}
