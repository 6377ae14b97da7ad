using System;
using System.CommandLine;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Merging;
using ScoutFs.Archiver.Sessions;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Hosting;
using ScoutFs.Platform.Processes;

namespace ScoutFs.Archiver.Commands;

/// <summary><c>upgrade</c>: converts the archive to the current format.</summary>
internal static class UpgradeCommand
{
    /// <summary>The command.</summary>
    public static Command Create(ArchiverHost host)
    {
        var command = new ArchiverCommand(
            host,
            "upgrade",
            "Converts the archive to format 5, which has an indexed catalogue. From format 3 or 4, archivers may "
            + "keep running; otherwise stop them first. All of them must support format 5. Repeat the command to "
            + "resume.");
        _ = command.AddConfig();
        return command.WithStores(async (tracked, parse, end) =>
        {
            var settings = command.ReadSettings(parse);
            using var stores = await StoreSet.OpenAsync(settings.Stores, tracked.Open, host.Time, end);
            stores.Process = host.Process;
            return await RunAsync(host, stores.First, end);
        });
    }

    private static async Task<int> RunAsync(ArchiverHost host, ArchiveStore store, CancellationToken cancellationToken)
    {
        await MarkedErrors.NoteAsync("Checking which archivers are running. This can take 40 seconds.");
        bool isUpgraded = await FormatUpgrade.RunAsync(store, host.Time, cancellationToken);
        string phase = "Indexing the catalogue";
        await ProgressLine.RunAsync(() => phase, async report =>
        {
            foreach (string notice in await FormatUpgrade.IndexAsync(
                store, text => phase = text, host.Time, cancellationToken))
                report(notice);
        });
        int format = await StoreMark.ReadFormatAsync(store, cancellationToken);
        Console.WriteLine($"The archive {store.Name} has format {format} {(isUpgraded ? "now" : "already")}.");
        return ExitCodes.Success;
    }
}
