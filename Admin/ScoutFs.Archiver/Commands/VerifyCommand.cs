using System;
using System.CommandLine;
using System.Globalization;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Service;
using ScoutFs.Volume.Offline;

namespace ScoutFs.Archiver.Commands;

/// <summary><c>verify</c>: reads the archive and compares it with its checksums.</summary>
internal static class VerifyCommand
{
    /// <summary>The command.</summary>
    public static Command Create()
    {
        var config = ArchiverSession.ConfigOption();
        var quick = new Option<bool>("--quick") { Description = "Only look whether each copy is there in its length." };
        var command = new Command(
            "verify",
            "Reads the newest copy of each file in the archive and compares its checksum. Ends with 1 when one is "
            + "wrong.")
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
        var contents = new ContentsArchive(session.Volume, session.Store, readsBack: false);
        ulong number = await session.FindNumberAsync(cancellationToken);
        var parts = await CatalogueReader.ListAsync(session.Store, number, cancellationToken);
        long count = 0;
        long bytes = 0;
        long faults = 0;
        string Describe() => string.Create(
            CultureInfo.InvariantCulture, $"{count} copies compared ({ByteText.Of(bytes)}), {faults} wrong");
        await ProgressLine.RunAsync(Describe, async say =>
        {
            await foreach (var records in CatalogueReader.ReadInodesAsync(
                session.Store, parts, damage => Report(damage.Message), cancellationToken))
            {
                if (records[^1].Copy is not { } copy)
                    continue;
                string? fault = isQuick
                    ? await contents.IsThereAsync(copy, cancellationToken) ? null : $"{copy.Key} is missing."
                    : await contents.FindFaultAsync(copy, cancellationToken);
                count++;
                bytes += (long)copy.Bytes;
                if (fault is not null)
                    Report($"{await session.Volume.NameAsync(records[^1].Ino, cancellationToken)}: {fault}");
            }

            void Report(string sentence)
            {
                faults++;
                say(NameText.Escape(sentence));
            }
        });
        Console.WriteLine(Describe());
        return faults == 0 ? ExitCodes.Success : ExitCodes.Failed;
    }
}
