using System;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using static ScoutFs.Benchmarks.Figures;

namespace ScoutFs.Benchmarks;

/// <summary><c>creates PEER MOUNT...</c>: one thread per mount creates empty files, alternating with as many threads on
/// another filesystem. The files are not deleted.</summary>
internal static class CreateRates
{
    /// <summary>The command-line verb that selects this benchmark.</summary>
    public const string Verb = "creates";

    private const int FilesOfThread = 3000;
    private const int Rounds = 7;

    /// <summary>Runs the benchmark.</summary>
    public static async Task<int> RunAsync(string[] args)
    {
        if (args is not [var peer, .. { Length: > 0 } mounts])
        {
            await Console.Error.WriteLineAsync($"Usage: {Verb} PEER MOUNT...");
            return 64;
        }

        foreach (bool isShared in new[] { false, true })
        {
            var (ours, theirs) = (new double[Rounds], new double[Rounds]);
            for (int round = 0; round < Rounds; round++)
            {
                ours[round] = Measure(mounts, isShared);
                theirs[round] = Measure([.. mounts.Select(_ => peer)], isShared);
            }

            string where = isShared ? "one directory" : "own directories";
            Print($"create in {where}: {Median(ours):0} a second, {Median(ours) / Median(theirs):0.00} of {peer}");
        }

        return 0;
    }

    private static double Measure(string[] mounts, bool isShared)
    {
        string name = Path.GetRandomFileName();
        var threads = mounts.Select((mount, nr) =>
        {
            string folder = Directory.CreateDirectory(Path.Combine(mount, isShared ? name : name + nr)).FullName;
            return new Thread(() =>
            {
                for (int file = 0; file < FilesOfThread; file++)
                    File.OpenHandle($"{folder}/{nr}.{file}", FileMode.CreateNew, FileAccess.Write, 0).Dispose();
            });
        }).ToList();
        var watch = Stopwatch.StartNew();
        threads.ForEach(static thread => thread.Start());
        threads.ForEach(static thread => thread.Join());
        return mounts.Length * FilesOfThread / watch.Elapsed.TotalSeconds;
    }
}
