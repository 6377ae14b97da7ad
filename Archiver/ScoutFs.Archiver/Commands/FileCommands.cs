using System;
using System.CommandLine;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Files;
using ScoutFs.Archiver.Health;
using ScoutFs.Archiver.Moving;
using ScoutFs.Archiver.Stores;
using ScoutFs.Hosting;

namespace ScoutFs.Archiver.Commands;

/// <summary><c>archive</c>, <c>release</c>, <c>recall</c>, <c>pin</c> and <c>unpin</c>.</summary>
internal static class FileCommands
{
    /// <summary>The command <c>archive</c>.</summary>
    public static Command CreateArchive() =>
        Create("archive", "archived", "Copies files to all stores now.", MakeArchivingAsync, isReplicated: true);

    /// <summary>The command <c>release</c>.</summary>
    public static Command CreateRelease() => Create(
        "release",
        "released",
        "Frees the blocks of archived files after verifying their copies, whatever their age and size.",
        MakeReleasingAsync);

    /// <summary>The command <c>recall</c>.</summary>
    public static Command CreateRecall() => Create(
        "recall",
        "recalled",
        "Recalls offline files. Users without access to the archive run \"scoutfs recalls --ask\".",
        (session, report, _) => Task.FromResult<IFileOperation>(MakeRecall(session, report)));

    /// <summary>The command <c>pin</c>.</summary>
    public static Command CreatePin() => Create(
        "pin",
        "pinned",
        "Keeps files online: they are recalled if necessary, and never released.",
        (session, report, _) =>
            Task.FromResult<IFileOperation>(new FilePinning(session.Volume, MakeRecall(session, report))));

    /// <summary>The command <c>unpin</c>.</summary>
    public static Command CreateUnpin() => Create(
        "unpin",
        "unpinned",
        "Allows pinned files to be released again.",
        (session, _, _) => Task.FromResult<IFileOperation>(new FilePinning(session.Volume, recall: null)));

    /// <summary>The operation of <c>archive</c>.</summary>
    public static async Task<IFileOperation> MakeArchivingAsync(
        ArchiverSession session, MoverReport report, CancellationToken cancellationToken)
    {
        var (volume, store, settings) = (session.Volume, session.Store, session.Settings);
        await session.RequireAccessAsync(cancellationToken);
        var epoch = await VolumeEpoch.FindAsync(volume, store, cancellationToken);
        if (await epoch.FindStoreRollbackAsync(cancellationToken) is not null)
            throw new StoreException($"{store.Name} was rolled back. Let \"scoutfs-archiver run\" repair it first.");
        if (epoch.Notice is { } notice)
            report.Say(notice);
        await epoch.BeginAsync(cancellationToken);

        // No mover may have run yet, and a rebuild finds volumes by this record.
        await VolumeRecord.WriteAsync(
            store, epoch.Number, settings.Volume, DateTimeOffset.UtcNow.ToUnixTimeSeconds(), cancellationToken);
        var contents = ContentsOf(session);
        var archiver = new ChangeArchiver(volume, store, settings.Archive, contents, report, TimeProvider.System);
        return new FileArchiving(volume, epoch, archiver, contents, new ExcludedPaths(settings.Archive.Exclude));
    }

    /// <summary>Passes new copies on from the first store to the others.</summary>
    public static async Task ReplicateAsync(
        ArchiverSession session, FileOutput output, CancellationToken cancellationToken)
    {
        if (session.Stores.All.Count == 1)
            return;
        output.Phase = "updating the other stores";
        if (!await session.ReplicateAsync(await session.FindNumberAsync(cancellationToken), cancellationToken))
            throw new StoreException("Not all stores have the new copies yet. A running archiver keeps trying.");
    }

    /// <summary>The operation of <c>recall</c>.</summary>
    public static FileRecall MakeRecall(ArchiverSession session, MoverReport report) => new(
        new ContentsRecall(session.Volume, ContentsOf(session)) { Staged = report.Recall },
        session.Settings.Recall.ParallelCount)
    {
        OnCopiesLost = token => KnownLosses.TryNoteLostFileAsync(session.Volume, session.Store, token),
    };

    /// <summary>The file data in a session's archive.</summary>
    public static ContentsArchive ContentsOf(ArchiverSession session) =>
        new(session.Volume, session.Stores.First, session.Settings.Archive.ReadsBack);

    /// <summary>The operation of <c>release</c>.</summary>
    public static async Task<IFileOperation> MakeReleasingAsync(
        ArchiverSession session, MoverReport report, CancellationToken cancellationToken)
    {
        var (volume, settings) = (session.Volume, session.Settings);
        await session.RequireAccessAsync(cancellationToken);
        if (await LinuxReaders.WhyNotReleaseAsync(volume, settings.Release, cancellationToken) is { } refusal)
            throw new NodeException(refusal);
        ulong number = (await session.BeginEpochAsync(cancellationToken)).Number;
        var (exclude, time) = (settings.Archive.Exclude, TimeProvider.System);
        var releaser = new SpaceReleaser(volume, number, settings.Release, exclude, ContentsOf(session), report, time);
        return new FileReleasing(volume, releaser, new ExcludedPaths(exclude), time);
    }

    private static Command Create(
        string name,
        string done,
        string description,
        Func<ArchiverSession, MoverReport, CancellationToken, Task<IFileOperation>> makeOperation,
        bool isReplicated = false)
    {
        var paths = new Argument<string[]>("PATH")
        {
            Description = "Files of the volume. A directory stands for all files below it.",
            Arity = ArgumentArity.OneOrMore,
        };
        PathOperands.Validate(paths);
        var config = ArchiverSession.ConfigOption();
        var json = FileOutput.JsonOption();
        var command = new Command(name, description) { paths, config, json };
        command.SetAction(async (parse, cancellationToken) =>
        {
            using var session = await ArchiverSession.OpenAsync(parse.GetValue(config), cancellationToken);
            await session.WarnOfPathsAsync(cancellationToken);
            var output = new FileOutput(done, parse.GetValue(json));
            var operation = await makeOperation(session, output.Report, cancellationToken);
            var walk = new TreeWalk(session.Volume, operation, output.Add)
            {
                BatchCount = session.Settings.Archive.BatchCount,
                Listing = output.ShowListing,
            };
            return await output.RunAsync(async () =>
            {
                await walk.RunAsync(parse.GetRequiredValue(paths), cancellationToken);
                if (isReplicated)
                    await ReplicateAsync(session, output, cancellationToken);
            });
        });
        return command;
    }
}
