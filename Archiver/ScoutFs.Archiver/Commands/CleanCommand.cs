using System;
using System.CommandLine;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Cleaning;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Merging;
using ScoutFs.Archiver.Sessions;
using ScoutFs.Archiver.Verifying;
using ScoutFs.Hosting;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Commands;

/// <summary><c>clean</c>: deletes copies whose retention period has expired.</summary>
internal static class CleanCommand
{
    /// <summary>The command.</summary>
    public static Command Create(ArchiverHost host)
    {
        var config = ArchiverSession.ConfigOption();
        var dryRun = new Option<bool>("--dry-run") { Description = "Count what would be deleted, but change nothing." };
        var trust = new Option<bool>("--trust-clock")
        {
            Description = "Also count the time in which no archiver ran, or a clock jumped, toward clean.keepDays.",
        };
        var full = new Option<bool>("--full")
        {
            Description = "Examine all inodes, not only those that have changed, and look for copies without a record.",
        };
        var command = new Command(
            "clean",
            "Deletes the copies of data that was deleted or overwritten more than clean.keepDays ago. \"run\" does "
            + "this automatically every clean.everyHours.")
        {
            config, dryRun, trust, full,
        };
        command.SetAction((parse, cancellationToken) => RunAsync(
            host, parse.GetValue(config), parse.GetValue(dryRun), parse.GetValue(trust), parse.GetValue(full),
            cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(
        ArchiverHost host,
        string? config,
        bool isDry,
        bool trustsClock,
        bool isFull,
        CancellationToken cancellationToken)
    {
        using var session = await ArchiverSession.OpenAsync(host, config, cancellationToken);
        await session.RequireAccessAsync(cancellationToken);
        ulong number = await (isDry
            ? session.FindNumberAsync(cancellationToken)
            : session.ClaimNumberAsync(cancellationToken));
        if (!isDry)
            await session.FillFirstAsync(number, cancellationToken);
        var cleaner = new CatalogueCleaner(session.Volume, session.Store, session.Settings.Clean, session.Time)
        {
            TrustsClock = trustsClock,
            IsFull = isFull,
        };
        var result = new CleanResult();
        await ProgressLine.RunAsync(
            () => $"{result.InodeCount} inodes checked. {result.Phase}",
            async _ =>
            {
                var merger = new CatalogueMerger(session.Store, number, cleaner.Damaged, session.Time)
                {
                    Progress = text => result.Phase = text,
                };
                try
                {
                    result = await cleaner.CleanAsync(number, isDry, begun => result = begun, cancellationToken);
                    if (!isDry)
                        await merger.ContinueAsync(cancellationToken);
                }
                finally
                {
                    await CatalogueRepair.RequestAsync(
                        session.Store, number, isDry ? [] : cleaner.Damaged.Messages, cancellationToken);
                }
            });
        string which = result.IsIncremental ? "examined" : "in the catalogue";
        Console.WriteLine($"{result.InodeCount} inodes {which}, {result.DeletedCount} deleted since the last cleaning; "
            + $"{result.ForgottenCount} old copies {(isDry ? "would be " : "")}deleted "
            + $"({ByteText.Of(result.BytesForgotten)})"
            + (result.RepackedCount == 0 ? "" :
                $", {result.RepackedCount} containers {(isDry ? "would be " : "")}repacked")
            + (result.MergedCount == 0 ? "" : $", {result.MergedCount} of them merged"));
        foreach (string notice in result.Notices)
            await Console.Error.WriteLineAsync(notice);
        if (await VolumeRecord.HasHeirsAsync(session.Store, number, cancellationToken))
        {
            await Console.Error.WriteLineAsync(
                "No copies are deleted, because a clone or a rebuilt volume uses them. If that no longer exists, see "
                + "docs/how-to/rebuild-from-the-archive.md.");
        }

        foreach (string damage in cleaner.Damage)
            await Console.Error.WriteLineAsync(NameText.Escape(damage));
        if (!isDry)
            await MaintenanceTimes.NoteCleanedAsync(session.Store, number, session.Time, cancellationToken);
        bool isComplete = isDry || await session.ReplicateAsync(number, cancellationToken);
        return cleaner.Damage.Any() || !isComplete ? ExitCodes.Failed : ExitCodes.Success;
    }
}
