using System;
using System.CommandLine;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Moving;
using ScoutFs.Hosting;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Commands;

/// <summary><c>clean</c>: forgets what was deleted or overwritten long ago.</summary>
internal static class CleanCommand
{
    /// <summary>The command.</summary>
    public static Command Create()
    {
        var config = ArchiverSession.ConfigOption();
        var dryRun = new Option<bool>("--dry-run") { Description = "Only count." };
        var command = new Command(
            "clean",
            "Deletes copies of what was deleted or overwritten longer ago than clean.keepDays. \"run\" does it now and "
            + "then by itself.")
        {
            config, dryRun,
        };
        command.SetAction((parse, cancellationToken) =>
            RunAsync(parse.GetValue(config), parse.GetValue(dryRun), cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(string? config, bool isDry, CancellationToken cancellationToken)
    {
        using var session = await ArchiverSession.OpenAsync(config, cancellationToken);
        await session.RequireAccessAsync(cancellationToken);
        ulong number = await session.FindNumberAsync(cancellationToken);
        if (!isDry)
            await session.FillFirstAsync(number, cancellationToken);
        var cleaner = new CatalogueCleaner(
            session.Volume, session.Store, session.Settings.Clean, TimeProvider.System);
        long looked = 0;
        var result = new CleanResult();
        await ProgressLine.RunAsync(
            () => string.Create(CultureInfo.InvariantCulture, $"{looked} inodes looked at"),
            async _ => result = await cleaner.CleanAsync(
                number, isDry, count => Volatile.Write(ref looked, count), cancellationToken));
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{result.InodeCount} inodes in the catalogue, {result.DeletedCount} deleted since the last time; ")
            + string.Create(
                CultureInfo.InvariantCulture,
                $"{result.ForgottenCount} old copies {(isDry ? "would be " : "")}deleted ")
            + $"({ByteText.Of(result.BytesForgotten)})"
            + (result.RepackedCount == 0 ? "" : string.Create(
                CultureInfo.InvariantCulture,
                $", {result.RepackedCount} containers {(isDry ? "would be " : "")}repacked")));
        foreach (string damage in cleaner.Damage)
            await Console.Error.WriteLineAsync(NameText.Escape(damage));
        bool isComplete = isDry || await session.ReplicateAsync(number, cancellationToken);
        return cleaner.Damage.Any() || !isComplete ? ExitCodes.Failed : ExitCodes.Success;
    }
}
