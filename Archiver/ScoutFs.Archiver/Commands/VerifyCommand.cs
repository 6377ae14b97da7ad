using System;
using System.Collections.Generic;
using System.CommandLine;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Files;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Ownership;
using ScoutFs.Archiver.Retention;
using ScoutFs.Archiver.Sessions;
using ScoutFs.Archiver.Sharing;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Verifying;
using ScoutFs.Hosting;
using ScoutFs.Platform.Processes;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Commands;

/// <summary><c>verify</c>: compares volume, catalogue and store, and repairs the archive.</summary>
internal static class VerifyCommand
{
    /// <summary>The command.</summary>
    public static Command Create(ArchiverHost host)
    {
        var command = new ArchiverCommand(
            host,
            "verify",
            "Compares the volume with the catalogue, and online data and copies with their checksum, unless that "
            + "needs a restore or a tape. Without PATH, that includes earlier versions and deleted files. It skips "
            + "copies that a rule has made surplus. Repairs copies from another store or the volume where it can. "
            + "Exits with status 1 when it found a fault.");
        var paths = command.AddPaths(
            ArgumentArity.ZeroOrMore, "Files or directories to verify. [default: the whole volume]");
        _ = command.AddConfig();
        var quick = command.AddFlag("--quick", "Check only the existence and length of each copy.");
        var resume = command.AddFlag(
            "--resume",
            "Continue the last verification if it was interrupted within 7 days, or share its work if it is running.");
        var accept = command.AddFlag(
            "--accept-loss",
            "Give up lost history, so that it is no longer a fault: periods, and without --quick, earlier versions and "
            + "deleted files that no store has intact.");
        var cold = command.AddFlag(
            "--cold",
            "Also restore the cold copies that were not verified within a year; the service bills that. Repeat it "
            + "until it exits with status 0. For tapes, use \"tape verify\".");
        var from = command.AddValue<string?>(
            "--from",
            "FSID",
            "Verify the history of another volume of the archive instead, such as a lost or retired one, or this one "
            + "before a rollback.");
        command.Validators.Add(result =>
        {
            if (result.GetResult(from) is not null
                && (result.GetValue(resume) || result.GetResult(paths)?.Tokens.Count > 0))
                result.AddError("--from verifies all of another volume in one run. Give neither PATH nor --resume.");
            if (result.GetValue(cold) && result.GetValue(quick))
                result.AddError("--quick reads no copy, so it cannot be combined with --cold.");
            if (result.GetValue(resume) && result.GetResult(paths)?.Tokens.Count > 0)
                result.AddError("--resume applies only to the whole archive. Give no PATH.");
        });
        return command.WithSession((session, parse, cancellationToken) => RunAsync(
            session,
            parse.GetValue(paths) ?? [],
            parse.GetValue(from),
            parse.GetValue(quick),
            parse.GetValue(resume),
            parse.GetValue(accept),
            parse.GetValue(cold),
            cancellationToken));
    }

    private static async Task<ulong> ChooseAsync(ArchiveView store, ulong own, string from, CancellationToken end)
    {
        ulong number = (await VolumeChoice.ChooseOtherAsync(store, own, from, end)).Number;
        return await Retirement.HasExpiredAsync(store, number, end)
            ? throw new NodeException(
                $"The history of the retired volume {number:x16} has expired, so there is nothing to verify. Without "
                + "--from, \"verify\" covers those of its copies that this volume uses.",
                ExitCodes.Usage)
            : number;
    }

    // The check itself reports a store that fails.
    private static async Task<List<DateTimeOffset>> ListCartridgeLossesAsync(
        ArchiverSession session, CancellationToken end)
    {
        List<DateTimeOffset> lostAt = [];
        foreach (var store in session.Stores.All.Where(one => one.Traits.HasRemovableMedia))
        {
            _ = await Attempt.OnStoreAsync(
                async () => lostAt.AddRange((await store.ReadMediaHealthAsync(end))?.LostAt ?? []));
        }

        return lostAt;
    }

    private static async Task<int> RunAsync(
        ArchiverSession session,
        string[] paths,
        string? from,
        bool isQuick,
        bool resumes,
        bool acceptsLoss,
        bool restoresCold,
        CancellationToken cancellationToken)
    {
        session.AllowTapeWaits();
        await session.RequireAccessAsync(cancellationToken);
        var epoch = await session.BeginEpochAsync(cancellationToken);
        var (volume, store, number, time) = (session.Volume, session.Store, epoch.Number, session.Time);
        ulong? other = from is null ? null : await ChooseAsync(store, number, from, cancellationToken);
        var progress = () => "Reading the catalogue";
        var totals = new CheckTotals();
        await ProgressLine.RunAsync(() => progress(), async report =>
        {
            using var replicator = session.MakeReplicator(number, Warn);
            var check = new ArchiveCheck(volume, store, other ?? number, session.Settings.Archive, Warn, time)
            {
                IsOfOtherVolume = other is not null,
                IsQuick = isQuick,
                ChecksHistory = true,
                AcceptsLoss = acceptsLoss && !isQuick,
                RestoresCold = restoresCold,
                ToleratesCorruption = true,
                Replicator = replicator,
            };
            if (other is not null)
            {
                progress = () => Describe(check.Totals);
                await check.CheckArchiveAsync(cancellationToken);
                totals = check.Totals.Add(new CheckTotals(Faults: replicator.LostCount > 0 ? 1 : 0));
                return;
            }

            var (positions, _) = await MoverGroup.ReadAllAsync(store, number, cancellationToken);
            var shared = new SharedCheck(store, number, check, time) { Report = report };
            if (resumes)
            {
                report(await shared.TryResumeAsync(cancellationToken)
                    ? $"Continuing the verification that began at {ClockLog.TextOf(shared.Pass!.Plan.Started / 1000)}."
                    : "No verification of the last 7 days is unfinished, so a new one begins.");
            }

            var repair = new CatalogueRepair(volume, store, number, replicator, Warn, time)
            {
                Claim = epoch.ClaimAsync,
            };
            bool isIntact = await repair.RunAsync(
                readsParts: paths.Length == 0 && shared.Pass is null, cancellationToken);
            progress = () => $"{Describe(check.Totals)}. {shared.Pass?.Describe()}";
            totals = paths.Length > 0 ? await WalkAsync() : await CheckAllAsync();
            if (paths.Length == 0 && totals.Faults > check.FaultCount)
                report("Other processes of this verification found faults, or left out a store. See their output.");
            totals = totals.Add(new CheckTotals(Faults: repair.RepairedCount, Repaired: repair.RepairedCount));

            // The check reads only the records and copies that it needs, and no index.
            if ((!isIntact || replicator.LostCount > 0) && totals.Faults == totals.Repaired)
                totals = totals.Add(new CheckTotals(Faults: 1));
            if (replicator.ObjectCount > 0)
                report($"Replication was behind: {replicator.ObjectCount} objects were copied between the stores.");

            void Warn(string message) => report(NameText.Escape(message));

            // The time of the check cannot show that it covers a cartridge that was given up while a clock was ahead.
            async Task<CheckTotals> CheckAllAsync()
            {
                var lostAt = shared.Pass is null ? await ListCartridgeLossesAsync(session, cancellationToken) : [];
                var all = await shared.RunAsync(positions, cancellationToken);
                if (!all.IsIncomplete && lostAt.Exists(at => at > time.GetUtcNow()))
                    await MaintenanceTimes.NoteCheckedLossesAsync(store, number, lostAt, cancellationToken);
                return all;
            }

            async Task<CheckTotals> WalkAsync()
            {
                long failed = 0;
                await check.BeginAsync(checksParts: false, cancellationToken);
                await using var catalogue = await CatalogueSnapshot.TakeAsync(
                    store, number, KeyRanges.None, cancellationToken);
                var walk = new TreeWalk(volume, new FileChecking(check, catalogue, positions), (file, _, result) =>
                {
                    if (result.Outcome != FileOutcome.Failed)
                        return;
                    failed++;
                    Warn($"{file.Path}: {result.Message}");
                });
                await walk.RunAsync(paths, cancellationToken);
                await check.EndAsync(cancellationToken);
                return check.Totals.Add(new CheckTotals(Faults: failed));
            }
        });
        foreach (string fault in await ArchiveCheck.FindRecoveryFaultsAsync(session.Stores, cancellationToken))
        {
            await MarkedErrors.NoteAsync(fault);
            totals = totals.Add(new CheckTotals(Faults: 1));
        }

        List<string> omitted = [];
        foreach (ulong one in (await store.ListVolumesAsync(cancellationToken)).Union([number]))
        {
            if (one != number && other is null && paths.Length == 0
                && !await Retirement.HasExpiredAsync(store, one, cancellationToken))
                omitted.Add($"{one:x16}");
            var history = new LostHistory(store, one);
            foreach (var found in await history.ListCurrentAsync(epoch, cancellationToken))
            {
                var loss = found with { IsAccepted = found.IsAccepted || acceptsLoss };
                if (loss != found)
                    await history.RecordAsync(loss, cancellationToken);
                await MarkedErrors.NoteAsync((one == number ? "" : $"Volume {one:x16}: ") + loss.Message);
                totals = totals.Add(new CheckTotals(Faults: loss.IsAccepted ? 0 : 1));
            }
        }

        if (omitted.Count > 0)
        {
            await MarkedErrors.NoteAsync(
                $"The history of the archive's other volumes was not verified: {string.Join(", ", omitted)}. Verify "
                + "each where it is mounted, or with \"scoutfs-archiver verify --from FSID\".");
        }

        if (totals.Cold > 0)
            await MarkedErrors.NoteAsync($"{totals.Cold} copies are cold, so only their lengths were compared.");
        if (totals.Pending > 0)
        {
            await MarkedErrors.NoteAsync(
                $"{totals.Pending} copies are not on tape yet. \"scoutfs-archiver tape flush\" writes them.");
        }

        if (totals.Unverified > 0)
        {
            await MarkedErrors.NoteAsync(
                $"{totals.Unverified} cold copies were not verified in their store within a year. " + (restoresCold
                    ? "Their restore was requested. Repeat this command when it has finished, within a week."
                    : "\"scoutfs-archiver verify --cold\" restores and reads them."));
        }

        if (totals.Online > 0)
            await MarkedErrors.NoteAsync($"The data of {totals.Online} online files was compared, too.");
        if (totals.Uncompared > 0)
        {
            await MarkedErrors.NoteAsync(
                $"The online data of {totals.Uncompared} sparse or partly offline files was not compared, because "
                + "their copies are cold or unreadable. \"scoutfs-archiver compare\" names them.");
        }

        Console.WriteLine(Describe(totals));
        return totals.Faults == 0 && !(restoresCold && totals.Unverified > 0) ? ExitCodes.Success : ExitCodes.Failed;
    }

    private static string Describe(CheckTotals totals) =>
        $"{totals.Copies} copies compared ({ByteText.Of(totals.Bytes)}), {totals.Faults} wrong"
        + (totals.Repaired > 0 ? $", {totals.Repaired} repaired" : "");
}
