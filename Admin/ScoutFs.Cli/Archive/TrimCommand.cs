using System.Collections.Generic;
using System.CommandLine;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Grpc.Core;
using ScoutFs.AdminApi;
using ScoutFs.Cli.Mounts;
using ScoutFs.Cli.Shared;
using ScoutFs.Cluster.Grpc.Archive;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Primitives;
using FileMode = ScoutFs.Volume.Format.FileMode;

namespace ScoutFs.Cli.Archive;

/// <summary><c>trim</c>: frees the space that writes have preallocated past the ends of files.</summary>
internal sealed class TrimCommand(
    ArchiveStub archive, bool isDryRun, CliConsole console, CancellationToken cancellationToken)
{
    private const int BatchFiles = 500;

    // Turns a d_type into the type bits of a mode.
    private const int TypeShift = 12;

    private readonly List<(ulong Ino, string Path)> _batch = [];
    private readonly HashSet<ulong> _linked = [];
    private long _fileCount;
    private long _trimmedCount;
    private long _failedCount;
    private ulong _freedBytes;

    /// <summary>The command.</summary>
    public static Command Create()
    {
        var path = new Argument<string>("PATH")
        {
            Description = "A file of a mounted volume. A directory stands for all files below it.",
        };
        var dryRun = new Option<bool>("--dry-run") { Description = "Only count the space." };
        var json = CliJson.Option("Print the summary as JSON.");
        var command = new CliCommand("trim", "Frees the space that writes have preallocated past the ends of files.")
        {
            Examples =
            {
                new("trim --dry-run /mnt/archive", "Show how much space it would free"),
                new("trim /mnt/archive", "Trim all files of a volume"),
            },
            Notes =
            {
                "File data, data versions and timestamps do not change, and the files may be in use. After an "
                + "interruption, run it again.",
                "Space that fallocate(2) has reserved stays, unless it directly follows the last written or offline "
                + "block and is no larger than the file, nor than 8 MiB or a higher data_prealloc_blocks.",
                "It continues after a corrupt file or directory. The exit status is then 1.",
            },
        };
        command.Add(path);
        command.Add(dryRun);
        command.Add(json);
        command.OnRun(async (parse, console, cancellationToken) =>
        {
            string top = parse.GetRequiredValue(path);
            await StatusCommand.RequireNotStoppedAsync(top, cancellationToken);
            if (await NodeAdminClient.FindOfFileAsync(top, cancellationToken) is not var (node, inside))
                throw StatusCommand.NotMounted(top);
            using (node)
            {
                var trim = new TrimCommand(node.Archive, parse.GetValue(dryRun), console, cancellationToken);
                int status = await CliProgress.RunAsync(console, isShown: true, bar => trim.RunAsync(top, inside, bar));
                trim.Print(parse.GetValue(json));
                return status;
            }
        });
        return command;
    }

    private async Task<int> RunAsync(string top, string inside, CliProgress progress)
    {
        ulong ino = await archive
            .WithErrors(error => new VolumeException(CliErrors.ErrorOf(error), $"Cannot trim {top}. {error.Message}"))
            .FindFileAsync(inside, cancellationToken);
        var state = await archive.CallAsync(archive.GetFileAsync, new FileRequest { Ino = ino }, cancellationToken);
        var directories = new Stack<(ulong Ino, string Path)>();
        if ((state.Mode & FileMode.TypeMask) == FileMode.Directory)
            directories.Push((ino, top));
        else
            _batch.Add((ino, top));
        while (directories.TryPop(out var directory))
        {
            var request = new FileRequest { Ino = directory.Ino };
            await using var entries = archive
                .ListAsync(archive.ListDirectory, request, static piece => piece.Entries, cancellationToken)
                .GetAsyncEnumerator(cancellationToken);
            while (await NextAsync(entries, directory.Path) is { } entry)
            {
                var child = (entry.Ino, Path.Join(directory.Path, ArchiveStub.ToText(entry.Name)));
                if (entry.Type << TypeShift == FileMode.Directory)
                    directories.Push(child);
                else if (entry.Type << TypeShift == FileMode.Regular)
                    _batch.Add(child);
                if (_batch.Count == BatchFiles)
                    await TrimBatchAsync(progress);
            }
        }

        await TrimBatchAsync(progress);
        if (!isDryRun)
            _ = await archive.CallAsync(archive.SyncAsync, new SyncRequest(), cancellationToken);
        return _failedCount == 0 ? 0 : 1;
    }

    // Null at the end, and if the directory was removed or cannot be read.
    private async ValueTask<DirectoryItem?> NextAsync(IAsyncEnumerator<DirectoryItem> entries, string path)
    {
        try
        {
            return await entries.MoveNextAsync() ? entries.Current : null;
        }
        catch (NodeAdminException exception) when (exception.Code is StatusCode.NotFound or StatusCode.DataLoss)
        {
            if (exception.Code != StatusCode.NotFound)
                Fail(path, exception.Message);
            return null;
        }
    }

    private async Task TrimBatchAsync(CliProgress progress)
    {
        var request = new TrimFilesRequest { Inos = { _batch.Select(static file => file.Ino) }, IsDryRun = isDryRun };
        var reply = await archive.CallAsync(archive.TrimFilesAsync, request, cancellationToken);
        foreach (var ((ino, path), file) in _batch.Zip(reply.Files))
        {
            if (file.Failure.Length > 0)
                Fail(path, file.Failure);
            if (file.FreedBytes == 0 || (isDryRun && file.HasOtherLinks && !_linked.Add(ino)))
                continue;
            _trimmedCount++;
            _freedBytes += file.FreedBytes;
        }

        _fileCount += _batch.Count;
        _batch.Clear();
        progress.Report("examining files", _fileCount, 0);
    }

    private void Fail(string path, string message)
    {
        _failedCount++;
        console.Note(NameText.Escape($"{path}: {message}"));
    }

    private void Print(bool isJson)
    {
        if (!isJson)
        {
            string verb = isDryRun ? "Would free" : "Freed";
            console.Print(string.Create(
                CultureInfo.InvariantCulture,
                $"{verb} {SizeText.Of(_freedBytes)} in {_trimmedCount} of {_fileCount} files."));
            return;
        }

        CliJson.WriteDocument(console, writer =>
        {
            writer.WriteStartObject();
            writer.WriteNumber("file_count", _fileCount);
            writer.WriteNumber("trimmed_count", _trimmedCount);
            writer.WriteNumber("failed_count", _failedCount);
            writer.WriteNumber("freed_bytes", _freedBytes);
            writer.WriteEndObject();
        });
    }
}
