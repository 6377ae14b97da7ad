using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;

namespace ScoutFs.Benchmarks.Latency;

/// <summary>The operations of one line, and the figures that follow from them.</summary>
/// <param name="Workload">The line.</param>
/// <param name="Workers">Its workers, which have ended.</param>
/// <param name="Companion">The additional thread, which has ended.</param>
/// <param name="Start">The timestamp at which they began.</param>
/// <param name="End">The timestamp at which the last worker ended.</param>
internal sealed record LineResult(Workload Workload, Worker[] Workers, Worker Companion, long Start, long End)
{
    /// <summary>The duration of the line.</summary>
    public double Seconds => Stopwatch.GetElapsedTime(Start, End).TotalSeconds;

    /// <summary>The files or MiB of all workers.</summary>
    public double Amount =>
        Workers.Sum(static worker => worker.Ends.Count) * (Workload.IsStream ? Workload.Bytes / (double)(1 << 20) : 1);

    /// <summary>Prints "figure value unit" for each rate and latency.</summary>
    public void Print()
    {
        string name = Workload.Name;
        Figures.Print($"{name} {Amount / Seconds:f3} {(Workload.IsStream ? "MiB" : "files")}/s");
        PrintLatencies(name, Workers.SelectMany(static worker => worker.Durations));
        if (Workload.IsDistributed)
            Figures.Print($"{name}.share {Workers.Min(static one => one.Ends.Count) * Workers.Length / Amount:f3} of");
        var (suffix, unit) = Workload.Companion switch
        {
            Latency.Companion.Loop => ("loop", "files"),
            Latency.Companion.Reader => ("reader", "MiB"),
            Latency.Companion.Stat => ("stat", "calls"),
            _ => ("", ""),
        };
        if (suffix.Length == 0)
            return;
        Figures.Print($"{name}.{suffix} {Companion.Ends.Count(end => end <= End) / Seconds:f3} {unit}/s");
        PrintLatencies($"{name}.{suffix}", Companion.Durations);
        if (Workload.Companion != Latency.Companion.Reader)
            return;

        // What the reader has not reached counts as read at the end of the line.
        var lags = Workers[0].Ends.Select((end, i) => (i < Companion.Ends.Count ? Companion.Ends[i] : End) - end);
        Figures.Print($"{name}.lag {Milliseconds(lags.Max()):f3} ms");
    }

    private static double Milliseconds(long ticks) => ticks * 1e3 / Stopwatch.Frequency;

    private static void PrintLatencies(string name, IEnumerable<long> durations)
    {
        if (durations.Order().ToArray() is not [.., long longest] sorted)
            return;
        Figures.Print($"{name}.p99 {Milliseconds(sorted[(int)Math.Ceiling(sorted.Length * 0.99) - 1]):f4} ms");
        Figures.Print($"{name}.max {Milliseconds(longest):f4} ms");
    }
}
