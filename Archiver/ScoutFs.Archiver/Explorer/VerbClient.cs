using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text.Json;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.AdminApi;
using ScoutFs.Archiver.Files;

namespace ScoutFs.Archiver.Explorer;

/// <summary>Applies a verb to a file or tree, in the user's process: it lists and opens with the user's rights, and
/// sends the tickets to the archiver in batches. For one run.</summary>
/// <param name="verb">What to do.</param>
/// <param name="issue">Returns the ticket of a path, or throws <see cref="IOException"/>.</param>
/// <param name="connect">Connects to the archiver.</param>
/// <param name="report">Receives each file with its size and result.</param>
/// <param name="showPhase">Receives what the archiver is doing.</param>
internal sealed class VerbClient(
    Verb verb,
    Func<string, byte[]> issue,
    Func<CancellationToken, Task<Stream>> connect,
    Action<NamedFile, ulong, FileResult> report,
    Action<string?> showPhase)
{
    private static readonly EnumerationOptions AllEntries = new() { AttributesToSkip = 0, IgnoreInaccessible = false };

    private readonly Dictionary<ulong, (string Path, byte[] Ticket)> _batch = [];

    /// <summary>Processes a full path. Links below it are not followed.</summary>
    /// <exception cref="IOException">The archiver cannot be reached, or has failed.</exception>
    public async Task RunAsync(string path, CancellationToken cancellationToken)
    {
        bool isTree = Directory.Exists(path);
        var pending = new Stack<FileSystemInfo>([isTree ? new DirectoryInfo(path) : new FileInfo(path)]);
        while (pending.TryPop(out var entry))
        {
            cancellationToken.ThrowIfCancellationRequested();

            // The pin of a directory would keep its files online.
            if (entry is FileInfo || verb == Verb.Release)
                Add(entry);
            if (entry is DirectoryInfo directory)
                List(directory).ForEach(pending.Push);
            if (_batch.Count == VerbRequest.MaxTickets || (_batch.Count > 0 && pending.Count == 0))
                await SendAsync(listsVersions: verb == Verb.Status && !isTree, cancellationToken);
        }
    }

    private List<FileSystemInfo> List(DirectoryInfo directory)
    {
        try
        {
            return [.. directory.EnumerateFileSystemInfos("*", AllEntries).Where(entry => !IsLink(entry)).Reverse()];
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            Fail(directory, $"The folder cannot be listed: {exception.Message}");
            return [];
        }
    }

    private static bool IsLink(FileSystemInfo entry) => entry.Attributes.HasFlag(FileAttributes.ReparsePoint);

    private void Add(FileSystemInfo entry)
    {
        try
        {
            byte[] ticket = issue(entry.FullName);
            _ = _batch.TryAdd(FileTicket.InoOf(ticket), (entry.FullName, ticket));
        }
        catch (IOException exception)
        {
            // Users may have files in a directory that they cannot change.
            if (entry is FileInfo)
                Fail(entry, exception.Message);
        }
    }

    private void Fail(FileSystemInfo entry, string reason) =>
        report(new NamedFile(entry.FullName, 0, IsOperand: true), 0, FileResult.Failed(reason));

    private async Task SendAsync(bool listsVersions, CancellationToken cancellationToken)
    {
        await using var archiver = await connect(cancellationToken);
        var request = new VerbRequest(verb, [.. _batch.Values.Select(file => file.Ticket)], listsVersions);
        await ServicePipe.WriteAsync(archiver, request, cancellationToken);
        using var lines = new StreamReader(archiver, leaveOpen: true);
        while (await lines.ReadLineAsync(cancellationToken) is { } line && Parse(line) is { } reply)
        {
            foreach (var (ino, size, result) in reply.Files)
                report(new NamedFile(_batch[ino].Path, ino, IsOperand: true), size, result);
            showPhase(reply.Phase);
            if (reply.Error is { } error)
                throw new IOException(error);
            if (reply.IsLast)
            {
                _batch.Clear();
                return;
            }
        }

        throw new IOException("The archiver stopped before it had finished. Try again later.");
    }

    // An archiver that exits can leave half a line.
    private static VerbReply? Parse(string line)
    {
        try
        {
            return JsonSerializer.Deserialize<VerbReply>(line);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
