using System;
using System.CommandLine;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Files;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Sessions;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Commands;

/// <summary><c>archive</c>, <c>release</c>, <c>recall</c>, <c>pin</c> and <c>unpin</c>.</summary>
internal static class FileCommands
{
    /// <summary>The command <c>archive</c>.</summary>
    public static Command CreateArchive(ArchiverHost host) =>
        Create(
            host,
            "archive",
            "archived",
            "Copies files to all stores now.",
            FileOperations.MakeArchivingAsync,
            isReplicated: true);

    /// <summary>The command <c>release</c>.</summary>
    public static Command CreateRelease(ArchiverHost host) => Create(
        host,
        "release",
        "released",
        "Frees the blocks of archived files after verifying their copies, whatever their age and size.",
        FileOperations.MakeReleasingAsync);

    /// <summary>The command <c>recall</c>.</summary>
    public static Command CreateRecall(ArchiverHost host) => Create(
        host,
        "recall",
        "recalled",
        "Recalls offline files. Users without access to the archive run \"scoutfs recalls --ask\".",
        (session, report, _) => Task.FromResult<IFileOperation>(FileOperations.MakeRecall(session, report)));

    /// <summary>The command <c>pin</c>.</summary>
    public static Command CreatePin(ArchiverHost host) => Create(
        host,
        "pin",
        "pinned",
        "Keeps files online: they are recalled if necessary, and never released.",
        (session, report, _) =>
            Task.FromResult<IFileOperation>(
                new FilePinning(session.Volume, FileOperations.MakeRecall(session, report))));

    /// <summary>The command <c>unpin</c>.</summary>
    public static Command CreateUnpin(ArchiverHost host) => Create(
        host,
        "unpin",
        "unpinned",
        "Allows pinned files to be released again.",
        (session, _, _) => Task.FromResult<IFileOperation>(new FilePinning(session.Volume, recall: null)));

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

    private static Command Create(
        ArchiverHost host,
        string name,
        string done,
        string description,
        Func<ArchiverSession, MoverReport, CancellationToken, Task<IFileOperation>> makeOperation,
        bool isReplicated = false)
    {
        var command = new ArchiverCommand(host, name, description);
        var paths = command.AddPaths(
            ArgumentArity.OneOrMore, "Files of the volume. A directory stands for all files below it.");
        _ = command.AddConfig();
        var json = command.AddFlag("--json", FileOutput.JsonHelp);
        return command.WithSession(async (session, parse, cancellationToken) =>
        {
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
    }
}
