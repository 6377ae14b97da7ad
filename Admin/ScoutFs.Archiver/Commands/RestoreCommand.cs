using System;
using System.CommandLine;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Files;
using ScoutFs.Archiver.Moving;
using ScoutFs.Archiver.Rebuilding;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Commands;

/// <summary><c>restore</c>: makes a new file or tree from a deleted or earlier one.</summary>
internal sealed class RestoreCommand(ArchiverSession session, HistorySearch search, FileOutput output)
{
    private bool _hasArchived;

    private long? At { get; init; }

    private string? Version { get; init; }

    private string Request =>
        string.Create(CultureInfo.InvariantCulture, $"{search.Catalogue.Number:x16} {At} {Version}");

    /// <summary>The command.</summary>
    public static Command Create()
    {
        var paths = new Argument<string[]>("PATH")
        {
            Description = "Paths that files or directories have or had.",
            Arity = ArgumentArity.OneOrMore,
        };
        PathOperands.Validate(paths);
        var to = new Option<string?>("--to")
        {
            Description = "The new path, on the volume. It must not exist. [default: PATH]",
            HelpName = "PATH",
        };
        var at = new Option<DateTimeOffset?>("--at")
        {
            Description = "The newest state archived up to a time, such as 2026-05-01T12:00Z. [default: the newest]",
            HelpName = "TIME",
        };
        var version = new Option<string?>("--version")
        {
            Description = "A version as \"versions\" lists it.",
            HelpName = "VERSION",
        };
        var from = HistorySearch.FromOption();
        var config = ArchiverSession.ConfigOption();
        var json = FileOutput.JsonOption();
        var command = new Command(
            "restore", "Restores deleted files and directories, or earlier versions. It never overwrites anything.")
        {
            paths, to, at, version, from, config, json,
        };
        command.Validators.Add(result =>
        {
            if (result.GetResult(at) is not null && result.GetResult(version) is not null)
                result.AddError("Give either --at or --version.");
            if (result.GetResult(paths)?.Tokens.Count > 1 && (result.GetResult(to) ?? result.GetResult(version)) is { })
                result.AddError("--to and --version take one PATH.");
            if (result.GetResult(to)?.Tokens is [{ Value: "" }])
                result.AddError("The path of --to is empty.");
        });
        command.SetAction(async (parse, cancellationToken) =>
        {
            using var session = await ArchiverSession.OpenAsync(parse.GetValue(config), cancellationToken);
            var search = await HistorySearch.OpenAsync(session, parse.GetValue(from), cancellationToken);
            var output = new FileOutput("restored", parse.GetValue(json));
            var restore = new RestoreCommand(session, search, output)
            {
                At = parse.GetValue(at)?.ToUnixTimeSeconds(),
                Version = parse.GetValue(version),
            };
            return await output.RunAsync(async () =>
            {
                foreach (string path in parse.GetRequiredValue(paths))
                {
                    if (await restore.RestoreAsync(path, parse.GetValue(to) ?? path, cancellationToken) is { } failure)
                        restore.Fail(path, failure);
                }

                // A skipped record may have been a newer version, or a file of the tree.
                foreach (string damage in search.Catalogue.Damage)
                    restore.Fail(session.Store.Name, damage);
                if (restore._hasArchived)
                    await FileCommands.ReplicateAsync(session, output, cancellationToken);
            });
        });
        return command;
    }

    // Returns why the path as a whole could not be restored.
    private async Task<string?> RestoreAsync(string path, string target, CancellationToken cancellationToken)
    {
        var volume = session.Volume;
        string full = VolumePaths.FullPathOf(target);
        RestoreMarker? interrupted = null;
        if (await volume.FindAsync(full, cancellationToken) is { } existing)
        {
            if (existing.IsDirectory)
                interrupted = RestoreMarker.Of(await volume.ListXattrsAsync(existing, cancellationToken));
            if (interrupted?.Request != Request)
                return $"{target} exists, and nothing is overwritten. Choose a new path with --to.";
        }

        string above = Path.GetDirectoryName(full) ?? full;
        if (await volume.FindAsync(above, cancellationToken) is not { IsDirectory: true } parent)
            return $"{above} is not a directory of the volume. Create or restore it, or choose another path with --to.";
        output.Phase = "searching the catalogue";
        var (history, failure) = await search.FindAsync(path, cancellationToken);
        if (history is null)
            return failure;
        var record = Version is null
            ? history.At(At ?? long.MaxValue, interrupted?.Ino)
            : history.Versions.FirstOrDefault(version => version.Id == Version)?.Record;
        if (record is null || record.Ino != (interrupted?.Ino ?? record.Ino))
            return "The archive has no such version. \"scoutfs-archiver versions\" lists those that it has.";
        try
        {
            var place = new TreeRestore.Place(parent.Ino, Path.GetFileName(full), target);
            await RestoreAsync(record, history.EndOf(record.Ino), place, interrupted is not null, cancellationToken);
            return null;
        }
        catch (VolumeCallException exception) when (exception.Fault != VolumeFault.Lost)
        {
            return $"Cannot create {target}: {exception.Message}";
        }
    }

    private async Task RestoreAsync(
        InodeRecord record, long end, TreeRestore.Place place, bool isResuming, CancellationToken cancellationToken)
    {
        // First, so that nothing is created if the store cannot take the new copies.
        var archiving = await FileCommands.MakeArchivingAsync(session, output.Report, cancellationToken);
        var restoring = new FileRestoring(session.Volume, FileCommands.MakeRecall(session, output.Report), archiving);
        var walk = new TreeWalk(session.Volume, restoring, output.Add);
        var restorer = new InodeRestorer(session.Volume, FileCommands.ContentsOf(session)) { IsBorrowing = true };
        var restore = new TreeRestore(session.Volume, restorer, DateTimeOffset.UtcNow.ToUnixTimeSeconds(), Fail)
        {
            IsResuming = isResuming,
        };
        var type = new InodeState { Ino = record.Ino, Mode = record.Mode };
        output.Phase = "creating files";
        ulong ino;
        if (type.IsDirectory)
        {
            // The files that were deleted with the directory come back with it.
            var tree = await CatalogueTree.FindAsync(
                search.Catalogue, record.Ino, Math.Min(At ?? end, end), ignoredDeletions: end, cancellationToken);
            var marker = new RestoreMarker(record.Ino, Request);
            ino = await restore.RestoreTreeAsync(record, tree, place, marker, cancellationToken);
            foreach (string warning in await MoverGroup.DescribeFailedAsync(
                session.Store, search.Catalogue.Number, cancellationToken))
                output.Report.Say(warning);
        }
        else
        {
            ino = await restore.RestoreFileAsync(record, [place]);
        }

        (output.Phase, _hasArchived) = (null, true);
        var made = new NamedFile(place.Path, ino, IsOperand: true);
        await walk.RunAsync(made, type.IsDirectory, cancellationToken);
        if (!type.IsFile && !type.IsDirectory)
            output.Add(made, 0, FileResult.Done);
    }

    private void Fail(string path, string reason) =>
        output.Add(new NamedFile(path, 0, IsOperand: true), 0, FileResult.Failed(reason));
}
