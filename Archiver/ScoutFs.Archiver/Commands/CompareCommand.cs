using System.CommandLine;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Files;
using ScoutFs.Archiver.Planning;
using ScoutFs.Archiver.Sessions;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Commands;

/// <summary><c>compare</c>: checks online file data against the archive's checksums.</summary>
internal static class CompareCommand
{
    /// <summary>The command.</summary>
    public static Command Create(ArchiverHost host)
    {
        var command = new ArchiverCommand(
            host,
            "compare",
            "Compares the online data of files with the archive's SHA-256. Marks corrupt files as damaged, and removes "
            + "the mark from files that match. Exits with status 1 if a file is corrupt or stays marked.");
        var paths = command.AddPaths(
            ArgumentArity.ZeroOrMore, "Files of the volume. A directory stands for all files below it.");
        var marked = command.AddFlag("--marked", "Compare all files that are marked as damaged, in place of PATH.");
        var restore = command.AddFlag("--restore", "Replace corrupt data with the archived data of the same version.");
        _ = command.AddConfig();
        var json = command.AddFlag("--json", FileOutput.JsonHelp);
        command.Validators.Add(result =>
        {
            if (result.GetValue(marked) == result.GetResult(paths)?.Tokens.Count > 0)
                result.AddError("Give either PATH or --marked.");
        });
        return command.WithSession(async (session, parse, cancellationToken) =>
        {
            var output = new FileOutput("matched", parse.GetValue(json));
            return await RunAsync(
                session, parse.GetValue(paths) ?? [], parse.GetValue(restore), output, cancellationToken);
        });
    }

    /// <summary>Compares trees, or without paths the marked files.</summary>
    /// <returns>The exit code.</returns>
    internal static async Task<int> RunAsync(
        ArchiverSession session, string[] paths, bool restores, FileOutput output, CancellationToken cancellationToken)
    {
        var volume = session.Volume;
        await session.RequireAccessAsync(cancellationToken);
        ulong fsid = (await volume.GetSpaceAsync(cancellationToken)).Fsid;
        await using var records = LatestRecords.Of(
            session.Store, fsid, await session.FindNumberAsync(cancellationToken));
        var contents = FileOperations.ContentsOf(session);
        var comparer = new DataComparer(volume, contents)
        {
            Reading = (bytes, _) =>
            {
                output.Report.BytesCopied.Add(bytes);
                return Task.CompletedTask;
            },
        };
        var comparing = new FileComparing(volume, contents, comparer, records, session.Settings.Archive.ParallelCount)
        {
            Restores = restores,
            ReleaseRefusal = restores
                ? await LinuxReaders.WhyNotReleaseAsync(volume, session.Settings.Release, cancellationToken)
                : null,
        };
        var walk = new TreeWalk(volume, comparing, output.Add);
        return await output.RunAsync(async () =>
        {
            await (paths.Length > 0 ? walk.RunAsync(paths, cancellationToken) : WalkMarkedAsync());
            await comparing.FinishAsync(cancellationToken);
        });

        async Task WalkMarkedAsync()
        {
            // The search finds a mark once it is committed.
            await volume.SyncAsync(cancellationToken);
            var rules = (await volume.GetNamesAsync(cancellationToken)).Local;
            string root = volume.MountPoint.TrimEnd(Path.DirectorySeparatorChar) + Path.DirectorySeparatorChar;
            await foreach (ulong[] inos in volume.ListMarkedAsync(cancellationToken).Chunk(VolumeQueries.BatchInodes))
            {
                var files = await inos.ToAsyncEnumerable().Select(NameAsync).ToListAsync(cancellationToken);
                await walk.RunAsync(files, cancellationToken);
            }

            async ValueTask<NamedFile> NameAsync(ulong ino, CancellationToken cancellation) => new(
                await volume.TryFindPathAsync(ino, cancellation) is { } path
                    ? root + rules.ToShown(path).Replace('/', Path.DirectorySeparatorChar)
                    : $"inode {ino}",
                ino,
                IsOperand: false);
        }
    }
}
