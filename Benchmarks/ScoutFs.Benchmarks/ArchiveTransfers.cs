using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.AdminApi;
using ScoutFs.Client;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;
using static ScoutFs.Benchmarks.Figures;

namespace ScoutFs.Benchmarks;

/// <summary>Measures copy, release and stage rates, and recall latency with thousands of other waiters.</summary>
internal static class ArchiveTransfers
{
    private const int Files = 2000;
    private const int Recalls = 500;
    private const int OtherReaders = 10_000;
    private const int SmallBytes = 4096;
    private const int LargeBytes = 1 << 30;
    private const int Workers = 8;
    private const int StackBytes = 128 << 10;

    // The directories are created in this order.
    private static readonly string[] Offline = ["0", "1", "2"];

    /// <summary>Creates offline files.</summary>
    public static async Task FillAsync(FileSystem fs)
    {
        var offline = new ArchiveAttributes { DataVersion = 1, Size = SmallBytes, IsOffline = true };
        for (int name = 0; name < Offline.Length; name++)
        {
            ulong directory = await MountedImages.MakeAsync(fs, FormatConstants.RootIno, name, isFile: false);
            for (int i = 0; i < (name == 0 ? OtherReaders : Recalls); i++)
            {
                ulong ino = await MountedImages.MakeAsync(fs, directory, i, isFile: true);
                var (error, _) = await fs.RestoreAsync(ino, offline, CancellationToken.None);
                Invariant.Require(error == FsError.None);
            }
        }
    }

    /// <summary>Runs all measurements and prints the results.</summary>
    public static async Task MeasureAsync(ScoutFsVolume volume)
    {
        byte[] small = Filled(SmallBytes);
        var files = await MakeAsync(volume, "small", Files, small);
        await RateAsync("describe a file", files, file => volume.GetFileAsync(file.Ino));
        await RateAsync("read 4 KiB", files, async file => await ReadAsync(volume, file));
        await RateAsync("release 4 KiB", files, file => volume.ReleaseAsync(file));
        await RateAsync("stage 4 KiB", files, file => volume.StageAsync(file, new MemoryStream(small)));

        byte[] large = Filled(LargeBytes);
        var one = await MakeAsync(volume, "large", 1, large);
        await ThroughputAsync("read 1 GiB", async () => await ReadAsync(volume, one[0]));
        await ThroughputAsync("release 1 GiB", () => volume.ReleaseAsync(one[0]));
        await ThroughputAsync("stage 1 GiB", () => volume.StageAsync(one[0], new MemoryStream(large)));

        await RecallAsync(volume, Offline[1], small, "alone");
        int threads = await CountThreadsAsync(volume);
        var readers = StartReaders(volume);

        // Poll rarely: listing the waiters costs the daemon more than the waiters do.
        FileVersion[] waited;
        do
        {
            await Task.Delay(TimeSpan.FromSeconds(2));
            waited = await volume.ListWaitingAsync().Select(waiting => new FileVersion(waiting.Ino, 1)).ToArrayAsync();
        }
        while (waited.Length < OtherReaders);

        int moreThreads = await CountThreadsAsync(volume) - threads;
        await RecallAsync(volume, Offline[2], small, $"with {OtherReaders} other waiters");
        Print($"additional daemon threads: {moreThreads}");
        await Parallel.ForEachAsync(
            waited,
            async (file, token) => await volume.StageAsync(file, new MemoryStream(small), cancellationToken: token));
        foreach (var reader in readers)
            reader.Join();
    }

    private static async Task<FileVersion[]> MakeAsync(ScoutFsVolume volume, string name, int count, byte[] contents)
    {
        string folder = Directory.CreateDirectory(Path.Combine(volume.MountPoint, name)).FullName;
        var files = new FileVersion[count];
        for (int i = 0; i < count; i++)
            await File.WriteAllBytesAsync(PathOf(folder, i), contents);
        for (int i = 0; i < count; i++)
            files[i] = (await volume.GetFileAsync(await volume.FindFileAsync(PathOf(folder, i)))).Version;
        return files;
    }

    private static string PathOf(string folder, int number) =>
        Path.Combine(folder, number.ToString(CultureInfo.InvariantCulture));

    private static byte[] Filled(int bytes)
    {
        byte[] contents = new byte[bytes];
        new Prng(1).Fill(contents);
        return contents;
    }

    private static async Task ReadAsync(ScoutFsVolume volume, FileVersion file)
    {
        await using var contents = volume.OpenContents(file);
        await contents.CopyToAsync(Stream.Null);
    }

    private static async Task RateAsync(string what, FileVersion[] files, Func<FileVersion, Task> work)
    {
        double[] seconds = new double[2];
        for (int i = 0; i < seconds.Length; i++)
        {
            // Process the first half sequentially and the second half concurrently.
            var half = files[(i * files.Length / 2)..((i + 1) * files.Length / 2)];
            var options = new ParallelOptions { MaxDegreeOfParallelism = i == 0 ? 1 : Workers };
            long start = Stopwatch.GetTimestamp();
            await Parallel.ForEachAsync(half, options, async (file, _) => await work(file));
            seconds[i] = Stopwatch.GetElapsedTime(start).TotalSeconds / half.Length;
        }

        Print($"{what}: {1 / seconds[0]:n0} files/s one at a time, {1 / seconds[1]:n0} by {Workers}");
    }

    private static async Task ThroughputAsync(string what, Func<Task> work)
    {
        long start = Stopwatch.GetTimestamp();
        await work();
        Print($"{what}: {LargeBytes / 1e6 / Stopwatch.GetElapsedTime(start).TotalSeconds:n0} MB/s");
    }

    // One thread reads offline files sequentially while an agent follows the wait queue and stages each.
    private static async Task RecallAsync(ScoutFsVolume volume, string name, byte[] contents, string beside)
    {
        string folder = Path.Combine(volume.MountPoint, name);
        ulong first = await volume.FindFileAsync(PathOf(folder, 0));
        ulong last = await volume.FindFileAsync(PathOf(folder, Recalls - 1));
        using var ending = new CancellationTokenSource();
        var serving = Task.Run(async () =>
        {
            try
            {
                await foreach (var waiting in volume.ListWaitingAsync(follows: true, ending.Token))
                {
                    if (waiting.Ino >= first && waiting.Ino <= last)
                        _ = await volume.StageAsync(new FileVersion(waiting.Ino, 1), new MemoryStream(contents));
                }
            }
            catch (OperationCanceledException)
            {
                // All have been served.
            }
        });
        double[] latencies = new double[Recalls];
        await Task.Run(() =>
        {
            for (int i = 0; i < latencies.Length; i++)
            {
                long start = Stopwatch.GetTimestamp();
                Invariant.Require(File.ReadAllBytes(PathOf(folder, i)).AsSpan().SequenceEqual(contents));
                latencies[i] = Stopwatch.GetElapsedTime(start).TotalMilliseconds;
            }
        });
        await ending.CancelAsync();
        await serving;
        Array.Sort(latencies);
        double p99 = latencies[latencies.Length * 99 / 100];
        Print($"recall of 4 KiB, {beside}: p50 {Median(latencies):f2} ms, p99 {p99:f2} ms");
    }

    private static List<Thread> StartReaders(ScoutFsVolume volume)
    {
        string folder = Path.Combine(volume.MountPoint, Offline[0]);
        var readers = new List<Thread>(OtherReaders);
        for (int i = 0; i < OtherReaders; i++)
        {
            string path = PathOf(folder, i);
            var reader = new Thread(() => File.ReadAllBytes(path), StackBytes);
            reader.Start();
            readers.Add(reader);
        }

        return readers;
    }

    private static async Task<int> CountThreadsAsync(ScoutFsVolume volume)
    {
        using var node = await NodeAdminClient.FindAsync(volume.MountPoint, CancellationToken.None);
        using var process = Process.GetProcessById((await node!.GetStatusAsync(CancellationToken.None)).ProcessId);
        return process.Threads.Count;
    }
}
