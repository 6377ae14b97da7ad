using System;
using System.Diagnostics;
using System.Globalization;
using System.Linq;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Devices;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;
using static ScoutFs.Benchmarks.Figures;

namespace ScoutFs.Benchmarks;

/// <summary>
/// <c>overwrites DIR [ROUNDS]</c>: compares a database-style one-block overwrite plus fdatasync with the same plus a
/// commit, and with the raw device.
/// </summary>
/// <remarks>The image files are in DIR.</remarks>
internal static class EngineOverwrites
{
    /// <summary>The command-line verb that selects this benchmark.</summary>
    public const string Verb = "overwrites";

    private const int BlockBytes = FormatConstants.SmallBlockBytes;
    private const int FileBlocks = 4096;
    private const int RunOfEach = 20;
    private const int DefaultRounds = 25;

    private static readonly CancellationToken None = CancellationToken.None;

    /// <summary>Runs the benchmark.</summary>
    public static async Task<int> RunAsync(string[] args)
    {
        if (args.Length == 0)
        {
            await Console.Error.WriteLineAsync($"Usage: {Verb} DIR [ROUNDS]");
            return 64;
        }

        int rounds = args.Length > 1 ? int.Parse(args[1], CultureInfo.InvariantCulture) : DefaultRounds;
        await using var volume = await ImageVolume.CreateAsync(args[0], 8L << 30, 4L << 30);
        var fs = volume.Node.Fs;
        var (error, ino, _) = await fs.CreateAsync(
            FormatConstants.RootIno, Encoding.ASCII.GetBytes("db"), FileMode.Regular | 0x1a4, 0, default, default,
            None);
        Invariant.Require(error == FsError.None);
        var contents = AlignedBuffer.Create(FileBlocks * BlockBytes);
        new Prng(1).Fill(contents.Span);
        Invariant.Require((await fs.WriteAsync(ino, 0, contents, false, false, None)).Written == contents.Length);
        Invariant.Require(await fs.SyncAsync(None) == FsError.None);

        var prng = new Prng(2);
        var device = new double[rounds * RunOfEach];
        var data = new double[device.Length];
        var commit = new double[device.Length];

        // The first round warms up the JIT compiler.
        for (int round = -1; round < rounds; round++)
        {
            int at = Math.Max(round, 0) * RunOfEach;
            await MeasureAsync(device, at, () => WriteDeviceAsync(volume.Data, contents[..BlockBytes]));
            await MeasureAsync(data, at, () => OverwriteAsync(isData: true));
            await MeasureAsync(commit, at, () => OverwriteAsync(isData: false));
        }

        Print($"overwrite of 4 KiB and fdatasync: {Describe(data)}");
        Print($"the same with a commit: {Describe(commit)}");
        Print($"write of 4 KiB and flush of the device: {Describe(device)}");
        Print($"ratio to the commit {Median(data) / Median(commit):f2}");
        Print($"ratio to the device {Median(data) / Median(device):f2}");
        return 0;

        async Task<FsError> OverwriteAsync(bool isData)
        {
            int block = prng.NextInt32(FileBlocks);
            var (failure, _) = await fs.WriteAsync(
                ino, (ulong)block * BlockBytes, contents.Slice(block * BlockBytes, BlockBytes), false, false, None);
            if (failure != FsError.None)
                return failure;
            return isData ? await fs.SyncDataAsync(ino, None) : await fs.SyncFileAsync(None);
        }
    }

    // The first iteration is not counted: it waits for work left by earlier measurements.
    private static async Task MeasureAsync(double[] seconds, int at, Func<Task<FsError>> work)
    {
        Invariant.Require(await work() == FsError.None);
        for (int i = at; i < at + RunOfEach; i++)
        {
            var watch = Stopwatch.StartNew();
            Invariant.Require(await work() == FsError.None);
            seconds[i] = watch.Elapsed.TotalSeconds;
        }
    }

    private static async Task<FsError> WriteDeviceAsync(RawBlockDevice device, ReadOnlyMemory<byte> block)
    {
        var blocking = ((IBlockDevice)device).Blocking;
        var error = await blocking.WriteAsync(device.SizeBytes - BlockBytes, block, None);
        return error == FsError.None ? await blocking.FlushAsync(None) : error;
    }

    private static string Describe(double[] seconds) => string.Create(
        CultureInfo.InvariantCulture,
        $"{Median(seconds) * 1e3:f2} ms ({seconds.Min() * 1e3:f2} .. {seconds.Max() * 1e3:f2})");
}
