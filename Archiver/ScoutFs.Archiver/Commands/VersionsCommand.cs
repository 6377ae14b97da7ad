using System;
using System.Collections.Generic;
using System.CommandLine;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Text.Json.Nodes;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Files;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Replication;
using ScoutFs.Archiver.Sessions;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Hosting;
using ScoutFs.Platform.Processes;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Commands;

/// <summary><c>versions</c>: what the archive has of a path.</summary>
internal sealed class VersionsCommand(
    IArchiveVolume volume, HistorySearch search, HashSet<string> abandoned, bool isJson)
{
    private bool _hasHeader;

    /// <summary>The command.</summary>
    public static Command Create(ArchiverHost host)
    {
        var command = new ArchiverCommand(
            host, "versions", "Lists the archived versions of files, including deleted files.");
        var paths = command.AddPaths(
            ArgumentArity.OneOrMore,
            "Paths of the volume, which need not exist. A directory stands for all files below it.");
        _ = command.AddConfig();
        var from = command.AddOption(HistorySearch.FromOption());
        var json = command.AddFlag("--json", "Print a JSON object for each version, one per line.");
        return command.WithSession(async (session, parse, cancellationToken) =>
        {
            await session.CombineStoresAsync(cancellationToken);
            var search = await HistorySearch.OpenAsync(session, parse.GetValue(from), cancellationToken);
            var abandoned = await AbandonedCopies.ListAsync(session.Store, search.Catalogue.Number, cancellationToken);
            return await new VersionsCommand(session.Volume, search, abandoned, parse.GetValue(json))
                .RunAsync(parse.GetRequiredValue(paths), cancellationToken);
        });
    }

    private async Task<int> RunAsync(string[] paths, CancellationToken cancellationToken)
    {
        bool isComplete = true;
        var rules = (await volume.GetNamesAsync(cancellationToken)).Local;
        foreach (string path in paths)
        {
            (PathHistory? History, string Failure) found = (null, "");
            await ProgressLine.RunAsync(
                () => "Searching the catalogue", async _ => found = await search.FindAsync(path, cancellationToken));
            if (found.History is null)
            {
                await MarkedErrors.WriteAsync(NameText.Escape($"{path}: {found.Failure}"));
                isComplete = false;
                continue;
            }

            foreach (var version in found.History.Versions)
            {
                await PrintAsync(path, version, cancellationToken);
                if (!version.Inode.IsDirectory)
                    continue;
                var tree = await CatalogueTree.FindAsync(
                    search.Catalogue, version.Record.Ino, long.MaxValue, long.MinValue, cancellationToken);
                await foreach (var (below, file) in tree.ListVersionsAsync(rules, cancellationToken))
                    await PrintAsync(Path.Join(path, below), file, cancellationToken);
            }
        }

        if (!isJson && await search.Catalogue.Coverage.FindGapAsync(0, cancellationToken) is { } gap)
            await Console.Error.WriteLineAsync(gap);
        if (!isJson && await search.Catalogue.Coverage.FindOriginsAsync(cancellationToken) is { } origins)
            await Console.Error.WriteLineAsync(origins);
        foreach (var loss in search.Losses)
        {
            await Console.Error.WriteLineAsync(loss.Message);
            isComplete &= loss.IsAccepted;
        }

        var doubts = search.Catalogue.ListDoubts(at: null).ToList();
        foreach (string doubt in doubts)
            await MarkedErrors.WriteAsync(NameText.Escape(doubt));
        return isComplete && doubts.Count == 0 ? ExitCodes.Success : ExitCodes.Failed;
    }

    private async Task PrintAsync(string path, ArchivedVersion version, CancellationToken cancellationToken)
    {
        string state = await Attempt.OrDefaultAsync(
            () => StateOfAsync(path, version, cancellationToken),
            exception => exception is VolumeCallException { Fault: VolumeFault.Refused }) ?? "unknown";

        string type = version.Inode switch
        {
            { IsFile: true } => "file",
            { IsDirectory: true } => "directory",
            { IsSymbolicLink: true } => "symlink",
            _ => "special",
        };
        ulong size = version.Inode.IsFile ? version.Record.Size : 0;
        bool isRestorable = version.IsRestorable && !(version.Record.Copy is { } copy
            && abandoned.Contains(AbandonedCopies.KeyOf(search.Catalogue.Number, version.Record.Ino, copy)));
        string archived = ClockLog.TextOf(version.Time);
        if (isJson)
        {
            Console.WriteLine(new JsonObject
            {
                ["path"] = NameText.Readable(path),
                ["version"] = version.Id,
                ["type"] = type,
                ["state"] = state,
                ["restorable"] = isRestorable,
                ["size"] = size,
                ["archived"] = archived,
                ["mtime"] = ClockLog.TextOf(version.Record.Mtime.Seconds),
                ["sha256"] = version.Record.Copy?.Sha256,
            }.ToJsonString());
            return;
        }

        if (!_hasHeader)
            Console.WriteLine(RowOf("VERSION", "ARCHIVED", "SIZE", "STATE", "PATH"));
        _hasHeader = true;
        string shown = !isRestorable ? "no copy"
            : version.Inode.IsFile ? size.ToString(CultureInfo.InvariantCulture)
            : type;
        Console.WriteLine(RowOf(version.Id, archived, shown, state, NameText.Escape(path)));
    }

    private static string RowOf(string id, string archived, string size, string state, string path) =>
        $"{id,-16} {archived,-20} {size,13} {state,-7} {path}";

    // The catalogue learns of deletions only from the next cleaning.
    private async Task<string> StateOfAsync(string path, ArchivedVersion version, CancellationToken cancellationToken)
    {
        if (!search.IsOwn)
            return "old";
        if (await volume.FindInodeAsync(version.Record.Ino, cancellationToken) is not { } now)
            return "deleted";
        bool isCurrent = !now.IsFile
            || (version.Record.Copy is { } copy ? copy.Version == now.DataVersion : version.Record.Size == now.Size);
        if (!isCurrent)
            return "old";

        // Paths of symbolic links would resolve to their targets.
        return now.IsSymbolicLink || (await volume.FindAsync(path, cancellationToken))?.Ino == now.Ino
            ? "current"
            : "moved";
    }
}
