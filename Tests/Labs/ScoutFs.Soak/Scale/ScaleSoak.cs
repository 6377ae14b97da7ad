using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Threading;
using ScoutFs.Testing.Scale;
using ScoutFs.Testing.Simulation;
using ScoutFs.Testing.Synthetic;
using ScoutFs.Volume.Offline.Check;
using static System.FormattableString;

namespace ScoutFs.Soak.Scale;

/// <summary>Produces the figures of docs/reference/sizing.md, and compares their growth with its bounds.</summary>
internal sealed class ScaleSoak
{
    public const string Verb = "scale";

    private const string Tiering = "DOTNET_TieredCompilation";
    private const int Operations = 200;

    // The default of memory_mib, less the 448 MiB that the daemon sets aside for all but the engine's caches.
    private const long MemoryBoundBytes = (1024 - 448) << 20;

    // The design targets from 10^6 to 10^12 files. The first is also a bound. An operation with two btree searches
    // cannot meet the second, because the tree gains two levels.
    private const double CachedTimeRatio = 1.5;
    private const int TargetExtraReads = 2;

    private readonly List<string> _violations = [];
    private readonly List<string> _misses = [];

    /// <summary>Runs one part, or all.</summary>
    /// <returns>The exit status.</returns>
    public static int Run(string? part)
    {
        // With tiered compilation, whichever size came first would run slower code.
        if (Environment.GetEnvironmentVariable(Tiering) != "0")
        {
            var start = new ProcessStartInfo(Environment.ProcessPath!, part is null ? [Verb] : [Verb, part]);
            start.Environment[Tiering] = "0";
            using var child = Process.Start(start)!;
            child.WaitForExit();
            return child.ExitCode;
        }

        var soak = new ScaleSoak();
        if (part is null or "cached")
            soak.MeasureCached();
        if (part is null or "files")
            soak.MeasureFiles();
        if (part is null or "space")
            SpacePerFile.Measure();
        if (part is null or "check")
            soak.MeasureCheck();
        if (part is null or "mounts")
            soak.MeasureMounts();
        foreach (string miss in soak._misses)
            Console.WriteLine("TARGET MISSED: " + miss);
        foreach (string violation in soak._violations)
            Console.Error.WriteLine("FAILED: " + violation);
        return soak._violations.Count == 0 ? 0 : 1;
    }

    internal static void Print(FormattableString line) => Console.WriteLine(Invariant(line));

    private static ScaleWorld WorldOf(ulong files) =>
        new(new SyntheticShape(files) { SpareMetaBlocks = 4_000_000, SpareDataBlocks = 100_000_000 }, voters: 3);

    // Not inlined, so that the nodes are garbage when it returns.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static (IReadOnlyList<ScaleFigure> Figures, SyntheticVolume Volume, long Bytes) RunFiles(
        ulong files, int operations)
    {
        var world = WorldOf(files);
        var run = new FileCountRun(world, operations);
        var figures = world.Scheduler.Run(run.RunAsync);
        long bytes = GC.GetTotalMemory(forceFullCollection: true) + run.PeakCacheBytes;
        return (figures, world.Volume, bytes);
    }

    // Not inlined, so that its volumes are garbage when it returns.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private void MeasureCached()
    {
        var results = CachedTimes.Measure([WorldOf(1_000_000), WorldOf(1_000_000_000), WorldOf(1_000_000_000_000)]);
        Print($"{"cached, CPU µs",-42}{"10^6",12}{"10^9",12}{"10^12",12}{"ratios to 10^6",16}");
        foreach (var (name, times, ratios) in results)
        {
            Print($"{name,-42}{times[0],12:f2}{times[1],12:f2}{times[2],12:f2}{ratios[1],8:f2}{ratios[2],8:f2}");
            if (ratios.Max() > CachedTimeRatio)
                _violations.Add(Invariant($"{name}, cached: {ratios.Max():f2} times the CPU time at 10^6 files"));
        }
    }

    private void MeasureFiles()
    {
        _ = RunFiles(1_000_000, 8);
        var smallest = MeasureFiles(0, null);
        _ = MeasureFiles(1, smallest);
        _ = MeasureFiles(2, smallest);
    }

    // Not inlined, so that one size's volume is garbage when the next is measured.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private IReadOnlyList<ScaleFigure> MeasureFiles(int steps, IReadOnlyList<ScaleFigure>? smallest)
    {
        int exponent = 6 + (3 * steps);
        var (figures, volume, bytes) = RunFiles((ulong)Math.Pow(10, exponent), Operations);

        // What remains without the nodes is the device's overlay.
        bytes -= GC.GetTotalMemory(forceFullCollection: true);
        string title = Invariant($"10^{exponent} files");
        Report(title, figures, smallest ?? figures);
        if (steps == 2)
            FindMissedReads(title, figures, smallest!);
        Print($"fs_root has {volume.Super.FsRoot.Height} levels; the engine uses {bytes >> 20} MiB");
        if (bytes > MemoryBoundBytes)
            _violations.Add($"{title}: the engine needs more memory than the default memory_mib leaves it");
        if (steps == 0)
            Check(title + ", after these changes", volume);
        return figures;
    }

    private void MeasureMounts()
    {
        var warmUp = new MountCountRun(4);
        _ = warmUp.World.Scheduler.Run(warmUp.RunAsync);
        IReadOnlyList<ScaleFigure>? smallest = null;
        foreach (int mounts in (int[])[1, 10, 100, 500])
        {
            GC.Collect();
            GC.WaitForPendingFinalizers();
            var run = new MountCountRun(mounts);
            var figures = run.World.Scheduler.Run(run.RunAsync);

            // One mount has no failover, and talks only to itself, so growth counts from ten.
            smallest = mounts <= 10 ? figures : smallest;
            Report(Invariant($"{mounts} mounts"), figures, smallest!);
            Print($"MiB set aside: {run.ReservedMetaBytes >> 20} of metadata, {run.HeldDataBytes >> 20} of data");
        }

        Print($"the leader needs {LockMemory.BytesPerLock(500, 1000)} bytes for each lock that one mount holds");
    }

    private void MeasureCheck()
    {
        Check("warm-up", new SyntheticVolume(new SyntheticShape(1000)));
        Check("10^6 files", new SyntheticVolume(new SyntheticShape(1_000_000)));
        Check("10^7 files", new SyntheticVolume(new SyntheticShape(10_000_000)));
    }

    private void Check(string title, SyntheticVolume volume)
    {
        var meta = new MeteredDevice(volume.Meta);
        var heap = new HeapSampler();
        var before = Environment.CpuUsage.TotalTime;
        var report = new SimScheduler().Run(async () =>
            await VolumeChecker.CheckAsync(meta, volume.Data, new CheckOptions(), heap, CancellationToken.None));
        double seconds = (Environment.CpuUsage.TotalTime - before).TotalSeconds - (meta.Spent.CpuMicroseconds / 1e6);
        long items = report.Statistics["items"];
        Print($"check of {title}: {items} items, {seconds:f1} s of CPU, {heap.PeakBytes >> 10} KiB of heap");
        _violations.AddRange(report.Findings.Select(finding => $"{title}: {finding}"));
    }

    private void Report(string title, IReadOnlyList<ScaleFigure> figures, IReadOnlyList<ScaleFigure> smallest)
    {
        Print($"\n{title,-42}{"blocks read",12}{"median",8}{"KiB written",12}{"CPU µs",12}{"simulated ms",14}");
        foreach (var (figure, first) in figures.Zip(smallest))
        {
            var (reads, writes, cpu, _, milliseconds) = figure.Cost;
            string name = figure.Operation;
            double? median = figure.MedianReads;
            Print($"{name,-42}{reads,12:f2}{median,8:f0}{writes * 64,12:f1}{cpu,12:f2}{milliseconds,14:f2}");
            _violations.AddRange(figure.Violations(first).Select(text => $"{title}: {text}"));
            if (figure.ExcessReads > 0)
            {
                var linear = figure with { ExcessReads = 0 };
                _misses.AddRange(linear.Violations(first).Select(text => $"{title}: {text} for linear growth"));
            }
        }
    }

    private void FindMissedReads(string title, IReadOnlyList<ScaleFigure> figures, IReadOnlyList<ScaleFigure> smallest)
    {
        foreach (var (figure, first) in figures.Zip(smallest))
        {
            if (figure.MedianReads - first.MedianReads is double more and > TargetExtraReads)
                _misses.Add(Invariant($"{title}: {figure.Operation}: {more:f0} more reads, not {TargetExtraReads}"));
        }
    }

    // Samples the live heap whenever the check enters another phase.
    private sealed class HeapSampler : IProgress<CheckProgress>
    {
        private readonly long _before = GC.GetTotalMemory(forceFullCollection: true);
        private string _phase = "";

        public long PeakBytes { get; private set; }

        public void Report(CheckProgress value)
        {
            if (value.Phase != _phase)
                PeakBytes = Math.Max(PeakBytes, GC.GetTotalMemory(forceFullCollection: true) - _before);
            _phase = value.Phase;
        }
    }
}
