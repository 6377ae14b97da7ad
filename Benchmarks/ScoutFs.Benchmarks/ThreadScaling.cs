using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Globalization;
using System.Linq;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Benchmarks;

/// <summary>Measures how cached calls into one mount scale with threads, each of which has its own files.</summary>
/// <remarks>The same calls with one mount for each thread share nothing, and so show the limit of the host.</remarks>
internal static class ThreadScaling
{
    /// <summary>The command-line verb that selects this benchmark.</summary>
    public const string Verb = "threads";

    private const int FilesPerThread = 32;
    private const int ReadBytes = 4096;
    private const int Rounds = 15;

    private static readonly TimeSpan RoundTime = TimeSpan.FromMilliseconds(200);
    private static readonly CancellationToken None = CancellationToken.None;

    private delegate ValueTask<FsError> Call(FileSystem fs, ulong ino, byte[] buffer);

    /// <summary>Runs with one thread, and with one for each processor.</summary>
    public static async Task<int> RunAsync()
    {
        var options = new MountOptions { FileCacheBytes = 256 << 20, ReadaheadLatency = TimeSpan.Zero };
        List<TestNode> nodes = [];
        Dictionary<(FileSystem, ulong), byte[]> names = [];
        List<Files> shared = [], separate = [];
        for (int thread = 0; thread < Environment.ProcessorCount; thread++)
        {
            var (meta, data) = await TestNode.FormatAsync(1_000_000, 30_000_000);
            nodes.Add(await TestNode.StartAsync(meta, data, options: options));
            shared.Add(await CreateAsync(nodes[0].Fs, thread, names));
            separate.Add(thread == 0 ? shared[0] : await CreateAsync(nodes[^1].Fs, thread, names));
        }

        await CompareAsync("stat", static async (fs, ino, _) => (await fs.GetAttributesAsync(ino, None)).Error);
        await CompareAsync(
            "read 4 KiB",
            static async (fs, ino, buffer) => (await fs.ReadAsync(ino, 0, buffer, true, None, isAccess: true)).Error);
        await CompareAsync(
            "lookup",
            async (fs, ino, _) => (await fs.LookupAsync(FormatConstants.RootIno, names[(fs, ino)], None)).Error);
        foreach (var node in nodes)
            await node.UnmountAsync();
        return 0;

        async Task CompareAsync(string name, Call call)
        {
            List<Files>[] setups = [shared[..1], shared, separate];
            List<double>[] rates = [[], [], []];
            for (int i = 0; i < Rounds * setups.Length; i++)
            {
                var threads = setups[i % setups.Length].Select(files => Task.Run(() => MeasureAsync(files, call)));
                rates[i % setups.Length].Add((await Task.WhenAll(threads)).Sum());
            }

            double[] medians = [.. rates.Select(static all => all.Order().ElementAt(Rounds / 2))];
            var (one, all, limit) = (medians[0], medians[1] / medians[0], medians[2] / medians[0]);
            Figures.Print($"{name}: {one:n0}/s; {shared.Count} threads {all:f2} times; on separate mounts {limit:f2}");
        }
    }

    private static async Task<Files> CreateAsync(
        FileSystem fs, int thread, Dictionary<(FileSystem, ulong), byte[]> names)
    {
        ulong[] inos = new ulong[FilesPerThread];
        for (int i = 0; i < inos.Length; i++)
        {
            int name = (thread * inos.Length) + i;
            inos[i] = await MountedImages.MakeAsync(fs, FormatConstants.RootIno, name, true);
            names.Add((fs, inos[i]), Encoding.ASCII.GetBytes(name.ToString(CultureInfo.InvariantCulture)));
            var (error, _) = await fs.WriteAsync(inos[i], 0, new byte[2 * ReadBytes], false, false, None);
            Invariant.Require(error == FsError.None);
        }

        return new Files(fs, inos);
    }

    private static async Task<double> MeasureAsync(Files files, Call call)
    {
        byte[] buffer = new byte[ReadBytes];
        var watch = Stopwatch.StartNew();
        long count = 0;
        for (; watch.Elapsed < RoundTime; count += files.Inos.Length)
        {
            foreach (ulong ino in files.Inos)
                Invariant.Require(await call(files.Fs, ino, buffer) == FsError.None);
        }

        return count / watch.Elapsed.TotalSeconds;
    }

    private sealed record Files(FileSystem Fs, ulong[] Inos);
}
