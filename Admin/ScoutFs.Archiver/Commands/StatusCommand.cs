using System;
using System.CommandLine;
using System.Globalization;
using System.Linq;
using System.Text.Json;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Moving;
using ScoutFs.Archiver.Planning;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Service;

namespace ScoutFs.Archiver.Commands;

/// <summary><c>status</c>: how far the archive is behind the volume.</summary>
internal static class StatusCommand
{
    private const int MostCounted = 100_000;

    /// <summary>The command.</summary>
    public static Command Create()
    {
        var config = ArchiverSession.ConfigOption();
        var json = new Option<bool>("--json") { Description = "Print one JSON document." };
        var command = new Command("status", "Shows how full the volume is, who archives it, and what is still to do.")
        {
            config, json,
        };
        command.SetAction((parse, cancellationToken) =>
            RunAsync(parse.GetValue(config), parse.GetValue(json), cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(string? config, bool isJson, CancellationToken cancellationToken)
    {
        using var session = await ArchiverSession.OpenAsync(config, cancellationToken);
        var space = await session.Volume.GetSpaceAsync(cancellationToken);
        ulong number = await session.FindNumberAsync(cancellationToken);
        var (positions, movers) = await MoverGroup.ReadAllAsync(session.Store, number, cancellationToken);
        ulong first = positions.FirstOpen([.. Enumerable.Range(0, WorkShares.Count)]);
        int count = 0;
        if (first <= space.CommittedSeq)
        {
            await foreach (var change in session.Volume.ListChangesAsync(first, space.CommittedSeq, cancellationToken))
            {
                // The root changes whenever an archiver notes how far it is.
                count += change.Ino == InodeState.RootIno || positions.IsDone(change.Ino, change.Seq) ? 0 : 1;
                if (count == MostCounted)
                    break;
            }
        }

        string? refusal = await LinuxReaders.WhyNotReleaseAsync(
            session.Volume, session.Settings.Release, cancellationToken);
        if (isJson)
        {
            await using (var writer = new Utf8JsonWriter(Console.OpenStandardOutput()))
            {
                writer.WriteStartObject();
                writer.WriteString("volume", session.Settings.Volume);
                writer.WriteString("fsid", space.Fsid.ToString("x16", CultureInfo.InvariantCulture));
                writer.WriteString("archive", session.Store.Name);
                writer.WriteNumber("used_percent", Math.Round(space.UsedPercent, 1));
                writer.WriteNumber("open_changes", count);
                writer.WriteString("release_refused", refusal);
                writer.WriteStartArray("movers");
                foreach (string mover in movers)
                    writer.WriteStringValue(mover);
                writer.WriteEndArray();
                writer.WriteEndObject();
            }

            Console.WriteLine();
            return ExitCodes.Success;
        }

        string more = count == MostCounted ? " or more" : "";
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture, $"Volume   {session.Settings.Volume}, {space.UsedPercent:0.#} % full"));
        Console.WriteLine($"Archive  {session.Store.Name}");
        Console.WriteLine($"Movers   {(movers.Count == 0 ? "none" : string.Join(", ", movers))}");
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"To do    {count}{more} changed files"));
        if (refusal is not null)
            Console.WriteLine($"Release  {refusal}");
        return ExitCodes.Success;
    }
}
