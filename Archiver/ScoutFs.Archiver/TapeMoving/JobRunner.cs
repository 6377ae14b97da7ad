using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.TapeStores;
using ScoutFs.Platform.Text;
using ScoutFs.Tape.Format;
using ScoutFs.Tape.Libraries;

namespace ScoutFs.Archiver.TapeMoving;

/// <summary>Does what the tape commands ask for. Thread-safe.</summary>
internal sealed class JobRunner(TapePool pool, TapeWriter writer, CacheEvictor evictor, UnfencedMovers unfenced)
{
    private readonly CacheRecovery _recovery = new(pool);
    private readonly CartridgeLabeling _labeling = new(pool);
    private readonly CartridgeRepack _repack = new(pool, writer, evictor);

    /// <summary>Runs a job. The failure of one cartridge does not stop the others.</summary>
    public async Task RunAsync(TapeJob job, Action<TapeJobReply.Result> report, CancellationToken end)
    {
        bool hasFailed = false;
        await ReportAsync("", async () =>
        {
            if (job.Verb != "takeover")
            {
                await pool.Library.ClaimDrivesAsync(end);
                await pool.Library.RefreshAsync(expectsChange: true, end);
            }

            foreach (string subject in await ListSubjectsAsync(job, end))
                await ReportAsync(subject, () => RunExclusiveAsync(job, subject, end));
            switch (job.Verb)
            {
                case "flush":
                    await writer.FlushAsync(isForced: true, end);
                    await evictor.TrimAsync(isFull: false, end);
                    long freed = job.HasFlag ? await evictor.EvictAsync(long.MaxValue, sparesHeld: false, end) : 0;
                    var cartridges = await pool.Cache.ListCartridgesAsync(end);
                    if (cartridges.Find(one => one is { State: CartridgeState.Suspect, LastFile: > 0 }) is { } suspect)
                        throw TapePool.Refusal($"Only the new data is safely on tape. {suspect.FindProblem()}");
                    return "All new data and the catalogue are on tape."
                        + (job.HasFlag ? $" {ByteText.Of(freed)} left the cache." : "");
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
            hasFailed |= failure is not null;
            if (failure is not null)
                report(TapeJobReply.Result.Of(subject, failure));
            else if (message is not null)
                report(new(subject, true, message));
        }
    }

    private async Task<IReadOnlyList<string>> ListSubjectsAsync(TapeJob job, CancellationToken end)
    {
        // A recovery fails for a cartridge in a port. If that is the newest, no checkpoint would show it as missing.
        List<string> present = [.. pool.Library.Cartridges
            .Where(one => one.IsReachable || (job.Verb == "recover" && one.IsInPort())).Select(one => one.Barcode)
            .Where(barcode => TapeLabel.IsName(barcode) && !CartridgeLocation.IsCleaning(barcode)).Distinct()];
        switch (job)
        {
            case { Verb: "clean" or "takeover", Subjects: [] }:
                return pool.Settings.Drives;
            case { Verb: "scan", Subjects: [] }:
                return present is [] ? throw TapePool.Refusal("There is no cartridge to scan. Insert one.") : present;
            case { Verb: "recover" }:
                await _recovery.RequireLostAsync(end);
                var done = (await pool.Cache.ListCartridgesAsync(end)).Where(
                    one => one.IsKept && (job.HasFlag || one.Note is null));
                return [.. present.Except(done.Select(one => one.Barcode))];
            default:
                return job.Subjects;
        }
    }

    private async Task<string?> RunExclusiveAsync(TapeJob job, string subject, CancellationToken end)
    {
        if (!pool.Busy.TryAdd(subject, true))
            throw TapePool.Refusal("Another command is working on it. Try again when that has ended.");
        try
        {
            return await (job.Verb switch
            {
                "label" => _labeling.LabelAsync(subject, job.HasFlag, job.EraseStore, end),
                "reuse" => _labeling.ReuseAsync(subject, _repack, end),
                "repack" => _repack.RepackAsync(subject, end),
                "forget" => _repack.ForgetAsync(subject, end),
                "scan" or "recover" => _recovery.ScanAsync(subject, isNamed: job.Subjects.Count > 0, end),
                "verify" => VerifyAsync(subject, end),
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

    private async Task<string> VerifyAsync(string barcode, CancellationToken end)
    {
        _ = await pool.Cache.RequireStoreIdAsync(end);
        _ = await pool.RequireAsync(barcode, end);

        // A write that is in progress ends first.
        await pool.UseAsync(barcode, "identifying", (tape, _) => tape.IdentifyAsync(), end);
        return await new CartridgeScan(
            pool, await pool.RequireAsync(barcode, end), isThorough: true, isRecovering: false).RunAsync(end);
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
