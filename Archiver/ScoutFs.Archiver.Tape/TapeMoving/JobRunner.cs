using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.TapeStores;
using ScoutFs.Platform.Text;
using ScoutFs.Tape.Format;
using ScoutFs.Tape.Libraries;

namespace ScoutFs.Archiver.TapeMoving;

/// <summary>Does what the tape commands ask for. Thread-safe.</summary>
internal sealed class JobRunner(
    TapePool pool, TapeWriter writer, CacheEvictor evictor, CartridgeUpkeep upkeep, UnfencedMovers unfenced)
    : IDisposable
{
    private const string ClosedByHand = "An administrator has closed it.";

    private readonly CacheRecovery _recovery = new(pool);
    private readonly IndexRecovery _index = new(pool);
    private readonly CartridgeLabeling _labeling = new(pool);
    private readonly CartridgeRepack _repack = new(pool, writer, evictor);

    /// <summary>Packs the records after a flush.</summary>
    public required Func<CancellationToken, Task> Pack { get; init; }

    /// <summary>Waits for the data that was requested from tape.</summary>
    public required Func<CancellationToken, Task> ServeRequests { get; init; }

    /// <inheritdoc/>
    public void Dispose() => _index.Dispose();

    /// <summary>Runs a job. The failure of one cartridge does not stop the others.</summary>
    /// <param name="job">The job.</param>
    /// <param name="done">The subjects that an earlier mover has finished.</param>
    /// <param name="report">Receives the results, from any thread.</param>
    /// <param name="end">Cancels the job.</param>
    public async Task RunAsync(
        TapeJob job, IReadOnlyList<string> done, Action<TapeJobReply.Result> report, CancellationToken end)
    {
        bool hasFailed = false;
        await ReportAsync("", async () =>
        {
            if (job.Verb is not ("takeover" or "disable" or "enable" or "close" or "reopen" or "upgrade"))
            {
                await pool.Lender.RefreshAsync(end);
                await pool.Library.ClaimDrivesAsync(end);
                await pool.Library.RefreshAsync(expectsChange: true, end);
            }

            if (job.Verb == "recover" && await pool.Cache.FindStoreIdAsync(end) is not null
                && await _index.RepairAsync(end) is { } repair)
                return repair;
            if (job.Verb == "scan")
                await _index.UndoAsync(end);
            int count = job.Verb is "label" or "verify" or "scan" or "recover" ? pool.Library.LocalCount : 1;
            await Parallel.ForEachAsync(
                (await ListSubjectsAsync(job, end)).Except(done),
                Concurrency.Of(Math.Max(1, count), end),
                async (subject, _) => await ReportAsync(subject, () => RunExclusiveAsync(job, subject, report, end)));
            switch (job.Verb)
            {
                case "flush":
                    return await FlushAsync(job, end);
                case "import":
                    string? summary = "The ports are empty.";
                    await pool.Library.ImportAsync(
                        barcode =>
                        {
                            summary = null;
                            report(new(barcode, true, "It is in a slot."));
                        },
                        end);
                    return summary;
                case "upgrade":
                    await pool.Cache.WriteMarkAsync(await pool.Cache.RequireStoreIdAsync(end), true, end, true);
                    return "Its cache has the current format, so the mover packs its records after each flush.";
                case "recover":
                    return hasFailed && !job.HasFlag
                        ? throw TapePool.Refusal("The recovery is unfinished. Correct the faults, or add --partial.")
                        : await _recovery.FinishAsync(job.HasFlag, end);
                default:
                    return null;
            }
        });

        async Task ReportAsync(string subject, Func<Task<string?>> work)
        {
            string? message = null;
            var failure = await Attempt.CatchAsync(async () => message = await work(), TapePool.IsFailure);
            if (failure is not null)
            {
                hasFailed = true;
                report(TapeJobReply.Result.Of(subject, failure));
            }
            else if (message is not null)
            {
                report(new(subject, true, message));
            }
        }
    }

    private async Task<string> FlushAsync(TapeJob job, CancellationToken end)
    {
        long freed = 0;
        var failure = await Attempt.CatchAsync(() => writer.FlushAsync(isForced: true, end), TapePool.IsFailure);
        if (failure is null)
        {
            await evictor.TrimAsync(isFull: false, end);
            freed = job.HasFlag ? await evictor.EvictAsync(long.MaxValue, sparesHeld: false, end) : 0;
            await Pack(end);
        }

        // Without a changer, the cartridge that takes no data may be the one that was requested.
        if (job.ServesRequests)
            await ServeRequests(end);
        if (failure is not null)
            throw failure;
        if ((await pool.Cache.ListCartridgesAsync(end)).Find(IsSuspect) is { } suspect)
            throw TapePool.Refusal($"Only the new data is safely on tape. {suspect.FindProblem()}");
        return "All new data and the catalogue are on tape."
            + (job.HasFlag ? $" {ByteText.Of(freed)} left the cache." : "");

        static bool IsSuspect(Cartridge one) => one is { State: CartridgeState.Suspect, LastFile: > 0 }
            or { State: not (CartridgeState.Empty or CartridgeState.Lost), Doubt: not null };
    }

    private async Task<IReadOnlyList<string>> ListSubjectsAsync(TapeJob job, CancellationToken end)
    {
        // A recovery fails for a cartridge in a port. If that is the newest, no checkpoint would show it as missing.
        List<string> present = [.. pool.Library.Cartridges
            .Where(one => one.IsReachable || (job.Verb == "recover" && one.IsInPort())).Select(one => one.Barcode)
            .Where(barcode => TapeLabel.IsName(barcode) && !CartridgeLocation.IsCleaning(barcode)).Distinct()];
        switch (job)
        {
            case { Verb: "clean", Subjects: [] }:
                return [.. ListEnabled().Where(pool.Library.Reaches).Union(pool.Library.DirtyDrives)];
            case { Verb: "takeover", Subjects: [] }:
                return ListEnabled().FindAll(drive => !job.HasFlag || !pool.Library.IsRemote(drive));
            case { Verb: "scan", Subjects: [] }:
                return present is [] ? throw TapePool.Refusal("There is no cartridge to scan. Insert one.") : present;
            case { Verb: "recover" }:
                await _recovery.RequireLostAsync(end);
                await _index.InstallAsync(present.Where(pool.Library.Has), job.HasFlag, end);
                var done = (await pool.Cache.ListCartridgesAsync(end)).Where(
                    one => one.IsKept && (job.HasFlag || one.Note is null));
                return [.. present.Except(done.Select(one => one.Barcode))];
            default:
                return job.Subjects;
        }
    }

    private async Task<string?> RunExclusiveAsync(
        TapeJob job, string subject, Action<TapeJobReply.Result> report, CancellationToken end)
    {
        await upkeep.YieldAsync(subject, end);
        if (!pool.Busy.TryAdd(subject, true))
            throw TapePool.Refusal("Another command is working on it. Try again when that has ended.");
        try
        {
            if (job.Verb == "test")
            {
                var drives = job.Drives is { Count: > 0 } named ? named : ListEnabled().FindAll(pool.Library.Reaches);
                await new DriveTest(pool, subject, job.Bytes).RunAsync(drives, report, end);
                return null;
            }

            return await (job.Verb switch
            {
                "label" => _labeling.LabelAsync(subject, job.HasFlag, job.EraseStore, end),
                "reuse" => _labeling.ReuseAsync(subject, _repack, end),
                "repack" => _repack.RepackAsync(subject, end),
                "forget" => _repack.ForgetAsync(subject, end),
                "scan" or "recover" => _recovery.ScanAsync(subject, isNamed: job.Subjects.Count > 0, end),
                "verify" => CartridgeScan.VerifyAsync(pool, subject, isBackground: false, end),
                "close" => CloseAsync(subject, end),
                "reopen" => ReopenAsync(subject, end),
                "disable" => DisableAsync(subject, end),
                "enable" => EnableAsync(subject, end),
                "export" => ExportAsync(subject, end),
                "clean" => CleanAsync(subject, end),
                "takeover" => TakeOverAsync(subject, job.HasFlag, end),
                _ => throw TapePool.Refusal($"The running mover does not know \"{job.Verb}\". Upgrade it."),
            });
        }
        finally
        {
            _ = pool.Busy.TryRemove(subject, out _);
        }
    }

    private List<string> ListEnabled() =>
        [.. pool.Library.Health.Where(drive => !drive.IsDisabled).Select(drive => drive.Name)];

    private async Task<string> CloseAsync(string barcode, CancellationToken end)
    {
        _ = await pool.RequireAsync(barcode, end);
        _ = await pool.UpdateAsync(
            barcode, one => one.Close(CartridgeState.Closed, ClosedByHand) with { IsSealed = true }, end);
        return "No further write to it begins.";
    }

    private async Task<string> ReopenAsync(string barcode, CancellationToken end)
    {
        _ = await pool.RequireAsync(barcode, end);
        var cartridge = await pool.UpdateAsync(
            barcode,
            one => one is { State: CartridgeState.Closed, Note: ClosedByHand }
                ? one with { State = CartridgeState.Open, Note = null, IsSealed = false }
                : one with { IsSealed = false },
            end);
        return cartridge.State == CartridgeState.Open ? "It takes data." : throw TapePool.Refusal(
            $"It is {$"{cartridge.State}".ToLowerInvariant()}. "
            + (cartridge.FindProblem() ?? (cartridge.State == CartridgeState.Closed
                ? $"{cartridge.Note} \"scoutfs-archiver tape verify {barcode}\" opens it if it is intact."
                : "It takes data again after \"scoutfs-archiver tape repack\" and \"tape reuse\".")));
    }

    private async Task<string> DisableAsync(string drive, CancellationToken end)
    {
        var (fault, reserved) = await pool.Library.DisableAsync(drive, end);
        await pool.SaveDrivesAsync(end);
        string result = fault is null ? "The store no longer uses it."
            : $"The store no longer uses it. Take its cartridge out at the library's panel: {fault}";
        return reserved is null ? result : throw TapePool.Refusal(
            $"{result} It may still be reserved: {reserved} Before another program uses it, repeat the command or "
            + "power-cycle the drive.");
    }

    private async Task<string> EnableAsync(string drive, CancellationToken end)
    {
        await pool.Library.EnableAsync(drive, end);
        await pool.SaveDrivesAsync(end);
        return "The store uses it.";
    }

    private async Task<string> ExportAsync(string barcode, CancellationToken end)
    {
        await pool.Library.ExportAsync(barcode, end);
        return pool.Library.HasChanger ? "It is in a port. Take it out." : "It is ejected. Take it out.";
    }

    private async Task<string> TakeOverAsync(string drive, bool isForced, CancellationToken end)
    {
        if (pool.Settings.Drives.Contains(drive))
            await unfenced.ClearAsync(end);
        await pool.Library.TakeOverAsync(drive, isForced, end);
        return "The store can use it.";
    }

    private async Task<string> CleanAsync(string drive, CancellationToken end)
    {
        await pool.Library.CleanAsync(drive, end);
        return pool.Library.HasChanger ? "It is cleaned."
            : "Its alert is cleared. Insert a cleaning cartridge, unless you have.";
    }
}
