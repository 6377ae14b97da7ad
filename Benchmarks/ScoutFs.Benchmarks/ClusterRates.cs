using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Globalization;
using System.IO;
using System.Threading.Tasks;
using static ScoutFs.Benchmarks.Figures;

namespace ScoutFs.Benchmarks;

/// <summary>
/// <c>cluster MOUNT OTHER-MOUNT [ROUNDS]</c>: measures repeated stats and reads on one node, and alternating access to
/// one file from two nodes.
/// </summary>
/// <remarks>The mounts belong to two nodes of one volume, such as DIR/1 and DIR/2 of <c>scoutfs up DIR --nodes 3</c>.
/// The files are deleted afterward.</remarks>
internal static class ClusterRates
{
    /// <summary>The command-line verb that selects this benchmark.</summary>
    public const string Verb = "cluster";

    private const int Folders = 20;
    private const int FilesInEach = 50;
    private const int SmallBytes = 4096;
    private const int LargeBytes = 32 << 20;
    private const int TurnsOfRound = 50;
    private const int DefaultRounds = 7;

    /// <summary>Runs the benchmark.</summary>
    public static async Task<int> RunAsync(string[] args)
    {
        if (args.Length < 2)
        {
            await Console.Error.WriteLineAsync($"Usage: {Verb} MOUNT OTHER-MOUNT [ROUNDS]");
            return 64;
        }

        int rounds = args.Length > 2 ? int.Parse(args[2], CultureInfo.InvariantCulture) : DefaultRounds;
        string name = $"rates-{Environment.ProcessId}";
        string folder = Path.Combine(args[0], name);
        string[] files = MakeTree(folder);
        string large = Path.Combine(folder, "large");
        string hot = Path.Combine(folder, "hot");
        string otherHot = Path.Combine(args[1], name, "hot");
        byte[] bytes = new byte[1 << 20];
        new Random(1).NextBytes(bytes);
        await using (var file = File.Create(large))
        {
            for (int at = 0; at < LargeBytes; at += bytes.Length)
                await file.WriteAsync(bytes);
        }

        await File.WriteAllBytesAsync(hot, bytes[..SmallBytes]);
        Measure("stat of a file three directories deep", files.Length, () => LookAt(files));
        Measure("read of a file of 4 KiB, opened and closed", files.Length, () => ReadAll(files, bytes));
        Measure("read of 4 KiB, sequential", LargeBytes / SmallBytes, () => Read(large, bytes, SmallBytes));
        Measure("read of 1 MiB, sequential", LargeBytes >> 20, () => Read(large, bytes, 1 << 20));
        Measure("write by one node, then read by the other", TurnsOfRound, () => TakeTurns(hot, otherHot));
        Directory.Delete(folder, recursive: true);
        return 0;

        void Measure(string what, int count, Action work)
        {
            // Warm up the JIT compiler and the caches.
            work();
            double[] times = new double[rounds];
            for (int round = 0; round < rounds; round++)
            {
                long start = Stopwatch.GetTimestamp();
                work();
                times[round] = Stopwatch.GetElapsedTime(start).TotalMicroseconds / count;
            }

            Array.Sort(times);
            Print($"{what}: {Median(times):0.0} µs ({times[0]:0.0} .. {times[^1]:0.0})");
        }
    }

    private static string[] MakeTree(string folder)
    {
        var files = new List<string>();
        for (int i = 0; i < Folders; i++)
        {
            string inner = Directory.CreateDirectory(Path.Combine(folder, $"{i}", "inner")).FullName;
            for (int j = 0; j < FilesInEach; j++)
            {
                files.Add(Path.Combine(inner, $"{j}"));
                File.WriteAllBytes(files[^1], new byte[SmallBytes]);
            }
        }

        return [.. files];
    }

    private static void LookAt(string[] files)
    {
        foreach (string file in files)
        {
            if (!File.Exists(file))
                throw new FileNotFoundException(file);
        }
    }

    private static void ReadAll(string[] files, byte[] bytes)
    {
        foreach (string file in files)
            Read(file, bytes, SmallBytes);
    }

    private static void Read(string path, byte[] bytes, int pieceBytes)
    {
        using var file = File.OpenHandle(path);
        for (long at = 0; RandomAccess.Read(file, bytes.AsSpan(0, pieceBytes), at) is var read and > 0;)
            at += read;
    }

    // Each node verifies what the other has written.
    private static void TakeTurns(string path, string otherPath)
    {
        using var one = File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        using var other = File.OpenHandle(otherPath, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        byte[] seen = new byte[sizeof(int)];
        for (int i = 0; i < TurnsOfRound; i++)
        {
            var (writer, reader) = i % 2 == 0 ? (one, other) : (other, one);
            RandomAccess.Write(writer, BitConverter.GetBytes(i), 0);
            _ = RandomAccess.Read(reader, seen, 0);
            if (BitConverter.ToInt32(seen) != i)
                throw new InvalidDataException($"Turn {i} found {BitConverter.ToInt32(seen)}.");
        }
    }
}
