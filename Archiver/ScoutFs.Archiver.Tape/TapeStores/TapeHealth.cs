using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.TapeStores;

/// <summary>Judges a tape store from its cache, on any node.</summary>
internal static class TapeHealth
{
    /// <summary>The message for work that waits without a mover.</summary>
    public const string NoMover =
        "No tape mover is running. Start \"scoutfs-archiver run\" on a node with the library, or see its log.";

    private const int MaxStuckListed = 10;

    private static readonly TimeSpan MaxWriteTime = TimeSpan.FromHours(6);

    /// <summary>Reads the state. Data from before <paramref name="due"/> should be on its way to tape.</summary>
    public static async Task<MediaHealth> ReadAsync(
        TapeCache cache, DateTimeOffset due, bool hasScratchPool, CancellationToken end)
    {
        var status = await cache.ReadStatusAsync(end);
        bool isRunning = status.Time is not null, isOverdue = false;
        List<string> problems = [.. status.Problems];
        problems.AddRange(status.Conflicts ?? []);
        if (status.SilentSince is { } since)
        {
            problems.Add(
                $"The tape mover on {status.Host} has not reported since {since:u}, and no other has taken over. It is "
                + "paused or has died, or its clock is wrong. Restart \"scoutfs-archiver run\" there.");
        }

        var drives = await cache.ReadDrivesAsync(end);
        problems.AddRange(drives.Select(drive => drive.FindProblem()).OfType<string>());
        if (drives.Count > 0 && drives.All(drive => drive.IsDisabled))
            problems.Add("All drives are disabled. Run \"scoutfs-archiver tape enable DRIVE\".");
        var cartridges = await cache.ListCartridgesAsync(end);
        var lostAt = cartridges.Where(one => one.State == CartridgeState.Lost).Select(one => one.LostAt)
            .OfType<DateTimeOffset>();
        problems.AddRange(cartridges.Select(one => one.FindProblem()).OfType<string>());
        await foreach (var entry in cache.ListAsync(TapeKeys.Stuck, end).Take(MaxStuckListed))
        {
            if (await cache.Medium.ReadTextAsync(TapeKeys.Stuck + TapeKeys.NameOf(entry), end) is { } reason)
                problems.Add(reason);
        }

        await cache.Index.RequireRunsAsync(end);
        long bytes = 0;
        await foreach (var entry in cache.ListAsync(TapeKeys.Queue, end))
        {
            bytes += entry.Bytes;
            isOverdue = isOverdue || (TapeKeys.TimeOf(entry) < (isRunning ? due - MaxWriteTime : due)
                && await cache.FindCurrentAsync(entry, end) is not null
                    && await cache.LocateAsync(entry, end) is null);
        }

        if (!isRunning && await cache.ListAsync(TapeKeys.Requests, end)
            .AnyAsync(async (entry, token) => !await cache.IsCachedAsync(entry, token), end))
            problems.Add($"Data was requested from tape. {NoMover}");
        if (bytes > 0 && !hasScratchPool && !cartridges.Exists(one => one.State == CartridgeState.Open))
            problems.Add("Data waits for tape, but no cartridge is open. Run \"scoutfs-archiver tape label BARCODE\".");
        if (isOverdue)
            problems.Add($"Data is overdue for tape. {(isRunning ? $"See the log on {status.Host}." : NoMover)}");
        var all = status.Wanted.Select(barcode => new Problem("cartridge-needed", status.AskFor(barcode), barcode))
            .Concat(problems.Select(message => new Problem("tape", message)))
            .DistinctBy(problem => problem.Message);
        return new MediaHealth(isRunning ? status.Host : null, bytes, status.Activities, status.Wanted, [.. all])
        {
            Weaknesses = status.Weaknesses ?? [],
            LostAt = [.. lostAt.Select(at => DateTimeOffset.FromUnixTimeSeconds(at.ToUnixTimeSeconds()))],
        };
    }
}
