using System;
using System.CommandLine;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Cleaning;
using ScoutFs.Archiver.Ownership;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Retention;
using ScoutFs.Archiver.Sessions;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Hosting;
using ScoutFs.Platform.Processes;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Commands;

/// <summary><c>retention</c>: shows or changes how long the archive keeps deleted data.</summary>
internal static class RetentionCommand
{
    /// <summary>The command.</summary>
    public static Command Create(ArchiverHost host)
    {
        var command = new ArchiverCommand(
            host,
            "retention",
            "Shows or changes how long the archive keeps deleted and overwritten data, for all of its volumes. A "
            + "rule's --keep can lengthen that period for its files. Only this command shortens a period that it or "
            + "clean.keepDays has set. It then lists what expires for this volume, and logs the totals. "
            + "\"retire --now\" waives the period for a clone or a drill.");
        _ = command.AddConfig();
        var days = command.AddValue<int?>(
            "--keep-days",
            "DAYS",
            "The new period. For a deleted file, it counts from the cleaning that found the deletion.");
        var dryRun = command.AddFlag("--dry-run", "List what would expire, but keep the period.");
        command.ChangingOptions = [days];
        days.Validators.Add(result =>
        {
            if (result.Tokens is [var token] && int.TryParse(token.Value, out int count)
                && count is < 0 or > ArchiveRetention.MaxDays)
                result.AddError($"--keep-days takes 0 to {ArchiveRetention.MaxDays}.");
        });
        return command.WithSession(async (session, parse, cancellationToken) =>
        {
            var (volume, store, settings) = (session.Volume, session.Store, session.Settings.Clean);
            var retention = await ArchiveRetention.FindAsync(volume, store, settings, cancellationToken);
            if (parse.GetValue(days) is { } count)
            {
                var next = retention.ChangeTo(TimeSpan.FromDays(count), settings);
                await session.RequireAccessAsync(cancellationToken);
                await next.RequireAgreementAsync(store, cancellationToken);
                string effect = next.Period < retention.Period ? await PlanAsync(session, next, cancellationToken) : "";
                if (!parse.GetValue(dryRun))
                    await (retention = next).WriteAsync(volume, store, effect, cancellationToken);
            }

            foreach (string? line in await ArchiveRetention.ReadLogAsync(store, cancellationToken))
                Console.WriteLine(NameText.Escape($"{line}".Trim()));
            var recorded = await ArchiveRetention.ReadAsync(volume, store, cancellationToken) ?? retention;
            Console.WriteLine($"The archive keeps deleted and overwritten data for {recorded.Period.Days} days.");
            if (recorded.Period != retention.Period)
            {
                Console.WriteLine(
                    $"clean.keepDays changes that to {retention.Period.Days} days when an archiver starts with this "
                    + "configuration. Restart the archiver, or use --keep-days.");
            }

            return ExitCodes.Success;
        });
    }

    private static async Task<string> PlanAsync(
        ArchiverSession session, ArchiveRetention next, CancellationToken cancellationToken)
    {
        var epoch = await VolumeEpoch.FindAsync(session.Volume, session.Store, cancellationToken);
        foreach (ulong other in (await session.Store.ListVolumesAsync(cancellationToken))
            .Except([epoch.Number]))
        {
            var users = await Retirement.ListUsersAsync(session.Store, other, cancellationToken);
            if ((other == epoch.Earlier || users.Contains(epoch.Number))
                && await Retirement.FindAsync(session.Store, other, cancellationToken) is null)
            {
                throw new NodeException(
                    $"This volume is a clone, rollback or rebuild of {other:x16}, whose data would expire too. Nothing "
                    + "was changed. Run the command on that volume. If it no longer exists, retire it first.");
            }

            if (!await Retirement.HasExpiredAsync(session.Store, other, cancellationToken))
                await MarkedErrors.NoteAsync($"The period also applies to the volume {other:x16}.");
        }

        using var scratch = new ScratchFile();
        var view = new DryRunView(session.Store, scratch);
        await next.WriteAsync(null, view, "", cancellationToken);
        var cleaner = new CatalogueCleaner(session.Volume, view, session.Settings.Clean, session.Time)
        {
            Deleted = CleanCommand.Print,
            TrustsClock = true,
        };
        var result = await CleanCommand.ShowAsync(cleaner, epoch.Number, isDry: true, cancellationToken);
        string effect = $"{result.ExpiredCount} copies of the volume {epoch.Number:x16} expire. The next cleaning "
            + $"frees {ByteText.Of(result.BytesForgotten)} in all. {result.DeletedCount} newly deleted files follow "
            + "later.";
        Console.WriteLine(effect);
        return $"Shortened: {effect}";
    }
}
