using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Globalization;
using System.Linq;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;
using static ScoutFs.Benchmarks.Figures;

namespace ScoutFs.Benchmarks;

/// <summary>
/// <c>transfers DIR [ROUNDS]</c>: compares reads, writes and syncs of one file with the same I/O on the device. Like a
/// front end, it uses dedicated threads and aligned buffers.
/// </summary>
/// <remarks>The image files are in DIR; 4 GiB are written.</remarks>
internal static class EngineTransfers
{
    /// <summary>The command-line verb that selects this benchmark.</summary>
    public const string Verb = "transfers";

    private const int CallBytes = 1 << 20;
    private const int FileBytes = 1 << 30;
    private const int SmallReads = 5000;
    private const int Syncs = 200;

    private static readonly CancellationToken None = CancellationToken.None;
    private static readonly SortedDictionary<string, List<double>> Results = new(StringComparer.Ordinal);

    /// <summary>Runs the benchmark.</summary>
    public static async Task<int> RunAsync(string[] args)
    {
        if (args.Length == 0)
        {
            await Console.Error.WriteLineAsync($"Usage: {Verb} DIR [ROUNDS]");
            return 64;
        }

        int rounds = args.Length > 1 ? int.Parse(args[1], CultureInfo.InvariantCulture) : 5;
        await using var volume = await ImageVolume.CreateAsync(args[0], 8L << 30, 16L << 30);
        var fs = volume.Node.Fs;
        var device = volume.Data.Blocking;
        long raw = volume.Data.SizeBytes / 2;
        ulong ino = await CreateAsync(volume, "file");
        ulong small = await CreateAsync(volume, "small");
        for (int round = -1; round < rounds; round++)
        {
            foreach (int threads in new[] { 1, 3 })
            {
                string name = string.Create(CultureInfo.InvariantCulture, $"1 MiB, {threads} threads, MB/s:");
                Stream($"write {name} device", threads, (at, memory) => device.WriteAsync(raw + at, memory, None));
                Stream($"write {name} file", threads, async (at, memory) =>
                    (await fs.WriteAsync(ino, (ulong)at, memory, false, false, None)).Error, fs.SyncAsync);
                Stream($"read {name} device", threads, (at, memory) => device.ReadAsync(raw + at, memory, None));
                Stream($"read {name} file", threads, async (at, memory) =>
                    (await fs.ReadAsync(ino, (ulong)at, memory, None)).Error);
            }

            Repeat("read 4 KiB, µs: device", SmallReads, (at, memory) => device.ReadAsync(raw + at, memory, None));
            Repeat("read 4 KiB, µs: file", SmallReads, async (at, memory) =>
                (await fs.ReadAsync(ino, (ulong)at, memory, None)).Error);
            Repeat("write and flush 4 KiB, µs: device", Syncs, async (at, memory) =>
            {
                var error = await device.WriteAsync(raw + at, memory, None);
                return error == FsError.None ? await device.FlushAsync(None) : error;
            });
            Repeat("write and sync 4 KiB, µs: file", Syncs, async (at, memory) =>
            {
                var (error, _) = await fs.WriteAsync(small, (ulong)at % (1 << 20), memory, false, false, None);
                return error == FsError.None ? await fs.SyncAsync(None) : error;
            });
            if (round < 0)
                Results.Clear();
        }

        foreach (var (name, values) in Results)
            Print($"{name,-45} {Median([.. values]),8:f0} ({values.Min():f0} .. {values.Max():f0})");
        return 0;
    }

    private static async Task<ulong> CreateAsync(ImageVolume volume, string name)
    {
        var (error, ino, _) = await volume.Node.Fs.CreateAsync(
            FormatConstants.RootIno, Encoding.ASCII.GetBytes(name), FileMode.Regular | 0x1a4, 0, default, default,
            None);
        Invariant.Require(error == FsError.None);
        return ino;
    }

    // Each thread takes the next megabyte, as readers of /dev/fuse do.
    private static void Stream(
        string name,
        int threadCount,
        Func<long, Memory<byte>, ValueTask<FsError>> transfer,
        Func<CancellationToken, ValueTask<FsError>>? end = null)
    {
        long next = 0;
        var watch = Stopwatch.StartNew();
        var threads = Enumerable.Range(0, threadCount).Select(_ => new Thread(() =>
        {
            var memory = AlignedBuffer.Create(CallBytes);
            memory.Span.Fill(1);
            for (long at; (at = Interlocked.Add(ref next, CallBytes) - CallBytes) < FileBytes;)
                Require(transfer(at, memory));
        })).ToArray();
        Array.ForEach(threads, static thread => thread.Start());
        Array.ForEach(threads, static thread => thread.Join());
        if (end is not null)
            Require(end(None));
        Add(name, FileBytes / 1e6 / watch.Elapsed.TotalSeconds);
    }

    private static void Repeat(string name, int count, Func<long, Memory<byte>, ValueTask<FsError>> transfer)
    {
        var prng = new Prng(3);
        double[] times = new double[count];
        var thread = new Thread(() =>
        {
            var memory = AlignedBuffer.Create(FormatConstants.SmallBlockBytes);
            for (int i = 0; i < count; i++)
            {
                long at = (long)prng.NextInt32(FileBytes / FormatConstants.SmallBlockBytes)
                    * FormatConstants.SmallBlockBytes;
                long start = Stopwatch.GetTimestamp();
                Require(transfer(at, memory));
                times[i] = Stopwatch.GetElapsedTime(start).TotalMicroseconds;
            }
        });
        thread.Start();
        thread.Join();
        Add(name, Median(times));
    }

    private static void Require(ValueTask<FsError> result)
    {
#pragma warning disable VSTHRD002 // A thread of a front end has nothing else to do.
        var error = result.IsCompleted ? result.Result : result.AsTask().GetAwaiter().GetResult();
#pragma warning restore VSTHRD002
        Invariant.Require(error == FsError.None);
    }

    private static void Add(string name, double value)
    {
        if (!Results.TryGetValue(name, out var values))
            Results.Add(name, values = []);
        values.Add(value);
    }
}
