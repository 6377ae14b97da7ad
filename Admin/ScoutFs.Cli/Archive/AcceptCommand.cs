using System;
using System.Collections.Generic;
using System.CommandLine;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.AdminApi;
using ScoutFs.Cli.Mounts;
using ScoutFs.Cli.Shared;
using ScoutFs.Cluster.Grpc.Archive;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline.Repair;
using ScoutFs.Volume.Primitives;
using FileMode = ScoutFs.Volume.Format.FileMode;

namespace ScoutFs.Cli.Archive;

/// <summary><c>accept</c>: removes the damage marks of files.</summary>
internal static class AcceptCommand
{
    private const int BatchFiles = 200;
    private const int MaxListed = 100;
    private const string Corrupt =
        "Its data differs from the archive's checksum. \"scoutfs-archiver compare --restore\" restores it.";

    private static readonly string Mark = Encoding.ASCII.GetString(DamageMark.Name);

    /// <summary>The command.</summary>
    public static Command Create()
    {
        var path = new Argument<string>("PATH")
        {
            Description = "A file of a mounted volume. A directory stands for all files below it.",
        };
        var dryRun = new Option<bool>("--dry-run") { Description = "Only list the files." };
        var json = CliJson.Option("Print a JSON summary in place of the list.");
        var command = new CliCommand("accept", "Accepts files that a repair has marked as damaged, as they are.")
        {
            Examples =
            {
                new("accept --dry-run /mnt/archive", "List all marked files"),
                new("accept /mnt/archive/projects", "Remove the marks in a tree"),
            },
            Notes =
            {
                "The archiver then copies the files, and their earlier copies expire. With an archive, first run "
                + "\"scoutfs-archiver compare --marked\", which removes the marks of files that are intact.",
                "The command refuses a file that the archiver has found corrupt and that has not been written or "
                + "resized since. The exit status is then 1.",
            },
        };
        command.Add(path);
        command.Add(dryRun);
        command.Add(json);
        command.OnRun(async (parse, console, cancellationToken) =>
        {
            var result = await RunAsync(
                parse.GetRequiredValue(path), parse.GetValue(dryRun), parse.GetValue(json), console, cancellationToken);
            Print(console, result, parse.GetValue(dryRun), parse.GetValue(json));
            return result.KeptCount == 0 ? 0 : 1;
        });
        return command;
    }

    private static async Task<Result> RunAsync(
        string path, bool isDry, bool isJson, CliConsole console, CancellationToken cancellationToken)
    {
        await StatusCommand.RequireNotStoppedAsync(path, cancellationToken);
        if (await NodeAdminClient.FindOfFileAsync(path, cancellationToken) is not var (node, inside))
            throw StatusCommand.NotMounted(path);
        using (node)
        {
            try
            {
                string root = (await node.GetStatusAsync(cancellationToken)).MountPoint;
                ulong top = await node.Archive.FindFileAsync(inside, cancellationToken);

                // The list is its own progress display.
                return await CliProgress.RunAsync(console, isJson || !console.IsOutputTerminal, async progress =>
                {
                    var result = new Result();
                    await foreach (var files in ListAsync(node.Archive, top, cancellationToken))
                    {
                        foreach (var (inner, fault) in await AcceptAsync(node.Archive, files, isDry, cancellationToken))
                            result.Add(console, HostPathOf(root, inner), fault, isListed: !isJson);
                        progress.Report("accepting", result.AcceptedCount, 0);
                    }

                    await node.Archive.CallAsync(node.Archive.SyncAsync, new SyncRequest(), cancellationToken);
                    return result;
                });
            }
            catch (NodeAdminException exception)
            {
                throw new VolumeException(CliErrors.ErrorOf(exception), $"Cannot accept {path}. {exception.Message}");
            }
        }
    }

    // Marked files are found by the search index, so the time does not depend on the size of the tree.
    private static async IAsyncEnumerable<List<(Description File, string Path)>> ListAsync(
        ArchiveStub archive, ulong top, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await archive.CallAsync(archive.SyncAsync, new SyncRequest(), cancellationToken);
        var state = await archive.CallAsync(archive.GetFileAsync, new FileRequest { Ino = top }, cancellationToken);
        bool isDirectory = (state.Mode & FileMode.TypeMask) == FileMode.Directory;
        string prefix = isDirectory && top != FormatConstants.RootIno ? await FindPathAsync(top, "") + "/" : "";
        var search = new SearchRequest { Name = archive.ToName(Mark) };
        var inos = isDirectory
            ? archive.ListAsync(archive.SearchXattrs, search, piece => piece.Inos, cancellationToken)
            : new[] { top }.ToAsyncEnumerable();
        await foreach (ulong[] batch in inos.Chunk(BatchFiles).WithCancellation(cancellationToken))
        {
            var files = new List<(Description, string)>();
            var request = new DescribeFilesRequest { Inos = { batch }, IsGlance = true };
            await foreach (var file in archive.ListAsync(
                archive.DescribeFiles, request, piece => piece.Files, cancellationToken))
            {
                if (MarkOf(file) is not null && await FindPathAsync(file.State.Ino, prefix) is { } path)
                    files.Add((file, path));
            }

            yield return files;
        }

        async Task<string?> FindPathAsync(ulong ino, string below)
        {
            try
            {
                var request = new LinksRequest { Ino = ino, WithPaths = true };
                return await archive.ListAsync(archive.ListLinks, request, piece => piece.Links, cancellationToken)
                    .Select(link => ArchiveStub.ToText(link.Path))
                    .FirstOrDefaultAsync(path => path.StartsWith(below, StringComparison.Ordinal), cancellationToken);
            }
            catch (NodeAdminException exception) when (CliErrors.ErrorOf(exception) == FsError.NotFound)
            {
                return null;
            }
        }
    }

    // Returns each path, and why its mark stays.
    private static async Task<IEnumerable<(string Path, string? Fault)>> AcceptAsync(
        ArchiveStub archive, List<(Description File, string Path)> files, bool isDry, CancellationToken cancellation)
    {
        var isCorrupt = files.ToLookup(
            one => DamagedVersion.SaysCorrupt(MarkOf(one.File)!.Value.Span, one.File.State.DataVersion));
        var changes = isCorrupt[false].Select(one => new FileChange
        {
            RemoveXattr = new XattrRequest { Ino = one.File.State.Ino, Name = archive.ToName(Mark) },
        });
        var failures = isDry
            ? []
            : (await archive.CallAsync(
                archive.ChangeFilesAsync, new ChangeFilesRequest { Changes = { changes } }, cancellation)).Failures;
        return isCorrupt[false]
            .Select((one, index) => (one.Path, failures.FirstOrDefault(failure => failure.Change == index)?.Message))
            .Concat(isCorrupt[true].Select(one => (one.Path, (string?)Corrupt)));
    }

    private static Xattr? MarkOf(Description file) =>
        file.Xattrs.FirstOrDefault(xattr => xattr.Name.Span.SequenceEqual(DamageMark.Name));

    private static string HostPathOf(string root, string path) =>
        root.TrimEnd(Path.DirectorySeparatorChar) + Path.DirectorySeparatorChar
        + path.Replace('/', Path.DirectorySeparatorChar);

    private static void Print(CliConsole console, Result result, bool isDry, bool isJson)
    {
        if (!isJson)
        {
            console.Note(string.Create(
                CultureInfo.InvariantCulture,
                $"{result.AcceptedCount} {(isDry ? "would be " : "")}accepted, {result.KeptCount} kept marked"));
            return;
        }

        CliJson.WriteDocument(console, writer =>
        {
            writer.WriteStartObject();
            writer.WriteNumber("accepted_count", result.AcceptedCount);
            writer.WriteNumber("kept_count", result.KeptCount);
            writer.WriteStartArray("kept");
            result.Kept.ForEach(line => writer.WriteStringValue(NameText.Readable(line)));
            writer.WriteEndArray();
            writer.WriteEndObject();
        });
    }

    private sealed class Result
    {
        public long AcceptedCount { get; private set; }

        public long KeptCount { get; private set; }

        public List<string> Kept { get; } = [];

        public void Add(CliConsole console, string path, string? fault, bool isListed)
        {
            if (fault is null)
                AcceptedCount++;
            else if (++KeptCount <= MaxListed)
                Kept.Add($"{path}: {fault}");
            if (isListed && fault is null)
                console.Print(NameText.Escape(path));
            else if (isListed)
                console.Note(NameText.Escape($"{path}: {fault}"));
        }
    }
}
