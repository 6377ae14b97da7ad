using System;
using System.Collections.Generic;
using System.CommandLine;
using System.Globalization;
using System.Linq;
using System.Text.Json;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Health;
using ScoutFs.Archiver.Ownership;
using ScoutFs.Archiver.Sessions;
using ScoutFs.Archiver.Sharing;
using ScoutFs.Hosting;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Commands;

/// <summary><c>status</c>: how far the archive is behind the volume, and whether that is healthy.</summary>
internal static class StatusCommand
{
    /// <summary>The command.</summary>
    public static Command Create(ArchiverHost host)
    {
        var config = ArchiverSession.ConfigOption();
        var json = new Option<bool>("--json") { Description = "Print one JSON document." };
        var command = new Command(
            "status",
            "Shows the running archivers, unarchived changes and failed files. Exits with status 1 if something needs "
            + "attention.")
        {
            config, json,
        };
        command.SetAction((parse, cancellationToken) =>
            RunAsync(host, parse.GetValue(config), parse.GetValue(json), cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(
        ArchiverHost host, string? config, bool isJson, CancellationToken cancellationToken)
    {
        await using var session = await ArchiverSession.OpenAsync(host, config, cancellationToken);
        await session.WarnOfPathsAsync(cancellationToken);
        var epoch = await VolumeEpoch.FindAsync(session.Volume, session.Store, cancellationToken);
        if (epoch.Notice is { } notice)
            await Console.Error.WriteLineAsync(notice);
        var status = await new StatusReader(session.Volume, session.Store, session.Time)
            .ReadAsync(epoch, session.Settings.Release, cancellationToken);
        var problems = status.ListProblems(session.Settings).ToList();
        if (isJson)
        {
            WriteJson(session, status, problems);
        }
        else
        {
            foreach (string line in ListLines(session, status, problems))
                Console.WriteLine(NameText.Escape(line));
        }

        return problems.Count == 0 ? ExitCodes.Success : ExitCodes.Failed;
    }

    private static IEnumerable<string> ListLines(ArchiverSession session, ArchiveStatus status, List<string> problems)
    {
        string more = status.OpenChanges == ArchiveStatus.MaxCounted ? " or more" : "";
        yield return $"Volume   {session.Settings.Volume}, {status.UsedPercent:0.#} % full";
        yield return $"Archive  {session.Store.Name}";
        foreach (var store in status.Stores.Where(_ => status.Stores.Count > 1))
        {
            string state = store.Fault is not null ? "unavailable"
                : store.PendingParts > 0 ? $"{store.PendingParts} catalogue parts behind"
                : "up to date";
            yield return $"Store    {store.Name} ({store.Location}): {state}";
        }

        if (status.Scrub is { Started: > 0 } scrub)
        {
            string state = scrub.NextIno > 0
                ? $"at inode {scrub.NextIno}, "
                    + SharedPass.TextOf(
                        scrub.Done, scrub.SecondsLeft > 0 ? TimeSpan.FromSeconds(scrub.SecondsLeft) : null)
                : $"finished {DateTimeOffset.FromUnixTimeSeconds(scrub.Finished):u}";
            yield return $"Scrub    {state}: {scrub.Copies} copies ({ByteText.Of(scrub.Bytes)}), "
                + $"{scrub.Repaired} faults repaired, {scrub.Unrepaired} not; "
                + $"{scrub.OnlineFiles} online files, {scrub.CorruptFiles} corrupt";
        }

        if (status.Times.Cleaned is { } cleaned)
            yield return $"Cleaned  {cleaned:u}";
        yield return $"Movers   {(status.Alive.Count == 0 ? "none" : string.Join(", ", status.Alive))}";
        yield return $"To do    {status.OpenChanges}{more} changed files";
        if (status.OldestChange is { } age)
            yield return $"Oldest   {(long)age.TotalHours}:{age:mm\\:ss} (h:mm:ss) unarchived";
        if (status.CleanRefusal is not null)
            yield return $"Clean    {status.CleanRefusal}";
        if (status.ReleaseRefusal is { } refusal)
            yield return $"Release  {refusal}";
        foreach (var (_, path, cause) in status.Failed)
            yield return $"Failed   {path}: {cause}";
        if (status.FailedCount - status.Failed.Count is > 0 and int others)
            yield return $"Failed   {others} more files, which the log names";
        foreach (string problem in problems.DefaultIfEmpty("healthy"))
            yield return $"Health   {problem}";
    }

    private static void WriteJson(ArchiverSession session, ArchiveStatus status, List<string> problems)
    {
        using (var writer = new Utf8JsonWriter(Console.OpenStandardOutput()))
        {
            writer.WriteStartObject();
            writer.WriteString("volume", session.Settings.Volume);
            writer.WriteString("fsid", status.Fsid.ToString("x16", CultureInfo.InvariantCulture));
            writer.WriteString("archive", session.Store.Name);
            writer.WriteNumber("used_percent", Math.Round(status.UsedPercent, 1));
            writer.WriteNumber("open_changes", status.OpenChanges);
            writer.WriteString("release_refused", status.ReleaseRefusal);
            writer.WriteString("clean_refused", status.CleanRefusal);
            WriteTexts(writer, "movers", status.Alive);
            writer.WriteNumber("oldest_change_seconds", (long)(status.OldestChange?.TotalSeconds ?? 0));
            writer.WriteNumber("failed_count", status.FailedCount);
            writer.WriteNumber("marked_count", status.MarkedCount);
            writer.WriteNumber("cleaned", status.Times.Cleaned?.ToUnixTimeSeconds() ?? 0);
            writer.WriteStartArray("failed");
            foreach (var (ino, path, cause) in status.Failed)
            {
                writer.WriteStartObject();
                writer.WriteNumber("ino", ino);
                writer.WriteString("path", NameText.Readable(path));
                writer.WriteString("cause", cause);
                writer.WriteEndObject();
            }

            writer.WriteEndArray();
            writer.WriteStartArray("stores");
            foreach (var store in status.Stores)
            {
                writer.WriteStartObject();
                writer.WriteString("name", store.Name);
                writer.WriteString("location", store.Location);
                writer.WriteString("fault", store.Fault);
                writer.WriteNumber("pending_parts", store.PendingParts);
                writer.WriteNumber("lag_seconds", (long)store.Lag.TotalSeconds);
                writer.WriteEndObject();
            }

            writer.WriteEndArray();
            writer.WritePropertyName("scrub");
            JsonSerializer.Serialize(writer, status.Scrub, PassJson.Default.ScrubState);
            writer.WriteBoolean("healthy", problems.Count == 0);
            WriteTexts(writer, "problems", problems);
            writer.WriteEndObject();
        }

        Console.WriteLine();
    }

    private static void WriteTexts(Utf8JsonWriter writer, string name, IEnumerable<string> texts)
    {
        writer.WriteStartArray(name);
        foreach (string text in texts)
            writer.WriteStringValue(text);
        writer.WriteEndArray();
    }
}
