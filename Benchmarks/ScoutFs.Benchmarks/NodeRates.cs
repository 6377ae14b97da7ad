using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Globalization;
using System.Linq;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;
using static ScoutFs.Benchmarks.Figures;

namespace ScoutFs.Benchmarks;

/// <summary><c>nodes [FILES [TURNS]]</c>: measures in-process engines that create files on one in-memory volume, in
/// separate directories and in a shared one, and two engines that access one file alternately.</summary>
internal static class NodeRates
{
    /// <summary>The command-line verb that selects this benchmark.</summary>
    public const string Verb = "nodes";

    private const int DefaultFiles = 200_000;
    private const int DefaultTurns = 2000;
    private const int Rounds = 5;

    private static readonly int[] Counts = [1, 2, 4, 8];
    private static readonly CancellationToken None = CancellationToken.None;

    /// <summary>Runs the benchmark.</summary>
    public static async Task<int> RunAsync(string[] args)
    {
        int files = args.Length > 0 ? int.Parse(args[0], CultureInfo.InvariantCulture) : DefaultFiles;
        files -= files % Counts[^1];
        int turns = args.Length > 1 ? int.Parse(args[1], CultureInfo.InvariantCulture) : DefaultTurns;

        if (files > 0)
        {
            await CompareAsync(files, isShared: false);
            await CompareAsync(files / 8, isShared: true);
        }

        await HandOverAsync(turns);
        return 0;
    }

    // Alternate, so that noise affects all cases equally. The first round warms up the JIT compiler.
    private static async Task CompareAsync(int files, bool isShared)
    {
        var runs = new List<(int Nodes, double Rate, double Each)>();
        for (int round = -1; round < Rounds; round++)
        {
            foreach (int nodes in Counts)
            {
                var (rate, each) = await CreateAsync(nodes, files, isShared);
                if (round >= 0)
                    runs.Add((nodes, rate, each));
            }
        }

        foreach (var alike in runs.GroupBy(static run => run.Nodes))
        {
            string where = isShared ? "one directory" : "own directories";
            double rate = Median([.. alike.Select(static run => run.Rate)]);
            double each = Median([.. alike.Select(static run => run.Each)]);
            Print($"{alike.Key} nodes, {where}: {rate:n0} files/s, {each:n1} µs of processors each");
        }
    }

    // Returns files per second and CPU microseconds per file.
    private static async Task<(double Rate, double Each)> CreateAsync(int nodes, int files, bool isShared)
    {
        await using var cluster = await ClusterInProcess.StartAsync(nodes);

        // Directories have the same size regardless of the number of nodes.
        ulong[] directories = new ulong[isShared ? 1 : Counts[^1]];
        for (int i = 0; i < directories.Length; i++)
        {
            directories[i] = await MakeAsync(
                cluster.Nodes[i % nodes], FormatConstants.RootIno, $"d{i}", FileMode.Directory | 0x1ed);
        }

        var processors = Process.GetCurrentProcess().TotalProcessorTime;
        long start = Stopwatch.GetTimestamp();
        await Task.WhenAll(Enumerable.Range(0, nodes).Select(node => Task.Run(async () =>
        {
            for (int i = 0; i < files / nodes; i++)
            {
                ulong directory = directories[isShared ? 0 : node + (i / (files / directories.Length) * nodes)];
                _ = await MakeAsync(cluster.Nodes[node], directory, $"{node}-{i}", FileMode.Regular | 0x1a4);
            }

            // Include the final commit; otherwise many nodes with few files each would never commit.
            var error = await cluster.Nodes[node].Fs.SyncAsync(None);
            Invariant.Require(error == FsError.None);
        })));
        double seconds = Stopwatch.GetElapsedTime(start).TotalSeconds;
        var used = Process.GetCurrentProcess().TotalProcessorTime - processors;
        return (files / seconds, used.TotalMicroseconds / files);
    }

    // Each node verifies what the other has written.
    private static async Task HandOverAsync(int turns)
    {
        await using var cluster = await ClusterInProcess.StartAsync(3);
        var nodes = cluster.Nodes.Skip(1).ToArray();
        ulong ino = await MakeAsync(nodes[0], FormatConstants.RootIno, "hot", FileMode.Regular | 0x1a4);
        double[] times = new double[turns];
        byte[] seen = new byte[4096];
        for (int i = -turns / 5; i < turns; i++)
        {
            var (writer, reader) = i % 2 == 0 ? (nodes[0], nodes[1]) : (nodes[1], nodes[0]);
            byte[] written = new byte[4096];
            _ = BitConverter.TryWriteBytes(written, i);
            long start = Stopwatch.GetTimestamp();
            var (error, _) = await writer.Fs.WriteAsync(ino, 0, written, isAppend: false, clearsSetId: false, None);
            Invariant.Require(error == FsError.None);
            (error, _) = await reader.Fs.ReadAsync(ino, 0, seen, waitsForStaging: true, None, false);
            Invariant.Require(error == FsError.None && seen.AsSpan().SequenceEqual(written));
            if (i >= 0)
                times[i] = Stopwatch.GetElapsedTime(start).TotalMilliseconds;
        }

        Array.Sort(times);
        double median = Median(times);
        double late = times[turns * 99 / 100];
        Print($"write, then read by another: {1000 / median:n0} a second, p50 {median:0.00} ms, p99 {late:0.00} ms");
    }

    private static async Task<ulong> MakeAsync(ClusterNode node, ulong directory, string name, uint mode)
    {
        var (error, ino, _) = await node.Fs.CreateAsync(
            directory, Encoding.ASCII.GetBytes(name), mode, 0, default, new Creator(0, 0, node.Fs.Now), None);
        return error == FsError.None ? ino : throw new InvalidOperationException($"{name}: {error}");
    }
}
