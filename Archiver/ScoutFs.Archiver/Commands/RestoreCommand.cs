using System;
using System.Collections.Generic;
using System.CommandLine;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Files;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Ownership;
using ScoutFs.Archiver.Rebuilding;
using ScoutFs.Archiver.Retention;
using ScoutFs.Archiver.Sessions;
using ScoutFs.Archiver.Sharing;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Commands;

/// <summary><c>restore</c>: makes a new file or tree from a deleted or earlier one.</summary>
internal sealed class RestoreCommand(
    ArchiverSession session,
    RestoreCommand.Wanted wanted,
    HistorySearch search,
    RestoreGuard guard,
    DeferredObjects leases,
    FileOutput output)
{
    private bool _hasArchived;

    private string Request =>
        $"{search.Catalogue.Number:x16} {wanted.At} {wanted.Version}" + (wanted.All ? "all" : "");

    /// <summary>The command.</summary>
    public static Command Create(ArchiverHost host)
    {
        var command = new ArchiverCommand(
            host,
            "restore",
            "Restores deleted files and directories, or earlier versions. It never overwrites anything. "
            + "Repeat the command to resume an interrupted restore of a directory.");
        var paths = command.AddPaths(ArgumentArity.OneOrMore, "Paths that files or directories have or had.");
        var to = command.AddValue<string?>(
            "--to", "PATH", "The new path, on the volume. It must not exist. [default: PATH]");
        var at = command.AddOption(TimeOption.Create(
            "The newest state archived up to a time, such as 2026-05-01T12:00Z. [default: the newest]"));
        var version = command.AddValue<string?>("--version", "VERSION", "A version as \"versions\" lists it.");
        var all = command.AddFlag("--all", "Also restore what was deleted from a directory earlier.");
        var from = command.AddOption(HistorySearch.FromOption());
        _ = command.AddConfig();
        var json = command.AddFlag("--json", FileOutput.JsonHelp);
        command.Validators.Add(result =>
        {
            if (result.GetResult(at) is not null && result.GetResult(version) is not null)
                result.AddError("Give either --at or --version.");
            if (result.GetResult(paths)?.Tokens.Count > 1 && (result.GetResult(to) ?? result.GetResult(version)) is { })
                result.AddError("--to and --version take one PATH.");
            if (result.GetResult(to)?.Tokens is [{ Value: "" }])
                result.AddError("The path of --to is empty.");
        });
        return command.WithSession(async (session, parse, cancellationToken) =>
        {
            var wanted = new Wanted(parse.GetRequiredValue(paths), parse.GetValue(to))
            {
                At = TimeOption.Read(parse, at),
                Version = parse.GetValue(version),
                From = parse.GetValue(from),
                All = parse.GetValue(all),
            };
            return await RunAsync(session, wanted, new FileOutput("restored", parse.GetValue(json)), cancellationToken);
        });
    }

    /// <summary>Runs the command, and returns its exit code.</summary>
    public static async Task<int> RunAsync(
        ArchiverSession session, Wanted wanted, FileOutput output, CancellationToken cancellationToken)
    {
        string? fault = await session.Stores.First.CheckAsync(cancellationToken);
        var search = fault is null ? await HistorySearch.OpenAsync(session, wanted.From, cancellationToken) : null;
        if (search is null
            || (session.Stores.All.Count > 1 && await search.Catalogue.LacksPartsAsync(cancellationToken)))
        {
            await session.CombineStoresAsync(cancellationToken);
            search = await HistorySearch.OpenAsync(session, wanted.From, cancellationToken);
        }

        var leases = new DeferredObjects(session.Volume, session.Store, fault is null ? [session.Stores.First] : []);
        var guard = new RestoreGuard(
            session.Volume, leases, search.OwnNumber, search.Catalogue.Number, session.Time);
        var restore = new RestoreCommand(session, wanted, search, guard, leases, output);
        return await output.RunAsync(async () =>
        {
            if (await ArchiveAccess.FindOwnerAsync(session.Volume, cancellationToken) is { } owner)
                throw new StoreException(ArchiveAccess.DescribeOwner(owner, session.Store.Name));
            await guard.RunAsync(RestoreAllAsync, cancellationToken);
            if (leases.HasDeferred && guard.HasBorrowed)
            {
                output.Report.Warn(
                    "The restored files get copies of their own when the archiver can write to the first store. "
                    + (fault ?? leases.Fault));
            }

            // A skipped record may have been a newer version, or a file of the tree.
            var catalogue = search.Catalogue;
            bool isExact = wanted.Version is not null && output.FailedCount == 0;
            foreach (string damage in isExact ? catalogue.Damage : catalogue.ListDoubts(wanted.At))
                restore.Fail(session.Store.Name, damage);
            await restore.ReportLossesAsync(isExact, cancellationToken);
            if (restore._hasArchived)
                await FileCommands.ReplicateAsync(session, output, cancellationToken);
        });

        async Task RestoreAllAsync()
        {
            foreach (string path in wanted.Paths)
            {
                if (await restore.RestoreAsync(path, wanted.To ?? path, cancellationToken) is { } failure)
                    restore.Fail(path, failure);
            }
        }
    }

    // Returns why the path as a whole could not be restored.
    private async Task<string?> RestoreAsync(string path, string target, CancellationToken cancellationToken)
    {
        var volume = session.Volume;
        string full = VolumePaths.FullPathOf(target);
        string exists = $"{target} exists, and nothing is overwritten. Choose a new path with --to.";
        var existing = await volume.FindAsync(full, cancellationToken);
        if (existing is { IsDirectory: true } && path == target && wanted.At is null && wanted.Version is null)
            exists += " If the directory was deleted and created again, also select the earlier one with --at.";
        var interrupted = existing is { IsDirectory: true }
            ? RestoreMarker.Of(await volume.ListXattrsAsync(existing, cancellationToken))
            : null;
        if (interrupted is not null && interrupted.Request != Request)
            return $"{target} is from an unfinished restore with other options. Repeat that command, or delete it.";
        if (existing is not null && interrupted is null
            && !(existing.IsDirectory && RestoreMarker.IsBlank(existing.Mode, existing.Uid, existing.Size)))
            return exists;
        string above = Path.GetDirectoryName(full) ?? full;
        if (await volume.FindAsync(above, cancellationToken) is not { IsDirectory: true } parent)
            return $"{above} is not a directory of the volume. Create or restore it, or choose another path with --to.";
        output.Phase = "searching the catalogue";
        var (history, failure) = await search.FindAsync(path, cancellationToken);
        if (history is null)
            return failure;
        long time = wanted.At ?? long.MaxValue;
        var record = wanted.Version is null
            ? history.At(time, interrupted?.Ino)
            : history.Versions.FirstOrDefault(version => version.Id == wanted.Version)?.Record;
        if (record is null || record.Ino != (interrupted?.Ino ?? record.Ino))
        {
            return "The archive has no such version. \"scoutfs-archiver versions\" lists those that it has."
                + $" {await search.Catalogue.Coverage.FindOriginsAsync(cancellationToken)}".TrimEnd()
                + $" {await search.Catalogue.Coverage.FindGapAsync(time, cancellationToken)}".TrimEnd();
        }

        if (search.IsOwn && record.Ino == existing?.Ino)
            return exists;
        if (existing is null && wanted.Version is null && history.FindPartial(time) is { } partial)
        {
            output.Report.Warn(partial == ArchivedVersion.IdOf(record)
                ? $"{path}: The only version, {partial}, may be from an unfinished restore."
                : $"{path}: Version {partial} seems to be from an unfinished restore, so an earlier one is restored.");
        }

        try
        {
            // The name keeps the case that it had, or that the interrupted command gave it.
            var rules = (await volume.GetNamesAsync(cancellationToken)).Local;
            string name = rules.ToStored(Path.GetFileName(full));
            var known = existing is not null ? await volume.ListLinksAsync(existing.Ino, cancellationToken)
                : path == target ? record.Links
                : [];
            name = known.Select(link => RecordText.Decode(link.Name))
                .FirstOrDefault(other => rules.AreEqual(other, name), name);
            var place = new TreeRestore.Place(parent.Ino, name, target);
            await RestoreAsync(path, history, record, place, existing is not null, cancellationToken);
            await ReportUnarchivedAsync(path, record, cancellationToken);

            // The versions of a file expire from the oldest on. So one that is left is right, if no other file has had
            // the path.
            bool isCertain = history.Versions.All(one => one.Record.Ino == record.Ino && !one.Inode.IsDirectory);
            string? gap = await search.Catalogue.Coverage.FindGapAsync(time, cancellationToken);
            if (isCertain && gap is not null)
                output.Report.Warn(gap);
            return isCertain ? null : gap;
        }
        catch (OperationCanceledException) when (record.ToState().IsDirectory)
        {
            output.Report.Warn($"{target} may be unfinished. Repeat the command to resume.");
            throw;
        }
        catch (VolumeCallException exception) when (exception.Fault != VolumeFault.Lost)
        {
            return $"Cannot create {target}: {exception.Message}";
        }
    }

    private async Task RestoreAsync(
        string path,
        PathHistory history,
        InodeRecord record,
        TreeRestore.Place place,
        bool isResuming,
        CancellationToken cancellationToken)
    {
        // First, so that nothing is created if the store must be repaired.
        var archiving = leases.HasDeferred
            ? null
            : await FileOperations.MakeArchivingAsync(session, output.Report, cancellationToken);
        var restoring = new FileRestoring(session.Volume, FileOperations.MakeRecall(session, output.Report), archiving);
        var walk = new TreeWalk(session.Volume, restoring, output.Add) { Listing = output.ShowListing };
        var contents = new ContentsArchive(session.Volume, session.Store, readsBack: false);
        var restorer = new InodeRestorer(session.Volume, contents) { IsBorrowing = true };
        var rules = (await session.Volume.GetNamesAsync(cancellationToken)).Local;
        var omissions = new RestoreOmissions(search.Catalogue, rules);
        var restore = new TreeRestore(session.Volume, restorer, session.Time.GetUtcNow().ToUnixTimeSeconds(), Fail)
        {
            IsResuming = isResuming,
            Report = output.Report.Warn,
            Selected = below => omissions.See(below),
        };
        var type = record.ToState();
        output.Phase = "creating files";
        guard.HasBorrowed = true;
        if (type.IsDirectory)
        {
            // The files that were deleted with the directory come back with it.
            long end = history.EndOf(record.Ino), at = wanted.At ?? long.MaxValue;
            var (time, deletions) = wanted.All ? (at, long.MinValue) : (Math.Min(at, end), end);
            var tree = await CatalogueTree.FindAsync(search.Catalogue, record.Ino, time, deletions, cancellationToken);
            ulong top = await restore.RestoreTreeAsync(
                record, tree, place, new RestoreMarker(record.Ino, Request), ArchiveAsync, cancellationToken);

            // A time at which the directory existed asks for that state, without earlier deletions.
            if ((at < end && !wanted.All) || !await ReportOmittedAsync(path, history, omissions, cancellationToken))
            {
                foreach (string below in await omissions.ListIncompleteAsync(record, tree, cancellationToken))
                {
                    output.Report.Warn(
                        $"{Path.Join(path, below)}: It had further entries, which were moved, have expired, or were "
                        + "not archived by then. \"scoutfs-archiver versions\" lists all that the archive has.");
                }
            }

            var found = await session.Volume.DescribeAsync([top], cancellationToken);
            if (found.Any(directory => RestoreMarker.Of(directory.Xattrs) is not null))
                output.Report.Warn($"{place.Path} is unfinished. Correct the cause, and repeat the command to resume.");
            else if (archiving is not null)
                await archiving.RunAsync(found, (_, result) => Fail(place.Path, result.Message!), cancellationToken);
        }
        else
        {
            ulong ino = await restore.RestoreFileAsync(record, [place]);
            _ = await ArchiveAsync(ino);
            if (!type.IsFile)
                output.Add(new NamedFile(place.Path, ino, IsOperand: true), 0, FileResult.Done);
        }

        if (restoring.OfflineCount > 0)
        {
            output.Report.Warn(
                $"{place.Path}: For lack of space, {restoring.OfflineCount} files stay offline until they are read.");
        }

        async Task<bool> ArchiveAsync(ulong ino)
        {
            (output.Phase, _hasArchived) = (null, archiving is not null);
            long failed = output.FailedCount;
            await walk.RunAsync(new NamedFile(place.Path, ino, IsOperand: true), type.IsDirectory, cancellationToken);
            return output.FailedCount == failed;
        }
    }

    // The catalogue cannot tell a deletion that began before a cleaning from one that was meant to last.
    private async Task<bool> ReportOmittedAsync(
        string path, PathHistory history, RestoreOmissions omissions, CancellationToken cancellationToken)
    {
        long count = 0, created = long.MaxValue;
        foreach (var (top, _) in history.Versions.Where(version => version.Inode.IsDirectory).Reverse())
        {
            long before = count;
            await omissions.FindAsync(top.Ino, wanted.At ?? long.MaxValue, Omit, cancellationToken);
            created = Math.Min(created, top.Crtime.Seconds);

            // By its path alone, the next restore would select the directory that this one has created.
            if (count > before)
            {
                output.Report.Warn(
                    $"{path}: {count - before} entries are left out, because the selected state of the directory no "
                    + "longer had them. Restore them by their paths, or restore the directory with "
                    + $"\"--all --version {ArchivedVersion.IdOf(top)} --to NEW_PATH\". For one earlier state, give "
                    + "--at with a time before their deletion, and --to.");
            }
        }

        if (await search.Catalogue.Coverage.FindGapAsync(created, cancellationToken) is { } gap)
            output.Report.Warn(gap);
        return count > 0;

        void Omit(string below, InodeRecord record)
        {
            count++;
            output.Add(
                new NamedFile(Path.Join(path, below), 0, IsOperand: false),
                record.Size,
                FileResult.Skipped($"It is left out. It was archived at {ClockLog.TextOf(record.Time)}."),
                isShown: true);
        }
    }

    private async Task ReportLossesAsync(bool isExact, CancellationToken cancellationToken)
    {
        // A time may be before the retention period.
        var old = wanted.At is null ? [] : await search.Catalogue.Coverage.Losses.ListAsync(cancellationToken);
        foreach (var loss in search.Losses.UnionBy(old, loss => loss.Seq))
        {
            if (wanted.At is { } at ? loss.Covers(at) : !isExact && !loss.IsAccepted)
                Fail(session.Store.Name, loss.Message);
            else if (!(wanted.At < loss.From))
                output.Report.Warn(loss.Message);
        }
    }

    // Only the newest state of a tree is wrong without these changes. In other cases an earlier state was asked for.
    private async Task ReportUnarchivedAsync(string path, InodeRecord record, CancellationToken cancellationToken)
    {
        bool isNewestTree = wanted.At is null && wanted.Version is null && record.ToState().IsDirectory;
        var unarchived = await UnarchivedFiles.ReadAsync(session.Store, search.Catalogue.Number, cancellationToken);
        var names = await session.Volume.SplitAsync(path, cancellationToken);
        var rules = (await session.Volume.GetNamesAsync(cancellationToken)).Local;
        foreach (var (message, isInside) in unarchived.Describe(names ?? [], rules))
        {
            if (isInside && isNewestTree)
                Fail(path, message);
            else
                output.Report.Warn(message);
        }
    }

    private void Fail(string path, string reason) =>
        output.Add(new NamedFile(path, 0, IsOperand: true), 0, FileResult.Failed(reason));

    /// <summary>The operands and options of the command.</summary>
    /// <param name="Paths">What to restore.</param>
    /// <param name="To">The new path; null: the old one.</param>
    /// <param name="At">The value of <c>--at</c>, in seconds since 1970.</param>
    /// <param name="Version">The value of <c>--version</c>.</param>
    /// <param name="From">The value of <c>--from</c>.</param>
    internal sealed record Wanted(
        IReadOnlyList<string> Paths, string? To, long? At = null, string? Version = null, ulong? From = null)
    {
        /// <summary>Whether <c>--all</c> is given.</summary>
        public bool All { get; init; }
    }
}
