using System;
using System.Collections.Generic;
using System.IO;
using System.Text.Json;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.AdminApi;
using ScoutFs.Archiver.Files;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Explorer;

/// <summary>Applies a verb to files and trees, in the user's process: it lists and opens with the user's rights,
/// because the ticket of a directory proves nothing about its files. For one run.</summary>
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
    // Only a recall gains from knowing all files first.
    private readonly int _maxFiles =
        verb is Verb.Recall or Verb.Pin ? VerbRequest.MaxFiles : 20 * VerbRequest.MaxTickets;

    // Of the current request. Each hard link has a ticket, and gets a result.
    private readonly Dictionary<ulong, Queue<(NamedFile File, bool IsDirectory)>> _names = [];

    /// <summary>The archiver recalls the files after the call has returned.</summary>
    public bool IsDetached { get; init; }

    /// <summary>Receives the messages that are no failures.</summary>
    public Action<string> Note { get; init; } = _ => { };

    /// <summary>Processes a path as Explorer's menu does: the status of a single file includes its versions.</summary>
    /// <exception cref="IOException">The archiver cannot be reached, or has failed.</exception>
    public Task RunAsync(string path, CancellationToken cancellationToken) =>
        RunAsync([path], listsVersions: verb == Verb.Status && !Directory.Exists(path), cancellationToken);

    /// <summary>Processes paths. Links below them are not followed.</summary>
    /// <exception cref="IOException">The archiver cannot be reached, or has failed.</exception>
    public async Task RunAsync(IEnumerable<string> paths, bool listsVersions, CancellationToken cancellationToken)
    {
        using var tickets = Issue(paths, cancellationToken).GetEnumerator();
        while (tickets.MoveNext())
        {
            await using var archiver = await connect(cancellationToken);
            using var lines = new StreamReader(archiver, leaveOpen: true);
            List<byte[]> part = [tickets.Current];
            bool isAtEnd = false, hasMore = true;
            for (int count = 0; hasMore; part = [])
            {
                while (part.Count < VerbRequest.MaxTickets && !(isAtEnd = !tickets.MoveNext()))
                    part.Add(tickets.Current);
                hasMore = !isAtEnd && (count += part.Count) < _maxFiles;
                var request = new VerbRequest(verb, part, listsVersions) { HasMore = hasMore, IsDetached = IsDetached };
                await SendAsync(archiver, lines, request, cancellationToken);
                showPhase(hasMore ? $"{count} files found" : null);
            }

            _names.Clear();
        }
    }

    /// <summary>Sends a query with the tickets of its directories.</summary>
    /// <exception cref="IOException">The archiver cannot be reached, or has failed.</exception>
    public async Task RunAsync(HistoryQuery query, IReadOnlyList<byte[]> tickets, CancellationToken cancellationToken)
    {
        await using var archiver = await connect(cancellationToken);
        using var lines = new StreamReader(archiver, leaveOpen: true);
        await SendAsync(archiver, lines, new VerbRequest(verb, tickets) { Query = query }, cancellationToken);
    }

    private IEnumerable<byte[]> Issue(IEnumerable<string> paths, CancellationToken cancellationToken)
    {
        foreach (string operand in paths)
        {
            foreach (var (path, isDirectory) in UserTree.Walk(operand, Fail))
            {
                cancellationToken.ThrowIfCancellationRequested();

                // The pin of a directory would keep its files online.
                if ((isDirectory && verb is not (Verb.Release or Verb.Unpin))
                    || TryIssue(path, isDirectory) is not { } ticket)
                    continue;
                ulong ino = FileTicket.InoOf(ticket);
                _ = _names.TryAdd(ino, new(capacity: 1));
                _names[ino].Enqueue((new NamedFile(path, ino, IsOperand: path == operand), isDirectory));
                yield return ticket;
            }
        }
    }

    private byte[]? TryIssue(string path, bool isDirectory)
    {
        try
        {
            return issue(path);
        }
        catch (IOException exception)
        {
            // Users may have files in a directory that they cannot change.
            if (!isDirectory)
                Fail(path, exception.Message);
            return null;
        }
    }

    private void Fail(string path, string reason) =>
        report(new NamedFile(path, 0, IsOperand: true), 0, FileResult.Failed(reason));

    private async Task SendAsync(Stream archiver, StreamReader lines, VerbRequest request, CancellationToken end)
    {
        // An archiver that has closed the connection has said why.
        _ = await Attempt.CatchAsync(
            () => ServicePipe.WriteAsync(archiver, request, end), cause => cause is IOException);
        while (await ReadAsync(lines, end) is { } reply)
        {
            foreach (var entry in reply.Files)
            {
                if (request.Query is null)
                    Report(entry);
                else
                    report(new NamedFile(entry.Path, entry.Ino, IsOperand: true), entry.Size, entry.Result);
            }

            foreach (string note in reply.Notes)
                Note(note);
            showPhase(reply.Phase);
            if (reply.Error is { } error)
                throw new IOException(error);
            if (reply.IsLast || reply.WantsMore)
                return;
        }

        throw new IOException("The archiver stopped before it had finished. Try again later.");
    }

    private void Report(VerbReply.Entry entry)
    {
        var result = entry.Result;
        if (!_names[entry.Ino].TryDequeue(out var name)
            || (name.IsDirectory && result.Message?.StartsWith(VerbService.Denied, StringComparison.Ordinal) == true))
            return;

        // An exemption is expected in a tree, but refuses a request for that very file.
        bool isRefused = name.File.IsOperand && result.Outcome == FileOutcome.Skipped;
        report(name.File, entry.Size, isRefused ? FileResult.Failed(result.Message!) : result);
    }

    // An archiver that exits can leave half a line, or reset the connection.
    private static async Task<VerbReply?> ReadAsync(StreamReader lines, CancellationToken cancellationToken)
    {
        try
        {
            return JsonSerializer.Deserialize<VerbReply>(await lines.ReadLineAsync(cancellationToken) ?? "");
        }
        catch (Exception exception) when (exception is JsonException or IOException)
        {
            return null;
        }
    }
}
