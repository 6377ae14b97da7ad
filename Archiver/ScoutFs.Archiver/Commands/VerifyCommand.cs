using System;
using System.CommandLine;
using System.Globalization;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Moving;
using ScoutFs.Archiver.Repairing;
using ScoutFs.Hosting;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Commands;

/// <summary><c>verify</c>: compares volume, catalogue and store, and repairs the archive.</summary>
internal static class VerifyCommand
{
    /// <summary>The command.</summary>
    public static Command Create()
    {
        var config = ArchiverSession.ConfigOption();
        var quick = new Option<bool>("--quick") { Description = "Check only the existence and length of each copy." };
        var command = new Command(
            "verify",
            "Compares the volume with the catalogue, and online data and each file's newest copy in every store with "
            + "their checksum. Repairs copies from another store or the volume where it can. Exits with status 1 when "
            + "it found a fault.")
        {
            config, quick,
        };
        command.SetAction((parse, cancellationToken) =>
            RunAsync(parse.GetValue(config), parse.GetValue(quick), cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(string? config, bool isQuick, CancellationToken cancellationToken)
    {
        using var session = await ArchiverSession.OpenAsync(config, cancellationToken);
        await session.RequireAccessAsync(cancellationToken);
        var epoch = await session.BeginEpochAsync(cancellationToken);
        ulong number = epoch.Number;
        var (positions, _) = await MoverGroup.ReadAllAsync(session.Store, number, cancellationToken);
        ArchiveCheck? check = null;
        CatalogueRepair? repair = null;
        await ProgressLine.RunAsync(() => Describe(check, repair), async report =>
        {
            using var replicator = session.MakeReplicator(number, Say);
            repair = new CatalogueRepair(session.Volume, session.Store, number, replicator, Say, TimeProvider.System)
            {
                Claim = epoch.ClaimAsync,
            };
            _ = await repair.RunAsync(readsParts: true, cancellationToken);
            check = new ArchiveCheck(
                session.Volume, session.Store, number, session.Settings.Archive, Say, TimeProvider.System)
            {
                IsQuick = isQuick,
                Replicator = replicator,
            };
            await check.RunAsync(positions, cancellationToken);
            await check.NoteTimeAsync(cancellationToken);
            if (replicator.ObjectCount > 0)
                report($"Replication was behind: {replicator.ObjectCount} objects were copied between the stores.");

            void Say(string message) => report(NameText.Escape(message));
        });

        if (check!.OnlineCount > 0)
            await Console.Error.WriteLineAsync($"The data of {check.OnlineCount} online files was compared, too.");
        Console.WriteLine(Describe(check, repair));
        return check.FaultCount + repair!.RepairedCount == 0 ? ExitCodes.Success : ExitCodes.Failed;
    }

    private static string Describe(ArchiveCheck? check, CatalogueRepair? repair) => check is null || repair is null
        ? "Reading the catalogue"
        : string.Create(
            CultureInfo.InvariantCulture,
            $"{check.CountCopies} copies compared ({ByteText.Of(check.Bytes)}), "
            + $"{check.FaultCount + repair.RepairedCount} wrong")
        + (check.RepairedCount + repair.RepairedCount is > 0 and var repaired
            ? string.Create(CultureInfo.InvariantCulture, $", {repaired} repaired")
            : "");
}
