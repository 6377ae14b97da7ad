using System;
using System.Diagnostics;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Benchmarks.Latency;

/// <summary>Runs the selected lines on a filesystem, and prints "figure value unit" for each result.</summary>
/// <remarks>Benchmarks/compare/run passes the settings in the environment; see Benchmarks/compare/latency.</remarks>
/// <param name="files">The filesystem.</param>
/// <param name="mountLock">Its mount-wide lock, if it runs in this process.</param>
internal sealed class WorkloadRunner(IMeasuredFiles files, Lock? mountLock)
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
            files.CreateDirectory(pass);
            foreach (var workload in WorkloadsOf(pass))
            {
                files.CreateDirectory($"{pass}/{workload.Name}");
                if (workload.Input is { } input)
                    _ = await RunAsync(pass, input, Unlimited);
            }
        }

        files.Sync();
    }

    /// <summary>Measures the lines with latency, after a shorter pass on other files.</summary>
    /// <returns>The files whose extents the caller must count, and their total size.</returns>
    public async Task<(string[] Paths, double GiB)> MeasureAsync()
    {
        _disks.SetLatency((int)Number("LATENCY"));
        foreach (var workload in WorkloadsOf(WarmUp))
            _ = await RunAsync(WarmUp, workload, _limit / 3);
        files.Sync();
        foreach (var workload in WorkloadsOf(Measured))
            await MeasureAsync(workload);

        var extents = Workload.Extents(_bytes);
        string[] paths = [];
        if (_selected.Contains(extents.Name))
        {
            files.CreateDirectory($"{Measured}/{extents.Name}");
            _ = await RunAsync(Measured, extents, Unlimited);
            paths = [.. Enumerable.Range(0, extents.Threads).Select(thread => PathOf(Measured, extents, thread))];
        }

        _disks.SetLatency(0);
        return (paths, paths.Length * _bytes / MiB / 1024);
    }

    private static string Setting(string name) => Environment.GetEnvironmentVariable(name)
        ?? throw new InvalidOperationException($"{name} is not set. Use Benchmarks/compare/run --latency.");

    private static double Number(string name) => double.Parse(Setting(name), CultureInfo.InvariantCulture);

    private static string PathOf(string pass, Workload workload, int thread) =>
        FormattableString.Invariant($"{pass}/{workload.Name}/{thread}");

    private Workload[] WorkloadsOf(string pass)
    {
        int divisor = pass == WarmUp ? 8 : 1;
        var all = Workload.Timed(Math.Max(_bytes / divisor, 8 << 20), Math.Max(_smallFiles / divisor, 1));
        return Array.FindAll(all, workload => _selected.Contains(workload.Name));
    }

    private async Task MeasureAsync(Workload workload)
    {
        if (workload.IsStream)
            files.PrepareCache(workload.Input is null ? _bytes : _bytes / 2);
        long[] before = _disks.CountRequests();
        var sampler = mountLock is null ? null : new LockSampler(mountLock);
        var (durations, seconds, loopRate) = await RunAsync(Measured, workload, _limit);
        double? held = sampler?.Stop();

        // Deferred writes count as requests of this line, and must not slow the next one.
        files.Sync();
        long[] after = _disks.CountRequests();

        string name = workload.Name;
        double amount = durations.Length * (workload.IsStream ? workload.Bytes / MiB : 1);
        long p99 = durations.Order().ElementAt((int)Math.Ceiling(durations.Length * 0.99) - 1);
        Figures.Print($"{name} {amount / seconds:f3} {(workload.IsStream ? "MiB" : "files")}/s");
        Figures.Print($"{name}.p99 {p99 * 1e3 / Stopwatch.Frequency:f4} ms");
        for (int kind = 0; kind < before.Length; kind++)
            Figures.Print($"{name}.{DelayedDisks.RequestKinds[kind]} {(after[kind] - before[kind]) / amount:f4} each");
        if (workload.HasFsyncLoop)
            Figures.Print($"{name}.loop {loopRate:f3} files/s");
        if (held is not null)
            Figures.Print($"{name}.lock {held * 100:f3} %");
        if (held is not null && workload.IsStream)
            Figures.Print($"{name}.lock_gib {held * seconds * 1e3 / (amount / 1024):f3} ms");
        if (sampler is not null && held is null)
            Figures.Print($"# note: the lock was not sampled in {name}, which needs a real-time thread");
    }

    private async Task<(long[] Durations, double Seconds, double LoopRate)> RunAsync(
        string pass, Workload workload, TimeSpan limit)
    {
        Worker[] workers = [.. Enumerable.Range(0, workload.Threads).Select(_ => new Worker(files, workload.Bytes))];
        using var loop = new Worker(files, Worker.SmallBytes);
        var watch = Stopwatch.StartNew();
        var looping = workload.HasFsyncLoop
            ? loop.Start(Unlimited, one => one.CreateFiles($"{pass}/{workload.Name}-", long.MaxValue, syncs: true))
            : Task.CompletedTask;
        await Task.WhenAll(workers.Select(
            (worker, thread) => worker.Start(limit, one => workload.Run(one, PathOf(pass, workload, thread)))));
        double seconds = watch.Elapsed.TotalSeconds;
        loop.Stop();
        await looping;
        double loopRate = loop.Durations.Count / watch.Elapsed.TotalSeconds;
        Array.ForEach(workers, static worker => worker.Dispose());
        return ([.. workers.SelectMany(static worker => worker.Durations)], seconds, loopRate);
    }
}
