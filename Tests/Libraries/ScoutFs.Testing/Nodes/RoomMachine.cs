using System;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Testing.Model;
using ScoutFs.Testing.Simulation;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Offline.Check;
using ScoutFs.Volume.Offline.Mkfs;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Testing.Nodes;

/// <summary>What a volume is filled with.</summary>
public enum RoomUse
{
    /// <summary>Contents of a few files.</summary>
    Contents,

    /// <summary>Empty files.</summary>
    Files,

    /// <summary>Extended attributes.</summary>
    Xattrs,
}

/// <summary>Which volume is filled, and how often.</summary>
/// <param name="MetaBytes">Size of the metadata device.</param>
/// <param name="DataBytes">Size of the data device.</param>
/// <param name="Use">What it is filled with.</param>
public sealed record RoomOptions(long MetaBytes, long DataBytes, RoomUse Use)
{
    /// <summary>How often it is filled and emptied.</summary>
    public int CountRounds { get; init; } = 10;

    /// <summary>Files made or removed in a simulated millisecond.</summary>
    public int Pace { get; init; } = 64;

    /// <summary>How many times as slow as good ones the disks are.</summary>
    public double Slowness { get; init; } = 1;

    /// <summary>Called after each round.</summary>
    public Action<string> OnRound { get; init; } = static _ => { };
}

/// <summary>Fills a volume, empties it and fills it again: as much must fit in each time, and its devices must take as
/// little room after each time that logs were merged.</summary>
/// <remarks>In a simulated world, so that nobody waits for the clock; the devices keep what is written.</remarks>
public sealed class RoomMachine(RoomOptions options)
{
    // 64 KiB each, a metadata block: roots, logs, what is not merged yet.
    private const int MostMetaChunksLeft = 1000;
    private const int MostDataChunksLeft = 2;

    private const int ContentsPerFile = 64 << 20;
    private const int XattrBytes = 60_000;

    private static readonly TimeSpan MergeTimeout = TimeSpan.FromMinutes(5);
    private static readonly CancellationToken None = CancellationToken.None;

    private readonly byte[] _bytes = GC.AllocateArray<byte>(4 << 20, pinned: true);

    /// <summary>Sizes from the least that mkfs takes up to 64 GiB, each filled in every way.</summary>
    /// <param name="seed">Counts through them; after that, again at other speeds.</param>
    public static RoomOptions OptionsOf(ulong seed)
    {
        const long mebibyte = 1 << 20;
        const int countUses = 3;
        var sizes = new (long Meta, long Data)[]
        {
            (1024, (long)FormatPlan.MinDataBlocks * FormatConstants.SmallBlockBytes),
            (1024, 64 * mebibyte),
            (1536, 1024 * mebibyte),
            (2048, 8192 * mebibyte),
            (4096, 65536 * mebibyte),
        };
        var (meta, data) = sizes[(int)(seed / countUses % (ulong)sizes.Length)];
        var options = new RoomOptions(meta * mebibyte, data, (RoomUse)(seed % countUses));
        var draw = new Prng(seed);
        return seed <= (ulong)(countUses * sizes.Length)
            ? options
            : options with { Pace = 1 << draw.NextInt32(12), Slowness = Math.Pow(2, draw.NextInt32(9) - 4) };
    }

    /// <summary>Runs all rounds.</summary>
    /// <param name="seed">Seed of the mounts.</param>
    public CrashResult Run(ulong seed)
    {
        long done = 0;
        string? failure;
        try
        {
            var scheduler = new SimScheduler();
            failure = scheduler.Run(() => WorkAsync(seed, new SimTime(scheduler), count => done += count));
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            failure = exception.ToString();
        }

        return new CrashResult
        {
            Seed = seed,
            CountOperations = done,
            CountNoSpace = options.CountRounds,
            Failure = failure,
        };
    }

    private static byte[] NameOf(long number) =>
        ModelText.ToBytes(string.Create(CultureInfo.InvariantCulture, $"file{number}"));

    private async Task<string?> WorkAsync(ulong seed, TimeProvider time, Action<long> onDone)
    {
        var meta = new MemoryBlockDevice("meta", options.MetaBytes);
        var data = new HollowDevice("data", options.DataBytes);
        await TestNode.FormatAsync(meta, data, seed);
        long first = 0;
        ulong free = 0;
        for (int round = 1; round <= options.CountRounds; round++)
        {
            var node = await TestNode.StartAsync(
                new PacedDevice(meta, time, options.Slowness),
                new PacedDevice(data, time, options.Slowness),
                seed + (ulong)round,
                time: time);
            free = round == 1 ? await CountFreeAsync(node.Fs) : free;
            long units = await FillAsync(node.Fs, time);
            first = round == 1 ? units : first;
            int metaFull = meta.AllocatedChunks;
            int dataFull = data.AllocatedChunks;
            await EmptyAsync(node, time);

            // Every other time it is filled again as it is: then logs are merged when blocks become scarce.
            bool isMerged = round % 2 != 0 || round == options.CountRounds;
            if (isMerged)
                await MergeAsync(node, free, time);
            await node.UnmountAsync();
            onDone(units);
            string text = string.Create(
                CultureInfo.InvariantCulture,
                $"{options.Use} {options.MetaBytes >> 20}+{options.DataBytes >> 20} MiB, round {round}: {units} fit in"
                + $", full {metaFull / 16}+{dataFull / 16} MiB, emptied {meta.AllocatedChunks / 16}+"
                + $"{data.AllocatedChunks / 16} MiB");
            options.OnRound(text);
            if (units < first - (first / 10) || (isMerged && meta.AllocatedChunks > MostMetaChunksLeft)
                || data.AllocatedChunks > MostDataChunksLeft)
            {
                return text;
            }

            var report = await VolumeChecker.CheckAsync(meta, data, new CheckOptions(), progress: null, None);
            if (report.Result != CheckResult.Clean)
                return $"{text}. The checker found: {string.Join("; ", report.Findings.Take(5))}";
        }

        return null;
    }

    // Returns how much of it fits in.
    private async Task<long> FillAsync(FileSystem fs, TimeProvider time)
    {
        for (long number = 0, units = 0; ; number++)
        {
            var (error, ino, _) = await fs.CreateAsync(
                FormatConstants.RootIno,
                NameOf(number),
                FileMode.Regular | 0x180,
                0,
                default,
                new Creator(0, 0, fs.Now),
                None);
            await PaceAsync(number, time);
            for (int part = 0; error == FsError.None && HasPart(part); part++, units++)
                error = await AddAsync(fs, ino, part);
            if (error == FsError.NoSpace)
                return units + number;
            if (error != FsError.None)
                throw new VolumeException(error, $"File {number} cannot be made: {error}.");
        }
    }

    // Simulated processors take no time by themselves.
    private async ValueTask PaceAsync(long number, TimeProvider time)
    {
        if (number % options.Pace == 0)
            await Task.Delay(TimeSpan.FromMilliseconds(1), time);
    }

    private bool HasPart(int part) => options.Use switch
    {
        RoomUse.Contents => (long)part * _bytes.Length < ContentsPerFile,
        RoomUse.Xattrs => part < 10,
        _ => false,
    };

    private async Task<FsError> AddAsync(FileSystem fs, ulong ino, int part)
    {
        if (options.Use == RoomUse.Xattrs)
        {
            byte[] name = ModelText.ToBytes(string.Create(CultureInfo.InvariantCulture, $"user.{part}"));
            return await fs.SetXattrAsync(ino, name, _bytes.AsMemory(0, XattrBytes).ToArray(), default, None);
        }

        // Less fits in at the end.
        ulong offset = (ulong)((long)part * _bytes.Length);
        var (error, written) = await fs.WriteAsync(ino, offset, _bytes, false, false, None);
        return error == FsError.None && written < _bytes.Length ? FsError.NoSpace : error;
    }

    private async Task EmptyAsync(TestNode node, TimeProvider time)
    {
        var error = FsError.None;
        for (long number = 0; error == FsError.None; number++)
        {
            await PaceAsync(number, time);
            error = await node.Fs.UnlinkAsync(FormatConstants.RootIno, NameOf(number), false, None);
        }

        if (error == FsError.NotFound)
            error = await node.Mount.Deletion.DrainAsync();
        if (error != FsError.None)
            throw new VolumeException(error, $"The volume cannot be emptied: {error}.");
    }

    // Metadata comes back when logs are merged, which begins with a transaction.
    private static async Task MergeAsync(TestNode node, ulong free, TimeProvider time)
    {
        var fs = node.Fs;
        using var timeout = new CancellationTokenSource(MergeTimeout, time);
        while (await CountFreeAsync(fs) + (MostMetaChunksLeft / 2) < free)
        {
            node.Leader.MergeStart.ForceFinalize = true;
            _ = await fs.CreateAsync(
                FormatConstants.RootIno, NameOf(0), FileMode.Regular, 0, default, new Creator(0, 0, fs.Now), None);
            _ = await fs.UnlinkAsync(FormatConstants.RootIno, NameOf(0), false, None);
            _ = await fs.SyncAsync(timeout.Token);
            await Task.Delay(TimeSpan.FromMilliseconds(20), time, timeout.Token);
        }

        while (!node.Leader.Super.LogMerge.IsEmpty
            || node.Leader.Commit.Stable.Logs.Values.Any(static log => log.IsFinalized))
        {
            await Task.Delay(TimeSpan.FromMilliseconds(20), time, timeout.Token);
        }

        // An unmount has little patience.
        await node.Leader.DiscardAllAsync(MergeTimeout);
    }

    private static async Task<ulong> CountFreeAsync(FileSystem fs)
    {
        var (error, counts) = await fs.StatFsAsync(None);
        return error == FsError.None ? counts.FreeMetaBlocks : throw new VolumeException(error, "No counts.");
    }
}
