using System;
using System.Collections.Generic;
using System.CommandLine;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Health;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Sessions;
using ScoutFs.Archiver.Sharing;
using ScoutFs.Archiver.Stores;
using ScoutFs.Hosting;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Commands;

/// <summary><c>status</c>: how far the archive is behind the volume, and whether that is healthy.</summary>
internal static class StatusCommand
{
    /// <summary>The command.</summary>
    public static Command Create(ArchiverHost host)
    {
        var command = new ArchiverCommand(
            host,
            "status",
            "Shows the running archivers, unarchived changes and failed files. Exits with status 1 if something needs "
            + "attention.");
        _ = command.AddConfig();
        var json = command.AddFlag("--json", "Print one JSON document.");
        return command.WithSession((session, parse, cancellationToken) =>
            RunAsync(session, parse.GetValue(json), cancellationToken));
    }

    private static async Task<int> RunAsync(ArchiverSession session, bool isJson, CancellationToken cancellationToken)
    {
        await session.WarnOfPathsAsync(cancellationToken);
        var status = await ReadAsync(session, cancellationToken);
        var problems = status.ListProblems(session.Settings).ToList();
        if (isJson)
        {
            Console.WriteLine(ToJson(session, status, problems).ToJsonString());
        }
        else
        {
            foreach (string line in ListLines(session, status, problems))
                Console.WriteLine(NameText.Escape(line));
        }

        return problems.Count == 0 ? ExitCodes.Success : ExitCodes.Failed;
    }

    private static async Task<ArchiveStatus> ReadAsync(ArchiverSession session, CancellationToken cancellationToken)
    {
        try
        {
            var epoch = await session.ReadEpochAsync(cancellationToken);
            return await new StatusReader(session.Volume, session.Store, session.Time)
                .ReadAsync(epoch, session.Settings.Release, cancellationToken);
        }
        catch (StoreException exception) when (session.Stores.All.Count > 1)
        {
            var others = (await StoreHealth.ReadAsync(session.Stores, null, session.Time, cancellationToken)).Skip(1)
                .Select(store => store.FindProblem(TimeSpan.MaxValue)?.Message
                    ?? $"The store \"{store.Name}\" is available for recalls.");
            throw new StoreException(string.Join(' ', others.Prepend(exception.Message)), inner: exception);
        }
    }

    private static IEnumerable<string> ListLines(ArchiverSession session, ArchiveStatus status, List<Problem> problems)
    {
        string more = status.OpenChanges == ArchiveStatus.MaxCounted ? " or more" : "";
        yield return $"Volume   {session.Settings.Volume}, {status.UsedPercent:0.#} % full";
        yield return $"Archive  {session.Store.Name}";
        foreach (var store in status.Stores.Where(_ => status.Stores.Count > 1))
        {
            string state = store.Fault is not null ? (store.IsOnlyRead ? "only read" : "unavailable")
                : status.IsRolledBack ? (store == status.Stores[0] ? "incomplete" : "not compared with the first yet")
                : store.PendingParts > 0 ? $"{store.PendingParts} catalogue parts behind"
                : "up to date";
            yield return $"Store    {store.Name} ({store.Location}): {state}";
        }

        foreach (var (name, media) in status.Stores.Where(
            store => store.Media is not null).Select(store => (store.Name, store.Media!)))
        {
            string work = string.Join(", ", media.Activities.DefaultIfEmpty("idle"));
            yield return $"Tape     {name}: {ByteText.Of(media.QueuedBytes)} to write; "
                + (media.Mover is null ? "no mover" : $"{media.Mover} is {work}");
            foreach (string weakness in media.Weaknesses)
                yield return $"Tape     {name}: {weakness}";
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

        foreach (var store in status.Stores.Where(store => store.Caveat is not null))
            yield return $"Note     {store.Name}: {store.Caveat}";
        if (status.Scrub.Unverified > 0)
        {
            yield return $"Note     {status.Scrub.Unverified} cold copies were not verified in their store "
                + "within a year. \"scoutfs-archiver verify --cold\" reads them.";
        }

        foreach (string message in status.IdleQuotaRules)
            yield return $"Note     {message}";
        if (status.Times.Cleaned is { } cleaned)
            yield return $"Cleaned  {cleaned:u}";
        yield return $"Movers   {(status.Alive.Count == 0 ? "none" : string.Join(", ", status.Alive))}";
        yield return $"To do    {status.OpenChanges}{more} changed files";
        yield return $"No copy  {(status.IsUncopiedPartial ? "at least " : "")}{ByteText.Of(status.UncopiedBytes)}"
            + (status.ExcludedBytes > 0 ? $", and {ByteText.Of(status.ExcludedBytes)} that is excluded" : "");
        if (status.OldestChange is { } age)
            yield return $"Oldest   {(long)age.TotalHours}:{age:mm\\:ss} (h:mm:ss) unarchived";
        if (status.CleanRefusal is not null)
            yield return $"Clean    {status.CleanRefusal}";
        if (status.ReleaseRefusal is { } refusal)
            yield return $"Release  {refusal}";
        foreach (var loss in status.Losses.Where(loss => loss.IsAccepted))
            yield return $"History  {loss.Message}";
        foreach (var (_, path, cause) in status.Failed)
            yield return $"Failed   {path}: {cause}";
        if (status.FailedCount - status.Failed.Count is > 0 and int others)
            yield return $"Failed   {others} more files, which the log names";
        foreach (string problem in problems.Select(one => one.Message).DefaultIfEmpty("healthy"))
            yield return $"Health   {problem}";
    }

    // The disk of a directory or of a tape cache. A store with a fault may hang.
    private static (long Total, long Free)? DiskOf(ArchiverSession session, StoreHealth store)
    {
        var settings = session.Settings.Stores.FirstOrDefault(one => one.Name == store.Name);
        try
        {
            if (store.Fault is not null || settings is not { Directory.Length: > 0 })
                return null;
            var disk = new DriveInfo(settings.Directory);
            return (disk.TotalSize, disk.AvailableFreeSpace);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return null;
        }
    }

    private static JsonObject ToJson(ArchiverSession session, ArchiveStatus status, List<Problem> problems) => new()
    {
        ["volume"] = session.Settings.Volume,
        ["fsid"] = status.Fsid.ToString("x16", CultureInfo.InvariantCulture),
        ["archive"] = session.Store.Name,
        ["used_percent"] = Math.Round(status.UsedPercent, 1),
        ["open_changes"] = status.OpenChanges,
        ["uncopied_bytes"] = status.UncopiedBytes,
        ["excluded_bytes"] = status.ExcludedBytes,
        ["uncopied_is_partial"] = status.IsUncopiedPartial,
        ["idle_quota_rules"] = new JsonArray([.. status.IdleQuotaRules]),
        ["release_refused"] = status.ReleaseRefusal,
        ["clean_refused"] = status.CleanRefusal,
        ["movers"] = new JsonArray([.. status.Alive]),
        ["oldest_change_seconds"] = (long)(status.OldestChange?.TotalSeconds ?? 0),
        ["failed_count"] = status.FailedCount,
        ["marked_count"] = status.MarkedCount,
        ["cleaned"] = status.Times.Cleaned?.ToUnixTimeSeconds() ?? 0,
        ["failed"] = new JsonArray([.. status.Failed.Select(file =>
            new JsonObject { ["ino"] = file.Ino, ["path"] = NameText.Readable(file.Path), ["cause"] = file.Cause })]),
        ["stores"] = new JsonArray([.. status.Stores.Select(store => new JsonObject
        {
            ["name"] = store.Name,
            ["location"] = store.Location,
            ["fault"] = store.Fault,
            ["caveat"] = store.Caveat,
            ["pending_parts"] = store.PendingParts,
            ["lag_seconds"] = (long)store.Lag.TotalSeconds,
            ["total_bytes"] = DiskOf(session, store)?.Total,
            ["free_bytes"] = DiskOf(session, store)?.Free,
            ["tape"] = store.Media is not { } media ? null : new JsonObject
            {
                ["mover"] = media.Mover,
                ["queued_bytes"] = media.QueuedBytes,
                ["wanted"] = new JsonArray([.. media.Wanted]),
                ["unprotected"] = new JsonArray([.. media.Weaknesses]),
            },
        })]),
        ["scrub"] = JsonSerializer.SerializeToNode(status.Scrub, PassJson.Default.ScrubState),
        ["lost_history"] = new JsonArray([.. status.Losses.Select(loss => loss.Message)]),
        ["healthy"] = problems.Count == 0,
        ["problems"] = new JsonArray([.. problems.Select(problem => problem.Message)]),
        ["problem_details"] = new JsonArray([.. problems.Select(problem => problem.ToJson())]),
    };
}
