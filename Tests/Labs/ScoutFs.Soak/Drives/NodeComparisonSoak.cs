using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging.Abstractions;
using ScoutFs.Driver.WinFsp.Settings;
using ScoutFs.Testing.Nodes;
using ScoutFs.Testing.Windows.Drives;
using ScoutFs.Testing.Windows.Model;
using ScoutFs.Volume.Primitives;
using ScoutFs.WinFsp.Host.Calls;

namespace ScoutFs.Soak.Drives;

/// <summary>Runs <see cref="NodeComparison"/> beside a <see cref="RecallLoad"/>, and then
/// <see cref="ReleaseComparison"/>, one seed at a time.</summary>
internal sealed record NodeComparisonSoak(
    long Calls = 1_000_000, long Seconds = long.MaxValue, ulong Seed = 1, bool IsReleasedOnly = false)
{
    /// <summary>The command.</summary>
    public const string Verb = "windows-nodes";

    private const int CallsPerSeed = 500;
    private const int SeedsPerVolume = 100;
    private const int BlockedThreads = 8;

    /// <summary>Reads the arguments; null if they are invalid.</summary>
    public static NodeComparisonSoak? Parse(ReadOnlySpan<string> args)
    {
        if (args is ["--released", .. var others])
            return Parse(others) is { } parsed ? parsed with { IsReleasedOnly = true } : null;
        if (args is not [var name, var text, .. var rest])
            return args.IsEmpty ? new NodeComparisonSoak() : null;
        if (!long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long value)
            || Parse(rest) is not { } soak)
        {
            return null;
        }

        return name switch
        {
            "--calls" => soak with { Calls = value },
            "--seconds" => soak with { Seconds = value },
            "--seed" => soak with { Seed = (ulong)value },
            _ => null,
        };
    }

    /// <summary>Returns the exit status: 1 if a result differed.</summary>
    public async Task<int> RunAsync()
    {
        _ = ThreadPool.SetMinThreads(Environment.ProcessorCount + BlockedThreads, 1);
        var watch = Stopwatch.StartNew();
        var counts = new SortedDictionary<string, long>(StringComparer.Ordinal);
        long calls = 0;
        for (ulong seed = Seed; HasTime();)
        {
            using var clock = new PacedClock();
            var cluster = await DriveCluster.StartAsync(nodes: 3, voters: 1, NullLogger.Instance, time: clock);
            var (meta, data) = await TestNode.FormatAsync();
            var node = await TestNode.StartAsync(meta, data);
            var mount = await SimulatedDrive.MountAsync(
                node.Fs, new WinFspOptions { MountPoint = "X:" }, NullLogger.Instance);
            var single = new ComparedDrive(new NtCalls(mount.Host) { Caller = SimulatedDrive.System }, node.Fs, mount);
            ComparedDrive[] nodes =
                [.. cluster.Drives[..2].Select(static one => new ComparedDrive(one.Kernel, one.Node.Fs, one.Mount))];
            var followers = Array.ConvertAll(nodes, static drive => drive.Mount.RemoteChanges!.Moved);
            Array.ForEach(nodes, static drive => drive.Mount.RemoteChanges!.Moved = static (_, _) => default);
            var recalls = new RecallLoad(nodes, clock, new Prng(seed));
            for (ulong end = seed + SeedsPerVolume; seed < end && HasTime(); seed++)
            {
                var comparison = new NodeComparison(single, nodes, seed, linux: cluster.Drives[2].Node.Fs, clock)
                {
                    Counts = counts,
                    Interlude = recalls.Step,
                    Follow = (nr, ino) => followers[nr](ino, CancellationToken.None),
                };
                var releases = new ReleaseComparison(nodes, seed, clock) { Counts = counts };
                try
                {
                    await Task.Factory.StartNew(
                        () =>
                        {
                            comparison.Run(IsReleasedOnly ? 0 : CallsPerSeed);
                            recalls.Finish();
                            releases.Run(CallsPerSeed);
                        }, CancellationToken.None, TaskCreationOptions.LongRunning,
                        TaskScheduler.Default);
                }
                catch (Exception exception) when (exception is InvalidDataException or TimeoutException)
                {
                    Console.WriteLine(string.Join('\n', cluster.Events));
                    var failure = exception is TimeoutException ? comparison.Failure($"{exception}") : exception;
                    Console.WriteLine($"{failure.Message}\nTo repeat it: soak {Verb} --seed {seed} --calls 1");
                    return 1;
                }

                calls += releases.CallCount;
            }

            await mount.DisposeAsync();
            await node.UnmountAsync();
            await cluster.DisposeAsync();
            Console.WriteLine(FormattableString.Invariant(
                $"{calls} calls in {watch.Elapsed.TotalSeconds:f0} s; longest wait {clock.Longest.TotalSeconds} s"));
            counts["slow recall"] = counts.GetValueOrDefault("slow recall") + recalls.Count;
        }

        foreach (var (kind, count) in counts)
            Console.WriteLine(FormattableString.Invariant($"{count,9} {kind}"));
        return 0;

        bool HasTime() => calls < Calls && watch.Elapsed.TotalSeconds < Seconds;
    }
}
